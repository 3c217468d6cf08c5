/** Errors that end the follower of the catalog, and errors that it retries. */
import { describe, expect, it } from 'vitest';
import { CatalogFollower } from '../../../src/parseable/catalog-follower.js';
import { SextonError, type Reason } from '../../../src/shared/errors.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { systemClock } from '../../../src/shared/clock.js';
import { systemRandom } from '../../../src/shared/random.js';

describe('the follower of the catalog', () => {
  it('retries while the cluster is down, and ends when the cluster was replaced', async () => {
    const answers: Reason[] = ['NO_LEADER', 'REVISION_COMPACTED', 'CLUSTER_REPLACED', 'NO_LEADER'];
    const follower = new CatalogFollower(
      {
        client: {
          watchStreams: () => {
            throw new SextonError(answers.shift() ?? 'INTERNAL', 'refused');
          },
        },
        clock: systemClock,
        random: systemRandom,
        logger: silentLogger,
        backoff: { initialMs: 1, maxMs: 1 },
      },
      {
        onItem: () => undefined,
        wantsListing: () => false,
      },
    );
    await expect(follower.run(new AbortController().signal)).rejects.toMatchObject({
      reason: 'CLUSTER_REPLACED',
    });
    expect(answers).toEqual(['NO_LEADER']);
  });
});
