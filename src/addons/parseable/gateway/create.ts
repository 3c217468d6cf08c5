/** Creates the gateway for the program, with the system clock, the public client and real connections. */
import { setMaxListeners } from 'node:events';
import type { SextonClient } from '../../../client/index.js';
import { systemClock } from '../../../shared/clock.js';
import { systemRandom } from '../../../shared/random.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { HttpCaller } from '../http-call.js';
import { loggerOf, type Log } from '../log.js';
import { BACKOFF } from '../catalog-follower.js';
import { Caller } from './caller.js';
import { CatalogLink, gatewaySessions } from './catalog-link.js';
import { CrossOrigin } from './cross-origin.js';
import { notReadyBecause } from './decide.js';
import { GatewayMetrics } from './gateway-metrics.js';
import { GatewayServer } from './gateway-server.js';
import { handOver } from './hand-over.js';
import { checkNodes } from './node-checks.js';
import { nodeProblem } from './node-problem.js';
import {
  ADOPT_TIMEOUT_MS,
  DEAD_NAMES_MAX,
  FIRST_CONTACT_MS,
  NAMES_WITH_WRITES_MAX,
  checkListen,
  nodeIdOf,
  poolsOf,
  PROBES_AT_ONCE,
  sessionTimesOf,
  type GatewaySettings,
} from './options.js';
import { catalogReleases, ReleasedNodes } from './released-nodes.js';
import { ThrowawayNames } from './throwaway-names.js';
import { aborted } from '../../../shared/abort.js';
import { hostOf } from '../../../shared/host-port.js';
import { ipAddressesOf, nameLookups } from '../../../shared/name-lookups.js';

export interface Gateway {
  /**
   * Runs until `signal` aborts, and then until the requests in flight have ended, at most for the drain timeout. Rejects with
   * FatalError if it cannot listen.
   */
  run(signal: AbortSignal, onListening: (port: number) => void): Promise<void>;
  status(): GatewayStatus;
}

export interface GatewayStatus {
  /** The catalog has been seen up to here. Undefined until the first listing is complete. */
  readonly revision: number | undefined;
  /** Why the state of names is unknown, and creates and deletes are refused; '' = it is known. */
  readonly problem: string;
  /** Events pass. With a `problem`, they are checked only against the last known state. */
  readonly ready: boolean;
  /** '' = no session is open. */
  readonly sessionId: string;
  /** Confirmed by the cluster; 0 = none yet. */
  readonly drainedRevision: number;
  readonly knownNames: number;
  readonly requestsInFlight: number;
  readonly writesInFlight: number;
  readonly refusedTotal: number;
  /** Requests with events that were forwarded during a `problem`. */
  readonly uncheckedTotal: number;
  readonly nodes: readonly {
    readonly node: string;
    /** DOWN: the node is released and gets no requests, or it has failed recently and gets them only if no other node is UP. */
    readonly state: 'UP' | 'DOWN';
  }[];
}

/** Throws INVALID_ARGUMENT that names the flag. The caller must close the client. */
export function createParseableGateway(client: SextonClient, settings: GatewaySettings, log: Log): Gateway {
  const logger = loggerOf(log);
  nameLookups.logger = logger;
  const pools = poolsOf(settings, logger);
  const nodeId = nodeIdOf(settings);
  // An address that is not valid is refused now, and not after the wait for the catalog.
  checkListen(settings);
  const clock = systemClock;
  const http = new HttpCaller({ clock, connectionsMax: PROBES_AT_ONCE, ca: settings.ca });
  // A check must not wait behind slow questions about callers.
  const checkHttp = new HttpCaller({ clock, ca: settings.ca });
  const corsHttp = new HttpCaller({ clock, ca: settings.ca });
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
      handOver: (streams) => handOver(client, { nodeId, brokenWriteMs }, streams),
      nodeProblem: () => nodeProblem(pools, clock.monotonicMs()),
      clock,
      random: systemRandom,
      logger,
    },
  );
  const caller = new Caller({ http, pool: pools.query, clock, logger, timeoutMs: settings.idleTimeoutMs });
  const isReady = (): boolean =>
    (notReadyBecause(link.knowledge(), settings) ?? pools.ingest.notReadyBecause(clock.monotonicMs())) ===
    undefined;
  const metrics: GatewayMetrics = new GatewayMetrics(() => ({
    requestsInFlight: server.requestsInFlight,
    writesInFlight: link.writesInFlight,
    knownNames: link.states.size,
    catalogAgeMs: link.ageMs(),
    isReady: isReady(),
    isStateKnown: link.unknownBecause() === undefined,
  }));
  const shared = { client, caller, adoptTimeoutMs: ADOPT_TIMEOUT_MS };
  const server: GatewayServer = new GatewayServer({
    settings,
    pools,
    link,
    caller,
    deletes: { ...shared, gracePeriodMs },
    creates: shared,
    throwawayNames: new ThrowawayNames(client.guards, clock),
    crossOrigin: new CrossOrigin({
      http: corsHttp,
      pool: pools.query,
      clock,
      logger,
      timeoutMs: settings.connectTimeoutMs,
    }),
    metrics,
    clock,
    logger,
  });
  const releases = new ReleasedNodes(pools, {
    ...catalogReleases(client),
    lookUp: ipAddressesOf,
    clock,
    logger,
  });
  return {
    run: async (signal, onListening) => {
      // The session outlives the listener: purges must wait for the last requests.
      const ending = new AbortController();
      // Each node's check and each lookup listens, so more than ten listeners are no leak.
      setMaxListeners(0, ending.signal);
      const checks = { http: checkHttp, clock, timeoutMs: settings.connectTimeoutMs };
      // Events need these addresses first. Those of all members must be known before a name server fails.
      void pools.ingest.lookUp(0);
      void nameLookups.prepare(client.endpoints.map(hostOf), 0);
      const following = Promise.all([
        link.run(ending.signal),
        checkNodes(pools, checks, ending.signal),
        releases.run(ending.signal),
      ]);
      // An error that ends the watch is fatal, and ends the listener too.
      following.catch(() => ending.abort());
      try {
        const stopped = aborted(signal, ending.signal);
        // The first request must not reach a released node either.
        const contacts = [
          releases.asked(settings.opensAtOnce === true ? SECOND_MS : FIRST_CONTACT_MS, ending.signal),
        ];
        if (!settings.refusesWhenStale && settings.opensAtOnce !== true)
          contacts.push(link.listed(FIRST_CONTACT_MS, ending.signal));
        await Promise.race([Promise.all(contacts), stopped]);
        if (signal.aborted || ending.signal.aborted) return;
        onListening(await server.listen());
        await stopped;
        await server.stop();
      } finally {
        ending.abort(new Error('the gateway ends'));
        await following.finally(async () => {
          await link.close();
          http.close();
          checkHttp.close();
          corsHttp.close();
          pools.ingest.close();
          pools.query.close();
        });
      }
    },
    status: () => ({
      revision: link.states.isListed ? link.states.revision : undefined,
      problem: [link.unknownBecause(), link.error].filter((text) => text !== undefined).join(': '),
      ready: isReady(),
      sessionId: link.sessionId ?? '',
      drainedRevision: link.drainedRevision,
      knownNames: link.states.size,
      requestsInFlight: server.requestsInFlight,
      writesInFlight: link.writesInFlight,
      refusedTotal: metrics.refusedTotal,
      uncheckedTotal: metrics.uncheckedTotal,
      nodes: [...new Set([...pools.ingest.upstreams, ...pools.query.upstreams])].map((upstream) => ({
        node: upstream.url,
        state: upstream.isReleased || upstream.sickness(clock.monotonicMs()) > 0 ? 'DOWN' : 'UP',
      })),
    }),
  };
}
