/**
 * Routine work never stops ingestion, and no purge waits in silence. A steady trickle of numbered events passes through nginx and
 * two gateways, while steps.ts restarts, freezes and replaces the parts. Nobody repeats an event, so every fault is counted.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ParseableNode } from '../../parseable-node.js';
import { seconds, type Scenario, type Stage } from '../../stage.js';
import type { TestStream } from '../../test-stream.js';
import { rarely, untilTrue, Wrong } from '../../waiting.js';
import { Site } from './site.js';
import { stepsOf, type Step } from './steps.js';
import { balanceOf, Trickle, withOutcome, type SentEvent } from './trickle.js';

const ALARM_WITHIN_MS = 90_000;
const STORED_WITHIN_MS = 150_000;
/** A gateway notices a frozen node within three seconds. A busy machine needs a little more. */
const FROZEN_NOTICED_MS = 5_000;
/** A node's first 503 tells a gateway that the node stops. A few more events may be on their way by then. */
const REFUSED_FOR_EACH_STOP_MAX = 8;

export const routineWork: Scenario = {
  name: 'routine-work',
  about: 'events pass through nginx and two gateways, while every part is restarted, frozen or replaced',
  kind: 'distributed',
  turn: 'alone',
  isRandom: true,
  run: async (stage) => {
    const site = await Site.create(stage.world);
    const trickles: Trickle[] = [];
    try {
      await site.open();
      await work(stage, site, trickles);
    } finally {
      await Promise.all(trickles.map((trickle) => trickle.stop()));
      await site.close();
    }
    for (const trickle of trickles) await mustBeStoredOnce(stage, trickle);
  },
};

async function work(stage: Stage, site: Site, trickles: Trickle[]): Promise<void> {
  const { world } = stage;
  const admin = new ParseableNode(site.balancerUrl, world.deployment.credentials);
  const created = async (): Promise<TestStream> => {
    const stream = stage.stream();
    stage.must((await admin.create(stream.name)) === 200, `${stream.name} must be created`);
    return stream;
  };
  const steps = [];
  for (const step of stepsOf(site)) {
    const doomed = await created();
    await doomed.sendToEach(10);
    steps.push({ step, doomed });
  }
  const [kept, keptAlone] = [await created(), await created()];
  // Shippers have a login of their own, which the change of the admin's password does not touch.
  const shipper = await world.query.createShipper(kept.name);
  const begin = (url: string, stream: TestStream): Trickle => {
    const trickle = new Trickle(new ParseableNode(url, shipper), stream.name);
    trickles.push(trickle);
    return trickle;
  };
  for (const { url } of world.ingest) {
    // The first login on a node is slow.
    const status = await new ParseableNode(url, shipper).ingest(steps[0]?.doomed.name ?? '', [{}]);
    stage.must(status === 200, `${url} answers ${status} to the shipper`);
  }
  await restartOnlyGateway(stage, site, begin(site.gatewayUrls[0] ?? '', keptAlone));
  const trickle = begin(site.balancerUrl, kept);
  for (const { step, doomed } of steps) await play(stage, site, trickle, step, doomed);
}

async function restartOnlyGateway(stage: Stage, site: Site, trickle: Trickle): Promise<void> {
  await sleep(1_000);
  await site.restartGateway(0);
  const events = await trickle.stop();
  const refused = withOutcome(events, 'refused');
  const gapMs = (refused.at(-1)?.sentAtMs ?? 0) - (refused[0]?.sentAtMs ?? 0);
  stage.note(`the restart of an only gateway refuses connections for ${(gapMs / 1_000).toFixed(1)} s`);
  mustBeNone(stage, withOutcome(events, 'failed'), 'failed at the restart of an only gateway');
}

async function play(
  stage: Stage,
  site: Site,
  trickle: Trickle,
  step: Step,
  doomed: TestStream,
): Promise<void> {
  const first = trickle.next;
  let frozenAtMs = -Infinity;
  let purging: Promise<PurgeWait> | undefined;
  stage.say(step.name);
  await step.run({
    stage,
    site,
    nodeIsFrozen: () => (frozenAtMs = Date.now()),
    deleteStream: async () => {
      await doomed.delete();
      purging = watchPurge(stage, step, doomed);
      // The error is thrown below, after the step has put its node back.
      purging.catch(() => undefined);
    },
    untilAlarm: async (...words) => {
      let seen: readonly string[] = [];
      const isRaised = async (): Promise<boolean> =>
        (seen = await stage.alarms()).some((alarm) => words.every((word) => alarm.includes(word)));
      await untilTrue(`an alarm has '${words.join("' and '")}'`, ALARM_WITHIN_MS, isRaised, () =>
        seen.join(),
      );
      stage.must((await doomed.inCatalog())?.state !== 'PURGED', `the purge must wait in '${step.name}'`);
    },
  });
  const wait = await purging;
  stage.must(wait !== undefined, `'${step.name}' must delete its stream`);
  stage.must((await doomed.keys()).length === 0, `objects of ${doomed.name} are left at PURGED`);
  await untilTrue('the alarms have ended', ALARM_WITHIN_MS, async () => (await stage.alarms()).length === 0);

  const events = await trickle.since(first);
  const [refused, failed] = [withOutcome(events, 'refused'), withOutcome(events, 'failed')];
  const alarms = wait.alarmKinds.size === 0 ? 'no alarm' : [...wait.alarmKinds].join(' and ');
  stage.note(
    `${step.name}: ${events.length} events (${refused.length} refused; ${failed.length} failed) and a purge of ${seconds(wait.waitedMs)} s with ${alarms}`,
  );
  const unexcused = failed.filter(({ sentAtMs }) => Math.abs(sentAtMs - frozenAtMs) > FROZEN_NOTICED_MS);
  // A node that stops closes its idle connections, and an event may just be on its way on one. The shipper is told to repeat it.
  const mayHaveCrossed = unexcused.length <= step.stops && unexcused.every(({ status }) => status === 503);
  if (!mayHaveCrossed) mustBeNone(stage, unexcused, `failed in '${step.name}'`);
  if (refused.length > step.stops * REFUSED_FOR_EACH_STOP_MAX)
    mustBeNone(stage, refused, `were refused in '${step.name}'`);
}

interface PurgeWait {
  readonly waitedMs: number;
  readonly alarmKinds: ReadonlySet<string>;
}

/** Until PURGED, every alarm must name a cause of the step, and the purge must not be overdue without an alarm. */
async function watchPurge(stage: Stage, { name, causes }: Step, doomed: TestStream): Promise<PurgeWait> {
  const startMs = Date.now();
  // The limit of PURGE_OVERDUE, and the time for a report.
  const silentMsMax = 2 * stage.world.settings.uploadDeadlineMs + 75_000;
  const alarmKinds = new Set<string>();
  let explainedAtMs = startMs;
  await untilTrue(`${doomed.name} is PURGED`, doomed.purgedWithinMs + ALARM_WITHIN_MS, async () => {
    for (const alarm of await stage.alarms()) {
      stage.must(
        causes.some((cause) => alarm.includes(cause)),
        `a false alarm in '${name}': ${alarm}`,
      );
      alarmKinds.add(alarm.slice(0, alarm.indexOf(':')));
      explainedAtMs = Date.now();
    }
    if (Date.now() - explainedAtMs > silentMsMax)
      throw new Wrong(
        `the purge in '${name}' waits without an alarm: ${JSON.stringify(await doomed.purge())}`,
      );
    return (await doomed.inCatalog())?.state === 'PURGED';
  });
  return { waitedMs: Date.now() - startMs, alarmKinds };
}

function mustBeNone(stage: Stage, events: readonly SentEvent[], what: string): void {
  const answers = new Set(events.map(({ answer }) => answer));
  stage.must(events.length === 0, `${events.length} events ${what}: ${[...answers].join('; ')}`);
}

async function mustBeStoredOnce(stage: Stage, trickle: Trickle): Promise<void> {
  const events = await trickle.stop();
  let balance = balanceOf(events, []);
  const isRight = async (): Promise<boolean> => {
    balance = balanceOf(events, await stage.world.query.numbers(trickle.stream));
    return Object.values(balance).every((count) => count === 0);
  };
  await untilTrue('SQL has each accepted event once', rarely(STORED_WITHIN_MS), isRight, () =>
    JSON.stringify(balance),
  );
  const count = (outcome: SentEvent['outcome']): string =>
    `${withOutcome(events, outcome).length} ${outcome}`;
  stage.note(
    `of ${events.length} events for ${trickle.stream}: ${count('refused')}; ${count('failed')}; ${balance.lost} lost; ${balance.doubled} doubled`,
  );
}
