import { Readable } from 'node:stream';
import { Level } from 'level';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { currentKey, KEY_SPACE } from '../../../../src/service/catalog/keys.js';
import { KeyFilter } from '../../../../src/service/storage/key-filter.js';
import { catalogKey } from '../../../../src/service/storage/keys.js';
import { type LevelStore, openLevelStore } from '../../../../src/service/storage/level-store.js';
import { temporaryDirectory } from './temporary-directory.js';

const names = (prefix: string, count: number): Uint8Array[] =>
  Array.from({ length: count }, (_, at) => catalogKey(0, currentKey('', `${prefix}-${at}`)));

/** Keys of every kind, in both generations and around them. */
const ofEveryKind = (...rest: number[]): Uint8Array[] =>
  [0x0f, 0x10, 0x11, 0x12].flatMap((first) =>
    Array.from({ length: 16 }, (_, space) => Uint8Array.of(first, space, ...rest)),
  );

const put = (store: LevelStore, keys: readonly Uint8Array[]): Promise<void> =>
  store.batch(
    keys.map((key) => ({ kind: 'put', key, value: key })),
    { sync: false },
  );

const fillFilters = (store: LevelStore): Promise<unknown> =>
  Promise.all(Object.values(KEY_SPACE).map((space) => store.fillFilter(space)));

async function reopenedWith(keys: readonly Uint8Array[]): Promise<LevelStore> {
  const directory = await temporaryDirectory();
  const earlier = await openLevelStore({ directory: directory.path, create: true });
  await put(earlier, keys);
  await earlier.close();
  const store = await openLevelStore({ directory: directory.path, create: false });
  onTestFinished(async () => {
    await store.close();
    await directory.remove();
  });
  return store;
}

describe('KeyFilter', () => {
  it('never denies a key that was added, and denies nearly all others', async () => {
    const filter = new KeyFilter(8 * 1024 * 1024);
    await filter.fill(Readable.from([]));
    const added = names('added', 100_000);
    for (const key of added) filter.add(key);
    expect(added.every((key) => filter.mayHave(key))).toBe(true);
    expect(names('other', 10_000).filter((key) => filter.mayHave(key)).length).toBeLessThan(10);
  });

  it('asks to be filled again only if many keys were deleted, and forgets them then', async () => {
    const filter = new KeyFilter(1024);
    const [gone, kept, meanwhile] = [names('gone', 5_000), names('kept', 10), names('meanwhile', 10)];
    await filter.fill(Readable.from([gone, kept]));
    gone.forEach(() => filter.missed());
    expect(filter.needsFilling).toBe(false);
    gone.forEach(() => filter.removed());
    expect(filter.needsFilling).toBe(true);

    const filled = filter.fill(Readable.from([kept]));
    for (const key of meanwhile) filter.add(key);
    expect(filter.needsFilling).toBe(false);
    await filled;
    expect([...kept, ...meanwhile].every((key) => filter.mayHave(key))).toBe(true);
    expect(gone.filter((key) => filter.mayHave(key)).length).toBeLessThan(10);
  });
});

describe('LevelDB behind the filter', () => {
  it('finds what was put before the start, and before, while and after the filter was filled', async () => {
    const old = [...names('old', 5_000), ...ofEveryKind(), ...ofEveryKind(0xff)];
    const store = await reopenedWith(old);
    const missing = (keys: readonly Uint8Array[]) => keys.filter((key) => store.getSync(key) === undefined);
    const work = [put(store, ofEveryKind(1)), fillFilters(store), put(store, ofEveryKind(2))];
    expect(missing(old)).toEqual([]);
    await Promise.all(work);
    await put(store, ofEveryKind(3));
    expect(missing([...old, ...[1, 2, 3].flatMap((last) => ofEveryKind(last))])).toEqual([]);
  });

  it('finds a deleted key in an older snapshot', async () => {
    const key = catalogKey(0, currentKey('', 'gone'));
    const store = await reopenedWith([key]);
    const snapshot = store.snapshot();
    await store.batch([{ kind: 'delete', key }], { sync: false });
    await fillFilters(store);
    expect(store.getSync(key)).toBeUndefined();
    expect(store.getSync(key, snapshot)).toBeDefined();
  });

  it('is no longer asked for absent keys after many such reads', async () => {
    const store = await reopenedWith(names('old', 10));
    const fill = vi.spyOn(store, 'fillFilter');
    for (const key of names('absent', 5_000)) store.getSync(key);
    expect(fill).toHaveBeenCalledOnce();
    await fill.mock.results[0]?.value;
    const read = vi.spyOn(Level.prototype, 'getSync');
    onTestFinished(() => read.mockRestore());
    for (const key of [...names('absent', 100), ...names('old', 10)]) store.getSync(key);
    expect(read).toHaveBeenCalledTimes(10);
  });

  it('can be closed while the filter is filled, and refuses reads afterwards', async () => {
    const store = await reopenedWith(names('old', 10));
    await Promise.all([fillFilters(store), store.close()]);
    expect(() => store.getSync(catalogKey(0, currentKey('', 'absent')))).toThrow('not open');
  });
});
