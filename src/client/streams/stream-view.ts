/**
 * A local copy of the streams of a cluster, which a watch keeps current. Programs that read often use it instead of a call for each
 * read, as Kubernetes controllers use informers.
 *
 * The watch alone does not prove that the copy is current: its node may have lost the leader and know nothing of later changes. The
 * view therefore asks a majority for the latest revision from time to time, and compares it with its own.
 */
import { onAbort } from '../../shared/abort.js';
import { sleep, type Clock } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { HOUR_MS } from '../../shared/time-units.js';
import type { Lifetime, Scope } from '../calls/lifetime.js';
import type { StreamSelector } from '../calls/requests.js';
import type { RetryLimits } from '../calls/retry.js';
import { within } from '../options.js';
import { followStreams, type FollowDeps } from '../streaming/follow.js';
import type { Stream, StreamState, WatchItem } from '../types.js';
import type { Timed } from './answers.js';
import { FirstWatch } from './first-watch.js';
import { KnownStreams } from './known-streams.js';
import type { WatchOptions } from './watch.js';

/** Which streams a view contains, and how current it must be. */
export interface FollowOptions {
  /** Only this tenant; '' = streams without a tenant. Default: all tenants. */
  readonly tenant?: string;
  /** Only names that start with this text. */
  readonly namePrefix?: string;
  /** Only these states. Streams in other states need no memory. Default: only ACTIVE. */
  readonly states?: readonly Exclude<StreamState, 'UNKNOWN'>[];
  /** The view ends with INVALID_ARGUMENT if more streams match. Default 1,000,000. 1 to 10,000,000. */
  readonly maxStreams?: number;
  /**
   * The view is STALE if it may lack a change that is older than this. The client makes one small read each third of this time.
   * Default 15 s. 1 s to 1 hour.
   */
  readonly staleAfterMs?: number;
  /**
   * Called for each stream that enters the view, changes or leaves it, also for those of the first listing. The view has then
   * changed already. An exception ends the view.
   */
  readonly onChange?: (change: StreamChange) => void;
  /** Time limit for the first listing. Default 60 s. 1 ms to 1 hour. */
  readonly openTimeoutMs?: number;
  /** Aborts the opening with the signal's reason. Use `close` to end an open view. */
  readonly signal?: AbortSignal;
}

/** `before` undefined: the stream is new in the view. `after` undefined: it has left the view. */
export interface StreamChange {
  readonly before: Stream | undefined;
  readonly after: Stream | undefined;
}

/**
 * CURRENT: the view contains every change that is older than `staleAfterMs`. STALE: it may lack some of them, because the cluster
 * cannot be reached or has no leader; the view keeps what it has, and catches up when it can. ENDED: the view was closed, or cannot
 * continue.
 */
export type StreamViewState = 'CURRENT' | 'STALE' | 'ENDED';

export interface StreamViewDeps extends Omit<FollowDeps, 'signal' | 'tenant' | 'namePrefix' | 'backoff'> {
  readonly limits: RetryLimits;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  /** Returns a revision that is not below any that was acknowledged before the call. */
  readonly latestRevision: (signal: AbortSignal) => Promise<number>;
}

/** Resolves when the first listing is complete. See `SextonClient.followStreams`. */
export async function openStreamView(deps: StreamViewDeps, options: FollowOptions): Promise<StreamView> {
  const { signal } = options;
  const openTimeoutMs = within('openTimeoutMs', options.openTimeoutMs ?? 60_000, 1, HOUR_MS);
  signal?.throwIfAborted();
  const view = new StreamView(deps, options);
  const forget = signal === undefined ? undefined : onAbort(signal, () => view.close());
  try {
    await view.listed(openTimeoutMs);
    return view;
  } catch (error) {
    view.close();
    signal?.throwIfAborted();
    throw error;
  } finally {
    forget?.();
  }
}

/** Reads without a call. `SextonClient.followStreams` opens it. */
export class StreamView {
  /** Resolves when the view no longer changes: with the reason, or with undefined if it was closed. Never rejects. */
  readonly ended: Promise<SextonError | undefined>;

  readonly #deps: StreamViewDeps;
  readonly #streams: KnownStreams;
  readonly #staleAfterMs: number;
  readonly #maxStreams: number;
  readonly #scope: Scope;
  readonly #changed = new Condition();
  readonly #firstWatch = new FirstWatch(() => this.#changed.notify());
  #isListed = false;
  /** Everything that was acknowledged before this time is in the view. */
  #confirmedMs: number;
  #clusterTimeMs: number | undefined;
  #end: { readonly error: SextonError | undefined } | undefined;

  /** Called by `openStreamView`. */
  constructor(deps: StreamViewDeps, options: FollowOptions) {
    const { tenant, namePrefix, states = ['ACTIVE'], onChange } = options;
    this.#deps = deps;
    this.#staleAfterMs = within('staleAfterMs', options.staleAfterMs ?? 15_000, 1_000, HOUR_MS);
    this.#maxStreams = within('maxStreams', options.maxStreams ?? 1_000_000, 1, 10_000_000);
    this.#streams = new KnownStreams(
      states,
      onChange === undefined ? undefined : (before, after) => onChange({ before, after }),
    );
    // The first listing is linearizable, and begins now.
    this.#confirmedMs = deps.clock.monotonicMs();
    this.#scope = deps.lifetime.begin();
    const filter = {
      ...(tenant === undefined ? {} : { tenant }),
      ...(namePrefix === undefined ? {} : { namePrefix }),
      progressIntervalMs: Math.min(5_000, this.#staleAfterMs / 3),
    };
    const { signal } = this.#scope;
    const watch = (given: WatchOptions) => deps.watch(this.#firstWatch.observing(given));
    const following = { ...deps, ...filter, backoff: deps.limits.backoff, watch, signal };
    this.ended = followStreams(following, (item) => this.#take(item)).then((error) => {
      this.#end = { error };
      this.#scope.abort(undefined);
      this.#scope.end();
      this.#changed.notify();
      return error;
    });
    void this.#confirm(signal);
  }

  /** The view contains every change up to this revision. */
  get revision(): number {
    return this.#streams.revision;
  }

  /** The number of streams in the view. */
  get size(): number {
    return this.#streams.size;
  }

  /** Whether the view can be trusted at this moment. */
  get state(): StreamViewState {
    if (this.#end !== undefined) return 'ENDED';
    return this.ageMs() <= this.#staleAfterMs ? 'CURRENT' : 'STALE';
  }

  /** The view contains every change that was acknowledged before this many milliseconds ago. */
  ageMs(): number {
    return this.#deps.clock.monotonicMs() - this.#confirmedMs;
  }

  /**
   * The cluster's time at the last message: a lower bound of the present. Compare deadlines with it, not with your own clock.
   * Undefined: the cluster has not reported it.
   */
  get clusterTimeMs(): number | undefined {
    return this.#clusterTimeMs;
  }

  /** Returns the ACTIVE stream with this name, or with `incarnation` that one in any state of the view. */
  get({ incarnation, ...name }: StreamSelector): Stream | undefined {
    return incarnation === undefined ? this.#streams.named(name) : this.#streams.stream(incarnation);
  }

  /** All streams of the view, in no particular order. Read them in one turn of the event loop, or copy them. */
  [Symbol.iterator](): IterableIterator<Stream> {
    return this.#streams.all();
  }

  /**
   * Resolves when the view contains every change up to `revision`. Pass the `revision` of a stream that you have just created or
   * deleted, to read your own write. DEADLINE_EXCEEDED after `timeoutMs` (default 10 s); the error of the view, or CANCELLED, if
   * the view has ended.
   */
  async atLeast(
    revision: number,
    options: { readonly timeoutMs?: number; readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const { timeoutMs = 10_000, signal } = options;
    within('timeoutMs', timeoutMs, 0, HOUR_MS);
    const what = (): string => `reach revision ${revision} within ${timeoutMs} ms; it is at ${this.revision}`;
    await this.#until(() => this.revision >= revision, timeoutMs, what, signal);
  }

  /** Resolves when the first listing is complete and a node has accepted the watch. Called by `openStreamView`. */
  async listed(timeoutMs: number): Promise<void> {
    const what = (): string =>
      this.#isListed
        ? `open its watch within ${timeoutMs} ms: ${this.#firstWatch.failure?.message ?? 'no node has answered'}`
        : `receive a complete listing within ${timeoutMs} ms`;
    await this.#until(() => this.#isListed && this.#firstWatch.isAccepted, timeoutMs, what);
  }

  async #until(
    isDone: () => boolean,
    maxMs: number,
    what: () => string,
    signal?: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#deps;
    const limits = { clock, maxMs, ...(signal === undefined ? {} : { signal }) };
    await this.#changed.until(() => isDone() || this.#end !== undefined, limits);
    if (isDone()) return;
    signal?.throwIfAborted();
    if (this.#end === undefined)
      throw new SextonError('DEADLINE_EXCEEDED', `the view of the streams did not ${what()}`);
    throw this.#end.error ?? new SextonError('CANCELLED', 'the view of the streams is closed');
  }

  /** Ends the view. It keeps its last content. Idempotent. */
  close(): void {
    this.#scope.abort(undefined);
  }

  #take(item: Timed<WatchItem>): void {
    this.#streams.apply(item);
    if (this.#streams.sizeWithListing > this.#maxStreams) {
      throw invalidArgument(
        'maxStreams',
        `is ${this.#maxStreams}, but more streams match; follow fewer of them, or raise it`,
      );
    }
    this.#clusterTimeMs = item.clusterTimeMs ?? this.#clusterTimeMs;
    if (item.kind === 'snapshot' && !item.last) return;
    this.#isListed = true;
    this.#changed.notify();
  }

  /**
   * Polls for the latest time at which the view is known to be complete. A watch with a filter may need a whole progress interval
   * to reach the revision that a poll returned. The pause is therefore measured from the start of the poll, so that two rounds
   * take at most two thirds of `staleAfterMs`.
   */
  async #confirm(signal: AbortSignal): Promise<void> {
    const { clock, logger, latestRevision } = this.#deps;
    let askedMs = this.#confirmedMs;
    while (!signal.aborted) {
      await sleep(clock, Math.max(0, askedMs + this.#staleAfterMs / 3 - clock.monotonicMs()), signal);
      askedMs = clock.monotonicMs();
      try {
        const revision = await latestRevision(signal);
        await this.#changed.until(() => this.revision >= revision, { clock, signal });
        if (this.revision >= revision) this.#confirmedMs = askedMs;
      } catch (error) {
        if (!signal.aborted)
          logger.debug({ err: error }, 'cannot confirm that the view of the streams is current');
      }
    }
  }
}
