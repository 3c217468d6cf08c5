import { describe, expect, it } from 'vitest';
import { STOP_LIMIT_MS, withinStopLimit } from '../../../../src/service/server/process/stop-limit.js';
import { EXIT_STATUS } from '../../../../src/shared/fatal.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

describe('the limit of a stop', () => {
  it('ends a node that hangs, and counts from the request to stop', async () => {
    const clock = new VirtualClock();
    const stop = new AbortController();
    let status: number | undefined;
    void withinStopLimit(new Promise(() => undefined), stop.signal, clock, silentLogger).then(
      (it) => (status = it),
    );
    await clock.advance(2 * STOP_LIMIT_MS);
    stop.abort();
    await clock.advance(STOP_LIMIT_MS - 1);
    expect(status).toBeUndefined();
    await clock.advance(1);
    expect(status).toBe(EXIT_STATUS.BUG);
  });
});
