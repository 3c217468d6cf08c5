// Original file: proto/sexton/v1/stream_service.proto

import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from '../../sexton/v1/Stream.js';

/**
 * See ReleaseHold.
 */
export interface ReleaseHoldResponse {
  'stream'?: (_sexton_v1_Stream | null);
}

/**
 * See ReleaseHold.
 */
export interface ReleaseHoldResponse__Output {
  'stream': (_sexton_v1_Stream__Output | null);
}
