/**
 * Lists a prefix in several ranges of keys at once.
 *
 * A store returns the pages of a listing one after the other: at most 1,000 keys for each round trip. A prefix of more than one page
 * is therefore divided into ranges (`key-range.ts`). While requests are to spare, a range that takes long is divided again.
 *
 * Ranges need a store that lists in key order and begins where it is asked to. Directory buckets, for example, do not. There the
 * pages are listed one after the other, or keys are missed. {@link RangeListing.isComplete} says which.
 */
import type { ListOptions } from '../../objectstore/object-store.js';
import { assert } from '../../../shared/assert.js';
import { Condition } from '../../../shared/condition.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { KeyRange } from './key-range.js';
import type { Pages } from './listing.js';

export interface RangeSource<T> {
  readonly prefix: string;
  /** False: lists one page after the other. */
  readonly inRanges: boolean;
  list(options: ListOptions): Pages<T>;
  listFolders(folder: string, startAfter: string): Promise<readonly string[]>;
  keyOf(item: T): string;
  /** Limit on the pages that are requested or wait for the reader. */
  pagesMax(): number;
  /** Whether pages may be requested while the reader works on one. */
  mayReadAhead(): boolean;
  /** The items of a page that the reader gets. */
  select?(items: readonly T[]): readonly T[];
  /** A range has been listed up to `key`. Returns a later key if nothing up to that one is wanted. */
  skipFrom?(key: string): string | undefined;
  /** `share`: see `KeyRange.share`. */
  rangeListed?(share: number, items: number): void;
}

/** A range of fewer pages is not worth dividing again. */
const LONG_PAGES = 4;

/** A range that is being listed. */
interface Walk<T> {
  readonly range: KeyRange;
  listing: Pages<T>;
  /** The border with the range before this one, until the first key after it is known. */
  border: string | undefined;
  /** The numbers of pages and keys since the last division. */
  pages: number;
  listed: number;
}

export class RangeListing<T> {
  readonly #source: RangeSource<T>;
  /** Ranges that have not been listed to their end. */
  readonly #walks = new Set<Walk<T>>();
  /** Those without a request in flight. */
  readonly #waiting: Walk<T>[] = [];
  readonly #ready: (readonly T[])[] = [];
  readonly #settled = new Condition();
  #requests = 0;
  #isDividing = false;
  /** No more requests are sent. */
  #isOver = false;
  #failure: { readonly error: unknown } | undefined;
  #isWhole = true;
  #isSorted = true;
  /** The first key after each border that only one of its two ranges has reached. Undefined: the listing ended there. */
  readonly #keyAfter = new Map<string, string | undefined>();
  #mayHaveGap = false;

  constructor(source: RangeSource<T>) {
    this.#source = source;
    this.#begin(new KeyRange({ after: '', upTo: undefined, folder: source.prefix, share: 1 }), undefined);
  }

  /** Everything below the prefix was listed in one sequence of pages. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  /**
   * After the last page: the ranges have shown what one sequence of pages would have. Each was in order, and ran into the very key
   * with which the next one began.
   */
  get isComplete(): boolean {
    return !this.#mayHaveGap;
  }

  /** At most 1,000 items at a time. The pages come in no particular order. */
  async *pages(): AsyncGenerator<readonly T[]> {
    try {
      for (;;) {
        this.#request();
        await this.#settled.until(
          () => this.#ready.length > 0 || this.#failure !== undefined || this.#requests === 0,
        );
        if (this.#failure !== undefined) throw this.#failure.error;
        const page = this.#ready.shift();
        if (page === undefined) return;
        if (this.#source.mayReadAhead()) this.#request();
        yield page;
      }
    } finally {
      this.#isOver = true;
      await this.#settled.until(() => this.#requests === 0);
    }
  }

  /** Sends as many requests as there is room for their answers. */
  #request(): void {
    const room = this.#source.pagesMax();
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

  #begin(range: KeyRange, border: string | undefined): void {
    const walk = { range, listing: this.#list(border), border, pages: 0, listed: 0 };
    this.#walks.add(walk);
    this.#waiting.push(walk);
  }

  #list(startAfter: string | undefined): Pages<T> {
    const { prefix } = this.#source;
    return this.#source.list(startAfter === undefined ? { prefix } : { prefix, startAfter });
  }

  async #next(walk: Walk<T>): Promise<void> {
    const next = await walk.listing.next();
    assert(next.done !== true, 'a listing has ended before its last page');
    const { items, isLast } = next.value;
    const found = this.#source.inRanges ? this.#within(walk.range, items) : items;
    walk.pages++;
    walk.listed += found.length;
    const wanted = this.#source.select?.(found) ?? found;
    if (wanted.length > 0) this.#ready.push(wanted);
    if (isLast || items.length > 0) {
      this.#compareAt(walk.border, items[0]);
      walk.border = undefined;
    }
    if (isLast || found.length < items.length) {
      this.#compareAt(walk.range.upTo, items[found.length]);
      this.#walks.delete(walk);
      this.#source.rangeListed?.(walk.range.share, walk.listed);
      return;
    }
    this.#skip(walk);
    // First what has begun: the estimate needs ranges that are listed to their end.
    this.#waiting.unshift(walk);
  }

  /** The items that lie in the range. Fewer than all: the range has ended. */
  #within(range: KeyRange, items: readonly T[]): readonly T[] {
    const count = this.#isSorted ? range.take(items.map((item) => this.#source.keyOf(item))) : undefined;
    if (count !== undefined) return count === items.length ? items : items.slice(0, count);
    this.#isSorted = false;
    if (this.#isWhole) return items;
    // Ranges mean nothing in this store.
    this.#mayHaveGap = true;
    this.#isOver = true;
    return [];
  }

  /** The ranges on both sides of a border must agree on what follows it. */
  #compareAt(border: string | undefined, following: T | undefined): void {
    if (border === undefined) return;
    const key = following === undefined ? undefined : this.#source.keyOf(following);
    const other = this.#keyAfter.get(border);
    if (!this.#keyAfter.delete(border)) this.#keyAfter.set(border, key);
    else if (key !== other) this.#mayHaveGap = true;
  }

  #skip(walk: Walk<T>): void {
    if (!this.#source.inRanges || !this.#isSorted) return;
    const end = this.#source.skipFrom?.(walk.range.after);
    if (end === undefined) return;
    this.#isWhole = false;
    this.#mayHaveGap = true;
    walk.range.after = end;
    walk.listing = this.#list(end);
  }

  /** Requests are to spare. A range of many pages can use them. The whole prefix is divided after its first page. */
  #divideLong(): Promise<void> | undefined {
    if (!this.#source.inRanges || !this.#isSorted || this.#isDividing) return undefined;
    const pagesMin = this.#isWhole ? 1 : LONG_PAGES;
    for (const walk of this.#walks) {
      const { folder } = walk.range;
      if (walk.pages >= pagesMin && walk.listed > 0 && folder !== undefined)
        return this.#divide(walk, folder);
    }
    return undefined;
  }

  async #divide(walk: Walk<T>, folder: string): Promise<void> {
    this.#isDividing = true;
    const { range } = walk;
    const folders = await this.#source.listFolders(folder, range.after);
    this.#isDividing = false;
    // It may have been listed to its end meanwhile, or found to be unsorted.
    if (!this.#isSorted || !this.#walks.has(walk)) return;
    const ranges = range.divide(folders);
    if (ranges.length === 0) return;
    this.#isWhole = false;
    this.#source.rangeListed?.(0, walk.listed);
    walk.pages = 0;
    walk.listed = 0;
    for (const each of ranges) this.#begin(each, each.after);
  }
}
