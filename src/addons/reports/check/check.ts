/** The check on request: several streams or all of them, a few at a time, with progress and a summary. It only reads. */
import { setMaxListeners } from 'node:events';
import { inOrder } from '../../../service/audit/in-order.js';
import { ListingFailed } from '../../../service/audit/lister.js';
import { AUDIT_LIMITS } from '../../../service/audit/options.js';
import { ticking } from '../../../service/audit/ticking.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { StreamRecord } from '../../../service/catalog/types.js';
import { onAbort } from '../../../shared/abort.js';
import { isDamage, isKept } from '../../../shared/vocabulary/verdict.js';
import { containedCheck } from './contained-check.js';
import type {
  CheckFinding,
  CheckItem,
  CheckMemo,
  CheckProgress,
  CheckSummary,
  PurgedStreamFinding,
  StreamCheck,
} from './findings.js';
import { openCheck, type RequestDeps, type StreamName } from './open.js';
import { CHECK_LIMITS, type CheckDeps } from './options.js';
import { Reasons, Report } from './report.js';
import { allTargets, targetsNamed, type CheckedStream } from './targets.js';

const STREAMS_AT_ONCE = 4;
const ITEMS_BUFFERED_MAX = 4;
const STATISTICS_NAMES_MAX = 100_000;

export interface CheckRunDeps extends RequestDeps {
  /** The memo of the last scan. Its fingerprints are not used: a check on request reads every manifest. */
  readonly previous?: (stream: CheckedStream) => CheckMemo | undefined | Promise<CheckMemo | undefined>;
  readonly takeTurn?: () => Promise<void>;
}

export interface CheckRequest {
  /** A name means each of its incarnations that still has data. Empty: all streams whose data somebody may want. */
  readonly streams: readonly StreamName[];
  /** Other streams are skipped. The caller must refuse a request that names one. */
  readonly mayRead: (tenant: string, name: string) => boolean;
  /** Also yield every hidden file. */
  readonly listFiles: boolean;
  /** Reads only the retention policy of each stream. */
  readonly retentionOnly?: boolean;
  /** Without names: only the streams that were held and no longer are. */
  readonly releasedOnly?: boolean;
  /** Undefined: the default of {@link CHECK_LIMITS}. */
  readonly settleMs: number | undefined;
}

/** Throws STREAM_NOT_FOUND, STORAGE_NOT_READY, the errors of the catalog, and the signal's reason. */
export async function* check(
  deps: CheckRunDeps,
  request: CheckRequest,
  signal: AbortSignal,
): AsyncGenerator<CheckItem, void, undefined> {
  const ending = new AbortController();
  const stop = (): void => ending.abort(new Error('the check has ended'));
  const forget = onAbort(signal, () => ending.abort(signal.reason));
  try {
    setMaxListeners(0, ending.signal); // One listener for each request that is in flight or waiting.
    const named: CheckedStream[] = [];
    for (const name of request.streams)
      named.push(...(await targetsNamed(deps.catalog, name, ending.signal)));
    const run = new CheckRun(deps, request, await openCheck(deps, ending.signal), named);
    yield* run.items(stop);
  } finally {
    forget();
    stop();
  }
}

class CheckRun {
  readonly #deps: CheckRunDeps;
  readonly #request: CheckRequest;
  readonly #checkDeps: CheckDeps;
  readonly #named: readonly CheckedStream[];
  readonly #settleMs: number;
  readonly #startedMs: number;
  readonly #reasons = new Reasons();
  readonly #counts = { streamsDone: 0, streamCount: 0, damagedStreams: 0, damageCount: 0, noticeCount: 0 };
  readonly #leftOut = { youngFiles: 0, days: 0 };

  constructor(deps: CheckRunDeps, request: CheckRequest, opened: CheckDeps, named: readonly CheckedStream[]) {
    const { takeTurn, clock } = deps;
    this.#deps = deps;
    this.#request = request;
    this.#named = named;
    this.#settleMs = request.settleMs ?? CHECK_LIMITS.settleMs;
    this.#checkDeps = { ...opened, ...(takeTurn && { takeTurn }), limits: { settleMs: this.#settleMs } };
    this.#startedMs = clock.monotonicMs();
  }

  async *items(stop: () => void): AsyncGenerator<CheckItem, void, undefined> {
    const { store, clock, limits } = this.#deps;
    const intervalMs = limits?.progressIntervalMs ?? AUDIT_LIMITS.progressIntervalMs;
    for await (const streams of this.#streams()) this.#counts.streamCount += streams.length;
    const { streamCount } = this.#counts;
    yield { kind: 'header', description: store.description, streamCount, settleMs: this.#settleMs };
    let reportedMs = clock.monotonicMs();
    for await (const item of ticking(this.#results(stop), clock, intervalMs)) {
      if (item !== 'tick') yield item;
      if (item !== 'tick' && clock.monotonicMs() - reportedMs < intervalMs) continue;
      reportedMs = clock.monotonicMs();
      yield { kind: 'progress', progress: this.#progress() };
    }
    yield { kind: 'summary', summary: this.#summary() };
  }

  async *#streams(): AsyncGenerator<readonly CheckedStream[], void, undefined> {
    const { catalog } = this.#deps;
    const pages =
      this.#named.length > 0
        ? [this.#named]
        : allTargets(catalog, this.#checkDeps.signal, this.#request.releasedOnly);
    for await (const page of pages)
      yield page.filter(
        ({ state, tenant, name }) => state !== 'PURGED' && this.#request.mayRead(tenant, name),
      );
  }

  async *#results(stop: () => void): AsyncGenerator<CheckItem, void, undefined> {
    const purged = this.#named.filter(({ state }) => state === 'PURGED');
    const tenants = new Set(this.#named.length > 0 ? purged.map(({ tenant }) => tenant) : ['']);
    // A stream that waits for the caller to read its files holds them outside the budget.
    const limits = { width: this.#request.listFiles ? 1 : STREAMS_AT_ONCE, buffered: ITEMS_BUFFERED_MAX };
    const work = this.#checkOne.bind(this);
    for await (const step of inOrder<CheckedStream, CheckItem>(this.#streams(), limits, work, stop)) {
      if (step.kind === 'item') yield step.item;
      else if (this.#named.length === 0) tenants.add(step.unit.tenant);
    }
    if (this.#request.retentionOnly === true) return;
    for (const tenant of tenants) {
      const isWanted = (name: string): boolean =>
        this.#request.mayRead(tenant, name) &&
        (this.#named.length === 0 || purged.some((one) => one.tenant === tenant && one.name === name));
      for (const found of await checkStatistics(this.#checkDeps, tenant, isWanted, this.#reasons)) {
        this.#countFindings([found.finding]);
        yield { kind: 'purged', ...found };
      }
    }
  }

  async #checkOne(stream: CheckedStream, put: (item: CheckItem) => Promise<void>): Promise<void> {
    const { tenant, name } = stream;
    const { listFiles, retentionOnly = false } = this.#request;
    const isNamed = this.#named.length > 0;
    const deps = { ...this.#checkDeps, budget: this.#deps.budget, isUrgent: true, retentionOnly, isNamed };
    const onHiddenFiles: CheckDeps['onHiddenFiles'] = (finding, files) =>
      put({ kind: 'files', tenant, name, finding, files });
    const previous = await this.#deps.previous?.(stream);
    const result = await containedCheck(
      listFiles ? { ...deps, onHiddenFiles } : deps,
      stream,
      previous && { ...previous, days: {} },
    );
    this.#counts.streamsDone++;
    if (this.#named.length > 0 || isKept(stream, result.findings)) this.#count(result);
    else if (result.failure !== undefined) this.#reasons.add(`${name}: ${result.failure}`);
    await put({ kind: 'stream', result });
  }

  #count({ name, findings, leftOut, incompleteReasons }: StreamCheck): void {
    this.#countFindings(findings);
    this.#leftOut.youngFiles += leftOut.youngFiles;
    this.#leftOut.days += leftOut.days;
    for (const reason of incompleteReasons) this.#reasons.add(`${name}: ${reason}`);
  }

  #countFindings(findings: readonly CheckFinding[]): void {
    const damage = findings.filter(isDamage).length;
    this.#counts.damageCount += damage;
    this.#counts.noticeCount += findings.length - damage;
    if (damage > 0) this.#counts.damagedStreams++;
  }

  #progress(): CheckProgress {
    const { streamsDone, streamCount } = this.#counts;
    return {
      streamsDone,
      // Streams may be created after they were counted.
      streamCount: Math.max(streamsDone, streamCount),
      ...this.#checkDeps.lister.counts,
      elapsedMs: Math.round(this.#deps.clock.monotonicMs() - this.#startedMs),
    };
  }

  #summary(): CheckSummary {
    const incompleteReasons = this.#reasons.first;
    return {
      ...this.#counts,
      ...this.#progress(),
      leftOut: this.#leftOut,
      complete: incompleteReasons.length === 0,
      incompleteReasons,
    };
  }
}

/**
 * Finds purged streams whose values are still in the statistics that the writer keeps about all streams. Only streams that the
 * catalog still has as PURGED are found. Throws like `checkStream`.
 */
async function checkStatistics(
  deps: CheckDeps,
  tenant: string,
  isWanted: (name: string) => boolean,
  incomplete: Reasons,
): Promise<readonly PurgedStreamFinding[]> {
  const format = WRITER_LAYOUT.liveFormat;
  const { lister, catalog, signal } = deps;
  const sampleMax = deps.limits?.sampleMax ?? CHECK_LIMITS.sampleMax;
  const prefix = format.statistics.prefixOf(tenant);
  const byName = new Map<string, { readonly stream: StreamRecord; readonly report: Report } | undefined>();
  try {
    for await (const page of lister.objects(prefix)) {
      for (const { key, sizeBytes, isDeleteMarker } of page) {
        const relative = key.slice(prefix.length);
        const name = format.statistics.streamOf(relative);
        if (isDeleteMarker === true || name === undefined || !isWanted(name)) continue;
        if (!byName.has(name)) {
          if (byName.size >= STATISTICS_NAMES_MAX)
            throw new ListingFailed(prefix, `more than ${STATISTICS_NAMES_MAX} streams`);
          const stream = await catalog.current(tenant, name, signal);
          byName.set(
            name,
            stream?.state === 'PURGED' ? { stream, report: new Report(sampleMax) } : undefined,
          );
        }
        const place = format.classify(relative);
        const day = 'day' in place ? { day: place.day } : {};
        byName.get(name)?.report.add({ kind: 'STATISTICS_OF_PURGED', ...day, file: { key, sizeBytes } });
      }
    }
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    incomplete.add(error.message);
    return [];
  }
  const facts = { tenant, retentionDays: undefined, oldestEntryDay: undefined };
  return [...byName].flatMap(([name, purged]) =>
    purged === undefined
      ? []
      : purged.report
          .findings(format, { ...facts, name })
          .map((finding) => ({ tenant, name, incarnation: purged.stream.incarnation, finding })),
  );
}
