/**
 * Finds objects that hide a folder. MinIO stores the object `web` in the directory that also contains `web/…`, and does not list
 * below a directory that is an object or a delete marker. The hidden objects can still be read.
 */
import { firstItems, listPages } from '../lister.js';
import {
  isStoreError,
  ObjectStoreError,
  type CallOptions,
  type ListOptions,
  type Page,
} from '../object-store.js';
import { listObjects, listVersions } from './listing.js';
import type { Scratch } from './scratch.js';
import type { S3Transport } from './transport.js';

type List = (
  transport: S3Transport,
  options: ListOptions,
  call: CallOptions,
) => Promise<Page<{ readonly key: string }>>;

/** The experiment costs about ten requests. After so many prefixes it is cheaper than a listing for each further one. */
const PREFIXES_BEFORE_EXPERIMENT = 100;

export class HiddenPrefixes {
  readonly #transport: S3Transport;
  readonly #newScratch: () => Scratch;
  /** Undefined: not tried yet. */
  #doObjectsHide: boolean | undefined;
  #hasVersions = true;
  #prefixes = 0;

  constructor(transport: S3Transport, newScratch: () => Scratch) {
    this.#transport = transport;
    this.#newScratch = newScratch;
  }

  /** One short listing in the usual case, and no request once the server is known to hide nothing. */
  async isHidden(prefix: string, call: CallOptions): Promise<boolean> {
    if (++this.#prefixes === PREFIXES_BEFORE_EXPERIMENT) await this.#tryInAdvance(call);
    if (this.#doObjectsHide === false || !(await this.#exists(prefix.slice(0, -1), call))) return false;
    this.#doObjectsHide ??= await this.#tryToHide(call);
    return this.#doObjectsHide;
  }

  async #tryInAdvance(call: CallOptions): Promise<void> {
    try {
      // A bucket with a default retention would keep the objects of the experiment.
      const scratch = this.#newScratch();
      await scratch.findLock(call);
      if (!scratch.isLocked) this.#doObjectsHide ??= await this.#tryToHide(call);
    } catch (error) {
      // Nothing depends on the result: without it, every prefix is checked by a listing.
      if (!(error instanceof ObjectStoreError)) throw error;
    }
  }

  async #exists(key: string, call: CallOptions): Promise<boolean> {
    try {
      if (this.#hasVersions) return (await this.#firstKey(listVersions, key, call)) === key;
    } catch (error) {
      if (!isStoreError(error, 'UNSUPPORTED')) throw error;
      this.#hasVersions = false;
    }
    return (await this.#firstKey(listObjects, key, call)) === key;
  }

  async #firstKey(list: List, prefix: string, call: CallOptions): Promise<string | undefined> {
    const pages = listPages({ prefix, maxKeys: 1 }, (page) => list(this.#transport, page, call));
    return (await firstItems(pages))[0]?.key;
  }

  async #tryToHide(call: CallOptions): Promise<boolean> {
    const scratch = this.#newScratch();
    try {
      // A server may refuse one order of the two writes, and accept the other.
      for (const [first, second] of [
        ['a', 'a/inner'],
        ['b/inner', 'b'],
      ] as const) {
        await scratch.put(first, call);
        if (!(await canWrite(scratch, second, call))) continue;
        const folder = `${scratch.prefix}${first.charAt(0)}/`;
        if ((await this.#firstKey(listObjects, folder, call)) === undefined) return true;
      }
      return false;
    } finally {
      // The second removal finds what the first one has uncovered.
      await scratch.remove(call);
      await scratch.remove(call);
    }
  }
}

/**
 * A server on a file system refuses an object beside a folder of its name, often with an internal error. To tell that from an outage, the write must
 * fail twice, while another write in between succeeds.
 */
async function canWrite(scratch: Scratch, name: string, call: CallOptions): Promise<boolean> {
  for (const attempt of [1, 2]) {
    try {
      await scratch.put(name, call);
      return true;
    } catch (error) {
      // An error with a cause is one of the connection.
      const hasAnswer =
        error instanceof ObjectStoreError && error.cause === undefined && error.kind !== 'THROTTLED';
      if (!hasAnswer) throw error;
    }
    await scratch.put(`beside-${name.length}-${attempt}`, call);
  }
  return false;
}
