// Original file: proto/sexton/v1/stream_service.proto

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { Long } from '@grpc/proto-loader';

/**
 * See DeleteStream.
 */
export interface DeleteStreamRequest {
  'tenant'?: (string);
  /**
   * Required.
   */
  'name'?: (string);
  /**
   * 0: the current life. Otherwise the call never deletes any other life. A program that acts on
   * something it read earlier should set this.
   */
  'incarnation'?: (number | string | Long);
  /**
   * How long the stream can be undeleted. Absent: the policy's default, or else the node's (24 h
   * unless configured). Allowed: 0 to 10 years. With 0 the drain begins immediately. A period below
   * the policy's minimum is raised to the minimum.
   */
  'gracePeriod'?: (_google_protobuf_Duration | null);
  /**
   * Empty, or the `Stream.etag` that the caller read last.
   */
  'etag'?: (string);
  'requestId'?: (string);
  /**
   * If the stream never existed or is forgotten, succeed without a change. The answer then has no
   * stream.
   */
  'allowMissing'?: (boolean);
  'validateOnly'?: (boolean);
}

/**
 * See DeleteStream.
 */
export interface DeleteStreamRequest__Output {
  'tenant': (string);
  /**
   * Required.
   */
  'name': (string);
  /**
   * 0: the current life. Otherwise the call never deletes any other life. A program that acts on
   * something it read earlier should set this.
   */
  'incarnation': (number);
  /**
   * How long the stream can be undeleted. Absent: the policy's default, or else the node's (24 h
   * unless configured). Allowed: 0 to 10 years. With 0 the drain begins immediately. A period below
   * the policy's minimum is raised to the minimum.
   */
  'gracePeriod': (_google_protobuf_Duration__Output | null);
  /**
   * Empty, or the `Stream.etag` that the caller read last.
   */
  'etag': (string);
  'requestId': (string);
  /**
   * If the stream never existed or is forgotten, succeed without a change. The answer then has no
   * stream.
   */
  'allowMissing': (boolean);
  'validateOnly': (boolean);
}
