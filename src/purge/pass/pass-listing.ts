/**
 * The listing of one pass over a stream.
 *
 * A store returns the pages of a listing one after the other: at most 1,000 keys for each round trip. The first pass over a stream
 * of more than one page therefore divides the keys into ranges (`key-range.ts`), and lists several of them in parallel. While
 * requests are to spare, it divides a range that takes long again.
 *
 * Ranges need a store that lists in key order and begins where it is asked to. Directory buckets, for example, do not. There the
 * pass lists one page after the other, or ends early. This only costs another pass: what the first one misses is found by the next
 * one, which lists the whole prefix in one sequence. Only such a listing proves anything ({@link PassListing.isWhole}; P4, P7).
 */
import { compareKeys } from '../../objectstore/key-order.js';
import { PAGE_KEYS_MAX } from '../../objectstore/limits.js';
import type { ListOptions } from '../../objectstore/object-store.js';
import { assert } from '../../shared/assert.js';
import { Condition } from '../../shared/condition.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import type { ListedKey, Part } from './listed-key.js';
import { KeyRange } from './key-range.js';
import { listKeys, listFolders, type ListingKind, type Pages } from './listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';

export interface ListingPlan extends ListingKind {
  readonly part: Part;
  readonly keepsDeleteMarkers?: true;
  /** Lists ranges in parallel, and skips the metadata folder if it is long. A listing of the whole prefix must follow. */
  readonly inRanges: boolean;
}

/** A range of fewer pages is not worth dividing again. */
const LONG_PAGES = 4;

type Start = Pick<ListOptions, 'startAfter'>;

/** A range that is being listed. */
interface Walk {
  readonly range: KeyRange;
  listing: Pages<ListedKey>;
  /** The numbers of pages and keys since the last division. */
  pages: number;
  listed: number;
}

export class PassListing {
  readonly #deletion: PrefixDeletion;
  readonly #plan: ListingPlan;
  readonly #metadataPrefix: string;
  /** Ranges that have not been listed to their end. */
  readonly #walks = new Set<Walk>();
  /** Those without a request in flight. */
  readonly #waiting: Walk[] = [];
  readonly #ready: (readonly ListedKey[])[] = [];
  readonly #settled = new Condition();
  #requests = 0;
  #isDividing = false;
  /** No more requests are sent. */
  #isOver = false;
  #failure: { readonly error: unknown } | undefined;
  #isWhole = true;
  #isSorted = true;
  readonly #others: ListedKey[] = [];

  constructor(deletion: PrefixDeletion, plan: ListingPlan) {
    this.#deletion = deletion;
    this.#plan = plan;
    const { prefix } = deletion.stream;
    this.#metadataPrefix = prefix + deletion.keyRules.metadataFolder;
    this.#begin(new KeyRange({ after: '', upTo: undefined, folder: prefix, share: 1 }), {});
  }

  /** Everything below the prefix was listed in one sequence of pages. Otherwise an empty result proves nothing. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** The keys of the other part of the stream. Undefined: they are not all known, or they do not fit on one page. */
  get others(): readonly ListedKey[] | undefined {
    return this.#isWhole && this.#others.length <= PAGE_KEYS_MAX ? this.#others : undefined;
  }

  /**
   * The keys of the planned part, at most 1,000 at a time. The next pages are requested meanwhile: at most half as many as the
   * stream may have requests. Deletes and listings therefore share the throttle, and memory is bounded.
   */
  async *pages(): AsyncGenerator<readonly ListedKey[]> {
    try {
      for (;;) {
        this.#request();
        await this.#settled.until(
          () => this.#ready.length > 0 || this.#failure !== undefined || this.#requests === 0,
        );
        if (this.#failure !== undefined) throw this.#failure.error;
        const page = this.#ready.shift();
        if (page === undefined) return;
        if (this.#deletion.maxParallelRequests > 1) this.#request();
        yield page;
      }
    } finally {
      this.#isOver = true;
      await this.#settled.until(() => this.#requests === 0);
    }
  }

  /** Sends as many requests as there is room for their answers. */
  #request(): void {
    const room = Math.ceil(this.#deletion.maxParallelRequests / 2);
    while (!this.#isOver && this.#requests + this.#ready.length < room) {
      const walk = this.#waiting.shift();
      const request = walk === undefined ? this.#divideLong() : this.#next(walk);
      if (request === undefined) return;
      this.#requests++;
      void request
        .catch((error: unknown) => {
          if (this.#failure === undefined || isUnrecoverable(error)) this.#failure = { error };
          this.#isOver = true;
        })
        .then(() => {
          this.#requests--;
          this.#request();
          this.#settled.notify();
        });
    }
  }

  #begin(range: KeyRange, start: Start): void {
    const walk = { range, listing: this.#list(start), pages: 0, listed: 0 };
    this.#walks.add(walk);
    this.#waiting.push(walk);
  }

  #list(start: Start): Pages<ListedKey> {
    return listKeys(this.#deletion, this.#plan, { prefix: this.#deletion.stream.prefix, ...start });
  }

  async #next(walk: Walk): Promise<void> {
    const next = await walk.listing.next();
    assert(next.done !== true, 'a listing has ended before its last page');
    const { items, isLast } = next.value;
    const found = this.#plan.inRanges ? this.#within(walk.range, items) : items;
    walk.pages++;
    walk.listed += found.length;
    this.#keep(found);
    if (isLast || found.length < items.length) {
      this.#walks.delete(walk);
      this.#deletion.estimate.rangeListed(walk.range.share, walk.listed);
      return;
    }
    const afterMetadata = this.#skipsMetadata(walk.range);
    if (afterMetadata !== undefined) walk.listing = this.#list(afterMetadata);
    // First what has begun: the estimate needs ranges that are listed to their end.
    this.#waiting.unshift(walk);
  }

  /** The items that lie in the range. Fewer than all: the range has ended. */
  #within(range: KeyRange, items: readonly ListedKey[]): readonly ListedKey[] {
    const count = this.#isSorted ? range.take(items.map(({ target }) => target.key)) : undefined;
    if (count !== undefined) return count === items.length ? items : items.slice(0, count);
    this.#isSorted = false;
    if (this.#isWhole) return items;
    // Ranges mean nothing in this store.
    this.#isOver = true;
    return [];
  }

  #keep(found: readonly ListedKey[]): void {
    const { part, keepsDeleteMarkers } = this.#plan;
    const wanted = found.filter(
      (listed) => this.#partOf(listed) === part && !(keepsDeleteMarkers && listed.isDeleteMarker),
    );
    if (wanted.length > 0) this.#ready.push(wanted);
    if (wanted.length === found.length || this.#others.length > PAGE_KEYS_MAX) return;
    this.#others.push(...found.filter((listed) => this.#partOf(listed) !== part));
  }

  /**
   * A folder marker may be the stream's own prefix, or a folder above the metadata. Some stores cannot delete it while something lies
   * below it, and the metadata is deleted after all data (P7).
   */
  #partOf({ target: { key } }: ListedKey): Part {
    return key.startsWith(this.#metadataPrefix) || this.#metadataPrefix.startsWith(key) ? 'metadata' : 'data';
  }

  /** In key order, everything between two keys of the metadata folder is in it too. Keys after `~` (not ASCII) are read and dropped. */
  #skipsMetadata(range: KeyRange): Start | undefined {
    const end = `${this.#metadataPrefix}~`;
    const { inRanges, part } = this.#plan;
    if (!inRanges || part === 'metadata' || !this.#isSorted) return undefined;
    if (!range.after.startsWith(this.#metadataPrefix) || compareKeys(range.after, end) >= 0) return undefined;
    this.#isWhole = false;
    range.after = end;
    return { startAfter: end };
  }

  /** Requests are to spare. A range of many pages can use them. The whole prefix is divided after its first page. */
  #divideLong(): Promise<void> | undefined {
    if (!this.#plan.inRanges || !this.#isSorted || this.#isDividing) return undefined;
    const pagesMin = this.#isWhole ? 1 : LONG_PAGES;
    for (const walk of this.#walks) {
      const { folder } = walk.range;
      if (walk.pages >= pagesMin && walk.listed > 0 && folder !== undefined)
        return this.#divide(walk, folder);
    }
    return undefined;
  }

  async #divide(walk: Walk, folder: string): Promise<void> {
    this.#isDividing = true;
    const { range } = walk;
    const folders = await listFolders(this.#deletion, this.#plan.versions, folder, range.after);
    this.#isDividing = false;
    // It may have been listed to its end meanwhile, or found to be unsorted.
    if (!this.#isSorted || !this.#walks.has(walk)) return;
    const ranges = range.divide(folders);
    if (ranges.length === 0) return;
    this.#isWhole = false;
    this.#deletion.estimate.rangeListed(0, walk.listed);
    walk.pages = 0;
    walk.listed = 0;
    for (const each of ranges) this.#begin(each, { startAfter: each.after });
  }
}
