/** Formats the state of the cluster for a terminal: its leader, its members and their links, and the object store. */
import type {
  Alarm,
  ClockMeasurement,
  HealthAnswer,
  LeaderStatus,
  MemberLink,
  MemberProgress,
  NodeStatus,
  ObjectStoreStatus,
  Stream,
} from '../../client/index.js';
import { STREAM_STATES } from '../../shared/vocabulary/enum-names.js';
import { printable } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { formatDuration } from '../duration.js';
import { purgeSummaryText, storeLoadText } from '../purges/render.js';
import { graceWaitOf, waitsOf } from '../purges/waits.js';
import { by, bytes, count, counted, deleterOf, phaseText, qualifiedName, time } from '../terminal/format.js';
import { type Paint, plain } from '../terminal/style.js';
import { type Column, renderFields, renderTable, type TableLook } from '../terminal/table.js';
import { verdictText } from './verdict.js';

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

/** The figures in the table of members explain these alarms. */
const ABOUT_MEMBERS: ReadonlySet<Alarm['kind']> = new Set([
  'NO_FAULT_TOLERANCE',
  'MEMBER_BEHIND',
  'DISK_STALLED',
  'CLOCK_OFFSET',
  'TIME_UNKNOWN',
] as const);
/** These alarms say why nothing is purged. */
const ABOUT_STOP: ReadonlySet<Alarm['kind']> = new Set([
  'STORAGE_NOT_READY',
  'FOREIGN_MARKER',
  'PURGES_STOPPED',
] as const);

/** A healthy cluster fits a terminal of 80 by 24. Details appear if they explain a problem, or with `isVerbose`. */
export function leaderStatusText(
  status: LeaderStatus,
  nowMs: number,
  look: TableLook = {},
  nodes: readonly NodeStatus[] = [],
  isVerbose = false,
): string {
  const verdict = verdictText(status, nodes, nowMs, look.paint);
  const fields = renderFields(statusFields(status, nodes, nowMs, isVerbose));
  const hasBrokenLink = status.alarms.some(({ kind }) => kind === 'MEMBERS_DISCONNECTED');
  const matrix =
    status.links.length > 0 && (isVerbose || hasBrokenLink) ? `\n${linkMatrix(status, look)}` : '';
  return `${verdict}\n${fields}\n${memberTable(status, look, isVerbose)}${matrix}`;
}

function statusFields(
  status: LeaderStatus,
  nodes: readonly NodeStatus[],
  nowMs: number,
  isVerbose: boolean,
): readonly (readonly [string, string])[] {
  const { leader, leaderSinceMs, purges, objectStore, streamCounts, alarms } = status;
  const { load, limits } = objectStore;
  const fields: [string, string][] = [];
  const add = (label: string, text: string, isShown = true): void => {
    if (isShown) fields.push([label, text]);
  };
  const lead =
    leaderSinceMs === undefined ? '' : `, for ${formatDuration(Math.max(0, nowMs - leaderSinceMs))}`;
  const states = STREAM_STATES.map((state) => `${count(streamCounts[state] ?? 0)} ${state.toLowerCase()}`);
  // A cause can be long, so it is printed only once.
  const stopMessage = alarms.some(({ kind }) => ABOUT_STOP.has(kind))
    ? 'see the alarm above'
    : purges.stopMessage;
  const { running, draining, retrying, blocked, paused, sweepsRetrying, oldestPendingAgeMs } = purges;
  const isStopped = purges.stopReason !== undefined || purges.clusterPaused;
  const hasPurgeNews = isStopped || running + draining + retrying + blocked + paused + sweepsRetrying > 0;
  const isLate = isStopped || alarms.some(({ kind }) => kind === 'PURGE_OVERDUE');
  // A leader that is killed has not committed its last count.
  const deleted = `${purges.objectsDeletedTotal > 0 ? 'at least ' : ''}${counted(purges.objectsDeletedTotal, 'object')}`;

  add('cluster', status.clusterId);
  add(
    'leader',
    `member ${leader.memberId} at ${leader.address}${isVerbose ? `, term ${status.term}` : ''}${lead}`,
  );
  add(
    'log',
    `commit ${status.commitIndex}, applied ${status.appliedIndex}, revision ${status.revision}`,
    isVerbose,
  );
  add('streams', states.join(', '));
  add('purges', purgeSummaryText({ ...purges, stopMessage }), isVerbose || hasPurgeNews);
  add('next purge', nextPurgeText(status, nowMs, isVerbose));
  add('deleted', `${deleted}, ${bytes(purges.bytesDeletedTotal)}`, isVerbose);
  add('object store', storeText(status, isVerbose));
  for (const limit of limits) add('store limit', limit, isVerbose);
  if (nodes.length > 0 && nodes.every(({ backupTo }) => backupTo === 'off'))
    add('backups', 'none are scheduled, because --backup-to is off');
  if (nodes.some(({ backupsShareDisk }) => backupsShareDisk))
    add('backups', "on a member's own disk, and lost with it; see 'sexton doctor'");
  if (status.lastBackupTimeMs !== undefined)
    add('last backup', `${formatDuration(Math.max(0, nowMs - status.lastBackupTimeMs))} ago`, isVerbose);
  add('feature level', featureLevelText(status));
  const late = `${count(purges.lateObjectsTotal)} objects were written after the purge of their stream, and then deleted`;
  add('late objects', late, isVerbose && purges.lateObjectsTotal > 0);
  if (oldestPendingAgeMs !== undefined)
    add('oldest pending', `due for ${formatDuration(oldestPendingAgeMs)}`, isVerbose || isLate);
  if (load.concurrencyMax > 0)
    add('store requests', storeLoadText(load), isVerbose || load.quietMs !== undefined);
  add('sessions', `${count(status.openSessions)} open`, isVerbose && status.openSessions > 0);
  return fields;
}

function memberTable(status: LeaderStatus, look: TableLook, isVerbose: boolean): string {
  const { members, leader, alarms } = status;
  const isPlain =
    members.every(
      ({ member, reachable, state }) => member.role === 'VOTER' && reachable && state !== 'SNAPSHOT',
    ) && !alarms.some(({ kind }) => ABOUT_MEMBERS.has(kind));
  if (isPlain && !isVerbose) {
    const rows = members.map(({ member: { memberId, address } }) => [
      String(memberId),
      address,
      memberId === leader.memberId ? 'leader' : 'follower',
    ]);
    return renderTable(
      [{ title: 'ID', align: 'right' }, { title: 'ADDRESS' }, { title: 'STATE' }],
      rows,
      look,
    );
  }
  const rows = members.map((progress) => [
    String(progress.member.memberId),
    progress.member.address,
    progress.member.role.toLowerCase(),
    // The short table has the same word for a healthy follower.
    isVerbose
      ? memberState(progress, status)
      : memberState(progress, status).replace('replicate', 'follower'),
    String(progress.matchIndex),
    entriesBehind(progress),
    progress.lastContactMs === undefined ? 'never' : formatDuration(progress.lastContactMs),
    clockText(progress.clock),
  ]);
  return renderTable(MEMBER_COLUMNS, rows, look);
}

/** What is destroyed next, when, and on whose order. */
function nextPurgeText({ nextPurge, streamCounts }: LeaderStatus, nowMs: number, isVerbose: boolean): string {
  const queued = (streamCounts.DELETED ?? 0) + (streamCounts.PURGING ?? 0);
  if (queued === 0) return 'none';
  if (nextPurge === undefined) return "see 'sexton purge list'";
  const { stream, streamCount } = nextPurge;
  if (stream === undefined) return 'none; every deleted stream is held, paused or waits for approval';
  const { state, deleteTimeMs } = stream;
  const when = phaseText(stream) + delayText(stream, nowMs, isVerbose);
  // The leader names a stream that can still be saved, even if the purge of another has begun.
  const purging = state === 'DELETED' ? (streamCounts.PURGING ?? 0) : 0;
  const begun = purging > 0 ? ` (${counted(purging, 'purge has', 'purges have')} begun)` : '';
  const more = streamCount > 1 ? `; ${count(streamCount - 1)} more pending${begun}` : '';
  const order = `${by(deleterOf(stream))}${isVerbose ? ` at ${time(deleteTimeMs)}` : ''}`;
  return `${qualifiedName(stream)}, ${when}${order && `; deleted${order}`}${more}`;
}

/** An alarm or the line about all purges has the text of every other wait. */
function delayText(stream: Stream, nowMs: number, isVerbose: boolean): string {
  const dueMs = graceWaitOf(stream)?.endTimeMs;
  if (dueMs !== undefined) {
    if (dueMs <= nowMs) return `, due at ${time(dueMs)} by the cluster's clock`;
    return `, due in ${formatDuration(dueMs - nowMs)}${isVerbose ? `, at ${time(dueMs)}` : ''}`;
  }
  const wait = waitsOf(stream).find(
    ({ kind }) => kind === 'CONSENT' || kind === 'DRAIN' || kind === 'CONFIRMATION',
  );
  return wait === undefined ? '' : `: ${wait.message}`;
}

function featureLevelText({ featureLevel, featureLevelMax, featureLevelWaitsFor }: LeaderStatus): string {
  if (featureLevel >= featureLevelMax) return String(featureLevel);
  // The list is empty if every member is ready, and the level is about to rise.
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
  const has = (alarm: string): boolean =>
    alarms.some(({ kind, memberId }) => kind === alarm && memberId === member.memberId);
  if (has('DISK_STALLED')) return 'stalled';
  if (reachable) return (state ?? 'UNKNOWN').toLowerCase();
  return has('MEMBER_BEHIND') ? 'behind' : 'unreachable';
}

/** Until a member has stored something for this leader, its distance is unknown, and is reported as the whole log. */
export function entriesBehind({ matchIndex, trailingEntries }: MemberProgress): string {
  return matchIndex === 0 && trailingEntries > 0 ? '-' : String(trailingEntries);
}

/** What keeps a delete request that arrives after its purge from harming a new stream. */
function lateDeleteText({ conditionalDelete, versioned }: ObjectStoreStatus): string {
  if (conditionalDelete) return 'conditions protect a reused prefix';
  return versioned ? 'only versioning protects a reused prefix' : 'a purged prefix is never reused';
}

function storeText({ objectStore: store, purges }: LeaderStatus, isVerbose: boolean): string {
  // A starting leader may wait for the backups or for other members, which is not the fault of the store.
  if (!store.ready && purges.stopReason !== 'LEADER_STARTING') return `${store.description} (not ready)`;
  if (!isVerbose || store.probeTimeMs === undefined) return store.description;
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
