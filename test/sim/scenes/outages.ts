/** Stories about a grace period that ends while nobody can undelete, and about an election that must not look like that. */
import { HOUR_MS, MINUTE_MS } from '../../../src/shared/time-units.js';
import { SceneOracle } from './oracle.js';
import { NAME } from './site.js';
import type { Stage } from './stage.js';

const STREAM = { name: NAME };
/** An extension is no longer than its grace period, so a short one keeps the stories short. */
const GRACE_MS = 3 * MINUTE_MS;
const SECOND_CHANCE = 'an outage leaves time for an undelete';
const REPORTS_DELAY = 'an extension raises an alarm exactly if the purge is an hour late';
const NAMES_OUTAGE = 'an extension is shown with its end, and not as a wrong clock';
const KEEPS_DEADLINE = 'an ordinary election moves no deadline';

/** Each of them lasts beyond the deadline. */
const OUTAGES: readonly ((stage: Stage) => Promise<void>)[] = [
  (stage) => down(stage, HOUR_MS),
  async function afterDiscard(stage) {
    await stage.client.retryPurge({ ...STREAM, discardNewWrites: true });
    await down(stage, 2 * HOUR_MS);
  },
  async function frozen(stage) {
    stage.member.pause();
    await stage.wait(2 * GRACE_MS);
    stage.member.resume();
  },
  // Each start writes an entry, so the log shows no gap.
  async function crashLoop(stage) {
    await down(stage, HOUR_MS);
    for (let starts = 0; starts < 3; starts++) {
      await stage.when(() => stage.member.node?.engine?.leadership.isServing === true);
      await down(stage, 2_000);
    }
  },
  async function twice(stage) {
    await down(stage, HOUR_MS);
    await stage.wait(MINUTE_MS);
    await down(stage, HOUR_MS);
  },
];

export async function onlyMemberIsAway(stage: Stage): Promise<void> {
  const oracle = await deleted(stage);
  await stage.random.pick(OUTAGES)(stage);
  await secondChance(stage, oracle);
}

/** For three members. The first leader after the outage may die before it has moved the deadline. */
export async function majorityIsDown(stage: Stage): Promise<void> {
  const oracle = await deleted(stage);
  const away = stage.members.slice(1);
  for (const member of away) member.crash('power');
  await stage.wait(GRACE_MS + MINUTE_MS);
  for (const member of away) member.start();
  if (stage.random.chance(0.5)) {
    const serving = () => stage.members.find(({ node }) => node?.engine?.leadership.isServing === true);
    await stage.when(() => serving() !== undefined);
    const leader = serving()!;
    leader.crash('process');
    await stage.leader();
    leader.start();
  }
  await secondChance(stage, oracle);
}

/** For three members. The cluster has been idle since the delete, and the deadline falls into the election. */
export async function ordinaryElection(stage: Stage): Promise<void> {
  const oracle = await deleted(stage);
  const before = await deadlineMs(stage);
  await stage.wait(GRACE_MS - 2_000);
  const leader = await stage.leader();
  leader.crash('process');
  oracle.release();
  await oracle.demandPurgedUnattended();
  const movedMs = (await deadlineMs(stage)) - before;
  stage.demand(movedMs === 0, KEEPS_DEADLINE, `the deadline has moved by ${movedMs} ms`);
  leader.start();
}

async function deleted(stage: Stage): Promise<SceneOracle> {
  const { prefix } = await stage.client.createStream(STREAM);
  stage.bucket.seed(`${prefix}first.log`, Uint8Array.of(1));
  const oracle = new SceneOracle(stage, prefix);
  oracle.protect('nobody could undelete the stream at its deadline');
  await stage.client.deleteStream({ ...STREAM, gracePeriodMs: GRACE_MS });
  return oracle;
}

async function down(stage: Stage, forMs: number): Promise<void> {
  stage.member.crash('process');
  await stage.wait(forMs);
  stage.member.start();
}

/** The list must show the new deadline and its reason. The owner then undeletes the stream, ends the wait, or lets it pass. */
async function secondChance(stage: Stage, oracle: SceneOracle): Promise<void> {
  const { client, random } = stage;
  await stage.leader();
  await stage.wait(GRACE_MS / 2);
  const { purges } = await client.listPurgesPage({ phases: ['WAITING'] });
  const reason = purges[0]?.stream.purge?.lastError ?? '';
  const until = new Date(await deadlineMs(stage)).toISOString();
  stage.demand(reason.includes(`extended until ${until}`), SECOND_CHANCE, `the list says "${reason}"`);
  const { deleteTimeMs, purgeAfterMs, purge } = purges[0]!.stream;
  const [wait] = purge!.waitsFor;
  const isOutage =
    wait?.kind === 'EXTENSION' && wait.endTimeMs === purgeAfterMs && !reason.includes('a clock was wrong');
  stage.demand(isOutage, NAMES_OUTAGE, `the purge waits for ${JSON.stringify(wait)}`);
  const lateMs = stage.bucket.wallMs() - deleteTimeMs! - GRACE_MS;
  const { alarms } = await client.leaderStatus();
  const isRaised = alarms.some(({ kind }) => kind === 'PURGE_OVERDUE');
  // The clocks of the bucket and of the members differ a little.
  const isRight = Math.abs(lateMs - HOUR_MS) < 5_000 || isRaised === lateMs > HOUR_MS;
  stage.demand(isRight, REPORTS_DELAY, `the purge is ${lateMs} ms late; alarm: ${isRaised}`);
  const decision = random.pick(['undelete', 'purge now', 'wait']);
  stage.note(decision);
  if (decision === 'undelete') {
    await client.undeleteStream(STREAM);
    return;
  }
  oracle.release();
  if (decision === 'purge now')
    await client.guards.endGracePeriod({ ...STREAM, etag: purges[0]!.stream.etag });
  const limitMs = stage.scheduler.nowMs + (decision === 'wait' ? GRACE_MS : GRACE_MS / 6);
  await oracle.demandPurgedUnattended();
  stage.demand(stage.scheduler.nowMs < limitMs, 'liveness', `the purge is late after "${decision}"`);
}

async function deadlineMs(stage: Stage): Promise<number> {
  return (await stage.client.getStream(STREAM)).stream.purgeAfterMs!;
}
