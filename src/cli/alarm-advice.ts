/** What an operator does about each alarm, in a few words and with the command to begin with. The alarm's own message has the details. */
import type { AlarmKind } from '../node/api/alarm.js';
import type { Alarm, LeaderStatus, NodeStatus } from '../client/index.js';

type Advice = (member: string) => string;

/** The most serious alarm comes first. */
export const ALARM_ADVICE: Readonly<Record<AlarmKind, Advice>> = {
  COMMITTED_ENTRIES_LOST: (member) =>
    `keep the data directory of ${member}, and do not replace it; 'sexton purge list' shows that purges are paused`,
  DIGEST_MISMATCH: (member) =>
    `copy the data directory of ${member}, then let it rejoin as a new member; 'sexton member list' shows all members`,
  TIME_UNKNOWN: () => `correct the wrong clock, or start another member; 'sexton doctor' shows the clocks`,
  NO_FAULT_TOLERANCE: () => `start the members that are away; 'sexton member list' shows them`,
  MEMBER_UNREACHABLE: (member) =>
    `start the node of ${member}, or repair its network; see 'sexton member list'`,
  MEMBERS_DISCONNECTED: () => `check the network between the two members; see 'sexton member list'`,
  DISK_NEARLY_FULL: (member) => `free space on the disk of ${member}, or it will stop`,
  STORAGE_NOT_READY: () =>
    `check the object store and its credentials; 'sexton purge list' shows the purges that wait`,
  FOREIGN_MARKER: () => `check that --object-store names the right bucket; see 'sexton purge list'`,
  PURGES_PAUSED_AFTER_RESTORE: () =>
    `compare 'sexton stream list --all' with what you expect, then run 'sexton purge resume --all'`,
  PURGE_BLOCKED: () =>
    `remove the cause that 'sexton purge list --phase BLOCKED' shows, then run 'sexton purge retry NAME'`,
  PURGES_STOPPED: () => `if purges were paused on purpose and may continue, run 'sexton purge resume --all'`,
  COMMITTED_TIME_AHEAD: () => `check time synchronisation on all members; see 'sexton doctor'`,
  CLOCK_OFFSET: (member) => `check time synchronisation on ${member}; see 'sexton doctor'`,
  CLIENTS_STILL_SENDING: () =>
    `stop the clients of deleted streams; 'sexton purge list --phase DRAINING' names the nodes`,
  STREAM_REBORN: () =>
    `stop the clients of streams that were deleted; 'sexton stream list' shows the new incarnations`,
  INSECURE: (member) =>
    `start ${member} with TLS and an access file, and without --insecure; see 'sexton serve --help'`,
};

const KINDS = Object.keys(ALARM_ADVICE);

/** Alarms of a kind that only a newer server knows are the last ones. */
export function worstFirst(alarms: readonly Alarm[]): readonly Alarm[] {
  const rank = ({ kind }: Alarm): number => (KINDS.includes(kind) ? KINDS.indexOf(kind) : KINDS.length);
  return alarms.toSorted((a, b) => rank(a) - rank(b));
}

export function adviceFor({ kind, memberId, message }: Alarm): string {
  const member = memberId === 0 ? 'the object store' : `member ${memberId}`;
  return Object.hasOwn(ALARM_ADVICE, kind) ? ALARM_ADVICE[kind as AlarmKind](member) : message;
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
