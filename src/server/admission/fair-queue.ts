/**
 * A queue in which callers take turns, and the items of each caller keep their order. Callers that had nothing waiting get every second
 * turn. One that waits for its answers is therefore served almost at once, however many others have a backlog. Pure.
 */

export interface Backlog<Item> {
  /** Never empty. */
  readonly items: readonly Item[];
  /** Since when the caller has had items waiting without a break. */
  readonly sinceMs: number;
}

interface Entry<Item> extends Backlog<Item> {
  readonly caller: unknown;
  readonly items: Item[];
}

export class FairQueue<Item> {
  readonly #backlogs = new Map<unknown, Entry<Item>>();
  /** The callers that have not had a turn yet, and the others. */
  #newcomers: Entry<Item>[] = [];
  #regulars: Entry<Item>[] = [];
  #isNewcomersTurn = true;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get callers(): number {
    return this.#backlogs.size;
  }

  backlogOf(caller: unknown): Backlog<Item> | undefined {
    return this.#backlogs.get(caller);
  }

  /** About how many items would be taken before another one of this caller. */
  aheadOf(caller: unknown): number {
    const own = this.#backlogs.get(caller)?.items.length ?? 0;
    return Math.min(this.#size, own === 0 ? 2 * this.#newcomers.length : (own + 1) * this.callers);
  }

  add(caller: unknown, item: Item, nowMs: number): void {
    this.#size++;
    const known = this.#backlogs.get(caller);
    if (known !== undefined) {
      known.items.push(item);
      return;
    }
    const entry = { caller, items: [item], sinceMs: nowMs };
    this.#backlogs.set(caller, entry);
    this.#newcomers.push(entry);
  }

  take(): Item | undefined {
    const entry =
      (this.#isNewcomersTurn ? this.#newcomers.shift() : undefined) ??
      this.#regulars.shift() ??
      this.#newcomers.shift();
    if (entry === undefined) return undefined;
    this.#isNewcomersTurn = !this.#isNewcomersTurn;
    this.#size--;
    if (entry.items.length > 1) this.#regulars.push(entry);
    else this.#backlogs.delete(entry.caller);
    return entry.items.shift();
  }

  /** Removes the oldest items of each caller for as long as they match, and returns them. */
  takeOldestWhile(matches: (item: Item) => boolean): readonly Item[] {
    const taken: Item[] = [];
    for (const { caller, items } of this.#backlogs.values()) {
      const kept = items.findIndex((item) => !matches(item));
      if (kept === 0) continue;
      for (const item of items.splice(0, kept < 0 ? items.length : kept)) taken.push(item);
      if (items.length === 0) this.#backlogs.delete(caller);
    }
    if (taken.length === 0) return taken;
    this.#size -= taken.length;
    this.#newcomers = this.#newcomers.filter(({ items }) => items.length > 0);
    this.#regulars = this.#regulars.filter(({ items }) => items.length > 0);
    return taken;
  }
}
