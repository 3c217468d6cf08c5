/**
 * The catalog's digests (S7) at indexes that members can compare. Two windows keep a limited number of them. They are chosen
 * such that members have an index in common, even if one is a little behind or its batches end at other indexes:
 *
 * - checkpoints: every DIGEST_CHECKPOINT_ENTRIES-th index. Under load, members have these in common.
 * - recent: the last index of each applied batch. When there is little load, members have these in common.
 *
 * The digest is cumulative: two members that are equal at one index were equal at every earlier index.
 */
import type { LogIndex } from '../../raft/types.js';
import { assert } from '../../../shared/assert.js';
import { DIGEST_CHECKPOINT_ENTRIES, type StateDigest } from '../../catalog/digest.js';
import { keepNewest } from '../../../shared/bounded-map.js';

/** Together they cover the last quarter of a million entries. */
const CHECKPOINTS_KEPT = 256;
const RECENT_KEPT = 256;
/** How many checkpoints a report contains. More than one, because the leader may have applied less than the reporter. */
const CHECKPOINTS_REPORTED = 4;

export class DigestHistory {
  readonly #checkpoints = new Map<LogIndex, string>();
  readonly #recent = new Map<LogIndex, string>();
  #newest: StateDigest;

  /** `start`: the digest of the state when the node starts. */
  constructor(start: StateDigest) {
    this.#newest = start;
    this.add(start);
  }

  get newest(): StateDigest {
    return this.#newest;
  }

  /** Indexes must be in ascending order. A repeated one is added once. */
  add(next: StateDigest): void {
    const { index, digest } = next;
    assert(index >= this.#newest.index, () => `digest of ${index} after that of ${this.#newest.index}`);
    // Index 0 is the empty catalog. There is nothing to compare, and peers refuse a report of it as malformed.
    if (index > 0 && index % DIGEST_CHECKPOINT_ENTRIES === 0)
      keep(this.#checkpoints, index, digest, CHECKPOINTS_KEPT);
    keep(this.#recent, index, digest, RECENT_KEPT);
    this.#newest = next;
  }

  /** Undefined: this node does not remember it. That is not a difference. */
  at(index: LogIndex): string | undefined {
    return this.#recent.get(index) ?? this.#checkpoints.get(index);
  }

  /** A snapshot replaced the catalog. Earlier digests do not belong to its history. */
  reset(start: StateDigest): void {
    this.#checkpoints.clear();
    this.#recent.clear();
    this.#newest = start;
    this.add(start);
  }

  /** The report of a member to the leader: its last checkpoints and its newest digest, in ascending order. */
  report(): readonly StateDigest[] {
    const checkpoints = [...this.#checkpoints.keys()].slice(-CHECKPOINTS_REPORTED);
    const found = checkpoints
      .filter((index) => index !== this.#newest.index)
      .map((index) => ({ index, digest: this.#checkpoints.get(index) ?? '' }));
    return this.#newest.index === 0 ? found : [...found, this.#newest];
  }
}

function keep(window: Map<LogIndex, string>, index: LogIndex, digest: string, limit: number): void {
  window.set(index, digest);
  // A Map iterates in insertion order, which is ascending here.
  keepNewest(window, limit);
}
