// Original file: proto/sexton/v1/storage_service.proto

import type { AuditFindingKind as _sexton_v1_AuditFindingKind, AuditFindingKind__Output as _sexton_v1_AuditFindingKind__Output } from '../../sexton/v1/AuditFindingKind.js';
import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from '../../sexton/v1/Stream.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { Long } from '@grpc/proto-loader';

/**
 * One prefix, or one group of objects, that the catalog does not account for.
 */
export interface AuditFinding {
  'kind'?: (_sexton_v1_AuditFindingKind);
  /**
   * Ends in `/`.
   */
  'prefix'?: (string);
  /**
   * The tenant that the prefix suggests by its layout. Empty: no suggestion.
   */
  'tenant'?: (string);
  /**
   * The stream name that the prefix suggests by its layout. Empty: no suggestion.
   */
  'name'?: (string);
  /**
   * The stream that the finding is about, if the catalog still knows it.
   */
  'stream'?: (_sexton_v1_Stream | null);
  /**
   * Every version and every delete marker counts as one. For UNFINISHED_UPLOAD: the number of
   * uploads.
   */
  'objectCount'?: (number | string | Long);
  'byteCount'?: (number | string | Long);
  'oldestWriteTime'?: (_google_protobuf_Timestamp | null);
  'newestWriteTime'?: (_google_protobuf_Timestamp | null);
  /**
   * At most 5 keys, so that a person can judge the finding.
   */
  'sampleKeys'?: (string)[];
  /**
   * The nodes that wrote the objects, if the file names show it. At most 20.
   */
  'writerNodeIds'?: (string)[];
  /**
   * Contains data younger than `minimum_age`. It may belong to an upload in progress and cannot be
   * adopted as deleted. The age of a data file comes from the ULID in its name if that is
   * plausible, because a node uploads a file again and again while it cannot add it to a manifest.
   * Otherwise the age counts from the last write.
   */
  'tooYoung'?: (boolean);
  /**
   * AdoptStream would accept it.
   */
  'adoptable'?: (boolean);
  /**
   * For people: what is unusual about the finding, or why it cannot be adopted.
   */
  'note'?: (string);
  /**
   * No program will read this data again, and no planned purge will remove it. It is counted in
   * `AuditSummary.leftover_objects`.
   */
  'leftover'?: (boolean);
  /**
   * For the USAGE of a deleted stream in a local directory: a symbolic link among its objects.
   * Empty: it has none.
   */
  'linkKey'?: (string);
}

/**
 * One prefix, or one group of objects, that the catalog does not account for.
 */
export interface AuditFinding__Output {
  'kind': (_sexton_v1_AuditFindingKind__Output);
  /**
   * Ends in `/`.
   */
  'prefix': (string);
  /**
   * The tenant that the prefix suggests by its layout. Empty: no suggestion.
   */
  'tenant': (string);
  /**
   * The stream name that the prefix suggests by its layout. Empty: no suggestion.
   */
  'name': (string);
  /**
   * The stream that the finding is about, if the catalog still knows it.
   */
  'stream': (_sexton_v1_Stream__Output | null);
  /**
   * Every version and every delete marker counts as one. For UNFINISHED_UPLOAD: the number of
   * uploads.
   */
  'objectCount': (number);
  'byteCount': (number);
  'oldestWriteTime': (_google_protobuf_Timestamp__Output | null);
  'newestWriteTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * At most 5 keys, so that a person can judge the finding.
   */
  'sampleKeys': (string)[];
  /**
   * The nodes that wrote the objects, if the file names show it. At most 20.
   */
  'writerNodeIds': (string)[];
  /**
   * Contains data younger than `minimum_age`. It may belong to an upload in progress and cannot be
   * adopted as deleted. The age of a data file comes from the ULID in its name if that is
   * plausible, because a node uploads a file again and again while it cannot add it to a manifest.
   * Otherwise the age counts from the last write.
   */
  'tooYoung': (boolean);
  /**
   * AdoptStream would accept it.
   */
  'adoptable': (boolean);
  /**
   * For people: what is unusual about the finding, or why it cannot be adopted.
   */
  'note': (string);
  /**
   * No program will read this data again, and no planned purge will remove it. It is counted in
   * `AuditSummary.leftover_objects`.
   */
  'leftover': (boolean);
  /**
   * For the USAGE of a deleted stream in a local directory: a symbolic link among its objects.
   * Empty: it has none.
   */
  'linkKey': (string);
}
