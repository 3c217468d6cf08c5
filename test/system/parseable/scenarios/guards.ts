/** Holds, pauses and a restore: Parseable empties nothing on Sexton's request while one of them protects a stream. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Scenario, Stage } from '../stage.js';
import type { TestStream } from '../test-stream.js';
import { untilTrue } from '../waiting.js';

const EVENTS = 100;
const LATER_EVENTS = 30;
/** A helper that has just started sends its first request within seconds. */
const WATCH_MS = 45_000;
/** A restored purge waits for the earlier gateway's session to expire, and for its last writes. */
const EARLIER_GATEWAY_MS = 420_000;
const CONFLICT = 409;
/** The helper is stopped, so its work on the retention stays pending. A removal is made all the same. */
const PENDING = 503;
const RETENTION = [{ description: 'one day', action: 'delete', duration: '1d' }];

/** Runs `act` when the stream is past its point of no return, and before the helper has asked any node. */
async function whileDraining(stage: Stage, stream: TestStream, act: () => Promise<unknown>): Promise<void> {
  const { client, helper } = stage.world;
  await helper.stop();
  try {
    // The helper's last report is consent for only 30 s, and a busy machine needs much of that to start the command line.
    await client.deleteStream({ name: stream.catalogName, gracePeriodMs: 0 });
    await stage.untilDraining(stream);
    await act();
  } finally {
    helper.start();
  }
}

/** The objects stay, every node still holds the stream, and SQL counts all events. */
async function mustBeKept(
  stage: Stage,
  stream: TestStream,
  events: number,
  untilMs: number,
  when: string,
): Promise<void> {
  const before = await stream.dataKeys();
  await stream.mustCountUntil(untilMs, events, when);
  await stream.mustStillHold(before, when);
  const holders = await stream.holders();
  stage.must(
    holders.length === stage.world.nodes.length,
    `only ${holders.join()} know ${stream.name} ${when}`,
  );
  stage.note(`${events} of ${events} events ${when}`);
}

async function guarded(stage: Stage, guard: 'hold' | 'pause'): Promise<void> {
  const { client, ingest } = stage.world;
  const stream = await stage.filledStream(EVENTS);
  const { name } = stream;
  await whileDraining(stage, stream, () =>
    guard === 'hold' ? client.guards.hold({ name, reason: 'test' }) : client.pausePurges('cluster'),
  );
  try {
    await mustBeKept(stage, stream, EVENTS * ingest.length, Date.now() + WATCH_MS, `during the ${guard}`);
  } finally {
    await (guard === 'hold' ? client.guards.release({ name }) : client.resumePurges('cluster'));
  }
  await stream.untilPurged();
  await stream.mustBePurged();
  stage.note('then PURGED, 0 objects');
}

async function restore(stage: Stage): Promise<void> {
  const { world } = stage;
  const stream = await stage.filledStream(EVENTS);
  await whileDraining(stage, stream, () => world.saveBackup());
  const { incarnation, reusableAfterMs = 0 } = await stream.untilPurged();
  await stream.mustBePurged();
  await sleep(Math.max(0, reusableAfterMs - Date.now()));
  const events = LATER_EVENTS * world.ingest.length;
  await stream.sendToEach(LATER_EVENTS);
  await stream.untilCount(events, 'in its second incarnation');

  await world.restoreBackup();
  const restored = await stream.inCatalog();
  stage.must(
    restored?.incarnation === incarnation && restored.state === 'PURGING',
    `the restored catalog must drain the first incarnation; it has ${restored?.state ?? 'nothing'}`,
  );
  await mustBeKept(stage, stream, events, Date.now() + WATCH_MS, 'after the restore');
  const before = await stream.dataKeys();
  await world.client.resumePurges('cluster');
  await world.untilGatewayIsReady();
  // The bucket has newer backups than the restored one. Nothing else may speak against the end of the recovery.
  const { objections } = await world.client.finishRecovery({ validateOnly: true });
  const ignored = objections
    .filter(({ name }) => name.endsWith('.backup'))
    .map(({ name }) => `--ignore=${name}`);
  const { code, stdout, stderr } = await world.program('purge', 'finish-recovery', '--yes', ...ignored);
  stage.must(code === 0, `purge finish-recovery ended with ${code}: ${stdout}${stderr}`);
  await untilTrue(
    'the restored purge has ended, and the second incarnation is adopted',
    EARLIER_GATEWAY_MS + 2 * stream.purgedWithinMs,
    async () => {
      await stream.mustStillHold(before, 'after the recovery');
      return stream.isAdopted();
    },
  );
  await mustBeKept(stage, stream, events, Date.now(), 'after the recovery');
}

async function heldAtGateway(stage: Stage): Promise<void> {
  const { gateway, client, query } = stage.world;
  const { name } = stage.stream();
  const expect = async (what: string, status: number, call: Promise<number>): Promise<void> => {
    const answered = await call;
    stage.must(answered === status, `${what} must be answered with ${status}, not ${answered}`);
  };
  await expect('the create', 200, gateway.node.create(name));
  await expect('a retention before the hold', 200, gateway.node.setRetention(name, RETENTION));
  await client.guards.hold({ name, reason: 'test' });
  await expect('the delete of a held stream', CONFLICT, gateway.node.remove(name));
  await expect('the removal of its retention', PENDING, gateway.node.setRetention(name, []));
  await expect('a new retention', CONFLICT, gateway.node.setRetention(name, RETENTION));
  stage.must(
    (await query.retention(name)).length === 0,
    'Parseable must have no retention for the held stream',
  );
  await client.guards.release({ name });
  await expect('a retention after the release', PENDING, gateway.node.setRetention(name, RETENTION));
  await expect('a retention on the node itself', 200, query.setRetention(name, RETENTION));
  await expect('the delete after the release', 200, gateway.node.remove(name));
  const { stderr } = await stage.world.program('stream', 'hold', name, '--reason=test');
  stage.must(stderr.includes(`${name}/retention`), `the hold must warn of the retention; it says ${stderr}`);
  await expect(
    'the removal of the retention of a deleted stream',
    PENDING,
    gateway.node.setRetention(name, []),
  );
  stage.must(
    (await query.retention(name)).length === 0,
    'Parseable must have no retention for the deleted stream',
  );
  await client.guards.release({ name });
  stage.note(
    '409 for delete and retention during the hold, 503 for a retention until the helper is back; a deleted stream loses its retention',
  );
}

export const gatewayHold: Scenario = {
  name: 'gateway-hold',
  about: 'through the gateway a held stream can neither be deleted nor get a retention',
  kind: 'distributed',
  // `stream hold` gives up its look at the retention after 10 s, which a busy deployment can exceed.
  turn: 'first',
  // The helper would change the retention between the steps.
  run: async (stage) => {
    await stage.world.helper.stop();
    await heldAtGateway(stage).finally(() => stage.world.helper.start());
  },
};

const GUARDS = {
  hold: {
    about: 'no node forgets a draining stream while it is held',
    run: (stage) => guarded(stage, 'hold'),
  },
  pause: {
    about: 'no node forgets a draining stream while purges are paused',
    run: (stage) => guarded(stage, 'pause'),
  },
  restore: { about: 'a restored catalog still drains a name that is in use again', run: restore },
} satisfies Record<string, Pick<Scenario, 'about' | 'run'>>;

export function guardScenario(kind: Scenario['kind'], guard: keyof typeof GUARDS): Scenario {
  return {
    name: kind === 'standalone' ? `standalone-${guard}` : guard,
    kind,
    turn: 'alone',
    ...GUARDS[guard],
  };
}
