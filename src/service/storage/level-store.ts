/**
 * Stores the Raft log and the catalog in LevelDB: a {@link KeyValueStore} over the package `level`.
 *
 * - Keys and values are bytes throughout, in LevelDB's own bytewise order.
 * - The database is created only when the directory is initialised. A database that is missing later is damage, never an empty start.
 * - After a failed batch, the store refuses all writes (S5). LevelDB itself becomes read-only after a failed sync.
 */
import { Level } from 'level';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { KEY_SPACE } from '../catalog/keys.js';
import { assert, assertDefined } from '../../shared/assert.js';
import { errorText } from '../../shared/error-text.js';
import { FatalError } from '../../shared/fatal.js';
import type { MemberId } from '../../shared/ids.js';
import { ignoreMissing } from '../../shared/volume.js';
import { fileIdentity } from './files/file-identity.js';
import { KeyFilter } from './key-filter.js';
import type { IterateOptions, KeyValueSnapshot, KeyValueStore, Operation } from './key-value-store.js';
import { catalogSpaceOf, catalogSpaceRanges, UNUSED_KEY } from './keys.js';
import { NativeGarbage } from './leveldb/native-garbage.js';
import { currentManifestName } from './leveldb/verify-directory.js';
import { WriteAheadLogSync } from './leveldb/write-ahead-log-sync.js';

type Database = Level<Uint8Array, Uint8Array>;

/** On Node, the database has this method. The types of `level` leave it out, because browsers lack it. */
interface Compactable {
  compactRange(start: Uint8Array, end: Uint8Array): Promise<void>;
}

/** Like the encoding `view`, which wraps every key and value in a new Buffer. The binding reads any Uint8Array. */
const BYTES = {
  name: 'bytes',
  format: 'buffer',
  encode: (bytes: Uint8Array) => bytes as Buffer,
  decode: (bytes: Buffer): Uint8Array => bytes,
} as const;
const ENCODINGS = { keyEncoding: BYTES, valueEncoding: BYTES } as const;

/**
 * Two memtables of this size live in memory, and as much write-ahead log is replayed at open. Members store the same bytes. With
 * equal sizes they would all compact at the same moment, and no majority would be left that writes at full speed.
 */
const WRITE_BUFFER_MIB = [8, 11, 13, 15, 9] as const;
/** Uncompressed blocks in memory: what keeps point reads of a large catalog at microseconds. */
const CACHE_BYTES = 32 * 1024 * 1024;
/** What one step of an iterator brings over at most, in entries and (about) in bytes. */
const CHUNK_ENTRIES = 2000;
const CHUNK_BYTES = 256 * 1024;
/** What the binding's iterator needs for an entry besides its bytes: two `std::string`, and their allocations. */
const ENTRY_OVERHEAD_BYTES = 96;
/** The catalog reads these kinds of keys mostly to make sure that they do not exist. The sizes suit five million streams. */
const FILTERS = [
  { space: KEY_SPACE.REQUEST, sizeBytes: 1024 * 1024 },
  { space: KEY_SPACE.CURRENT, sizeBytes: 4 * 1024 * 1024 },
  { space: KEY_SPACE.PREFIX, sizeBytes: 8 * 1024 * 1024 },
] as const;

/** No table overlaps this key, so a compaction of it only flushes. */
const BELOW_ALL_KEYS = Uint8Array.of(0);

interface OpenFile {
  readonly path: string;
  readonly identity: string | undefined;
}

export interface LevelStoreOptions {
  readonly directory: string;
  /** True only when the directory is initialised for the first time. */
  readonly create: boolean;
  /** Chooses the size of the write buffer. Default: the smallest. */
  readonly memberId?: MemberId;
}

/** Throws {@link lockedError}, or LevelDB's own error. */
export async function openLevelStore(options: LevelStoreOptions): Promise<LevelStore> {
  const { directory, create, memberId = 0 } = options;
  const database: Database = new Level(directory, {
    ...ENCODINGS,
    createIfMissing: create,
    errorIfExists: create,
    writeBufferSize:
      assertDefined(WRITE_BUFFER_MIB[memberId % WRITE_BUFFER_MIB.length], 'a size for each member') *
      1024 *
      1024,
    cacheSize: CACHE_BYTES,
  });
  try {
    await database.open();
    const path = join(directory, await currentManifestName(directory));
    return new LevelStore(database, new WriteAheadLogSync(directory), {
      path,
      identity: await fileIdentity(path),
    });
  } catch (error) {
    await database.close();
    if (isLocked(error)) throw lockedError(directory, error);
    throw error;
  }
}

/**
 * Throws {@link lockedError} if a process, this one included, has the database open. Asks LevelDB to create
 * a database where one is: it takes its lock first, then refuses, and has changed nothing but its info log.
 */
export async function refuseIfHeld(path: string, dataDirectory: string): Promise<void> {
  const database = new Level(path, { createIfMissing: false, errorIfExists: true });
  try {
    await database.open();
  } catch (error) {
    if (isLocked(error)) throw lockedError(dataDirectory, error);
  }
  await database.close();
}

/** LevelDB could not take its lock at open. */
export function isLocked(error: unknown): boolean {
  return causeCode(error) === 'LEVEL_LOCKED';
}

/** LevelDB found at open that its files contradict one another. */
export function isCorrupt(error: unknown): boolean {
  return causeCode(error) === 'LEVEL_CORRUPTION';
}

function causeCode(error: unknown): unknown {
  return (error as { readonly cause?: { readonly code?: unknown } }).cause?.code;
}

/** LevelDB has one code for every failure of its lock. Only the system's text says whether somebody holds it. */
export function lockedError(directory: string, cause?: unknown): FatalError {
  const why = cause instanceof Error ? errorText(cause.cause) : '';
  if (/(no locks available|not supported|not implemented)$/i.test(why)) {
    const advice = 'its file system must support locks: use a local disk';
    return new FatalError('DATA_DIRECTORY_UNUSABLE', `${directory}: ${why}; ${advice}`, { cause });
  }
  return new FatalError(
    'DATA_DIRECTORY_LOCKED',
    `${directory} is in use by another process; stop that node first, or give this one its own directory`,
    { cause },
  );
}

class LevelSnapshot implements KeyValueSnapshot {
  readonly inner: ReturnType<Database['snapshot']>;

  constructor(inner: ReturnType<Database['snapshot']>) {
    this.inner = inner;
  }

  close(): Promise<void> {
    return this.inner.close();
  }
}

export class LevelStore implements KeyValueStore {
  readonly #database: Database;
  readonly #logSync: WriteAheadLogSync;
  readonly #manifest: OpenFile;
  readonly #filters: ReadonlyMap<number | undefined, KeyFilter> = new Map(
    FILTERS.map(({ space, sizeBytes }) => [space, new KeyFilter(sizeBytes)]),
  );
  readonly #garbage = new NativeGarbage();
  readonly #writing = new Set<Promise<void>>();
  #hasWritten = false;
  #failure: Error | undefined;

  constructor(database: Database, logSync: WriteAheadLogSync, manifest: OpenFile) {
    this.#database = database;
    this.#logSync = logSync;
    this.#manifest = manifest;
  }

  getSync(key: Uint8Array, snapshot?: KeyValueSnapshot): Uint8Array | undefined {
    const stored = this.#read(key, snapshot);
    return stored && withoutPlaceholder(key, stored);
  }

  #read(key: Uint8Array, snapshot: KeyValueSnapshot | undefined): Uint8Array | undefined {
    if (snapshot !== undefined)
      return this.#database.getSync(key, { ...ENCODINGS, snapshot: innerOf(snapshot) });
    const space = catalogSpaceOf(key);
    // Reads of a closed store must fail.
    if (space === undefined || this.#database.status !== 'open') return this.#database.getSync(key);
    const filter = this.#filters.get(space);
    if (filter === undefined) return this.#database.getSync(key);
    if (!filter.mayHave(key)) return undefined;
    const value = this.#database.getSync(key);
    if (value === undefined) filter.missed();
    if (filter.needsFilling) void this.fillFilter(space);
    return value;
  }

  /** Fills the filter for one kind of catalog keys again. Never rejects: the next batch reports a failure. */
  async fillFilter(space: number): Promise<void> {
    try {
      await this.#filters.get(space)?.fill(this.#storedKeys(space));
    } catch (error) {
      // Closing the database closes its iterators.
      if (this.#database.status === 'open') this.#failure ??= error as Error;
    }
  }

  async *#storedKeys(space: number): AsyncGenerator<readonly Uint8Array[]> {
    // The keys of these batches were added before the filling began, and an iterator would not see them yet.
    await Promise.all(this.#writing);
    for (const range of catalogSpaceRanges(space)) {
      const iterator = this.#database.keys(keyRangeOf(range));
      let keys: Uint8Array[];
      do {
        keys = await iterator.nextv(CHUNK_ENTRIES);
        yield keys;
      } while (keys.length > 0);
      await iterator.close();
    }
  }

  async getMany(
    keys: readonly Uint8Array[],
    snapshot?: KeyValueSnapshot,
  ): Promise<readonly (Uint8Array | undefined)[]> {
    const values = await this.#database.getMany([...keys], {
      ...ENCODINGS,
      ...(snapshot !== undefined && { snapshot: innerOf(snapshot) }),
    });
    return values.map((stored, at) => stored && withoutPlaceholder(keys[at] as Uint8Array, stored));
  }

  async batch(operations: readonly Operation[], options: { readonly sync: boolean }): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    this.#hasWritten = true;
    try {
      // A third of what the same operations cost in an array, which is read property by property.
      const batch = this.#database.batch();
      let sizeBytes = 0;
      for (const operation of operations) {
        sizeBytes += operation.key.length + (operation.kind === 'put' ? operation.value.length : 0);
        const filter = this.#filters.get(catalogSpaceOf(operation.key));
        if (operation.kind === 'delete') {
          filter?.removed();
          batch.del(operation.key);
          continue;
        }
        // Before the write: the filter must never deny a key that can be read.
        filter?.add(operation.key);
        batch.put(operation.key, withPlaceholder(operation.key, operation.value));
      }
      const written = batch.write({ sync: options.sync });
      this.#writing.add(written);
      await written;
      this.#writing.delete(written);
      this.#garbage.add(sizeBytes);
      if (options.sync) await this.#logSync.syncOlderLogs();
    } catch (error) {
      this.#failure ??= error as Error;
      throw error;
    }
  }

  async *iterate(options: IterateOptions): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
    const iterator = this.#database.iterator(rangeOf(options));
    let left = options.limit ?? Infinity;
    let readBytes = 0;
    try {
      while (left > 0) {
        const chunk = await iterator.nextv(Math.min(CHUNK_ENTRIES, left));
        if (chunk.length === 0) return;
        left -= chunk.length;
        for (const [key, stored] of chunk) readBytes += key.length + stored.length;
        for (const [key, stored] of chunk) yield [key, withoutPlaceholder(key, stored)];
      }
    } finally {
      await iterator.close();
      // An iterator keeps its last chunk, with room for all requested entries, however few it has found.
      const roomBytes = Math.min(CHUNK_ENTRIES, options.limit ?? Infinity) * ENTRY_OVERHEAD_BYTES;
      this.#garbage.add(roomBytes + Math.min(readBytes, CHUNK_BYTES));
    }
  }

  async keys(options: IterateOptions & { readonly limit: number }): Promise<readonly Uint8Array[]> {
    const iterator = this.#database.keys(keyRangeOf(options));
    const keys: Uint8Array[] = [];
    try {
      while (keys.length < options.limit) {
        const chunk = await iterator.nextv(options.limit - keys.length);
        if (chunk.length === 0) break;
        keys.push(...chunk);
      }
    } finally {
      await iterator.close();
    }
    this.#garbage.add(keys.reduce((bytes, key) => bytes + key.length, options.limit * ENTRY_OVERHEAD_BYTES));
    return keys;
  }

  snapshot(): KeyValueSnapshot {
    return new LevelSnapshot(this.#database.snapshot());
  }

  /** The sizes of LevelDB's files. */
  async approximateSizeBytes(): Promise<number> {
    const directory = this.#database.location;
    let total = 0;
    // The open files of a removed directory can still be read, and a backup of them is urgent then. DISK_STALLED reports the loss.
    const names = (await readdir(directory).catch(ignoreMissing)) ?? [];
    for (const name of names) {
      // A compaction may remove a file between the two calls.
      total += await stat(join(directory, name)).then(
        (file) => file.size,
        () => 0,
      );
    }
    return total;
  }

  /**
   * Writes the contents of the write-ahead log from memory to a table, as LevelDB does before a compaction of any range. LevelDB reports
   * no failure here, and skips the flush if it joins a group of waiting writes. The caller checks the files to learn the result.
   */
  async flush(): Promise<void> {
    // A flush deletes the log. If the MANIFEST was lost and is put back, it still names that log, and not the new table.
    const hasManifest = (await fileIdentity(this.#manifest.path)) === this.#manifest.identity;
    if (!hasManifest || this.#database.status !== 'open' || this.#failure !== undefined) return;
    await (this.#database as Database & Compactable).compactRange(BELOW_ALL_KEYS, BELOW_ALL_KEYS);
    // An empty log looks like a rotated one, and costs the next start a trial (`lost-log.ts`). A failure of this write must not
    // fail a stop that has lost nothing. In a running node, the next batch reports it.
    await this.#database.del(UNUSED_KEY).catch((error: unknown) => (this.#failure ??= error as Error));
  }

  /** After the flush, a start does not need the log, whatever has happened or will happen to that file. */
  async close(): Promise<void> {
    try {
      if (this.#hasWritten) await this.flush();
    } finally {
      await this.#database.close();
    }
  }
}

function rangeOf({ gte, lt, limit, reverse, snapshot }: IterateOptions) {
  return {
    gte,
    lt,
    ...ENCODINGS,
    highWaterMarkBytes: CHUNK_BYTES,
    ...(limit !== undefined && { limit }),
    ...(reverse !== undefined && { reverse }),
    ...(snapshot !== undefined && { snapshot: innerOf(snapshot) }),
  };
}

/** The binding makes an empty value for each key. An empty text costs nothing, but an empty Buffer as much as the key. */
function keyRangeOf(options: IterateOptions) {
  return { ...rangeOf(options), valueEncoding: 'utf8' };
}

function innerOf(snapshot: KeyValueSnapshot): LevelSnapshot['inner'] {
  assert(snapshot instanceof LevelSnapshot, 'a snapshot of another store');
  return snapshot.inner;
}

const PLACEHOLDER = Buffer.from('none');

/**
 * LevelDB gets a placeholder instead of an empty value.
 *
 * classic-level 3.0.0 copies every value, and frees the copy only if it is not empty. Each empty value leaks 32 bytes, and each
 * stream has one: after 3.6 million creates, a node had lost 110 MiB.
 *
 * Only keys that never have a value are affected. Earlier versions do not read those values, so they can still open the directory.
 *
 * The value to put into LevelDB.
 */
function withPlaceholder(key: Uint8Array, value: Uint8Array): Uint8Array {
  return value.length === 0 && hasNoValue(key) ? PLACEHOLDER : value;
}

/** The value that was put, from the one in LevelDB. */
function withoutPlaceholder(key: Uint8Array, stored: Uint8Array): Uint8Array {
  return hasNoValue(key) && PLACEHOLDER.equals(stored) ? stored.subarray(0, 0) : stored;
}

function hasNoValue(key: Uint8Array): boolean {
  const space = catalogSpaceOf(key);
  return space === KEY_SPACE.LISTING || space === KEY_SPACE.PURGE_QUEUE || space === KEY_SPACE.SWEEP_QUEUE;
}
