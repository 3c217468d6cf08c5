/** Formats streams, purges and the cluster for a terminal. JSON output uses the types of the client instead. */
import { STREAM_STATES } from '../../shared/enum-names.js';
import type {
  DrainWait,
  HealthAnswer,
  LeaderStatus,
  NodeStatus,
  PurgeSummary,
  Stream,
} from '../../client/index.js';
import { worstFirst } from '../alarm-advice.js';
import { formatDuration } from '../duration.js';
import { clockText, linkMatrix } from './links.js';
import { memberState } from './member.js';
import { storeLoadText, storeText } from './store.js';
import { plain, type Paint } from './style.js';
import { verdictLine } from './verdict.js';
import { renderFields, renderTable, type Column, type TableLook } from './table.js';
import { printable } from '../../shared/printable.js';

export function time(timeMs: number | undefined): string {
  return timeMs === undefined ? '-' : new Date(timeMs).toISOString().replace('.000Z', 'Z');
}

export function count(value: number): string {
  return value.toLocaleString('en-US');
}

export function counted(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

export function bytes(value: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;
  let scaled = value;
  let unit = 0;
  while (scaled >= 1024 && unit < units.length - 1) {
    scaled /= 1024;
    unit++;
  }
  return `${unit === 0 ? scaled : scaled.toFixed(1)} ${units[unit] ?? ''}`;
}

export function qualifiedName({ tenant, name }: Pick<Stream, 'tenant' | 'name'>): string {
  return tenant === '' ? name : `${tenant}/${name}`;
}

export const STREAM_COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'INCARNATION', align: 'right' },
  { title: 'STATE' },
  { title: 'REVISION', align: 'right' },
  { title: 'CREATED' },
  { title: 'PURGE AFTER' },
  { title: 'PREFIX' },
];

export function streamRow(stream: Stream): string[] {
  return [
    qualifiedName(stream),
    String(stream.incarnation),
    stream.state,
    String(stream.revision),
    time(stream.createTimeMs),
    time(stream.purgeAfterMs),
    stream.prefix,
  ];
}

const DRAIN_WAIT_TEXT: Readonly<Record<DrainWait, string>> = {
  SESSIONS: "nodes that still hold the stream; see 'sexton purge list'",
  CLIENTS_STILL_SENDING: "clients that still send to the stream; see 'sexton purge list'",
  UNKNOWN: 'a reason that this version of sexton does not know',
};

/** '' = unknown. */
function by(principal: string): string {
  return principal === '' ? '' : ` by ${principal}`;
}

/** The answer to --validate-only. The details would look as if the change had happened, and have no revision yet. */
export function validatedLine(stream: Stream): string {
  const { state, prefix, purgeAfterMs } = stream;
  const purge = purgeAfterMs === undefined ? '' : `, and ${prefix} purged after ${time(purgeAfterMs)}`;
  return `${printable(`the request is valid, and nothing was changed: ${qualifiedName(stream)} would be ${state}${purge}`)}\n`;
}

export function streamDetails(stream: Stream): string {
  const { purge, hold } = stream;
  const fields: [string, string][] = [
    ['stream', qualifiedName(stream)],
    ['incarnation', String(stream.incarnation)],
    ['state', stream.state],
    ['prefix', stream.prefix],
    ['revision', String(stream.revision)],
    ['etag', stream.etag],
    ['created', time(stream.createTimeMs) + by(stream.createdBy)],
  ];
  for (const [key, value] of Object.entries(stream.labels)) fields.push([`label ${key}`, value]);
  if (hold !== undefined) fields.push(['held', `${time(hold.holdTimeMs)}${by(hold.heldBy)}: ${hold.reason}`]);
  if (stream.deleteTimeMs !== undefined)
    fields.push(['deleted', time(stream.deleteTimeMs) + by(stream.deletedBy)]);
  if (stream.tombstoneRevision !== undefined)
    fields.push(['tombstone', `revision ${stream.tombstoneRevision}`]);
  if (stream.purgeAfterMs !== undefined) fields.push(['purge after', time(stream.purgeAfterMs)]);
  if (stream.purgeTimeMs !== undefined) fields.push(['purged', time(stream.purgeTimeMs)]);
  if (stream.reusableAfterMs !== undefined)
    fields.push(['prefix reusable after', time(stream.reusableAfterMs)]);
  if (purge !== undefined) {
    const hasCounts = purge.objectsDeleted > 0 || purge.phase === 'DONE';
    const deleted = `${counted(purge.objectsDeleted, 'object')}, ${bytes(purge.bytesDeleted)}`;
    fields.push([
      'purge',
      `${purge.phase}, ${hasCounts ? deleted : 'no object deleted yet'}` +
        (purge.uploadsAborted > 0 ? `, ${count(purge.uploadsAborted)} uploads` : ''),
    ]);
    if (purge.gracePeriodRaised === true) fields.push(['grace period', "raised to the policy's minimum"]);
    if (purge.awaitsApproval === true) fields.push(['waits for', "an admin's 'sexton purge approve NAME'"]);
    if (purge.approval !== undefined)
      fields.push(['approved', time(purge.approval.approveTimeMs) + by(purge.approval.approvedBy)]);
    if (purge.blockedReason !== undefined) fields.push(['blocked by', purge.blockedReason]);
    if (purge.drainTimeMs !== undefined) fields.push(['drain started', time(purge.drainTimeMs)]);
    if (purge.drainWait !== undefined) fields.push(['waits for', DRAIN_WAIT_TEXT[purge.drainWait]]);
    if (purge.discardNewWrites) fields.push(['new writes', 'are also removed']);
    if (purge.beginTimeMs !== undefined) fields.push(['purge started', time(purge.beginTimeMs)]);
    if (purge.pauseTimeMs !== undefined) fields.push(['paused', time(purge.pauseTimeMs)]);
    if (purge.lastError !== '') fields.push(['last error', purge.lastError]);
    if (purge.lastErrorTimeMs !== undefined) fields.push(['last error at', time(purge.lastErrorTimeMs)]);
    if (purge.lateObjectsDeleted > 0)
      fields.push(['late objects', `${count(purge.lateObjectsDeleted)}, written after the purge`]);
    if (purge.nextAttemptTimeMs !== undefined)
      fields.push([purge.phase === 'DONE' ? 'next sweep' : 'next try', time(purge.nextAttemptTimeMs)]);
  }
  return renderFields(fields);
}

/** `1, 2, and 3` */
const LIST = new Intl.ListFormat('en');

const MEMBER_COLUMNS: readonly Column[] = [
  { title: 'ID', align: 'right' },
  { title: 'ADDRESS' },
  { title: 'ROLE' },
  { title: 'STATE' },
  { title: 'MATCH', align: 'right' },
  { title: 'ENTRIES BEHIND', align: 'right' },
  { title: 'LAST CONTACT', align: 'right' },
  { title: 'CLOCK', align: 'right' },
];

/** The number of streams in each phase, and the reason if all purges are stopped. */
export function summaryText(purges: PurgeSummary): string {
  const { stopReason, clusterPaused, pauseReason } = purges;
  const counts =
    `${count(purges.running)} running, ${count(purges.waiting)} waiting, ${count(purges.retrying)} retrying, ` +
    `${count(purges.blocked)} blocked${purges.paused > 0 ? `, ${count(purges.paused)} paused individually` : ''}` +
    (purges.draining > 0 ? `, ${count(purges.draining)} draining` : '') +
    (purges.clientsStillSending > 0
      ? ` (${count(purges.clientsStillSending)} waiting for clients to stop sending)`
      : '') +
    (purges.sweepsRetrying > 0 ? `, ${count(purges.sweepsRetrying)} sweeps retrying` : '') +
    (purges.rebornStreams > 0 ? `, ${count(purges.rebornStreams)} purged streams created again` : '');
  if (clusterPaused && (stopReason === undefined || stopReason === 'PAUSED' || stopReason === 'RESTORED'))
    return `${counts}; ALL PAUSED${pauseReason === 'RESTORED' ? ' after a restore' : ''}`;
  return stopReason === undefined ? counts : `${counts}; NOTHING IS PURGED: ${purges.stopMessage}`;
}

export function leaderStatusText(status: LeaderStatus, nowMs: number, look: TableLook = {}): string {
  const paint = look.paint ?? plain;
  const { purges, objectStore, streamCounts } = status;
  const states = STREAM_STATES.map(
    (state) => `${count(streamCounts[state] ?? 0)} ${state.toLowerCase()}`,
  ).join(', ');
  const lead =
    status.leaderSinceMs === undefined
      ? ''
      : `, for ${formatDuration(Math.max(0, nowMs - status.leaderSinceMs))}`;
  const fields: [string, string][] = [
    ['cluster', status.clusterId],
    ['leader', `member ${status.leader.memberId} at ${status.leader.address}, term ${status.term}${lead}`],
    ['log', `commit ${status.commitIndex}, applied ${status.appliedIndex}, revision ${status.revision}`],
    ['streams', states],
    ['purges', summaryText(purges)],
    ['next purge', nextPurgeText(status, nowMs)],
    ['deleted', `${counted(purges.objectsDeletedTotal, 'object')}, ${bytes(purges.bytesDeletedTotal)}`],
    ['object store', storeText(objectStore)],
  ];
  for (const limit of objectStore.limits ?? []) fields.push(['store limit', limit]);
  if (status.featureLevel > 0) fields.push(['feature level', featureLevelText(status)]);
  if (purges.lateObjectsTotal > 0) {
    const late = `${count(purges.lateObjectsTotal)} objects were written after the purge of their stream, and then deleted`;
    fields.push(['late objects', late]);
  }
  if (purges.oldestPendingAgeMs !== undefined)
    fields.push(['oldest pending', `due for ${formatDuration(purges.oldestPendingAgeMs)}`]);
  if (objectStore.load.concurrencyMax > 0) fields.push(['store requests', storeLoadText(objectStore.load)]);
  if (status.openSessions > 0) fields.push(['sessions', `${count(status.openSessions)} open`]);
  const members = status.members.map((progress) => [
    String(progress.member.memberId),
    progress.member.address,
    progress.member.role.toLowerCase(),
    memberState(progress, status.leader),
    String(progress.matchIndex),
    String(progress.trailingEntries),
    progress.lastContactMs === undefined ? 'never' : formatDuration(progress.lastContactMs),
    clockText(progress.clock),
  ]);
  const matrix = status.links.length === 0 ? '' : `\n${linkMatrix(status, look)}`;
  const alarms = worstFirst(status.alarms)
    .map(({ kind, message }) => {
      const named = kind === 'UNKNOWN' ? '' : `${kind}  `;
      return `${paint('ALARM')}  ${named}${printable(message)}\n`;
    })
    .join('');
  return `${verdictLine(status.alarms, paint, purges)}\n${renderFields(fields)}\n${renderTable(MEMBER_COLUMNS, members, look)}${matrix}${alarms === '' ? '' : `\n${alarms}`}`;
}

/** What is destroyed next, when, and on whose order. */
function nextPurgeText({ nextPurge, streamCounts, purges }: LeaderStatus, nowMs: number): string {
  const queued = (streamCounts.DELETED ?? 0) + (streamCounts.PURGING ?? 0);
  if (queued === 0) return 'none';
  if (nextPurge === undefined) return "see 'sexton purge list'";
  const { stream, streamCount } = nextPurge;
  if (stream === undefined) return 'none; every deleted stream is held, paused or waits for approval';
  const { state, purgeAfterMs = 0, deleteTimeMs, deletedBy } = stream;
  const leftMs = purgeAfterMs - nowMs;
  let when = state === 'PURGING' ? 'in progress' : 'due now';
  if (stream.purge?.phase === 'BLOCKED') when = 'blocked';
  else if (state === 'DELETED' && leftMs > 0) when = `in ${formatDuration(leftMs)}, at ${time(purgeAfterMs)}`;
  if (purges.stopReason !== undefined) when += ' if purges continue';
  const more = streamCount > 1 ? `; ${count(streamCount - 1)} more pending` : '';
  return `${qualifiedName(stream)}, ${when}; deleted${by(deletedBy)} at ${time(deleteTimeMs)}${more}`;
}

function featureLevelText({ featureLevel, featureLevelMax, featureLevelWaitsFor }: LeaderStatus): string {
  if (featureLevel >= featureLevelMax) return String(featureLevel);
  // A leader of an older version does not name them.
  const where =
    featureLevelWaitsFor.length === 0
      ? 'every member'
      : `${featureLevelWaitsFor.length === 1 ? 'member' : 'members'} ${LIST.format(featureLevelWaitsFor.map(String))}`;
  return `${featureLevel}; ${featureLevelMax} follows when the rollback window has passed on ${where}`;
}

/** Shown when there is no leader: what each node that answers reports about itself. */
export function nodeStatusTable(
  nodes: readonly { readonly endpoint: string; readonly status: NodeStatus | Error }[],
  look: TableLook = {},
): string {
  const columns: readonly Column[] = [
    { title: 'ENDPOINT' },
    { title: 'ID', align: 'right' },
    { title: 'ROLE' },
    { title: 'TERM', align: 'right' },
    { title: 'LEADER' },
    { title: 'COMMIT', align: 'right' },
    { title: 'APPLIED', align: 'right' },
    { title: 'NOTE' },
  ];
  const rows = nodes.map(({ endpoint, status }) =>
    status instanceof Error
      ? [endpoint, '-', '-', '-', '-', '-', '-', status.message]
      : [
          endpoint,
          String(status.memberId),
          status.role.toLowerCase(),
          String(status.term),
          status.leaderId === 0 ? 'none' : String(status.leaderId),
          String(status.commitIndex),
          String(status.appliedIndex),
          status.alarms.map(({ kind, message }) => `ALARM ${kind}: ${message}`).join('; '),
        ],
  );
  return renderTable(columns, rows, look);
}

export function healthLine(answer: HealthAnswer, paint: Paint = plain): string {
  const took = `${answer.tookMs.toFixed(1)} ms`;
  return answer.healthy
    ? `${answer.endpoint} is ${paint('healthy')}: a linearizable read took ${took}\n`
    : `${answer.endpoint} is ${paint('unhealthy')} after ${took}: ${printable(answer.error.message)}\n`;
}
