// Original file: proto/sexton/v1/check.proto

import type { CheckFindingKind as _sexton_v1_CheckFindingKind, CheckFindingKind__Output as _sexton_v1_CheckFindingKind__Output } from '../../sexton/v1/CheckFindingKind.js';
import type { CheckSeverity as _sexton_v1_CheckSeverity, CheckSeverity__Output as _sexton_v1_CheckSeverity__Output } from '../../sexton/v1/CheckSeverity.js';
import type { CheckedFile as _sexton_v1_CheckedFile, CheckedFile__Output as _sexton_v1_CheckedFile__Output } from '../../sexton/v1/CheckedFile.js';
import type { Long } from '@grpc/proto-loader';

/**
 * Everything of one kind that is wrong in one stream.
 */
export interface CheckFinding {
  'kind'?: (_sexton_v1_CheckFindingKind);
  'severity'?: (_sexton_v1_CheckSeverity);
  /**
   * For people: what a user of the stream sees.
   */
  'effect'?: (string);
  /**
   * For people: the likely cause.
   */
  'cause'?: (string);
  /**
   * For people: what to do.
   */
  'remedy'?: (string);
  /**
   * The oldest of the affected days, at most 20.
   */
  'days'?: (string)[];
  'dayCount'?: (number | string | Long);
  /**
   * All affected files.
   */
  'objectCount'?: (number | string | Long);
  'byteCount'?: (number | string | Long);
  /**
   * The rows that are hidden, lost or repeated. Absent: the manifests do not have the number.
   */
  'rowCount'?: (number | string | Long);
  /**
   * The first of the affected files, at most 20.
   */
  'files'?: (_sexton_v1_CheckedFile)[];
  /**
   * It is damage, all of which was acknowledged. Its severity is therefore NOTICE.
   */
  'acknowledged'?: (boolean);
  '_rowCount'?: "rowCount";
}

/**
 * Everything of one kind that is wrong in one stream.
 */
export interface CheckFinding__Output {
  'kind': (_sexton_v1_CheckFindingKind__Output);
  'severity': (_sexton_v1_CheckSeverity__Output);
  /**
   * For people: what a user of the stream sees.
   */
  'effect': (string);
  /**
   * For people: the likely cause.
   */
  'cause': (string);
  /**
   * For people: what to do.
   */
  'remedy': (string);
  /**
   * The oldest of the affected days, at most 20.
   */
  'days': (string)[];
  'dayCount': (number);
  /**
   * All affected files.
   */
  'objectCount': (number);
  'byteCount': (number);
  /**
   * The rows that are hidden, lost or repeated. Absent: the manifests do not have the number.
   */
  'rowCount'?: (number);
  /**
   * The first of the affected files, at most 20.
   */
  'files': (_sexton_v1_CheckedFile__Output)[];
  /**
   * It is damage, all of which was acknowledged. Its severity is therefore NOTICE.
   */
  'acknowledged': (boolean);
  '_rowCount'?: "rowCount";
}
