/**
 * `sexton demo`: shows a purge that survives the loss of the leader. It starts three node processes, fills a bucket
 * with streams in Parseable's layout, deletes one stream, kills the leader during the purge, and counts what is left.
 * The exit status is 0 only if every object of the live streams exists, no object of the purged stream exists, and no
 * alarm is raised.
 */
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { SextonClient } from '../client/index.js';
import { listPages } from '../objectstore/lister.js';
import { LocalStore } from '../objectstore/local/store.js';
import type { ObjectStore } from '../objectstore/object-store.js';
import { systemClock } from '../shared/clock.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { SECOND_MS } from '../shared/time-units.js';
import { LocalCluster } from './local-cluster.js';
import { grouped, type Hooks, Narrator } from './narrator.js';
import { type LayoutObject, parseableObjects } from './parseable-layout.js';

export interface DemoOptions {
  /** At least 3. The demo deletes the last one. */
  readonly streams: number;
  /** The number of objects in all streams together. The deleted stream gets half of them. */
  readonly objects: number;
  /** 0 = any free ports. */
  readonly basePort: number;
  /** Keep the directory with data and logs. */
  readonly keep: boolean;
}

const CALL_TIMEOUT_MS = 30_000;
const POLL_MS = 20;
/** Low enough that the purge is visible, and still running when the leader is killed. */
const REQUESTS_PER_SECOND = 6;
const PURGE_TIMEOUT_MS = 120_000;

export async function runDemo(options: DemoOptions, hooks: Hooks): Promise<number> {
  const say = new Narrator(hooks.output);
  const directory = await mkdtemp(join(tmpdir(), 'sexton-demo-'));
  const bucket = join(directory, 'bucket');
  const cluster = await LocalCluster.create({
    clusterId: `demo-${randomUUID().slice(0, 8)}`,
    directory,
    members: 3,
    basePort: options.basePort,
    objectStore: `local:${bucket}`,
    serveArguments: [
      '--default-grace-period=0s',
      `--purge-requests-per-second=${REQUESTS_PER_SECOND}`,
      '--purge-request-concurrency=2',
    ],
  });
  const client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: CALL_TIMEOUT_MS });
  const store = new LocalStore({ directory: bucket, clock: systemClock, durable: false });
  // The steps must end before their directory is removed, so an interrupt makes their calls fail.
  hooks.stop.addEventListener('abort', () => client.close(), { once: true });
  try {
    hooks.stop.throwIfAborted();
    return await runSteps({ say, options, hooks, cluster, client, store, directory });
  } catch (error) {
    if (hooks.stop.aborted) return EXIT_STATUS.INTERRUPTED;
    throw error;
  } finally {
    client.close();
    await cluster.stop();
    await store.close();
    if (options.keep) say.line(`Data and logs are in ${directory}`);
    else await rm(directory, { recursive: true, force: true });
  }
}

interface DemoContext {
  readonly say: Narrator;
  readonly options: DemoOptions;
  readonly hooks: Hooks;
  readonly cluster: LocalCluster;
  readonly client: SextonClient;
  readonly store: LocalStore;
  readonly directory: string;
}

async function runSteps(context: DemoContext): Promise<number> {
  const { say, cluster, client, directory, hooks } = context;
  say.step('Start three nodes: three processes with LevelDB on disk, and a directory as the bucket');
  cluster.start();
  const { leader, term } = await client.leaderStatus();
  for (const member of cluster.members) {
    const role = member.id === leader.memberId ? 'leader' : 'follower';
    say.detail(`node ${member.id}  ${member.endpoint}  pid ${member.pid ?? 0}  ${role}`);
  }
  say.detail(`term ${term}; data and logs are in ${directory}`);

  const expected = await createStreams(context);
  const deletedName = streamName(context.options.streams);
  const killed = await deleteAndKillLeader(context, deletedName, expected.get(deletedName) ?? 0);
  await awaitPurged(context, deletedName);

  say.step(`Restart node ${killed}: it catches up from the log of the new leader`);
  cluster.member(killed).start();
  await awaitMembers(context);

  say.step("Show the cluster, as 'sexton status' does");
  await hooks.printStatus(cluster.endpoints);
  if ((await client.leaderStatus()).purges.objectsDeletedTotal < (expected.get(deletedName) ?? 0))
    say.detail("'at least': the killed leader had deleted more objects than it had counted in the log");
  const hasNoAlarm = await checkAlarms(context);
  const isCorrect = await checkBucket(context, deletedName, expected);
  return hasNoAlarm && isCorrect ? EXIT_STATUS.OK : EXIT_STATUS.ERROR;
}

/** All nodes are running again. An alarm at this point is a fault of the cluster, or a false alarm. */
async function checkAlarms({ say, client }: DemoContext): Promise<boolean> {
  const { alarms } = await client.leaderStatus();
  for (const { kind, message } of alarms) say.detail(`WRONG: alarm ${kind} in a healthy cluster: ${message}`);
  return alarms.length === 0;
}

function streamName(number: number): string {
  return ['web', 'payments', 'audit', 'checkout', 'metrics', 'traces'][number - 1] ?? `stream-${number}`;
}

/** Returns the number of objects in each stream. */
async function createStreams({
  say,
  client,
  store,
  options,
  hooks,
}: DemoContext): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  const half = Math.floor(options.objects / 2);
  const each = Math.floor((options.objects - half) / (options.streams - 1));
  for (let number = 1; number < options.streams; number++) counts.set(streamName(number), each);
  counts.set(streamName(options.streams), options.objects - each * (options.streams - 1));

  say.step(
    `Create ${options.streams} streams, and write ${grouped(options.objects)} objects in Parseable's layout`,
  );
  const startMs = Date.UTC(2026, 0, 1);
  for (const [name, count] of counts) {
    const stream = await client.createStream({ name, prefix: `${name}/` });
    await fillStore(store, parseableObjects(name, count, startMs), (done) => {
      hooks.stop.throwIfAborted();
      say.progress(`${name}: ${grouped(done)} of ${grouped(count)} objects written`);
    });
    say.detail(
      `${name.padEnd(10)} incarnation ${stream.incarnation}  prefix ${stream.prefix.padEnd(10)} ${grouped(count)} objects`,
    );
  }
  return counts;
}

/** Returns the id of the killed leader. */
async function deleteAndKillLeader(
  { say, client, cluster }: DemoContext,
  name: string,
  objects: number,
): Promise<number> {
  say.step(`Delete '${name}': a majority commits the tombstone before any object is removed`);
  const deleted = await client.deleteStream({ name, gracePeriodMs: 0 });
  say.detail(`state ${deleted?.state ?? 'unknown'}, tombstone at revision ${deleted?.revision ?? 0}`);
  const killAt = Math.floor(objects / 4);
  const pause = pauser(PURGE_TIMEOUT_MS);
  for (;;) {
    const done = await objectsDeleted(client, name);
    say.progress(`the leader has deleted ${grouped(done)} of ${grouped(objects)} objects`);
    if (done >= killAt) break;
    await pause(`the purge deleted only ${grouped(done)} objects in`);
  }
  const { leader } = await client.leaderStatus();
  const done = await objectsDeleted(client, name);
  const member = cluster.member(leader.memberId);
  say.step(
    `Kill the leader, node ${member.id} (pid ${member.pid ?? 0}), with SIGKILL after ${grouped(done)} of ${grouped(objects)} objects`,
  );
  const killedMs = performance.now();
  await member.kill();
  const next = await client.leaderStatus();
  say.detail(
    `node ${next.leader.memberId} is the new leader in term ${next.term}, after ${Math.round(performance.now() - killedMs)} ms`,
  );
  return member.id;
}

async function objectsDeleted(client: SextonClient, name: string): Promise<number> {
  for await (const { stream } of client.listPurges()) {
    if (stream.name === name) return stream.purge?.objectsDeleted ?? 0;
  }
  const { stream } = await client.getStream({ name });
  return stream.purge?.objectsDeleted ?? 0;
}

async function awaitPurged({ say, client }: DemoContext, name: string): Promise<void> {
  const pause = pauser(PURGE_TIMEOUT_MS);
  for (;;) {
    const { stream } = await client.getStream({ name });
    if (stream.state === 'PURGED') {
      say.detail(`'${name}' is PURGED: a full listing after the last delete was empty`);
      return;
    }
    // The old leader had deleted more than it had counted in the log.
    const counted = grouped(await objectsDeleted(client, name));
    say.progress(`the new leader continues: ${counted} deleted objects are counted in the log`);
    await pause(`'${name}' is still ${stream.state} after`);
  }
}

/** Waits until every member is up to date with the leader and has received messages from all others after its start. */
async function awaitMembers({ client, say }: DemoContext): Promise<void> {
  const pause = pauser(CALL_TIMEOUT_MS);
  for (;;) {
    const { members, links, objectStore } = await client.leaderStatus();
    const behind = members.filter((member) => !member.reachable || member.trailingEntries > 0);
    // The store is not ready while the leader compares its bucket with that of the restarted member.
    if (behind.length === 0 && objectStore.ready && links.every(({ state }) => state === 'HEARD')) {
      say.detail('all members are reachable and up to date');
      return;
    }
    await pause('not all members were up to date after');
  }
}

async function checkBucket(
  { say, store, hooks }: DemoContext,
  deletedName: string,
  expected: ReadonlyMap<string, number>,
): Promise<boolean> {
  say.step('Count the objects in the bucket');
  let allOk = true;
  for (const [name, count] of expected) {
    const wanted = name === deletedName ? 0 : count;
    const left = await countObjects(store, `${name}/`, hooks.stop);
    const ok = left === wanted;
    allOk &&= ok;
    say.detail(
      `${name.padEnd(10)} ${name === deletedName ? 'purged' : 'live  '}  ${grouped(left).padStart(7)} objects, ${grouped(wanted)} expected  ${ok ? 'ok' : 'WRONG'}`,
    );
  }
  say.line(
    allOk
      ? '\nNothing deleted too early, nothing left behind.'
      : '\nFAILED: the bucket does not have the expected objects. Run the demo with --keep, and look at the logs.',
  );
  return allOk;
}

/** Returns the pause between two polls. After `limitMs` it throws instead: `problem`, followed by the limit. */
function pauser(limitMs: number): (problem: string) => Promise<void> {
  const startedMs = performance.now();
  return async (problem) => {
    if (performance.now() - startedMs > limitMs)
      throw new Error(`${problem} ${limitMs / SECOND_MS} s; to look at the logs, run 'sexton demo --keep'`);
    await setTimeout(POLL_MS);
  };
}

const WRITES_AT_ONCE = 32;

/** Writes all objects. Calls `progress` after each batch, while no write is running, with the number of objects written so far. */
async function fillStore(
  store: ObjectStore,
  objects: Iterable<LayoutObject>,
  progress: (done: number) => void,
): Promise<void> {
  const { signal } = new AbortController();
  const encoder = new TextEncoder();
  let batch: Promise<void>[] = [];
  let done = 0;
  for (const { key, body } of objects) {
    batch.push(store.putObject(key, encoder.encode(body), {}, { signal }));
    if (batch.length < WRITES_AT_ONCE) continue;
    await Promise.all(batch);
    done += batch.length;
    batch = [];
    progress(done);
  }
  await Promise.all(batch);
  progress(done + batch.length);
}

async function countObjects(store: ObjectStore, prefix: string, signal: AbortSignal): Promise<number> {
  let count = 0;
  for await (const { items } of listPages({ prefix }, (page) => store.listObjects(page, { signal })))
    count += items.length;
  return count;
}
