/** Trouble with the object store ends a node only at its first start, and only if it is not temporary. */
import { expect, it } from 'vitest';
import { ObjectStoreError, type StoreErrorKind } from '../../../../src/service/objectstore/object-store.js';
import { probeObjectStore } from '../../../../src/service/server/process/object-store-probe.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

function check(isFirstStart: boolean, kind?: StoreErrorKind) {
  const clock = new VirtualClock();
  const events: unknown[] = [];
  const probe = () =>
    kind === undefined
      ? new Promise<never>(() => undefined)
      : Promise.reject(new ObjectStoreError(kind, undefined, 'no'));
  const logger = { ...silentLogger, error: ({ event }: { event?: string }) => events.push(event) };
  const { signal } = new AbortController();
  return {
    clock,
    events,
    done: probeObjectStore({ probe, description: 'bucket' }, { isFirstStart, clock, logger, signal }),
  };
}

it('ends the first start if the store refuses the credentials', async () => {
  await expect(check(true, 'BAD_CREDENTIALS').done).rejects.toMatchObject({ kind: 'OBJECT_STORE_UNUSABLE' });
});

it.each([
  [true, 'TRANSIENT'],
  [false, 'BAD_CREDENTIALS'],
  [false, 'ACCESS_DENIED'],
] as const)('logs and continues (first start: %s, %s)', async (isFirstStart, kind) => {
  const { done, events } = check(isFirstStart, kind);
  await done;
  await expect.poll(() => events).toEqual(['store.failed']);
});

it('lets only the first start wait for a silent store, and not for ever', async () => {
  await check(false).done;
  const { done, clock, events } = check(true);
  clock.advanceSync(15_000);
  await done;
  expect(events).toEqual(['store.failed']);
});
