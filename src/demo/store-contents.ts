/** Writes and counts objects in a store, in batches of limited size. */
import { listPages } from '../objectstore/lister.js';
import type { ObjectStore } from '../objectstore/object-store.js';
import type { LayoutObject } from './parseable-layout.js';

const WRITES_AT_ONCE = 32;

/** Writes all objects. Calls `progress` after each batch with the number of objects written so far. */
export async function fillStore(
  store: ObjectStore,
  objects: Iterable<LayoutObject>,
  progress: (done: number) => void,
): Promise<void> {
  const { signal } = new AbortController();
  const encoder = new TextEncoder();
  let batch: Promise<void>[] = [];
  let done = 0;
  for (const { key, body } of objects) {
    batch.push(store.putObject(key, encoder.encode(body), {}, { signal }));
    if (batch.length < WRITES_AT_ONCE) continue;
    await Promise.all(batch);
    done += batch.length;
    batch = [];
    progress(done);
  }
  await Promise.all(batch);
  progress(done + batch.length);
}

export async function countObjects(store: ObjectStore, prefix: string): Promise<number> {
  const { signal } = new AbortController();
  let count = 0;
  for await (const { items } of listPages({ prefix }, (page) => store.listObjects(page, { signal })))
    count += items.length;
  return count;
}
