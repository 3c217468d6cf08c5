/** Sexton's own layout: `name/INCARNATION/`, or `tenant/name/INCARNATION/`. The writer chooses the keys below it. Pure. */
import { nameViolations } from '../catalog/names.js';
import type { BucketLayout, KeyRules } from './bucket-layout.js';
import { PARSEABLE_LAYOUT } from './parseable/layout.js';
import { lastSegment, ownerOf } from './segments.js';

/**
 * The rules for a prefix whose writer is not known. It may be Parseable, whose rules only add caution to a purge: metadata is
 * deleted last, and a new incarnation or a tenant stops it.
 */
export const CAUTIOUS_KEYS: KeyRules = PARSEABLE_LAYOUT.keys;

export const DEFAULT_LAYOUT: BucketLayout = {
  name: 'per-life',
  writer: undefined,
  defaultPrefix: () => undefined,
  streamAt: (prefix) =>
    incarnationAt(prefix) === undefined
      ? undefined
      : ownerOf(prefix, prefix.split('/').slice(0, -2), plainName),
  keys: CAUTIOUS_KEYS,
  deployment: undefined,
  liveFormat: undefined,
};

function plainName(segment: string): string | undefined {
  return nameViolations(segment).length === 0 ? segment : undefined;
}

/** The incarnation in the last of several segments. Undefined if the prefix does not end in one. */
export function incarnationAt(prefix: string): number | undefined {
  if (!endsInIncarnation(prefix)) return undefined;
  const incarnation = Number(lastSegment(prefix));
  return Number.isSafeInteger(incarnation) ? incarnation : undefined;
}

/** Whether the prefix has the form that Sexton gives to a default prefix. */
export function endsInIncarnation(prefix: string): boolean {
  return /\/[1-9]\d*\/$/.test(prefix);
}
