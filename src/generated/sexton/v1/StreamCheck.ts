// Original file: proto/sexton/v1/check.proto

import type { CheckScope as _sexton_v1_CheckScope, CheckScope__Output as _sexton_v1_CheckScope__Output } from '../../sexton/v1/CheckScope.js';
import type { CheckFinding as _sexton_v1_CheckFinding, CheckFinding__Output as _sexton_v1_CheckFinding__Output } from '../../sexton/v1/CheckFinding.js';
import type { StoredAmount as _sexton_v1_StoredAmount, StoredAmount__Output as _sexton_v1_StoredAmount__Output } from '../../sexton/v1/StoredAmount.js';
import type { CheckLeftOut as _sexton_v1_CheckLeftOut, CheckLeftOut__Output as _sexton_v1_CheckLeftOut__Output } from '../../sexton/v1/CheckLeftOut.js';
import type { StreamState as _sexton_v1_StreamState, StreamState__Output as _sexton_v1_StreamState__Output } from '../../sexton/v1/StreamState.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The result for one stream.
 */
export interface StreamCheck {
  'tenant'?: (string);
  'name'?: (string);
  'incarnation'?: (number | string | Long);
  'prefix'?: (string);
  'scope'?: (_sexton_v1_CheckScope);
  /**
   * At most one of each kind, damage first.
   */
  'findings'?: (_sexton_v1_CheckFinding)[];
  /**
   * Absent: the listing failed, or was not requested.
   */
  'stored'?: (_sexton_v1_StoredAmount | null);
  'leftOut'?: (_sexton_v1_CheckLeftOut | null);
  /**
   * False: the findings are true, but there may be more.
   */
  'complete'?: (boolean);
  /**
   * The first three.
   */
  'incompleteReasons'?: (string)[];
  'manifestsRead'?: (number | string | Long);
  /**
   * When the check began.
   */
  'state'?: (_sexton_v1_StreamState);
  /**
   * Opaque: the present damage, for AcknowledgeDamage. At most 10,000.
   */
  'damageIds'?: (string)[];
}

/**
 * The result for one stream.
 */
export interface StreamCheck__Output {
  'tenant': (string);
  'name': (string);
  'incarnation': (number);
  'prefix': (string);
  'scope': (_sexton_v1_CheckScope__Output);
  /**
   * At most one of each kind, damage first.
   */
  'findings': (_sexton_v1_CheckFinding__Output)[];
  /**
   * Absent: the listing failed, or was not requested.
   */
  'stored': (_sexton_v1_StoredAmount__Output | null);
  'leftOut': (_sexton_v1_CheckLeftOut__Output | null);
  /**
   * False: the findings are true, but there may be more.
   */
  'complete': (boolean);
  /**
   * The first three.
   */
  'incompleteReasons': (string)[];
  'manifestsRead': (number);
  /**
   * When the check began.
   */
  'state': (_sexton_v1_StreamState__Output);
  /**
   * Opaque: the present damage, for AcknowledgeDamage. At most 10,000.
   */
  'damageIds': (string)[];
}
