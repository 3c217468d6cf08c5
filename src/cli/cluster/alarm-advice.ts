/** What an operator does about each alarm, in a few words and with the command to begin with. The alarm's own message has the details. */
import type { Alarm, LeaderStatus, NodeStatus } from '../../client/index.js';
import type { AlarmKind } from '../../node/api/alarm.js';
import { CHECK_CLOCK, MEMBERS, type NextCommand, PURGES, VERSION } from '../error-advice.js';

type Advice = readonly [whatToDo: string, next: NextCommand];

const SESSIONS = 'sexton session list';

// The advice is to undelete by name, because --deleted-by would also bring back everything that the principal has deleted on purpose.
const UNDELETE = "run 'sexton stream undelete NAME' for each stream that was deleted by mistake";
const DELETED: NextCommand = 'sexton stream list --state deleted';

/** The most serious alarm comes first. */
const ALARM_ADVICE: Readonly<Record<AlarmKind, (member: string) => Advice>> = {
  COMMITTED_ENTRIES_LOST: (member) => [
    `keep the data directory of ${member}, do not replace it, and leave purges paused`,
    PURGES,
  ],
  DIGEST_MISMATCH: (member) => [
    `copy the data directory of ${member}, then let it rejoin as a new member`,
    MEMBERS,
  ],
  TIME_UNKNOWN: () => ['correct the wrong clock, or start another member', CHECK_CLOCK],
  NO_FAULT_TOLERANCE: () => ['start the members that are down', MEMBERS],
  MEMBER_UNREACHABLE: (member) => [`start the node of ${member}, or repair its network`, MEMBERS],
  MEMBERS_DISCONNECTED: () => ['check the network between the two members', MEMBERS],
  DISK_NEARLY_FULL: (member) => [`free space on the disk of ${member}, or it will stop`, 'df -h DATA_DIR'],
  CERTIFICATE_INVALID: (member) => [`replace the certificate files of ${member}`, 'sexton doctor'],
  FILE_REFUSED: (member) => [`correct the file that ${member} has refused`, 'sexton doctor'],
  ACCESS_LOG_FAILED: (member) => [`let ${member} write the file in its --access-log`, 'sexton doctor'],
  STORAGE_NOT_READY: () => [
    "check the object store and the leader's credentials for it; if only the leader is affected, run 'sexton leader transfer'; 'sexton doctor' tests a store if you give it the members' --object-store",
    'sexton status',
  ],
  FOREIGN_MARKER: () => ['check that --object-store names the right bucket', 'sexton status'],
  PURGES_PAUSED_AFTER_RESTORE: () => [
    `the catalog may be outdated, and ingest nodes wait too; restore a newer backup, or repeat the lost creates, undeletes, holds, pauses and policy changes, then run 'sexton purge resume --all'`,
    'sexton stream list --all',
  ],
  PURGES_AWAIT_APPROVAL: () => [
    `${UNDELETE}, and have an admin run 'sexton purge approve NAME' for the others`,
    'sexton stream list --awaits-approval',
  ],
  GRACE_PERIOD_RAISED: () => [UNDELETE, DELETED],
  GRACE_PERIOD_SHORT: () => [UNDELETE, DELETED],
  EVENTS_REFUSED: () => [`${UNDELETE}, and stop the clients of the others`, DELETED],
  PURGE_BLOCKED: () => [
    `follow the advice in the alarm, or remove the cause and run 'sexton purge retry NAME'`,
    'sexton purge list --phase BLOCKED',
  ],
  PURGES_STOPPED: () => [
    `read the reason in the alarm, or in the line 'purges' of 'sexton status'; only if purges may continue, run 'sexton purge resume --all'`,
    PURGES,
  ],
  STREAMS_DAMAGED: () => [`repair the streams, then run 'sexton usage --scan'`, 'sexton check'],
  COMMITTED_TIME_AHEAD: () => ['check time synchronisation on all members', CHECK_CLOCK],
  CLOCK_OFFSET: (member) => [`check time synchronisation on ${member} and on the leader`, CHECK_CLOCK],
  CERTIFICATE_EXPIRING: (member) => [
    `renew the certificate that the alarm of ${member} names`,
    'sexton doctor',
  ],
  ISSUER_UNREACHABLE: (member) => [
    `check the issuer of JWTs, and the network from ${member} to it`,
    'sexton doctor',
  ],
  GATEWAY_GONE: () => ['start the gateway, or see its log', SESSIONS],
  INGEST_NODE_DOWN: () => [
    'correct what the alarm says about the node; the alarm then ends by itself',
    SESSIONS,
  ],
  HELPER_GONE: () => [
    `start the helper with all nodes; if a node was removed for good, run 'sexton parseable release URL'`,
    SESSIONS,
  ],
  PURGE_OVERDUE: () => [
    'remove the cause that the alarm names, unless it says that the wait ends by itself',
    'sexton status',
  ],
  BACKUP_OVERDUE: () => [
    'check the place in --backup-to, its free space and its permissions; the leader retries within ten minutes',
    'sexton status',
  ],
  MEMBER_WITHOUT_STORE: (member) => [
    `check the credentials of ${member} for the object store, and its network`,
    'sexton status',
  ],
  CLIENTS_STILL_SENDING: () => ['stop the clients of deleted streams', 'sexton purge list --phase DRAINING'],
  STREAM_REBORN: () => [
    'unless the stream is adopted already, do what the alarm says; then keep it, or stop its clients and delete it. The alarm ends within an hour of the adoption',
    'sexton purge list --phase DONE',
  ],
  SCAN_FAILING: () => ['remove the cause, and scan again', 'sexton usage --scan'],
  RESIDUE_FOUND: () => [`have the residue purged, then run 'sexton usage --scan'`, 'sexton audit'],
  INSECURE: (member) => [
    `start ${member} with TLS and an access file, and without --insecure`,
    'sexton serve --help',
  ],
};

const KINDS = Object.keys(ALARM_ADVICE);

/** Alarms of a kind that only a newer server knows are the last ones. */
export function worstFirst(alarms: readonly Alarm[]): readonly Alarm[] {
  const rank = ({ kind }: Alarm): number => (KINDS.includes(kind) ? KINDS.indexOf(kind) : KINDS.length);
  return alarms.toSorted((a, b) => rank(a) - rank(b));
}

export function adviceFor({ kind, memberId, message }: Alarm): Advice {
  const member = memberId === 0 ? 'the object store' : `member ${memberId}`;
  return Object.hasOwn(ALARM_ADVICE, kind)
    ? ALARM_ADVICE[kind as AlarmKind](member)
    : [`${message}; a newer version of this command has advice for it`, VERSION];
}

/** The alarms of the leader, and those that only the nodes know, about themselves. An error is a node that did not answer. */
export function withNodeAlarms(
  leader: Pick<LeaderStatus, 'alarms'>,
  nodes: readonly (NodeStatus | Error)[],
): readonly Alarm[] {
  const all = [...leader.alarms];
  for (const node of nodes) {
    if (node instanceof Error) continue;
    for (const alarm of node.alarms) {
      const isKnown = all.some(({ kind, memberId }) => kind === alarm.kind && memberId === alarm.memberId);
      if (!isKnown) all.push(alarm);
    }
  }
  return all;
}
