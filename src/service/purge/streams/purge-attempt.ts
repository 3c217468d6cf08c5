/**
 * One attempt at the purge of one stream: the deletion below its prefix, and the progress that it commits to the log.
 * `purge-job.ts` has the sequence of steps.
 */
import type { BlockedReason, RecordPurgeProgress, StreamRecord } from '../../catalog/types.js';
import { propose, type PurgeEnvironment } from '../environment.js';
import { cutText, PurgeStopped, type StopReason } from '../failure.js';
import { PrefixDeletion, type DeletionPolicy } from '../pass/prefix-deletion.js';
import type { ActivePurge } from '../purge-status.js';
import { isUnrecoverable } from '../../../shared/fatal.js';

/** So many streams may each use the whole limit on requests. More streams share that amount, which bounds their pages in memory. */
const STREAMS_AT_FULL_SPEED = 4;

type ProgressChange =
  | { readonly phase: 'RUNNING' }
  | {
      readonly phase: 'RETRYING' | 'BLOCKED';
      readonly blockedReason: BlockedReason;
      readonly lastError: string;
      readonly nextAttemptTimeMs: number;
    };

export class PurgeAttempt implements DeletionPolicy {
  readonly kind = 'purge';
  readonly deletion: PrefixDeletion;
  readonly #busySlots: () => number;
  #committing: Promise<void> | undefined;
  #commitError: { readonly error: unknown } | undefined;

  /**
   * `isFirst`: no attempt came before this one. An earlier one may have deleted objects without committing their number.
   * `busySlots`: the number of streams that are being purged, including this one.
   */
  constructor(env: PurgeEnvironment, stream: StreamRecord, isFirst: boolean, busySlots: () => number) {
    this.#busySlots = busySlots;
    this.deletion = new PrefixDeletion(env, stream, this);
    this.deletion.progress.isExact = stream.purge.emptied?.countsExact ?? isFirst;
  }

  stop(because: StopReason): void {
    this.deletion.stop(because);
  }

  /** The stream owns its prefix until it is PURGED (C1). */
  ownsPrefix(): boolean {
    return true;
  }

  assertFenced(): void {
    // The prefix is owned, so the expiry of a request does not matter yet.
  }

  /** Nothing to do: `markPurged` commits the fence after the last request. */
  coverRequests(): Promise<void> {
    return Promise.resolve();
  }

  /** One more than its share of the limit, so that the next request is ready when a slot frees. */
  maxParallelRequests(): number {
    const share = Math.min(1, STREAMS_AT_FULL_SPEED / this.#busySlots());
    return Math.ceil(this.deletion.env.requests.throttle.limit * share) + 1;
  }

  /** Commits the totals when a commit is due. Never waits for the commit. */
  progressed(): void {
    const { progress, stopSignal, stream } = this.deletion;
    // It would void the confirmations on which this attempt relies.
    if (stream.purge.emptied !== undefined) return;
    if (!progress.commitIsDue || this.#committing !== undefined || stopSignal.aborted) return;
    this.#committing = this.record({ phase: 'RUNNING' })
      .then(() => undefined)
      .catch((error: unknown) => {
        this.#commitError = { error };
        this.stop('leadership');
      })
      .finally(() => {
        this.#committing = undefined;
      });
  }

  sawWritten(): void {
    // A purge deletes everything below its prefix, whenever it was written.
  }

  /** Commits the totals with a phase. True: applied. False: the catalog refused, because the stream has changed. */
  async record(change: ProgressChange): Promise<boolean> {
    const { env, stream, progress } = this.deletion;
    const { totals, removals } = progress;
    const running = change.phase === 'RUNNING';
    const command: RecordPurgeProgress = {
      kind: 'recordPurgeProgress',
      incarnation: stream.incarnation,
      phase: change.phase,
      ...totals,
      blockedReason: running ? 'NONE' : change.blockedReason,
      attempts: stream.purge.attempts + (running ? 0 : 1),
      lastError: running ? undefined : cutText(change.lastError),
      nextAttemptTimeMs: running ? undefined : change.nextAttemptTimeMs,
    };
    const result = await propose(env, command);
    if (result.ok) {
      progress.committed(removals);
    } else {
      const { reason, message } = result.refusal;
      env.logger.warn({ incarnation: command.incarnation, reason }, `purge progress refused: ${message}`);
    }
    return result.ok;
  }

  /**
   * Waits for a commit in flight, so that commits reach the log in the order of their totals. Rethrows the error of a
   * background commit, whatever else ended the attempt, so that no error is lost.
   */
  async commitsSettled(): Promise<void> {
    while (this.#committing !== undefined) await this.#committing;
    if (this.#commitError === undefined) return;
    const { error } = this.#commitError;
    this.#commitError = undefined;
    if (isUnrecoverable(error) || !(error instanceof PurgeStopped)) throw error;
  }

  dispose(): void {
    this.deletion.dispose();
  }

  describe(): ActivePurge {
    const { stream, step, progress, estimate } = this.deletion;
    return {
      incarnation: stream.incarnation,
      step,
      ...progress.totals,
      objectsPerSecond: progress.objectsPerSecond(),
      bytesPerSecond: progress.bytesPerSecond(),
      estimate: estimate.current(),
    };
  }
}
