/**
 * The limits of the object store port, the same for every store, and the checks of a caller's arguments.
 */
import { ObjectStoreError } from './object-store.js';

/** Keys on one page of a listing, and in one delete request. This is the limit of S3. */
export const PAGE_KEYS_MAX = 1000;
/** The limit of S3. */
export const KEY_BYTES_MAX = 1024;
/** `putObject` and `getObject` hold the whole object in memory. The caller of a read may set another limit. */
export const OBJECT_BYTES_MAX = 1024 * 1024;
/** How long a prepared delete may be sent (P11). Long enough for a quorum round trip, and short enough to wait for its end. */
export const DELETE_EXPIRY_MS = 60_000;

/** The lifetime of a prepared delete, in whole seconds. Throws INVALID if it is out of bounds. */
export function deleteExpiryMs(expiryMs: number | undefined): number {
  if (expiryMs === undefined) return DELETE_EXPIRY_MS;
  if (!(expiryMs >= 2_000 && expiryMs <= DELETE_EXPIRY_MS)) {
    const text = `expiryMs is ${expiryMs}; it must be from 2000 to ${DELETE_EXPIRY_MS}`;
    throw new ObjectStoreError('INVALID', undefined, text);
  }
  return Math.floor(expiryMs / 1000) * 1000;
}

/** Throws INVALID unless S3 could hold `key`: 1 to 1,024 bytes of well-formed Unicode. */
export function checkKey(key: string): void {
  if (key === '') throw new ObjectStoreError('INVALID', undefined, 'an object key must not be empty');
  const bytes = Buffer.byteLength(key);
  if (bytes > KEY_BYTES_MAX) {
    throw new ObjectStoreError(
      'INVALID',
      'KeyTooLongError',
      `object key of ${bytes} bytes; at most ${KEY_BYTES_MAX}`,
    );
  }
  if (/[\ud800-\udfff]/.test(key) && Buffer.from(key).toString() !== key) {
    throw new ObjectStoreError(
      'INVALID',
      undefined,
      `object key ${JSON.stringify(key)} is not well-formed Unicode`,
    );
  }
}

/** The page size for a caller's `maxKeys`. */
export function pageKeys(maxKeys: number | undefined): number {
  if (maxKeys === undefined) return PAGE_KEYS_MAX;
  if (!Number.isInteger(maxKeys) || maxKeys < 1) {
    throw new ObjectStoreError(
      'INVALID',
      undefined,
      `maxKeys is ${maxKeys}; it must be a whole number from 1 to ${PAGE_KEYS_MAX}`,
    );
  }
  return Math.min(maxKeys, PAGE_KEYS_MAX);
}

export function checkObjectSize(sizeBytes: number, key: string, maxBytes = OBJECT_BYTES_MAX): void {
  if (sizeBytes > maxBytes) {
    throw new ObjectStoreError(
      'INVALID',
      'EntityTooLarge',
      `object ${JSON.stringify(key)} has ${sizeBytes} bytes; at most ${maxBytes} are read or written at once`,
    );
  }
}

export function checkDeleteTargets(targets: readonly { readonly key: string }[], max: number): void {
  if (targets.length < 1 || targets.length > max) {
    throw new ObjectStoreError(
      'INVALID',
      undefined,
      `a delete request carries 1 to ${max} keys, not ${targets.length}`,
    );
  }
  for (const target of targets) checkKey(target.key);
}
