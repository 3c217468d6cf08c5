/**
 * Finds the voters that could not store a write now, because they must catch up first. The measure is time, because a number of
 * entries means little without the speed of the link: a voter lags if it needs a snapshot, or takes 10 s to reach the commit index.
 * The time in which it was down counts too, so there is no moment between its return and its catch-up in which it seems to work.
 *
 * Followers judge by the reports of the other members. A new leader therefore knows at once who lags.
 */
import type { CoreStatus, LogIndex, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { DISK_STALLED_MS } from './member-disks.js';
import type { PeerReports } from './peer-reports.js';

export interface LaggingVotersDeps {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly status: () => Pick<CoreStatus, 'id' | 'commitIndex' | 'configuration' | 'peers'>;
  readonly reports: Pick<PeerReports, 'appliedIndexOf'>;
}

/** The commit index of some moment, which a voter has to reach. */
interface Goal {
  readonly index: LogIndex;
  readonly setAtMs: number;
  /** The voter reached its previous goal too late. It lags until it reaches one in time. */
  readonly wasLate: boolean;
}

export class LaggingVoters {
  readonly #deps: LaggingVotersDeps;
  #goals: ReadonlyMap<MemberId, Goal> = new Map();
  #members: readonly MemberId[] = [];

  constructor(deps: LaggingVotersDeps) {
    this.#deps = deps;
  }

  /** As of the latest tick. A voter that is down or has a stalled disk soon lags too. */
  get members(): readonly MemberId[] {
    return this.#members;
  }

  tick(): void {
    const { clock, status, reports } = this.#deps;
    const { id: self, commitIndex, configuration, peers } = status();
    const nowMs = clock.monotonicMs();
    const goals = new Map<MemberId, Goal>();
    const lagging: MemberId[] = [];
    for (const { id } of configuration.voters) {
      const peer = peers.find((each) => each.id === id);
      const appliedIndex = reports.appliedIndexOf(id);
      if (id === self || (peer === undefined && appliedIndex === undefined)) continue;
      const storedIndex = Math.max(peer?.matchIndex ?? 0, appliedIndex ?? 0);
      if (storedIndex >= commitIndex) continue;
      const goal = this.#goals.get(id) ?? { index: commitIndex, setAtMs: nowMs, wasLate: false };
      const isLate = nowMs - goal.setAtMs >= DISK_STALLED_MS;
      const next = storedIndex < goal.index ? goal : { index: commitIndex, setAtMs: nowMs, wasLate: isLate };
      goals.set(id, next);
      if (isLate || next.wasLate || peer?.progress === 'snapshot') lagging.push(id);
    }
    this.#goals = goals;
    this.#members = lagging;
  }
}
