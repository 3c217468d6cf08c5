/**
 * P11: computes when a prefix may be reassigned (`reusableAfterMs`, committed with markPurged). A process can sleep for
 * any time between the confirmation of its leadership (P2) and the send. Therefore the store itself must stop a late
 * request, by one of three fences:
 *
 * - expiry: the store refuses a request after its expiry, however long the sender slept. The expiry uses the store's own
 *   time, taken from its responses and never later than the true time (`service/objectstore/store-time.ts`). A request
 *   therefore dies within {@link DELETE_EXPIRY_MS} of being prepared, however wrong the leader's clock is;
 * - condition: the request deletes only the object that was listed (If-Match);
 * - version: the request deletes only the version that was listed, and every write creates a new version.
 *
 * In a store without any of them, a caller-chosen prefix is never reusable. Default prefixes need no fence: they contain
 * the incarnation, which is never reused. At most stores an etag is a digest of the content. With a condition alone, a late
 * request can therefore delete a new object with the same key and the same bytes (see docs/internals/fences.md).
 *
 * The clocks of members matter in one place: one leader writes the fence, and another may compare it with the time of a new
 * stream. Both use the clocks of a majority (`service/node/time/cluster-clock.ts`), so one wrong clock does not shorten the fence.
 * The margin covers the differences between those clocks. It does not cover a store whose clock is set back by more.
 */
import { TIME_MS_MAX } from '../../catalog/limits.js';
import { DELETE_EXPIRY_MS } from '../../objectstore/limits.js';
import type { Capabilities } from '../../objectstore/object-store.js';

type RequestFence = 'expiry' | 'condition' | 'version' | 'none';

/** The strongest fence that the last probe found. */
function requestFenceOf(capabilities: Capabilities): RequestFence {
  if (capabilities.requestExpiry) return 'expiry';
  if (capabilities.conditionalDelete) return 'condition';
  return capabilities.versioning === 'enabled' ? 'version' : 'none';
}

/**
 * Whether deletes below a reusable prefix carry If-Match. They do not where a condition costs one request for each key and
 * the expiry is already a fence.
 */
export function sendsConditions(capabilities: Capabilities): boolean {
  if (capabilities.needsUncheckedConditions === true) return true;
  return capabilities.conditionalDelete && (capabilities.conditionalBatches || !capabilities.requestExpiry);
}

/** When a request that expires at `diesMs` is certainly dead, by any clock. Whole ms. An offset beyond the limit means never. */
export function fenceMs(diesMs: number, storeOffsetMs: number, marginMs: number): number {
  const timeMs = Math.ceil(diesMs + Math.abs(storeOffsetMs) + marginMs);
  return timeMs < TIME_MS_MAX ? timeMs : TIME_MS_MAX; // NaN too.
}

interface ReuseQuestion {
  /** Wall clock. */
  readonly nowMs: number;
  readonly capabilities: Capabilities;
  /** The store's clock minus the cluster's. */
  readonly storeOffsetMs: number;
  /** The bound on unmeasured clock offsets. */
  readonly marginMs: number;
  readonly prefixReusable: boolean;
}

export class ReuseFence {
  #lastExpiryMs = 0;
  #longestLifetimeMs = DELETE_EXPIRY_MS;

  /** A delete was prepared at `nowMs` (wall clock). */
  prepared(expiresAtMs: number, nowMs: number): void {
    this.#lastExpiryMs = Math.max(this.#lastExpiryMs, expiresAtMs);
    this.#longestLifetimeMs = Math.max(this.#longestLifetimeMs, expiresAtMs - nowMs);
  }

  /**
   * The expiry of this leader's requests is known. Requests of earlier leaders were prepared before this leader committed
   * anything in its term, and therefore before now. They live no longer than ours, because both are signed by the store's
   * time and not by a leader's clock. If this leader has sent no request, the object store port guarantees {@link DELETE_EXPIRY_MS}.
   */
  reusableAfterMs(question: ReuseQuestion): number {
    const { nowMs, capabilities, storeOffsetMs, marginMs, prefixReusable } = question;
    if (prefixReusable && requestFenceOf(capabilities) === 'none') return TIME_MS_MAX;
    const lastExpiryMs = Math.max(this.#lastExpiryMs, nowMs + this.#longestLifetimeMs);
    return fenceMs(lastExpiryMs, storeOffsetMs, marginMs);
  }
}
