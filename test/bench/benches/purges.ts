/**
 * Purges on versitygw, beside the programs of `purge-peers.ts`. Each gets the same objects in Parseable's layout.
 *
 * Sexton's time runs from the first delete call, with the last look and without sessions, until every stream is PURGED. A peer's
 * time runs from the start of its process to its end. A peer that is stopped is rated by the objects that it has deleted until then.
 *
 * With `BENCH_REQUEST_LOG=FILE`, the delayed requests of Sexton are appended to FILE, each with its start and end in ms.
 */
import { appendFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { Mutation, SextonClient } from '../../../src/client/index.js';
import { parseableObjects } from '../../../src/addons/demo/parseable-layout.js';
import { OWNERSHIP_MARKER_KEY } from '../../../src/service/objectstore/reserved-keys.js';
import {
  Skipped,
  type Bench,
  type Contestant,
  type Context,
  type Figures,
  type Measure,
} from '../suite/bench.js';
import { Cleanup } from '../suite/cleanup.js';
import { cpuSecondsOf } from '../suite/processes.js';
import { comparedBuilds, THIS_BUILD } from '../systems/builds.js';
import { roundTripsOf, type TimedRequest } from '../systems/delaying-proxy.js';
import { isOnPath, openPurgePeers, type PurgePeer, type Targets } from '../systems/purge-peers.js';
import { GRACE_PERIOD_MS } from '../systems/purge-stage.js';
import { CREDENTIALS, PurgeStore } from '../systems/purge-store.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { pidsOf } from '../systems/system.js';
import { until } from '../systems/waiting.js';

const FIRST_OBJECT_MS = Date.UTC(2026, 0, 1);
/** Sexton has failed if the next key stays for so long. */
const STALL_MS = 600_000;

interface Shape {
  readonly streams: number;
  /** In each stream. */
  readonly objects: number;
  /** Parseable chooses its prefixes. Default prefixes are never reused, and need no checks of the metadata. */
  readonly prefixes: 'chosen' | 'default';
}

interface Row extends Shape {
  readonly name: string;
  readonly delayMs: number;
  /** Each round has a new cluster. Only for chosen prefixes. */
  readonly isCold?: boolean;
  readonly rounds: number;
  readonly peerTimeoutMs: number;
}

interface NewStream {
  readonly tenant: string;
  readonly name: string;
  readonly prefix: string;
}

class PurgeRounds {
  readonly #store: PurgeStore;
  #runs = 0;

  constructor(store: PurgeStore) {
    this.#store = store;
  }

  startCluster(context: Context, build = THIS_BUILD): Promise<SextonSystem> {
    const env = { ...process.env, ...CREDENTIALS, AWS_SESSION_TOKEN: undefined };
    return SextonSystem.start(context, { objectStore: this.#store.url, env, build });
  }

  async ofSexton(system: SextonSystem, shape: Shape): Promise<Figures> {
    const streams = this.#newStreams(shape);
    const { keys } = this.#fill(await create(system.client, streams, shape), shape);
    return this.#purge(system, streams, keys, shape);
  }

  /** The first purge of a new cluster. Its leader has to probe and mark the bucket first: `afterProbe` leaves that out of the time. */
  async ofNewCluster(
    context: Context,
    shape: Shape,
    afterProbe: boolean,
    build = THIS_BUILD,
  ): Promise<Figures> {
    const streams = this.#newStreams(shape);
    const { keys } = this.#fill(
      streams.map(({ prefix }) => prefix),
      shape,
    );
    await this.#store.removeOwnerMarker();
    const cleanup = new Cleanup();
    context.cleanup.add(() => cleanup.run());
    const directory = await mkdtemp(join(context.directory, 'round-'));
    const system = await this.startCluster({ ...context, directory, cleanup }, build);
    await create(system.client, streams, shape);
    if (afterProbe)
      await until('the bucket is marked', () =>
        Promise.resolve(this.#store.has(OWNERSHIP_MARKER_KEY) || undefined),
      );
    const figures = await this.#purge(system, streams, keys, shape);
    await cleanup.run();
    return figures;
  }

  async #purge(
    system: SextonSystem,
    streams: readonly NewStream[],
    keys: readonly string[],
    shape: Shape,
  ): Promise<Figures> {
    const { client } = system;
    const before = await client.leaderStatus();
    const purged = (before.streamCounts.PURGED ?? 0) + streams.length;
    const deletes = streams.map(({ tenant, name }): Mutation => ({
      kind: 'delete',
      tenant,
      name,
      gracePeriodMs: GRACE_PERIOD_MS,
    }));
    // A purge deletes the metadata last.
    const lastToGo = keys.filter((key) => key.includes('/.stream/'));
    let goneSeconds: number | undefined;
    const cpuSeconds = () => cpuSecondsOf(pidsOf(system));
    const figures = await this.#measure(shape, keys, cpuSeconds, async () => {
      const [, gone] = await Promise.all([mutate(client, deletes), this.#follow(client, lastToGo, purged)]);
      goneSeconds = gone;
    });
    logRequests(this.#store.delayed);
    if (figures['deleted'] !== 100) throw new Error('every stream is PURGED, but objects are left');
    const entries = ((await client.leaderStatus()).commitIndex - before.commitIndex) / shape.streams;
    return { ...figures, goneSeconds, entries };
  }

  async ofPeer(peer: PurgePeer, shape: Shape, timeoutMs: number): Promise<Figures> {
    const prefixes = this.#newStreams(shape).map(({ prefix }, nth) =>
      shape.prefixes === 'chosen' ? prefix : `${prefix}${nth}/`,
    );
    const targets = this.#fill(prefixes, shape);
    const figures = await this.#measure(
      shape,
      targets.keys,
      peer.cpuSeconds,
      await peer.prepare(targets, timeoutMs),
    );
    const wasStopped = (figures['seconds'] ?? 0) * 1_000 >= timeoutMs - 1;
    if (figures['deleted'] !== 100 && !wasStopped)
      throw new Error(`${peer.name} has ended, but objects are left`);
    await this.#store.clear();
    return figures;
  }

  /**
   * For each listing of versions, versitygw reads every folder above the prefix. The streams are spread over tenants, because
   * otherwise the store's own work would grow with the square of their number.
   */
  #newStreams({ streams }: Shape): NewStream[] {
    const run = this.#runs++;
    const ofTenant = Math.ceil(Math.sqrt(streams));
    return Array.from({ length: streams }, (_, nth) => {
      const [tenant, name] = [`run${run}-${Math.floor(nth / ofTenant)}`, `logs${nth}`];
      return { tenant, name, prefix: `${tenant}/${name}/` };
    });
  }

  #fill(prefixes: readonly string[], { objects }: Shape): Targets {
    const keys = prefixes.flatMap((prefix) =>
      this.#store.fill(parseableObjects(prefix.slice(0, -1), objects, FIRST_OBJECT_MS)),
    );
    return { prefixes, keys };
  }

  /** Returns the seconds until the last key was gone. Until then it reads only files, because a status call costs the leader time. */
  async #follow(client: SextonClient, keys: readonly string[], purged: number): Promise<number> {
    const startedMs = performance.now();
    for (const key of keys)
      await until(`${key} is gone`, () => Promise.resolve(!this.#store.has(key) || undefined), STALL_MS);
    const goneSeconds = (performance.now() - startedMs) / 1_000;
    await until('every stream is PURGED', async () => {
      const { streamCounts } = await client.leaderStatus();
      return streamCounts.PURGED === purged || undefined;
    });
    return goneSeconds;
  }

  async #measure(
    { objects }: Shape,
    keys: readonly string[],
    cpuSeconds: () => number | undefined,
    work: () => Promise<unknown>,
  ): Promise<Figures> {
    const readCpu = () => [cpuSeconds(), cpuSecondsOf([this.#store.pid])];
    this.#store.takeRequestCount();
    const { delayed } = this.#store;
    delayed.length = 0;
    const cpuBefore = readCpu();
    const startedMs = performance.now();
    await work();
    const seconds = (performance.now() - startedMs) / 1_000;
    const cpuAfter = readCpu();
    const deleted = keys.filter((key) => !this.#store.has(key)).length;
    if (deleted === 0) return { seconds, deleted };
    const streams = deleted / objects;
    const [cpuMs, storeCpuMs] = cpuAfter.map((after, at) =>
      after === undefined ? undefined : ((after - (cpuBefore[at] ?? 0)) * 1_000) / streams,
    );
    return {
      ...{ seconds, deleted: (100 * deleted) / keys.length, rate: deleted / seconds },
      ...{ streamMs: (seconds * 1_000) / streams, requests: this.#store.takeRequestCount() / streams },
      ...{ cpuMs, storeCpuMs, roundTrips: delayed.length === 0 ? undefined : roundTripsOf(delayed) },
    };
  }
}

function logRequests(requests: readonly TimedRequest[]): void {
  const file = process.env['BENCH_REQUEST_LOG'];
  if (file === undefined) return;
  const sorted = requests.toSorted((a, b) => a.startMs - b.startMs);
  const since = (ms: number): string => (ms - (sorted[0]?.startMs ?? 0)).toFixed(0);
  const lines = sorted.map(({ text, startMs, endMs }) => `${since(startMs)} ${since(endMs)} ${text}\n`);
  appendFileSync(file, `${lines.join('')}\n`);
}

function create(client: SextonClient, streams: readonly NewStream[], { prefixes }: Shape): Promise<string[]> {
  const creates = streams.map(({ prefix, ...stream }): Mutation => {
    return { kind: 'create', ...stream, ...(prefixes === 'chosen' ? { prefix } : {}) };
  });
  return mutate(client, creates);
}

/** Returns the prefixes of the streams. */
async function mutate(client: SextonClient, mutations: readonly Mutation[]): Promise<string[]> {
  const prefixes: string[] = [];
  for await (const result of client.mutateStreams(mutations)) {
    if (!result.ok) throw result.error;
    prefixes.push(result.stream?.prefix ?? '');
  }
  return prefixes;
}

const MEASURES: readonly Measure[] = [
  { key: 'rate', label: 'objects per second', better: 'higher' },
  { key: 'seconds', label: 'to PURGED, or to the end of a peer, s', better: 'lower' },
  { key: 'goneSeconds', label: 'until the last object is gone, s', better: 'lower' },
  { key: 'roundTrips', label: 'requests that follow one another', better: 'lower' },
  { key: 'deleted', label: 'deleted before a peer was stopped, %', better: 'higher' },
  { key: 'streamMs', label: 'for each stream: time, ms', better: 'lower' },
  { key: 'cpuMs', label: '  CPU of all nodes, or of the peer, ms', better: 'lower' },
  { key: 'storeCpuMs', label: '  CPU of the store, ms', better: 'lower' },
  { key: 'requests', label: '  requests to the store', better: 'lower' },
  { key: 'entries', label: '  log entries, with the delete', better: 'lower' },
];

async function open(context: Context, row: Row): Promise<readonly Contestant[]> {
  if (!(await isOnPath('versitygw')))
    throw new Skipped("its store is versitygw, and 'versitygw' is not on PATH");
  const store = await PurgeStore.start(context, row.delayMs);
  const rounds = new PurgeRounds(store);
  const shape =
    row.streams > 1
      ? { ...row, streams: context.scaled(row.streams) }
      : { ...row, objects: context.scaled(row.objects) };
  const ofSexton =
    row.isCold === true
      ? [
          ...(await comparedBuilds(context.against)).map((build) => ({
            name: build.name,
            round: () => rounds.ofNewCluster(context, shape, false, build),
          })),
          { name: 'after its probe', round: () => rounds.ofNewCluster(context, shape, true) },
        ]
      : await openWarm(context, rounds, shape, row.streams > 1);
  const peers = await openPurgePeers(context, store);
  return [
    ...ofSexton,
    ...peers.map((peer) => ({ name: peer.name, round: () => rounds.ofPeer(peer, shape, row.peerTimeoutMs) })),
  ];
}

async function openWarm(
  context: Context,
  rounds: PurgeRounds,
  shape: Shape,
  isMany: boolean,
): Promise<Contestant[]> {
  const system = await rounds.startCluster(context);
  const tenth = { ...shape, streams: Math.ceil(shape.streams / 10) };
  // A new leader probes the bucket, and its code is not compiled yet.
  await rounds.ofSexton(system, { ...tenth, streams: Math.min(tenth.streams, 500) });
  return [
    { name: 'Sexton', round: () => rounds.ofSexton(system, shape) },
    ...(isMany ? [{ name: 'a tenth', round: () => rounds.ofSexton(system, tenth) }] : []),
  ];
}

function purgeBench(row: Row): Bench {
  const { name, streams, objects, prefixes, delayMs, rounds } = row;
  const what =
    streams === 1
      ? `one stream of ${objects.toLocaleString('en-US')} objects (x --scale)`
      : `${streams.toLocaleString('en-US')} streams (x --scale) and a tenth of them, with ${objects} objects and ${prefixes} prefixes`;
  const delay = delayMs === 0 ? '' : `, with ${delayMs} ms added to each request`;
  const which = row.isCold === true ? "a new cluster's first purge" : 'a purge';
  const summary = `${which} on versitygw of ${what}${delay}`;
  return {
    name,
    summary,
    measures: MEASURES,
    rounds,
    usesEtcd: false,
    open: (context) => open(context, row),
  };
}

const ONE_STREAM = { streams: 1, prefixes: 'chosen', rounds: 3, peerTimeoutMs: 30_000 } as const;
const MANY_STREAMS = { streams: 10_000, objects: 10, delayMs: 0, rounds: 1, peerTimeoutMs: 30_000 };

export const PURGE_BENCHES: readonly Bench[] = [
  purgeBench({ ...ONE_STREAM, name: 'purge', objects: 20_000, delayMs: 0 }),
  purgeBench({ ...ONE_STREAM, name: 'purge-distant', objects: 50_000, delayMs: 100, isCold: true }),
  purgeBench({ ...MANY_STREAMS, name: 'purge-streams', prefixes: 'chosen' }),
  purgeBench({ ...MANY_STREAMS, name: 'purge-streams-default', prefixes: 'default' }),
];
