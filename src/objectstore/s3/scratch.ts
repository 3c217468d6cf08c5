/**
 * The objects of one experiment with the server. They lie below `.sexton/probe/<random>/`, and no stream's prefix begins with a dot.
 * Each has its own key, because R2 and Google Cloud Storage limit the writes to one key to one a second.
 */
import { randomUUID } from 'node:crypto';
import { clearScratch } from '../../shared/destruction-gate.js';
import type { Logger } from '../../shared/logger.js';
import {
  ObjectStoreError,
  type CallOptions,
  type ListOptions,
  type ObjectInfo,
  type Page,
  type StoreErrorKind,
} from '../object-store.js';
import { SCRATCH_PREFIX } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import type { Encryption } from './config.js';
import { listObjects, listVersions } from './listing.js';
import type { S3Transport } from './transport.js';

/** Scratch older than this belongs to a probe that died. */
const STALE_MS = 10 * 60 * 1000;
/** Limit on pages of old scratch objects that one probe removes. The next probe continues. */
const CLEANED_PAGES_MAX = 10;
/** The server has no versions that we can use: it does not support them, or does not allow us to list or delete them. */
export const NO_VERSIONS: ReadonlySet<StoreErrorKind> = new Set(['UNSUPPORTED', 'ACCESS_DENIED', 'INVALID']);

type List = (
  transport: S3Transport,
  options: ListOptions,
  call: CallOptions,
) => Promise<Page<ObjectInfo & { readonly versionId?: string }>>;

export class Scratch {
  readonly prefix = `${SCRATCH_PREFIX}${randomUUID()}/`;
  readonly #transport: S3Transport;
  readonly #calls: S3Calls;
  readonly #logger: Logger;
  #isLocked = false;

  constructor(transport: S3Transport, calls: S3Calls, logger: Logger) {
    this.#transport = transport;
    this.#calls = calls;
    this.#logger = logger;
  }

  /** Object Lock has prevented the removal of an object of this experiment. */
  get isLocked(): boolean {
    return this.#isLocked;
  }

  /** By the store's clock. */
  get staleBeforeMs(): number {
    return this.#transport.time.nowMs() - STALE_MS;
  }

  /** Returns the key. */
  async put(name: string, call: CallOptions, sse?: Encryption): Promise<string> {
    const key = this.prefix + name;
    const doing = `writing a scratch object below ${SCRATCH_PREFIX}`;
    await this.#calls.put(key, Buffer.from('probe\n'), { createOnly: false, sse }, { doing, call });
    return key;
  }

  async listed(key: string, call: CallOptions): Promise<ObjectInfo | undefined> {
    const page = await listObjects(this.#transport, { prefix: key, maxKeys: 10 }, call);
    return page.items.find((item) => item.key === key);
  }

  /** Removes these objects and old ones: versions and markers if that is possible, otherwise current objects. It logs a failure. */
  async remove(call: CallOptions): Promise<void> {
    try {
      await this.#removeListed(listVersions, call).catch((error: unknown) => {
        if (!(error instanceof ObjectStoreError) || !NO_VERSIONS.has(error.kind)) throw error;
        return this.#removeListed(listObjects, call);
      });
    } catch (error) {
      this.#logger.warn(
        { err: error, prefix: this.prefix },
        'could not remove the scratch objects of the probe',
      );
    }
  }

  async #removeListed(list: List, call: CallOptions): Promise<void> {
    const { staleBeforeMs } = this;
    let position: { readonly page?: string } = {};
    for (let pages = 0; pages < CLEANED_PAGES_MAX; pages++) {
      const { items, next } = await list(this.#transport, { prefix: SCRATCH_PREFIX, ...position }, call);
      for (const { key, versionId, lastModifiedMs } of items) {
        const isOurs = key.startsWith(this.prefix);
        const clearance = clearScratch(key, SCRATCH_PREFIX); // P13
        if (typeof clearance === 'string' || !(isOurs || lastModifiedMs < staleBeforeMs)) continue;
        try {
          await this.#calls.delete(clearance.scope, versionId, { doing: 'removing a scratch object', call });
        } catch (error) {
          if (!(error instanceof ObjectStoreError) || error.kind !== 'OBJECT_LOCKED') throw error;
          this.#isLocked ||= isOurs;
        }
      }
      if (next === undefined) return;
      position = { page: next };
    }
  }
}
