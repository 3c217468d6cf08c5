// Original file: proto/sexton/raft/v1/raft_service.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Describes the snapshot that follows.
 */
export interface SnapshotHeader {
  'clusterId'?: (string);
  'from'?: (number);
  'to'?: (number);
  /**
   * The sender's current term.
   */
  'term'?: (number | string | Long);
  /**
   * Index and term of the last entry that the state contains.
   */
  'snapshotIndex'?: (number | string | Long);
  'snapshotTerm'?: (number | string | Long);
  /**
   * The members at `snapshot_index`, encoded like the data of a CONFIGURATION entry.
   */
  'configuration'?: (Buffer | Uint8Array | string);
  /**
   * The log's chained checksum at `snapshot_index`. The receiver continues its chain from it (S1).
   */
  'chainChecksum'?: (number);
  /**
   * Only for progress displays. The exact size is unknown, because the state is read while it is sent.
   */
  'approximateBytes'?: (number | string | Long);
  /**
   * The stream continues after this many chunks, which the receiver has reported as stored. 0 means that
   * it starts with the first chunk, and the receiver deletes those that it has stored.
   */
  'resumeAfter'?: (number | string | Long);
  /**
   * CRC-32C of the data of these chunks, in order. The checksum in SnapshotEnd continues from it.
   */
  'resumeChecksum'?: (number);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion'?: (number);
}

/**
 * Describes the snapshot that follows.
 */
export interface SnapshotHeader__Output {
  'clusterId': (string);
  'from': (number);
  'to': (number);
  /**
   * The sender's current term.
   */
  'term': (number);
  /**
   * Index and term of the last entry that the state contains.
   */
  'snapshotIndex': (number);
  'snapshotTerm': (number);
  /**
   * The members at `snapshot_index`, encoded like the data of a CONFIGURATION entry.
   */
  'configuration': (Buffer);
  /**
   * The log's chained checksum at `snapshot_index`. The receiver continues its chain from it (S1).
   */
  'chainChecksum': (number);
  /**
   * Only for progress displays. The exact size is unknown, because the state is read while it is sent.
   */
  'approximateBytes': (number);
  /**
   * The stream continues after this many chunks, which the receiver has reported as stored. 0 means that
   * it starts with the first chunk, and the receiver deletes those that it has stored.
   */
  'resumeAfter': (number);
  /**
   * CRC-32C of the data of these chunks, in order. The checksum in SnapshotEnd continues from it.
   */
  'resumeChecksum': (number);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion': (number);
}
