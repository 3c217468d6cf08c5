/**
 * Acknowledged entries that the cluster has lost, because disks of some members were restored from an older copy
 * (`service/raft/contradiction.ts` finds it). Two sides:
 *
 *   the member that still has them   stops serving at once, marks its directory durably, and ends with its own exit
 *                                    status (`service/node/departure.ts`)
 *   the leader, on its report        raises an alarm, and marks the catalog as outdated (`service/catalog/cluster/recovery.ts`)
 *
 * The mark names the member, and outlives the leader and its alarm.
 */
import { markOutdated } from '../../catalog/cluster/recovery.js';
import type { Command } from '../../catalog/types.js';
import type { Contradiction, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { AlarmView } from '../api/alarm.js';
import type { Leadership } from '../driver/driver.js';

/** The document with the steps of the recovery. */
export const RUNBOOK = 'docs/operating/backup.md, "An outdated catalog"';

/** The contradiction as the member saw it, for the mark in its directory. */
export function describeContradiction(memberId: MemberId, contradiction: Contradiction): string {
  const { leader, term, index, ourTerm, theirTerm } = contradiction;
  const who =
    leader === undefined ? `the leader of term ${term}` : `member ${leader}, the leader of term ${term},`;
  const what =
    theirTerm === undefined
      ? 'has committed less'
      : theirTerm === ourTerm
        ? 'has another entry at that index, of the same term'
        : `has one of term ${theirTerm} at that index`;
  const ours = ourTerm === undefined ? '' : ` with term ${ourTerm}`;
  return (
    `entry ${index} is committed here${ours}, but ${who} ${what}. ` +
    `Therefore members that had acknowledged this entry have lost it, and member ${memberId} still has it`
  );
}

export interface LostEntriesDeps {
  readonly memberId: MemberId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leadership: () => Leadership;
  readonly isMember: (id: MemberId) => boolean;
  /** Whether purges are paused in the state that this node has applied. */
  readonly purgesPaused: () => boolean;
  /** Rejects when the commit is not confirmed. */
  readonly propose: (command: Command) => Promise<unknown>;
  /** `inDoubt` has changed. */
  readonly doubtChanged: () => void;
}

export class LostEntries {
  readonly #deps: LostEntriesDeps;
  readonly #alarms = new Map<MemberId, AlarmView>();
  #ownAlarm: AlarmView | undefined;
  #pause: 'none' | 'wanted' | 'proposed' | 'committed' = 'none';

  constructor(deps: LostEntriesDeps) {
    this.#deps = deps;
  }

  get alarms(): readonly AlarmView[] {
    const found = [...this.#alarms.values()].filter(
      ({ memberId }) => memberId !== undefined && this.#deps.isMember(memberId),
    );
    return this.#ownAlarm === undefined ? found : [...found, this.#ownAlarm];
  }

  /** This node leads, and the pause of the purges is not committed yet. It must purge nothing meanwhile. */
  get inDoubt(): boolean {
    return this.#pause === 'wanted' || this.#pause === 'proposed';
  }

  /** This node holds the entries that the others have lost. */
  found(what: string): void {
    const { memberId, clock } = this.#deps;
    this.#ownAlarm = {
      kind: 'COMMITTED_ENTRIES_LOST',
      memberId,
      message: `${what}: keep the directory of this member; see ${RUNBOOK}`,
      raisedMs: clock.wallMs(),
    };
  }

  /** A member reports that this leader's log contradicts its committed entries. */
  contradictedBy(member: MemberId): void {
    const { leadership, isMember, clock, logger, doubtChanged } = this.#deps;
    if (!leadership().isLeader || !isMember(member) || this.#alarms.has(member)) return;
    const message =
      `member ${member} holds acknowledged entries that the others have lost: their disks were restored from older copies, ` +
      `or have dropped writes. Keep the directory of member ${member}; see ${RUNBOOK}`;
    logger.error({ event: 'entries.lost', aboutMember: member }, message);
    const raisedMs = clock.wallMs();
    this.#alarms.set(member, { kind: 'COMMITTED_ENTRIES_LOST', memberId: member, message, raisedMs });
    this.#pause = 'wanted';
    doubtChanged();
    this.#propose();
  }

  /** Alarms end with the leader's term; the pause stays in the log. */
  leadershipChanged(): void {
    if (this.#alarms.size === 0) return;
    this.#alarms.clear();
    this.#pause = 'none';
    this.#deps.doubtChanged();
  }

  /** Called once a tick. */
  tick(): void {
    if (this.#pause === 'wanted') this.#propose();
    // The operator has resumed the purges, and has therefore seen the alarm.
    if (this.#pause !== 'committed' || this.#deps.purgesPaused()) return;
    this.#alarms.clear();
    this.#pause = 'none';
  }

  /** One proposal at a time. It has its own timeout, and the next tick tries again. */
  #propose(): void {
    const { propose, leadership, logger, doubtChanged } = this.#deps;
    const { term } = leadership();
    this.#pause = 'proposed';
    const settle = (to: 'wanted' | 'committed'): void => {
      if (this.#pause !== 'proposed' || leadership().term !== term) return;
      this.#pause = to;
      if (to === 'committed') doubtChanged();
    };
    const holders = [...this.#alarms.keys()].join(' and ');
    propose(
      markOutdated(
        `the cluster has lost committed entries, which the directory of member ${holders} still has`,
      ),
    ).then(
      () => {
        settle('committed');
      },
      (err: unknown) => {
        logger.warn({ err }, 'the pause of the purges is not committed yet; trying again');
        settle('wanted');
      },
    );
  }
}
