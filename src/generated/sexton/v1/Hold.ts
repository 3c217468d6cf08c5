// Original file: proto/sexton/v1/guards.proto

import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';

/**
 * Keeps a stream and its data until an admin releases it. See StreamService.HoldStream.
 */
export interface Hold {
  /**
   * Why the stream is held, for people.
   */
  'reason'?: (string);
  /**
   * The principal that placed the hold. Empty: access control was off.
   */
  'heldBy'?: (string);
  'holdTime'?: (_google_protobuf_Timestamp | null);
}

/**
 * Keeps a stream and its data until an admin releases it. See StreamService.HoldStream.
 */
export interface Hold__Output {
  /**
   * Why the stream is held, for people.
   */
  'reason': (string);
  /**
   * The principal that placed the hold. Empty: access control was off.
   */
  'heldBy': (string);
  'holdTime': (_google_protobuf_Timestamp__Output | null);
}
