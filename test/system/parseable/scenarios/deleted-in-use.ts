/** Streams are deleted while their clients still send through two gateways. No acknowledged event is lost, unless an operator decides so. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ParseableNode } from '../parseable-node.js';
import { seconds, type Scenario, type Stage } from '../stage.js';
import { eventsOf, type TestStream } from '../test-stream.js';
import { rarely, until, untilTrue } from '../waiting.js';
import { isReady, type World } from '../world.js';

const GONE = 410;
/** The first look of a new leader, and a busy machine. */
const BLOCKED_WITHIN_MS = 30_000;
const READY_WITHIN_MS = 60_000;
const REUSED_WITHIN_MS = 240_000;
const STORED_WITHIN_MS = 240_000;
const RELOADED = 50;

type Gateway = World['gateway'];

/** Sends one numbered event a second, to the gateways in turn. Repeats it after anything but 200 and 410, as real shippers do. */
class Shipper {
  readonly acknowledged: number[] = [];
  dropped = 0;
  #isOver = false;
  readonly #sending: Promise<void>;

  constructor(gateways: readonly ParseableNode[], stream: string) {
    this.#sending = this.#send(gateways, stream);
  }

  stop(): Promise<void> {
    this.#isOver = true;
    return this.#sending;
  }

  async #send(gateways: readonly ParseableNode[], stream: string): Promise<void> {
    for (let turn = 0; !this.#isOver; turn++) {
      const number = this.acknowledged.length + this.dropped;
      // A gateway that restarts refuses the connection.
      const status = await gateways[turn % gateways.length]?.ingest(stream, [{ number }]).catch(() => 0);
      if (status === 200) this.acknowledged.push(number);
      else if (status === GONE) this.dropped += 1;
      await sleep(1_000);
    }
  }
}

async function run(stage: Stage): Promise<void> {
  const second = await stage.world.secondGateway();
  try {
    await start(second);
    await play(stage, second);
  } finally {
    await second.process.stop();
  }
}

async function play(stage: Stage, second: Gateway): Promise<void> {
  const { gateway, query } = stage.world;
  const [mistake, purpose, replaced, quiet, reloaded] = [
    stage.stream(),
    stage.stream(),
    stage.stream(),
    stage.stream(),
    stage.stream(),
  ];
  const login = await query.createShipper(mistake.name);
  const clients = [
    new ParseableNode(gateway.node.url, login),
    new ParseableNode(second.node.url, login),
  ] as const;
  for (const stream of [mistake, purpose, replaced, quiet, reloaded])
    stage.must((await gateway.node.create(stream.name)) === 200, `${stream.name} must be created`);
  const shipperOf = ({ name }: TestStream) => new Shipper(clients, name);
  const shippers = [shipperOf(mistake), shipperOf(purpose), shipperOf(replaced)] as const;
  try {
    // The helper cannot tell a stream that is deleted right after its creation from a later one.
    await sleep(15_000);
    await quiet.send(clients[1], 1);
    await quiet.delete('10s');
    await purpose.delete('1h');
    for (const stream of [mistake, replaced]) {
      const { text } = await gateway.node.removeWithAnswer(stream.name);
      stage.must(
        /in use: .*stream undelete.*purge now/s.test(text),
        `the answer to a delete must give both remedies: ${text}`,
      );
    }
    for (const stream of [mistake, purpose, replaced]) await untilOneAlarm(stage, stream, login.username);
    await whileNodeIsAway(stage);
    await gateway.process.stop();
    await start(gateway);
    await Promise.all([
      keep(stage, mistake, shippers[0]),
      discard(stage, purpose, shippers[1]),
      replace(stage, replaced, shippers[2]),
      quiet.untilPurged(),
    ]);
  } finally {
    await Promise.all(shippers.map((shipper) => shipper.stop()));
  }
  // It comes last, because purges wait for the session of a killed gateway.
  await reloadAndCrash(stage, reloaded, second);
}

function start({ process, node }: Gateway): Promise<void> {
  process.start();
  return untilTrue('the gateway is ready', READY_WITHIN_MS, () => isReady(node.url));
}

/** A node that is killed can lose its last events, with or without the gateway. So it stops in order. */
async function whileNodeIsAway(stage: Stage): Promise<void> {
  const machine = stage.world.machine(stage.switched('ingest').url);
  await machine.stop();
  await sleep(10_000);
  await machine.start();
}

async function untilOneAlarm(stage: Stage, stream: TestStream, user: string): Promise<void> {
  const [alarm, ...others] = await until(`an alarm names ${stream.name}`, BLOCKED_WITHIN_MS, async () => {
    const state = (await stream.inCatalog())?.state;
    stage.must(state === 'DELETED', `${stream.name} is ${state}, although nobody has decided`);
    const { alarms } = await stage.world.client.leaderStatus();
    const naming = alarms.filter(({ message }) => new RegExp(`^stream ${stream.name}[ ,]`).test(message));
    return naming.length > 0 ? naming : undefined;
  });
  const remedies = new RegExp(`from user ${user.slice(0, 20)}.*stream undelete.*--discard-new-writes`);
  stage.must(
    others.length === 0 && remedies.test(alarm?.message ?? ''),
    `one alarm must give the sender and both remedies, not ${JSON.stringify([alarm, ...others])}`,
  );
  const { stdout } = await stage.world.program('stream', 'get', stream.name);
  stage.must(stdout.includes('BLOCKED'), `stream get must agree with the alarm: ${stdout}`);
}

async function keep(stage: Stage, stream: TestStream, shipper: Shipper): Promise<void> {
  await stage.world.client.undeleteStream({ name: stream.name });
  await shipper.stop();
  stage.must(shipper.dropped === 0, `events for ${stream.name} were refused`);
  await untilStored(stage, stream, shipper.acknowledged);
  stage.note(`the undelete brings back all ${shipper.acknowledged.length} events`);
}

/** Returns all numbers that the stream has. */
async function untilStored(
  stage: Stage,
  stream: TestStream,
  numbers: readonly number[],
): Promise<readonly number[]> {
  let found: readonly number[] = [];
  const isComplete = async (): Promise<boolean> => {
    found = await stage.world.gateway.node.numbers(stream.name).catch(() => []);
    return numbers.every((number) => found.includes(number));
  };
  await untilTrue(`SQL finds ${numbers.length} events`, rarely(STORED_WITHIN_MS), isComplete, () =>
    found.join(),
  );
  return found;
}

async function discard(stage: Stage, stream: TestStream, shipper: Shipper): Promise<void> {
  await mustSucceed(stage, 'purge', 'retry', stream.name, '--discard-new-writes');
  await untilTrue('the shipper gets 410', BLOCKED_WITHIN_MS, () => Promise.resolve(shipper.dropped > 1));
  const { length } = shipper.acknowledged;
  const stranger = new ParseableNode(stage.world.gateway.node.url, { username: 'no', password: 'body' });
  const [dead, live] = [
    await stranger.ingest(stream.name, eventsOf(stream.name, 1)),
    await stranger.ingest('live', eventsOf('live', 1)),
  ];
  stage.must(dead === live, `a wrong login gets ${dead} for ${stream.name}, and ${live} for another name`);
  await sleep(10_000);
  await shipper.stop();
  stage.must(shipper.acknowledged.length === length, 'events are acknowledged after the discard');
  await mustSucceed(stage, 'purge', 'now', stream.name, '--yes');
  await stream.untilPurged();
  await stream.mustBePurged();
  stage.note('410 from both gateways after the discard, and 0 objects after the purge');
}

async function replace(stage: Stage, stream: TestStream, shipper: Shipper): Promise<void> {
  const refused = await stage.world.program('purge', 'now', stream.name, '--yes', '--wait');
  stage.must(
    refused.code !== 0 && refused.stderr.includes('is still in use'),
    `purge now must not wait: ${refused.stderr}`,
  );
  const [startMs, oldAtLeast] = [Date.now(), shipper.acknowledged.length];
  await mustSucceed(stage, 'purge', 'now', stream.name, '--yes', '--discard-new-writes');
  await stream.untilPurged();
  const old = shipper.acknowledged.length;
  await untilTrue('the name takes events again', REUSED_WITHIN_MS, () =>
    Promise.resolve(shipper.acknowledged.length > old),
  );
  const freeAfterMs = Date.now() - startMs;
  await sleep(5_000);
  await shipper.stop();
  stage.must(shipper.dropped === 0, `${shipper.dropped} events got 410`);
  const found = await untilStored(stage, stream, shipper.acknowledged.slice(old));
  stage.must(
    found.every((number) => number >= old),
    `the new stream has old events: ${found.join()}`,
  );
  const { deleteNote } = await stream.receipt();
  stage.must(
    deleteNote.startsWith(`user ${stage.world.deployment.credentials.username} at `),
    `the receipt says '${deleteNote}'`,
  );
  stage.note(
    `the name is free after ${seconds(freeAfterMs)} s; no event is dropped, and ${old - oldAtLeast} are purged that came while the command began`,
  );
}

/** A script deletes a stream and loads it again at once, through the other gateway, which then crashes. */
async function reloadAndCrash(stage: Stage, stream: TestStream, second: Gateway): Promise<void> {
  const { gateway, client, deployment } = stage.world;
  stage.must((await gateway.node.remove(stream.name)) === 200, `${stream.name} must be deleted`);
  await untilTrue(
    'the other gateway knows the delete',
    READY_WITHIN_MS,
    async () => !(await second.node.streams()).includes(stream.name),
  );
  await stream.send(second.node, RELOADED);
  await second.process.kill();
  await sleep(Math.max(0, ((await stream.inCatalog())?.purgeAfterMs ?? 0) - Date.now()) + 10_000);
  await untilOneAlarm(stage, stream, deployment.credentials.username);
  await client.undeleteStream({ name: stream.name });
  await stream.untilCount(RELOADED, 'after its undelete');
  stage.note(`${RELOADED} events of the first second outlast the grace period and their gateway`);
}

async function mustSucceed(stage: Stage, ...args: string[]): Promise<void> {
  const { code, stderr } = await stage.world.program(...args);
  stage.must(code === 0, `${args.join(' ')} ended with ${code}: ${stderr}`);
}

export function deletedInUse(kind: Scenario['kind']): Scenario {
  return {
    name: `${kind}-deleted-in-use`,
    about: 'events for a deleted stream are kept until an operator decides, with two gateways that restart',
    kind,
    turn: 'alone',
    run,
  };
}
