/** The log over a store that gets its changes late, with caches so small that most reads reach the store. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Entry } from '../../../../src/service/raft/types.js';
import type { KeyValueStore, Operation } from '../../../../src/service/storage/key-value-store.js';
import { DurableLog, type DurableLogOptions } from '../../../../src/service/storage/log/log.js';
import { cases } from '../../../support/suite/random-cases.js';

class LateLog {
  readonly log: DurableLog;
  /** What the log must contain, from index 1. */
  readonly expected: Entry[] = [];
  readonly #blocks = new Map<string, Uint8Array>();
  #term = 1;
  #sequence = 0;
  #batch: { sequence: number; operations: Operation[] } | undefined;

  constructor(sizes: DurableLogOptions['sizes']) {
    this.log = new DurableLog({
      store: { getSync: (key: Uint8Array) => this.#blocks.get(key.join()) } as KeyValueStore,
      start: { index: 0, term: 0, chain: 0 } as DurableLogOptions['start'],
      sizes,
      damaged: (_index, what) => new Error(what),
    });
  }

  append(count: number, truncateFrom?: number): void {
    if (truncateFrom !== undefined) {
      this.expected.length = truncateFrom - 1;
      this.#term++;
    }
    const entries = Array.from({ length: count }, (_, nth): Entry => {
      return { index: this.expected.length + 1 + nth, term: this.#term, payload: { kind: 'noop' } };
    });
    this.expected.push(...entries);
    this.log.commit(this.log.prepare(truncateFrom, entries), ++this.#sequence);
  }

  /** A write takes three steps: the batch is made, the store has it, and the log hears of that. */
  stepOfWrite(): void {
    if (this.#batch === undefined) {
      this.#batch = { sequence: this.#sequence, operations: this.log.unstoredOperations() };
    } else if (this.#batch.operations.length > 0) {
      for (const operation of this.#batch.operations.splice(0)) {
        if (operation.kind === 'put') this.#blocks.set(operation.key.join(), operation.value);
        else this.#blocks.delete(operation.key.join());
      }
    } else {
      this.log.stored(this.#batch.sequence);
      this.#batch = undefined;
    }
  }

  write(): void {
    do this.stepOfWrite();
    while (this.#batch !== undefined);
  }
}

it('never returns a replaced entry, although its block was read before the store had the cut', () => {
  const late = new LateLog({ tailCacheBytes: 1, logBlockBytes: 4_096 });
  late.append(4);
  late.write();

  late.append(2, 3);
  late.log.entries(1, 2, Infinity);
  late.write();

  expect(late.log.entries(1, 5, Infinity).map(({ term }) => term)).toEqual([1, 1, 2, 2]);
});

it('returns the latest entries in any order of appends, cuts, writes and reads', async () => {
  const sizes = fc.record({
    tailCacheBytes: fc.constantFrom(1, 500),
    logBlockBytes: fc.constantFrom(1, 100, 4_096),
  });
  const step = fc.record({
    kind: fc.constantFrom('append', 'cut', 'step', 'write', 'read'),
    count: fc.nat(4),
    at: fc.nat(50),
  });
  const property = fc.property(sizes, fc.array(step, { minLength: 30, maxLength: 60 }), (chosen, steps) => {
    const late = new LateLog(chosen);
    const { log, expected } = late;
    for (const { kind, count, at } of steps) {
      const index = 1 + (at % expected.length);
      if (kind === 'append' || expected.length === 0) late.append(count);
      else if (kind === 'cut') late.append(count, index);
      else if (kind === 'step') late.stepOfWrite();
      else if (kind === 'write') late.write();
      else {
        const end = Math.min(index + count, expected.length) + 1;
        expect(log.entries(index, end, Infinity)).toEqual(expected.slice(index - 1, end - 1));
      }
    }
  });
  await fc.assert(property, { numRuns: cases(1_000) });
});
