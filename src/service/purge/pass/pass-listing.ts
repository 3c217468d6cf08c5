/**
 * The listing of one pass over a stream. The first pass lists in ranges (`range-listing.ts`), and may miss keys. This only costs another
 * pass, which lists the whole prefix in one sequence. Only such a listing proves anything ({@link PassListing.isWhole}; P4, P7).
 */
import { compareKeys } from '../../objectstore/key-order.js';
import { PAGE_KEYS_MAX } from '../../objectstore/limits.js';
import type { ListedKey, Part } from './listed-key.js';
import { listKeys, listFolders, type ListingKind } from './listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RangeListing } from './range-listing.js';

export interface ListingPlan extends ListingKind {
  readonly part: Part;
  readonly keepsDeleteMarkers?: true;
  /** Lists ranges in parallel, and skips the metadata folder if it is long. A listing of the whole prefix must follow. */
  readonly inRanges: boolean;
}

export class PassListing {
  readonly #plan: ListingPlan;
  readonly #metadataPrefix: string;
  readonly #ranges: RangeListing<ListedKey>;
  readonly #others: ListedKey[] = [];

  constructor(deletion: PrefixDeletion, plan: ListingPlan) {
    this.#plan = plan;
    const { prefix } = deletion.stream;
    this.#metadataPrefix = prefix + deletion.keyRules.metadataFolder;
    this.#ranges = new RangeListing({
      prefix,
      inRanges: plan.inRanges,
      list: (options) => listKeys(deletion, plan, options),
      listFolders: (folder, startAfter) => listFolders(deletion, plan.versions, folder, startAfter),
      keyOf: ({ target }) => target.key,
      pagesMax: () => Math.ceil(deletion.maxParallelRequests / 2),
      mayReadAhead: () => deletion.maxParallelRequests > 1,
      select: (found) => this.#select(found),
      skipFrom: (key) => this.#endOfMetadata(key),
      rangeListed: (share, objects) => deletion.estimate.rangeListed(share, objects),
    });
  }

  /** Everything below the prefix was listed in one sequence of pages. Otherwise an empty result proves nothing. */
  get isWhole(): boolean {
    return this.#ranges.isWhole;
  }

  /** The keys of the other part of the stream. Undefined: they are not all known, or they do not fit on one page. */
  get others(): readonly ListedKey[] | undefined {
    return this.isWhole && this.#others.length <= PAGE_KEYS_MAX ? this.#others : undefined;
  }

  /**
   * The keys of the planned part, at most 1,000 at a time. The next pages are requested meanwhile: at most half as many as the
   * stream may have requests. Deletes and listings therefore share the throttle, and memory is bounded.
   */
  pages(): AsyncGenerator<readonly ListedKey[]> {
    return this.#ranges.pages();
  }

  #select(found: readonly ListedKey[]): readonly ListedKey[] {
    const { part, keepsDeleteMarkers } = this.#plan;
    const wanted = found.filter(
      (listed) => this.#partOf(listed) === part && !(keepsDeleteMarkers && listed.isDeleteMarker),
    );
    if (wanted.length < found.length && this.#others.length <= PAGE_KEYS_MAX)
      this.#others.push(...found.filter((listed) => this.#partOf(listed) !== part));
    return wanted;
  }

  /**
   * A folder marker may be the stream's own prefix, or a folder above the metadata. Some stores cannot delete it while something lies
   * below it, and the metadata is deleted after all data (P7).
   */
  #partOf({ target: { key } }: ListedKey): Part {
    return key.startsWith(this.#metadataPrefix) || this.#metadataPrefix.startsWith(key) ? 'metadata' : 'data';
  }

  /** In key order, everything between two keys of the metadata folder is in it too. Keys after `~` (not ASCII) are read and dropped. */
  #endOfMetadata(key: string): string | undefined {
    const end = `${this.#metadataPrefix}~`;
    const isInside = key.startsWith(this.#metadataPrefix) && compareKeys(key, end) < 0;
    return isInside && this.#plan.part === 'data' ? end : undefined;
  }
}
