/** What the gateway asks of the follower of the catalog. */
import { expect, it } from 'vitest';
import type { InternalWatchOptions } from '../../../../../src/client/streams/watch.js';
import { CatalogLink } from '../../../../../src/addons/parseable/gateway/catalog-link.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { systemRandom } from '../../../../../src/shared/random.js';

it('asks for a listing after each interruption, during which a rollback may have undone a delete', async () => {
  const stopping = new AbortController();
  const asked: (boolean | undefined)[] = [];
  async function* watchStreams({ listsAfterDisconnect }: InternalWatchOptions = {}) {
    asked.push(listsAfterDisconnect);
    yield await Promise.resolve({ kind: 'progress' as const, revision: 9, clusterTimeMs: 0 });
    stopping.abort();
  }
  const refuse = () => Promise.reject(new SextonError('NO_LEADER', 'refused'));
  const link = new CatalogLink(
    {
      nodeId: 'gateway',
      staleAfterMs: 1_000,
      brokenWriteMs: 1_000,
      entriesMax: 10,
      namesMax: 10,
      keepsActive: false,
      backoff: { initialMs: 1, maxMs: 1 },
    },
    {
      client: { watchStreams, guards: { recordLateEvents: refuse } },
      sessions: { open: refuse },
      closeSession: refuse,
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
    },
  );
  await link.run(stopping.signal);
  expect(asked).toEqual([true]);
});
