/** The counters of a purge. The purger's commands, the stream's record and the receipt all have them. */
import type { FieldViolation } from '../../../shared/errors.js';
import { countViolations } from '../names.js';

/** Totals, not increments: reporting the same values twice changes nothing. */
export interface PurgeTotals {
  /** Objects, versions and delete markers. */
  readonly objectsDeleted: number;
  /** The part of `objectsDeleted` that was versions and delete markers. Absent: none. */
  readonly versionsDeleted?: number | undefined;
  readonly bytesDeleted: number;
  /** Unfinished multipart uploads. */
  readonly uploadsAborted: number;
}

export const NO_TOTALS: PurgeTotals = { objectsDeleted: 0, bytesDeleted: 0, uploadsAborted: 0 };

/** The names in refusals. */
const PROTO_NAMES: Readonly<Record<keyof PurgeTotals, string>> = {
  objectsDeleted: 'objects_deleted',
  versionsDeleted: 'versions_deleted',
  bytesDeleted: 'bytes_deleted',
  uploadsAborted: 'uploads_aborted',
};

const COUNTERS = Object.keys(PROTO_NAMES) as (keyof PurgeTotals)[];

/**
 * The larger value of each counter, and no other field of the arguments. Totals never shrink: a new leader that has not read the
 * latest totals cannot reduce them. An optional counter stays absent while it is 0.
 */
export function largerTotals(a: PurgeTotals, b: PurgeTotals): PurgeTotals {
  const totals = { ...NO_TOTALS };
  for (const counter of COUNTERS) {
    const larger = Math.max(a[counter] ?? 0, b[counter] ?? 0);
    if (larger > 0) totals[counter] = larger;
  }
  return totals;
}

/** A copy with every counter, and nothing else. An absent counter is 0. In a command, a 0 takes more bytes than an absent counter. */
export function totalsOf(totals: PurgeTotals): Record<keyof PurgeTotals, number> {
  const entries = COUNTERS.map((counter) => [counter, totals[counter] ?? 0]);
  return Object.fromEntries(entries) as Record<keyof PurgeTotals, number>;
}

export function isSameTotals(a: PurgeTotals, b: PurgeTotals): boolean {
  return COUNTERS.every((counter) => a[counter] === b[counter]);
}

export function totalsViolations(totals: PurgeTotals): FieldViolation[] {
  return COUNTERS.flatMap((counter) => countViolations(PROTO_NAMES[counter], totals[counter]));
}
