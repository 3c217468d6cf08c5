/** Formats the results of checks and repairs for a terminal. */
import type {
  CheckedFile,
  CheckFinding,
  CheckHeader,
  CheckProgress,
  CheckSummary,
  PurgedStreamCheck,
  RepairStep,
  StreamCheck,
} from '../../client/index.js';
import { printable } from '../../shared/text.js';
import { judge } from '../../shared/vocabulary/verdict.js';
import { formatDuration } from '../duration.js';
import { amountText, bytes, count, counted, qualifiedName } from '../terminal/format.js';
import { plain } from '../terminal/style.js';
import { type Column, displayWidth, renderFields, type TableLook } from '../terminal/table.js';

export const CHECK_COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'RESULT' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'FINDINGS' },
];

export const REPAIR_COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'DAY' },
  { title: 'ENTRIES', align: 'right' },
  { title: 'RESULT' },
];

const PURGED = { verdict: 'PURGED', leftOut: '' };
const LABEL_WIDTH = '  remedy  '.length;
/** A smaller part gives no useful estimate. */
const PART_MIN = 0.02;

export function checkHeaderText({ description, streamCount }: CheckHeader): string {
  return `${printable(description)}, ${counted(streamCount, 'stream')}\n\n`;
}

export function checkRow(result: StreamCheck | PurgedStreamCheck): string[] {
  const stored = result.kind === 'stream' ? result.stored : undefined;
  const kinds = result.findings.map(titleOf).join(', ');
  const { verdict, leftOut } = result.kind === 'stream' ? judge(result, result.findings) : PURGED;
  const isPurging = result.kind === 'stream' && result.scope === 'GONE' && verdict !== 'DAMAGE';
  return [
    checkedName(result),
    isPurging ? 'PURGING' : verdict,
    stored === undefined ? '-' : count(stored.objectCount),
    stored === undefined ? '-' : bytes(stored.byteCount),
    [kinds, leftOut].filter((part) => part !== '').join('; '),
  ];
}

/** A name can have several incarnations with data, but only one that is ACTIVE. */
export function checkedName(result: StreamCheck | PurgedStreamCheck): string {
  const isDeleted = result.kind === 'stream' && (result.state === 'DELETED' || result.state === 'PURGING');
  return qualifiedName(result) + (isDeleted ? ` (${result.state}, incarnation ${result.incarnation})` : '');
}

function titleOf({ kind, acknowledged }: CheckFinding): string {
  return acknowledged ? `${kind} (acknowledged)` : kind;
}

/** A paragraph that begins with an empty line. Keys are never cut, so that they can be copied. */
export function findingText(stream: string, finding: CheckFinding, look: TableLook): string {
  const { columns = 0, paint = plain } = look;
  const { days, dayCount, files, objectCount, byteCount } = finding;
  const field = (label: string, lines: readonly string[]): string =>
    lines
      .map((line, at) => `${`  ${at === 0 ? label : ''}`.padEnd(LABEL_WIDTH)}${printable(line)}\n`)
      .join('');
  const prose = (label: string, text: string): string => field(label, wrapped(text, columns - LABEL_WIDTH));
  const moreDays = dayCount > days.length ? ` and ${count(dayCount - days.length)} more` : '';
  const moreFiles = objectCount > files.length ? ', for example' : '';
  // The size of what is gone is not known.
  const isGone = finding.kind === 'MISSING_DATA' || finding.kind === 'MISSING_SNAPSHOT';
  const size = `${isGone ? 'missing' : `${counted(objectCount, 'file')}, ${bytes(byteCount)}`}${moreFiles}:`;
  return [
    `\n${paint(finding.severity)} in ${printable(stream)}: ${titleOf(finding)}\n`,
    prose('effect', finding.effect),
    prose('cause', finding.cause),
    prose('remedy', finding.remedy),
    days.length === 0 ? '' : prose('days', days.join(', ') + moreDays),
    files.length === 0 ? '' : field('files', [size, ...files.map(fileText)]),
  ].join('');
}

function fileText({ key, rowCount, note }: CheckedFile): string {
  const facts = [rowCount === undefined ? '' : counted(rowCount, 'row'), note].filter((part) => part !== '');
  return facts.length === 0 ? key : `${key}  (${facts.join(', ')})`;
}

/** Breaks lines at spaces, but not inside a `command`, which must stay fit to copy. A width that is not positive means no limit. */
function wrapped(text: string, width: number): string[] {
  if (width <= 0) return [text];
  const lines: string[] = [];
  for (const word of text.match(/(?:`[^`]*`|[^ ])+/g) ?? ['']) {
    const longer = lines.length === 0 ? undefined : `${lines.at(-1)} ${word}`;
    if (longer !== undefined && displayWidth(longer) < width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

export function noDamageText(acknowledgedStreams: number): string {
  return acknowledgedStreams === 0
    ? 'none found'
    : `nothing new; acknowledged in ${counted(acknowledgedStreams, 'stream')}`;
}

/** The numbers of streams without a snapshot, with acknowledged damage, and with damage that is not acknowledged. */
export interface StreamCounts {
  onlyCounted: number;
  acknowledged: number;
  damaged: number;
}

/** `adoptCommand` finds the streams that the catalog lacks. It is undefined if the caller has named the streams. */
export function checkSummaryText(
  summary: CheckSummary,
  header: CheckHeader | undefined,
  { onlyCounted, acknowledged, damaged }: StreamCounts,
  adoptCommand: string | undefined,
): string {
  const { damageCount, damagedStreams, leftOut } = summary;
  const young = `${counted(leftOut.youngFiles, 'file')} younger than ${formatDuration(header?.settleTimeMs ?? 0)}`;
  const skipped = [
    summary.complete ? '' : 'what could not be checked (see above)',
    leftOut.youngFiles > 0 ? `${young} that no snapshot refers to yet` : '',
    leftOut.days > 0 ? `${counted(leftOut.days, 'day')} that retention may be deleting` : '',
    onlyCounted > 0 ? `${counted(onlyCounted, 'stream')} without a snapshot to compare with` : '',
    damaged > damagedStreams ? `the damage in ${counted(damaged - damagedStreams, 'deleted stream')}` : '',
    adoptCommand === undefined ? '' : `any stream that is not in the catalog yet; see '${adoptCommand}'`,
  ].filter((part) => part !== '');
  return `\n${renderFields([
    ['complete', summary.complete ? 'yes' : `NO: ${summary.incompleteReasons.join('; ')}`],
    [
      'damage',
      damageCount === 0
        ? noDamageText(acknowledged)
        : `${counted(damageCount, 'finding')} in ${counted(damagedStreams, 'stream')}`,
    ],
    ['notices', count(summary.noticeCount)],
    ['left out', skipped.join('; ') || 'nothing in these streams'],
    ...(header === undefined || header.note === '' ? [] : [['note', header.note] as const]),
    ['listed', amountText({ objectCount: summary.objectsListed, byteCount: summary.bytesListed })],
    ['duration', formatDuration(summary.elapsedMs)],
  ])}`;
}

/** `expectedObjects`: what these streams had at the last scan. Without it, the estimate assumes that all have the same size. */
export function checkProgressText(progress: CheckProgress, expectedObjects: number | undefined): string {
  const { streamsDone, streamCount, objectsListed, elapsedMs } = progress;
  const part = expectedObjects ? objectsListed / expectedObjects : streamsDone / streamCount;
  const done = `${count(streamsDone)} of ${counted(streamCount, 'stream')}, ${counted(objectsListed, 'object')} listed`;
  return done + estimateText(part, elapsedMs);
}

/** The end of a line of progress. '' while no estimate is possible. */
export function estimateText(part: number, elapsedMs: number): string {
  if (!(part >= PART_MIN && part < 1)) return '';
  const leftMs = Math.ceil((elapsedMs * (1 - part)) / part / 1_000) * 1_000;
  return `, ${Math.floor(part * 100)} %, about ${formatDuration(leftMs)} left`;
}

export function repairRow(stream: string, { day, entryCount, key, outcome, reason }: RepairStep): string[] {
  const results: Readonly<Record<RepairStep['outcome'], string>> = {
    PLANNED: `would write ${key}`,
    WRITTEN: `wrote ${key}`,
    WAITING: 'nothing to write: the next retention run heals it',
    REFUSED: `refused: ${reason}`,
    FAILED: `failed: ${reason}`,
    UNKNOWN: reason,
  };
  return [stream, day, count(entryCount), results[outcome]];
}
