/** How the endpoint misbehaves: always (quirks), or for one request (an action that a test's hook returns). */
import type { EndpointRequest } from './exchange.js';

/** Real servers have these quirks. */
export interface Quirks {
  /** If-Match and per-object ETags are parsed and ignored. */
  ignoreConditions?: boolean;
  /** Only the conditions in a batch are ignored. */
  ignoreBatchConditions?: boolean;
  /** An empty If-Match or ETag counts as no condition. */
  ignoreEmptyConditions?: boolean;
  /** Listings of current objects have no ETag. */
  omitListedEtags?: boolean;
  /** If-None-Match on a put is ignored (radosgw 16, on versioned buckets). */
  ignoreCreateOnly?: boolean;
  ignoreExpiry?: boolean;
  /** Keys of uploads are encoded when that is asked for, and the answer does not say so (radosgw 16). */
  hideUploadEncoding?: boolean;
  /** In a listing of uploads, a prefix that is not empty must be the complete key (MinIO). */
  uploadsByKeyOnly?: boolean;
  /** Keys of uploads in other buckets, which a listing without a prefix includes (MinIO). */
  foreignUploads?: readonly string[];
  /** The server requires Content-MD5 and does not accept CRC32. */
  requireMd5?: boolean;
  /** The server computes a wrong signature for a batch delete with a CRC32 header (versitygw 1.0.14). */
  missignCrc32?: boolean;
  /** DeleteObjects is not implemented. */
  refuseBatches?: boolean;
  /** Keys in one DeleteObjects; default 1,000. */
  batchMax?: number;
  /** Get and list of versions are not implemented. */
  refuseVersioning?: boolean;
  /** Only reading the versioning state is refused, as with a narrow policy. */
  denyGetVersioning?: boolean;
  refuseMultipart?: boolean;
  /** `prefix` of a listing is ignored. */
  ignorePrefix?: boolean;
  /** A batch's answer leaves out what was deleted. */
  omitDeleted?: boolean;
  /** The answer to a batch is an empty 200, whether or not anything is deleted. */
  emptyBatchAnswer?: 'deletes' | 'ignores';
  /** Listing versions is refused, as with a narrow policy. */
  denyListVersions?: boolean;
  /** An object or a delete marker hides the folder of its name from listings that begin in it or above it (MinIO). */
  objectsHideFolders?: boolean;
  /** A listing of uploads has no `Initiated` (SeaweedFS 4.18). */
  omitUploadTimes?: boolean;
  /** A listing of uploads has no `IsTruncated` if it is false, and is an error while the bucket has no upload (rclone). */
  terseUploadListing?: boolean;
  /** Encoded keys keep their plus signs, and have %20 for a space. */
  rawPlus?: boolean;
  /** Versions are listed as a `ListBucketResult` unless a header asks for the format of S3 (Google Cloud Storage). */
  nativeVersionListing?: boolean;
  /** The element that says that the keys of versions are encoded. Google Cloud Storage has `Encoding-Type`. */
  versionEncodingElement?: string;
  /** Listings of versions are empty. */
  omitVersions?: boolean;
  /** No `Date` header. */
  omitDate?: boolean;
}

export type Action =
  /** Answer with an error, nothing applied. */
  | { readonly kind: 'error'; readonly status: number; readonly code: string; readonly message?: string }
  /** An `<Error>` with status 200, nothing applied. */
  | { readonly kind: 'error-in-200'; readonly code: string; readonly message?: string }
  /** DeleteObjects: these keys fail and stay. */
  | {
      readonly kind: 'key-errors';
      readonly errorOf: (key: string) => { readonly code: string; readonly message?: string } | undefined;
    }
  /** DeleteObjects: applied, but the answer does not mention these keys. */
  | { readonly kind: 'omit-keys'; readonly omits: (key: string) => boolean }
  /** Applied, never answered. */
  | { readonly kind: 'apply-then-silence' }
  /** Neither applied nor answered. */
  | { readonly kind: 'silence' }
  /** Applied once `until` resolves, whether or not the caller still waits. */
  | { readonly kind: 'apply-late'; readonly until: Promise<void> }
  | { readonly kind: 'delay'; readonly delayMs: number }
  /** The connection breaks: before anything is applied, after it, or in the middle of the answer's body. */
  | { readonly kind: 'cut'; readonly when: 'before' | 'after' | 'mid-body' }
  /** Listings: an empty page that says more is to come. */
  | { readonly kind: 'empty-page' }
  /** This answer instead, nothing applied. */
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly body: string;
      readonly contentType?: string;
    };

/** Called for each authenticated request before it is applied. */
export type RequestHook = (request: EndpointRequest) => Action | undefined | Promise<Action | undefined>;
