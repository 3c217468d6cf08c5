// Original file: proto/sexton/v1/check.proto

import type { Long } from '@grpc/proto-loader';

/**
 * What was not judged, because it may still be changing. It does not make a check incomplete.
 */
export interface CheckLeftOut {
  /**
   * Files that are younger than `settle_time`, and that no snapshot leads to yet.
   */
  'youngFiles'?: (number | string | Long);
  /**
   * Days that retention may be deleting.
   */
  'days'?: (number | string | Long);
}

/**
 * What was not judged, because it may still be changing. It does not make a check incomplete.
 */
export interface CheckLeftOut__Output {
  /**
   * Files that are younger than `settle_time`, and that no snapshot leads to yet.
   */
  'youngFiles': (number);
  /**
   * Days that retention may be deleting.
   */
  'days': (number);
}
