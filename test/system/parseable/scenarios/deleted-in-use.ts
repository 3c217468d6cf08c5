/** Streams are deleted while their clients still send. No acknowledged event is lost, unless an operator decides so. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ParseableNode } from '../parseable-node.js';
import { seconds, type Scenario, type Stage } from '../stage.js';
import { eventsOf, type TestStream } from '../test-stream.js';
import { rarely, until, untilTrue } from '../waiting.js';

const GRACE_S = 90;
/** Later than the first minute, and too late for an upload before the last look. */
const ONLY_EVENT_AFTER_MS = 85_000;
const BLOCKED_WITHIN_MS = 180_000;
const STORED_WITHIN_MS = 240_000;

/** Sends one numbered event a second, and repeats it after anything but 200 and 410. */
class Shipper {
  acknowledged = 0;
  isRefused = false;
  #isOver = false;
  readonly #sending: Promise<void>;

  constructor(gateway: ParseableNode, stream: string) {
    this.#sending = this.#send(gateway, stream);
  }

  stop(): Promise<void> {
    this.#isOver = true;
    return this.#sending;
  }

  async #send(gateway: ParseableNode, stream: string): Promise<void> {
    while (!this.#isOver && !this.isRefused) {
      const status = await gateway.ingest(stream, [{ number: this.acknowledged }]);
      if (status === 200) this.acknowledged += 1;
      this.isRefused = status === 410;
      await sleep(1_000);
    }
  }
}

async function run(stage: Stage): Promise<void> {
  const { gateway, query } = stage.world;
  const [mistake, purpose, rare, quiet] = [stage.stream(), stage.stream(), stage.stream(), stage.stream()];
  const client = new ParseableNode(gateway.node.url, await query.createShipper(mistake.name));
  for (const stream of [mistake, purpose, rare, quiet]) {
    stage.must((await gateway.node.create(stream.name)) === 200, `${stream.name} must be created`);
    await stream.send(client, 1);
  }
  const shippers = [new Shipper(client, mistake.name), new Shipper(client, purpose.name)] as const;
  try {
    // The helper cannot tell a stream that is deleted right after its creation from a later one.
    await sleep(10_000);
    for (const stream of [mistake, purpose, quiet, rare]) await stream.delete(`${GRACE_S}s`);
    const onlyEventAtMs = ((await rare.inCatalog())?.deleteTimeMs ?? 0) + ONLY_EVENT_AFTER_MS;
    await quiet.send(client, 1);
    await whileNodeIsAway(stage);
    await sleep(Math.max(0, onlyEventAtMs - Date.now()));
    await rare.send(client, 1);

    for (const stream of [mistake, purpose, rare]) await untilOneAlarm(stage, stream);
    await quiet.untilPurged();
    stage.note('three streams in use wait for a decision, and the one that fell silent is purged');
    await keep(stage, mistake, shippers[0]);
    await discard(stage, purpose, shippers[1]);
    await stage.world.client.undeleteStream({ name: rare.name });
    await rare.untilCount(2, 'after its undelete');
  } finally {
    await Promise.all(shippers.map((shipper) => shipper.stop()));
  }
}

/** A node that is killed can lose its last events, with or without the gateway. So it stops in order. */
async function whileNodeIsAway(stage: Stage): Promise<void> {
  const machine = stage.world.machine(stage.switched('ingest').url);
  await machine.stop();
  await sleep(10_000);
  await machine.start();
}

async function untilOneAlarm(stage: Stage, stream: TestStream): Promise<void> {
  const [alarm, ...others] = await until(`an alarm names ${stream.name}`, BLOCKED_WITHIN_MS, async () => {
    const state = (await stream.inCatalog())?.state;
    stage.must(state === 'DELETED', `${stream.name} is ${state}, although nobody has decided`);
    const { alarms } = await stage.world.client.leaderStatus();
    const naming = alarms.filter(({ message }) => message.includes(stream.name));
    return naming.length > 0 ? naming : undefined;
  });
  stage.must(
    others.length === 0 && /stream undelete.*--discard-new-writes/.test(alarm?.message ?? ''),
    `one alarm must give both remedies, not ${JSON.stringify([alarm, ...others])}`,
  );
}

async function keep(stage: Stage, stream: TestStream, shipper: Shipper): Promise<void> {
  await stage.world.client.undeleteStream({ name: stream.name });
  await shipper.stop();
  stage.must(!shipper.isRefused, `events for ${stream.name} were refused`);
  let found = 0;
  const isComplete = async (): Promise<boolean> => {
    found = new Set(await stage.world.gateway.node.numbers(stream.name).catch(() => [])).size;
    return found >= shipper.acknowledged;
  };
  await untilTrue(
    `SQL finds ${shipper.acknowledged} events`,
    rarely(STORED_WITHIN_MS),
    isComplete,
    () => `${found}`,
  );
  stage.note(`the undelete brings back all ${shipper.acknowledged} events`);
}

async function discard(stage: Stage, stream: TestStream, shipper: Shipper): Promise<void> {
  const startMs = Date.now();
  const { code, stderr } = await stage.world.program('purge', 'retry', stream.name, '--discard-new-writes');
  stage.must(code === 0, `purge retry ended with ${code}: ${stderr}`);
  await untilTrue('the shipper gets 410', BLOCKED_WITHIN_MS, () => Promise.resolve(shipper.isRefused));
  const stranger = new ParseableNode(stage.world.gateway.node.url, { username: 'no', password: 'body' });
  const [dead, live] = [
    await stranger.ingest(stream.name, eventsOf(stream.name, 1)),
    await stranger.ingest('live', eventsOf('live', 1)),
  ];
  stage.must(dead === live, `a wrong login gets ${dead} for ${stream.name}, and ${live} for another name`);
  await stream.untilPurged();
  await stream.mustBePurged();
  stage.note(`PURGED ${seconds(Date.now() - startMs)} s after the decision, with 0 objects`);
}

export function deletedInUse(kind: Scenario['kind']): Scenario {
  return {
    name: `${kind}-deleted-in-use`,
    about: 'events for a deleted stream are kept, also while a node is away, until an operator decides',
    kind,
    turn: 'alone',
    run,
  };
}
