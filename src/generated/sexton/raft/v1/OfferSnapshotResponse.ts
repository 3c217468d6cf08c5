// Original file: proto/sexton/raft/v1/raft_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * See OfferSnapshot.
 */
export interface OfferSnapshotResponse {
  /**
   * The receiver's current term.
   */
  'term'?: (number | string | Long);
  /**
   * False if the receiver does not need the snapshot. `match_index` then has the same meaning as in
   * InstallSnapshotResponse.
   */
  'wanted'?: (boolean);
  'matchIndex'?: (number | string | Long);
  /**
   * How many chunks of this snapshot the receiver has already stored, counted from the first one.
   */
  'heldChunks'?: (number | string | Long);
  /**
   * CRC-32C of the data of these chunks, in order. If the sender's chunks have another checksum, it starts
   * again with the first chunk.
   */
  'heldChecksum'?: (number);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion'?: (number);
}

/**
 * See OfferSnapshot.
 */
export interface OfferSnapshotResponse__Output {
  /**
   * The receiver's current term.
   */
  'term': (number);
  /**
   * False if the receiver does not need the snapshot. `match_index` then has the same meaning as in
   * InstallSnapshotResponse.
   */
  'wanted': (boolean);
  'matchIndex': (number);
  /**
   * How many chunks of this snapshot the receiver has already stored, counted from the first one.
   */
  'heldChunks': (number);
  /**
   * CRC-32C of the data of these chunks, in order. If the sender's chunks have another checksum, it starts
   * again with the first chunk.
   */
  'heldChecksum': (number);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion': (number);
}
