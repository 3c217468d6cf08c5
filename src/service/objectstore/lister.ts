/**
 * Pages through a listing of any kind. Purges, proofs, audits, checks and scans all use it, and bring their own pacing and retries.
 *
 *   the store                                     the lister
 *   returns an empty page with a position         continues
 *   repeats a key or a folder                     drops the repetition
 *   ignores the delimiter                         folds the keys into folders
 *   sorts `a/` before `a-x/`                      yields folders in key order
 *   lists something outside the prefix            throws, and yields nothing of that page
 *   returns an earlier position, or never ends    throws
 *
 * Only a listing that has ended without an error proves that something is absent (P4).
 */
import { sortByKey } from './key-order.js';
import { PAGE_KEYS_MAX } from './limits.js';
import { ObjectStoreError, type ListOptions, type Page } from './object-store.js';
import { withCheckedNumbers } from './store-numbers.js';

/** A repetition is recognised if it follows within this many entries. Stores repeat the end of a page, or a whole one. */
const REMEMBERED_ENTRIES = 2 * PAGE_KEYS_MAX;
/** Pages in a row with nothing but repetitions. */
const REPEATED_PAGES_MAX = 100;
/** Pages in a row with nothing new. S3 returns empty pages while it skips delete markers. */
const EMPTY_PAGES_MAX = 100_000;

/** An object, a version or an upload. */
export interface ListedEntry {
  readonly key: string;
  readonly versionId?: string;
  readonly isDeleteMarker?: boolean;
  readonly uploadId?: string;
}

export interface ListedPage<T> {
  readonly items: readonly T[];
  /** With a delimiter: the folders directly below the prefix. */
  readonly folders: readonly string[];
  readonly isLast: boolean;
}

export type FetchPage<T> = (
  options: ListOptions,
) => Promise<Page<T> & { readonly commonPrefixes?: readonly string[] }>;

/** The store has answered with a key or a folder that was not asked for. */
export class StrayKeyError extends ObjectStoreError {
  readonly key: string;

  constructor(key: string) {
    const problem = `the store listed ${JSON.stringify(key)}, which is outside the requested prefix`;
    super('INVALID', undefined, problem);
    this.key = key;
  }
}

/** Yields one page for each request. Throws ObjectStoreError if the answers are not credible, and what `fetch` throws. */
export async function* listPages<T extends ListedEntry>(
  options: Omit<ListOptions, 'page'>,
  fetch: FetchPage<T>,
): AsyncGenerator<ListedPage<T>, void, undefined> {
  const { startAfter: _, ...later } = options;
  const { prefix, delimiter } = options;
  const seenItems = new RecentlySeen();
  const seenFolders = new RecentlySeen();
  const order = new FolderOrder();
  const progress = new Progress();
  for (let request: ListOptions = options; ;) {
    const { items: listed, commonPrefixes = [], next } = await fetch(request);
    const stray =
      listed.find(({ key }) => !key.startsWith(prefix))?.key ??
      commonPrefixes.find((folder) => !folder.startsWith(prefix));
    if (stray !== undefined) throw new StrayKeyError(stray);

    const items: T[] = [];
    const folders = commonPrefixes.filter((folder) => seenFolders.isNew(folder));
    let newEntries = folders.length;
    for (const item of listed) {
      if (!seenItems.isNew(identityOf(item))) continue;
      newEntries++;
      const folderEnd = delimiter === undefined ? 0 : item.key.indexOf(delimiter, prefix.length) + 1;
      if (folderEnd === 0) items.push(withCheckedNumbers(item));
      else if (seenFolders.isNew(item.key.slice(0, folderEnd))) folders.push(item.key.slice(0, folderEnd));
    }
    const isLast = next === undefined;
    yield { items, folders: order.release(folders, isLast), isLast };
    if (isLast) return;
    if (!progress.advances(next, listed.length + commonPrefixes.length, newEntries))
      throw new ObjectStoreError('TRANSIENT', undefined, 'the listing does not advance');
    request = { ...later, page: next };
  }
}

/** The first page that has items. Empty: the listing is complete and has none. */
export async function firstItems<T>(
  pages: AsyncIterable<Pick<ListedPage<T>, 'items'>>,
): Promise<readonly T[]> {
  for await (const { items } of pages) if (items.length > 0) return items;
  return [];
}

function identityOf({ key, versionId, isDeleteMarker = false, uploadId }: ListedEntry): string {
  const id = versionId ?? uploadId;
  return id === undefined ? key : `${isDeleteMarker} ${id}\n${key}`;
}

class RecentlySeen {
  #newer = new Set<string>();
  #older: ReadonlySet<string> | undefined;

  /** Also remembers it. */
  isNew(identity: string): boolean {
    if (this.#newer.has(identity) || this.#older?.has(identity) === true) return false;
    if (this.#newer.size === REMEMBERED_ENTRIES) {
      this.#older = this.#newer;
      this.#newer = new Set();
    }
    this.#newer.add(identity);
    return true;
  }
}

/** A store that walks directories sorts folders by their names. `a-x/` then follows `a/`, although `-` sorts before `/`. */
class FolderOrder {
  #held: readonly string[] = [];

  /** Holds back the folders before which a later page may still put one. */
  release(folders: readonly string[], isLast: boolean): readonly string[] {
    const latest = folders.at(-1);
    if (latest === undefined && !isLast) return [];
    const sorted = sortByKey([...this.#held, ...folders], (folder) => folder);
    const mayBeOvertaken = (folder: string): boolean =>
      latest !== undefined &&
      latest.startsWith(folder.slice(0, -1)) &&
      latest.charAt(folder.length - 1) <= '/';
    const firstHeld = isLast ? -1 : sorted.findIndex(mayBeOvertaken);
    this.#held = firstHeld < 0 ? [] : sorted.splice(firstHeld);
    return sorted;
  }
}

class Progress {
  #previous: string | undefined;
  // Brent's algorithm finds a cycle of any length with one remembered position. Each is kept twice as long as the one before.
  #kept: string | undefined;
  #pagesLeft = 1;
  #pagesToKeep = 1;
  #emptyPages = 0;
  #repeatedPages = 0;

  /** Call it for each page that names a next position. */
  advances(next: string, entries: number, newEntries: number): boolean {
    if (next === this.#previous || next === this.#kept) return false;
    this.#previous = next;
    if (--this.#pagesLeft === 0) {
      this.#kept = next;
      this.#pagesLeft = this.#pagesToKeep *= 2;
    }
    if (newEntries > 0) this.#emptyPages = this.#repeatedPages = 0;
    else if (entries > 0) this.#repeatedPages++;
    else this.#emptyPages++;
    return this.#repeatedPages < REPEATED_PAGES_MAX && this.#emptyPages < EMPTY_PAGES_MAX;
  }
}
