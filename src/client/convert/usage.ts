/** Converts the answers of ListUsage to the client's own types. Pure. */
import type { Growth__Output } from '../../generated/sexton/v1/Growth.js';
import type { ListUsageResponse__Output } from '../../generated/sexton/v1/ListUsageResponse.js';
import type { ScanState__Output } from '../../generated/sexton/v1/ScanState.js';
import type { StreamUsage__Output } from '../../generated/sexton/v1/StreamUsage.js';
import type { UsageTotals__Output } from '../../generated/sexton/v1/UsageTotals.js';
import { unlessZero } from '../../shared/absent.js';
import type { Growth, ScanState, StreamUsage, UsagePage, UsageTotals, UsageTrend } from '../types.js';
import { toCheckFinding } from './checks.js';
import { durationMs, streamState, timeMs } from './streams.js';

const NOTHING = { objectCount: 0, byteCount: 0 };
const NOTHING_STORED = { ...NOTHING, oldVersionCount: 0, oldVersionBytes: 0 };

export function toUsagePage({ scans, totals, streams, nextPageToken }: ListUsageResponse__Output): UsagePage {
  return {
    scans: toScanState(scans),
    totals: totals ? toTotals(totals) : undefined,
    streams: streams.map(toStreamUsage),
    nextPageToken,
  };
}

function toScanState(wire: ScanState__Output | null): ScanState {
  const {
    last,
    running,
    loading = false,
    failureCount = 0,
    lastFailure = '',
    storeProblem = '',
  } = wire ?? {};
  return {
    intervalMs: durationMs(wire?.interval),
    loading,
    last: last
      ? {
          number: last.number,
          startTimeMs: timeMs(last.startTime),
          endTimeMs: timeMs(last.endTime),
          incompleteReason: last.incompleteReason,
          objectsListed: last.objectsListed,
        }
      : undefined,
    running: running
      ? {
          number: running.number,
          startTimeMs: timeMs(running.startTime),
          objectsListed: running.objectsListed,
          objectsExpected: unlessZero(running.objectsExpected),
        }
      : undefined,
    nextTimeMs: timeMs(wire?.nextTime),
    failureCount,
    lastFailure,
    storeProblem,
  };
}

function toTotals(wire: UsageTotals__Output): UsageTotals {
  return {
    live: wire.live ?? NOTHING_STORED,
    deleted: wire.deleted ?? NOTHING_STORED,
    unknown: wire.unknown ?? NOTHING,
    internal: wire.internal ?? NOTHING,
    residue: wire.residue ?? NOTHING,
    streamCount: wire.streamCount,
    damagedStreams: wire.damagedStreams,
    acknowledgedStreams: wire.acknowledgedStreams,
    oversizedStreams: wire.oversizedStreams,
    willFree: wire.willFree ?? NOTHING,
    freed: wire.freed ?? undefined,
    ...toTrend(wire),
  };
}

function toStreamUsage(wire: StreamUsage__Output): StreamUsage {
  const { tenant, name, incarnation, prefix, damaged } = wire;
  return {
    tenant,
    name,
    incarnation,
    prefix,
    state: streamState(wire.state),
    scanTimeMs: timeMs(wire.scanTime),
    stored: wire.stored ?? NOTHING_STORED,
    damaged,
    retentionDays: wire.retention?.days,
    findings: wire.findings.map(toCheckFinding),
    ...toTrend(wire),
  };
}

function toTrend({
  history,
  growthWeek,
  growthMonth,
}: UsageTotals__Output | StreamUsage__Output): UsageTrend {
  return {
    growthWeek: toGrowth(growthWeek),
    growthMonth: toGrowth(growthMonth),
    history: history.map(({ time, ...amount }) => ({ timeMs: timeMs(time) ?? 0, ...amount })),
  };
}

function toGrowth(wire: Growth__Output | null): Growth | undefined {
  if (!wire) return undefined;
  return { objectCount: wire.objectCount, byteCount: wire.byteCount, spanMs: durationMs(wire.span) ?? 0 };
}
