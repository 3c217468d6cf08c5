/**
 * Decides whether a leader must step down because of its disk. A leader answers a call only after its own write, so a disk that
 * hangs stops the cluster while heartbeats continue (etcd #13527).
 *
 * The evidence is the leader's oldest unwritten entry. If that entry is committed, a majority has stored it without the leader, and
 * can also elect another one. Members often share their storage, and an election would then only make a slow cluster slower.
 */
import type { RaftCore } from '../../raft/core.js';
import type { LogIndex } from '../../raft/types.js';
import { DISK_STALLED_MS } from '../monitoring/member-disks.js';
import type { LogWriter } from './log-writer.js';

/** Equal disks differ by a factor of two, because an entry may have to wait for the previous write. */
const MUCH_SLOWER = 4;

export class LaggingLeader {
  readonly #core: Pick<RaftCore, 'commitIndex'>;
  readonly #writer: Pick<LogWriter, 'oldestUnwritten'>;
  #committed: { readonly index: LogIndex; readonly afterMs: number } | undefined;

  constructor(core: Pick<RaftCore, 'commitIndex'>, writer: Pick<LogWriter, 'oldestUnwritten'>) {
    this.#core = core;
    this.#writer = writer;
  }

  /** Call it at each tick of a leader. Returns how long an entry has waited that the others stored much sooner, or 0. */
  measureMs(): number {
    const oldest = this.#writer.oldestUnwritten;
    if (oldest === undefined || oldest.index > this.#core.commitIndex) return 0;
    const { index, waitedMs } = oldest;
    if (this.#committed?.index !== index) this.#committed = { index, afterMs: waitedMs };
    const { afterMs } = this.#committed;
    return waitedMs >= Math.min(MUCH_SLOWER * afterMs, afterMs + DISK_STALLED_MS) ? waitedMs : 0;
  }
}
