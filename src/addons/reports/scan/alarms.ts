/** The alarms that follow from the scan's state. They are stored with it, and therefore survive a change of the leader. Pure. */
import { counted, qualifiedName } from '../../../shared/text.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import { isDamage } from '../../../shared/vocabulary/verdict.js';
import type { ScannedStream, ScanReport } from './report.js';
import type { ScanState } from './state.js';

export interface ScanAlarm {
  readonly kind:
    | 'HELD_STREAMS_DAMAGED'
    | 'STREAMS_DAMAGED'
    | 'RESIDUE_FOUND'
    | 'SCAN_FAILING'
    | 'STREAMS_UNCHECKED';
  readonly message: string;
  /** The prefixes of the damaged streams. */
  readonly subjects?: readonly string[];
}

export interface AlarmFacts {
  readonly state: ScanState;
  /** These two lists have only the streams that count now: see `isKept`. */
  readonly damaged: readonly ScannedStream[];
  readonly incomplete: readonly ScannedStream[];
  /** Those of `damaged` that are held now. */
  readonly damagedAndHeld: readonly ScannedStream[];
  readonly everyMs: number | undefined;
  readonly nowMs: number;
  /** The age of the term. */
  readonly ledForMs: number;
}

/** With the waits between them, three failures take 50 minutes. */
const FAILURES_MIN = 3;
/** Scans are overdue after two periods and this time. */
const OVERDUE_MARGIN_MS = 6 * HOUR_MS;
/** A cluster that was switched off gets this long to catch up. */
const CATCH_UP_MS = 30 * MINUTE_MS;
const NAMED_MAX = 3;
const SCAN_AGAIN = "After a repair, 'sexton usage --scan' ends this alarm";

export function scanAlarms(facts: AlarmFacts): ScanAlarm[] {
  const { report } = facts.state;
  const messages = [
    ['RESIDUE_FOUND', report && residueText(report)],
    ['SCAN_FAILING', failureText(facts)],
    ['STREAMS_UNCHECKED', report && uncheckedText(report, facts.incomplete)],
  ] as const;
  return [
    ...damageAlarm('HELD_STREAMS_DAMAGED', report, facts.damagedAndHeld),
    // It includes the held streams, so that an alert rule for this alarm alone misses no damage.
    ...damageAlarm('STREAMS_DAMAGED', report, facts.damaged),
    ...messages.flatMap(([kind, message]) => (message === undefined ? [] : { kind, message })),
  ];
}

function damageAlarm(
  kind: 'HELD_STREAMS_DAMAGED' | 'STREAMS_DAMAGED',
  report: ScanReport | undefined,
  damaged: readonly ScannedStream[],
): ScanAlarm[] {
  if (report === undefined || damaged.length === 0) return [];
  const names = examples(damaged, damaged.length, (stream) => {
    const finding = stream.findings.find(isDamage);
    return `${qualifiedName(stream)}${finding === undefined ? '' : `: ${finding.kind}`}`;
  });
  const streams = counted(damaged.length, kind === 'HELD_STREAMS_DAMAGED' ? 'held stream' : 'stream');
  const message =
    `the scan of ${timeText(report.endMs)} found damage in ${streams} (${names}). ` +
    `'sexton check' shows the effect and the remedy, and its flag --acknowledge records known damage. ${SCAN_AGAIN}`;
  return [{ kind, message, subjects: damaged.map(({ prefix }) => prefix) }];
}

/** Only limits count here. A failed request leads to SCAN_FAILING, and a corrupt file is damage, which may be acknowledged. */
function uncheckedText({ endMs }: ScanReport, incomplete: readonly ScannedStream[]): string | undefined {
  const oversized = incomplete.filter(({ findings }) =>
    findings.some(({ kind }) => kind === 'OVERSIZED_METADATA'),
  );
  if (oversized.length === 0) return undefined;
  return (
    `the scan of ${timeText(endMs)} could not fully check ${counted(oversized.length, 'stream')} ` +
    `(${examples(oversized, oversized.length, qualifiedName)}), because a file or a day exceeds a limit of the check. Damage there may go unnoticed`
  );
}

function residueText({ endMs, totals, prefixFindings }: ScanReport): string | undefined {
  if (totals.residuePrefixes === 0) return undefined;
  const residue = prefixFindings.filter(({ isResidue }) => isResidue);
  const names = examples(
    residue,
    totals.residuePrefixes,
    ({ prefix, kind }) => `${JSON.stringify(prefix)}: ${kind}`,
  );
  return (
    `the scan of ${timeText(endMs)} found ${counted(totals.residue.objects, 'object')} that no stream needs ` +
    `(${names}). 'sexton audit' shows the details and the remedy. ${SCAN_AGAIN}`
  );
}

function failureText({ state, everyMs, nowMs, ledForMs }: AlarmFacts): string | undefined {
  if (everyMs === undefined) return undefined;
  const { failures, completeMs, checkpoint } = state;
  const unseen = 'Damage and residue may go unnoticed';
  if (failures !== undefined && failures.count >= FAILURES_MIN)
    return `the last ${failures.count} scans of the bucket failed or were incomplete: ${failures.reason}. ${unseen}`;
  const sinceMs = completeMs ?? checkpoint?.startMs ?? nowMs - ledForMs;
  if (ledForMs < CATCH_UP_MS || nowMs - sinceMs <= 2 * everyMs + OVERDUE_MARGIN_MS) return undefined;
  const cause =
    failures?.reason ??
    'none has failed, so they may be too slow; raise --scan-requests-per-second or --scan-every';
  return `no scan of the bucket was complete since ${timeText(sinceMs)}: ${cause}. ${unseen}`;
}

function examples<T>(items: readonly T[], total: number, describe: (item: T) => string): string {
  const named = items.slice(0, NAMED_MAX).map(describe);
  return [...named, ...(total > named.length ? [`and ${total - named.length} more`] : [])].join(', ');
}

function timeText(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.\d+/, '');
}
