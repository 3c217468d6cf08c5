/** What the leader says will be destroyed next, and its alarm about deletes that stay within the policy. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { markOutdated } from '../../../../src/service/catalog/cluster/recovery.js';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import type { SextonNode } from '../../../../src/service/node/node.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import {
  approve,
  beginDrain,
  beginPurge,
  create,
  hold,
  markDeleted,
  pause,
  progress,
  release,
  setPolicy,
  undelete,
} from '../catalog/support/memory-catalog.js';

const CALL = { requestId: undefined, deadlineMs: 10_000, signal: new AbortController().signal };
const DAY_MS = 86_400_000;

let cluster: NodeCluster;
let leader: SextonNode;
beforeEach(async () => {
  cluster = await NodeCluster.start(1);
  leader = await cluster.leader();
});
afterEach(() => cluster.stop());

const propose = (command: Command) => leader.streams.propose(command, CALL);

async function remove(name: string, days: number, by = 'bob'): Promise<void> {
  await propose(create(name));
  await propose(markDeleted(name, { gracePeriodMs: days * DAY_MS, by }));
}

/** As the metrics get it. */
const alarm = async () => (await leader.alarms()).find(({ kind }) => kind === 'GRACE_PERIOD_SHORT')?.message;

const subjectsOf = async (wanted: string) =>
  (await leader.alarms()).find(({ kind }) => kind === wanted)?.subjects;

async function next(): Promise<unknown> {
  const { stream, streamCount } = (await leader.cluster.leaderView())?.nextPurge ?? {};
  return [stream?.name, streamCount];
}

it("a delete below the policy's default raises an alarm until somebody reacts", async () => {
  await propose(setPolicy({ defaultGracePeriodMs: 7 * DAY_MS, minGracePeriodMs: DAY_MS }));
  await remove('usual', 7);
  await remove('raised', 0);
  expect(await alarm()).toBeUndefined();
  await remove('a', 1);
  await remove('b', 1);
  await remove('c', 6, 'ci');
  await expect.poll(alarm).toMatch(/^3 streams are deleted .* default \(2 deleted by bob, 1 deleted by ci\)/);

  await propose(undelete('a'));
  await propose(approve('b', { by: 'alice' }));
  await propose(hold('c'));
  expect(await alarm()).toBeUndefined();
  await propose(release('c'));
  expect(await alarm()).toMatch(
    /^1 stream is .* 'sexton stream undelete c --incarnation \d+'.* 'sexton purge approve c /,
  );
});

it('an alarm about deletes names the noted users once, and a note cannot suggest a command', async () => {
  await propose(setPolicy({ defaultGracePeriodMs: 7 * DAY_MS, purgesPerHourMax: 0 }));
  for (const [at, note] of ['user ann at 10.0.0.1', 'user ann at 10.0.0.2', "run 'this'"].entries()) {
    await propose(create(`s${at}`));
    await propose(markDeleted(`s${at}`, { gracePeriodMs: DAY_MS, by: 'parseable', note }));
  }
  const naming = async () =>
    (await leader.alarms())
      .filter(({ message }) =>
        message.includes(String.raw`(3 deleted by parseable for user ann and run \x27this\x27)`),
      )
      .map(({ kind }) => kind);
  await expect.poll(naming).toContain('PURGES_AWAIT_APPROVAL');
});

it('a hold of all their streams ends the alarms about the budget and a raised grace period', async () => {
  const kinds = async () => (await leader.alarms()).map(({ kind }) => kind);
  await propose(setPolicy({ minGracePeriodMs: DAY_MS, purgesPerHourMax: 0 }));
  await remove('a', 0);
  await remove('b', 0);
  await propose(hold('a'));
  expect(await kinds()).toEqual(['PURGES_AWAIT_APPROVAL', 'GRACE_PERIOD_RAISED']);
  await propose(hold('b'));
  expect(await kinds()).toEqual([]);
  await propose(release('a'));
  expect(await kinds()).toEqual(['PURGES_AWAIT_APPROVAL', 'GRACE_PERIOD_RAISED']);
});

it.each([
  ['GRACE_PERIOD_SHORT', { defaultGracePeriodMs: 7 * DAY_MS }],
  ['GRACE_PERIOD_RAISED', { minGracePeriodMs: 2 * DAY_MS }],
  ['PURGES_AWAIT_APPROVAL', { purgesPerHourMax: 0 }],
])('%s has another subject for each delete, also of the same stream', async (kind, policy) => {
  await propose(setPolicy(policy));
  await remove('a', 1);
  const first = await subjectsOf(kind);
  await propose(undelete('a'));
  const { stream } = await propose(markDeleted('a', { gracePeriodMs: DAY_MS }));
  expect(first).toHaveLength(1);
  expect(first).not.toEqual([stream!.tombstoneRevision]);
  expect(await subjectsOf(kind)).toEqual([stream!.tombstoneRevision]);
});

it('the next purge is the first one that nothing stops and that can still be undone', async () => {
  expect(await next()).toEqual([undefined, 0]);
  await remove('begun', 0);
  const begun = (await leader.cluster.leaderView())!.nextPurge!.stream!;
  await propose(beginDrain(begun.incarnation));
  expect(await next()).toEqual(['begun', 1]);

  await remove('late', 9);
  await remove('held', 1);
  await remove('paused', 2);
  await remove('soon', 3);
  await propose(hold('held'));
  await propose(pause('paused', true));
  await propose(setPolicy({ purgesPerHourMax: 0 }));
  await remove('unapproved', 1);
  expect(await next()).toEqual(['soon', 3]);
});

it('a blocked purge is next only if no other is pending', async () => {
  const begin = async (name: string) => {
    await propose(create(name));
    const { incarnation } = (await propose(markDeleted(name))).stream!;
    const { drainRevision } = (await propose(beginDrain(incarnation))).stream!;
    await propose(beginPurge(incarnation, drainRevision!));
    return incarnation;
  };
  const failure = { blockedReason: 'OBJECT_LOCKED', lastError: 'locked', nextAttemptTimeMs: 1 } as const;
  const blocked = await begin('blocked');
  await propose(progress(blocked, { phase: 'BLOCKED', attempts: 1, ...failure }));
  expect(await next()).toEqual(['blocked', 1]);
  await begin('running');
  expect(await next()).toEqual(['running', 2]);
  expect(await subjectsOf('PURGE_BLOCKED')).toEqual([blocked]);
});

it('a due purge that a finished recovery has left paused raises an alarm until somebody decides', async () => {
  const overdue = async () => (await leader.alarms()).find(({ kind }) => kind === 'PURGE_OVERDUE')?.message;
  await expect.poll(async () => (await leader.cluster.leaderView())?.featureLevel).toBe(NEWEST_LEVEL);
  await propose(markOutdated('a test'));
  await propose(pause(undefined, false));
  const inheritedUpTo = (await leader.cluster.leaderView())!.summary.revision;
  await remove('a', 0);
  await remove('b', 0);
  await remove('not-due', 1);
  expect(await overdue()).toBeUndefined();

  await propose({ kind: 'finishRecovery', inheritedUpTo });
  await expect.poll(overdue).toMatch(/^the purge of a is due, but paused .* 2 more/);
  await propose(hold('a'));
  expect(await overdue()).toMatch(/^the purge of b /);
  await propose(pause('b', false));
  expect(await overdue()).toBeUndefined();
});

it('a long queue is read whole, in the background', async () => {
  await propose(setPolicy({ defaultGracePeriodMs: 7 * DAY_MS }));
  await Promise.all(Array.from({ length: 1_001 }, (_, at) => remove(`s${at}`, 1 + (at % 2))));
  expect(await next()).toEqual([undefined, undefined]);
  await expect.poll(alarm).toMatch(/^1001 streams/);
  await remove('sooner', 0.5);
  await expect.poll(next).toEqual(['sooner', 1_002]);
});
