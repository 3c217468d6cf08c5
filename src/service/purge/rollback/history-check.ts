/** P10: the leader runs a rollback check (`look`) before every destruction. `service/gate/history-knowledge.ts` says what its knowledge allows. */
import type { CatalogSummary } from '../../catalog/types.js';
import { readOwnerMarker } from '../../objectstore/owner-marker.js';
import type { CheckedCluster, PurgeCluster } from '../purge-cluster.js';
import type { CatalogIdentity } from '../store/ownership-marker.js';
import { sleep } from '../../../shared/clock.js';
import { Condition } from '../../../shared/condition.js';
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { ALLOWED, type Knowledge } from '../../gate/history-knowledge.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import { catalogIdentity, lookAtMarker, type MarkerDeps } from './marker-evidence.js';

/** A rollback check serves the decisions of this time after its end. */
const RECENT_MS = 1_000;
/** The wall clock jumps when a VM snapshot is resumed. The monotonic clock does not. */
const CLOCK_JUMP_MS = 5_000;
const CLOCK_POLL_MS = 1_000;
/** Keeps the status of an idle cluster current. */
const LOOK_EVERY_MS = 60_000;
const LOOK_MS_MAX = 30_000;
const RETRY_MS = { min: 200, max: 5_000 };
/** Shorter outages only delay the purges. */
const LAPSED_AFTER_MS = 10_000;
/** A backup location that does not answer must not stop the uploads. */
const UPLOADS_WAIT_MS_MAX = 5_000;

export interface HistoryCheckDeps extends Omit<MarkerDeps, 'cluster'> {
  readonly summary: () => Pick<CatalogSummary, 'bucketId' | 'streams'>;
  readonly hasBackups: boolean;
  /** True already before {@link HistoryCheck.lead} is called. */
  readonly isLeader: () => boolean;
}

type Look = (signal: AbortSignal) => Promise<unknown>;

/** All times are monotonic. */
interface Term {
  readonly startMs: number;
  readonly leading: AbortSignal;
  readonly bucketDoubt: PurgeCluster['bucketDoubt'];
  /** The purger's listeners for a change of the pause. */
  readonly listeners: Set<(stream: undefined) => void>;
  isLookWanted?: boolean;
  ownsBucket?: boolean;
  /** The latest check that succeeded. `aheadMs`: the wall clock minus the monotonic one when it began. */
  success?: { readonly endMs: number; readonly aheadMs: number };
  /** The checks since then. `forMs`: from the beginning of the first to the end of the latest. */
  failure?: { readonly sinceMs: number; readonly forMs: number; readonly cause: string } | undefined;
}

/** What the handlers of calls need. */
export type RollbackCheck = Pick<
  HistoryCheck,
  'knowledge' | 'refresh' | 'isBlank' | 'isBucketConfirmed' | 'assertMarkerReadable'
>;

export class HistoryCheck {
  readonly #deps: HistoryCheckDeps;
  readonly #changed = new Condition();
  #term: Term | undefined;
  #isEstablished = false;

  constructor(deps: HistoryCheckDeps) {
    this.#deps = deps;
  }

  get knowledge(): Knowledge {
    const { clock, hasBackups, isLeader } = this.#deps;
    if (this.isBlank) return 'awaited';
    if (!isLeader()) return 'none';
    const nowMs = clock.monotonicMs();
    const { startMs = nowMs, success } = this.#term ?? {};
    if (success === undefined)
      return hasBackups && nowMs - startMs < UPLOADS_WAIT_MS_MAX ? 'awaited' : 'none';
    if (Math.abs(clock.wallMs() - nowMs - success.aheadMs) > CLOCK_JUMP_MS) return 'none';
    if (nowMs - success.endMs <= RECENT_MS) return 'recent';
    return this.#keepsFailing ? 'lapsed' : 'earlier';
  }

  /** Why the leader purges nothing. Undefined: its knowledge allows purges. */
  get obstacle(): string | undefined {
    if (ALLOWED[this.knowledge].schedule) return undefined;
    const cause = this.#term?.failure?.cause;
    return cause === undefined
      ? `the leader is still comparing its catalog with the bucket${this.#deps.hasBackups ? ' and the backups' : ''}`
      : `the leader cannot check whether its catalog is outdated: ${cause}`;
  }

  /** An empty catalog may have replaced a lost one. Only the bucket's marker shows that. */
  get isBlank(): boolean {
    if (this.#isEstablished) return false;
    const { bucketId, streams } = this.#deps.summary();
    this.#isEstablished = bucketId !== undefined || Object.values(streams).some((count) => count > 0);
    return !this.#isEstablished;
  }

  /** The leader has found its cluster's marker in this term. A copy of the bucket has it too, so the other voters must agree. */
  get isBucketConfirmed(): boolean {
    return this.#term?.ownsBucket === true && this.#term.bucketDoubt() === undefined;
  }

  /** For a create in a blank catalog, because its first stream admits the writers. Rejects with STORAGE_NOT_READY. */
  async assertMarkerReadable(maxMs: number, signal: AbortSignal): Promise<void> {
    const { clock, store } = this.#deps;
    const late = new Error('the bucket has not answered in time');
    try {
      const limit = { clock, limitMs: maxMs, error: () => late, signal };
      await withTimeLimit(limit, (limited) => readOwnerMarker(store, limited));
    } catch (cause) {
      if (signal.aborted || isUnrecoverable(cause)) throw cause;
      const text = `an empty catalog takes no stream until the bucket shows whether it has replaced a lost one: ${errorText(cause)}`;
      // A bucket that is only slow may answer the client's next try.
      throw new SextonError('STORAGE_NOT_READY', text, {
        cause,
        ...(cause === late && { retryAfterMs: RETRY_MS.min }),
      });
    }
  }

  /** On the leader, waits up to `maxMs` for a recent check, unless the checks keep failing. Never rejects. */
  async refresh(maxMs: number, signal: AbortSignal): Promise<Knowledge> {
    const { clock, isLeader } = this.#deps;
    let settled: Knowledge | undefined;
    const isSettled = (): boolean => {
      const { knowledge } = this;
      if (ALLOWED[knowledge].destroy || this.#keepsFailing || !isLeader()) settled = knowledge;
      return settled !== undefined;
    };
    if (this.#term !== undefined && !isSettled()) {
      this.#term.isLookWanted = true;
      this.#changed.notify();
    }
    await this.#changed.until(isSettled, { clock, maxMs, signal });
    // A check may cease to be recent between two readings of the clock.
    return settled ?? this.knowledge;
  }

  /** Resolves when the leader has found its cluster's marker in this term, or when the signal fires. */
  ownedBucket(leading: AbortSignal): Promise<void> {
    return this.#changed.until(() => this.#term?.ownsBucket === true, {
      clock: this.#deps.clock,
      signal: leading,
    });
  }

  /** Returns what the purger of this term needs. `done` resolves soon after the signal, and its rejection ends the process. */
  lead(
    cluster: PurgeCluster,
    lookAtBackups: (() => Promise<unknown>) | undefined,
    leading: AbortSignal,
  ): { readonly cluster: CheckedCluster; readonly identity: CatalogIdentity; readonly done: Promise<void> } {
    const term: Term = {
      startMs: this.#deps.clock.monotonicMs(),
      leading,
      bucketDoubt: () => cluster.bucketDoubt(),
      listeners: new Set(),
    };
    this.#term = term;
    leading.addEventListener('abort', () => {
      this.#term = undefined;
      this.#changed.notify();
    });
    const marker = { ...this.#deps, cluster };
    const look: Look = (signal) =>
      Promise.all([
        lookAtBackups && this.#within(signal, lookAtBackups, 'the backup location'),
        this.#within(signal, (limited) => lookAtMarker(marker, limited)),
      ]);
    const ownsBucket = (): void => {
      this.#isEstablished = true;
      term.ownsBucket = true;
      this.#changed.notify();
    };
    return {
      cluster: this.#checked(cluster, term),
      identity: { ...catalogIdentity(marker, leading), ownsBucket },
      done: this.#run(cluster, term, look),
    };
  }

  #checked(cluster: PurgeCluster, { leading, listeners }: Term): CheckedCluster {
    return {
      ...cluster,
      knowledge: () => this.knowledge,
      confirmHistory: () => this.refresh(Infinity, leading),
      historyObstacle: () => this.obstacle,
      onStreamChanged(listener) {
        const unsubscribe = cluster.onStreamChanged(listener);
        listeners.add(listener);
        return () => {
          listeners.delete(listener);
          unsubscribe();
        };
      },
    };
  }

  async #run(cluster: PurgeCluster, term: Term, look: Look): Promise<void> {
    const { clock } = this.#deps;
    const { leading: signal } = term;
    // A rollback check has work to do after a resume, and when the cluster gets its uid.
    let hasClusterChanged = false;
    const unsubscribe = cluster.onStreamChanged((stream) => {
      if (stream !== undefined) return;
      hasClusterChanged = true;
      this.#changed.notify();
    });
    const isWanted = (): boolean => hasClusterChanged || term.isLookWanted === true;
    while (!signal.aborted) {
      hasClusterChanged = false;
      await this.#look(term, look);
      if (term.failure !== undefined) {
        await sleep(clock, Math.min(RETRY_MS.max, RETRY_MS.min + term.failure.forMs), signal);
        continue;
      }
      const dueMs = clock.monotonicMs() + LOOK_EVERY_MS;
      do await this.#changed.until(isWanted, { clock, maxMs: CLOCK_POLL_MS, signal });
      while (!signal.aborted && !isWanted() && this.knowledge !== 'none' && clock.monotonicMs() < dueMs);
    }
    unsubscribe();
  }

  async #look(term: Term, look: Look): Promise<void> {
    const { clock, logger } = this.#deps;
    const startMs = clock.monotonicMs();
    const aheadMs = clock.wallMs() - startMs;
    let cause: string | undefined;
    try {
      await look(term.leading);
    } catch (error) {
      if (isUnrecoverable(error)) throw error;
      cause = errorText(error);
    }
    if (term.leading.aborted) return;
    const [wasScheduling, wasFailing] = [ALLOWED[this.knowledge].schedule, this.#keepsFailing];
    const endMs = clock.monotonicMs();
    const sinceMs = term.failure?.sinceMs ?? startMs;
    if (cause === undefined) term.success = { endMs, aheadMs };
    term.failure = cause === undefined ? undefined : { sinceMs, forMs: endMs - sinceMs, cause };
    term.isLookWanted = false;
    if (this.#keepsFailing && !wasFailing)
      logger.warn({ cause }, 'purges wait, because the leader cannot check whether its catalog is outdated');
    if (ALLOWED[this.knowledge].schedule !== wasScheduling)
      for (const listener of term.listeners) listener(undefined);
    this.#changed.notify();
  }

  get #keepsFailing(): boolean {
    return (this.#term?.failure?.forMs ?? 0) >= LAPSED_AFTER_MS;
  }

  #within<T>(
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
    asked = 'the bucket',
  ): Promise<T> {
    const error = () => new Error(`no answer within ${LOOK_MS_MAX / 1_000} s from ${asked}`);
    return withTimeLimit({ clock: this.#deps.clock, limitMs: LOOK_MS_MAX, error, signal }, work);
  }
}
