/**
 * P8: sweeps purged prefixes when they are due, and forgets streams after their last sweep. The lane runs one sweep at a
 * time, with one request at a time, so that a purge waits for at most one request of a sweep. A sweep that fails is deferred and
 * delays no other (P5).
 *
 * The due times are in the log (`sweep.nextTimeMs`) and in a queue of the catalog. Therefore a new leader continues where the
 * last one stopped, and memory does not grow with the number of purged streams. The end of a term loses only the counts of
 * failed attempts and the times until which streams were deferred.
 */
import { sweepTimeOf } from '../../catalog/purges/sweeps.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { abortable, onAbort } from '../../../shared/abort.js';
import { AssertionError, assertDefined } from '../../../shared/assert.js';
import { backoffMs } from '../../../shared/backoff.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import { WakeUp } from '../../../shared/condition.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { adoptCommand } from '../command-text.js';
import { mustAllWait, propose, type PurgeEnvironment } from '../environment.js';
import { cutText, PurgeStopped } from '../failure.js';
import type { RetryingSweep } from '../purge-status.js';
import type { StoreReadiness } from '../store/store-readiness.js';
import { NOTHING_FOUND, runSweep, type SweepFindings, type SweepOutcome } from './job.js';
import { SweepAttempt } from './sweep-attempt.js';

/** The wait while sweeps are not allowed, and after a failed scan. */
const LOOK_AGAIN_MS = 1_000;
/** The longest pause between two scans, so that a changed clock delays a sweep by a minute at most. */
const IDLE_SCAN_MS = MINUTE_MS;
/** Limit on deferred streams. Beyond it the oldest is dropped, and therefore retried early. */
const DEFERRED_MAX = 1_024;
const BACKOFF = { initialMs: 5_000, maxMs: 10 * MINUTE_MS };

interface DeferredSweep {
  /** Monotonic. */
  readonly untilMs: number;
  readonly failures: number;
  readonly findings: SweepFindings;
  /** The last failure, or undefined if the sweep was only stopped. */
  readonly failure: Omit<RetryingSweep, 'incarnation'> | undefined;
}

export class SweepLane {
  readonly #env: PurgeEnvironment;
  readonly #readiness: StoreReadiness;
  readonly #onUnrecoverable: (error: unknown) => void;
  readonly #wakeUp: WakeUp;
  readonly #deferred = new Map<Incarnation, DeferredSweep>();
  #attempt: SweepAttempt | undefined;
  /** Wall clock. Infinity = no time is known. */
  #nextDueMs = Infinity;

  /** `onUnrecoverable` must abort `env.leading`. */
  constructor(env: PurgeEnvironment, readiness: StoreReadiness, onUnrecoverable: (error: unknown) => void) {
    this.#env = env;
    this.#readiness = readiness;
    this.#onUnrecoverable = onUnrecoverable;
    this.#wakeUp = new WakeUp(env.clock);
  }

  /** Runs until `leading` aborts. Reports bugs to `onUnrecoverable`. */
  async run(): Promise<void> {
    const { cluster, leading } = this.#env;
    const unsubscribe = cluster.onStreamChanged((stream) => {
      this.#onStreamChanged(stream);
    });
    const forget = onAbort(leading, () => this.#attempt?.stop('leadership'));
    try {
      while (!leading.aborted) {
        await this.#wakeUp.wait(await this.#round(), leading);
      }
    } catch (error) {
      if (isUnrecoverable(error)) this.#onUnrecoverable(error);
      else if (!leading.aborted)
        this.#onUnrecoverable(
          new AssertionError(`the sweep lane failed: ${errorText(error)}`, { cause: error }),
        );
    } finally {
      forget();
      unsubscribe();
    }
  }

  /** Sweeps that failed under this leader. A new leader retries them at once. */
  get retrying(): readonly RetryingSweep[] {
    return Array.from(this.#deferred).flatMap(([incarnation, { failure }]) =>
      failure === undefined ? [] : [{ incarnation, ...failure }],
    );
  }

  isTrying(incarnation: Incarnation): boolean {
    return this.#attempt?.deletion.stream.incarnation === incarnation;
  }

  #onStreamChanged(stream: StreamRecord | undefined): void {
    if (stream === undefined) {
      if (mustAllWait(this.#env)) this.#attempt?.stop('paused');
      this.#wakeUp.notify();
      return;
    }
    if (stream.purge.paused && this.#attempt?.deletion.stream.incarnation === stream.incarnation)
      this.#attempt.stop('paused');
    if ((sweepTimeOf(stream) ?? Infinity) < this.#nextDueMs) this.#wakeUp.notify();
  }

  #mayWork(): boolean {
    const { leading } = this.#env;
    return !leading.aborted && this.#readiness.notReadyReason === undefined && !mustAllWait(this.#env);
  }

  /** Works on every due stream. Returns how long to wait then. */
  async #round(): Promise<number> {
    const { clock, cluster, leading, logger } = this.#env;
    this.#nextDueMs = Infinity;
    let againMs = IDLE_SCAN_MS;
    const iterator = cluster.pendingSweeps()[Symbol.asyncIterator]();
    try {
      for (;;) {
        if (!this.#mayWork()) return LOOK_AGAIN_MS;
        const next = await abortable(iterator.next(), leading);
        if (next.done === true) break;
        const stream = next.value;
        const dueMs = sweepTimeOf(stream);
        if (dueMs === undefined) continue;
        if (dueMs > clock.wallMs()) {
          this.#nextDueMs = dueMs; // The queue is ordered by due time.
          break;
        }
        if (stream.purge.paused) continue;
        const waitMs = (this.#deferred.get(stream.incarnation)?.untilMs ?? 0) - clock.monotonicMs();
        if (waitMs > 0) againMs = Math.min(againMs, waitMs);
        else if (!(await this.#work(stream))) againMs = Math.min(againMs, LOOK_AGAIN_MS);
      }
    } catch (error) {
      if (isUnrecoverable(error) || leading.aborted) throw error;
      logger.error(
        { event: 'sweep.failed', err: error },
        `scan for due sweeps failed, will retry: ${errorText(error)}`,
      );
      againMs = LOOK_AGAIN_MS;
    } finally {
      await iterator.return?.();
    }
    return Math.max(0, Math.min(againMs, this.#nextDueMs - clock.wallMs()));
  }

  /** Resolves to false if the stream is due again soon. */
  #work(stream: StreamRecord): Promise<boolean> {
    return stream.sweep.nextTimeMs === undefined ? this.#forget(stream) : this.#sweep(stream);
  }

  async #forget({ incarnation, tenant, name }: StreamRecord): Promise<boolean> {
    try {
      const result = await propose(this.#env, { kind: 'forgetStream', incarnation });
      if (result.ok) {
        this.#deferred.delete(incarnation);
        this.#env.logger.debug(
          { incarnation, tenant, stream: name },
          'stream forgotten after its last sweep',
        );
        return true;
      }
      this.#failed(incarnation, `forgetStream was refused: ${result.refusal.message}`, NOTHING_FOUND);
    } catch (error) {
      if (isUnrecoverable(error) || this.#env.leading.aborted) throw error;
      if (!(error instanceof PurgeStopped)) this.#failed(incarnation, errorText(error), NOTHING_FOUND);
    }
    return false;
  }

  async #sweep(stream: StreamRecord): Promise<boolean> {
    const { incarnation } = stream;
    const before = this.#deferred.get(incarnation);
    const attempt = new SweepAttempt(this.#env, stream);
    this.#attempt = attempt;
    try {
      const outcome = await runSweep(attempt, before?.findings ?? NOTHING_FOUND);
      if (attempt.deletion.span !== undefined) attempt.deletion.span.outcome = outcome.kind;
      switch (outcome.kind) {
        case 'recorded':
          this.#env.metrics.sweepFinished('recorded');
          this.#env.recreated.settled(incarnation);
          this.#deferred.delete(incarnation);
          return true;
        case 'recreated':
          if (!(await this.#noteKept(stream, outcome.findings))) return false;
          return await this.#recreated(stream, outcome);
        case 'stopped':
          this.#env.metrics.sweepFinished('stopped');
          this.#keep(incarnation, {
            untilMs: 0,
            failures: before?.failures ?? 0,
            findings: outcome.findings,
            failure: before?.failure,
          });
          return false;
        case 'failed':
          if (outcome.isKept) this.#env.recreated.held(stream, undefined, outcome.message);
          this.#env.metrics.sweepFinished(outcome.isKept ? 'reborn' : 'failed');
          this.#defer(incarnation, outcome.message, outcome.findings, outcome.isKept);
          if (outcome.isKept) await this.#noteKept(stream, outcome.findings);
          if (outcome.storeWide)
            this.#readiness.doubt('storage: a sweep met an error that concerns the whole bucket');
          return false;
      }
    } finally {
      this.#attempt = undefined;
      attempt.dispose();
    }
  }

  /** Makes the receipt say that objects remain. False: that has failed, and the sweep is repeated. */
  async #noteKept(stream: StreamRecord, findings: SweepFindings): Promise<boolean> {
    const { cluster, leading } = this.#env;
    const { tenant, name, incarnation } = stream;
    const isNoted = cluster.receiptOf(stream)?.mayRemain.includes('LATE_OBJECTS_KEPT') ?? true;
    if (isNoted) return true;
    try {
      const amendment = { deletedByNode: undefined, mayRemain: ['LATE_OBJECTS_KEPT'] } as const;
      const result = await propose(this.#env, {
        kind: 'amendReceipt',
        tenant,
        name,
        incarnation,
        ...amendment,
      });
      if (result.ok) return true;
      this.#failed(incarnation, `amendReceipt was refused: ${result.refusal.message}`, findings);
    } catch (error) {
      if (isUnrecoverable(error) || leading.aborted) throw error;
      this.#failed(incarnation, errorText(error), findings);
    }
    return false;
  }

  /** P12: deletes nothing below the prefix. False: the purged incarnation is checked again soon. */
  async #recreated(
    purged: StreamRecord,
    { createdMs, key, findings }: Extract<SweepOutcome, { kind: 'recreated' }>,
  ): Promise<boolean> {
    const { logger, metrics, recreated } = this.#env;
    const { incarnation, tenant, name, prefix } = purged;
    metrics.sweepFinished('reborn');
    const facts = { incarnation, tenant, stream: name, prefix, newLife: key };
    const adopted = await this.#adopt(purged);
    if (adopted === undefined) return false;
    if (typeof adopted === 'string') {
      logger.warn(
        { event: 'sweep.new_life', ...facts },
        `a purged stream was created again under the same prefix; nothing is deleted there, and ${adopted}`,
      );
      recreated.held(purged, createdMs, adopted);
      this.#defer(
        incarnation,
        `a new incarnation of the stream is below its prefix: ${adopted}`,
        findings,
        true,
      );
      return false;
    }
    logger.warn(
      { event: 'sweep.new_life', ...facts, adoptedAs: adopted },
      'a purged stream was created again under the same prefix, and has been adopted',
    );
    recreated.adopted(purged, createdMs, adopted);
    this.#deferred.delete(incarnation);
    return false;
  }

  /** The number of the adopted incarnation, or the reason why it is not in the catalog. Undefined: leadership may be over. */
  async #adopt(purged: StreamRecord): Promise<Incarnation | string | undefined> {
    const { tenant, name, prefix } = purged;
    if (this.#env.recreatedPolicy === 'alarm')
      return `it is not adopted, because of --reborn-streams alarm: run \`${adoptCommand(purged, this.#env.cluster.isNameInUse(purged))}\`, or delete the stream where it was created`;
    const adoption = { kind: 'adoptStream', tenant, name, prefix, labels: [] } as const;
    try {
      const result = await propose(this.#env, { ...adoption, state: 'ACTIVE', gracePeriodMs: 0 });
      if (!result.ok) return `it could not be adopted: ${result.refusal.message}`;
      return assertDefined(result.stream, 'an adoption without a stream').incarnation;
    } catch (error) {
      if (isUnrecoverable(error) || this.#env.leading.aborted) throw error;
      // P5: an exception here would end the round, and delay the sweeps after this one.
      return error instanceof PurgeStopped ? undefined : `it could not be adopted: ${errorText(error)}`;
    }
  }

  #failed(incarnation: Incarnation, message: string, findings: SweepFindings): void {
    this.#env.metrics.sweepFinished('failed');
    this.#defer(incarnation, message, findings);
  }

  #defer(incarnation: Incarnation, message: string, findings: SweepFindings, isKept = false): void {
    const { clock, logger, random } = this.#env;
    const failures = (this.#deferred.get(incarnation)?.failures ?? 0) + 1;
    const waitMs = backoffMs(BACKOFF, failures, random);
    logger.warn(
      { event: 'sweep.failed', incarnation, err: message, failures, waitMs },
      isKept
        ? 'a sweep did not delete the objects that it found, and will check them again'
        : 'sweep failed, will retry',
    );
    const failedTimeMs = Math.ceil(clock.wallMs());
    const nextTryTimeMs = Math.ceil(failedTimeMs + waitMs);
    const failure = { lastError: cutText(message), isKept, failedTimeMs, nextTryTimeMs };
    this.#keep(incarnation, { untilMs: clock.monotonicMs() + waitMs, failures, findings, failure });
  }

  #keep(incarnation: Incarnation, deferred: DeferredSweep): void {
    this.#deferred.delete(incarnation);
    this.#deferred.set(incarnation, deferred);
    keepNewest(this.#deferred, DEFERRED_MAX);
  }
}
