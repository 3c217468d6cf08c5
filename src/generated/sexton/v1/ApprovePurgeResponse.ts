// Original file: proto/sexton/v1/storage_service.proto

import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from '../../sexton/v1/Stream.js';

/**
 * See ApprovePurge.
 */
export interface ApprovePurgeResponse {
  'stream'?: (_sexton_v1_Stream | null);
}

/**
 * See ApprovePurge.
 */
export interface ApprovePurgeResponse__Output {
  'stream': (_sexton_v1_Stream__Output | null);
}
