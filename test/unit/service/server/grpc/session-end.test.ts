import { EventEmitter } from 'node:events';
import type { ServerHttp2Session } from 'node:http2';
import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { deferClose } from '../../../../../src/service/server/grpc/session-end.js';

function start() {
  const steps: string[] = [];
  const session = Object.assign(new EventEmitter(), {
    destroyed: false,
    goaway: () => void steps.push('GOAWAY'),
    close: (_callback?: () => void) => void steps.push('close'),
  });
  deferClose(session as unknown as ServerHttp2Session, () => steps.push('no more calls'));
  return { session, steps };
}

describe('a session that is closed', () => {
  it('sends its GOAWAY after the current read, and counts as closed one turn later', async () => {
    const { session, steps } = start();
    session.close();
    expect(steps).toEqual([]);
    await turn();
    expect(steps).toEqual(['no more calls', 'GOAWAY']);
    await turn();
    expect(steps).toEqual(['no more calls', 'GOAWAY', 'close']);
  });

  it('sends nothing if it is destroyed meanwhile, and tells all who have closed it', async () => {
    const { session, steps } = start();
    const closed = vi.fn<() => void>();
    session.close(closed);
    session.close(closed);
    session.destroyed = true;
    session.emit('close');
    await turn();
    expect(steps).toEqual([]);
    expect(closed).toHaveBeenCalledTimes(2);
  });
});
