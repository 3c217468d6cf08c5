/**
 * Keeps a lease alive with KeepAlive calls. There is one call at a time, to the leader if it is known, otherwise to any
 * node. A call that breaks, hangs or is refused for a temporary reason is replaced by a new one.
 *
 * The keeper sends a frame at intervals of a third of the TTL, counted from the previous frame, or earlier on request.
 * It never sends a frame while another one is unanswered, nor within {@link FRAME_GAP_MS} of the previous one. This
 * limits the load of a thousand sessions on the leader, however many streams are deleted. The keeper decides neither
 * about uploads nor about what has drained.
 */
import type { Timer } from '../../shared/clock.js';
import type { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { KeepAliveRequest } from '../../generated/sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse__Output } from '../../generated/sexton/v1/KeepAliveResponse.js';
import { failureOf, learnFrom } from '../calls/call-runner.js';
import { Reconnector, type ReconnectorDeps } from '../streaming/reconnector.js';
import { TransportError, type ClientTransport, type KeepAliveCall } from '../transport/transport.js';

/**
 * The minimum time between two frames of one session. It delays the report of a drained tombstone by at most this time.
 */
export const FRAME_GAP_MS = 100;

export interface KeeperDeps extends ReconnectorDeps {
  readonly transport: ClientTransport;
  readonly logger: Logger;
  readonly perTryTimeoutMs: number;
  readonly everyMs: number;
  /** Returns the content of the next frame. Called right before the frame is sent. */
  readonly frame: () => Omit<KeepAliveRequest, 'sequence'>;
  /** See `leaseClock`. */
  readonly leaseNowMs: () => number;
  /** `sentMs`: when the answered frame was sent, by {@link leaseNowMs}. May call `nudge` again. */
  readonly onAnswer: (answer: KeepAliveResponse__Output, sentMs: number) => void;
  /** A node refused the session permanently. Return true to stop, or false to try other nodes. */
  readonly onRefused: (error: SextonError) => boolean;
}

/** One KeepAlive call, until another one replaces it. */
interface Link {
  readonly endpoint: string;
  call: KeepAliveCall | undefined;
  sequence: number;
  /** Set while a frame is unanswered. */
  sentMs: number | undefined;
}

export class LeaseKeeper {
  readonly #deps: KeeperDeps;
  readonly #reconnector: Reconnector;
  #link: Link | undefined;
  #timer: Timer | undefined;
  #lastFrameMs = -Infinity;
  #lastFrameLeaseMs = -Infinity;
  /** When the last answered frame was sent, and the timeouts since then. */
  #renewedMs: number;
  #timeouts = 0;
  #stopped = false;

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
    this.#renewedMs = deps.clock.monotonicMs();
    this.#reconnector = new Reconnector(deps, 'leader');
  }

  start(): void {
    this.#connect();
  }

  /** Sends the next frame earlier, because there is something to report. Has no effect while a frame is unanswered. */
  nudge(): void {
    const link = this.#link;
    // A new call begins with a frame, and `onAnswer` calls `nudge` again after each answer.
    if (this.#stopped || link === undefined || link.sentMs !== undefined) return;
    this.#sendAt(link, this.#lastFrameMs + FRAME_GAP_MS);
  }

  stop(): void {
    this.#stopped = true;
    this.#unlink();
  }

  #connect(): void {
    const endpoint = this.#reconnector.next();
    const link: Link = { endpoint, call: undefined, sequence: 0, sentMs: undefined };
    this.#link = link;
    try {
      link.call = this.#deps.transport.openKeepAlive(endpoint, {
        onAnswer: (answer) => this.#onAnswer(link, answer),
        onEnd: (error) => this.#failed(link, error),
      });
    } catch (error) {
      this.#failed(link, error);
      return;
    }
    this.#send(link);
  }

  #send(link: Link): void {
    const { clock, frame } = this.#deps;
    this.#timer?.cancel();
    link.sequence += 1;
    link.sentMs = clock.monotonicMs();
    this.#lastFrameMs = link.sentMs;
    this.#lastFrameLeaseMs = this.#deps.leaseNowMs();
    this.#timer = clock.setTimer(this.#patienceMs(link.sentMs), () => {
      this.#timeouts += 1;
      this.#failed(link, new TransportError('timeout', link.endpoint, 'no answer to the keep-alive in time'));
    });
    link.call?.send({ ...frame(), sequence: link.sequence });
  }

  /**
   * Each timeout doubles the wait for the next answer, because a new call costs a busy leader more than a frame. The wait shrinks again
   * towards the end of the lease, when finding a node that answers matters most.
   */
  #patienceMs(nowMs: number): number {
    const { perTryTimeoutMs, everyMs } = this.#deps;
    const leaseLeftMs = this.#renewedMs + 3 * everyMs - nowMs;
    const grownMs = Math.min(perTryTimeoutMs * 2 ** this.#timeouts, leaseLeftMs / 2);
    return Math.min(everyMs, Math.max(perTryTimeoutMs, grownMs));
  }

  #sendAt(link: Link, atMs: number): void {
    const { clock } = this.#deps;
    this.#timer?.cancel();
    const waitMs = atMs - clock.monotonicMs();
    if (waitMs <= 0) this.#send(link);
    else this.#timer = clock.setTimer(waitMs, () => this.#send(link));
  }

  #onAnswer(link: Link, answer: KeepAliveResponse__Output): void {
    if (this.#link !== link) return;
    const { sentMs } = link;
    if (sentMs === undefined || answer.sequence !== link.sequence) {
      const text = `expected an answer to frame ${link.sequence}, received one to frame ${answer.sequence}`;
      this.#failed(link, new TransportError('broken', link.endpoint, text));
      return;
    }
    link.sentMs = undefined;
    this.#renewedMs = sentMs;
    this.#timeouts = 0;
    const sentLeaseMs = this.#lastFrameLeaseMs;
    this.#reconnector.reset(link.endpoint);
    this.#deps.routing.onAnswered(link.endpoint);
    this.#sendAt(link, sentMs + this.#deps.everyMs);
    this.#deps.onAnswer(answer, sentLeaseMs);
  }

  /** Tries the next endpoint at once. After all endpoints have failed, waits before the next round. */
  #failed(link: Link, error: unknown): void {
    if (this.#link !== link) return;
    this.#unlink();
    const { clock, routing, logger } = this.#deps;
    const failure = failureOf(error);
    logger.debug({ endpoint: link.endpoint, err: failure.error }, 'keep-alive failed, trying another node');
    learnFrom(failure, link.endpoint, routing, clock.monotonicMs());
    const refusal = failure.kind === 'refused' ? failure.error : undefined;
    if (refusal?.advice === 'never' && this.#deps.onRefused(refusal)) this.#stopped = true;
    if (this.#stopped) return;
    const waitMs = this.#reconnector.waitBeforeNextMs(failure);
    if (waitMs === undefined) this.#connect();
    else this.#timer = clock.setTimer(waitMs, () => this.#connect());
  }

  #unlink(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const link = this.#link;
    this.#link = undefined;
    link?.call?.close();
  }
}
