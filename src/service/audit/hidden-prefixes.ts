/**
 * Notices objects that hide a folder of the same name from the store's listings. Any object may do so. The audit therefore asks only
 * about folders that show a sign of existing: the catalog knows a stream there, or a listing further below finds metadata.
 */
import { WRITER_LAYOUT } from '../bucket-layout/layouts.js';
import { lastSegment } from '../bucket-layout/segments.js';
import { hiddenPrefixText } from '../objectstore/object-store.js';
import type { AuditCatalog } from './catalog-port.js';
import type { Lister } from './lister.js';

/** Limit on the listings of metadata in one audit. A bucket may contain millions of objects of other programs. */
const PEEKS_MAX = 100;

export class HiddenPrefixes {
  readonly #lister: Lister;
  readonly #catalog: AuditCatalog;
  readonly #signal: AbortSignal;
  #peeks = 0;

  constructor(lister: Lister, catalog: AuditCatalog, signal: AbortSignal) {
    this.#lister = lister;
    this.#catalog = catalog;
    this.#signal = signal;
  }

  /** Calls `incomplete` if the listed object `key` hides a stream. Throws ListingFailed. */
  async check(key: string, incomplete: (reason: string) => void): Promise<void> {
    const prefix = `${key}/`;
    if (!this.#lister.mayHidePrefixes || key.endsWith('/')) return;
    const { owner, anyBelow } = await this.#catalog.lookUp(prefix, this.#signal);
    const mayExist = owner !== undefined || anyBelow || (await this.#hasMetadata(prefix));
    if (mayExist && (await this.#lister.isHidden(prefix))) incomplete(hiddenPrefixText(prefix));
  }

  async #hasMetadata(prefix: string): Promise<boolean> {
    const name = WRITER_LAYOUT.streamAt(`${lastSegment(prefix)}/`)?.name;
    if (name === undefined || name.includes('.') || this.#peeks++ >= PEEKS_MAX) return false;
    return (await this.#lister.peek(prefix + WRITER_LAYOUT.keys.metadataFolder, 1)).length > 0;
  }
}
