// Original file: proto/sexton/v1/cluster_service.proto

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp.js';
import type { StoreLoad as _sexton_v1_StoreLoad, StoreLoad__Output as _sexton_v1_StoreLoad__Output } from '../../sexton/v1/StoreLoad.js';

/**
 * The object store, as the leader's last probe found it.
 */
export interface ObjectStoreStatus {
  /**
   * For people, without credentials: `s3://bucket at https://host`, or `local:/path`.
   */
  'description'?: (string);
  /**
   * False: nothing is purged; see `problem`.
   */
  'ready'?: (boolean);
  /**
   * Empty when ready.
   */
  'problem'?: (string);
  /**
   * The bucket keeps old versions and delete markers, which a purge has to remove too.
   */
  'versioned'?: (boolean);
  /**
   * The store refuses a signed request that has expired. Sexton allows the reuse of a prefix only
   * if the store does this, or if a delete can name exactly the object (`conditional_delete`) or
   * version (`versioned`) that was listed.
   */
  'enforcesExpiry'?: (boolean);
  /**
   * The store honours `If-Match` on a delete.
   */
  'conditionalDelete'?: (boolean);
  /**
   * The maximum number of objects in one delete request.
   */
  'deleteBatchLimit'?: (number);
  /**
   * The store's clock, from its `Date` header, minus the cluster's time. Absent: the store has no
   * clock of its own, or was not asked yet.
   */
  'clockOffset'?: (_google_protobuf_Duration | null);
  /**
   * Absent: the store was not probed yet, and all fields above are unknown.
   */
  'probeTime'?: (_google_protobuf_Timestamp | null);
  /**
   * The maximum error of `clock_offset`: half of the round trip, plus half a second because the
   * header contains whole seconds only.
   */
  'clockOffsetError'?: (_google_protobuf_Duration | null);
  /**
   * The requests that purging sends to the store, and their limits.
   */
  'load'?: (_sexton_v1_StoreLoad | null);
  /**
   * What the probe could not check, or what a purge cannot reach in this store. One English
   * sentence each.
   */
  'limits'?: (string)[];
}

/**
 * The object store, as the leader's last probe found it.
 */
export interface ObjectStoreStatus__Output {
  /**
   * For people, without credentials: `s3://bucket at https://host`, or `local:/path`.
   */
  'description': (string);
  /**
   * False: nothing is purged; see `problem`.
   */
  'ready': (boolean);
  /**
   * Empty when ready.
   */
  'problem': (string);
  /**
   * The bucket keeps old versions and delete markers, which a purge has to remove too.
   */
  'versioned': (boolean);
  /**
   * The store refuses a signed request that has expired. Sexton allows the reuse of a prefix only
   * if the store does this, or if a delete can name exactly the object (`conditional_delete`) or
   * version (`versioned`) that was listed.
   */
  'enforcesExpiry': (boolean);
  /**
   * The store honours `If-Match` on a delete.
   */
  'conditionalDelete': (boolean);
  /**
   * The maximum number of objects in one delete request.
   */
  'deleteBatchLimit': (number);
  /**
   * The store's clock, from its `Date` header, minus the cluster's time. Absent: the store has no
   * clock of its own, or was not asked yet.
   */
  'clockOffset': (_google_protobuf_Duration__Output | null);
  /**
   * Absent: the store was not probed yet, and all fields above are unknown.
   */
  'probeTime': (_google_protobuf_Timestamp__Output | null);
  /**
   * The maximum error of `clock_offset`: half of the round trip, plus half a second because the
   * header contains whole seconds only.
   */
  'clockOffsetError': (_google_protobuf_Duration__Output | null);
  /**
   * The requests that purging sends to the store, and their limits.
   */
  'load': (_sexton_v1_StoreLoad__Output | null);
  /**
   * What the probe could not check, or what a purge cannot reach in this store. One English
   * sentence each.
   */
  'limits': (string)[];
}
