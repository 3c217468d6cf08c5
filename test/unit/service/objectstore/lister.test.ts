import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareKeys } from '../../../../src/service/objectstore/key-order.js';
import {
  firstItems,
  listPages,
  StrayKeyError,
  type FetchPage,
  type ListedEntry,
} from '../../../../src/service/objectstore/lister.js';
import type { ListOptions } from '../../../../src/service/objectstore/object-store.js';

/** Answers with these pages. An entry that ends in a slash is a folder. */
const store =
  (pages: readonly (readonly (string | ListedEntry)[])[]): FetchPage<ListedEntry> =>
  ({ page = '0' }) => {
    const at = Number(page);
    const entries = pages[at]!.map((entry) => (typeof entry === 'string' ? { key: entry } : entry));
    return Promise.resolve({
      items: entries.filter(({ key }) => !key.endsWith('/')),
      commonPrefixes: entries.map(({ key }) => key).filter((key) => key.endsWith('/')),
      next: at + 1 < pages.length ? String(at + 1) : undefined,
    });
  };

async function listAll(fetch: FetchPage<ListedEntry>, options: ListOptions = { prefix: '' }) {
  const items: ListedEntry[] = [];
  const folders: string[] = [];
  for await (const page of listPages(options, fetch)) {
    items.push(...page.items);
    folders.push(...page.folders);
  }
  return { items, keys: items.map(({ key }) => key), folders };
}

describe('the lister', () => {
  it('continues after empty pages, and sends the first key only with the first request', async () => {
    const requests: ListOptions[] = [];
    const pages = store([[], [], ['b']]);
    const listing = listPages(
      { prefix: '', startAfter: 'a' },
      (options) => (requests.push(options), pages(options)),
    );
    expect(await firstItems(listing)).toEqual([{ key: 'b' }]);
    expect(requests).toEqual([
      { prefix: '', startAfter: 'a' },
      { prefix: '', page: '1' },
      { prefix: '', page: '2' },
    ]);
  });

  it('drops a key, a folder and a whole page that come again', async () => {
    const full = (at: number) => Array.from({ length: 1_000 }, (_, key) => `k${at}-${key}`);
    const pages = [['a', 'f/'], ['a', 'f/', 'g/'], full(1), full(2), full(2), full(3), full(2), ['z']];
    const { keys, folders } = await listAll(store(pages));
    expect(keys).toEqual(['a', ...full(1), ...full(2), ...full(3), 'z']);
    expect(folders).toEqual(['f/', 'g/']);
  });

  it('keeps the versions, markers and uploads of one key apart', async () => {
    const entries = [
      { key: 'a', versionId: '1' },
      { key: 'a', versionId: 'null' },
      { key: 'a', versionId: 'null', isDeleteMarker: true },
      { key: 'a', uploadId: '2' },
      { key: 'a', uploadId: '3' },
    ];
    expect((await listAll(store([entries.slice(0, 4), entries.slice(1)]))).items).toEqual(entries);
  });

  it('folds keys into folders if the store ignores the delimiter', async () => {
    const listed = await listAll(
      store([
        ['p/a/1', 'p/a/2'],
        ['p/a/3', 'p/b', 'p/c/1'],
      ]),
      { prefix: 'p/', delimiter: '/' },
    );
    expect(listed).toMatchObject({ keys: ['p/b'], folders: ['p/a/', 'p/c/'] });
  });

  it('yields folders in key order, whether the store sorts them by key or by name', async () => {
    const name = fc.string({ unit: fc.constantFrom('a', 'b', '-', '.', '0'), minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(
        fc.uniqueArray(name, { minLength: 1, size: 'medium' }),
        fc.integer({ min: 1, max: 4 }),
        fc.boolean(),
        async (names, size, byName) => {
          const inKeyOrder = names.map((each) => `${each}/`).sort(compareKeys);
          const sent = byName ? names.toSorted(compareKeys).map((each) => `${each}/`) : inKeyOrder;
          const pages = Array.from({ length: Math.ceil(sent.length / size) }, (_, at) =>
            sent.slice(at * size, (at + 1) * size),
          );
          expect((await listAll(store(pages), { prefix: '', delimiter: '/' })).folders).toEqual(inKeyOrder);
        },
      ),
    );
  });

  it.each(['q/a', 'q/a/'])('yields nothing of a page that has %s outside the prefix', async (stray) => {
    await expect(firstItems(listPages({ prefix: 'p/' }, store([['p/a', stray]])))).rejects.toThrow(
      StrayKeyError,
    );
  });

  it.each([1, 2, 3, 7, 100])('ends on a cycle of %i positions', async (length) => {
    let requests = 0;
    const cycle: FetchPage<ListedEntry> = () =>
      Promise.resolve({
        items: [{ key: `k${requests}` }],
        next: ++requests < 5 ? `to ${requests}` : String(requests % length),
      });
    await expect(listAll(cycle)).rejects.toThrow('the listing does not advance');
    expect(requests).toBeLessThan(10 + 3 * length);
  });

  it.each([[[{ key: 'a' }]], [[]]])('ends if every new position brings the page %j', async (items) => {
    let requests = 0;
    const endless: FetchPage<ListedEntry> = () => Promise.resolve({ items, next: String(requests++) });
    await expect(listAll(endless)).rejects.toThrow('the listing does not advance');
  });
});
