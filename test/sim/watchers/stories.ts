/** A member dies and stays dead, or all disks are rolled back, while the programs keep running. */
import { HOUR_MS, MINUTE_MS } from '../../../src/shared/time-units.js';
import { GATEWAY_HOST } from '../absences/gateway.js';
import type { Machine } from '../machine.js';
import { HELPER_HOST } from '../parseable/helper.js';
import { NAME } from '../scenes/site.js';
import type { Stage } from '../scenes/stage.js';
import { HOSTS, Programs, type Calls } from './programs.js';

const STREAM = { name: NAME };
/** Enough for an election, for a watch to give up a silent member, and for one listing. */
const SETTLE_MS = MINUTE_MS;
const COUNT_MS = MINUTE_MS;
/** A periodic call can fall into a window once more, and some have jitter. */
const callsMax = (healthy: number): number => (healthy === 0 ? 0 : healthy * 1.2 + 1);
const SEEN_WITHIN_MS = 1_000;
/** The last messages of the old processes must not reach the new ones, which would take them for proof of a damaged disk. */
const ROLLBACK_MS = 1_000;
/** More entries than the cluster writes by itself during a story. */
const MANY_CHANGES = 40;

export const STORIES: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'the member that the gateway watches dies': (stage) => memberDies(stage, GATEWAY_HOST),
  'a rollback undoes a delete, and its revision is used again': revisionsUsedAgain,
  'the member that another program watches dies': (stage) =>
    memberDies(stage, stage.random.pick(HOSTS.filter((host) => host !== GATEWAY_HOST))),
  'a rollback leaves the catalog behind the watches': catalogStaysBehind,
};

async function memberDies(stage: Stage, watcher: string): Promise<void> {
  const programs = new Programs(stage);
  const session = await programs.start();
  await stage.wait(SETTLE_MS);
  const healthy = await programs.countCalls(COUNT_MS);
  kill(stage, programs.memberWatchedBy(watcher));
  await stage.wait(SETTLE_MS);
  demandHealthyRate(stage, healthy, await programs.countCalls(COUNT_MS));

  // A program that has given up makes few calls too.
  const { incarnation } = (await stage.client.deleteStream({ ...STREAM, gracePeriodMs: 0 }))!;
  await stage.wait(SEEN_WITHIN_MS);
  const invariant = 'a delete is seen at once while a member is dead';
  stage.demand(!(await programs.passesEvent()), invariant, 'the gateway has passed an event');
  stage.demand(session.stream(STREAM)?.state !== 'ACTIVE', invariant, 'the session takes it for ACTIVE');
  await stage.until(
    () => stage.members.some((each) => each.appliedStream(incarnation)?.state === 'PURGED'),
    'the purge',
  );
  stage.demand(programs.replaced.size === 0, 'a dead member is no rollback', [...programs.replaced].join());
}

/** The gateway's watch resumes without an error, because the cluster has reached its revision again. */
async function revisionsUsedAgain(stage: Stage): Promise<void> {
  const { programs, rollBack } = await deleteAfterSnapshot(stage);
  cut(stage, HOSTS, stage.members);
  await rollBack();
  await change(stage);
  stage.network.healAll();
  await stage.until(() => !programs.hidesStream(), 'the gateway to show the stream that is back');
  await stage.until(() => programs.passesEvent(), 'the gateway to pass its events');
}

async function catalogStaysBehind(stage: Stage): Promise<void> {
  const { programs, rollBack } = await deleteAfterSnapshot(stage);
  await change(stage);
  await stage.wait(SEEN_WITHIN_MS);
  await rollBack();
  for (const host of [GATEWAY_HOST, HELPER_HOST])
    await stage.until(() => programs.replaced.has(host), `${host} to notice the rollback`);
}

// ------------------------------------------------------------------------------------------- steps

function kill(stage: Stage, member: Machine): void {
  const others = stage.members.filter((each) => each !== member).map(({ host }) => host);
  const [how, act] = stage.random.pick(
    Object.entries({
      killed: () => member.crash('process'),
      frozen: () => member.pause(),
      'cut off from the members': () => cut(stage, others, [member]),
      'cut off from everything': () => cut(stage, [...others, ...HOSTS], [member]),
    }),
  );
  stage.note(`${member.host} is ${how}`);
  act();
}

function cut({ network }: Stage, hosts: readonly string[], members: readonly Machine[]): void {
  for (const host of hosts)
    for (const member of members) {
      network.cut(host, member.host);
      network.cut(member.host, host);
    }
}

function demandHealthyRate(stage: Stage, healthy: Calls, now: Calls): void {
  for (const [call, count] of now) {
    const before = healthy.get(call) ?? 0;
    const facts = `${call}: ${before} while all members ran, and ${count} in the same time now`;
    stage.note(facts);
    stage.demand(count <= callsMax(before), 'calls return to their healthy rate after a death', facts);
  }
}

/** Takes a snapshot of all disks, and then deletes the stream. `rollBack` starts the members from the snapshot. */
async function deleteAfterSnapshot(
  stage: Stage,
): Promise<{ readonly programs: Programs; readonly rollBack: () => Promise<void> }> {
  const programs = new Programs(stage);
  await programs.start();
  const snapshot = stage.members;
  const rollBack = async (): Promise<void> => {
    for (const member of stage.members) member.crash('process');
    await stage.wait(ROLLBACK_MS);
    stage.startCopiesOf(snapshot);
  };
  // The members continue on copies, which leaves their old disks as the snapshot.
  await rollBack();
  await stage.wait(SETTLE_MS);
  await stage.client.deleteStream({ ...STREAM, gracePeriodMs: HOUR_MS });
  await stage.until(() => programs.hidesStream(), 'the gateway to hide the stream');
  return { programs, rollBack };
}

async function change(stage: Stage): Promise<void> {
  for (let at = 0; at < MANY_CHANGES; at++) await stage.client.createStream({ name: `other-${at}` });
}
