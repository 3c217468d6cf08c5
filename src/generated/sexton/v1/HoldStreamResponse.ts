// Original file: proto/sexton/v1/stream_service.proto

import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from '../../sexton/v1/Stream.js';

/**
 * See HoldStream.
 */
export interface HoldStreamResponse {
  /**
   * If several lives are held: the current one, or else the newest. ListStreams shows all.
   */
  'stream'?: (_sexton_v1_Stream | null);
  /**
   * True for a request without `incarnation`, unless the node runs version 0.3.0. Such a node holds
   * only the current life: list the others, and hold each by its incarnation.
   */
  'allIncarnations'?: (boolean);
}

/**
 * See HoldStream.
 */
export interface HoldStreamResponse__Output {
  /**
   * If several lives are held: the current one, or else the newest. ListStreams shows all.
   */
  'stream': (_sexton_v1_Stream__Output | null);
  /**
   * True for a request without `incarnation`, unless the node runs version 0.3.0. Such a node holds
   * only the current life: list the others, and hold each by its incarnation.
   */
  'allIncarnations': (boolean);
}
