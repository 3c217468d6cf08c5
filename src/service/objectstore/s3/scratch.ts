/**
 * The objects of one experiment with the server. They lie below `.sexton/probe/<random>/`, and no stream's prefix begins with a dot.
 * Each has its own key, because R2 and Google Cloud Storage limit the writes to one key to one a second.
 *
 * A bucket with a default retention keeps every scratch object. The first probe there leaves a note, which is retained just as long.
 * Probes that find the note store nothing, so that the objects do not pile up.
 */
import { randomUUID } from 'node:crypto';
import { clearScratch } from '../../gate/destruction-gate.js';
import type { Logger } from '../../../shared/logger.js';
import { forEachParallel } from '../../../shared/parallel.js';
import { firstItems, listPages } from '../lister.js';
import {
  isStoreError,
  type CallOptions,
  type ListOptions,
  type ObjectInfo,
  type Page,
  type StoreErrorKind,
} from '../object-store.js';
import { scratchWriteFailed } from '../probe.js';
import { LOCK_NOTE_KEY, SCRATCH_PREFIX, SCRATCH_STALE_MS } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import type { Encryption } from './config.js';
import { listObjects, listVersions } from './listing.js';
import type { S3Transport } from './transport.js';

const BODY = Buffer.from('probe\n');
/** Limit on pages of old scratch objects that one probe removes. The next probe continues. */
const CLEANED_PAGES_MAX = 10;
/** A new leader's first purge waits for the removal. */
const DELETES_AT_ONCE = 8;
/** The server has no versions that we can use: it does not support them, or does not allow us to list or delete them. */
export const NO_VERSIONS: readonly StoreErrorKind[] = ['UNSUPPORTED', 'ACCESS_DENIED', 'INVALID'];

type Item = ObjectInfo & { readonly versionId?: string };
type List = (transport: S3Transport, options: ListOptions, call: CallOptions) => Promise<Page<Item>>;

export class Scratch {
  readonly prefix = `${SCRATCH_PREFIX}${randomUUID()}/`;
  /** Why the store accepts no write. `put` then sends nothing. Undefined: it accepts writes. */
  readonly writeProblem: string | undefined;
  readonly #transport: S3Transport;
  readonly #calls: S3Calls;
  readonly #logger: Logger;
  #isLocked = false;

  constructor(transport: S3Transport, calls: S3Calls, logger: Logger, writeProblem?: string) {
    this.writeProblem = writeProblem;
    this.#transport = transport;
    this.#calls = calls;
    this.#logger = logger;
  }

  /** The store retains scratch objects. `put` then only tries whether it may write. */
  get isLocked(): boolean {
    return this.#isLocked;
  }

  /** False: `put` stores nothing, and experiments have only keys that do not exist. */
  get storesObjects(): boolean {
    return !this.#isLocked && this.writeProblem === undefined;
  }

  /** By the store's clock. */
  get staleBeforeMs(): number {
    return this.#transport.time.nowMs() - SCRATCH_STALE_MS;
  }

  /** Returns the key. Throws ScratchWriteError. */
  async put(name: string, call: CallOptions, sse?: Encryption): Promise<string> {
    const key = this.prefix + name;
    const doing = `writing a scratch object below ${SCRATCH_PREFIX}`;
    if (this.writeProblem !== undefined) return key;
    const write = this.#isLocked
      ? this.#calls.tryPut(key, sse, { doing, call })
      : this.#calls.put(key, BODY, { createOnly: false, sse }, { doing, call });
    await write.catch(scratchWriteFailed);
    return key;
  }

  async listed(key: string, call: CallOptions): Promise<ObjectInfo | undefined> {
    const pages = listPages({ prefix: key, maxKeys: 10 }, (page) => listObjects(this.#transport, page, call));
    return (await firstItems(pages)).find((item) => item.key === key);
  }

  /** Finds out whether the note of an earlier experiment is still retained. One that is not is removed. */
  async findLock(call: CallOptions): Promise<void> {
    this.#isLocked = (await this.#remove(LOCK_NOTE_KEY, () => true, call)).length > 0;
  }

  /** Removes these objects and old ones. If the store retains ours, it leaves a note for later experiments. It logs a failure. */
  async remove(call: CallOptions): Promise<void> {
    const { staleBeforeMs } = this;
    const isOurs = (key: string): boolean => key.startsWith(this.prefix);
    try {
      const isDue = ({ key, lastModifiedMs }: ObjectInfo): boolean =>
        isOurs(key) || lastModifiedMs < staleBeforeMs;
      // While the note is retained, the store would refuse the old objects too.
      const retained = await this.#remove(this.#isLocked ? this.prefix : SCRATCH_PREFIX, isDue, call);
      if (this.#isLocked || !retained.some(isOurs)) return;
      this.#isLocked = true;
      const doing = 'noting that the bucket retains objects';
      await this.#calls.put(LOCK_NOTE_KEY, BODY, { createOnly: false }, { doing, call });
    } catch (error) {
      // A later probe removes them. A warning here would hide why the process stops.
      this.#logger[call.signal.aborted ? 'debug' : 'warn'](
        { err: error, prefix: this.prefix },
        'could not remove the scratch objects of the probe',
      );
    }
  }

  /** Removes versions and markers, and then the objects that the listing of versions omits. Returns the keys that the store retains. */
  async #remove(prefix: string, isDue: (item: ObjectInfo) => boolean, call: CallOptions): Promise<string[]> {
    const retained = new Set<string>();
    const removeListed = async (list: List, skipped: ReadonlySet<string>): Promise<void> => {
      let pages = 0;
      for await (const { items } of listPages({ prefix }, (page) => list(this.#transport, page, call))) {
        const due = items.filter(isDue);
        await forEachParallel<Item>([due], DELETES_AT_ONCE, async ({ key, versionId }) => {
          if (!skipped.has(key) && (await this.#isRetained(key, versionId, call))) retained.add(key);
        });
        if (items.length > 0 && ++pages === CLEANED_PAGES_MAX) break;
      }
    };
    await removeListed(listVersions, new Set()).catch((error: unknown) => {
      if (!isStoreError(error, ...NO_VERSIONS)) throw error;
    });
    await removeListed(listObjects, retained);
    return [...retained];
  }

  /** Tries to delete it. */
  async #isRetained(key: string, versionId: string | undefined, call: CallOptions): Promise<boolean> {
    // Nothing is destroyed without a clearance of the gate (P13).
    const clearance = clearScratch(key, SCRATCH_PREFIX);
    if (typeof clearance === 'string') return false;
    try {
      await this.#calls.delete(clearance.scope, versionId, { doing: 'removing a scratch object', call });
      return false;
    } catch (error) {
      if (!isStoreError(error, 'OBJECT_LOCKED')) throw error;
      return true;
    }
  }
}
