/**
 * The durable half of the driver: takes what each batch of effects wants written, in order, and writes as much of
 * it as has gathered with one synced batch. While one batch is on its way to the disk the next one
 * fills: that is the group commit, and it needs no timer.
 *
 * Order kept (raft/types.ts, `Effects`): batches are written in the order taken, and a batch's
 * `sendAfterPersist` leaves only once its batch and all before it are durable (thesis §3.8, S2).
 * A failed write is final: the node stops (S5).
 */
import { isBlank } from '../../raft/membership.js';
import type { Entry, HardState, LogIndex, Message, Term, Configuration } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Span } from '../../../shared/tracing.js';
import type { LogBatch, NodeStorage } from '../../storage/node-storage.js';
import type { NodeOptions } from '../api/options.js';
import type { EntryTraces } from './entry-traces.js';

export interface WriteJob {
  readonly hardState: HardState | undefined;
  readonly truncateFrom: LogIndex | undefined;
  readonly entries: readonly Entry[];
  readonly sendAfterPersist: readonly Message[];
}

export interface LogWriterDeps {
  readonly storage: Pick<NodeStorage, 'appendLog' | 'compactLog' | 'testWrite'>;
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
  /** The last entry of a finished batch. */
  readonly persisted: (index: LogIndex, term: Term) => void;
  readonly compacted: (upTo: LogIndex) => void;
  readonly observeSync: (durationMs: number) => void;
  /** Undefined: tracing is off. */
  readonly traces?: EntryTraces | undefined;
  readonly fatal: (error: unknown) => void;
}

/** Joins the writes of several batches into what the disk must end up with. */
export function mergeJobs(jobs: readonly WriteJob[]): LogBatch {
  let hardState: HardState | undefined;
  let truncateFrom: LogIndex | undefined;
  let entries: Entry[] = [];
  for (const job of jobs) {
    hardState = job.hardState ?? hardState;
    if (job.truncateFrom !== undefined) {
      const from = job.truncateFrom;
      truncateFrom = truncateFrom === undefined ? from : Math.min(truncateFrom, from);
      const last = entries[entries.length - 1];
      if (last !== undefined && last.index >= from) {
        entries = entries.filter((entry) => entry.index < from);
      }
    }
    for (const entry of job.entries) entries.push(entry);
  }
  return { hardState, truncateFrom, entries };
}

interface Unwritten {
  readonly index: LogIndex;
  readonly enqueuedAtMs: number;
}

export class LogWriter {
  readonly #deps: LogWriterDeps;
  #queue: (WriteJob & { readonly spans?: readonly Span[] })[] = [];
  #compactUpTo: LogIndex = 0;
  #running = false;
  #stopped = false;
  #startedAtMs: number | undefined;
  #wroteAtMs: number;
  #latestMs = 0;
  #previousMs = 0;
  #isTestDue = false;
  /** The first entry of the queue, and of the batch in flight. */
  #firstQueued: Unwritten | undefined;
  #firstInFlight: Unwritten | undefined;
  #idle: PromiseWithResolvers<void>[] = [];

  constructor(deps: LogWriterDeps) {
    this.#deps = deps;
    this.#wroteAtMs = deps.clock.monotonicMs();
  }

  enqueue(job: WriteJob): void {
    const first = job.entries[0];
    if (first !== undefined)
      this.#firstQueued ??= { index: first.index, enqueuedAtMs: this.#deps.clock.monotonicMs() };
    const spans = this.#deps.traces?.startAppends(job.entries);
    this.#queue.push(spans === undefined ? job : { ...job, spans });
    this.#kick();
  }

  /** Drops the log up to here between two batches: the log has one writer. */
  requestCompaction(upTo: LogIndex): void {
    this.#compactUpTo = Math.max(this.#compactUpTo, upTo);
    this.#kick();
  }

  /** Measures the disk with a write that changes nothing. */
  requestTest(): void {
    this.#isTestDue = true;
    this.#kick();
  }

  /** How long the write or compaction in flight has taken, or 0. */
  get inFlightMs(): number {
    return this.#startedAtMs === undefined ? 0 : this.#deps.clock.monotonicMs() - this.#startedAtMs;
  }

  /** How long the latest finished write took. */
  get latestMs(): number {
    return this.#latestMs;
  }

  /** How long a write takes at present. One slow write counts only while it lasts: the process may merely have been paused. */
  get writeMs(): number {
    return Math.max(this.inFlightMs, Math.min(this.#latestMs, this.#previousMs));
  }

  /** The time since the latest write, or 0 while there is work. */
  get idleMs(): number {
    return this.#running ? 0 : this.#deps.clock.monotonicMs() - this.#wroteAtMs;
  }

  /** The entry that has waited longest for the disk. */
  get oldestUnwritten(): { readonly index: LogIndex; readonly waitedMs: number } | undefined {
    const oldest = this.#firstInFlight ?? this.#firstQueued;
    return oldest && { index: oldest.index, waitedMs: this.#deps.clock.monotonicMs() - oldest.enqueuedAtMs };
  }

  /** Resolves once everything enqueued so far is durable. */
  idle(): Promise<void> {
    if (!this.#running && this.#queue.length === 0) return Promise.resolve();
    const waiter = Promise.withResolvers<void>();
    this.#idle.push(waiter);
    return waiter.promise;
  }

  /** Finishes the batch in flight, writes nothing more. */
  async stop(): Promise<void> {
    await this.idle();
    this.#stopped = true;
  }

  #kick(): void {
    if (this.#running || this.#stopped) return;
    this.#running = true;
    this.#run().catch((error: unknown) => {
      // Stays `running`: nothing may be written after a failed write (S5).
      this.#stopped = true;
      for (const waiter of this.#idle) waiter.reject(error);
      this.#idle = [];
      this.#deps.fatal(error);
    });
  }

  async #run(): Promise<void> {
    for (;;) {
      if (this.#queue.length > 0) await this.#writeBatch();
      else if (this.#compactUpTo > 0) await this.#compact();
      else if (this.#isTestDue) await this.#test();
      else break;
    }
    this.#running = false;
    const waiters = this.#idle;
    this.#idle = [];
    for (const waiter of waiters) waiter.resolve();
  }

  async #writeBatch(): Promise<void> {
    const jobs = this.#queue;
    this.#queue = [];
    this.#firstInFlight = this.#firstQueued;
    this.#firstQueued = undefined;
    const batch = mergeJobs(jobs);
    const last = batch.entries[batch.entries.length - 1];
    if (batch.hardState !== undefined || batch.truncateFrom !== undefined || last !== undefined) {
      this.#startedAtMs = this.#deps.clock.monotonicMs();
      await this.#deps.storage.appendLog(batch);
      this.#written();
    }
    this.#firstInFlight = undefined;
    for (const job of jobs) this.#deps.send(job.sendAfterPersist);
    for (const job of jobs) job.spans?.forEach((span) => span.end());
    if (last !== undefined) this.#deps.persisted(last.index, last.term);
  }

  async #test(): Promise<void> {
    this.#isTestDue = false;
    this.#startedAtMs = this.#deps.clock.monotonicMs();
    await this.#deps.storage.testWrite();
    this.#written();
  }

  #written(): void {
    this.#previousMs = this.#latestMs;
    this.#latestMs = this.inFlightMs;
    this.#startedAtMs = undefined;
    this.#wroteAtMs = this.#deps.clock.monotonicMs();
    this.#deps.observeSync(this.#latestMs);
  }

  async #compact(): Promise<void> {
    const upTo = this.#compactUpTo;
    this.#compactUpTo = 0;
    this.#startedAtMs = this.#deps.clock.monotonicMs();
    await this.#deps.storage.compactLog(upTo);
    this.#startedAtMs = undefined;
    this.#deps.compacted(upTo);
  }
}

export interface LogExtent {
  readonly options: Pick<NodeOptions, 'keepEntries' | 'snapshotEntries'>;
  readonly startIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** The end of a snapshot that is being sent, or was just installed. Its follower needs the log entries after it. */
  readonly pinnedIndex: LogIndex | undefined;
  readonly configurationAt: (index: LogIndex) => Configuration;
}

/**
 * Decides where the log is cut. It is cut in large steps, and keeps its last entries for followers that are only a little
 * behind.
 *
 * Returns undefined if there is nothing to cut yet.
 */
export function compactionPoint(log: LogExtent): LogIndex | undefined {
  const { keepEntries, snapshotEntries } = log.options;
  if (log.appliedIndex - log.startIndex <= keepEntries + snapshotEntries) return undefined;
  const upTo = Math.min(log.appliedIndex - keepEntries, log.pinnedIndex ?? log.appliedIndex);
  if (upTo <= log.startIndex) return undefined;
  // The first configuration is not an entry. A member that has joined later knows no configuration before the entry that added
  // it. A log without entries and without a configuration would look damaged.
  return isBlank(log.configurationAt(upTo)) ? undefined : upTo;
}

/** The latest samples of one duration, for the percentiles that status shows. */
export class LatencyWindow {
  readonly #samples: Float64Array;
  #count = 0;

  constructor(size = 1_024) {
    this.#samples = new Float64Array(size);
  }

  add(durationMs: number): void {
    this.#samples[this.#count % this.#samples.length] = durationMs;
    this.#count++;
  }

  /** `quantile` in [0, 1]; undefined when there is no sample. */
  quantile(quantile: number): number | undefined {
    const held = this.#samples.slice(0, Math.min(this.#count, this.#samples.length)).sort();
    if (held.length === 0) return undefined;
    return held[Math.min(held.length - 1, Math.floor(quantile * held.length))];
  }
}
