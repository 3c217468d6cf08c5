/** A gateway with a catalog and sessions in memory. */
import type { CatalogClient } from '../../../../../src/addons/parseable/gateway/catalog-calls.js';
import { Caller } from '../../../../../src/addons/parseable/gateway/caller.js';
import { CatalogLink } from '../../../../../src/addons/parseable/gateway/catalog-link.js';
import { CrossOrigin } from '../../../../../src/addons/parseable/gateway/cross-origin.js';
import { notReadyBecause } from '../../../../../src/addons/parseable/gateway/decide.js';
import { GatewayMetrics } from '../../../../../src/addons/parseable/gateway/gateway-metrics.js';
import { GatewayServer } from '../../../../../src/addons/parseable/gateway/gateway-server.js';
import { nodeProblem } from '../../../../../src/addons/parseable/gateway/node-problem.js';
import {
  poolsOf,
  type GatewaySettings,
  type Pools,
} from '../../../../../src/addons/parseable/gateway/options.js';
import { ThrowawayNames } from '../../../../../src/addons/parseable/gateway/throwaway-names.js';
import { HttpCaller } from '../../../../../src/addons/parseable/http-call.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger, type LogFields } from '../../../../../src/shared/logger.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { FakeCatalog, FakeSessions } from '../../../../support/parseable/fake-catalog.js';

export const NODE_ID = 'gateway-1';

export interface World {
  readonly catalog: FakeCatalog;
  readonly sessions: FakeSessions;
  readonly link: CatalogLink;
  readonly server: GatewayServer;
  readonly port: number;
  stop(): Promise<void>;
  /** The options with which sessions were closed. */
  readonly pools: Pools;
  readonly closings: readonly object[];
  /** What the gateway has logged about nodes. */
  readonly warnings: readonly LogFields[];
  readonly errors: readonly LogFields[];
  /** What the gateway asks of the catalog; each test brings what it needs. */
  readonly calls: Partial<CatalogClient>;
}

export const SETTINGS: GatewaySettings = {
  listen: '127.0.0.1:0',
  ingest: [],
  query: undefined,
  node: undefined,
  gracePeriodMs: 3_600_000,
  staleAfterMs: 600_000,
  refusesWhenStale: false,
  unknownStreams: 'pass',
  trustsTenantHeader: false,
  nodeId: NODE_ID,
  writeTimeoutMs: 60_000,
  brokenWriteMs: 60_000,
  connectTimeoutMs: 10_000,
  idleTimeoutMs: 60_000,
  requestsMax: 1_000,
  headerBytesMax: 32_768,
  drainTimeoutMs: 10_000,
};

/** Ready: the catalog is listed, and a session is held. */
export async function assembleGateway(
  settings: Partial<GatewaySettings>,
  prepare: (catalog: FakeCatalog, sessions: FakeSessions) => void = () => undefined,
): Promise<World> {
  const all = { ...SETTINGS, ...settings };
  const catalog = new FakeCatalog();
  const sessions = new FakeSessions();
  sessions.onOpened = (nodeId) => sessions.confirm(nodeId, 0);
  prepare(catalog, sessions);
  const calls: { -readonly [Name in keyof CatalogClient]?: CatalogClient[Name] } = {};
  const absent = (name: string) => () => Promise.reject(new Error(`${name} was not expected`));
  const client: CatalogClient = {
    getStream: (...args) => (calls.getStream ?? absent('getStream'))(...args),
    createStream: (...args) => (calls.createStream ?? absent('createStream'))(...args),
    deleteStream: (...args) => (calls.deleteStream ?? absent('deleteStream'))(...args),
    listPurgesPage: (...args) => (calls.listPurgesPage ?? catalog.client.listPurgesPage)(...args),
    listStreams: catalog.client.listStreams,
    storage: {
      listRetentionWork: (...args) =>
        (calls.storage?.listRetentionWork ?? absent('listRetentionWork'))(...args),
    },
    adoptStream: (...args) => (calls.adoptStream ?? absent('adoptStream'))(...args),
  };
  const closings: object[] = [];
  const warnings: LogFields[] = [];
  const errors: LogFields[] = [];
  const logger = {
    ...silentLogger,
    warn: (fields: LogFields) => void warnings.push(fields),
    error: (fields: LogFields) => void errors.push(fields),
  };
  const pools = poolsOf(all, logger);
  // In place of the first liveness check.
  for (const upstream of pools.ingest.upstreams) upstream.checkPassed(0);
  const http = new HttpCaller({ clock: systemClock });
  const link = new CatalogLink(
    {
      nodeId: NODE_ID,
      staleAfterMs: all.staleAfterMs,
      brokenWriteMs: all.brokenWriteMs,
      entriesMax: 1_000_000,
      namesMax: 1_000,
      keepsActive: all.unknownStreams === 'refuse',
      backoff: { initialMs: 1, maxMs: 10 },
    },
    {
      client: { ...catalog.client, guards: { recordLateEvents: (input) => catalog.recordLateEvents(input) } },
      sessions,
      closeSession: async (_sessionId, options) => closings.push(options),
      nodeProblem: () => nodeProblem(pools, systemClock.monotonicMs()),
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
    },
  );
  const caller = new Caller({
    http,
    pool: pools.query,
    clock: systemClock,
    logger: silentLogger,
    timeoutMs: all.idleTimeoutMs,
  });
  const shared = { client, caller, adoptTimeoutMs: 10_000 };
  const server: GatewayServer = new GatewayServer({
    settings: all,
    pools,
    link,
    caller,
    deletes: { ...shared, gracePeriodMs: all.gracePeriodMs },
    creates: shared,
    throwawayNames: new ThrowawayNames(catalog.client.guards, systemClock),
    crossOrigin: new CrossOrigin({ http, pool: pools.query, clock: systemClock, logger, timeoutMs: 10_000 }),
    metrics: new GatewayMetrics(() => ({
      requestsInFlight: server.requestsInFlight,
      writesInFlight: link.writesInFlight,
      knownNames: link.states.size,
      catalogAgeMs: link.ageMs(),
      isReady: notReadyBecause(link.knowledge(), all) === undefined,
      isStateKnown: link.unknownBecause() === undefined,
    })),
    clock: systemClock,
    logger,
  });
  const ending = new AbortController();
  const following = link.run(ending.signal);
  const port = await server.listen().catch((error: unknown) => {
    ending.abort(error);
    throw error;
  });
  const stop = async (): Promise<void> => {
    await server.stop();
    ending.abort(new Error('the test is over'));
    await following;
    await link.close();
    http.close();
    pools.ingest.close();
    pools.query.close();
  };
  return { catalog, sessions, link, pools, server, port, calls, closings, warnings, errors, stop };
}
