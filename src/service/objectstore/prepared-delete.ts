/** The rules of a {@link PreparedDelete} that are the same for every store: when it expires, and that it is sent only once. */
import type { Clock } from '../../shared/clock.js';
import { ObjectStoreError, type PreparedDelete } from './object-store.js';
import { DATE_RANGE_MS, type StoreTime } from './store-time.js';

/** A signed request expires by the store's clock, so that the store itself refuses a late delete (P11). */
export interface DeleteExpiry {
  /** By the store's clock. */
  readonly signedAtMs: number;
  readonly diesAtMs: number;
  /** By our wall clock. Not earlier than `diesAtMs` at the store, because the estimate of its time is never ahead. */
  readonly expiresAtMs: number;
  /** By either of our clocks, because a wall clock may be set back. */
  readonly isExpired: () => boolean;
  /** By the latest time that the store may have. Its refusal then counts as an expiry, and not as a missing permission. */
  readonly mayBeExpiredAtStore: () => boolean;
}

/** For a request that is signed now. `backdatedMs`: another date, with which a probe makes an expired request. */
export function deleteExpiry(
  clock: Clock,
  time: StoreTime,
  expiryMs: number,
  backdatedMs?: number,
): DeleteExpiry {
  const preparedAtMs = clock.monotonicMs();
  const storeNowMs = time.nowMs();
  // Signatures count whole seconds. The date is rounded down: a request may expire early, but never late.
  const signedAtMs = Math.floor((backdatedMs ?? storeNowMs) / 1000) * 1000;
  const diesAtMs = signedAtMs + expiryMs;
  const expiresAtMs = clock.wallMs() + (diesAtMs - storeNowMs);
  const isExpired = (): boolean =>
    clock.wallMs() >= expiresAtMs || clock.monotonicMs() - preparedAtMs >= expiryMs;
  const mayBeExpiredAtStore = (): boolean => time.nowMs() + DATE_RANGE_MS >= diesAtMs;
  return { signedAtMs, diesAtMs, expiresAtMs, isExpired, mayBeExpiredAtStore };
}

/** Every call after the first rejects with INVALID. */
export function onlyOnce(send: PreparedDelete['send']): PreparedDelete['send'] {
  let isSent = false;
  return (call) => {
    if (isSent)
      return Promise.reject(
        new ObjectStoreError('INVALID', undefined, 'a prepared delete can be sent only once'),
      );
    isSent = true;
    return send(call);
  };
}
