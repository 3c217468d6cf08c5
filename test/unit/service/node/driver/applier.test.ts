import { expect, it } from 'vitest';
import { Applier } from '../../../../../src/service/node/driver/applier.js';
import { AssertionError } from '../../../../../src/shared/assert.js';

const ENTRY = { index: 1, term: 1, payload: { kind: 'noop' } } as const;

function setUp() {
  const storage = { appliedIndex: 0, catalog: { get: () => undefined }, applyBatch: write };
  const failures: unknown[] = [];
  async function write(index: number): Promise<void> {
    storage.appliedIndex = index;
    // The storage needs a few more turns before the applier continues.
    await Promise.resolve();
  }
  const applier = new Applier({
    storage,
    yieldToLoop: () => Promise.resolve(),
    fatal: (error) => failures.push(error),
  });
  return { applier, storage, failures };
}

it('moves the applied index in the turn in which it delivers the batch, not when the storage does', async () => {
  const { applier, storage } = setUp();
  const delivered: number[] = [];
  applier.start(({ index }) => delivered.push(index, applier.appliedIndex));
  applier.enqueue([ENTRY]);
  expect([storage.appliedIndex, applier.appliedIndex]).toEqual([1, 0]);
  await applier.idle();
  expect(delivered).toEqual([1, 1]);
});

it('fails as a bug when it gets entries before it was started', async () => {
  const { applier, failures } = setUp();
  applier.enqueue([ENTRY]);
  await new Promise((resolve) => setImmediate(resolve));
  expect(failures).toEqual([expect.any(AssertionError)]);
});
