// Original file: proto/sexton/v1/cluster_service.proto

import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from '../../sexton/v1/Stream.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What is destroyed next. Streams that are held, paused individually or waiting for approval are left
 * out. With more than 1,000 deleted streams it can be a quarter of a second old for each 1,000.
 */
export interface NextPurge {
  /**
   * The DELETED stream with the earliest deadline. If there is none, the oldest purge in progress.
   * Absent: nothing is about to be destroyed.
   */
  'stream'?: (_sexton_v1_Stream | null);
  /**
   * The number of DELETED and PURGING streams, including `stream`.
   */
  'streamCount'?: (number | string | Long);
}

/**
 * What is destroyed next. Streams that are held, paused individually or waiting for approval are left
 * out. With more than 1,000 deleted streams it can be a quarter of a second old for each 1,000.
 */
export interface NextPurge__Output {
  /**
   * The DELETED stream with the earliest deadline. If there is none, the oldest purge in progress.
   * Absent: nothing is about to be destroyed.
   */
  'stream': (_sexton_v1_Stream__Output | null);
  /**
   * The number of DELETED and PURGING streams, including `stream`.
   */
  'streamCount': (number);
}
