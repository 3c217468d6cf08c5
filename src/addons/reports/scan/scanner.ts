/**
 * The scans of one leader. It reads the stored state, scans when a scan is due or requested, and stores what it finds.
 * The state in memory is what counts: if the bucket cannot keep it, scans continue, and the status says so.
 *
 * A scan only reads the bucket and the catalog. Even a bug in it therefore fails the scan, and never the member.
 */
import { SCAN_PREFIX } from '../../../service/objectstore/reserved-keys.js';
import { isStoreError } from '../../../service/objectstore/object-store.js';
import { abortable } from '../../../shared/abort.js';
import { backoffMs } from '../../../shared/backoff.js';
import { delay } from '../../../shared/clock.js';
import { WakeUp } from '../../../shared/condition.js';
import { errorText } from '../../../shared/error-text.js';
import { FatalError } from '../../../shared/fatal.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import type { Verdict } from '../../../shared/vocabulary/verdict.js';
import { scanAlarms, type ScanAlarm } from './alarms.js';
import { isBucketMarked, ScanArchive } from './archive.js';
import type { Amount } from './history.js';
import type { ScanDeps, ScanLimits, ScanSettings } from './options.js';
import { ReportView } from './report-view.js';
import type {
  ScannedStream,
  ScanProgress,
  ScanReport,
  Scans,
  ScanStatus,
  ScanTotals,
  StreamId,
} from './report.js';
import { scanBucket } from './scan-bucket.js';
import { allFailures, NO_STATE, type ScanState } from './state.js';
import { noResults, storedIn } from './tally.js';

/** How often to try a read or write of the state that fails for a temporary reason. */
const STORE_TRIES_MAX = 4;
const STORE_BACKOFF = { initialMs: 500, maxMs: 5_000 };
/** Without the stored state, a leader does not know the alarms. It tries again this often. */
const RELOAD_MS = MINUTE_MS;
const REASON_LENGTH_MAX = 1_000;
/** A scan that always fails at its end costs as much as a complete one. The wait therefore grows quickly. */
const RETRY_INITIAL_MS = 10 * MINUTE_MS;
const RETRY_FACTOR = 4;
/** A scan that takes longer than its period is followed by a pause of this part of the period. */
const PAUSE_PART = 0.1;
/** The adoptions of one command follow each other closely, and one scan should see them all. */
const AFTER_ADOPTION_MS = 5 * SECOND_MS;

export class Scanner implements Scans {
  /** Resolves after the signal has fired. Rejects only with an error that must end the process. */
  readonly done: Promise<void>;
  readonly #deps: ScanDeps;
  readonly #archive: ScanArchive;
  readonly #wakeUp: WakeUp;
  readonly #termStartMs: number;
  #loading: Promise<void> | undefined;
  #state = NO_STATE;
  #view = new ReportView();
  /** The view for which the catalog was searched for earlier holds and adoptions. */
  #searchedView: ReportView | undefined;
  #isLoading = true;
  /** The number that was promised to a caller of {@link scanNow}. */
  #requestedNumber: number | undefined;
  #running: ScanProgress | undefined;
  /** Monotonic clock. */
  #dueMs = Infinity;
  #storeFailure: { readonly problem: string; readonly text: string } | undefined;

  constructor(deps: ScanDeps) {
    this.#deps = { ...deps, limits: limitsWithin(deps.limits, deps.settings) };
    this.#archive = new ScanArchive(this.#deps);
    this.#wakeUp = new WakeUp(deps.clock);
    this.#termStartMs = deps.clock.monotonicMs();
    this.done = this.#run()
      .catch((error: unknown) => {
        if (!deps.signal.aborted || error instanceof FatalError) throw error;
      })
      .finally(() => this.#view.close());
  }

  status(): ScanStatus {
    const { clock, settings } = this.#deps;
    const waitMs = this.#waitMs();
    // One change of the leader is normal, and a caller who waits for the scan asks again.
    const failures = this.#state.unfinished?.count === 1 ? this.#state.failures : allFailures(this.#state);
    return {
      everyMs: settings.everyMs,
      isLoading: this.#isLoading,
      running: this.#running,
      nextMs:
        this.#running !== undefined || waitMs === Infinity ? undefined : Math.round(clock.wallMs() + waitMs),
      failures: failures?.count ?? 0,
      lastFailure: failures?.reason,
      storeProblem: this.#storeFailure?.text,
    };
  }

  report(): ScanReport | undefined {
    return this.#view.report;
  }

  stream(id: StreamId): ScannedStream | undefined {
    return this.#view.stream(id);
  }

  stateOf(stream: ScannedStream): ReturnType<Scans['stateOf']> {
    return this.#view.stateOf(stream);
  }

  willFree(id: StreamId): Amount | undefined {
    return this.#view.willFree(id);
  }

  async scanNow(): Promise<number> {
    // The number must be above that of the stored report. Nothing is loaded between this promise and its scan.
    if (this.#running === undefined) await abortable(this.#loadIfNeeded(), this.#deps.signal);
    this.#requestedNumber ??= this.#nextNumber();
    this.#wakeUp.notify();
    return this.#requestedNumber;
  }

  /** The end of the last complete scan. */
  get completeMs(): number | undefined {
    return this.#state.completeMs;
  }

  keptStreams(...verdicts: Verdict[]): readonly ScannedStream[] {
    return this.#view.keptStreams(verdicts);
  }

  alarms(): readonly ScanAlarm[] {
    const { everyMs } = this.#deps.settings;
    const state = { ...this.#state, failures: allFailures(this.#state) };
    const damaged = this.keptStreams('DAMAGE');
    return scanAlarms({
      state,
      damaged,
      damagedAndHeld: damaged.filter((stream) => this.#view.isHeld(stream)),
      incomplete: this.keptStreams('INCOMPLETE'),
      everyMs,
      ...this.#times(),
    });
  }

  async #run(): Promise<void> {
    const { signal } = this.#deps;
    await this.#loadIfNeeded();
    while (!signal.aborted) {
      // A request may have begun to load.
      if (this.#loading !== undefined) await this.#loading;
      const waitMs = this.#waitMs();
      if (waitMs === 0) {
        await this.#scan();
        continue;
      }
      if (this.#searchedView !== this.#view) {
        await this.#findEarlierChanges();
        continue;
      }
      await this.#wakeUp.wait(this.#archive.isLoaded ? waitMs : Math.min(waitMs, RELOAD_MS), signal);
      await this.#loadIfNeeded();
    }
  }

  async #findEarlierChanges(): Promise<void> {
    const { settings, logger, signal } = this.#deps;
    const view = (this.#searchedView = this.#view);
    if (settings.everyMs === undefined) return;
    try {
      await view.findEarlierChanges(this.#deps);
    } catch (error) {
      if (signal.aborted || error instanceof FatalError) throw error;
      logger.warn(
        { cause: errorText(error) },
        'cannot list the streams; new holds and adoptions wait for the next scan',
      );
    }
    if (view.isOutdated) this.#plan();
  }

  #loadIfNeeded(): Promise<void> {
    if (!this.#archive.isLoaded && this.#requestedNumber === undefined)
      this.#loading ??= this.#load().finally(() => (this.#loading = undefined));
    return this.#loading ?? Promise.resolve();
  }

  async #load(): Promise<void> {
    const stored = await this.#useStore('earlier results cannot be read from', () => this.#archive.load());
    if (stored !== undefined) {
      const isOfThisCatalog = stored.checkpoint?.clusterUid === this.#deps.clusterUid();
      const checkpoint = isOfThisCatalog ? stored.checkpoint : undefined;
      const hasScanned = this.#state.report !== undefined;
      if (stored.report !== undefined || !hasScanned) await this.#adopt({ ...stored, checkpoint });
      // A scan that ran before the state could be read has no history, and is repeated.
      if (stored.report !== undefined && hasScanned) this.#requestedNumber = this.#nextNumber();
    }
    if (stored !== undefined || this.#isLoading) this.#plan();
    this.#isLoading = false;
  }

  #nextNumber(): number {
    return (this.#running?.number ?? this.#state.report?.number ?? 0) + 1;
  }

  async #scan(): Promise<void> {
    const deps = this.#deps;
    const { logger, metrics, signal } = deps;
    // Whoever asks for a scan has changed something, perhaps before the checkpoint.
    if (this.#requestedNumber !== undefined) this.#state = { ...this.#state, checkpoint: undefined };
    const { report: last, checkpoint } = this.#state;
    const from =
      checkpoint ?? noResults(Math.max(this.#requestedNumber ?? 0, this.#nextNumber()), deps.clock.wallMs());
    this.#requestedNumber = undefined;
    const { number, startMs } = from;
    const progressed = (totals: ScanTotals): void => {
      const done = { streamsDone: totals.streams, objectsListed: storedIn(totals).objects };
      this.#running = { number, startMs, ...done, objectsExpected: last?.objectsListed };
    };
    progressed(from.totals);
    logger.info({ event: 'scan.begun', number, isResumed: checkpoint !== undefined }, 'scanning the bucket');
    try {
      await isBucketMarked(deps);
      const unfinished = { count: (this.#state.unfinished?.count ?? 0) + 1, lastMs: deps.clock.wallMs() };
      await this.#save({ ...this.#state, unfinished });
      const { cluster } = deps;
      const catalog = { ...deps.catalog, stream: (incarnation: number) => cluster.stream(incarnation) };
      const report = await scanBucket({ ...deps, catalog, clusterId: cluster.clusterId }, last, from, {
        progressed,
        reached: async (reached) => {
          this.#state = {
            ...this.#state,
            unfinished: undefined,
            checkpoint: { ...reached, clusterUid: deps.clusterUid() },
          };
          await this.#save();
        },
      });
      await this.#finish(report);
    } catch (error) {
      if (signal.aborted || error instanceof FatalError) throw error;
      const cause = errorText(error);
      this.#state = { ...this.#state, unfinished: undefined, failures: this.#oneMoreFailure(cause) };
      metrics.scanEnded('failed');
      logger.warn({ event: 'scan.failed', number, cause }, 'a scan of the bucket failed');
    }
    this.#running = undefined;
    this.#plan();
    if (await this.#save())
      await this.#useStore('old results cannot be removed from', () => this.#archive.removeOldFiles());
  }

  async #finish(report: ScanReport): Promise<void> {
    const { logger, metrics } = this.#deps;
    const { number, incompleteReason: cause, objectsListed, requestsMade, manifestsRead, totals } = report;
    const outcome =
      cause === undefined
        ? { completeMs: report.endMs, failures: undefined }
        : { completeMs: this.#state.completeMs, failures: this.#oneMoreFailure(cause) };
    await this.#adopt({ report, checkpoint: undefined, unfinished: undefined, ...outcome });
    metrics.scanEnded(cause === undefined ? 'complete' : 'incomplete');
    const { streams, damagedStreams, residuePrefixes } = totals;
    const counts = {
      number,
      objectsListed,
      requestsMade,
      manifestsRead,
      streams,
      damagedStreams,
      residuePrefixes,
    };
    if (cause === undefined)
      logger.info({ event: 'scan.finished', ...counts }, 'the scan of the bucket has finished');
    else logger.warn({ event: 'scan.failed', ...counts, cause }, 'a scan of the bucket is incomplete');
  }

  /** Readers see the old state until the new one is ready. */
  async #adopt(state: ScanState): Promise<void> {
    const view = new ReportView(state.report);
    await view.follow(this.#deps, () => {
      // A new view is planned for when it is ready.
      if (view !== this.#view) return;
      this.#plan();
      this.#wakeUp.notify();
    });
    this.#view.close();
    this.#view = view;
    this.#state = state;
  }

  #oneMoreFailure(reason: string): ScanState['failures'] {
    const count = (allFailures(this.#state)?.count ?? 0) + 1;
    return { count, lastMs: this.#deps.clock.wallMs(), reason: reason.slice(0, REASON_LENGTH_MAX) };
  }

  #waitMs(): number {
    return this.#requestedNumber === undefined
      ? Math.max(0, this.#dueMs - this.#deps.clock.monotonicMs())
      : 0;
  }

  #plan(): void {
    const { clock, settings } = this.#deps;
    const regularMs = untilNextScanMs(this.#state, this.#deps, this.#times());
    // A scan that has failed or was interrupted keeps its own wait.
    const isEarly =
      this.#view.isOutdated &&
      settings.everyMs !== undefined &&
      (allFailures(this.#state) ?? this.#state.checkpoint) === undefined;
    this.#dueMs = clock.monotonicMs() + (isEarly ? Math.min(regularMs, AFTER_ADOPTION_MS) : regularMs);
  }

  #times(): { readonly nowMs: number; readonly ledForMs: number } {
    const { clock } = this.#deps;
    return { nowMs: clock.wallMs(), ledForMs: clock.monotonicMs() - this.#termStartMs };
  }

  /** Returns whether the bucket has the state now. */
  async #save(state = this.#state): Promise<boolean> {
    if (!this.#archive.isLoaded) return false;
    const problem = 'results are only in the memory of the leader, because they cannot be written to';
    return (await this.#useStore(problem, () => this.#archive.save(state).then(() => true))) ?? false;
  }

  /** Returns undefined if the work failed. The status and the log then report the failure. */
  async #useStore<T>(problem: string, work: () => Promise<T>): Promise<T | undefined> {
    const { clock, random, logger, signal } = this.#deps;
    for (let tries = 1; ; tries++) {
      try {
        const result = await work();
        this.#storeFailure = undefined;
        return result;
      } catch (error) {
        if (signal.aborted || error instanceof FatalError) throw error;
        if (!isStoreError(error, 'TRANSIENT', 'THROTTLED') || tries === STORE_TRIES_MAX) {
          const message = `${problem} ${SCAN_PREFIX}`;
          const cause = errorText(error);
          if (this.#storeFailure?.problem !== problem)
            logger.warn({ event: 'scan.store_failed', cause }, message);
          this.#storeFailure = { problem, text: `${message}: ${cause}` };
          return undefined;
        }
      }
      await delay(clock, backoffMs(STORE_BACKOFF, tries, random), signal);
    }
  }
}

/** No wait is longer than the period. */
function limitsWithin(limits: ScanLimits, { everyMs = Infinity }: ScanSettings): ScanLimits {
  return {
    ...limits,
    startDelayMs: Math.min(limits.startDelayMs, everyMs),
    resumeDelayMs: Math.min(limits.resumeDelayMs, everyMs),
    checkpointEveryMs: Math.min(limits.checkpointEveryMs, everyMs),
  };
}

/**
 * When the next scan is due. The stored state decides, so the rhythm survives a change of the leader.
 * Infinity: no scan is planned. `ledForMs`: the age of the term.
 */
function untilNextScanMs(
  state: ScanState,
  { settings: { everyMs }, limits }: { readonly settings: ScanSettings; readonly limits: ScanLimits },
  { nowMs, ledForMs }: { readonly nowMs: number; readonly ledForMs: number },
): number {
  const { report, checkpoint } = state;
  const failures = allFailures(state);
  const settlingMs = (checkpoint === undefined ? limits.startDelayMs : limits.resumeDelayMs) - ledForMs;
  if (everyMs === undefined)
    return checkpoint === undefined || failures !== undefined ? Infinity : Math.max(0, settlingMs);
  let dueMs = nowMs;
  if (failures !== undefined)
    dueMs = failures.lastMs + Math.min(everyMs, RETRY_INITIAL_MS * RETRY_FACTOR ** (failures.count - 1));
  else if (checkpoint === undefined && report !== undefined)
    dueMs = Math.max(report.startMs + everyMs, report.endMs + PAUSE_PART * everyMs);
  // A time in the future comes from a wrong clock, and must not hold back scans.
  return Math.max(0, settlingMs, Math.min(everyMs, dueMs - nowMs));
}
