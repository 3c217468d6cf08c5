/**
 * The outcomes of requests, in pages. Their ids are random, so each gets the next number when it is stored. They are forgotten in the
 * same order, and both ends touch only one page. Members may number them differently: the numbers are not part of the catalog.
 *
 *   record  =  request id | outcome
 */
import { KEY_SPACE } from '../../catalog/keys.js';
import { assertDefined } from '../../../shared/assert.js';
import { allocateBytes } from '../../../shared/binary.js';
import { REQUEST_ID_BYTES } from './page.js';
import { PagedRecords, type StoredCatalog } from './paged-records.js';
import { hashRequestId, RequestIndex } from './request-index.js';

/** The id follows the byte of the key space. */
const ID_IN_KEY = 1;

export class PagedRequests {
  readonly records: PagedRecords;
  readonly #index = new RequestIndex();
  #nextNumber = 0;

  constructor(database: StoredCatalog) {
    this.records = new PagedRecords(database, KEY_SPACE.REQUEST);
  }

  /** Call it first. Throws DecodeError. */
  buildIndex(): Promise<void> {
    return this.records.readAll((number, record) => {
      this.#index.add(hashRequestId(record, 0), number);
      this.#nextNumber = number + 1;
    });
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const number = this.#index.find(hashRequestId(key, ID_IN_KEY), (found) => this.#isFor(key, found));
    return number === undefined ? undefined : this.#record(number).subarray(REQUEST_ID_BYTES);
  }

  /** The key must not be here yet. */
  add(key: Uint8Array, outcome: Uint8Array): void {
    const record = allocateBytes(REQUEST_ID_BYTES + outcome.length);
    for (let at = 0; at < REQUEST_ID_BYTES; at++) record[at] = key[ID_IN_KEY + at] as number;
    record.set(outcome, REQUEST_ID_BYTES);
    this.#index.add(hashRequestId(key, ID_IN_KEY), this.#nextNumber);
    this.records.set(this.#nextNumber++, record);
  }

  /** False: the key was not here. */
  remove(key: Uint8Array): boolean {
    const number = this.#index.remove(hashRequestId(key, ID_IN_KEY), (found) => this.#isFor(key, found));
    return number !== undefined && this.records.delete(number);
  }

  #isFor(key: Uint8Array, number: number): boolean {
    const record = this.#record(number);
    for (let at = 0; at < REQUEST_ID_BYTES; at++) if (record[at] !== key[ID_IN_KEY + at]) return false;
    return true;
  }

  #record(number: number): Uint8Array {
    return assertDefined(this.records.get(number), 'an indexed request is missing in its page');
  }
}
