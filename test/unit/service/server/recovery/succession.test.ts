/** Which cluster may give a session to the writer of another one. */
import { expect, it } from 'vitest';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { assertSuccessor } from '../../../../../src/service/server/recovery/succession.js';

const [OLD, OWN, OTHER] = ['a', 'b', 'c'].map((digit) => digit.repeat(32)) as [string, string, string];
const RESTORED = 1e12 + 5;

/** `owners`: of the bucket, oldest first. */
function ask(owners: readonly string[] | Error, appliedIndex: number, previousRevision: number, from = OLD) {
  const getObject = async () => {
    if (owners instanceof Error) throw owners;
    const [latest, ...earlier] = owners.map((uid) => ({ cluster_id: 'logs', cluster_uid: uid })).toReversed();
    return latest && Buffer.from(JSON.stringify({ ...latest, earlier_owners: earlier.toReversed() }));
  };
  const cluster = { clusterId: 'logs', clusterUid: () => OWN, appliedIndex: () => appliedIndex };
  const request = { previousClusterUid: from, previousRevision };
  return assertSuccessor({ cluster, store: { getObject } }, request, new AbortController().signal);
}

it.each<[string, Parameters<typeof ask>]>([
  ['a restored cluster', [[OLD, OWN], RESTORED, 70]],
  ['one that was restored after another attempt', [[OLD, OTHER, OWN], RESTORED, 70]],
  ['a new catalog, if the writer keeps no numbers', [[OLD, OWN], 5, 0]],
  ['the same cluster, whatever its bucket says', [[], 80, 70, OWN]],
])('%s may', async (_, facts) => {
  await expect(ask(...facts)).resolves.toBeUndefined();
});

it.each<[string, Parameters<typeof ask>, string, string?]>([
  ['an unrelated cluster', [[OTHER, OWN], RESTORED, 70], 'has not taken its bucket over'],
  ['a trial restore on an empty bucket', [[], RESTORED, 70], 'does not own its bucket'],
  ['a restored cluster before the take-over', [[OLD], RESTORED, 70], 'does not own its bucket'],
  ['a replaced cluster that returns', [[OWN, OLD], 80, 0], 'does not own its bucket'],
  ['a successor that was replaced in turn', [[OLD, OWN, OTHER], RESTORED, 70], 'does not own its bucket'],
  ['a new catalog', [[OLD, OWN], 80, 70], 'the same revisions', OWN],
  ['a second restore to the same revisions', [[OLD, OWN], RESTORED, RESTORED - 1], 'the same revisions', OWN],
])('%s may not, and says why', async (_, facts, why, successorUid) => {
  await expect(ask(...facts)).rejects.toMatchObject({
    reason: 'CLUSTER_REPLACED',
    message: expect.stringContaining(why) as string,
    metadata: expect.toSatisfy(
      (all: Record<string, string>) => all['successor_uid'] === successorUid,
    ) as object,
  });
});

it('the writer waits while the marker cannot be read', async () => {
  const down = new ObjectStoreError('TRANSIENT', undefined, 'down');
  await expect(ask(down, RESTORED, 70)).rejects.toMatchObject({ reason: 'SESSION_NOT_READY' });
});

it('a text that is no uid is refused', async () => {
  await expect(ask([OLD, OWN], RESTORED, 70, 'logs')).rejects.toMatchObject({ reason: 'INVALID_ARGUMENT' });
});
