/**
 * The empty objects by which members find out whether they have the same bucket (`node/monitoring/bucket-comparison.ts`). They are
 * scratch objects, so probes remove those of ended processes. They are listed and never read, because a strict policy forbids reads there.
 */
import { type ObjectStore, ObjectStoreError } from '../../objectstore/object-store.js';
import { LOCK_NOTE_KEY, SCRATCH_PREFIX } from '../../objectstore/reserved-keys.js';
import { type Clearance, clearScratch } from '../../shared/destruction-gate.js';

/** A store may send empty pages before the one with the key. */
const PAGES_MAX = 10;

/** Every call rejects if the store does not answer. */
export interface BucketTokens {
  /** `refusal`: the store answers, but has not taken the object. `isRetained`: the bucket keeps what is written, as under Object Lock. */
  write(token: string): Promise<{ readonly refusal?: string; readonly isRetained: boolean }>;
  has(token: string): Promise<boolean>;
  remove(token: string): Promise<void>;
}

export function bucketTokens(store: ObjectStore, signal: AbortSignal): BucketTokens {
  const keyOf = (token: string): string => `${SCRATCH_PREFIX}member-${token}`;
  const remove = ({ scope }: Clearance<'tidy'>): Promise<void> => store.deleteObject(scope, { signal });
  return {
    async write(token) {
      const isRetained = await isListed(store, LOCK_NOTE_KEY, signal);
      try {
        await store.putObject(keyOf(token), new Uint8Array(), {}, { signal });
        return { isRetained };
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        return { isRetained, refusal: error.message };
      }
    },
    has: (token) => isListed(store, keyOf(token), signal),
    async remove(token) {
      const clearance = clearScratch(keyOf(token), SCRATCH_PREFIX);
      if (typeof clearance !== 'string') await remove(clearance);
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
