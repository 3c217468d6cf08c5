/** What happens while the shippers send. Those that bypass the gateway send to the last ingest node. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Deployment } from '../parseable/deployment/deployment.js';
import type { Machine } from '../parseable/deployment/machine.js';
import { untilTrue } from '../parseable/waiting.js';
import type { World } from '../parseable/world.js';
import type { Traffic } from './traffic.js';

export interface Outcome {
  readonly gatewayAwayMs?: number;
  /** Parseable had taken the events up to this number, and no others, when it was killed. */
  readonly acknowledgedBeforeKill?: number;
}

export interface Incident {
  readonly name: string;
  readonly kind: Deployment['kind'];
  /** Each shipper has a second stream, which is deleted. */
  readonly deletes?: 'for a while' | 'for good';
  /** No shipper bypasses the gateway, which halves Parseable's work. */
  readonly isHeavy?: true;
  /** Runs before the shippers start. */
  readonly prepare?: (world: World, deleted: readonly string[]) => Promise<void>;
  readonly run: (world: World, deleted: readonly string[], traffic: Traffic) => Promise<Outcome | void>;
}

/** Longer than the one retry of Fluent Bit. */
const OUTAGE_MS = 15_000;
/** Longer than the Collector retries. */
const LONG_OUTAGE_MS = 390_000;
/** Longer than the gateway trusts its last view of the catalog. */
const NO_MAJORITY_MS = 45_000;
const DRAINING_WITHIN_MS = 60_000;
/** Every shipper retries several times. */
const STALLED_MS = 45_000;
/** Every shipper sends a batch within this time. */
const FLUSHED_WITHIN_MS = 5_000;
/** On a busy machine, Fluentd can work on one portion of a backlog for 40 s before it reads the next. */
const READERS_QUIET_MS = { trickle: 10_000, backlog: 60_000 };

const lastIngestNode = (world: World): Machine => world.machine(world.deployment.ingestUrls.at(-1) ?? '');

async function outage(world: World, durationMs: number): Promise<void> {
  await lastIngestNode(world).stop();
  await sleep(durationMs);
  await lastIngestNode(world).start();
}

/** The node is frozen first, so that it dies with requests in flight, and certainly has acknowledged none of them. */
async function crash(world: World, _deleted: readonly string[], traffic: Traffic): Promise<Outcome> {
  const machine = lastIngestNode(world);
  traffic.log.stopTrickle();
  await traffic.untilAllHaveArrived();
  const acknowledgedBeforeKill = traffic.log.written;
  machine.freeze();
  traffic.log.startTrickle();
  await sleep(FLUSHED_WITHIN_MS);
  await machine.kill();
  await sleep(OUTAGE_MS);
  await machine.start();
  return { acknowledgedBeforeKill };
}

/** One outage with a backlog, a rotation and a restart of the shippers, beside a stream whose events get 410. */
async function realLogs(world: World, deleted: readonly string[], traffic: Traffic): Promise<void> {
  const { log } = traffic;
  const trickle = async (quietMs = READERS_QUIET_MS.trickle): Promise<void> => {
    log.startTrickle();
    await sleep(FLUSHED_WITHIN_MS);
    log.stopTrickle();
    await log.untilReadersRest(quietMs);
  };
  await discard(world, deleted);
  await lastIngestNode(world).stop();
  await trickle();
  log.writeBacklog();
  await trickle(READERS_QUIET_MS.backlog);
  log.rotate();
  traffic.reloadShippers();
  await trickle();
  log.startTrickle();
  await traffic.restartShippers();
  await trickle();
  await lastIngestNode(world).start();
  log.startTrickle();
}

async function remove({ client }: World, streams: readonly string[]): Promise<void> {
  await Promise.all(streams.map((name) => client.deleteStream({ name })));
}

/** The streams stay DELETED, and their events get 410. */
async function discard(world: World, streams: readonly string[]): Promise<void> {
  await remove(world, streams);
  await Promise.all(streams.map((name) => world.client.retryPurge({ name, discardNewWrites: true })));
}

/** The streams stay PURGING, and their events get 503. */
async function stallPurges({ client }: World, streams: readonly string[]): Promise<void> {
  await Promise.all(
    streams.map(async (name) => {
      await client.deleteStream({ name, gracePeriodMs: 0 });
      await client.retryPurge({ name, discardNewWrites: true });
      await untilTrue(`${name} is PURGING`, DRAINING_WITHIN_MS, async () => {
        return (await client.getStream({ name })).stream.state === 'PURGING';
      });
      await client.pausePurges({ name });
    }),
  );
  await sleep(STALLED_MS);
}

async function undeleteLater({ client }: World, streams: readonly string[]): Promise<void> {
  await sleep(OUTAGE_MS);
  await Promise.all(streams.map((name) => client.undeleteStream({ name })));
}

export const LONG_OUTAGE: Incident = {
  name: 'long-outage',
  kind: 'standalone',
  run: (world) => outage(world, LONG_OUTAGE_MS),
};

export const INCIDENTS: readonly Incident[] = [
  { name: 'real-logs', kind: 'standalone', deletes: 'for good', isHeavy: true, run: realLogs },
  { name: 'parseable-restarts', kind: 'standalone', run: (world) => outage(world, OUTAGE_MS) },
  { name: 'parseable-killed', kind: 'standalone', run: crash },
  { name: 'one-node-dies', kind: 'distributed', run: crash },
  {
    name: 'gateway-restarts',
    kind: 'standalone',
    run: async (world) => {
      const startMs = performance.now();
      await world.gateway.process.stop();
      world.gateway.process.start();
      await world.untilGatewayIsReady();
      return { gatewayAwayMs: performance.now() - startMs };
    },
  },
  {
    name: 'no-majority',
    kind: 'standalone',
    run: async ({ cluster }) => {
      await Promise.all([1, 2].map((id) => cluster.member(id).kill()));
      await sleep(NO_MAJORITY_MS);
      for (const id of [1, 2]) cluster.member(id).start();
    },
  },
  {
    name: 'other-deleted',
    kind: 'standalone',
    deletes: 'for a while',
    run: async (world, deleted) => {
      await remove(world, deleted);
      await undeleteLater(world, deleted);
    },
  },
  { name: 'other-purging', kind: 'standalone', deletes: 'for good', run: stallPurges },
  {
    name: 'recovery-open',
    kind: 'standalone',
    deletes: 'for a while',
    // The restore loses the undeletes.
    prepare: async (world, deleted) => {
      await remove(world, deleted);
      await world.saveBackup();
      await Promise.all(deleted.map((name) => world.client.undeleteStream({ name })));
      await world.restoreBackup();
      await world.client.resumePurges('cluster');
      await world.untilGatewayIsReady();
    },
    run: undeleteLater,
  },
];
