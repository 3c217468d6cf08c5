/**
 * Reads the status once a second for all viewers of the status page, and sends it as server-sent events. A viewer with limits gets its
 * part of it. Nothing runs while nobody watches.
 * A viewer that does not read as fast misses documents: each one is complete.
 */
import type { ServerResponse } from 'node:http';
import type { Principal } from '../../service/access/roles.js';
import { type Clock, sleep } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { StatusRound } from './status-round.js';
import type { StatusSourcesDeps } from './status-sources.js';
import { type Readings, toDocument } from './to-document.js';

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
        const readings = await round.next();
        this.#record(readings);
        this.#send(readings);
      } catch (err) {
        this.#deps.logger.error({ err }, 'the status page has no data');
      }
      await sleep(this.#clock, EVERY_MS, signal);
    }
    unsubscribe();
    round.close();
  }

  #record({ leader: { value, problem }, timeMs }: Readings): void {
    const last = this.#rates.at(-1)?.timeMs ?? 0;
    if (value === undefined || problem !== undefined || timeMs - last < RATE_EVERY_MS) return;
    const objectsPerSecond = value.purges.purges.reduce((sum, purge) => sum + purge.objectsPerSecond, 0);
    this.#rates.push({ timeMs, objectsPerSecond: Math.round(objectsPerSecond) });
    if (this.#rates.length > RATES_MAX) this.#rates.shift();
  }

  #send(readings: Readings): void {
    const whole = JSON.stringify(toDocument(readings, this.#rates, undefined));
    const nowMs = this.#clock.monotonicMs();
    for (const [response, viewer] of this.#viewers) {
      if (!response.writableNeedDrain) {
        viewer.blockedSinceMs = undefined;
        const limits = viewer.principal.streams;
        response.write(
          `data: ${limits === undefined ? whole : JSON.stringify(toDocument(readings, this.#rates, limits))}\n\n`,
        );
      } else if (nowMs - (viewer.blockedSinceMs ??= nowMs) > STALLED_MS) {
        response.destroy();
      }
    }
  }
}
