/** Compares a backup record by record with a new catalog that has replaced its cluster. Their revisions have nothing in common. */
import { GUARDS, readGuards } from '../catalog/guards/state.js';
import { GUARDS_KEY, KEY_SPACE } from '../catalog/keys.js';
import { readCurrent, readMeta } from '../catalog/queries.js';
import { decodeMeta, decodeStream } from '../catalog/record-codec.js';
import type { CatalogReader, Policy } from '../catalog/types.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';
import { lostHolds } from './lost-protection.js';

const POLICY_VALUES: Readonly<Record<keyof Policy, true>> = {
  defaultGracePeriodMs: true,
  minGracePeriodMs: true,
  purgesPerHourMax: true,
  receiptRetentionMs: true,
};

/** Whether the record has a stream, a delete, a hold, a pause or a policy that the catalog lacks. Throws DecodeError. */
export function isLostWork([key, value]: CatalogRecord, catalog: CatalogReader): boolean {
  if (key[0] === KEY_SPACE.META)
    return decodeMeta(value).pause !== undefined && readMeta(catalog).pause === undefined;
  if (Buffer.compare(key, GUARDS_KEY) === 0) {
    const [theirs, ours] = [GUARDS.decode(value).policy, readGuards(catalog).policy];
    const names = Object.keys(POLICY_VALUES) as (keyof Policy)[];
    return theirs !== undefined && names.some((name) => theirs[name] !== ours?.[name]);
  }
  if (key[0] !== KEY_SPACE.STREAM) return false;
  const theirs = decodeStream(value);
  if (theirs.state === 'PURGED') return false;
  const ours = readCurrent(catalog, theirs.tenant, theirs.name);
  // Two deletes of one name may be about different data, so only live streams count as equal.
  if (theirs.state !== 'ACTIVE' || ours?.state !== 'ACTIVE') return true;
  return ours.prefix !== theirs.prefix || lostHolds(theirs, ours).length > 0;
}
