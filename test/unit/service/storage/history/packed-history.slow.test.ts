/** Pages are invisible: the catalog reads what it wrote, as if each record had its own key. */
import { describe, expect, test, vi } from 'vitest';
import { featureLevelWrite } from '../../../../../src/service/catalog/cluster/feature-level.js';
import { levelOf } from '../../../../../src/service/catalog/features.js';
import {
  eventKey,
  eventRange,
  requestKey,
  requestQueueKey,
} from '../../../../../src/service/catalog/keys.js';
import { decodeEvent } from '../../../../../src/service/catalog/record-codec.js';
import type { CatalogWrite } from '../../../../../src/service/catalog/types.js';
import { DecodeError, NewerVersionError } from '../../../../../src/shared/binary.js';
import { CatalogSpace, openHistory } from '../../../../../src/service/storage/catalog-space.js';
import {
  decodePage,
  encodePage,
  HISTORY,
  isPageKey,
  PAGE_SLOTS,
  SLOT_BYTES_MAX,
} from '../../../../../src/service/storage/history/page.js';
import type { KeyRange } from '../../../../../src/service/storage/key-value-store.js';
import { catalogKey, withoutGeneration } from '../../../../../src/service/storage/keys.js';
import { RECORD_LIMIT_BYTES } from '../../../../../src/service/storage/snapshot/chunk.js';
import { Prng } from '../../../../sim/prng.js';
import { caseSeeds } from '../../../../support/suite/random-cases.js';
import { OrderedStore } from '../ordered-store.js';

const PAGES = levelOf('historyPages');
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Such ids sort between the pages of requests. */
function keyOfRequest(id: number): Uint8Array {
  const bytes = Buffer.alloc(16);
  bytes.writeUInt32BE(id, 4);
  return requestKey(bytes);
}

/** A catalog, and a map that gets the same writes. */
class Pair {
  readonly store = new OrderedStore();
  readonly expected = new Map<string, CatalogWrite>();
  catalog!: CatalogSpace;
  #index = 0;

  static async at(level: number): Promise<Pair> {
    const pair = new Pair();
    await pair.reopen();
    pair.raiseTo(level);
    return pair;
  }

  async reopen(): Promise<void> {
    const position = { generation: 0, appliedIndex: this.#index } as const;
    this.catalog = new CatalogSpace(this.store, position, await openHistory(this.store, 0));
  }

  raiseTo(level: number): void {
    this.catalog.apply(++this.#index, [featureLevelWrite({ level, programVersion: '1.0.0' })]);
  }

  /** Without `sizeBytes`: deletes the key. */
  write(key: Uint8Array, sizeBytes?: number): void {
    const write = {
      key,
      value: sizeBytes === undefined ? undefined : Buffer.alloc(sizeBytes, `${this.#index} `),
    };
    this.catalog.apply(++this.#index, [write]);
    this.expected.set(hex(key), write);
  }

  /** The three records of a command. */
  writeCommand(number: number, sizeBytes?: number): void {
    for (const key of [keyOfRequest(number), requestQueueKey(number), eventKey(number)])
      this.write(key, sizeBytes);
  }

  flush(meanwhile?: () => void): Promise<void> {
    return this.catalog.store(async (operations) => {
      meanwhile?.();
      await this.store.batch(operations, { sync: false });
    });
  }

  async storedKeys(): Promise<Uint8Array[]> {
    const keys = await this.store.keys({ gte: catalogKey(0, HISTORY.gte), lt: catalogKey(0, HISTORY.lt) });
    return keys.map(withoutGeneration);
  }

  checkReads(): void {
    const wrong = [...this.expected.values()].filter(({ key, value }) => {
      const found = this.catalog.get(key);
      return found && value ? Buffer.compare(found, value) !== 0 : found !== value;
    });
    expect(wrong).toEqual([]);
  }

  async checkScan(range: KeyRange & { limit?: number }): Promise<void> {
    const found: string[] = [];
    for await (const [key, value] of this.catalog.iterate(range)) found.push(`${hex(key)}=${hex(value)}`);
    const gte = hex(range.gte);
    const expected = [...this.expected].flatMap(([key, { value }]) =>
      value && key >= gte ? [`${key}=${hex(value)}`] : [],
    );
    // Requests have no order.
    expect(range === HISTORY ? found.sort() : found).toEqual(expected.sort().slice(0, range.limit));
  }
}

describe('events and requests in pages', () => {
  test.each(caseSeeds(8, { atLeast: 4 }))(
    'are read as written: through an upgrade, restarts, gaps, large records and reused ids (seed %i)',
    async (seed) => {
      const random = new Prng(seed);
      const pair = await Pair.at(PAGES - 1);
      const largeShare = [0, 0.05, 0.5, 0.95][seed % 4] as number;
      const size = (): number =>
        random.next() < largeShare ? SLOT_BYTES_MAX + random.pick([-16, 0, 1, 1, 1, 1]) : 8;
      // As after a restore, beyond 32 bits.
      let first = 1e12;
      let end = first;
      for (let batch = 0; batch < 25; batch++) {
        if (batch === 3) pair.raiseTo(PAGES);
        for (let count = random.between(0, 50); count > 0; count--, end++) {
          pair.write(keyOfRequest(random.between(0, 80)), size());
          pair.write(requestQueueKey(end), 8);
          if (random.next() < 0.8) pair.write(eventKey(end), size());
        }
        for (let count = random.between(0, 40); count > 0 && first < end; count--, first++)
          for (const key of [keyOfRequest(random.between(0, 80)), requestQueueKey(first), eventKey(first)])
            pair.write(key);
        await pair.flush(() => pair.checkReads());
        if (random.next() < 0.3) await pair.reopen();
        pair.checkReads();
        await pair.checkScan({
          ...eventRange(first + random.between(0, end - first)),
          limit: random.between(1, 70),
        });
      }
      await pair.checkScan(HISTORY);

      for (const { key } of pair.expected.values()) pair.write(key);
      await pair.flush();
      expect(await pair.storedKeys()).toEqual([]);
    },
  );

  test.each([
    { level: PAGES - 1, pages: 0, single: 3 * PAGE_SLOTS },
    { level: PAGES, pages: 3, single: 0 },
  ])(
    'at level $level, 32 commands take $pages pages and $single single keys',
    async ({ level, pages, single }) => {
      const pair = await Pair.at(level);
      for (let number = 0; number < PAGE_SLOTS; number++) pair.writeCommand(number, 8);
      await pair.flush();
      const keys = await pair.storedKeys();
      expect([keys.filter(isPageKey).length, keys.length]).toEqual([pages, pages + single]);
    },
  );

  test('a full history moves on without point reads of pages, which would make LevelDB compact', async () => {
    const kept = 2_500;
    const pair = await Pair.at(PAGES);
    const run = async (from: number, end: number): Promise<void> => {
      for (let number = from; number < end; number++) {
        pair.writeCommand(number, 8);
        if (number >= kept) pair.writeCommand(number - kept);
        if (number % 100 === 99) await pair.flush();
      }
    };
    await run(0, kept + 100);
    const reads = vi.spyOn(pair.store, 'getSync');
    await run(kept + 100, 2 * kept + 500);
    expect(reads.mock.calls.filter(([key]) => isPageKey(withoutGeneration(key)))).toEqual([]);
    reads.mockRestore();
    await pair.reopen();
    pair.checkReads();
  });
});

describe('a page', () => {
  const largest = encodePage(
    Array.from({ length: PAGE_SLOTS }, () => new Uint8Array(SLOT_BYTES_MAX)),
  ) as Uint8Array;

  test('fits into a chunk of a snapshot', () => {
    expect(largest.length + 10).toBeLessThanOrEqual(RECORD_LIMIT_BYTES);
  });

  test('is refused if it is cut off, too long or newer', () => {
    expect(() => decodePage(largest.subarray(0, -1))).toThrow(DecodeError);
    expect(() => decodePage(Buffer.concat([largest, Buffer.of(0)]))).toThrow(DecodeError);
    expect(() => decodePage(largest.with(0, 3))).toThrow(NewerVersionError);
  });

  test('is a newer format, and not damage, for a program that knows only single records', () => {
    expect(() => decodeEvent(largest)).toThrow(NewerVersionError);
  });
});
