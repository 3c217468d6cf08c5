/**
 * Checks the numbers that a store reports about an object, before they are counted, compared or committed. A file system has
 * fractions of a millisecond, years before 1970 and sparse files of 2^63 bytes, and a server may report any value. The
 * catalog's codecs accept only whole numbers below 2^53, and times from 1970 to 9999.
 *
 * Each store applies these checks at the source. Code that adds up the numbers of a listing applies them again, because
 * anyone can implement the port.
 */
import { ObjectStoreError } from './object-store.js';

/** 9999-12-31T23:59:59.999Z: the last time that the catalog and google.protobuf.Timestamp can represent. */
export const STORE_TIME_MS_MAX = 253_402_300_799_999;

/** A whole number of milliseconds from 1970 to 9999. Times outside become the nearest limit. Throws TRANSIENT for NaN. */
export function storeTimeMs(timeMs: number, subject: string): number {
  if (Number.isNaN(timeMs)) throw malformed(`the time of ${JSON.stringify(subject)} is not a time`);
  return Math.min(Math.max(0, Math.floor(timeMs)), STORE_TIME_MS_MAX);
}

/** A whole number of bytes from 0 to 2^53 - 1. Larger sizes become the limit. Throws TRANSIENT for NaN and negative sizes. */
export function storeSizeBytes(sizeBytes: number, subject: string): number {
  if (!(sizeBytes >= 0)) throw malformed(`the size of ${JSON.stringify(subject)} is not a size`);
  return Math.min(Math.ceil(sizeBytes), Number.MAX_SAFE_INTEGER);
}

interface Numbered {
  readonly key: string;
  readonly sizeBytes?: number;
  readonly lastModifiedMs?: number;
  readonly initiatedMs?: number;
}

/** The item of a listing, with checked numbers. Returns the same object if nothing has to change. */
export function withCheckedNumbers<T extends Numbered>(item: T): T {
  const { key, sizeBytes, lastModifiedMs, initiatedMs } = item;
  const isRight =
    isWhole(sizeBytes, Number.MAX_SAFE_INTEGER) &&
    isWhole(lastModifiedMs, STORE_TIME_MS_MAX) &&
    isWhole(initiatedMs, STORE_TIME_MS_MAX);
  if (isRight) return item;
  return {
    ...item,
    ...(sizeBytes === undefined ? {} : { sizeBytes: storeSizeBytes(sizeBytes, key) }),
    ...(lastModifiedMs === undefined ? {} : { lastModifiedMs: storeTimeMs(lastModifiedMs, key) }),
    ...(initiatedMs === undefined ? {} : { initiatedMs: storeTimeMs(initiatedMs, key) }),
  };
}

function isWhole(value: number | undefined, max: number): boolean {
  return value === undefined || (Number.isInteger(value) && value >= 0 && value <= max);
}

/** The sum of two counts, at most 2^53 - 1. Totals are for display and stop there. */
export function addCounts(one: number, other: number): number {
  return Math.min(one + other, Number.MAX_SAFE_INTEGER);
}

function malformed(what: string): ObjectStoreError {
  return new ObjectStoreError('TRANSIENT', 'MalformedAnswer', what);
}
