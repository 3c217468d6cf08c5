/** Creates the gateway for the program, with the system clock, the public client and real connections. */
import type { SextonClient } from '../../client/index.js';
import { systemClock } from '../../shared/clock.js';
import { systemRandom } from '../../shared/random.js';
import { HttpCaller } from '../http-call.js';
import { loggerOf, type Log } from '../log.js';
import { BACKOFF } from '../catalog-follower.js';
import { Caller } from './caller.js';
import { CatalogLink, gatewaySessions } from './catalog-link.js';
import { GatewayMetrics } from './gateway-metrics.js';
import { GatewayServer } from './gateway-server.js';
import {
  ADOPT_TIMEOUT_MS,
  DEAD_NAMES_MAX,
  NAMES_WITH_WRITES_MAX,
  nodeIdOf,
  poolsOf,
  PROBES_AT_ONCE,
  sessionTimesOf,
  type GatewaySettings,
} from './options.js';
import { aborted } from '../../shared/abort.js';

export interface Gateway {
  /** Resolves to the port that it listens on. Rejects with FatalError. */
  listen(): Promise<number>;
  /** Runs until `signal` aborts, and then until the requests in flight have ended, at most for the drain timeout. */
  run(signal: AbortSignal): Promise<void>;
  status(): GatewayStatus;
}

export interface GatewayStatus {
  /** The catalog has been seen up to here. Undefined until the first listing is complete. */
  readonly revision: number | undefined;
  /** Why writes to all names are refused; '' = they are not. */
  readonly problem: string;
  /** '' = no session is open. */
  readonly sessionId: string;
  /** Confirmed by the cluster; 0 = none yet. */
  readonly drainedRevision: number;
  readonly knownNames: number;
  readonly requestsInFlight: number;
  readonly writesInFlight: number;
  readonly refusedTotal: number;
  readonly nodes: readonly {
    readonly node: string;
    /** DOWN: a recent connection attempt failed, and the node is skipped for a while. */
    readonly state: 'UP' | 'DOWN';
  }[];
}

/** Throws INVALID_ARGUMENT that names the flag. The caller must close the client. */
export function createParseableGateway(client: SextonClient, settings: GatewaySettings, log: Log): Gateway {
  const logger = loggerOf(log);
  const pools = poolsOf(settings);
  const nodeId = nodeIdOf(settings);
  const clock = systemClock;
  const http = new HttpCaller({ clock, connectionsMax: PROBES_AT_ONCE, ca: settings.ca });
  const { staleAfterMs, brokenWriteMs, unknownStreams, gracePeriodMs } = settings;
  const link = new CatalogLink(
    {
      nodeId,
      staleAfterMs,
      brokenWriteMs,
      entriesMax: DEAD_NAMES_MAX,
      namesMax: NAMES_WITH_WRITES_MAX,
      keepsActive: unknownStreams === 'refuse',
      backoff: BACKOFF,
    },
    {
      client,
      ...gatewaySessions(client, sessionTimesOf(settings)),
      clock,
      random: systemRandom,
      logger,
    },
  );
  const caller = new Caller({ http, pool: pools.query, clock, logger, timeoutMs: settings.idleTimeoutMs });
  const metrics: GatewayMetrics = new GatewayMetrics(() => ({
    requestsInFlight: server.requestsInFlight,
    writesInFlight: link.writesInFlight,
    knownNames: link.states.size,
    catalogAgeMs: link.ageMs(),
    isReady: link.unknownBecause() === undefined,
  }));
  const shared = { client, caller, adoptTimeoutMs: ADOPT_TIMEOUT_MS };
  const server: GatewayServer = new GatewayServer({
    settings,
    pools,
    link,
    deletes: { ...shared, gracePeriodMs },
    creates: shared,
    metrics,
    clock,
    logger,
  });
  return {
    listen: () => server.listen(),
    run: async (signal) => {
      // The session outlives the listener: purges must wait for the last requests.
      const ending = new AbortController();
      const following = link.run(ending.signal);
      // An error that ends the watch is fatal, and ends the listener too.
      following.catch(() => ending.abort());
      try {
        await aborted(signal, ending.signal);
        await server.stop();
      } finally {
        ending.abort(new Error('the gateway ends'));
        await following.finally(async () => {
          await link.close();
          http.close();
          pools.ingest.close();
          pools.query.close();
        });
      }
    },
    status: () => ({
      revision: link.states.isListed ? link.states.revision : undefined,
      problem: [link.unknownBecause(), link.error].filter((text) => text !== undefined).join(': '),
      sessionId: link.sessionId ?? '',
      drainedRevision: link.drainedRevision,
      knownNames: link.states.size,
      requestsInFlight: server.requestsInFlight,
      writesInFlight: link.writesInFlight,
      refusedTotal: metrics.refusedTotal,
      nodes: [...new Set([...pools.ingest.upstreams, ...pools.query.upstreams])].map(
        ({ url, downUntilMs }) => ({
          node: url,
          state: downUntilMs > clock.monotonicMs() ? 'DOWN' : 'UP',
        }),
      ),
    }),
  };
}
