/**
 * P10: what a member knows about a rollback, and what that allows. The leader's rollback check lists the backup location and reads
 * the bucket's marker. It commits any evidence before it ends, and the rules of a recovery then apply beside this table. Pure.
 */
export type Knowledge =
  /** The catalog is empty and has not seen its bucket, or a new leader with backups has waited less than five seconds for its check. */
  | 'awaited'
  /** This member does not lead, no check of its term has succeeded, or its clock has jumped since the last one began. */
  | 'none'
  /** A rollback check has succeeded, but the later ones have failed for ten seconds. */
  | 'lapsed'
  | 'earlier'
  /** A rollback check has succeeded within the last second. */
  | 'recent';

interface Allowed {
  readonly upload: boolean;
  /** An answer that makes a writer discard data. A recent check is tried first, but an outage must not keep new streams from beginning. */
  readonly discard: boolean;
  /** False: the purger stops its work, and the status says why. */
  readonly schedule: boolean;
  /** The point of no return, a delete request, and the helper's request to forget a stream. */
  readonly destroy: boolean;
}

export const ALLOWED: Readonly<Record<Knowledge, Allowed>> = {
  awaited: { upload: false, discard: false, schedule: false, destroy: false },
  none: { upload: true, discard: false, schedule: false, destroy: false },
  lapsed: { upload: true, discard: true, schedule: false, destroy: false },
  earlier: { upload: true, discard: true, schedule: true, destroy: false },
  recent: { upload: true, discard: true, schedule: true, destroy: true },
};
