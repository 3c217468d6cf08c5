/** Parseable behind the gateway: streams are created and deleted through it, and names are refused during their purge. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { ParseableNode } from '../parseable-node.js';
import { seconds, type Scenario, type Stage } from '../stage.js';
import { eventsOf } from '../test-stream.js';
import { until, untilTrue } from '../waiting.js';

const EVENTS = 100;
const NOT_YET = 503;
const REFUSED_WITHIN_MS = 10_000;
const REUSABLE_WITHIN_MS = 180_000;
const DELETED = [200, 202, 204];
/** Longer than its --stale-after, 30 s. */
const AT_REST_MS = 45_000;
const OUTAGE_MS = 300_000;
const SEND_EVERY_MS = 200;
const EVENTS_IN_REQUEST = 10;
/** The gateway repeats its calls at least once a minute. */
const RECOVERED_WITHIN_MS = 120_000;

async function run(stage: Stage): Promise<void> {
  const { node } = stage.world.gateway;
  const stream = stage.stream();
  const created = await node.create(stream.name);
  stage.must(created === 200, `PUT through the gateway must create ${stream.name}; it answers ${created}`);
  const active = await stream.inCatalog();
  stage.must(
    active?.state === 'ACTIVE' && active.prefix === stream.prefix,
    `PUT through the gateway must create ${stream.prefix} in the catalog; there is ${active?.prefix ?? 'nothing'}`,
  );
  await stream.send(node, EVENTS);
  await stream.untilCount(EVENTS, 'through the gateway');

  const removed = await node.remove(stream.name);
  stage.must(DELETED.includes(removed), `DELETE through the gateway answers ${removed}`);
  const deleted = await stream.inCatalog();
  stage.must(
    deleted !== undefined && deleted.state !== 'ACTIVE',
    `DELETE through the gateway must mark ${stream.name} deleted; it is ${deleted?.state ?? 'unknown'}`,
  );
  await stage.untilDraining(stream);
  await untilTrue('the gateway refuses events with 503', REFUSED_WITHIN_MS, async () => {
    return (await node.ingest(stream.name, eventsOf(stream.name, 1))) === NOT_YET;
  });
  await stream.untilPurged();
  await stream.mustBePurged();
  const late = await node.ingest(stream.name, eventsOf(stream.name, 1));
  stage.must(
    late === NOT_YET,
    `events for a name whose prefix is not free yet must be refused with 503; the gateway answers ${late}`,
  );
  stage.note('503 during the purge and for the purged name, 0 objects');

  const again = await until('PUT creates the name again', REUSABLE_WITHIN_MS, async () => {
    const status = await node.create(stream.name);
    return status === 200 ? stream.inCatalog() : undefined;
  });
  stage.must(again.incarnation > (active.incarnation ?? 0), 'a second PUT must begin a new incarnation');
  await untilTrue('the gateway takes events for the new incarnation', REFUSED_WITHIN_MS, async () => {
    return (await node.ingest(stream.name, eventsOf(stream.name, EVENTS))) === 200;
  });
  await stream.untilCount(EVENTS, 'in its second life');
  stage.note(`second life through the gateway: ${EVENTS} of ${EVENTS} events`);
}

async function rest(stage: Stage): Promise<void> {
  const { node } = stage.world.gateway;
  const stream = stage.stream();
  const created = await node.create(stream.name);
  stage.must(created === 200, `PUT through the gateway must create ${stream.name}; it answers ${created}`);
  await sleep(AT_REST_MS);
  const again = await node.create(stage.stream().name);
  stage.must(again === 200, `PUT through the gateway must still create a stream; it answers ${again}`);
  stage.note(`creates a stream after ${seconds(AT_REST_MS)} s without a change`);
}

async function withoutMajority(stage: Stage): Promise<void> {
  const { node } = stage.world.gateway;
  const [stream, deleted, unknown, refused] = [
    stage.stream(),
    stage.stream(),
    stage.stream(),
    stage.stream(),
  ];
  for (const { name } of [stream, deleted])
    stage.must((await node.create(name)) === 200, `PUT through the gateway must create ${name}`);
  await deleted.delete('1h');

  const sender = { isOver: false, sent: 0, refused: 0, slowestMs: 0 };
  // The sender repeats nothing, so that every refusal counts.
  const sending = (async () => {
    while (!sender.isOver) {
      const startMs = performance.now();
      const status = await node.ingest(stream.name, eventsOf(stream.name, EVENTS_IN_REQUEST)).catch(() => 0);
      sender.sent += EVENTS_IN_REQUEST;
      if (status !== 200) sender.refused += EVENTS_IN_REQUEST;
      sender.slowestMs = Math.max(sender.slowestMs, performance.now() - startMs);
      await sleep(SEND_EVERY_MS);
    }
  })();
  const majority = stage.world.cluster.members.slice(1);
  try {
    await sleep(10_000);
    await Promise.all(majority.map((member) => member.kill()));
    await sleep(OUTAGE_MS);
    const answers = {
      ready: (await fetch(`${node.url}/sexton/readyz`)).status,
      create: await node.create(refused.name),
      delete: await node.remove(stream.name),
      deleted: await node.ingest(deleted.name, eventsOf(deleted.name, 1)),
      unknown: await node.ingest(unknown.name, eventsOf(unknown.name, 1)),
    };
    stage.must(
      isDeepStrictEqual(answers, {
        ready: 200,
        create: NOT_YET,
        delete: NOT_YET,
        deleted: NOT_YET,
        unknown: 200,
      }),
      `without a majority the gateway answers ${JSON.stringify(answers)}`,
    );
    for (const member of majority) member.start();
    const startMs = performance.now();
    await untilTrue('PUT creates a stream again', RECOVERED_WITHIN_MS, async () => {
      return (await node.create(refused.name)) === 200;
    });
    stage.note(`creates again ${seconds(performance.now() - startMs)} s after the members' start`);
  } finally {
    sender.isOver = true;
    for (const member of majority) if (!member.isRunning) member.start();
    await sending;
  }
  stage.must(sender.refused === 0, `${sender.refused} of ${sender.sent} events were refused`);
  stage.note(`0 of ${sender.sent} events refused, slowest answer ${Math.round(sender.slowestMs)} ms`);
  await stream.untilCount(sender.sent, 'after the outage');
  stage.note(`SQL counts all of them after ${seconds(OUTAGE_MS)} s without a majority`);
  await untilTrue(`the helper adopts ${unknown.name}`, 2 * RECOVERED_WITHIN_MS, () => unknown.isAdopted());
}

async function consoleLists(stage: Stage): Promise<void> {
  const { node } = stage.world.gateway;
  const [deleted, kept] = await Promise.all([stage.filledStream(EVENTS), stage.filledStream(EVENTS)]);
  const mustList = async (
    lister: ParseableNode,
    name: string,
    lists: number,
    when: string,
  ): Promise<void> => {
    const found = await lister.consoleListsWith(name);
    stage.must(
      found.length === lists,
      `${lists} lists of ${lister.url} must have ${name} ${when}, not: ${found.join()}`,
    );
  };
  await mustList(node, deleted.name, 3, 'before its delete');
  const removed = await node.remove(deleted.name);
  stage.must(DELETED.includes(removed), `DELETE through the gateway answers ${removed}`);
  await mustList(node, deleted.name, 0, 'after its delete');
  await mustList(stage.world.query, deleted.name, 3, 'in its grace period');
  await mustList(node, kept.name, 3, "after another stream's delete");
  stage.note('the deleted stream is in 0 of 3 lists, and in 3 without the gateway; the other one is in 3');
}

export const gateway: Scenario = {
  name: 'gateway',
  about: 'through the gateway names are refused during their purge, and PUT and DELETE reach the catalog',
  kind: 'distributed',
  turn: 'beside others',
  run,
};

export const gatewayConsole: Scenario = {
  name: 'gateway-console',
  about: "a deleted stream disappears from the console's lists at once",
  kind: 'distributed',
  turn: 'beside others',
  run: consoleLists,
};

export const gatewayAtRest: Scenario = {
  name: 'gateway-at-rest',
  about: 'the gateway does not take a catalog in which nothing happens for one that is out of reach',
  kind: 'distributed',
  turn: 'alone',
  run: rest,
};

export const gatewayWithoutMajority: Scenario = {
  name: 'gateway-no-majority',
  about: 'no event is refused or lost while two of three members are down for five minutes',
  kind: 'distributed',
  turn: 'alone',
  run: withoutMajority,
};
