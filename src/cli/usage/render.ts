/** Formats storage use, and the state of the leader's scans, for a terminal. */
import type {
  Growth,
  ScanState,
  StoredAmount,
  StreamUsage,
  UsageTotals,
  UsageTrend,
} from '../../client/index.js';
import { DAY_MS } from '../../shared/time-units.js';
import { streamWord } from '../../shared/text.js';
import { uncountedText } from '../../shared/vocabulary/uncounted-folders.js';
import { findingText, noDamageText } from '../check/render.js';
import { formatDuration } from '../duration.js';
import type { CsvColumns } from '../terminal/csv.js';
import { amountText, bytes, count, counted, qualifiedName, time } from '../terminal/format.js';
import { type Column, renderFields, renderTable, type TableLook } from '../terminal/table.js';

type Field = readonly [name: string, value: string];

/** A growth is shown with its real span if that differs from its title by more than this part. */
const SPAN_ERROR_MAX = 0.15;

const USAGE_COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'OLD VERSIONS', align: 'right' },
  { title: '7 DAYS', align: 'right' },
  { title: '30 DAYS', align: 'right' },
  { title: 'NOTE' },
];

const HISTORY_COLUMNS: readonly Column[] = [
  { title: 'SCAN' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'CHANGE', align: 'right' },
];

/** New columns go to the end. */
export const USAGE_CSV: CsvColumns<StreamUsage> = {
  tenant: ({ tenant }) => tenant,
  name: ({ name }) => name,
  incarnation: ({ incarnation }) => incarnation,
  state: ({ state }) => state,
  prefix: ({ prefix }) => prefix,
  objects: ({ stored }) => stored.objectCount,
  bytes: ({ stored }) => stored.byteCount,
  old_versions: ({ stored }) => stored.oldVersionCount,
  old_version_bytes: ({ stored }) => stored.oldVersionBytes,
  damaged: ({ damaged }) => damaged,
  scan_time: ({ scanTimeMs }) => (scanTimeMs === undefined ? undefined : new Date(scanTimeMs)),
  verdict: ({ verdict }) => verdict,
  left_out: ({ leftOut }) => leftOut,
};

/** `held`: the incarnations that have a hold. */
export function usageTable(
  streams: readonly StreamUsage[],
  held: ReadonlySet<number>,
  look: TableLook,
): string {
  const rows = streams.map((stream) => [
    qualifiedName(stream),
    count(stream.stored.objectCount),
    bytes(stream.stored.byteCount),
    stream.stored.oldVersionCount === 0 ? '-' : bytes(stream.stored.oldVersionBytes),
    growthCell(stream.growthWeek, 7),
    growthCell(stream.growthMonth, 30),
    noteOf(stream, held.has(stream.incarnation)),
  ]);
  return renderTable(USAGE_COLUMNS, rows, look);
}

/** Every verdict that the totals count is in a row. */
function noteOf({ state, damaged, verdict }: StreamUsage, isHeld: boolean): string {
  if (state !== 'ACTIVE' && !isHeld) return state;
  const word = verdict === 'COUNTED' ? 'size only' : verdict;
  const notes = [state === 'ACTIVE' ? '' : state, damaged ? 'DAMAGE' : verdict === 'OK' ? '' : word];
  return `${notes.filter(Boolean).join(', ')}${isHeld ? ' (held)' : ''}`.trim();
}

/** `growing`: the streams that grow fastest, in that order. */
export function totalsText(
  scans: ScanState,
  totals: UsageTotals,
  growing: readonly StreamUsage[],
  nowMs: number,
): string {
  const { live, deleted, unknown, residue, freed, damagedStreams } = totals;
  const { internal, throwaway, acknowledgedStreams } = totals;
  const { uncheckedStreams, partlyCheckedStreams, oversizedStreams } = totals;
  const unchecked = Math.max(uncheckedStreams, oversizedStreams);
  const uncounted = uncountedText(totals);
  const isComplete = (scans.last?.incompleteReason ?? '') === '';
  const noResidue = isComplete ? 'none older than a day' : 'none found, but the scan is not complete';
  const fastest = growing.flatMap((stream) =>
    (stream.growthWeek?.byteCount ?? 0) > 0
      ? [`${qualifiedName(stream)} ${growthText(stream.growthWeek)}`]
      : [],
  );
  return renderFields([
    ...scanFields(scans, nowMs),
    ['live streams', storedText(live)],
    ...optional(deleted.objectCount > 0, 'deleted streams', storedText(deleted)),
    ...optional(
      unknown.objectCount > 0,
      'unknown streams',
      `${amountText(unknown)}, not checked; see 'sexton adopt --all'`,
    ),
    ...optional(internal.objectCount > 0, "Parseable's own", amountText(internal)),
    ...optional(throwaway.objectCount > 0, 'throwaway streams', `${amountText(throwaway)}, not protected`),
    ['residue', residue.objectCount === 0 ? noResidue : `${amountText(residue)}; see 'sexton audit'`],
    ...optional(uncounted !== '', 'not counted', uncounted),
    [
      'damage',
      damagedStreams === 0
        ? noDamageText(acknowledgedStreams)
        : `in ${counted(damagedStreams, 'stream')}; see 'sexton check'`,
    ],
    ...optional(
      unchecked > 0,
      'NOT CHECKED',
      `${counted(unchecked, 'stream')}; 'sexton usage NAME' says why`,
    ),
    ...optional(partlyCheckedStreams > 0, 'not fully compared', counted(partlyCheckedStreams, 'stream')),
    ['growth', trendText(totals)],
    ...optional(fastest.length > 0, 'fastest growing', fastest.join(', ')),
    ['purges will free', amountText(totals.willFree)],
    ['purges have freed', freed === undefined ? "see 'sexton purge history'" : amountText(freed)],
  ]);
}

export function streamUsageText(
  stream: StreamUsage,
  scans: ScanState,
  nowMs: number,
  look: TableLook,
): string {
  const { history, findings, retentionDays, verdict, leftOut } = stream;
  const name = qualifiedName(stream);
  const fields = renderFields([
    ['stream', `${name}, incarnation ${stream.incarnation}, ${stream.state}`],
    ['prefix', stream.prefix],
    ...scanFields(scans, nowMs),
    ...optional(
      (stream.scanTimeMs ?? 0) < (scans.last?.startTimeMs ?? 0),
      'last listed',
      ago(stream.scanTimeMs, nowMs),
    ),
    ['stored', storedText(stream.stored)],
    ['growth', trendText(stream)],
    ...optional(retentionDays !== undefined, 'retention', counted(retentionDays ?? 0, 'day')),
    [
      'damage',
      stream.damaged
        ? `found; 'sexton check ${streamWord(stream)}' shows the current state`
        : noDamageText(Number(findings.some((one) => one.acknowledged))),
    ],
    ...optional(leftOut !== '', verdict === 'INCOMPLETE' ? 'NOT CHECKED' : 'left out', leftOut),
  ]);
  const rows = history.map((point, at) => [
    time(wholeSeconds(point.timeMs)),
    count(point.objectCount),
    bytes(point.byteCount),
    at === 0 ? '-' : signedBytes(point.byteCount - (history[at - 1]?.byteCount ?? 0)),
  ]);
  const explained = findings.map((finding) => findingText(name, finding, look)).join('');
  return `${fields}\n${renderTable(HISTORY_COLUMNS, rows, look)}${explained}`;
}

export function scanFields(scans: ScanState, nowMs: number): readonly Field[] {
  const { last, failureCount, lastFailure, storeProblem } = scans;
  const incomplete = last?.incompleteReason ?? '';
  return [
    ['last scan', `${ago(last?.endTimeMs, nowMs)}; ${nextScanText(scans, nowMs)}`],
    ...optional(
      incomplete !== '',
      'NOT COMPLETE',
      `${incomplete}; when the cause is gone, run 'sexton usage --scan'`,
    ),
    ...optional(failureCount > 0 && lastFailure !== incomplete, 'FAILED since', lastFailure),
    ...optional(storeProblem !== '', 'warning', storeProblem),
  ];
}

/** Continues a sentence about the last scan. */
export function nextScanText({ running, nextTimeMs, intervalMs }: ScanState, nowMs: number): string {
  if (running !== undefined)
    return `a scan has been running for ${since(running.startTimeMs ?? nowMs, nowMs)}`;
  if (nextTimeMs !== undefined)
    return `the next begins ${nextTimeMs > nowMs ? `in ${since(nowMs, nextTimeMs)}` : 'now'}`;
  return intervalMs === undefined ? 'regular scans are switched off' : 'none is planned';
}

export function ago(timeMs: number | undefined, nowMs: number): string {
  return timeMs === undefined ? 'never' : `${time(wholeSeconds(timeMs))}, ${since(timeMs, nowMs)} ago`;
}

function since(fromMs: number, toMs: number): string {
  return formatDuration(Math.max(1_000, toMs - fromMs));
}

function wholeSeconds(timeMs: number): number {
  return timeMs - (timeMs % 1_000);
}

function storedText(stored: StoredAmount): string {
  const { oldVersionCount, oldVersionBytes } = stored;
  const old = `; of which old versions: ${amountText({ objectCount: oldVersionCount, byteCount: oldVersionBytes })}`;
  return amountText(stored) + (oldVersionCount === 0 ? '' : old);
}

function trendText({ growthWeek, growthMonth }: UsageTrend): string {
  if (growthWeek === undefined) return 'not known before the second scan';
  return [...new Set([growthWeek, growthMonth].map(growthText))].join(', ');
}

function growthText(growth: Growth | undefined): string {
  return growth === undefined ? '-' : `${signedBytes(growth.byteCount)} in ${spanText(growth.spanMs)}`;
}

function growthCell(growth: Growth | undefined, days: number): string {
  const isAsTitled = growth !== undefined && Math.abs(growth.spanMs / (days * DAY_MS) - 1) <= SPAN_ERROR_MAX;
  return isAsTitled ? signedBytes(growth.byteCount) : growthText(growth);
}

function spanText(spanMs: number): string {
  return formatDuration(spanMs < DAY_MS ? Math.max(1_000, spanMs) : Math.round(spanMs / DAY_MS) * DAY_MS);
}

function signedBytes(value: number): string {
  return `${value < 0 ? '-' : '+'}${bytes(Math.abs(value))}`;
}

function optional(isShown: boolean, name: string, value: string): readonly Field[] {
  return isShown ? [[name, value]] : [];
}
