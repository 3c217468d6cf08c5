/**
 * A queue in which callers take turns, and the items of each caller keep their order. Every second turn goes to the *light* callers:
 * those that have recently asked for less than half of the average. They are therefore served almost at once,
 * however many others have a backlog. Pure.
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
  #light: Entry<Item>[] = [];
  #heavy: Entry<Item>[] = [];
  #isLightTurn = true;
  #size = 0;
  /** The items that each caller has recently asked for, whether they were added or not. */
  readonly #demands = new Map<unknown, number>();
  #totalDemand = 0;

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
    const isLight = !this.#demands.has(caller) || this.#asksLittle(caller);
    this.countDemand(caller);
    this.#size++;
    const known = this.#entries.get(caller);
    if (known !== undefined) {
      known.items.push(item);
      return;
    }
    const entry = { caller, items: [item], sinceMs: nowMs };
    this.#entries.set(caller, entry);
    (isLight ? this.#light : this.#heavy).push(entry);
  }

  /** For an item that is not added. */
  countDemand(caller: unknown): void {
    this.#demands.set(caller, (this.#demands.get(caller) ?? 0) + 1);
    this.#totalDemand++;
  }

  /** Lets earlier demands count less. 0 forgets them. */
  fadeDemands(factor: number): void {
    this.#totalDemand = 0;
    for (const [caller, demand] of this.#demands) {
      const faded = demand * factor;
      if (faded < 0.5) this.#demands.delete(caller);
      else {
        this.#demands.set(caller, faded);
        this.#totalDemand += faded;
      }
    }
  }

  /** If the next light caller has waited since before `staleBeforeMs`, its turn goes to the newest one. */
  take(staleBeforeMs = -Infinity): Item | undefined {
    const isLight = this.#light.length > 0 && (this.#isLightTurn || this.#heavy.length === 0);
    const group = isLight ? this.#light : this.#heavy;
    const entry = isLight && (group[0]?.sinceMs ?? Infinity) < staleBeforeMs ? group.pop() : group.shift();
    if (entry === undefined) return undefined;
    this.#isLightTurn = !this.#isLightTurn;
    this.#size--;
    if (entry.items.length === 1) this.#entries.delete(entry.caller);
    else (this.#asksLittle(entry.caller) ? this.#light : this.#heavy).push(entry);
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
    this.#light = this.#light.filter((entry) => !served.has(entry));
    this.#heavy = this.#heavy.filter((entry) => !served.has(entry));
    for (const entry of served) if (entry.items.length > 0) this.#heavy.push(entry);
    return taken;
  }

  #asksLittle(caller: unknown): boolean {
    return (this.#demands.get(caller) ?? 0) < this.#totalDemand / this.#demands.size / 2;
  }
}
