import { beforeEach, describe, expect, test } from 'vitest';
import { CatalogSpace, openHistory } from '../../../../src/service/storage/catalog-space.js';
import { CatalogWriter } from '../../../../src/service/storage/catalog-writer.js';
import type { Operation } from '../../../../src/service/storage/key-value-store.js';
import { appliedKey, catalogKey } from '../../../../src/service/storage/keys.js';
import { encodeApplied } from '../../../../src/service/storage/meta-codec.js';
import { DEFAULT_SIZES } from '../../../../src/service/storage/sizes.js';
import { WriteLatch } from '../../../../src/service/storage/write-latch.js';
import { bytes, put, text } from './node-fixture.js';
import { OrderedStore } from './ordered-store.js';

/** Each batch waits until the test releases it. */
class SlowStore extends OrderedStore {
  readonly batches: { readonly operations: readonly Operation[]; readonly go: PromiseWithResolvers<void> }[] =
    [];

  override async batch(operations: readonly Operation[], options: { readonly sync: boolean }): Promise<void> {
    const go = Promise.withResolvers<void>();
    this.batches.push({ operations, go });
    await go.promise;
    await super.batch(operations, options);
  }
}

let store: SlowStore;
let catalog: CatalogSpace;
let writer: CatalogWriter;
beforeEach(async () => {
  store = new SlowStore();
  catalog = new CatalogSpace(store, { generation: 0, appliedIndex: 0 }, await openHistory(store, 0));
  writer = new CatalogWriter({
    store,
    latch: new WriteLatch('test'),
    catalog,
    sizes: { ...DEFAULT_SIZES, batchBytes: 1_000 },
  });
});

const SETTLED = Symbol('settled');
/** Whether the promise is settled after everything that can run has run. */
async function isSettled(promise: Promise<unknown>): Promise<boolean> {
  const turn = new Promise((resolve) => setImmediate(resolve));
  return (await Promise.race([promise.then(() => SETTLED), turn])) === SETTLED;
}

function apply(index: number, key: string, value: string): Promise<void> {
  catalog.apply(index, [put(key, value)]);
  return writer.applied();
}

/** Fills a batch. */
const large = 'x'.repeat(1_000);

describe('applied writes', () => {
  test('are read from memory, and reach the database as one batch with the applied index (C4)', async () => {
    await apply(1, 'a', '1');
    await apply(2, 'a', '2');
    expect(text(catalog.get(bytes('a')))).toBe('2');
    expect(store.batches).toEqual([]);
    const written = writer.written();
    await isSettled(written);
    expect(store.batches.map(({ operations }) => operations)).toEqual([
      [
        { kind: 'put', key: catalogKey(0, bytes('a')), value: bytes('2') },
        { kind: 'put', key: appliedKey(0), value: encodeApplied(2) },
      ],
    ]);
    store.batches[0]?.go.resolve();
    await written;
    expect(text(catalog.get(bytes('a')))).toBe('2');
  });

  test('reach the database after a tick in which nothing was applied', async () => {
    await apply(1, 'a', '1');
    writer.tick();
    await apply(2, 'b', '1');
    writer.tick();
    await isSettled(Promise.resolve());
    expect(store.batches).toEqual([]);
    writer.tick();
    await isSettled(Promise.resolve());
    expect(store.batches).toHaveLength(1);
    store.batches[0]?.go.resolve();
    await writer.written();
    writer.tick();
    await isSettled(Promise.resolve());
    expect(store.batches).toHaveLength(1);
  });

  test('are read while the database gets them, unless there are newer ones', async () => {
    await apply(1, 'a', '1');
    await apply(2, 'b', '1');
    const written = writer.written();
    await isSettled(written);
    await apply(3, 'b', '2');
    expect([catalog.get(bytes('a')), catalog.get(bytes('b'))].map(text)).toEqual(['1', '2']);
    store.batches[0]?.go.resolve();
    await written;
    expect([catalog.get(bytes('a')), catalog.get(bytes('b'))].map(text)).toEqual(['1', '2']);
    expect(catalog.storedIndex).toBe(2);
  });

  test('make the applier wait when the database is two batches behind', async () => {
    expect(await isSettled(apply(1, 'a', large))).toBe(true);
    expect(store.batches.length).toBe(1);
    expect(await isSettled(apply(2, 'b', large))).toBe(true);
    const late = apply(3, 'c', large);
    expect(await isSettled(late)).toBe(false);
    store.batches[0]?.go.resolve();
    expect(await isSettled(late)).toBe(false);
    store.batches[1]?.go.resolve();
    await late;
    expect(catalog.storedIndex).toBe(3);
  });

  test('stay readable after a failed write, and nothing more is written (S5)', async () => {
    await apply(1, 'a', '1');
    const written = writer.written();
    await isSettled(written);
    store.batches[0]?.go.reject(new Error('the disk is full'));
    await expect(written).rejects.toThrow(/the disk is full/);
    await apply(2, 'b', '2');
    await expect(writer.written()).rejects.toThrow(/the disk is full/);
    expect(store.batches.length).toBe(1);
    expect([catalog.get(bytes('a')), catalog.get(bytes('b'))].map(text)).toEqual(['1', '2']);
  });
});
