/** Formats audit findings, the audit summary and adoptions for a terminal. */
import type {
  AdoptAnswer,
  AuditFinding,
  AuditHeader,
  AuditProgress,
  AuditSummary,
} from '../../client/index.js';
import { printable } from '../../shared/text.js';
import { formatDuration } from '../duration.js';
import { bytes, count, counted, qualifiedName, time } from '../terminal/format.js';
import { type Column, renderFields } from '../terminal/table.js';

export const FINDING_COLUMNS: readonly Column[] = [
  { title: 'FINDING' },
  { title: 'PREFIX' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'OLDEST WRITE' },
  { title: 'NEWEST WRITE' },
  { title: 'WRITERS' },
  { title: 'NOTE' },
];

/** Kinds of findings for which the audit does not count the objects. */
const UNCOUNTED = new Set(['UNKNOWN_STREAM', 'FOREIGN', 'GONE_NODE_METADATA']);
const WRITERS_SHOWN = 3;

export function findingRow(finding: AuditFinding): string[] {
  const isCounted = finding.objectCount > 0 || !UNCOUNTED.has(finding.finding);
  const notes = [
    finding.tooYoung ? 'written recently' : '',
    finding.adoptable ? 'adoptable' : '',
    finding.note,
  ];
  return [
    finding.finding,
    finding.prefix,
    isCounted ? count(finding.objectCount) : '-',
    isCounted && finding.finding !== 'UNFINISHED_UPLOAD' ? bytes(finding.byteCount) : '-',
    time(finding.oldestWriteTimeMs),
    time(finding.newestWriteTimeMs),
    writers(finding.writerNodeIds),
    notes.filter((note) => note !== '').join('; '),
  ];
}

function writers(nodeIds: readonly string[]): string {
  const shown = nodeIds.slice(0, WRITERS_SHOWN).join(',');
  const more = nodeIds.length - WRITERS_SHOWN;
  return shown === '' ? '-' : more > 0 ? `${shown} +${more}` : shown;
}

export function headerText({ description, revision, parseableDeploymentId, note }: AuditHeader): string {
  const deployment = parseableDeploymentId === '' ? '' : `, Parseable deployment ${parseableDeploymentId}`;
  const noteLine = note === '' ? '' : `${printable(note)}\n`;
  return `${printable(description)}${printable(deployment)}, compared with revision ${revision}\n${noteLine}\n`;
}

export function summaryText(summary: AuditSummary): string {
  return `\n${renderFields([
    ['complete', summary.complete ? 'yes' : `NO: ${summary.incompleteReason}`],
    ['findings', count(summary.findingCount)],
    ['leftovers', `${counted(summary.leftoverObjects, 'object')}, ${bytes(summary.leftoverBytes)}`],
    ['listed', `${counted(summary.objectsListed, 'object')}, ${bytes(summary.bytesListed)}`],
    ['duration', formatDuration(summary.elapsedMs)],
  ])}`;
}

/** One line of progress, without a newline. */
export function progressText(
  { objectsListed, requestsMade, lastKey }: AuditProgress,
  estimate: string | undefined,
): string {
  const parts = [`${count(objectsListed)} objects listed`, `${count(requestsMade)} requests`, estimate];
  return `${parts.filter((part) => part !== undefined).join(', ')}  ${lastKey}`;
}

/** The table must fit into 80 columns, so values that are equal in all rows have no column. */
export function adoptionColumns(as: 'active' | 'deleted'): readonly Column[] {
  return [
    { title: 'STREAM' },
    { title: 'PREFIX' },
    { title: 'OBJECTS', align: 'right' },
    { title: 'BYTES', align: 'right' },
    { title: 'NEWEST WRITE' },
    ...(as === 'deleted' ? [{ title: 'PURGE AFTER' }] : []),
    { title: 'RESULT' },
  ];
}

/** In the order of {@link adoptionColumns}. */
export function adoptionRow(
  { stream, executed, objectCount, byteCount, newestWriteTimeMs }: AdoptAnswer,
  as: 'active' | 'deleted',
): string[] {
  return [
    qualifiedName(stream),
    stream.prefix,
    count(objectCount),
    bytes(byteCount),
    time(newestWriteTimeMs),
    ...(as === 'deleted' ? [time(stream.purgeAfterMs)] : []),
    executed ? `adopted, incarnation ${stream.incarnation}` : 'would be adopted',
  ];
}
