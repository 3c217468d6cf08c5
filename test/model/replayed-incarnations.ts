/** The incarnations of a replayed run: where the model has each of them, and who has which prefix. */
import type { LifecycleState } from '../../src/service/catalog/lifecycle.js';
import type { Incarnation, Revision } from '../../src/service/catalog/types.js';

interface Born {
  readonly tenant: string;
  readonly name: string;
  readonly prefix: string | undefined;
}

export class ReplayedIncarnation {
  readonly incarnation: Incarnation;
  readonly name: string;
  readonly prefix: string;
  /** Chosen by the caller: another incarnation may own it later. */
  readonly prefixReusable: boolean;
  purgeAfterMs = 0;
  tombstone: Revision = 0;
  drain: Revision = 0;
  reusableAfterMs = 0;
  /** Undefined: not held. */
  heldSinceMs: number | undefined;
  readonly #history: { readonly state: LifecycleState; readonly from: Revision }[] = [];

  /** `prefix`: as the catalog gave it; `born.prefix`: as it was asked for. */
  constructor(incarnation: Incarnation, born: Born, prefix: string) {
    this.incarnation = incarnation;
    this.name = `${born.tenant}/${born.name}`;
    this.prefix = prefix;
    this.prefixReusable = born.prefix !== undefined;
  }

  get state(): LifecycleState {
    return this.#history.at(-1)?.state ?? 'ABSENT';
  }

  /** At that revision, or at any time since. */
  wasActiveSince(revision: Revision): boolean {
    return this.#history.some(({ state }, at) => {
      const until = this.#history[at + 1]?.from ?? Infinity;
      return state === 'ACTIVE' && until > revision;
    });
  }

  // The effects of steps that the guards have allowed.

  becomes(state: LifecycleState, from: Revision): void {
    this.#history.push({ state, from });
  }

  tombstoned(revision: Revision, purgeAfterMs: number): void {
    this.tombstone = revision;
    this.purgeAfterMs = purgeAfterMs;
    this.becomes('DELETED', revision);
  }

  /** The clock of the grace period stood still during the hold. */
  released(nowMs: number): void {
    const leftMs = this.purgeAfterMs - (this.heldSinceMs ?? nowMs);
    if (this.state === 'DELETED' && leftMs > 0) this.purgeAfterMs = nowMs + leftMs;
    this.heldSinceMs = undefined;
  }

  draining(revision: Revision): void {
    this.drain = revision;
    this.becomes('DRAINING', revision);
  }

  purged(revision: Revision, reusableAfterMs: number): void {
    this.fencedUntil(reusableAfterMs);
    this.becomes('PURGED', revision);
  }

  fencedUntil(reusableAfterMs: number): void {
    this.reusableAfterMs = Math.max(this.reusableAfterMs, reusableAfterMs);
  }
}

export class ReplayedIncarnations {
  readonly #incarnations = new Map<Incarnation, ReplayedIncarnation>();

  get(incarnation: Incarnation): ReplayedIncarnation | undefined {
    return this.#incarnations.get(incarnation);
  }

  add(stream: ReplayedIncarnation): void {
    this.#incarnations.set(stream.incarnation, stream);
  }

  activeOf({ name }: ReplayedIncarnation): ReplayedIncarnation | undefined {
    return this.#all.find((incarnation) => incarnation.name === name && incarnation.state === 'ACTIVE');
  }

  /** An incarnation that is neither PURGED nor forgotten, whose prefix is equal to this one, above or below it. */
  ownerOver(prefix: string): ReplayedIncarnation | undefined {
    return this.overlapping(prefix).find(({ state }) => state !== 'PURGED' && state !== 'ABSENT');
  }

  overlapping(prefix: string): readonly ReplayedIncarnation[] {
    return this.#all.filter(
      (incarnation) => incarnation.prefix.startsWith(prefix) || prefix.startsWith(incarnation.prefix),
    );
  }

  /** Every incarnation that has, or had, the prefix that this key is below of. */
  owning(key: string): readonly ReplayedIncarnation[] {
    return this.#all.filter(({ prefix }) => key.startsWith(prefix));
  }

  get #all(): readonly ReplayedIncarnation[] {
    return [...this.#incarnations.values()];
  }
}
