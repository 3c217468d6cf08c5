/**
 * Walks a directory tree in key order, a bounded number of keys at a time.
 *
 * The walk holds one sorted list of names per level. Memory therefore grows with the widest directory and the depth, not with
 * the number of keys. The walk shows a directory as it was when the walk entered it. Symbolic links and special files are
 * listed as objects and never followed. The walk does not stat files.
 */
import { join } from 'node:path';
import { compareKeys, sortByKey } from '../key-order.js';
import { isStoreError, ObjectStoreError } from '../object-store.js';
import { ignoreAbsent, isAbsent, localError, nameIsNotUtf8 } from './errors.js';
import { lstat, readdir } from './file-system.js';
import { PARSEABLE_FOLDER } from './home.js';
import { decodeName, directoryToNames, pathOf } from './paths.js';

/** The root of an ext4 volume has this folder, which only the superuser may read. It belongs to the file system. */
const LOST_AND_FOUND = 'lost+found/';

export type WalkHit =
  | { readonly kind: 'object'; readonly key: string; readonly path: string }
  | { readonly kind: 'prefix'; readonly key: string };

export interface WalkOptions {
  readonly prefix: string;
  /** Only keys after this one. */
  readonly after: string | undefined;
  /** `after` is a common prefix: everything below it is skipped too. */
  readonly afterWholePrefix: boolean;
  readonly delimiter: boolean;
}

interface Entry {
  /** The part that the entry adds to the key. For a directory it ends in a slash, so that sorting the parts sorts the keys. */
  readonly piece: string;
  readonly isDirectory: boolean;
  readonly path: string;
}

interface Frame {
  readonly base: string;
  readonly entries: readonly Entry[];
  at: number;
}

export class LocalWalk {
  readonly #options: WalkOptions;
  readonly #stack: Frame[] = [];
  #lookahead: WalkHit | undefined;

  private constructor(options: WalkOptions) {
    this.#options = options;
  }

  /** If the directory of the prefix is missing, the walk is empty. */
  static async open(root: string, options: WalkOptions): Promise<LocalWalk> {
    const walk = new LocalWalk(options);
    const base = options.prefix.slice(0, options.prefix.lastIndexOf('/') + 1);
    await walk.#enter(base, pathOf(root, directoryToNames(base)));
    return walk;
  }

  /** Returns at most `max` hits, and whether more follow. */
  async take(max: number, signal: AbortSignal): Promise<{ hits: WalkHit[]; more: boolean }> {
    const hits: WalkHit[] = [];
    if (this.#lookahead !== undefined) hits.push(this.#lookahead);
    this.#lookahead = undefined;
    while (hits.length <= max) {
      const hit = await this.#next(signal);
      if (hit === undefined) return { hits, more: false };
      hits.push(hit);
    }
    this.#lookahead = hits.pop();
    return { hits, more: true };
  }

  async #next(signal: AbortSignal): Promise<WalkHit | undefined> {
    for (let frame = this.#stack.at(-1); frame !== undefined; frame = this.#stack.at(-1)) {
      const entry = frame.entries[frame.at++];
      if (entry === undefined) {
        this.#stack.pop();
        continue;
      }
      const key = frame.base + entry.piece;
      if (!key.startsWith(this.#options.prefix) || this.#isBefore(key, entry.isDirectory)) continue;
      if (!entry.isDirectory) return { kind: 'object', key, path: entry.path };
      signal.throwIfAborted();
      if (!this.#options.delimiter) {
        await this.#descend(key, entry.path);
      } else if (await this.#holdsObject(key, entry.path, signal)) {
        return { kind: 'prefix', key };
      }
    }
    return undefined;
  }

  /** Whether the key, or everything in the directory, lies at or before the point where the listing continues. */
  #isBefore(key: string, isDirectory: boolean): boolean {
    const { after, afterWholePrefix } = this.#options;
    if (after === undefined || compareKeys(key, after) > 0) return false;
    return !isDirectory || afterWholePrefix || !after.startsWith(key);
  }

  /** An empty directory is not a common prefix, because a bucket holds only objects. */
  async #holdsObject(prefix: string, path: string, signal: AbortSignal): Promise<boolean> {
    const below = new LocalWalk({
      prefix,
      after: this.#options.after,
      afterWholePrefix: false,
      delimiter: false,
    });
    try {
      await below.#descend(prefix, path);
      return (await below.#next(signal)) !== undefined;
    } catch (error) {
      // It may hold objects. Only a listing of that folder fails, so that its neighbours can be listed.
      if (error instanceof ObjectStoreError && error.kind !== 'TRANSIENT') return true;
      throw error;
    }
  }

  /** Enters a directory that the walk has found. */
  async #descend(base: string, path: string): Promise<void> {
    if (path.includes('\ufffd') && (await lstat(path).catch(ignoreAbsent)) === undefined)
      throw nameIsNotUtf8(path);
    try {
      await this.#enter(base, path);
    } catch (error) {
      const isDenied = isStoreError(error, 'ACCESS_DENIED');
      if (!isDenied || base !== LOST_AND_FOUND) throw error;
    }
  }

  async #enter(base: string, path: string): Promise<void> {
    const entries = await readEntries(path, '', base === '' || base === `${PARSEABLE_FOLDER}/`);
    if (entries.length > 0)
      this.#stack.push({ base, entries: sortByKey(entries, (entry) => entry.piece), at: 0 });
  }
}

async function readEntries(directory: string, continued: string, isHome: boolean): Promise<Entry[]> {
  let found;
  try {
    found = await readdir(directory, { withFileTypes: true });
  } catch (error) {
    // A concurrent delete removed the directory, or it never existed.
    if (isAbsent(error)) return [];
    throw localError(error, `reading directory ${directory}`);
  }
  const entries: Entry[] = [];
  for (const item of found) {
    const path = join(directory, item.name);
    const isDirectory = item.isDirectory();
    const name = decodeName(item.name, continued);
    if (name.kind === 'segment') {
      entries.push({ piece: isDirectory ? `${name.segment}/` : name.segment, isDirectory, path });
    } else if (name.kind === 'continued' && isDirectory) {
      // Segments of more than 255 bytes are rare. Their names are sorted together with the names beside them.
      entries.push(...(await readEntries(path, name.body, false)));
    } else if (name.kind !== 'temporary' || !isHome || continued !== '') {
      // Skipping it would report a prefix as empty that is not (P4).
      throw new ObjectStoreError(
        'UNSUPPORTED',
        undefined,
        `${path} has a name that the local store did not write; move or remove it`,
      );
    }
  }
  return entries;
}
