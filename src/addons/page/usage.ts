/** Storage use for one viewer of the status page. It asks the leader in the viewer's name, so that the leader applies the limits. */
import type { Amount__Output } from '../../generated/sexton/v1/Amount.js';
import type { CheckFinding__Output } from '../../generated/sexton/v1/CheckFinding.js';
import type { Growth__Output } from '../../generated/sexton/v1/Growth.js';
import type { ListUsageRequest__Output } from '../../generated/sexton/v1/ListUsageRequest.js';
import type { ListUsageResponse__Output } from '../../generated/sexton/v1/ListUsageResponse.js';
import type { StoredAmount__Output } from '../../generated/sexton/v1/StoredAmount.js';
import type { StreamUsage__Output } from '../../generated/sexton/v1/StreamUsage.js';
import type { UsageTotals__Output } from '../../generated/sexton/v1/UsageTotals.js';
import { sumOf } from '../reports/scan/history.js';
import { SextonError } from '../../shared/errors.js';
import { uncountedText } from '../../shared/vocabulary/uncounted-folders.js';
import { fromTimestamp } from '../../service/server/convert/time.js';
import type {
  DetailedUsage,
  FindingRow,
  GrowthPart,
  RowUsage,
  ScanPart,
  Size,
  StreamDetails,
  TotalsPart,
  Trend,
  UsageOverview,
} from './status-document.js';
import { withoutPrefix } from './to-document.js';
import { ALL_USAGE } from '../reports/api/usage/messages.js';

const DAMAGED_SHOWN = 5;

type Answer = Omit<ListUsageResponse__Output, 'scans'> & { readonly scan: ScanPart };

export class UsageReader {
  readonly #ask: (request: ListUsageRequest__Output) => Promise<ListUsageResponse__Output>;

  constructor(ask: (request: ListUsageRequest__Output) => Promise<ListUsageResponse__Output>) {
    this.#ask = ask;
  }

  async overview(): Promise<UsageOverview> {
    const { scan, totals, streams } = await this.#read({
      order: 'USAGE_ORDER_DAMAGE',
      pageSize: DAMAGED_SHOWN,
    });
    const damaged = streams.slice(0, totals?.damagedStreams).filter((stream) => stream.damaged);
    return {
      scan,
      totals: totals && toTotals(totals),
      damaged: damaged.map(({ tenant, name, incarnation }) => ({ tenant, name, incarnation })),
    };
  }

  async details(incarnation: number): Promise<Pick<StreamDetails, 'scan' | 'usage'>> {
    const { scan, streams } = await this.#read({ incarnations: [incarnation], includeDetails: true });
    return { scan, usage: streams[0] === undefined ? null : toDetails(streams[0]) };
  }

  /** Returns the sizes of streams, by incarnation. */
  async sizes(incarnations: number[]): Promise<ReadonlyMap<number, RowUsage>> {
    const streams = incarnations.length === 0 ? [] : (await this.#read({ incarnations })).streams;
    return new Map(streams.map((stream) => [stream.incarnation, toRowUsage(stream)]));
  }

  /** All streams that have a size. Rejects if the leader does not answer. */
  async *sorted(
    order: ListUsageRequest__Output['order'],
  ): AsyncGenerator<StreamUsage__Output, void, undefined> {
    let pageToken = '';
    do {
      const page = await this.#ask({ ...ALL_USAGE, order, pageToken });
      yield* page.streams;
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  }

  /** Without a leader, the page still shows what this node knows about a stream. */
  async #read(request: Partial<ListUsageRequest__Output>): Promise<Answer> {
    try {
      const answer = await this.#ask({ ...ALL_USAGE, ...request });
      return { ...answer, scan: toScanPart(answer) };
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      const scan = {
        endTimeMs: 0,
        isRunning: false,
        isRegular: true,
        intervalMs: 0,
        isPartial: false,
        problem:
          error.reason === 'NO_LEADER'
            ? 'Only a leader has the sizes, and no leader is known'
            : `The leader sends no sizes: ${error.rawMessage}`,
      };
      return { scan, totals: null, streams: [], nextPageToken: '' };
    }
  }
}

function toScanPart({ scans }: ListUsageResponse__Output): ScanPart {
  const failure = scans?.lastFailure || scans?.last?.incompleteReason || '';
  return {
    endTimeMs: fromTimestamp(scans?.last?.endTime ?? null) ?? 0,
    isRunning: Boolean(scans?.running) || scans?.loading === true,
    isRegular: Boolean(scans?.interval),
    intervalMs: (scans?.interval?.seconds ?? 0) * 1_000,
    isPartial: Boolean(scans?.last?.incompleteReason),
    problem: failure === '' ? '' : `The last scan was not complete: ${failure}`,
  };
}

function toTotals(totals: UsageTotals__Output): TotalsPart {
  return {
    stored: sumOf([totals.live, totals.deleted, totals.unknown, totals.internal, totals.residue].map(toSize)),
    live: toSize(totals.live),
    oldVersions: sumOf([totals.live, totals.deleted].map(oldVersionsOf)),
    unknown: toSize(totals.unknown),
    internal: toSize(totals.internal),
    residue: toSize(totals.residue),
    willFree: toSize(totals.willFree),
    uncounted: uncountedText(totals),
    damagedStreams: totals.damagedStreams,
    uncheckedStreams: totals.uncheckedStreams,
    partlyCheckedStreams: totals.partlyCheckedStreams,
    ...toTrend(totals),
  };
}

export function toRowUsage({ stored, growthWeek, damaged }: StreamUsage__Output): RowUsage {
  return { ...toSize(stored), week: toGrowth(growthWeek), isDamaged: damaged };
}

function toDetails(stream: StreamUsage__Output): DetailedUsage {
  return {
    ...toRowUsage(stream),
    ...toTrend(stream),
    oldVersions: oldVersionsOf(stream.stored),
    retentionDays: stream.retention?.days ?? null,
    leftOut: stream.leftOut,
    findings: stream.findings.map(toFindingRow),
  };
}

function toFindingRow(finding: CheckFinding__Output): FindingRow {
  const { effect, cause, remedy, days, dayCount } = finding;
  return {
    kind: withoutPrefix(finding.kind, 'CHECK_FINDING_KIND_') || 'UNKNOWN',
    isDamage: finding.severity === 'CHECK_SEVERITY_DAMAGE',
    effect,
    cause,
    remedy,
    days,
    dayCount,
    ...toSize(finding),
    files: finding.files.map(({ key, rowCount, note }) => ({ key, rows: rowCount ?? null, note })),
  };
}

function toTrend({ history, growthWeek, growthMonth }: UsageTotals__Output | StreamUsage__Output): Trend {
  return {
    history: history.map((point) => ({ timeMs: fromTimestamp(point.time) ?? 0, ...toSize(point) })),
    week: toGrowth(growthWeek),
    month: toGrowth(growthMonth),
  };
}

function toGrowth(growth: Growth__Output | null): GrowthPart | null {
  return growth && { bytes: growth.byteCount, spanMs: (growth.span?.seconds ?? 0) * 1_000 };
}

function toSize(amount: Amount__Output | null): Size {
  return { objects: amount?.objectCount ?? 0, bytes: amount?.byteCount ?? 0 };
}

function oldVersionsOf(stored: StoredAmount__Output | null): Size {
  return { objects: stored?.oldVersionCount ?? 0, bytes: stored?.oldVersionBytes ?? 0 };
}
