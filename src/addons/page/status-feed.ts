/**
 * Sends one document to all viewers of the status page, once a second, as server-sent events. A viewer with limits gets its part of
 * it. Nothing runs while nobody watches.
 * A viewer that does not read as fast misses documents: each one is complete.
 */
import type { ServerResponse } from 'node:http';
import type { Principal, StreamLimits } from '../../service/access/roles.js';
import { isInScope } from '../../service/catalog/sessions/scope.js';
import { type Clock, sleep } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import type { StreamName } from '../../service/server/security/principal-limits.js';
import { withVisibleAlarms } from '../../service/server/cluster/visible-status.js';
import type { StatusDocument } from './status-document.js';
import { StatusRound } from './status-round.js';
import type { StatusSourcesDeps } from './status-sources.js';

const EVERY_MS = 1_000;
const VIEWERS_MAX = 32;
/** A viewer that reads nothing for this long is gone. */
const STALLED_MS = MINUTE_MS;
const RATE_EVERY_MS = 5_000;
/** Ten minutes. */
const RATES_MAX = 120;

export interface StatusFeedDeps extends StatusSourcesDeps {
  /** Calls back when viewers may have lost their access. Returns what ends that. */
  readonly onAccessChanged: (listener: () => void) => () => void;
}

export interface ViewerAccess {
  readonly principal: Principal;
  /** Finds the principal again. Rejects when the viewer may no longer read. */
  readonly checkAccess: () => Promise<Principal>;
}

interface Viewer extends ViewerAccess {
  principal: Principal;
  blockedSinceMs: number | undefined;
}

export class StatusFeed {
  readonly #deps: StatusFeedDeps;
  readonly #clock: Clock;
  readonly #viewers = new Map<ServerResponse, Viewer>();
  readonly #rates: { timeMs: number; objectsPerSecond: number }[] = [];
  #isStopped = false;
  /** Present while somebody watches. */
  #running: AbortController | undefined;

  constructor(deps: StatusFeedDeps) {
    this.#deps = deps;
    this.#clock = deps.clock;
  }

  /** Answers the request until the viewer leaves. Throws TOO_MANY_REQUESTS or NODE_STOPPING. */
  add(response: ServerResponse, access: ViewerAccess): void {
    if (this.#isStopped) throw new SextonError('NODE_STOPPING', 'this node is stopping; use another node');
    if (this.#viewers.size >= VIEWERS_MAX) {
      throw new SextonError(
        'TOO_MANY_REQUESTS',
        `${VIEWERS_MAX} status pages are already open on this node: use another node`,
      );
    }
    // The viewer left while its access was checked, so the response will not emit another close event.
    if (response.destroyed) return;
    response.writeHead(200, {
      'content-type': 'text/event-stream',
      'cache-control': 'no-store',
      // Otherwise an nginx that compresses would hold the events back.
      'x-accel-buffering': 'no',
      // Otherwise a stop of the server would wait for the connection after the answer has ended.
      connection: 'close',
    });
    response.flushHeaders();
    this.#viewers.set(response, { ...access, blockedSinceMs: undefined });
    response.once('close', () => {
      this.#viewers.delete(response);
      if (this.#viewers.size === 0) this.#rest();
    });
    if (this.#running !== undefined) return;
    this.#running = new AbortController();
    void this.#run(this.#running.signal);
  }

  stop(): void {
    this.#isStopped = true;
    for (const response of this.#viewers.keys()) response.end();
    this.#rest();
  }

  /** Ends the answers to viewers that may no longer read. Their pages then ask for a token. */
  #checkAccessAgain(): void {
    for (const [response, viewer] of this.#viewers) {
      viewer.checkAccess().then(
        (principal) => (viewer.principal = principal),
        () => response.end(),
      );
    }
  }

  #rest(): void {
    this.#running?.abort();
    this.#running = undefined;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const round = new StatusRound(this.#deps);
    const unsubscribe = this.#deps.onAccessChanged(() => this.#checkAccessAgain());
    while (!signal.aborted) {
      try {
        const found = await round.next();
        this.#record(found);
        const document: StatusDocument = { ...found, history: { ...found.history, rates: this.#rates } };
        this.#send(document);
      } catch (err) {
        this.#deps.logger.error({ err }, 'the status page has no data');
      }
      await sleep(this.#clock, EVERY_MS, signal);
    }
    unsubscribe();
    round.close();
  }

  #record({
    leader,
    leaderProblem,
    timeMs,
  }: Pick<StatusDocument, 'leader' | 'leaderProblem' | 'timeMs'>): void {
    const last = this.#rates.at(-1)?.timeMs ?? 0;
    if (leader === null || leaderProblem !== '' || timeMs - last < RATE_EVERY_MS) return;
    const objectsPerSecond = leader.purges.rows.reduce((sum, row) => sum + row.objectsPerSecond, 0);
    this.#rates.push({ timeMs, objectsPerSecond: Math.round(objectsPerSecond) });
    if (this.#rates.length > RATES_MAX) this.#rates.shift();
  }

  #send(document: StatusDocument): void {
    const whole = JSON.stringify(document);
    const nowMs = this.#clock.monotonicMs();
    for (const [response, viewer] of this.#viewers) {
      if (!response.writableNeedDrain) {
        viewer.blockedSinceMs = undefined;
        const limits = viewer.principal.streams;
        response.write(
          `data: ${limits === undefined ? whole : JSON.stringify(limitedDocument(document, limits))}\n\n`,
        );
      } else if (nowMs - (viewer.blockedSinceMs ??= nowMs) > STALLED_MS) {
        response.destroy();
      }
    }
  }
}

/** What a viewer with limits sees of the document that all viewers share. */
function limitedDocument(document: StatusDocument, limits: StreamLimits): StatusDocument {
  const own = <Row extends StreamName>(rows: readonly Row[]): readonly Row[] =>
    rows.filter((row) => isInScope(limits, row));
  const { leader, guards } = document;
  const next = leader?.purges.next ?? null;
  return {
    ...withVisibleAlarms(limits, document),
    isLimited: true,
    scope: JSON.stringify([limits.tenants, limits.namePrefixes]),
    leader: leader && {
      ...leader,
      purges: {
        ...leader.purges,
        rows: own(leader.purges.rows),
        pause: null,
        next: !next?.stream || isInScope(limits, next.stream) ? next : null,
      },
      // A row does not say whose session it is.
      sessions: { ...leader.sessions, rows: [] },
    },
    guards: guards && {
      ...guards,
      holds: own(guards.holds),
      pauses: own(guards.pauses),
      unapproved: own(guards.unapproved),
      receipts: own(guards.receipts),
    },
  };
}
