/** A hold keeps a day that Parseable's retention would delete. A restart of the node stands for midnight. */
import { isDeepStrictEqual } from 'node:util';
import type { Scenario, Stage } from '../stage.js';
import { eventsOf, type TestStream } from '../test-stream.js';
import { throughout, untilTrue } from '../waiting.js';

const ALARM = 'RETENTION_NOT_SUSPENDED';
const DAYS_BEHIND = 5;
const RETENTION = [{ description: 'two "days"', action: 'delete', duration: '2d' }];
const LATER_RETENTION = [{ description: 'set under the hold', action: 'delete', duration: '3d' }];
const CHANGED_WITHIN_MS = 180_000;
/** A node runs its retention before it is ready, or within moments. */
const RUN_MS = 8_000;

/** A stream with an uploaded day that has expired, and the keys of its data. */
async function expiredStream(stage: Stage): Promise<{ stream: TestStream; keys: readonly string[] }> {
  const { world } = stage;
  const stream = stage.stream();
  const node = stage.switched('ingest');
  await stage.restart('ingest', { daysBehind: DAYS_BEHIND });
  stage.must(
    (await node.ingest(stream.name, eventsOf(stream.name, 20))) === 200,
    'the node must take events',
  );
  await world.machine(node.url).stop();
  await world.machine(node.url).start();
  await untilTrue(
    'the old day is uploaded',
    CHANGED_WITHIN_MS,
    async () => (await stream.dataKeys()).length > 0,
  );
  await stream.adopt();
  stage.must((await world.query.setRetention(stream.name, RETENTION)) === 200, 'the retention must be set');
  return { stream, keys: await stream.dataKeys() };
}

async function isPending({ world }: Stage): Promise<boolean> {
  return (await world.client.leaderStatus()).retentionsSuspending > 0;
}

async function untilSuspended(stage: Stage, { name }: TestStream): Promise<void> {
  const isSuspended = async () => JSON.stringify(await stage.world.query.retention(name)).includes('36500d');
  await untilTrue('the retention is suspended', CHANGED_WITHIN_MS, isSuspended);
  await untilTrue('the suspension is confirmed', CHANGED_WITHIN_MS, async () => !(await isPending(stage)));
}

function untilRetention({ world }: Stage, { name }: TestStream, rules: readonly object[]): Promise<void> {
  return untilTrue(`the retention is ${JSON.stringify(rules)}`, CHANGED_WITHIN_MS, async () =>
    isDeepStrictEqual(await world.query.retention(name), rules),
  );
}

async function mustSurviveRun(stage: Stage, stream: TestStream, keys: readonly string[]): Promise<void> {
  await stage.restart('query');
  await throughout(Date.now() + RUN_MS, 2_000, () =>
    stream.mustStillHold(keys, 'after a run under the hold'),
  );
}

async function heldAcrossRuns(stage: Stage): Promise<void> {
  const { client, helper, query } = stage.world;
  const { stream, keys } = await expiredStream(stage);
  const { name } = stream;

  // The hold begins while the helper is down, and then the node is away.
  await helper.stop();
  const { stderr } = await stage.world.program('stream', 'hold', name, '--reason=first');
  stage.must(stderr.includes(ALARM), `the hold must warn of the retention; it says ${stderr}`);
  stage.must(await isPending(stage), 'the hold must be pending at once');
  const isRaised = async () => (await client.leaderStatus()).alarms.some(({ kind }) => kind === ALARM);
  await untilTrue('the silence of the helper raises the alarm', CHANGED_WITHIN_MS, isRaised);
  await stage.mustAlarm(ALARM, query.url);
  const machine = stage.world.machine(query.url);
  machine.freeze();
  helper.start();
  await throughout(Date.now() + 20_000, 2_000, async () =>
    stage.must(await isPending(stage), 'the hold must stay pending while the node is away'),
  );
  await machine.thaw();
  await untilSuspended(stage, stream);
  await mustSurviveRun(stage, stream, keys);

  // It ends while the helper is down.
  await helper.stop();
  await client.guards.release({ name });
  helper.start();
  await untilRetention(stage, stream, RETENTION);

  // The second hold begins while the node is down.
  const isRestored = async () => (await client.leaderStatus()).retentionsRestoring === 0;
  await untilTrue('the restoring is confirmed', CHANGED_WITHIN_MS, isRestored);
  await stage.whileDown('query', async () => {
    await client.guards.hold({ name, reason: 'second' });
    const isSafe = async () =>
      !(await stage.world.program('check', name)).stdout.includes('RETENTION_ON_HOLD');
    await untilTrue('the stored retention is suspended', CHANGED_WITHIN_MS, isSafe);
  });
  await untilSuspended(stage, stream);
  await stream.mustStillHold(keys, 'after a start under a hold that the node has not seen');

  // Somebody sets a retention past the gateway, and the hold ends while the node is down.
  await query.setRetention(name, LATER_RETENTION);
  await untilSuspended(stage, stream);
  await stage.whileDown('query', async () => {
    await client.guards.release({ name });
  });
  await stream.mustStillHold(keys, 'after a start with the suspended retention');
  await untilRetention(stage, stream, LATER_RETENTION);

  await stage.restart('query');
  await untilTrue(
    'the restored retention deletes the day',
    CHANGED_WITHIN_MS,
    async () => (await stream.dataKeys()).length === 0,
  );
  stage.note(
    `${keys.length} expired files survived three runs under holds, and went with the restored retention`,
  );
}

export function heldRetention(kind: Scenario['kind']): Scenario {
  return {
    name: `held-retention-${kind}`,
    about:
      'a hold suspends the retention and its release restores it, also while the helper or the node is away',
    kind,
    turn: 'alone',
    run: heldAcrossRuns,
  };
}
