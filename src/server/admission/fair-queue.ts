/**
 * A queue in which callers take turns, and the items of each caller keep their order. Every second turn goes to the *new* callers,
 * which had nothing waiting. They are therefore served almost at once, however many others have a backlog. Pure.
 */

export interface Backlog<Item> {
  /** The oldest first. */
  readonly items: readonly Item[];
  /** Since when the caller has had items waiting without a break. */
  readonly sinceMs: number;
}

interface Entry<Item> {
  readonly caller: unknown;
  /** Never empty. */
  readonly items: Item[];
  readonly sinceMs: number;
}

export class FairQueue<Item> {
  readonly #entries = new Map<unknown, Entry<Item>>();
  #new: Entry<Item>[] = [];
  #backlogged: Entry<Item>[] = [];
  #isTurnOfNew = true;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get callers(): number {
    return this.#entries.size;
  }

  backlogOf(caller: unknown): Backlog<Item> | undefined {
    return this.#entries.get(caller);
  }

  add(caller: unknown, item: Item, nowMs: number): void {
    this.#size++;
    const known = this.#entries.get(caller);
    if (known !== undefined) {
      known.items.push(item);
      return;
    }
    const entry = { caller, items: [item], sinceMs: nowMs };
    this.#entries.set(caller, entry);
    this.#new.push(entry);
  }

  take(): Item | undefined {
    const entry =
      (this.#isTurnOfNew ? this.#new.shift() : undefined) ?? this.#backlogged.shift() ?? this.#new.shift();
    if (entry === undefined) return undefined;
    this.#isTurnOfNew = !this.#isTurnOfNew;
    this.#size--;
    if (entry.items.length === 1) this.#entries.delete(entry.caller);
    else this.#backlogged.push(entry);
    return entry.items.shift();
  }

  /** Removes the oldest items of each caller for as long as they match, and returns them. That counts as the caller's turn. */
  takeOldestWhile(matches: (item: Item) => boolean): readonly Item[] {
    const taken: Item[] = [];
    const served = new Set<Entry<Item>>();
    for (const entry of this.#entries.values()) {
      const { caller, items } = entry;
      const kept = items.findIndex((item) => !matches(item));
      if (kept === 0) continue;
      served.add(entry);
      for (const item of items.splice(0, kept < 0 ? items.length : kept)) taken.push(item);
      if (items.length === 0) this.#entries.delete(caller);
    }
    if (taken.length === 0) return taken;
    this.#size -= taken.length;
    this.#new = this.#new.filter((entry) => !served.has(entry));
    this.#backlogged = this.#backlogged.filter((entry) => !served.has(entry));
    for (const entry of served) if (entry.items.length > 0) this.#backlogged.push(entry);
    return taken;
  }
}
