/** Formats the state of the cluster for a terminal: its leader, its members and their links, and the object store. */
import type {
  ClockMeasurement,
  HealthAnswer,
  LeaderStatus,
  MemberLink,
  MemberProgress,
  NodeStatus,
  ObjectStoreStatus,
} from '../../client/index.js';
import { worstFirst } from '../../shared/alarm-table.js';
import { STREAM_STATES } from '../../shared/enum-names.js';
import { printable } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { formatDuration } from '../duration.js';
import { purgeSummaryText, storeLoadText } from '../purges/render.js';
import { by, bytes, count, counted, qualifiedName, time } from '../terminal/format.js';
import { type Paint, plain } from '../terminal/style.js';
import { type Column, renderFields, renderTable, type TableLook } from '../terminal/table.js';
import { isEarlyForAlarms, unfinishedText, unreportedText, verdictLine } from './verdict.js';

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

export function leaderStatusText(
  status: LeaderStatus,
  nowMs: number,
  look: TableLook = {},
  nodes: readonly NodeStatus[] = [],
): string {
  const paint = look.paint ?? plain;
  const { purges, objectStore, streamCounts } = status;
  const states = STREAM_STATES.map(
    (state) => `${count(streamCounts[state] ?? 0)} ${state.toLowerCase()}`,
  ).join(', ');
  const lead =
    status.leaderSinceMs === undefined
      ? ''
      : `, for ${formatDuration(Math.max(0, nowMs - status.leaderSinceMs))}`;
  // A cause can be long, so it is printed only once.
  const once = (cause: string): string =>
    status.alarms.some(({ message }) => message.includes(cause)) ? 'see the alarm below' : cause;
  const fields: [string, string][] = [
    ['cluster', status.clusterId],
    ['leader', `member ${status.leader.memberId} at ${status.leader.address}, term ${status.term}${lead}`],
    ['log', `commit ${status.commitIndex}, applied ${status.appliedIndex}, revision ${status.revision}`],
    ['streams', states],
    ['purges', purgeSummaryText({ ...purges, stopMessage: once(purges.stopMessage) })],
    ['next purge', nextPurgeText(status, nowMs)],
    // A leader that is killed has not committed its last count.
    [
      'deleted',
      `${purges.objectsDeletedTotal > 0 ? 'at least ' : ''}${counted(purges.objectsDeletedTotal, 'object')}, ${bytes(purges.bytesDeletedTotal)}`,
    ],
    ['object store', storeText({ ...objectStore, problem: once(objectStore.problem) })],
  ];
  for (const limit of objectStore.limits ?? []) fields.push(['store limit', limit]);
  if (nodes.length > 0 && nodes.every(({ backupTo }) => backupTo === 'off'))
    fields.push(['backups', 'none are scheduled, because --backup-to is not set']);
  if (nodes.some(({ backupsShareDisk }) => backupsShareDisk === true))
    fields.push([
      'backups',
      "on a member's own disk, so they cannot reveal its rollback; see 'sexton doctor'",
    ]);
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
    memberState(progress, status),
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
  const verdict = verdictLine(status.alarms, paint, purges, {
    alarmsFollow: true,
    isEarly: isEarlyForAlarms(status, nowMs),
    unreported: unreportedText(status),
    unfinished: unfinishedText(status, nodes),
  });
  return `${verdict}\n${renderFields(fields)}\n${renderTable(MEMBER_COLUMNS, members, look)}${matrix}${alarms === '' ? '' : `\n${alarms}`}`;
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
  const seesNothingDue =
    purges.oldestPendingAgeMs === undefined && purges.stopReason === undefined && !purges.clusterPaused;
  let when = state === 'PURGING' ? 'in progress' : 'due now';
  if (stream.purge?.phase === 'BLOCKED') when = 'blocked';
  else if (state === 'DELETED' && leftMs > 0) when = `in ${formatDuration(leftMs)}, at ${time(purgeAfterMs)}`;
  else if (state === 'DELETED' && leftMs < -MINUTE_MS && seesNothingDue)
    when = "due by this computer's clock, but not yet by the cluster's";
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
  return `${featureLevel}; ${featureLevelMax} follows when the upgrade and its rollback window are complete on ${where}`;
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

/** The state in one word, for the tables of `status` and `member list`. */
export function memberState(
  { member, reachable, state }: MemberProgress,
  { leader, alarms }: LeaderStatus,
): string {
  if (member.memberId === leader.memberId) return 'leader';
  if (alarms.some(({ kind, memberId }) => kind === 'DISK_STALLED' && memberId === member.memberId))
    return 'stalled';
  return reachable ? (state ?? 'UNKNOWN').toLowerCase() : 'unreachable';
}

/** What keeps a delete request that arrives after its purge from harming a new stream. */
function lateDeleteText({ conditionalDelete, versioned }: ObjectStoreStatus): string {
  if (conditionalDelete) return 'conditions protect a reused prefix';
  return versioned ? 'only versioning protects a reused prefix' : 'a purged prefix is never reused';
}

function storeText(store: ObjectStoreStatus): string {
  if (!store.ready) return `${store.description} (not ready: ${store.problem})`;
  if (store.probeTimeMs === undefined) return store.description;
  const capabilities = [
    store.versioned ? 'versioned' : 'not versioned',
    store.enforcesExpiry
      ? 'refuses expired requests'
      : `accepts expired requests, so ${lateDeleteText(store)}`,
    store.conditionalDelete ? 'conditional deletes' : 'no conditional deletes',
    `batches of ${store.deleteBatchLimit}`,
    ...(store.clock === undefined ? [] : [`clock ${clockText(store.clock)}`]),
  ];
  return `${store.description} (${capabilities.join(', ')})`;
}

/**
 * One row for each receiving member, one column for each sending member. `?`: the receiver has sent no recent report.
 */
function linkMatrix({ members, links }: LeaderStatus, look: TableLook = {}): string {
  const ids = members.map(({ member }) => member.memberId);
  const columns: readonly Column[] = [
    { title: 'HEARD FROM' },
    ...ids.map((id): Column => ({ title: String(id), align: 'right' })),
  ];
  const rows = ids.map((from) => [
    String(from),
    ...ids.map((to) =>
      to === from ? '-' : linkCell(links.find((link) => link.from === from && link.to === to)),
    ),
  ]);
  return renderTable(columns, rows, look);
}

function linkCell(link: MemberLink | undefined): string {
  if (link === undefined || link.state === 'UNKNOWN') return '?';
  const ago = link.lastHeardMs === undefined ? 'never' : formatDuration(link.lastHeardMs);
  return link.state === 'HEARD' ? ago : `SILENT ${ago}`;
}

/** `+12.5ms ±0.3ms`: how far another clock is ahead, and the maximum error of the measurement. */
export function clockText(clock: ClockMeasurement | undefined): string {
  if (clock === undefined) return '-';
  return `${clock.offsetMs < 0 ? '-' : '+'}${exact(Math.abs(clock.offsetMs))} ±${exact(clock.errorMs)}`;
}

function exact(ms: number): string {
  if (ms < 1_000) return `${ms.toFixed(1)}ms`;
  return ms < MINUTE_MS ? `${(ms / 1_000).toFixed(2)}s` : formatDuration(ms);
}
