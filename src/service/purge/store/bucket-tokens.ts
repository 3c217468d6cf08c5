/**
 * The empty objects by which members find out whether they have the same bucket (`service/node/monitoring/bucket-comparison.ts`). They are
 * listed and never read, because a strict policy forbids reads there. Only probes remove them, when they are old: another member may
 * still be looking for a token that has just been replaced.
 */
import { isStoreError, type ObjectStore, ObjectStoreError } from '../../objectstore/object-store.js';
import { LOCK_NOTE_KEY, SCRATCH_PREFIX } from '../../objectstore/reserved-keys.js';
import type { StoreWatch } from './store-watch.js';

/** A store may send empty pages before the one with the key. */
const PAGES_MAX = 10;

/** Every call rejects if the store does not answer, or if the bucket lacks the cluster's marker. */
export interface BucketTokens {
  /** `refusal`: the store answers, but has not taken the object. `isRetained`: the bucket keeps what is written, as under Object Lock. */
  write(token: string): Promise<{ readonly refusal?: string; readonly isRetained: boolean }>;
  has(token: string): Promise<boolean>;
}

export function bucketTokens(store: ObjectStore, watch: StoreWatch, signal: AbortSignal): BucketTokens {
  const keyOf = (token: string): string => `${SCRATCH_PREFIX}member-${token}`;
  let isProbedSinceDenial = false;
  const put = async (key: string): Promise<void> => {
    try {
      await store.putObject(key, new Uint8Array(), {}, { signal });
      isProbedSinceDenial = false;
    } catch (error) {
      if (isProbedSinceDenial || !isStoreError(error, 'ACCESS_DENIED')) throw error;
      // A probe finds the encryption that the bucket's policy demands. A follower runs no other probe after its start.
      await store.probe({ signal });
      isProbedSinceDenial = true;
      await put(key);
    }
  };
  return {
    async write(token) {
      const [isRetained] = await Promise.all([
        isListed(store, LOCK_NOTE_KEY, signal),
        watch.assertMarker(signal),
      ]);
      try {
        await put(keyOf(token));
        return { isRetained };
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        return { isRetained, refusal: error.message };
      }
    },
    async has(token) {
      const isFound = await isListed(store, keyOf(token), signal);
      if (!isFound) await watch.assertMarker(signal);
      return isFound;
    },
  };
}

async function isListed(store: ObjectStore, key: string, signal: AbortSignal): Promise<boolean> {
  let from = {};
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { items, next } = await store.listObjects({ prefix: key, ...from }, { signal });
    if (items.some((item) => item.key === key)) return true;
    if (next === undefined) return false;
    from = { page: next };
  }
  throw new Error(`the listing of ${key} has more than ${PAGES_MAX} pages`);
}
