/**
 * One sweep of a purged prefix (P8). It deletes by the same rules as a purge, with two additions. Before each delete, the
 * prefix must not belong to another stream. And because a caller-chosen prefix may be reassigned by now, the sweep raises a
 * fence in the log before its first delete and keeps the fence ahead of every request (P11): the catalog refuses a new owner
 * of the prefix until the last request has died.
 *
 * It commits no progress: `recordSweep` reports the findings at the end.
 */
import { TIME_MS_MAX } from '../../catalog/limits.js';
import { purgeEndOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { DELETE_EXPIRY_MS } from '../../objectstore/limits.js';
import { laterOf } from '../../../shared/absent.js';
import { propose, storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { PurgeFailure, PurgeStopped, type StopReason } from '../failure.js';
import { PrefixDeletion, type DeletionPolicy } from '../pass/prefix-deletion.js';
import { fenceMs } from '../pass/reuse-fence.js';

/** How far a fence is raised beyond the need of the next request. A sweep therefore needs one log entry in this time. */
const FENCE_SPAN_MS = 120_000;

export class SweepAttempt implements DeletionPolicy {
  readonly kind = 'sweep';
  readonly deletion: PrefixDeletion;
  /** By the store's clock. Undefined: nothing was found. */
  newestWriteMs: number | undefined;
  #raising: Promise<void> | undefined;

  constructor(env: PurgeEnvironment, stream: StreamRecord) {
    this.deletion = new PrefixDeletion(env, stream, this);
  }

  stop(because: StopReason): void {
    this.deletion.stop(because);
  }

  /** The number of objects, versions, markers and uploads that this sweep deleted. */
  get objectsFound(): number {
    return this.deletion.progress.removalsThisTry;
  }

  get bytesFound(): number {
    return this.deletion.progress.totals.bytesDeleted - this.deletion.stream.purge.bytesDeleted;
  }

  /**
   * Whether the counts are complete. An earlier attempt that deleted something has raised the fence beyond the time of this sweep,
   * and its leader may have taken its counts with it.
   */
  get countsExact(): boolean {
    const { progress, stream } = this.deletion;
    return progress.isExact && purgeEndOf(stream).reusableAfterMs <= (stream.sweep.nextTimeMs ?? 0);
  }

  /** This sweep is the due one, and the prefix has not been reassigned. */
  ownsPrefix(record: StreamRecord): boolean {
    const { env, stream } = this.deletion;
    return record.sweep.nextTimeMs === stream.sweep.nextTimeMs && env.cluster.maySweep(record);
  }

  assertFenced(requestDiesMs: number): void {
    const { env, stream } = this.deletion;
    const fencedUntilMs = env.cluster.stream(stream.incarnation)?.reusableAfterMs ?? 0;
    if (this.#fenceFor(requestDiesMs) > fencedUntilMs)
      throw new PurgeFailure('retrying', 'the delete could arrive after the prefix is free for reuse');
  }

  /** Extends the fence beyond the expiry of the next delete (P11). Throws PurgeStopped when the prefix has been reassigned. */
  async coverRequests(): Promise<void> {
    const { env, stream } = this.deletion;
    const neededMs = this.#fenceFor(env.clock.wallMs() + DELETE_EXPIRY_MS);
    const record = env.cluster.stream(stream.incarnation);
    if (record?.reusableAfterMs !== undefined && record.reusableAfterMs >= neededMs) return;
    this.#raising ??= this.#raise(Math.min(neededMs + FENCE_SPAN_MS, TIME_MS_MAX)).finally(() => {
      this.#raising = undefined;
    });
    await this.#raising;
  }

  /** A sweep is not urgent, and must not delay purges. */
  maxParallelRequests(): number {
    return 1;
  }

  progressed(): void {
    // `recordSweep` reports it once, at the end.
  }

  sawWritten(writtenMs: number): void {
    this.newestWriteMs = laterOf(this.newestWriteMs, writtenMs);
  }

  dispose(): void {
    this.deletion.dispose();
  }

  async #raise(reusableAfterMs: number): Promise<void> {
    const { env, stream } = this.deletion;
    const { incarnation } = stream;
    const result = await propose(env, { kind: 'beginSweep', incarnation, reusableAfterMs });
    if (result.ok) return;
    const { reason, message } = result.refusal;
    env.logger.info({ incarnation, reason }, `sweep not begun: ${message}`);
    throw new PurgeStopped('gone');
  }

  #fenceFor(requestDiesMs: number): number {
    const { env } = this.deletion;
    return fenceMs(requestDiesMs, storeOffsetMs(env), env.options.clockMarginMs);
  }
}
