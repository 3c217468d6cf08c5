/**
 * Lets committed entries gather on a follower, so that it applies few large batches.
 *
 * A small batch costs several times as much for each entry, because the processor's caches have lost the catalog's code in between. It
 * also delays the acknowledgement of the next entries, which the leader does wait for.
 *
 * Nothing gathers while a call waits on this node, and the first entries after a pause are applied at once. Under load, watches and
 * local reads on a follower are late by at most one interval. To consensus this is a slow state machine.
 */
import type { Entry } from '../../raft/types.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import type { Applier } from './applier.js';

/** A larger batch is no cheaper. */
const HELD_ENTRIES_MAX = 128;

export interface ApplyPacerDeps {
  readonly applier: Pick<Applier, 'enqueue' | 'idle'>;
  readonly clock: Clock;
  /** The time between two batches that nobody waits for. 0: entries never wait. */
  readonly intervalMs: number;
  /** This node leads, or one of its callers waits for a proposal, a linearizable read or a change of members. */
  readonly isAwaited: () => boolean;
}

export class ApplyPacer {
  readonly #deps: ApplyPacerDeps;
  #held: Entry[] = [];
  #timer: Timer | undefined;
  #flushedAtMs = -Infinity;

  constructor(deps: ApplyPacerDeps) {
    this.#deps = deps;
  }

  enqueue(entries: readonly Entry[]): void {
    const { clock, intervalMs, isAwaited } = this.#deps;
    for (const entry of entries) this.#held.push(entry);
    const waitMs = this.#flushedAtMs + intervalMs - clock.monotonicMs();
    if (waitMs <= 0 || this.#held.length >= HELD_ENTRIES_MAX || isAwaited()) this.flush();
    else this.#timer ??= clock.setTimer(waitMs, () => this.flush());
  }

  /** Hands over what has gathered. */
  flush(): void {
    if (this.#held.length === 0) return;
    const entries = this.#held;
    this.discard();
    this.#flushedAtMs = this.#deps.clock.monotonicMs();
    this.#deps.applier.enqueue(entries);
  }

  /** Resolves once everything enqueued so far is applied. An entry that stayed here would be applied on top of a snapshot. */
  idle(): Promise<void> {
    this.flush();
    return this.#deps.applier.idle();
  }

  /** For a node that stops. The next start reads the entries from the log. */
  discard(): void {
    this.#held = [];
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
