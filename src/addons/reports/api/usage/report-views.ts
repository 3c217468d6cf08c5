/**
 * Sorted lists and partial totals of the report of a scan. Each costs a pass over all histories, and any reader may ask for it.
 * They are therefore kept as long as the report is.
 */
import type { StreamLimits } from '../../../../service/access/roles.js';
import { internalPrefixNote } from '../../../../service/bucket-layout/layouts.js';
import { isInScope } from '../../../../service/catalog/sessions/scope.js';
import { growthOf, sumOf, sumOfHistories } from '../../scan/history.js';
import type { ScannedStream, ScanReport } from '../../scan/report.js';
import { noResults, withStream } from '../../scan/tally.js';
import { includesKeys } from '../../../../service/server/security/principal-limits.js';
import { type UsageOrder, WEEK_DAYS } from './messages.js';

type ReportPart = Pick<ScanReport, 'totals' | 'history' | 'streams' | 'prefixFindings'>;

/** Beyond this number of different limits, the totals are computed again. */
const PARTS_MAX = 1_000;

/** Streams with higher numbers come first. */
const RANKS: Readonly<Record<UsageOrder, (stream: ScannedStream) => readonly [number, number]>> = {
  SIZE: ({ usage }) => [usage.bytes, 0],
  GROWTH: ({ history }) => [growthOf(history, WEEK_DAYS)?.bytes ?? 0, 0],
  NAME: () => [0, 0],
  DAMAGE: ({ isDamaged, usage }) => [Number(isDamaged), usage.bytes],
};

const views = new WeakMap<ScanReport, ReportViews>();

export function viewsOf(report: ScanReport): ReportViews {
  const known = views.get(report) ?? new ReportViews(report);
  views.set(report, known);
  return known;
}

class ReportViews {
  readonly #report: ScanReport;
  readonly #sorted = new Map<UsageOrder, readonly ScannedStream[]>();
  readonly #parts = new Map<string, ReportPart>();

  constructor(report: ScanReport) {
    this.#report = report;
  }

  sorted(order: UsageOrder): readonly ScannedStream[] {
    const sorted =
      this.#sorted.get(order) ??
      this.#report.streams
        .map((stream) => ({ stream, rank: RANKS[order](stream) }))
        .sort((a, b) => b.rank[0] - a.rank[0] || b.rank[1] - a.rank[1] || byName(a.stream, b.stream))
        .map(({ stream }) => stream);
    this.#sorted.set(order, sorted);
    return sorted;
  }

  /** `limits` undefined: the whole bucket. */
  within(limits: StreamLimits | undefined): ReportPart {
    if (limits === undefined) return this.#report;
    const key = JSON.stringify(limits);
    if (this.#parts.size >= PARTS_MAX) this.#parts.clear();
    const part = this.#parts.get(key) ?? partOf(this.#report, limits);
    this.#parts.set(key, part);
    return part;
  }
}

function byName(a: ScannedStream, b: ScannedStream): number {
  if (a.tenant !== b.tenant) return a.tenant < b.tenant ? -1 : 1;
  if (a.name !== b.name) return a.name < b.name ? -1 : 1;
  return a.incarnation - b.incarnation;
}

function partOf(report: ScanReport, limits: StreamLimits): ReportPart {
  const streams = report.streams.filter((stream) => isInScope(limits, stream));
  // The folder of a tenant looks like that of a stream without a tenant.
  const tenants = new Set([...(limits.knownTenants ?? []), ...report.streams.map(({ tenant }) => tenant)]);
  const folders = { ...limits, knownTenants: [...tenants] };
  const prefixes = report.prefixFindings.filter(({ prefix }) => includesKeys(folders, prefix));
  const unowned = prefixes.filter(
    ({ kind, isThrowaway }) => kind === 'UNKNOWN_STREAM' && isThrowaway !== true,
  );
  const residue = prefixes.filter(({ isResidue }) => isResidue);
  return {
    totals: {
      ...streams.reduce(withStream, noResults(0, 0).totals),
      unknown: sumOf(unowned.filter(({ prefix }) => internalPrefixNote(prefix) === undefined)),
      internal: sumOf(unowned.filter(({ prefix }) => internalPrefixNote(prefix) !== undefined)),
      throwaway: sumOf(prefixes.filter(({ isThrowaway }) => isThrowaway)),
      residue: sumOf(residue),
      residuePrefixes: residue.length,
    },
    history: sumOfHistories(streams.map(({ history }) => history)),
    streams,
    prefixFindings: prefixes,
  };
}
