/** The first line of `sexton status`: whether all is well, and if not, what to do first. */
import type { Alarm, LeaderStatus, NodeStatus, PurgeSummary } from '../../client/index.js';
import { worstFirst } from '../../shared/alarm-table.js';
import type { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { handshakeAdvice } from '../../shared/handshake-problem.js';
import { type Paint, plain } from '../terminal/style.js';
import { adviceFor } from './alarm-advice.js';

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

/** A new leader needs this long to find an overdue purge again: five minutes without progress, and two to notice it. */
const OVERDUE_FOUND_AFTER_MS = 7 * MINUTE_MS;

/** Whether a due purge is older than the leader's term, so that the last leader may have had an alarm that this one has not raised yet. */
export function isEarlyForAlarms({ leaderSinceMs, purges }: LeaderStatus, nowMs: number): boolean {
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
  return `the leader does not know whether ${who} ${ids.length === 1 ? 'is' : 'are'} well (silent, or a version too old to report)`;
}

/** Describes a half-done change of the cluster, if there is one. That is no alarm, because somebody may be working on it. */
export function unfinishedText(
  { members }: Pick<LeaderStatus, 'members'>,
  nodes: readonly Pick<NodeStatus, 'memberId' | 'version'>[],
): string | undefined {
  const absent = members.find(({ member, reachable }) => member.role === 'LEARNER' && !reachable);
  if (absent !== undefined)
    return `member ${absent.member.memberId} is a learner that does not answer: start it, or remove it`;
  // An endpoint may lead to a node that was removed.
  const running = members.flatMap(
    ({ member }) => nodes.find(({ memberId }) => memberId === member.memberId) ?? [],
  );
  if (new Set(running.map(({ version }) => version)).size <= 1) return undefined;
  const list = running.map(({ memberId, version }) => `member ${memberId} has ${version}`).join(', ');
  return `the members run different versions (${list}): finish the upgrade`;
}

interface VerdictOptions {
  readonly alarmsFollow?: boolean;
  readonly isEarly?: boolean;
  /** From {@link unreportedText}. */
  readonly unreported?: string | undefined;
  /** From {@link unfinishedText}. */
  readonly unfinished?: string | undefined;
}

export function verdictLine(
  alarms: readonly Alarm[],
  paint: Paint = plain,
  purges?: Failing,
  { alarmsFollow = false, isEarly = false, unreported, unfinished }: VerdictOptions = {},
): string {
  const [worst] = worstFirst(alarms);
  const retrying = purges && retryingText(purges);
  if (worst === undefined && retrying !== undefined)
    return `${paint('WARNING')}  ${retrying}${purges?.retrying === 0 ? '' : "; see 'sexton purge list'"}\n`;
  if (worst === undefined && unreported !== undefined)
    return `${paint('OK')}  no alarm so far, but ${unreported}; see 'sexton doctor'\n`;
  if (worst === undefined && unfinished !== undefined)
    return `${paint('OK')}  no alarm, but ${printable(unfinished)}\n`;
  if (worst === undefined && isEarly)
    return `${paint('OK')}  no alarm so far, but the leader is new, and counts the waits of purges from zero; see 'sexton purge list'\n`;
  if (worst === undefined) return `${paint('OK')}  all is well\n`;
  const more = alarms.length === 1 ? '' : ` (${alarms.length - 1} more below)`;
  const name = worst.kind === 'UNKNOWN' ? '' : `${worst.kind}${more}: `;
  const [whatToDo, next] = adviceFor(worst);
  const details = alarmsFollow && next === 'sexton status' ? 'the alarm below' : `'${next}'`;
  return `${paint('ALARM')}  ${printable(`${name}${whatToDo}; see ${details}`)}\n`;
}

/** `error`: why the leader's status could not be read. */
export function noLeaderLine({ reason, message }: SextonError, paint: Paint = plain): string {
  const advice = handshakeAdvice(message);
  if (advice !== undefined) return `${paint('ALARM')}  the nodes that answer know no leader: ${advice}\n`;
  const text =
    reason === 'NO_LEADER'
      ? 'the cluster has no leader: start the nodes that do not answer, and check their load and the network between them'
      : reason === 'UNREACHABLE'
        ? 'no node answers: start the nodes, or correct --endpoints'
        : message;
  return `${paint('ALARM')}  ${printable(text)}\n`;
}
