/** The fake catalog at one index, in the forms that storage provides. */
import type { MemberId } from '../../../src/service/raft/types.js';
import type { CatalogSnapshot, CatalogView } from '../../../src/service/storage/node-storage.js';
import { encodeChunk } from '../../../src/service/storage/snapshot/chunk.js';
import { CATALOG_RANGE } from '../catalog-range.js';

export interface FakeRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
  readonly limit?: number;
}

export class FakeView implements CatalogView {
  readonly appliedIndex: number;
  readonly #store: ReadonlyMap<string, Uint8Array>;

  constructor(appliedIndex: number, store: ReadonlyMap<string, Uint8Array>) {
    this.appliedIndex = appliedIndex;
    this.#store = new Map(store);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#store.get(hex(key));
  }

  getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    return Promise.resolve(keys.map((key) => this.get(key)));
  }

  async keys(range: FakeRange): Promise<readonly Uint8Array[]> {
    const keys: Uint8Array[] = [];
    for await (const [key] of this.iterate(range)) keys.push(key);
    return keys;
  }

  async *iterate({
    gte,
    lt,
    limit,
  }: FakeRange): AsyncGenerator<readonly [Uint8Array, Uint8Array], void, undefined> {
    const [from, to] = [hex(gte), hex(lt)];
    const found: (readonly [string, Uint8Array])[] = [];
    for (const [key, value] of this.#store) if (key >= from && key < to) found.push([key, value]);
    found.sort(([a], [b]) => (a < b ? -1 : 1));
    for (const [key, value] of found.slice(0, limit)) yield [Buffer.from(key, 'hex'), value];
  }

  async close(): Promise<void> {
    // The view holds only memory.
  }
}

export function hex(key: Uint8Array): string {
  return Buffer.from(key).toString('hex');
}

export async function snapshotOf(catalog: FakeView, memberId: MemberId): Promise<CatalogSnapshot> {
  const records: (readonly [Uint8Array, Uint8Array])[] = [];
  for await (const record of catalog.iterate(CATALOG_RANGE)) records.push(record);
  const snapshotIndex = catalog.appliedIndex;
  const member = { id: memberId, address: '127.0.0.1:1', directoryId: undefined };
  const configuration = { voters: [member], learners: [] };
  return {
    header: { meta: { index: snapshotIndex, term: 7, configuration }, chain: 0 },
    approximateSizeBytes: 1_000,
    catalog,
    canResume: () => false,
    async *chunks() {
      yield encodeChunk({ snapshotIndex, sequence: 0, content: { kind: 'records', records } });
      const recordCount = records.length;
      yield encodeChunk({ snapshotIndex, sequence: 1, content: { kind: 'end', recordCount } });
    },
    close: () => catalog.close(),
  };
}
