/**
 * The complete helper between a catalog that the test controls and Parseable nodes that produce faults, all in memory
 * and in virtual time. Backoffs and deadlines therefore cost nothing. parseable-node.test.ts tests the faults
 * of real connections.
 */
import { afterEach, beforeEach, expect } from 'vitest';
import type { HttpPort } from '../../../../../src/addons/parseable/http-call.js';
import type { ParseableSyncSettings } from '../../../../../src/addons/parseable/sync/options.js';
import { ParseableSync } from '../../../../../src/addons/parseable/sync/parseable-sync.js';
import type { NodeStatus } from '../../../../../src/addons/parseable/sync/status.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { seededRandom, VIRTUAL_EPOCH_MS, VirtualClock } from '../../../../support/clocks.js';
import { FakeCatalog, FakeSessions } from '../../../../support/parseable/fake-catalog.js';
import { FakeParseable, memoryHttp } from '../../../../support/parseable/fake-parseable.js';
import { USER, type Mode } from '../../../../support/parseable/parseable-model.js';

export const MINUTE_MS = 60_000;
export const DEADLINE_MS = 5 * MINUTE_MS;
export const DAY_MS = 24 * 60 * MINUTE_MS;
/** Twelve times the longest interval of the helper. Waiting for a day would only repeat its timers, which costs seconds. */
export const GRACE_MS = 60 * MINUTE_MS;

export let clock: VirtualClock;
export let catalog: FakeCatalog;
export let sessions: FakeSessions;
/** All nodes of the world share it. Objects by key. */
export let bucket: Map<string, string>;
/** The IP addresses of host names. */
export const hosts = new Map<string, string>();
/** Beside ingest nodes, unless the test names the query nodes. */
let defaultQueryNode: FakeParseable;
const ends: (() => unknown)[] = [];
const nodes: FakeParseable[] = [];

/** Once a file: everything anew before each of its tests, and stopped after it. */
export function useSyncWorld(): void {
  beforeEach(async () => {
    clock = new VirtualClock();
    catalog = new FakeCatalog();
    catalog.timeMs = () => VIRTUAL_EPOCH_MS + clock.monotonicMs();
    sessions = new FakeSessions();
    bucket = new Map();
    hosts.clear();
    nodes.length = 0;
    sessions.onOpened = (nodeId) => clock.setTimer(0, () => sessions.confirm(nodeId, catalog.revision));
    defaultQueryNode = await node('Distributed (Query)');
  });

  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });
}

export async function node(mode: Mode = 'Distributed (Ingest)'): Promise<FakeParseable> {
  const fake = await FakeParseable.start(mode);
  fake.bucket = bucket;
  nodes.push(fake);
  ends.push(() => fake.stop());
  return fake;
}

export function deps() {
  const addressOf = (host: string) => hosts.get(host) ?? host;
  const lookUp = async (host: string) => [addressOf(host)];
  const openHttp = (): HttpPort => {
    const port = memoryHttp(nodes, clock);
    return {
      call: (request, signal) =>
        port.call({ ...request, url: request.url.replace(/(?<=\/\/)[^:/]+/, addressOf) }, signal),
      close: () => port.close(),
    };
  };
  return {
    client: catalog.client,
    sessions,
    openHttp,
    lookUp,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  };
}

export function run(settings: Partial<ParseableSyncSettings>): ParseableSync {
  const sync = new ParseableSync(
    {
      ingestNodes: [],
      queryNodes: settings.ingestNodes === undefined ? [] : [defaultQueryNode.url],
      standaloneNodes: [],
      discover: undefined,
      credentials: USER,
      deploymentId: undefined,
      uploadDeadlineMs: DEADLINE_MS,
      callTimeoutMs: 10_000,
      ...settings,
    },
    deps(),
  );
  const stop = new AbortController();
  const done = sync.run(stop.signal);
  ends.push(async () => {
    stop.abort(new Error('the test is over'));
    await clock.run(done);
  });
  return sync;
}

export function statusOf(sync: ParseableSync, fake: FakeParseable): NodeStatus {
  const found = sync.status().nodes.find(({ node: url }) => url === fake.url);
  expect(found).toBeDefined();
  return found!;
}

export const DELETED = { state: 'DELETED', purgeAfterMs: VIRTUAL_EPOCH_MS + GRACE_MS } as const;

/** Without the fields that are no problem. */
export function problemsOf(fake: FakeParseable) {
  const problems = sessions.holders.get(fake.url)?.problems();
  return problems && { ...problems, keepsNoData: undefined, nodeVersion: undefined };
}
