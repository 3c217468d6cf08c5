/** The stories of the scenes. Each one follows a single stream, with the real margins of the last look in virtual time. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../src/shared/time-units.js';
import { encodeStreamJson, minuteFolder, parquetKey, prefixOf, streamJsonKey } from '../parseable/layout.js';
import { SceneOracle } from './oracle.js';
import { majorityIsDown, onlyMemberIsAway, ordinaryElection } from './outages.js';
import { NAME, Site } from './site.js';
import { SWEEP_AFTER_MS, type Stage } from './stage.js';

const STREAM = { name: NAME };
const PREFIX = prefixOf(NAME);
const BODY = Uint8Array.of(1, 2, 3);
/** A folder names the minute of its events. Events therefore prove use only if they come two minutes after the delete. */
const IN_USE_MS = 2.5 * MINUTE_MS;

export const STORIES: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'a deleted stream stays in use': staysInUse,
  'the only member is rolled back, beside Parseable': rolledBackBesideParseable,
  'the only member is rolled back, beside another writer': rolledBackBesideAnotherWriter,
  'a standalone node has a backup, a stream or a dot folder in its folder': (stage) =>
    dataOfOthers(stage, ['saved/prod-20250101T000000Z.backup', 'other/.stream/.stream.json', '.git/config']),
  'the folder gets a new stream during the grace period': createdAgain,
  'a node accepts new events after the purge': newEventsAfterPurge,
  'the clock of the only member is wrong': (stage) =>
    stage.random.chance(0.5) ? clockAhead(stage) : clockBehind(stage),
  'a node uploads its old events during the grace period': (stage) => lateNode(stage, 'grace period'),
  'a node uploads its old events after the purge': (stage) => lateNode(stage, 'purge'),
  'Sexton runs on a copy of the store': onCopy,
  // Older files would stop the purge by their age alone.
  "a standalone node has another program's files in its folder": (stage) =>
    dataOfOthers(stage, ['reports/2025.pdf', 'notes.txt'], 0),
  "a stream is created in another program's folder": createdAmongOthers,
  'the only member is away at the deadline': onlyMemberIsAway,
  'the majority is down at the deadline': majorityIsDown,
  'the deadline falls into an election': ordinaryElection,
};

/** The other stories have one member. */
export const WITH_THREE_MEMBERS: ReadonlySet<unknown> = new Set([majorityIsDown, ordinaryElection]);

/** Clients keep sending to a deleted stream. In half of the runs Sexton and the helper are stopped meanwhile. */
async function staysInUse(stage: Stage): Promise<void> {
  const { site, oracle } = await withParseable(stage, stage.random.pick(['standalone', 'distributed']));
  const isStopped = stage.random.chance(0.5);
  oracle.protect('clients have kept using the stream');
  await stage.client.deleteStream({ ...STREAM, gracePeriodMs: IN_USE_MS + 20_000 });
  if (isStopped) {
    site.helper.kill();
    stage.member.crash('process');
  }
  await site.use(IN_USE_MS + 20_000);
  stage.member.start();
  site.helper.start();
  await oracle.demandBlocked();
  await decide(stage, oracle, site);
}

async function rolledBackBesideParseable(stage: Stage): Promise<void> {
  const { site, oracle } = await withParseable(stage, stage.random.pick(['standalone', 'distributed']));
  const rollBack = await undeleteAfterSnapshot(stage, oracle, IN_USE_MS);
  await site.use(IN_USE_MS + 20_000);
  rollBack();
  // The helper ends when it finds the catalog behind what it has seen, and its supervisor starts it again.
  site.helper.kill();
  site.helper.start();
  await oracle.demandBlocked();
  await decide(stage, oracle, site);
}

/** The names of this writer's objects say nothing about their events. Only their times show the use. */
async function rolledBackBesideAnotherWriter(stage: Stage): Promise<void> {
  const { prefix, oracle } = await withAnotherWriter(stage);
  const rollBack = await undeleteAfterSnapshot(stage, oracle, HOUR_MS);
  // A member that is down costs no events.
  stage.member.crash('process');
  await stage.wait(HOUR_MS + MINUTE_MS);
  const count = stage.random.between(1, 15);
  for (let at = 0; at < count; at++) stage.bucket.seed(`${prefix}later-${at}.log`, BODY);
  rollBack();
  await oracle.demandBlocked();
  await decide(stage, oracle);
}

/** A standalone node empties the whole folder when the helper asks it to forget the stream. */
async function dataOfOthers(stage: Stage, keys: readonly string[], ageMs = DAY_MS): Promise<void> {
  const { bucket, random, client } = stage;
  const { oracle } = await withParseable(stage, 'standalone');
  const metadata = encodeStreamJson({ createdAt: '2025-01-01T00:00:00+00:00', manifests: [] });
  const key = PREFIX + random.pick(keys);
  bucket.contents.put({ key, body: metadata, lastModifiedMs: bucket.wallMs() - ageMs });
  oracle.protect(`${key} belongs to somebody else`);
  await client.deleteStream({ ...STREAM, gracePeriodMs: random.pick([0, 0, 5_000]) });
  await oracle.demandBlocked();
  stage.note('the owner moves the data away');
  for (const { versionId } of bucket.versions(key))
    bucket.contents.delete({ key, versionId }, bucket.wallMs());
  oracle.release();
  await oracle.demandPurged();
}

async function createdAmongOthers(stage: Stage): Promise<void> {
  const { bucket, client } = stage;
  const oracle = new SceneOracle(stage, PREFIX);
  bucket.contents.put({ key: `${PREFIX}contract.pdf`, body: BODY, lastModifiedMs: bucket.wallMs() - DAY_MS });
  oracle.protect('the file is older than the stream');
  await client.createStream({ ...STREAM, prefix: PREFIX });
  await client.deleteStream({ ...STREAM, gracePeriodMs: 5_000 });
  await oracle.demandBlocked();
  await decide(stage, oracle);
}

/** Somebody deletes the stream in Parseable itself, and creates it again. The new stream has no events yet. */
async function createdAgain(stage: Stage): Promise<void> {
  const { bucket, client } = stage;
  const create = (): void => {
    const createdAt = new Date(bucket.wallMs()).toISOString();
    bucket.seed(streamJsonKey(NAME, undefined), encodeStreamJson({ createdAt, manifests: [] }));
  };
  const oracle = new SceneOracle(stage, PREFIX);
  await client.createStream({ ...STREAM, prefix: PREFIX });
  create();
  await stage.wait(20_000);
  await client.deleteStream({ ...STREAM, gracePeriodMs: 30_000 });
  await stage.wait(stage.random.between(10_000, 25_000));
  create();
  oracle.protect('the folder has a new stream');
  await oracle.demandBlocked();
  await decide(stage, oracle);
}

/** A node that nobody has told about the delete uploads events that it has only just accepted. */
async function newEventsAfterPurge(stage: Stage): Promise<void> {
  const { bucket, client } = stage;
  const oracle = new SceneOracle(stage, PREFIX);
  await client.createStream({ ...STREAM, prefix: PREFIX });
  await client.deleteStream({ ...STREAM, gracePeriodMs: IN_USE_MS });
  await oracle.demandPurgedUnattended();
  oracle.protect('its events are from long after the delete');
  bucket.seed(parquetKey(NAME, `${minuteFolder(bucket.wallMs())}parse-1.000001.data.parquet`), BODY);
  await stage.wait(SWEEP_AFTER_MS + 20_000);
}

/** One bucket stands for the original and for its copy. Only the location that the nodes report shows the difference. */
export async function onCopy(stage: Stage): Promise<void> {
  const { oracle } = await withParseable(stage, stage.random.pick(['standalone', 'distributed']), 'original');
  oracle.protect('Parseable uses another store');
  await stage.client.deleteStream({ ...STREAM, gracePeriodMs: stage.random.pick([0, 5_000]) });
  await oracle.demandWaiting('original');
}

/** One member has no other clock to compare its own with, except for that of the store. */
async function clockAhead(stage: Stage): Promise<void> {
  const { oracle } = await withAnotherWriter(stage);
  oracle.protect('the whole grace period is left');
  // After a jump of over an hour, the objects also look newer than the delete.
  const gracePeriodMs = stage.random.pick([7 * DAY_MS, 40 * MINUTE_MS]);
  await stage.client.deleteStream({ ...STREAM, gracePeriodMs });
  stage.member.clock.wrongByMs = 1.25 * gracePeriodMs;
  if (stage.random.chance(0.5)) {
    stage.member.crash('process');
    stage.member.start();
  }
  await oracle.demandBlocked();
  const { purges } = await stage.client.listPurgesPage({ phases: ['BLOCKED'] });
  const { blockedReason, lastError } = purges[0]!.stream.purge!;
  stage.demand(blockedReason !== 'STREAM_REBORN', 'a wrong clock is not called a writer', lastError);
  await stage.client.retryPurge({ ...STREAM, discardNewWrites: true });
  await oracle.demandBlocked();
  stage.note('an admin ends the grace period');
  oracle.release();
  await stage.client.guards.endGracePeriod({ ...STREAM, etag: purges[0]!.stream.etag });
  await oracle.demandPurged();
}

/** The member starts after a long time with the clock at which it has stopped, and learns the time only after a delete. */
async function clockBehind(stage: Stage): Promise<void> {
  const { member, client, random } = stage;
  const { oracle } = await withAnotherWriter(stage);
  oracle.protect('most of the grace period is left');
  await stage.wait(20_000);
  member.crash('process');
  await stage.wait(HOUR_MS);
  member.clock.wrongByMs = -HOUR_MS;
  member.start();
  await client.deleteStream({ ...STREAM, gracePeriodMs: HOUR_MS / 2 });
  await stage.wait(20_000);
  member.clock.wrongByMs = 0;
  if (random.chance(0.5)) {
    member.crash('process');
    member.start();
  }
  // After an outage, a wrong deadline is extended by a quarter of an hour.
  await stage.wait(18 * MINUTE_MS);
  await client.undeleteStream(STREAM);
}

/** An ingest node dies with staged events just before the delete, and returns minutes later. Nobody uses the stream again. */
async function lateNode(stage: Stage, returnsIn: 'grace period' | 'purge'): Promise<void> {
  const { client, random } = stage;
  const { site, oracle } = await withParseable(stage, 'distributed');
  const [node] = site.writers;
  const awayMs = random.between(IN_USE_MS, IN_USE_MS + 30_000);
  await site.send(node);
  node.kill();
  if (returnsIn === 'grace period') {
    await client.deleteStream({ ...STREAM, gracePeriodMs: awayMs + 30_000 });
    await stage.wait(awayMs);
    node.start();
  } else {
    // The simulated node uploads nothing for a stream without metadata, so the scene uploads its file.
    node.staging.convert(NAME);
    const [file] = node.staging.files(NAME);
    await client.deleteStream({ ...STREAM, gracePeriodMs: awayMs });
    for await (const { sessionId } of client.sessions.list({ nodeId: node.url }))
      await client.sessions.close(sessionId, { settled: false });
    await oracle.demandPurgedUnattended();
    await stage.wait(random.between(0, SWEEP_AFTER_MS / 2));
    stage.bucket.seed(parquetKey(NAME, file!.name), BODY);
  }
  await oracle.demandPurgedUnattended();
}

// ------------------------------------------------------------------------------------------- steps

/** Starts a Parseable whose stream has events in the bucket, and is older than the difference between any two clocks. */
async function withParseable(
  stage: Stage,
  kind: 'standalone' | 'distributed',
  store?: string,
): Promise<{ readonly site: Site; readonly oracle: SceneOracle }> {
  const site = new Site(stage, { ingestNodes: kind === 'standalone' ? 0 : 2, store });
  await stage.client.createStream({ ...STREAM, prefix: PREFIX });
  site.start();
  for (const node of site.writers) await stage.until(() => site.send(node), `${node.host} to take an event`);
  await stage.until(() => site.findsAllEvents, 'the first events to be uploaded');
  // The delete may fall in any second of a minute.
  await stage.wait(stage.random.between(0, MINUTE_MS));
  return { site, oracle: new SceneOracle(stage, PREFIX) };
}

async function withAnotherWriter(
  stage: Stage,
): Promise<{ readonly prefix: string; readonly oracle: SceneOracle }> {
  const { prefix } = await stage.client.createStream(STREAM);
  stage.bucket.seed(`${prefix}first.log`, BODY);
  return { prefix, oracle: new SceneOracle(stage, prefix) };
}

/** Deletes the stream, takes a snapshot of the member's disk, and undeletes it. The returned function starts from the snapshot. */
async function undeleteAfterSnapshot(
  stage: Stage,
  oracle: SceneOracle,
  gracePeriodMs: number,
): Promise<() => void> {
  const { client, member, random } = stage;
  oracle.protect('the stream was undeleted and used after the snapshot');
  await client.deleteStream({ ...STREAM, gracePeriodMs });
  member.crash('process');
  const putBack = member.disk.snapshot();
  member.start();
  await client.undeleteStream(STREAM);
  if (random.chance(0.5)) await client.guards.hold({ ...STREAM, reason: 'case 2041' });
  return () => {
    stage.note('the disk is rolled back');
    member.crash('power');
    putBack();
    member.start();
  };
}

/** A person gives one of the two answers to a blocked purge. Both must work. */
async function decide(stage: Stage, oracle: SceneOracle, site?: Site): Promise<void> {
  const { client, random } = stage;
  if (random.chance(0.5)) {
    stage.note('undelete');
    await client.undeleteStream(STREAM);
    await stage.until(() => site?.findsAllEvents ?? true, 'a query to find every event');
    return;
  }
  stage.note('purge it anyway');
  oracle.release();
  await client.retryPurge({ ...STREAM, discardNewWrites: true });
  // A discard does not prevent the extension after an outage.
  await stage.wait(5_000);
  const { stream } = await client.getStream(STREAM);
  await stage.wait(Math.min(15 * MINUTE_MS, Math.max(0, stream.purgeAfterMs! - stage.bucket.wallMs())));
  await oracle.demandPurged();
}
