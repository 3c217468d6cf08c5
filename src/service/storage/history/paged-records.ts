/**
 * Numbered records of one key space, read and changed through their pages (`page.ts`). They are added at one end and deleted at the
 * other.
 *
 * The pages at both ends are in memory. Point reads of them would make LevelDB compact (see `key-filter.ts`): it rewrote nearly three
 * times as many bytes. Scans do not have this effect, so the oldest pages are read ahead with one.
 */
import type { CatalogReader, CatalogWrite } from '../../catalog/types.js';
import type { IterateOptions } from '../key-value-store.js';
import type { CatalogRecord } from '../snapshot/chunk.js';
import {
  decodePage,
  encodePage,
  isPageKey,
  numberInKey,
  type Page,
  PAGE_SLOTS,
  pageKey,
  pageStart,
} from './page.js';

/** One generation of the catalog as the database has it: with pages. */
export interface StoredCatalog extends CatalogReader {
  scan(options: IterateOptions): AsyncIterable<CatalogRecord>;
}

/** How many records to read ahead. The next read starts when half have been deleted. */
const READ_AHEAD = 64 * PAGE_SLOTS;

/** Pages are identified by their first number. */
export class PagedRecords {
  readonly #database: StoredCatalog;
  readonly #space: number;
  /** Pages that are newer than the database's. */
  readonly #changed = new Map<number, Page>();
  /** The oldest pages and the newest one, encoded. Undefined: the page is empty. */
  readonly #ends = new Map<number, Uint8Array | undefined>();
  /** The next record is nearly always in the same page as the one before. */
  #latest: { readonly start: number; readonly page: Page } | undefined;
  /** All later pages are empty. */
  #newest = -PAGE_SLOTS;
  /** The page of the latest deletion. */
  #oldest: number | undefined;

  constructor(database: StoredCatalog, space: number) {
    this.#database = database;
    this.#space = space;
  }

  /** Call it first, unless {@link readAll} is called. The single records of the space must have numbered keys. */
  async findEnd(): Promise<void> {
    for await (const [key] of this.#database.scan({ ...this.#range(), reverse: true, limit: 1 }))
      this.#newest = pageStart(numberInKey(key));
  }

  /** Visits all records in order. Call it only before anything is changed. Throws DecodeError. */
  async readAll(visit: (number: number, record: Uint8Array) => void): Promise<void> {
    for await (const [key, value] of this.#database.scan(this.#range())) {
      if (!isPageKey(key)) continue;
      this.#newest = pageStart(numberInKey(key));
      decodePage(value).forEach((record, slot) => {
        if (record !== undefined) visit(this.#newest + slot, record);
      });
    }
  }

  get(number: number): Uint8Array | undefined {
    const start = pageStart(number);
    return this.#page(start)[number - start];
  }

  /** `record`: 1 to `SLOT_BYTES_MAX` bytes. */
  set(number: number, record: Uint8Array): void {
    this.#change(number, record);
    this.#newest = Math.max(this.#newest, pageStart(number));
  }

  /** Returns false if no page contains the record. */
  delete(number: number): boolean {
    this.#oldest = pageStart(number);
    if (this.get(number) === undefined) return false;
    this.#change(number, undefined);
    return true;
  }

  /** The writes that bring the database up to date. Nothing may be changed until {@link stored} has resolved. */
  takeWrites(): CatalogWrite[] {
    const writes: CatalogWrite[] = [];
    for (const [start, page] of this.#changed) {
      const value = encodePage(page);
      this.#ends.set(start, value);
      writes.push({ key: pageKey(this.#space, start), value });
    }
    this.#changed.clear();
    return writes;
  }

  /** The database has what was taken. */
  async stored(): Promise<void> {
    const oldest = this.#oldest;
    for (const start of this.#ends.keys()) {
      const isAhead = oldest !== undefined && start >= oldest && start < oldest + READ_AHEAD;
      if (!isAhead && start !== this.#newest) this.#ends.delete(start);
    }
    if (oldest !== undefined && !this.#ends.has(oldest + READ_AHEAD / 2)) await this.#readAhead(oldest);
  }

  async #readAhead(oldest: number): Promise<void> {
    let from = oldest;
    while (this.#ends.has(from)) from += PAGE_SLOTS;
    const end = oldest + READ_AHEAD;
    const found = new Map<number, Uint8Array>();
    for await (const [key, value] of this.#database.scan(this.#range(from, end)))
      if (isPageKey(key)) found.set(pageStart(numberInKey(key)), value);
    for (let start = from; start < end; start += PAGE_SLOTS) this.#ends.set(start, found.get(start));
  }

  #range(from = 0, end = Number.MAX_SAFE_INTEGER): IterateOptions {
    return { gte: pageKey(this.#space, from), lt: pageKey(this.#space, end) };
  }

  #change(number: number, record: Uint8Array | undefined): void {
    const start = pageStart(number);
    const page = this.#page(start);
    page[number - start] = record;
    this.#changed.set(start, page);
  }

  #page(start: number): Page {
    if (this.#latest?.start !== start)
      this.#latest = { start, page: this.#changed.get(start) ?? decodePage(this.#encoded(start)) };
    return this.#latest.page;
  }

  #encoded(start: number): Uint8Array | undefined {
    if (start > this.#newest) return undefined;
    return this.#ends.has(start) ? this.#ends.get(start) : this.#database.get(pageKey(this.#space, start));
  }
}
