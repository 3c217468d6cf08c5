/**
 * Equal lists share one read (`service/node/calls/catalog-reads.ts`), so several of them cost about as much as one. They also share one place
 * among the few lists that may be in progress. Otherwise a fleet that starts would wait in the lane, with nothing to share.
 */

/** Each still gets its own copy of the page. */
export const LISTS_PER_PLACE = 16;

export class EqualLists {
  /** For each list in progress that holds a place, how many use that place. */
  readonly #places = new Map<string, { users: number }>();

  /** Calls `leavePlace` at once if the list can use the place of an equal one. */
  async run<Page>(key: string, leavePlace: () => void, list: () => Promise<Page>): Promise<Page> {
    const shared = this.#places.get(key);
    if (shared !== undefined && shared.users < LISTS_PER_PLACE) {
      shared.users++;
      leavePlace();
      return list();
    }
    const own = { users: 1 };
    this.#places.set(key, own);
    try {
      return await list();
    } finally {
      if (this.#places.get(key) === own) this.#places.delete(key);
    }
  }
}
