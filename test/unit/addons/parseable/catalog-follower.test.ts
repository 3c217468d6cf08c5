/** Errors that end the follower of the catalog, and errors that it retries. */
import { describe, expect, it } from 'vitest';
import type { SextonClient } from '../../../../src/client/index.js';
import { CatalogFollower } from '../../../../src/addons/parseable/catalog-follower.js';
import { SextonError, type Reason } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { systemRandom } from '../../../../src/shared/random.js';

function followerOf(watchStreams: SextonClient['watchStreams']) {
  const deps = {
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
    backoff: { initialMs: 1, maxMs: 1 },
  };
  return new CatalogFollower(
    { ...deps, client: { watchStreams } },
    { onItem: () => undefined, wantsListing: () => false },
  );
}

describe('the follower of the catalog', () => {
  it('retries while the cluster is down, and ends when the cluster was replaced', async () => {
    const answers: Reason[] = ['NO_LEADER', 'REVISION_COMPACTED', 'CLUSTER_REPLACED', 'NO_LEADER'];
    const follower = followerOf(() => {
      throw new SextonError(answers.shift() ?? 'INTERNAL', 'refused');
    });
    await expect(follower.run(new AbortController().signal)).rejects.toMatchObject({
      reason: 'CLUSTER_REPLACED',
    });
    expect(answers).toEqual(['NO_LEADER']);
  });

  const refusal = (metadata = {}) => new SextonError('INVALID_ARGUMENT', 'refused', { metadata });
  it.each([
    ['a watch beyond the catalog', refusal({ confirmed_revision: '8' }), 'CLUSTER_REPLACED'],
    ['a list that goes back', new SextonError('NO_LEADER', 'refused'), 'CLUSTER_REPLACED'],
    ['another invalid argument', refusal(), 'INVALID_ARGUMENT'],
  ])('ends after %s', async (_about, error, reason) => {
    let revision = 9;
    async function* watchStreams() {
      const page = { streams: [], revision: revision--, clusterTimeMs: 0, first: true, last: true };
      yield await Promise.resolve({ kind: 'snapshot' as const, ...page });
      throw error;
    }
    const follower = followerOf(watchStreams);
    await expect(follower.run(new AbortController().signal)).rejects.toMatchObject({ reason });
  });
});
