/**
 * {@link KeyValueStore} over LevelDB (`level`).
 *
 * - Keys and values are bytes throughout, in LevelDB's own bytewise order.
 * - `createIfMissing` only when the directory is initialised for the first time, and `errorIfExists`
 *   then: a database that is missing later is damage, never an empty start.
 * - A failed batch shuts the store (S5); LevelDB itself goes read-only after a failed sync.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import { assert } from '../shared/assert.js';
import { FatalError } from '../shared/fatal.js';
import type { IterateOptions, KeyValueSnapshot, KeyValueStore, Operation } from './key-value-store.js';
import { KeyFilter } from './key-filter.js';
import { FILTERED_RANGES, isFiltered } from './keys.js';
import { WriteAheadLogGuard } from './leveldb/write-ahead-log-guard.js';

type Database = Level<Uint8Array, Uint8Array>;

/** Like the encoding `view`, which wraps every key and value in a new Buffer. The binding reads any Uint8Array. */
const BYTES = {
  name: 'bytes',
  format: 'buffer',
  encode: (bytes: Uint8Array) => bytes as Buffer,
  decode: (bytes: Buffer): Uint8Array => bytes,
} as const;
const ENCODINGS = { keyEncoding: BYTES, valueEncoding: BYTES } as const;

/** Two memtables of this size live in memory, and as much write-ahead log is replayed at open. */
const WRITE_BUFFER_BYTES = 8 * 1024 * 1024;
/** Uncompressed blocks in memory: what keeps point reads of a large catalog at microseconds. */
const CACHE_BYTES = 32 * 1024 * 1024;
/** What one step of an iterator brings over at most, in entries and (about) in bytes. */
const CHUNK_ENTRIES = 2000;
const CHUNK_BYTES = 256 * 1024;
/** Filling the filter reads many keys. Only a node that has looked for this many absent ones does it. */
const MISSES_BEFORE_FILTER = 2_000;

export interface LevelStoreOptions {
  readonly directory: string;
  /** True only when the directory is initialised for the first time. */
  readonly create: boolean;
}

/** Throws FatalError DATA_DIRECTORY_LOCKED, or LevelDB's own error. */
export async function openLevelStore(options: LevelStoreOptions): Promise<LevelStore> {
  const { directory, create } = options;
  const database: Database = new Level(directory, {
    ...ENCODINGS,
    createIfMissing: create,
    errorIfExists: create,
    writeBufferSize: WRITE_BUFFER_BYTES,
    cacheSize: CACHE_BYTES,
  });
  try {
    await database.open();
  } catch (error) {
    if (causeCode(error) === 'LEVEL_LOCKED') throw lockedError(directory, error);
    throw error;
  }
  return new LevelStore(database, new WriteAheadLogGuard(directory));
}

/**
 * Whether a process, this one included, has the database open. Asks LevelDB to create a database where
 * one is: it takes its lock first, then refuses, and has changed nothing but its info log.
 */
export async function isHeldByAnother(directory: string): Promise<boolean> {
  const database = new Level(directory, { createIfMissing: false, errorIfExists: true });
  try {
    await database.open();
  } catch (error) {
    return causeCode(error) === 'LEVEL_LOCKED';
  }
  await database.close();
  return false;
}

/** LevelDB found at open that its files contradict one another. */
export function isCorrupt(error: unknown): boolean {
  return causeCode(error) === 'LEVEL_CORRUPTION';
}

function causeCode(error: unknown): unknown {
  return (error as { readonly cause?: { readonly code?: unknown } }).cause?.code;
}

export function lockedError(directory: string, cause?: unknown): FatalError {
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
  readonly #guard: WriteAheadLogGuard;
  /** Has every filtered key that was put since the store was opened. The older ones follow: see {@link fillFilter}. */
  readonly #filter = new KeyFilter();
  #isFilterComplete = false;
  #misses = 0;
  #failure: Error | undefined;

  constructor(database: Database, guard: WriteAheadLogGuard) {
    this.#database = database;
    this.#guard = guard;
  }

  getSync(key: Uint8Array, snapshot?: KeyValueSnapshot): Uint8Array | undefined {
    if (snapshot !== undefined)
      return this.#database.getSync(key, { ...ENCODINGS, snapshot: innerOf(snapshot) });
    if (this.#isFilterComplete && isFiltered(key) && !this.#filter.mayHave(key)) return undefined;
    const value = this.#database.getSync(key);
    if (value === undefined && isFiltered(key) && ++this.#misses === MISSES_BEFORE_FILTER)
      void this.fillFilter();
    return value;
  }

  /** Adds the stored keys to the filter, which answers reads from then on. Never rejects: the next batch reports a failure. */
  async fillFilter(): Promise<void> {
    try {
      for (const range of FILTERED_RANGES) {
        const iterator = this.#database.keys(rangeOf(range));
        let keys: Uint8Array[];
        do {
          keys = await iterator.nextv(CHUNK_ENTRIES);
          for (const key of keys) this.#filter.add(key);
        } while (keys.length > 0);
        await iterator.close();
      }
      this.#isFilterComplete = this.#database.status === 'open';
    } catch (error) {
      // Closing the database closes its iterators.
      if (this.#database.status === 'open') this.#failure ??= error as Error;
    }
  }

  getMany(
    keys: readonly Uint8Array[],
    snapshot?: KeyValueSnapshot,
  ): Promise<readonly (Uint8Array | undefined)[]> {
    return this.#database.getMany([...keys], {
      ...ENCODINGS,
      ...(snapshot !== undefined && { snapshot: innerOf(snapshot) }),
    });
  }

  async batch(operations: readonly Operation[], options: { readonly sync: boolean }): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      // A third of what the same operations cost in an array, which is read property by property.
      const batch = this.#database.batch();
      for (const operation of operations) {
        if (operation.kind === 'delete') {
          batch.del(operation.key);
          continue;
        }
        // Before the write: the filter must never deny a key that can be read.
        if (isFiltered(operation.key)) this.#filter.add(operation.key);
        batch.put(operation.key, operation.value);
      }
      await batch.write({ sync: options.sync });
      if (options.sync) await this.#guard.syncOlderLogs();
    } catch (error) {
      this.#failure ??= error as Error;
      throw error;
    }
  }

  async *iterate(options: IterateOptions): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
    const iterator = this.#database.iterator(rangeOf(options));
    let left = options.limit ?? Infinity;
    try {
      while (left > 0) {
        const chunk = await iterator.nextv(Math.min(CHUNK_ENTRIES, left));
        if (chunk.length === 0) return;
        left -= chunk.length;
        yield* chunk;
      }
    } finally {
      await iterator.close();
    }
  }

  async keys(options: IterateOptions & { readonly limit: number }): Promise<readonly Uint8Array[]> {
    const iterator = this.#database.keys(rangeOf(options));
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
    return keys;
  }

  snapshot(): KeyValueSnapshot {
    return new LevelSnapshot(this.#database.snapshot());
  }

  /** The sizes of LevelDB's files. */
  async approximateSizeBytes(): Promise<number> {
    const directory = this.#database.location;
    let total = 0;
    for (const name of await readdir(directory)) {
      // A compaction may remove a file between the two calls.
      total += await stat(join(directory, name)).then(
        (file) => file.size,
        () => 0,
      );
    }
    return total;
  }

  close(): Promise<void> {
    // Reads of a closed store must fail.
    this.#isFilterComplete = false;
    return this.#database.close();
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

function innerOf(snapshot: KeyValueSnapshot): LevelSnapshot['inner'] {
  assert(snapshot instanceof LevelSnapshot, 'a snapshot of another store');
  return snapshot.inner;
}
