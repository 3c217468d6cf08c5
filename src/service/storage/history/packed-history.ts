/**
 * Stores the catalog's history in pages: events, the outcomes of requests, and the queue of requests.
 *
 * Every write adds three such records and removes three old ones. As single keys they were six of the eleven LevelDB operations of a
 * create. The catalog still sees one key for each, so its digest does not depend on how a member stores them (S7).
 *
 * A record is either in a page or under its own key, never both. It has its own key if it is large, or if it was stored before the
 * feature level allowed pages. Nothing is converted: old records expire.
 */
import { KEY_SPACE } from '../../catalog/keys.js';
import type { CatalogReader, CatalogWrite } from '../../catalog/types.js';
import { numberInKey, REQUEST_ID_BYTES, SLOT_BYTES_MAX } from './page.js';
import { PagedRecords, type StoredCatalog } from './paged-records.js';
import { PagedRequests } from './paged-requests.js';

/** One generation of the catalog as apply wrote it, over the records that the database has of it. */
export class PackedHistory implements CatalogReader {
  readonly #database: StoredCatalog;
  readonly #requests: PagedRequests;
  readonly #queue: PagedRecords;
  readonly #events: PagedRecords;

  /** Reads the ids of all remembered requests. Throws DecodeError. */
  static async open(database: StoredCatalog): Promise<PackedHistory> {
    const history = new PackedHistory(database);
    await history.#requests.buildIndex();
    await history.#queue.findEnd();
    await history.#events.findEnd();
    return history;
  }

  private constructor(database: StoredCatalog) {
    this.#database = database;
    this.#requests = new PagedRequests(database);
    this.#queue = new PagedRecords(database, KEY_SPACE.REQUEST_QUEUE);
    this.#events = new PagedRecords(database, KEY_SPACE.EVENT);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const packed =
      key[0] === KEY_SPACE.REQUEST ? this.#requests.get(key) : this.#numbered(key)?.get(numberInKey(key));
    return packed ?? this.#database.get(key);
  }

  /** What the database must get for these writes, in one batch. Each key occurs once. {@link stored} comes next. */
  pack(writes: readonly CatalogWrite[]): readonly CatalogWrite[] {
    const single: CatalogWrite[] = [];
    for (const write of writes) {
      const rest = write.key[0] === KEY_SPACE.REQUEST ? this.#packRequest(write) : this.#packNumbered(write);
      if (rest !== undefined) single.push(rest);
    }
    return single.concat(
      this.#requests.records.takeWrites(),
      this.#queue.takeWrites(),
      this.#events.takeWrites(),
    );
  }

  /** The database has what {@link pack} returned. */
  async stored(): Promise<void> {
    for (const records of [this.#requests.records, this.#queue, this.#events]) await records.stored();
  }

  /** Returns what is left to write under the record's own key. */
  #packRequest(write: CatalogWrite): CatalogWrite | undefined {
    const { key, value } = write;
    // An id can be forgotten and used again within one batch. Only the second write arrives here, and it must replace the old record.
    const wasPacked = this.#requests.remove(key);
    if (value === undefined) return wasPacked ? undefined : write;
    if (REQUEST_ID_BYTES + value.length > SLOT_BYTES_MAX) return write;
    this.#requests.add(key, value);
    return this.#database.get(key) === undefined ? undefined : { key, value: undefined };
  }

  /** Returns what is left to write under the record's own key. A revision or an ordinal is never used twice. */
  #packNumbered(write: CatalogWrite): CatalogWrite | undefined {
    const { key, value } = write;
    const records = this.#numbered(key);
    if (records === undefined) return write;
    const number = numberInKey(key);
    if (value === undefined) return records.delete(number) ? undefined : write;
    if (value.length > SLOT_BYTES_MAX) return write;
    records.set(number, value);
    return undefined;
  }

  #numbered(key: Uint8Array): PagedRecords | undefined {
    if (key[0] === KEY_SPACE.EVENT) return this.#events;
    return key[0] === KEY_SPACE.REQUEST_QUEUE ? this.#queue : undefined;
  }
}
