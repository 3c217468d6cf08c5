/** What `sexton status` prints first: that all is well, or what is not. */
import type { LeaderStatus, NodeStatus, PurgeSummary } from '../../client/index.js';
import { OVERDUE_FOUND_AFTER_MS } from '../../shared/vocabulary/alarm-table.js';
import type { SextonError } from '../../shared/errors.js';
import { counted, printable } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { type Paint, plain } from '../terminal/style.js';
import { alarmLines } from './alarms.js';

type Failing = Pick<PurgeSummary, 'retrying' | 'sweepsRetrying'>;

/** Failures that Sexton retries raise an alarm only when they last. Undefined: there are none. */
export function retryingText({ retrying, sweepsRetrying }: Failing): string | undefined {
  const failed = (count: number, what: string): string =>
    count === 1 ? `1 ${what} has failed and is retried` : `${count} ${what}s have failed and are retried`;
  if (retrying > 0) return failed(retrying, 'purge');
  return sweepsRetrying > 0
    ? `${failed(sweepsRetrying, 'sweep')} (the log of the leader has the cause)`
    : undefined;
}

/** Whether a due purge is older than the leader's term, so that the last leader may have had an alarm that this one has not raised yet. */
function isEarlyForAlarms({ leaderSinceMs, purges }: LeaderStatus, nowMs: number): boolean {
  const ledMs = nowMs - (leaderSinceMs ?? -Infinity);
  return ledMs < OVERDUE_FOUND_AFTER_MS && (purges.oldestPendingAgeMs ?? 0) > Math.max(ledMs, MINUTE_MS);
}

/** "All is well" needs a recent word from every voter. Undefined: the leader has that. */
export function unreportedText({ members }: Pick<LeaderStatus, 'members'>): string | undefined {
  const ids = members
    .filter(({ member, alarmsReported }) => member.role === 'VOTER' && !alarmsReported)
    .map(({ member }) => member.memberId);
  if (ids.length === 0) return undefined;
  const who = `${ids.length === 1 ? 'member' : 'members'} ${ids.join(', ')}`;
  return `the leader does not know whether ${who} ${ids.length === 1 ? 'is' : 'are'} well (no report has arrived)`;
}

/** Describes a half-done change of the cluster, if there is one. That is no alarm, because somebody may be working on it. */
function unfinishedText(
  { members }: Pick<LeaderStatus, 'members'>,
  nodes: readonly Pick<NodeStatus, 'memberId' | 'version'>[],
): string | undefined {
  const absent = members.find(({ member, reachable }) => member.role === 'LEARNER' && !reachable);
  if (absent !== undefined) {
    const id = absent.member.memberId;
    return absent.alarmsReported
      ? `member ${id} is a learner that sends reports, but does not answer: if it does not catch up, check the link to it and its MTU`
      : `member ${id} is a learner that does not answer: start it, or remove it`;
  }
  // An endpoint may lead to a node that was removed.
  const running = members.flatMap(
    ({ member }) => nodes.find(({ memberId }) => memberId === member.memberId) ?? [],
  );
  if (new Set(running.map(({ version }) => version)).size <= 1) return undefined;
  const list = running.map(({ memberId, version }) => `member ${memberId} has ${version}`).join(', ');
  return `the members run different versions (${list}): finish the upgrade`;
}

/** That is no alarm until it is overdue. Undefined: the helper has confirmed every hold and release. */
function pendingRetentionsText({
  retentionsSuspending,
  retentionsRestoring,
}: LeaderStatus): string | undefined {
  const parts = [
    retentionsSuspending > 0 && `suspended for ${counted(retentionsSuspending, 'held stream')}`,
    retentionsRestoring > 0 && `restored for ${counted(retentionsRestoring, 'released stream')}`,
  ].filter(Boolean);
  if (parts.length === 0) return undefined;
  return `no alarm, but the helper has yet to confirm that Parseable's retention is ${parts.join(', and ')}`;
}

/** One line, or the alarms. */
export function verdictText(
  status: LeaderStatus,
  nodes: readonly NodeStatus[],
  nowMs: number,
  paint: Paint = plain,
): string {
  const { alarms, purges } = status;
  if (alarms.length > 0) return alarmLines(alarms, paint);
  const line = (word: string, text: string): string => `${paint(word)}  ${printable(text)}\n`;
  const retrying = retryingText(purges);
  if (retrying !== undefined)
    return line('WARNING', `${retrying}${purges.retrying === 0 ? '' : "; see 'sexton purge list'"}`);
  const retentions = pendingRetentionsText(status);
  if (retentions !== undefined) return line('PENDING', retentions);
  const unreported = unreportedText(status);
  if (unreported !== undefined) return line('OK', `no alarm so far, but ${unreported}; see 'sexton doctor'`);
  const unfinished = unfinishedText(status, nodes);
  if (unfinished !== undefined) return line('OK', `no alarm, but ${unfinished}`);
  // A new leader raises no alarm during its first checks.
  if (purges.stopReason !== undefined || purges.clusterPaused)
    return line('OK', `no alarm so far, but purges wait: ${purges.stopMessage}`);
  if (!isEarlyForAlarms(status, nowMs)) return line('OK', 'all is well');
  return line(
    'OK',
    "no alarm so far, but the leader is too new to know whether a due purge is stuck; see 'sexton purge list'",
  );
}

/** `error`: why the leader's status could not be read. */
export function noLeaderLine({ reason, message, rawMessage }: SextonError, paint: Paint = plain): string {
  // The table below has the error of each endpoint.
  const unreachable = 'no node answers: start the nodes, or check --endpoints, the TLS flags and the network';
  const text =
    reason === 'NO_LEADER' ? `${reason}  ${rawMessage}` : reason === 'UNREACHABLE' ? unreachable : message;
  return `${paint('ALARM')}  ${printable(text)}\n`;
}
