/** A replaced cluster that boots again must not say OK to a decision. Every other cluster must. */
import { once } from 'node:events';
import { expect, it, vi } from 'vitest';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { OWNERSHIP_MARKER_KEY } from '../../../../../src/service/objectstore/reserved-keys.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { MemoryObjectStore } from '../../../../support/memory-object-store.js';
import { reasonOf, securedCluster } from '../secured-cluster.js';

const OWN_UID = 'a'.repeat(32);
const OTHER_UID = 'f'.repeat(32);
const HOLD = ['ann', 'StreamService/HoldStream', { name: 'web', reason: 'case 7' }] as const;

/** `marker` gets the name and the uid of the cluster, which is in a recovery and has the stream `web`. */
async function recovering(marker: (name: string, uid: string) => object) {
  const store = new MemoryObjectStore({ clock: systemClock }).as('node');
  const audits = { store, random: systemRandom, metrics: { auditFinished: () => undefined } };
  const cluster = await securedCluster({ ann: { role: 'admin' } }, { audits });
  const { node, call } = cluster;
  await call('ann', 'StreamService/CreateStream', { name: 'web' });
  node.cluster.uid = OWN_UID;
  const json = JSON.stringify(marker(node.cluster.clusterId, OWN_UID));
  await store.putObject(
    OWNERSHIP_MARKER_KEY,
    Buffer.from(json),
    {},
    { signal: new AbortController().signal },
  );
  node.sessions.recoveryState = { phase: 'writersWait', inheritedUpTo: Infinity };
  return { ...cluster, store };
}

const takenOver = (name: string, uid: string) => ({
  cluster_id: 'next',
  cluster_uid: OTHER_UID,
  earlier_owners: [{ cluster_id: name, cluster_uid: uid }],
});

it('refuses each decision, names the successor, and still answers reads', async () => {
  const { call, outcome, leader, bearer } = await recovering(takenOver);
  await expect(call(...HOLD)).rejects.toThrow('the cluster "next" has replaced');
  for (const [method, request] of [
    ['StreamService/CreateStream', { name: 'new' }],
    ['StreamService/DeleteStream', { name: 'web' }],
    ['StreamService/UndeleteStream', { name: 'web' }],
    ['StorageService/ResumePurges', {}],
  ] as const)
    expect([method, await outcome('ann', method, request)]).toEqual([method, 'CLUSTER_REPLACED']);
  const errors = await once(leader.streams.mutateStreams(bearer('ann')).resume(), 'error');
  expect(errors.map(reasonOf)).toEqual(['CLUSTER_REPLACED']);
  expect(await outcome('ann', 'StreamService/GetStream', { name: 'web' })).toBe('OK');
});

it.each<[string, Parameters<typeof recovering>[0]]>([
  ['a restored cluster before its take-over', () => ({ cluster_id: 'earlier', cluster_uid: OTHER_UID })],
  [
    'a cluster that has taken its bucket back',
    (name, uid) => ({ ...takenOver(name, uid), cluster_id: name, cluster_uid: uid }),
  ],
  [
    'old disks beside a successor of the same name',
    (name, uid) => ({ ...takenOver(name, uid), cluster_id: name }),
  ],
])('%s accepts a hold', async (_, marker) => {
  const { outcome } = await recovering(marker);
  expect(await outcome(...HOLD)).toBe('OK');
});

it('a store that fails keeps no hold from being placed', async () => {
  const { outcome, store } = await recovering(takenOver);
  vi.spyOn(store, 'getObject').mockRejectedValue(new ObjectStoreError('TRANSIENT', undefined, 'down'));
  expect(await outcome(...HOLD)).toBe('OK');
});

it('outside a recovery, no decision waits for the marker', async () => {
  const { outcome, node, store } = await recovering(takenOver);
  node.sessions.recoveryState = { phase: 'none', inheritedUpTo: 0 };
  const getObject = vi.spyOn(store, 'getObject');
  expect(await outcome(...HOLD)).toBe('OK');
  expect(getObject).not.toHaveBeenCalled();
});
