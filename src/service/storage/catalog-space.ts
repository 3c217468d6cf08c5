/**
 * The catalog's key space in the store: two generations, one of them active. Apply reads and writes the
 * active one; a snapshot is received into the other, and one synced batch makes that the active one.
 *
 * Applied writes gather in memory, where reads find them. The store gets many entries at once, and the log repeats what a
 * crash takes.
 *
 * C4: a batch of catalog writes carries the applied index of its generation, in the same atomic batch.
 */
import { readFeatureLevel } from '../catalog/cluster/feature-level.js';
import { levelOf } from '../catalog/features.js';
import { compareBytes, FEATURE_LEVEL_KEY, KEY_SPACE } from '../catalog/keys.js';
import type { CatalogReader, CatalogWrite } from '../catalog/types.js';
import type { LogIndex } from '../raft/types.js';
import { assert, assertDefined } from '../../shared/assert.js';
import { PackedHistory } from './history/packed-history.js';
import { HISTORY, isHistoryKey, PAGE_SLOTS } from './history/page.js';
import { unpackScan } from './history/unpack.js';
import type {
  IterateOptions,
  KeyRange,
  KeyValueSnapshot,
  KeyValueStore,
  Operation,
} from './key-value-store.js';
import { ACTIVE_GENERATION_KEY, appliedKey, catalogKey, withoutGeneration, type Generation } from './keys.js';
import { decodeApplied, decodeGeneration, encodeApplied } from './meta-codec.js';
import type { CatalogView } from './node-storage.js';
import type { CatalogRecord } from './snapshot/chunk.js';
import { UnstoredCatalog } from './unstored-catalog.js';

export interface CatalogPosition {
  readonly generation: Generation;
  readonly appliedIndex: LogIndex;
}

/** Where the catalog stands in the store, or stood in a snapshot of it; undefined when not recorded. */
export function readCatalogPosition(
  store: KeyValueStore,
  snapshot?: KeyValueSnapshot,
): CatalogPosition | undefined {
  const pointer = store.getSync(ACTIVE_GENERATION_KEY, snapshot);
  if (pointer === undefined) return undefined;
  const generation = decodeGeneration(pointer);
  const applied = store.getSync(appliedKey(generation), snapshot);
  return applied === undefined ? undefined : { generation, appliedIndex: decodeApplied(applied) };
}

/** Reads the ids of all remembered requests of a generation. Throws DecodeError. */
export function openHistory(store: KeyValueStore, generation: Generation): Promise<PackedHistory> {
  return PackedHistory.open({
    get: (key) => store.getSync(catalogKey(generation, key)),
    scan: (options) => storedRecords(store, generation, options),
  });
}

async function* storedRecords(
  store: KeyValueStore,
  generation: Generation,
  options: IterateOptions,
): AsyncGenerator<CatalogRecord, void> {
  const bounds = { gte: catalogKey(generation, options.gte), lt: catalogKey(generation, options.lt) };
  for await (const [key, value] of store.iterate({ ...options, ...bounds }))
    yield [withoutGeneration(key), value];
}

export class StoredCatalogView implements CatalogView {
  readonly #store: KeyValueStore;
  readonly appliedIndex: LogIndex;
  readonly generation: Generation;
  readonly snapshot: KeyValueSnapshot;

  constructor(store: KeyValueStore, position: CatalogPosition, snapshot: KeyValueSnapshot) {
    this.#store = store;
    this.appliedIndex = position.appliedIndex;
    this.generation = position.generation;
    this.snapshot = snapshot;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#store.getSync(this.#storedKey(key), this.snapshot);
  }

  getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    const stored = keys.map((key) => this.#storedKey(key));
    return this.#store.getMany(stored, this.snapshot);
  }

  async keys(range: KeyRange & { readonly limit: number }): Promise<readonly Uint8Array[]> {
    const { generation, snapshot } = this;
    const bounds = { gte: this.#storedKey(range.gte), lt: catalogKey(generation, range.lt) };
    const keys = await this.#store.keys({ ...bounds, limit: range.limit, snapshot });
    return keys.map(withoutGeneration);
  }

  close(): Promise<void> {
    return this.snapshot.close();
  }

  #storedKey(key: Uint8Array): Uint8Array {
    assert(!isHistoryKey(key), 'events and requests of a view are read with iterateCatalog');
    return catalogKey(this.generation, key);
  }
}

export class CatalogSpace implements CatalogReader {
  readonly #store: KeyValueStore;
  readonly #unstored = new UnstoredCatalog();
  #position: CatalogPosition;
  #storedIndex: LogIndex;
  #history: PackedHistory;
  /** Undefined: the feature level must be read first. */
  #usesPages: boolean | undefined;

  /** `history`: from {@link openHistory}, for the generation of `position`. */
  constructor(store: KeyValueStore, position: CatalogPosition, history: PackedHistory) {
    this.#store = store;
    this.#history = history;
    this.#position = position;
    this.#storedIndex = position.appliedIndex;
  }

  get position(): CatalogPosition {
    return this.#position;
  }

  /** The applied index in the store: a start applies what follows it again. */
  get storedIndex(): LogIndex {
    return this.#storedIndex;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const write = this.#unstored.find(key);
    return write === undefined ? this.#history.get(key) : write.value;
  }

  /** The writes can be read from now on, and belong to `appliedIndex`. */
  apply(appliedIndex: LogIndex, writes: readonly CatalogWrite[]): void {
    const { appliedIndex: before } = this.#position;
    assert(appliedIndex > before, () => `apply up to ${appliedIndex}, applied is ${before}`);
    this.#unstored.add(writes);
    this.#position = { ...this.#position, appliedIndex };
  }

  /** About the memory that applied writes take which are not in the store. */
  get unstoredBytes(): number {
    return this.#unstored.sizeBytes;
  }

  /** Brings the store up to the applied index, with one batch (C4). One call at a time. */
  async store(write: (operations: readonly Operation[]) => Promise<void>): Promise<void> {
    const { generation, appliedIndex } = this.#position;
    if (appliedIndex === this.#storedIndex) return;
    if (this.#unstored.find(FEATURE_LEVEL_KEY) !== undefined) this.#usesPages = undefined;
    // Until the level rises, the version before must be able to open this directory.
    this.#usesPages ??= (readFeatureLevel(this)?.level ?? 0) >= levelOf('historyPages');
    const writes = this.#unstored.take();
    const operations = catalogOperations(generation, this.#usesPages ? this.#history.pack(writes) : writes);
    operations.push({ kind: 'put', key: appliedKey(generation), value: encodeApplied(appliedIndex) });
    await write(operations);
    this.#unstored.stored();
    this.#storedIndex = appliedIndex;
    await this.#history.stored();
  }

  /** A snapshot took the place of the catalog. Everything that was applied before is in the store. */
  replaced(position: CatalogPosition, history: PackedHistory): void {
    const { appliedIndex } = this.#position;
    assert(appliedIndex === this.#storedIndex, () => `entry ${appliedIndex} was applied during an install`);
    this.#usesPages = undefined;
    this.#history = history;
    this.#position = position;
    this.#storedIndex = position.appliedIndex;
  }

  /** Of what is in the store. */
  openView(): StoredCatalogView {
    const snapshot = this.#store.snapshot();
    const position = assertDefined(readCatalogPosition(this.#store, snapshot), 'no catalog in a view');
    return new StoredCatalogView(this.#store, position, snapshot);
  }

  /** Of what is in the store. */
  async *iterate(
    range: KeyRange & { readonly limit?: number },
    view?: CatalogView,
  ): AsyncGenerator<CatalogRecord, void> {
    assert(view === undefined || view instanceof StoredCatalogView, 'a view of another storage');
    const { generation } = view ?? this.#position;
    const options: IterateOptions = view === undefined ? range : { ...range, snapshot: view.snapshot };
    const { gte, lt, limit = Infinity } = range;
    if (compareBytes(lt, HISTORY.gte) <= 0 || compareBytes(gte, HISTORY.lt) >= 0)
      return yield* storedRecords(this.#store, generation, options);

    assert(lt.length === 1 || !isHistoryKey(lt), 'a scan must not end within events or requests');
    assert(gte.length === 1 || gte[0] !== KEY_SPACE.REQUEST, 'a scan must not begin within requests');
    // One more than is read ahead: all records of the first page may lie before the range.
    const stored = storedRecords(this.#store, generation, { ...options, limit: limit + PAGE_SLOTS + 1 });
    let count = 0;
    for await (const record of unpackScan(stored)) {
      if (compareBytes(record[0], gte) < 0) continue;
      if (count++ === limit) return;
      yield record;
    }
  }
}

export function catalogOperations(generation: Generation, writes: readonly CatalogWrite[]): Operation[] {
  return writes.map(({ key, value }) =>
    value === undefined
      ? { kind: 'delete', key: catalogKey(generation, key) }
      : { kind: 'put', key: catalogKey(generation, key), value },
  );
}
