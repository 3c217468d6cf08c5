/**
 * Each part is killed and frozen across a purge, and returns. Every name is then used again through the gateway, and SQL must
 * return exactly the new rows. The outages follow each other, and share the waits for uploads and fences.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { ParseableNode } from '../parseable-node.js';
import type { Background } from '../program.js';
import { seconds, type Scenario, type Stage } from '../stage.js';
import { eventsOf, UPLOAD_CYCLE_MS, type TestStream } from '../test-stream.js';
import { throughout, untilTrue } from '../waiting.js';

const OLD_ON_EACH = 20;
/** No old event has one of these numbers. */
const NEW_NUMBERS = Array.from({ length: 10 }, (_, at) => OLD_ON_EACH + at);
const RETENTION = [{ description: 'old', action: 'delete', duration: '1d' }];
const NOT_YET = 503;
const LOOK_EVERY_MS = 2_000;
/** Enough for a purge that wrongly continues without the part. */
const PURGE_MS = 15_000;
const NOTICED_WITHIN_MS = 120_000;
const REUSABLE_WITHIN_MS = 180_000;

type Fault = 'killed' | 'frozen';
type BringBack = () => Promise<void> | void;

interface Outage {
  readonly part: 'helper' | 'leader' | `${'query' | 'ingest' | 'standalone'} node`;
  readonly fault: Fault;
  /** It drains when the part leaves. */
  readonly early: TestStream;
  /** It is deleted while the part is away. */
  readonly late: TestStream;
}

async function run(stage: Stage): Promise<void> {
  const outage = (part: Outage['part'], fault: Fault): Outage => {
    const stem = `${part.replace(' ', '-')}-${fault}`;
    return { part, fault, early: stage.stream(stem), late: stage.stream(stem) };
  };
  const nodes: readonly Outage['part'][] =
    stage.world.deployment.kind === 'standalone' ? ['standalone node'] : ['query node', 'ingest node'];
  // Nodes are killed first, because a restart would repair what an earlier outage has left in their memory.
  const awaited = (['killed', 'frozen'] as const).flatMap((fault) =>
    [...nodes, 'helper' as const].map((part) => outage(part, fault)),
  );
  const [leaderKilled, leaderFrozen] = [outage('leader', 'killed'), outage('leader', 'frozen')];
  const streams = [...awaited, leaderKilled, leaderFrozen].flatMap(({ early, late }) => [early, late]);

  await fill(stage, streams);
  for (const each of awaited) {
    await during(stage, each, (before) => mustWait(stage, each, before));
    await untilPurged(stage, each, 'its return');
    await untilAlarms(stage, 'the alarms have ended', (alarms) => alarms.length === 0);
  }
  await during(stage, leaderKilled, () => untilPurged(stage, leaderKilled, 'the delete'));
  // This leader wakes up with its unfinished purge when the names are in use again.
  await during(stage, leaderFrozen, async () => {
    await untilPurged(stage, leaderFrozen, 'the delete');
    for (const stream of streams) await useAgain(stage, stream);
  });
  // Old events that a node has kept on its disk would be uploaded by then too.
  await sleep(UPLOAD_CYCLE_MS);
  for (const stream of streams) await mustBeNew(stage, stream);
  await untilAlarms(stage, 'no alarm is left', (alarms) => alarms.length === 0);
  stage.note(`SQL returns exactly the new rows of ${streams.length} names`);
}

async function fill(stage: Stage, streams: readonly TestStream[]): Promise<void> {
  const { gateway, ingest } = stage.world;
  for (const stream of streams) {
    const { name } = stream;
    stage.must((await gateway.node.create(name)) === 200, `${name} must be created`);
    stage.must((await gateway.node.setRetention(name, RETENTION)) === 200, `${name} must get a retention`);
    await stream.sendToEach(OLD_ON_EACH);
  }
  for (const stream of streams) {
    await untilUploaded(stream);
    await stream.untilCount(OLD_ON_EACH * ingest.length, 'before any outage');
  }
}

/** `act` gets the data keys that the late stream had at its delete. The part returns even if `act` throws. */
async function during(
  stage: Stage,
  outage: Outage,
  act: (before: readonly string[]) => Promise<void>,
): Promise<void> {
  const { part, fault, early, late } = outage;
  for (const stream of [early, late]) await stream.sendToEach(OLD_ON_EACH);
  const before = await late.dataKeys();
  await early.delete();
  await stage.untilDraining(early);
  const bringBack = await takeAway(stage, outage);
  try {
    stage.say(`the ${part} is ${fault}`);
    await late.delete();
    await act(before);
  } finally {
    await bringBack();
  }
}

async function takeAway(stage: Stage, { part, fault }: Outage): Promise<BringBack> {
  const { helper, cluster, client } = stage.world;
  if (part === 'helper') return takeProgramAway(helper, fault);
  if (part === 'leader')
    return takeProgramAway(cluster.member((await client.leaderStatus()).leader.memberId), fault);
  const machine = stage.world.machine(nodeOf(stage, part).url);
  if (fault === 'killed') {
    await machine.kill();
    return () => machine.start();
  }
  machine.freeze();
  return () => machine.thaw();
}

async function takeProgramAway(
  program: Pick<Background, 'start' | 'kill' | 'signal'>,
  fault: Fault,
): Promise<BringBack> {
  if (fault === 'killed') {
    await program.kill();
    return () => program.start();
  }
  program.signal('SIGSTOP');
  return () => program.signal('SIGCONT');
}

function nodeOf(stage: Stage, part: Outage['part']): ParseableNode {
  return stage.switched(part === 'ingest node' ? 'ingest' : 'query');
}

/** An alarm names the part, and the names stay taken. Only a query node is not needed to empty the folders. */
async function mustWait(stage: Stage, outage: Outage, before: readonly string[]): Promise<void> {
  const { part, fault, early, late } = outage;
  const { gateway, settings } = stage.world;
  const when = `while the ${part} is ${fault}`;
  const untilMs = Date.now() + settings.uploadDeadlineMs + PURGE_MS;
  const word = part === 'helper' ? 'HELPER_GONE' : nodeOf(stage, part).url;
  await untilAlarms(stage, `an alarm has ${word}`, (alarms) => alarms.some((alarm) => alarm.includes(word)));
  if (part === 'query node') {
    for (const stream of [early, late]) {
      const isEmpty = async (): Promise<boolean> => (await stream.keys()).length === 0;
      await untilTrue(`${stream.prefix} is emptied ${when}`, stream.purgedWithinMs, isEmpty);
    }
  }
  await throughout(untilMs, LOOK_EVERY_MS, async () => {
    for (const stream of [early, late]) {
      const state = (await stream.inCatalog())?.state;
      stage.must(state === 'DELETED' || state === 'PURGING', `${stream.name} is ${state} ${when}`);
      // An event for a DELETED stream would make its purge ask an operator. Without a node, nobody can check the login.
      if (state === 'DELETED' || part === 'standalone node') continue;
      const status = await gateway.node.ingest(stream.name, eventsOf(stream.name, 1));
      stage.must(status === NOT_YET, `the gateway answers ${status} for ${stream.name} ${when}`);
    }
  });
  if (part !== 'query node') await late.mustStillHold(before, when);
}

async function untilPurged(stage: Stage, { part, fault, early, late }: Outage, since: string): Promise<void> {
  const startMs = Date.now();
  for (const stream of [early, late]) {
    await stream.untilPurged();
    await stream.mustBePurged();
  }
  stage.note(`${part} ${fault}: PURGED ${seconds(Date.now() - startMs)} s after ${since}`);
}

/** As a shipper does it: the first accepted event creates the stream. Single events reach every ingest node. */
async function useAgain({ world }: Stage, { name }: TestStream): Promise<void> {
  for (const number of NEW_NUMBERS) {
    // The old schema has a text in `message`.
    const isAccepted = async (): Promise<boolean> =>
      (await world.gateway.node.ingest(name, [{ number, message: number }])) === 200;
    await untilTrue(`the gateway accepts an event for ${name}`, REUSABLE_WITHIN_MS, isAccepted);
  }
}

async function mustBeNew(stage: Stage, stream: TestStream): Promise<void> {
  const { query } = stage.world;
  const { name } = stream;
  await untilUploaded(stream);
  await stream.untilCount(NEW_NUMBERS.length, 'in its second incarnation');
  const numbers = [...(await query.numbers(name))].sort((a, b) => a - b);
  stage.must(isDeepStrictEqual(numbers, NEW_NUMBERS), `SQL returns the rows ${numbers.join()} of ${name}`);
  stage.must((await query.retention(name)).length === 0, `${name} still has the old retention`);
}

function untilUploaded(stream: TestStream): Promise<void> {
  const isUploaded = async (): Promise<boolean> => (await stream.dataKeys()).length > 0;
  return untilTrue(`events of ${stream.name} are uploaded`, 2 * UPLOAD_CYCLE_MS, isUploaded);
}

async function untilAlarms(
  stage: Stage,
  what: string,
  test: (alarms: readonly string[]) => boolean,
): Promise<void> {
  let seen: readonly string[] = [];
  const holds = async (): Promise<boolean> => test((seen = await stage.alarms()));
  await untilTrue(what, NOTICED_WITHIN_MS, holds, () => seen.join());
  for (const alarm of seen) stage.say(alarm);
}

export function partsAway(kind: Scenario['kind']): Scenario {
  return {
    name: kind === 'standalone' ? 'standalone-parts-away' : 'parts-away',
    about:
      'each part is killed and frozen across a purge, and the next stream of the name has only its own rows',
    kind,
    turn: 'alone',
    run,
  };
}
