/** Formats purges for a terminal: a table, and above it a summary of all purges. */
import type { Pause, Purge, PurgePage, PurgeSummary, PurgeWait, StoreLoad } from '../../client/index.js';
import { printable } from '../../shared/text.js';
import { formatDuration } from '../duration.js';
import {
  bytes,
  count,
  deleteText,
  pauseText,
  phaseText,
  qualifiedName,
  stateText,
  time,
} from '../terminal/format.js';
import { MAY_BE_EMPTIED, mayBeEmptied } from './standalone.js';
import { type Column, renderFields, renderTable, type TableLook } from '../terminal/table.js';
import { hasStoredPause } from './stored-pause.js';
import { waitsOf, waitText } from './waits.js';

export const PURGE_COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'INCARNATION', align: 'right' },
  { title: 'PHASE' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'RATE', align: 'right' },
  { title: 'LEFT', align: 'right' },
  { title: 'TRIES', align: 'right' },
  { title: 'NEXT TRY' },
  { title: 'REASON' },
];

export function purgeTable(purges: readonly Purge[], nowMs: number, look: TableLook = {}): string {
  return renderTable(
    PURGE_COLUMNS,
    purges.map((purge) => purgeRow(purge, nowMs)),
    look,
  );
}

/** The summary above the table: all purges of the cluster, and the load on the object store that they share. */
export function purgeHeader({ summary, storeLoad }: Pick<PurgePage, 'summary' | 'storeLoad'>): string {
  const load = storeLoad.concurrencyMax > 0 ? `store requests: ${storeLoadText(storeLoad)}\n` : '';
  return `purges: ${printable(purgeSummaryText(summary))}\n${load}\n`;
}

export function purgeRow(purge: Purge, nowMs: number): string[] {
  const { stream, objectsPerSecond } = purge;
  const { purge: status } = stream;
  const nextMs = stream.state === 'PURGED' ? status?.nextAttemptTimeMs : waitsOf(stream)[0]?.endTimeMs;
  return [
    qualifiedName(stream),
    String(stream.incarnation),
    phaseText(stream),
    ...sizeCells(purge),
    objectsPerSecond > 0 ? `${count(Math.round(objectsPerSecond))}/s` : '-',
    left(purge),
    String(status?.attempts ?? 0),
    nextMs === undefined || nextMs <= nowMs ? '-' : `in ${formatDuration(nextMs - nowMs)}`,
    reason(purge),
  ];
}

/** One purge, with all that it waits for: a table would cut that. */
export function purgeDetails(purge: Purge, { clusterPause }: PurgeSummary, nowMs: number): string {
  const { stream } = purge;
  const waits = waitsOf(stream).map((wait) =>
    wait.kind === 'CLUSTER_PAUSE' ? { ...wait, message: wait.message + since(clusterPause) } : wait,
  );
  return renderFields([
    ['stream', `${qualifiedName(stream)}, incarnation ${stream.incarnation}, ${stateText(stream)}`],
    ['deleted', deleteText(stream)],
    ['phase', phaseText(stream)],
    ...waits.flatMap((wait) => [['why', waitText(wait)] as const, ...endField(wait, nowMs)]),
    ['objects', sizeText(purge)],
  ]);
}

function endField({ kind, endTimeMs }: PurgeWait, nowMs: number): (readonly [string, string])[] {
  if (endTimeMs === undefined) return [];
  const rest = endTimeMs > nowMs ? `, in ${formatDuration(endTimeMs - nowMs)}` : '';
  const label = kind === 'BLOCK' || kind === 'RETRY' ? 'next try' : 'wait ends';
  return [[label, `${kind === 'DRAIN' ? 'about ' : ''}${time(endTimeMs)}${rest}`]];
}

/** Without a column title, a count of deleted objects would read as the size of the stream. */
function sizeText(purge: Purge): string {
  const [objects, size] = sizeCells(purge);
  if ((purge.stream.purge?.objectsDeleted ?? 0) > 0) return `${objects} (${size}) deleted so far`;
  if (mayBeEmptied(purge.stream))
    return purge.willFree === undefined
      ? MAY_BE_EMPTIED
      : `${objects} (${size}) at the last scan; ${MAY_BE_EMPTIED}`;
  return purge.willFree === undefined
    ? 'none deleted yet, and no scan has counted them'
    : `${objects} (${size})`;
}

/** What the purge has deleted. Before it begins: what it will delete by the last scan, marked with `~`. */
function sizeCells({ stream: { state, purge }, willFree }: Purge): readonly [objects: string, bytes: string] {
  const { objectsDeleted = 0, bytesDeleted = 0 } = purge ?? {};
  if (objectsDeleted > 0 || state === 'PURGED') return [count(objectsDeleted), bytes(bytesDeleted)];
  if (willFree === undefined) return ['-', '-'];
  return [`~${count(willFree.objectCount)}`, `~${bytes(willFree.byteCount)}`];
}

/**
 * `>1,000`: the listing is not finished. `~1,000`: estimated from the folders so far. `1,000`: everything is listed.
 */
export function left({ estimate }: Purge): string {
  if (estimate === undefined) return '-';
  const { basis, objectsLeft, timeLeftMs } = estimate;
  if (basis === 'AT_LEAST' && objectsLeft === 0) return '-';
  const sign = basis === 'LISTED' ? '' : basis === 'FOLDERS' ? '~' : '>';
  const hasTime = basis !== 'AT_LEAST' && timeLeftMs !== undefined && objectsLeft > 0;
  return `${sign}${count(objectsLeft)}${hasTime ? ` in ${formatDuration(Math.ceil(timeLeftMs / 1_000) * 1_000)}` : ''}`;
}

/** What delays the purge most. For a finished one: why its sweep has failed. */
export function reason({ stream }: Purge): string {
  return waitsOf(stream)[0]?.message ?? stream.purge?.lastError ?? '';
}

function since(pause: Pause | undefined): string {
  return pause === undefined ? '' : ` since ${pauseText(pause)}`;
}

/** The number of streams in each phase, and the reason if all purges are stopped. */
export function purgeSummaryText(purges: PurgeSummary): string {
  const { stopReason, pauseReason } = purges;
  const counts =
    `${count(purges.running)} running, ${count(purges.waiting)} waiting, ${count(purges.retrying)} retrying, ` +
    `${count(purges.blocked)} blocked${purges.paused > 0 ? `, ${count(purges.paused)} paused individually` : ''}` +
    (purges.draining > 0 ? `, ${count(purges.draining)} waiting past the point of no return` : '') +
    (purges.clientsStillSending > 0
      ? ` (${count(purges.clientsStillSending)} waiting for clients to stop sending)`
      : '') +
    (purges.sweepsRetrying > 0 ? `, ${count(purges.sweepsRetrying)} sweeps retrying` : '') +
    (purges.rebornStreams > 0 ? `, ${count(purges.rebornStreams)} purged streams with new objects` : '');
  const stop = `NOTHING IS PURGED: ${purges.stopMessage}`;
  if (!hasStoredPause(purges))
    return stopReason === undefined && !purges.clusterPaused ? counts : `${counts}; ${stop}`;
  const stored = since(purges.clusterPause);
  const pause =
    pauseReason === 'RESTORED'
      ? `ALL PAUSED because the catalog is outdated${stored && `, and also${stored}`}`
      : `ALL PAUSED${stored}`;
  const isOnlyPaused = stopReason === undefined || stopReason === 'PAUSED' || stopReason === 'RESTORED';
  return isOnlyPaused ? `${counts}; ${pause}` : `${counts}; ${pause}; ${stop}`;
}

export function storeLoadText(load: StoreLoad): string {
  const parts = [
    `${load.requestsInFlight} in flight (current limit ${load.concurrencyLimit}, maximum ${load.concurrencyMax})`,
    `${load.requestsPerSecond.toFixed(1)}/s${load.requestsPerSecondMax > 0 ? ` (limit ${load.requestsPerSecondMax}/s)` : ''}`,
  ];
  if (load.requestsWaiting > 0) parts.push(`${load.requestsWaiting} waiting`);
  if (load.throttledTotal > 0) parts.push(`throttled ${load.throttledTotal} times`);
  if (load.quietMs !== undefined) parts.push(`sending again in ${formatDuration(load.quietMs)}`);
  return parts.join(', ');
}
