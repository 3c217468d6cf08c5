/**
 * Keeps the leader's log for followers that have just installed a snapshot. They still need every entry that was written during
 * the transfer. If the leader dropped those entries, a follower with a slow disk or link would get one snapshot after the other.
 */
import type { CoreStatus, LogIndex, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';

/** The log grows meanwhile. It is not kept for a follower that has stopped, or that is too slow ever to catch up. */
const WITHOUT_PROGRESS_MS_MAX = MINUTE_MS;
const CATCH_UP_MS_MAX = HOUR_MS;

export interface CatchUpsDeps {
  readonly clock: Clock;
  readonly keepEntries: number;
  readonly status: () => Pick<CoreStatus, 'peers' | 'lastIndex'>;
}

interface CatchUp {
  readonly snapshotIndex: LogIndex;
  readonly beganAtMs: number;
  matchIndex: LogIndex;
  movedAtMs: number;
}

export class CatchUps {
  readonly #deps: CatchUpsDeps;
  readonly #running = new Map<MemberId, CatchUp>();

  constructor(deps: CatchUpsDeps) {
    this.#deps = deps;
  }

  begin(member: MemberId, snapshotIndex: LogIndex): void {
    const nowMs = this.#deps.clock.monotonicMs();
    this.#running.set(member, {
      snapshotIndex,
      beganAtMs: nowMs,
      matchIndex: snapshotIndex,
      movedAtMs: nowMs,
    });
  }

  /** The log must keep all entries after this index. Infinity: nobody is catching up. */
  get pinnedIndex(): LogIndex {
    let index = Infinity;
    for (const { snapshotIndex } of this.#running.values()) index = Math.min(index, snapshotIndex);
    return index;
  }

  tick(): void {
    if (this.#running.size === 0) return;
    const { clock, keepEntries, status } = this.#deps;
    const { peers, lastIndex } = status();
    const nowMs = clock.monotonicMs();
    for (const [member, catchUp] of this.#running) {
      const peer = peers.find(({ id }) => id === member);
      if (peer !== undefined && peer.matchIndex > catchUp.matchIndex) {
        catchUp.matchIndex = peer.matchIndex;
        catchUp.movedAtMs = nowMs;
      }
      const isOver =
        peer === undefined ||
        lastIndex - catchUp.matchIndex <= keepEntries ||
        nowMs - catchUp.movedAtMs >= WITHOUT_PROGRESS_MS_MAX ||
        nowMs - catchUp.beganAtMs >= CATCH_UP_MS_MAX;
      if (isOver) this.#running.delete(member);
    }
  }
}
