import { expect, it } from 'vitest';
import { PurgeFailure } from '../../../../src/service/purge/failure.js';
import { HeldBackStreams } from '../../../../src/service/purge/streams/held-back-streams.js';
import { silentLogger } from '../../../../src/shared/logger.js';

it.each([
  ['ACCESS_DENIED', 30_000],
  ['METADATA_UNCLEAR', 600_000],
] as const)('repeats a last look that ended with %s after %d ms', (reason, waitMs) => {
  const stream = { incarnation: 1, revision: 2, purge: {} };
  const held = new HeldBackStreams({
    cluster: { stream: () => stream },
    clock: { wallMs: () => 0 },
    options: { transientBackoffMaxMs: 30_000, blockedBackoffMaxMs: 600_000 },
    logger: silentLogger,
  } as never);
  held.note(stream as never, new PurgeFailure(reason, 'why'));
  expect([...held.all.values()]).toMatchObject([{ blockedReason: reason, nextTryTimeMs: waitMs }]);
});
