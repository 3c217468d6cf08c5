/**
 * Raises the alarms about restart loops and frequent elections. No other alarm shows them, because each absence is too short.
 * Every member counts in its memory, so a new leader already knows of a member's loop. Only a leader sees the gateways.
 */
import { SESSION_TTL_MS_MIN } from '../../catalog/limits.js';
import type { SessionRecord } from '../../catalog/types.js';
import type { LogIndex, MemberId, Term } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { RECURRENCES_TEXT, RECURRING_ENDED_AFTER_MS, Recurrences } from '../../../shared/recurrences.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import type { AlarmView } from '../api/alarm.js';
import type { PeerReports } from './peer-reports.js';

const LOOK_EVERY_MS = SECOND_MS;
/** A shorter burst is one incident. */
const LASTS_MS_MIN = MINUTE_MS;
/** The member that has the alarm about elections may itself be silent for a moment. */
const TAKES_OVER_AFTER_MS = MINUTE_MS;
const ELECTIONS = 'elections';
const UNTIL_END = `This alarm ends ${RECURRING_ENDED_AFTER_MS / MINUTE_MS} minutes after the last`;

export interface InstabilityDeps {
  readonly memberId: MemberId;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly members: () => readonly MemberId[];
  /** Undefined: no leader is known. */
  readonly leaderTerm: () => Term | undefined;
  readonly appliedIndex: () => LogIndex;
  /** Empty unless this member leads. */
  readonly sessions: (isWanted: (record: SessionRecord) => boolean) => readonly SessionRecord[];
  readonly reports: Pick<PeerReports, 'alarmsOf'>;
}

export class Instability {
  readonly #deps: InstabilityDeps;
  readonly #recurrences = new Recurrences();
  /** By the name of the fault. */
  readonly #raised = new Map<string, { readonly alarm: AlarmView; readonly endsAtMs: number }>();
  #lookedMs = -Infinity;
  #lookedIndex = Infinity;
  #leaderTerm: Term | undefined;
  #leftToOtherUntilMs = -Infinity;

  constructor(deps: InstabilityDeps) {
    this.#deps = deps;
  }

  get restartAlarms(): readonly AlarmView[] {
    return [...this.#raised].flatMap(([fault, { alarm }]) => (fault === ELECTIONS ? [] : alarm));
  }

  /** It is an alarm of this member, so that it reaches a leader that has just started and has counted nothing. */
  get electionAlarms(): readonly AlarmView[] {
    const raised = this.#raised.get(ELECTIONS);
    const isLeftToOther = this.#deps.clock.monotonicMs() < this.#leftToOtherUntilMs;
    return raised === undefined || isLeftToOther ? [] : [raised.alarm];
  }

  memberRestarted(memberId: MemberId): void {
    this.#countStart(`member ${memberId}`, memberId);
  }

  tick(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - this.#lookedMs < LOOK_EVERY_MS) return;
    this.#lookedMs = nowMs;
    this.#recurrences.expire(nowMs);
    for (const [fault, { endsAtMs }] of this.#raised) if (nowMs >= endsAtMs) this.#raised.delete(fault);
    if (this.#isOthersAlarm()) this.#leftToOtherUntilMs = nowMs + TAKES_OVER_AFTER_MS;
    this.#countElection();
    this.#countGatewayStarts();
  }

  /** All members see the same elections, and one alarm suffices. The first member keeps it, or the lowest of several first ones. */
  #isOthersAlarm(): boolean {
    const { memberId, members, reports } = this.#deps;
    return members()
      .filter((id) => id < memberId || this.electionAlarms.length === 0)
      .some((id) => reports.alarmsOf(id)?.some(({ kind }) => kind === 'FREQUENT_ELECTIONS') === true);
  }

  #countElection(): void {
    const { memberId, leaderTerm } = this.#deps;
    const before = this.#leaderTerm;
    this.#leaderTerm = leaderTerm() ?? before;
    if (before === undefined || before === this.#leaderTerm) return;
    const message =
      `the members have elected a leader ${RECURRENCES_TEXT}, as member ${memberId} has seen. Each election delays writes and purges: ` +
      `check the logs, disks, CPU time and network of all members. ${UNTIL_END} election`;
    this.#count(ELECTIONS, { kind: 'FREQUENT_ELECTIONS', memberId, message, raisedMs: undefined });
  }

  /** A gateway opens a session at each start. An orderly stop may leave a further one, which has the shortest TTL. */
  #countGatewayStarts(): void {
    const opened = this.#deps.sessions(
      (record) =>
        record.id > this.#lookedIndex && holderOf(record) === 'gateway' && record.ttlMs > SESSION_TTL_MS_MIN,
    );
    this.#lookedIndex = this.#deps.appliedIndex();
    for (const { nodeId } of opened) this.#countStart(nodeId, undefined);
  }

  #countStart(name: string, memberId: MemberId | undefined): void {
    const message = `${name} has started ${RECURRENCES_TEXT}: see its log, and check whether it runs out of memory. ${UNTIL_END} start`;
    this.#count(name, { kind: 'RESTART_LOOP', memberId, message, raisedMs: undefined, subjects: [name] });
  }

  #count(fault: string, alarm: AlarmView): void {
    const nowMs = this.#deps.clock.monotonicMs();
    this.#recurrences.add(fault, nowMs);
    if (nowMs - (this.#recurrences.sinceMs(fault) ?? nowMs) >= LASTS_MS_MIN)
      this.#raised.set(fault, { alarm, endsAtMs: nowMs + RECURRING_ENDED_AFTER_MS });
  }
}
