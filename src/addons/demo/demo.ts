/**
 * `sexton demo`: shows a purge that survives the loss of the leader. It starts three node processes, fills a bucket
 * with streams in Parseable's layout, deletes one stream, kills the leader during the purge, and counts what is left.
 * The exit status is 0 only if every object of the live streams exists, no object of the purged stream exists, and no
 * alarm remains.
 */
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { SextonClient } from '../../client/index.js';
import { listPages } from '../../service/objectstore/lister.js';
import { LocalStore } from '../../service/objectstore/local/store.js';
import type { ObjectStore } from '../../service/objectstore/object-store.js';
import { systemClock } from '../../shared/clock.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { SECOND_MS } from '../../shared/time-units.js';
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
const PURGE_TIMEOUT_MS = 240_000;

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
      '--backup-to=off',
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
    return await runSteps({ say, options, hooks, cluster, client, store });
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
}

async function runSteps(context: DemoContext): Promise<number> {
  const { say, cluster, client, options } = context;
  say.line('Sexton removes a deleted log stream from a bucket, even if a node dies in the middle.');
  say.step('Start three nodes, which elect a leader');
  cluster.start();
  const { leader } = await client.leaderStatus();
  for (const { id, endpoint } of cluster.members)
    say.detail(`node ${id}  ${endpoint}  ${id === leader.memberId ? 'leader' : 'follower'}`);

  const expected = await createStreams(context);
  const deletedName = streamName(options.streams);
  const killed = await purgeAndKillLeader(context, deletedName, expected.get(deletedName) ?? 0);

  say.step(`Start node ${killed} again, and ask the leader for the status of the cluster`);
  cluster.member(killed).start();
  await awaitHealthy(context);
  return (await checkBucket(context, deletedName, expected)) ? EXIT_STATUS.OK : EXIT_STATUS.ERROR;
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

  const total = grouped(options.objects);
  say.step(`Create ${options.streams} streams, and write ${total} objects to the bucket, a local directory`);
  const startMs = Date.UTC(2026, 0, 1);
  let written = 0;
  for (const [name, count] of counts) {
    await client.createStream({ name, prefix: `${name}/` });
    await fillStore(store, parseableObjects(name, count, startMs), (done) => {
      hooks.stop.throwIfAborted();
      say.progress(`${grouped(written + done)} of ${total} objects written`);
    });
    written += count;
  }
  for (const [name, count] of counts) say.detail(`${name.padEnd(10)} ${grouped(count).padStart(7)} objects`);
  return counts;
}

/** Returns the id of the killed leader. */
async function purgeAndKillLeader(context: DemoContext, name: string, objects: number): Promise<number> {
  const { say, client } = context;
  say.step(`Delete the stream '${name}', without the usual grace period for an undo`);
  await client.deleteStream({ name, gracePeriodMs: 0 });
  say.detail('a majority of the nodes has stored the delete, so the leader may remove the objects');
  const pause = pauser(PURGE_TIMEOUT_MS);
  let removed = 0;
  let killed: number | undefined;
  for (;;) {
    // A new leader begins with the count in the log, which is behind that of the killed leader.
    removed = Math.max(removed, await objectsDeleted(client, name));
    if (removed > 0)
      say.progress(`the leader reports ${grouped(removed)} of ${grouped(objects)} objects removed`);
    if (removed >= objects / 4) killed ??= await killLeader(context);
    const { stream } = await client.getStream({ name });
    if (killed !== undefined && stream.state === 'PURGED') break;
    await pause(`'${name}' is still ${stream.state} after`);
  }
  say.detail(`done: the new leader has listed the folder of '${name}' again, and it is empty`);
  return killed;
}

async function killLeader({ say, client, cluster }: DemoContext): Promise<number> {
  const { memberId } = (await client.leaderStatus()).leader;
  say.step(`Kill the leader, node ${memberId}, while it is removing the objects`);
  const killedMs = performance.now();
  await cluster.member(memberId).kill();
  const { leader } = await client.leaderStatus();
  const tookMs = Math.round(performance.now() - killedMs);
  say.detail(`node ${leader.memberId} is the new leader after ${tookMs} ms, and continues the work`);
  return memberId;
}

async function objectsDeleted(client: SextonClient, name: string): Promise<number> {
  for await (const { stream } of client.listPurges()) {
    if (stream.name === name) return stream.purge?.objectsDeleted ?? 0;
  }
  const { stream } = await client.getStream({ name });
  return stream.purge?.objectsDeleted ?? 0;
}

/** The alarms about the killed member end a moment after it has caught up. One that stays is a fault, or a false alarm. */
async function awaitHealthy({ client, say }: DemoContext): Promise<void> {
  const pause = pauser(CALL_TIMEOUT_MS);
  for (;;) {
    const { members, links, objectStore, alarms } = await client.leaderStatus();
    const isUpToDate = members.every(({ reachable, trailingEntries }) => reachable && trailingEntries === 0);
    const isLinked = links.every(({ state }) => state === 'HEARD');
    // The store is not ready while the leader compares its bucket with that of the restarted member.
    if (isUpToDate && isLinked && objectStore.ready && alarms.length === 0) break;
    await pause(`${alarms[0]?.message ?? 'not all nodes were ready'}, even after`);
  }
  say.detail('all three nodes are up to date, and there is no alarm');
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
      `${name.padEnd(10)} ${name === deletedName ? 'deleted' : 'kept   '}  ${grouped(left).padStart(7)} objects, ${grouped(wanted)} expected  ${ok ? 'ok' : 'WRONG'}`,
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
