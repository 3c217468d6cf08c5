/** The bucket's records of every request that could delete or add something. The invariants use them as evidence. */
import type { DeleteTarget } from '../../src/service/objectstore/object-store.js';

export interface DeleteRecord {
  readonly sequence: number;
  readonly label: string;
  /** `objects`: a delete of keys or versions. `upload`: an unfinished multipart upload is aborted. */
  readonly kind: 'objects' | 'upload';
  /** For an upload: only its key. */
  readonly targets: readonly DeleteTarget[];
  readonly uploadId: string | undefined;
  /** In true time, and as the scheduler's count of events. P2 requires a round trip between preparing and sending. */
  readonly preparedMs: number;
  readonly preparedEvent: number;
  readonly sentMs: number;
  readonly sentEvent: number;
  /** By the bucket's clock. Undefined: the request never expires. */
  readonly diesAtMs: number | undefined;
  /** True time of the first effect on the bucket. A duplicate may have another effect later. */
  appliedMs: number | undefined;
  /** The time at which the bucket refused the whole request. */
  refusedMs: number | undefined;
  /** The time at which the caller got an answer or gave up. Undefined: neither has happened yet, or the caller died first. */
  settledMs: number | undefined;
}

export interface UploadRecord {
  readonly sequence: number;
  readonly label: string;
  readonly key: string;
  readonly kind: 'put' | 'multipart';
  readonly startedMs: number;
  /** The bucket refuses the upload after this true time. Infinity: never. */
  readonly expiresMs: number;
  /** The time at which the object appeared. */
  appliedMs: number | undefined;
  settledMs: number | undefined;
  /** The result that the caller got. `unknown`: an abort, or an error that does not show whether the upload took effect. */
  outcome: 'pending' | 'applied' | 'refused' | 'unknown';
}

/** An object, version or marker that a delete request removed, or hid behind a marker. */
export interface Removed {
  readonly key: string;
  readonly versionId: string;
  readonly isDeleteMarker: boolean;
  readonly lastModifiedMs: number;
  /** The upload that created it. Undefined for seeded objects. */
  readonly upload: UploadRecord | undefined;
}
