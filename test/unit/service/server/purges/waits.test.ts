/** What the leader says that a purge waits for, and until when. */
import { expect, it } from 'vitest';
import { markOutdated, readRecovery } from '../../../../../src/service/catalog/cluster/recovery.js';
import { readSummary } from '../../../../../src/service/catalog/queries.js';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import type { LeaderFacts } from '../../../../../src/service/node/status/waits-for.js';
import { IDLE_PURGES } from '../../../../../src/service/purge/purge-status.js';
import { NOBODY, toWaits } from '../../../../../src/service/server/purges/waits.js';
import { toPurgeWait } from '../../../../../src/generated/to-plain.js';
import { markDeleted, pause, TestCatalog } from '../../catalog/support/memory-catalog.js';

const GRACE_MS = 60_000;
const RUNNING = { ...IDLE_PURGES, running: true, stopKind: undefined, notReadyReason: undefined };

function waitsOf(catalog: TestCatalog, stream: StreamRecord, facts: Partial<LeaderFacts> = {}) {
  const { store, nowMs } = catalog;
  const usual = { purge: RUNNING, summary: readSummary(store), recovery: readRecovery(store), nowMs };
  return toWaits(stream, { ...usual, sessions: undefined, ...facts }).map(toPurgeWait);
}

const kindsOf = (...args: Parameters<typeof waitsOf>) => waitsOf(...args).map(({ kind }) => kind);

function inGrace() {
  const catalog = TestCatalog.guarded();
  catalog.streamIn('ACTIVE');
  return { catalog, deleted: catalog.stream({ ...markDeleted('app'), gracePeriodMs: GRACE_MS } as never) };
}

it("ends a grace period by the members' clocks, even if committed time is ahead", () => {
  const { catalog, deleted } = inGrace();
  catalog.nowMs += GRACE_MS;
  expect(kindsOf(catalog, deleted)).toEqual(['TURN']);
  expect(waitsOf(catalog, deleted, { purge: { ...RUNNING, committedAheadMs: 1 } })).toMatchObject([
    { kind: 'GRACE_PERIOD', endTimeMs: deleted.purgeAfterMs, needsDecision: false },
  ]);
});

it.each([
  [{ extendedMs: 500 }, /because the cluster was down or its leader has restarted\. /],
  [{ deleteLagMs: 500 }, /because a clock was wrong/],
])('names the cause of the extension %j', (times, message) => {
  const { catalog, deleted } = inGrace();
  const { incarnation, tombstoneRevision, purgeAfterMs } = deleted;
  const command = { kind: 'correctDeleteTime', incarnation, tombstoneRevision, ...times } as never;
  catalog.apply(command);
  // A repetition moves nothing.
  expect(waitsOf(catalog, catalog.stream(command))).toMatchObject([
    { kind: 'EXTENSION', message: expect.stringMatching(message), endTimeMs: purgeAfterMs! + 500 },
  ]);
});

it('lists every pause with its own cause, and hides the reason of a pause of all purges', () => {
  const catalog = TestCatalog.guarded();
  catalog.streamIn('ACTIVE');
  catalog.apply({ ...pause(undefined, true), reason: 'about another tenant' } as never);
  catalog.apply(markOutdated('a backup is newer'));
  catalog.apply(markDeleted('app'));
  const paused = catalog.stream(pause('app', true));
  const own = ['DELETED_IN_RECOVERY', 'PAUSE'];
  expect(kindsOf(catalog, paused)).toEqual([...own, 'OUTDATED_CATALOG', 'CLUSTER_PAUSE']);
  catalog.apply(pause(undefined, false));
  expect(kindsOf(catalog, paused)).toEqual([...own, 'RECOVERY', 'CLUSTER_PAUSE']);
  expect(waitsOf(catalog, paused).filter(({ needsDecision }) => !needsDecision)).toEqual([]);
  expect(JSON.stringify(waitsOf(catalog, paused))).not.toContain('another tenant');
});

it('says why a leader purges nothing', () => {
  const catalog = TestCatalog.guarded();
  const purge = { ...RUNNING, stopKind: 'storage', notReadyReason: 'storage: InternalError' } as const;
  expect(waitsOf(catalog, catalog.streamIn('PURGING'), { purge })).toMatchObject([
    { kind: 'LEADER', message: 'storage: InternalError' },
  ]);
});

it.each([
  [
    { count: 2, nodeIds: ['a', 'b'], silentNodeIds: ['b'], takenUp: [{ nodeId: 'c', lastSeenTimeMs: 0 }] },
    /^waits for a, b \(down or silent\) to let go of the stream; clients still send, /,
  ],
  [
    { takenUp: [{ nodeId: 'c', lastSeenTimeMs: 0 }] },
    /^clients still send, last seen on c at 1970-01-01T00:00:00Z$/,
  ],
  [
    { count: 1, nodeIds: ['a'], unsettledNodeIds: ['a'] },
    /^waits for a \(failed upload\) to let go of the stream; until its deadline, /,
  ],
])('names the nodes of a drain: %j', (waiting, message) => {
  const catalog = TestCatalog.guarded();
  const sessions = {
    waitingFor: () => ({ ...NOBODY, ...waiting, endTimeMs: 7 }),
    objectionTo: () => undefined,
  };
  expect(waitsOf(catalog, catalog.streamIn('DRAINING'), { sessions })).toMatchObject([
    { kind: 'DRAIN', message: expect.stringMatching(message), endTimeMs: 7 },
  ]);
});
