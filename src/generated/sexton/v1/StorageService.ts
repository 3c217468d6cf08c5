// Original file: proto/sexton/v1/storage_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AcknowledgeDamageRequest as _sexton_v1_AcknowledgeDamageRequest, AcknowledgeDamageRequest__Output as _sexton_v1_AcknowledgeDamageRequest__Output } from '../../sexton/v1/AcknowledgeDamageRequest.js';
import type { AcknowledgeDamageResponse as _sexton_v1_AcknowledgeDamageResponse, AcknowledgeDamageResponse__Output as _sexton_v1_AcknowledgeDamageResponse__Output } from '../../sexton/v1/AcknowledgeDamageResponse.js';
import type { AdoptStreamRequest as _sexton_v1_AdoptStreamRequest, AdoptStreamRequest__Output as _sexton_v1_AdoptStreamRequest__Output } from '../../sexton/v1/AdoptStreamRequest.js';
import type { AdoptStreamResponse as _sexton_v1_AdoptStreamResponse, AdoptStreamResponse__Output as _sexton_v1_AdoptStreamResponse__Output } from '../../sexton/v1/AdoptStreamResponse.js';
import type { AmendReceiptRequest as _sexton_v1_AmendReceiptRequest, AmendReceiptRequest__Output as _sexton_v1_AmendReceiptRequest__Output } from '../../sexton/v1/AmendReceiptRequest.js';
import type { AmendReceiptResponse as _sexton_v1_AmendReceiptResponse, AmendReceiptResponse__Output as _sexton_v1_AmendReceiptResponse__Output } from '../../sexton/v1/AmendReceiptResponse.js';
import type { ApprovePurgeRequest as _sexton_v1_ApprovePurgeRequest, ApprovePurgeRequest__Output as _sexton_v1_ApprovePurgeRequest__Output } from '../../sexton/v1/ApprovePurgeRequest.js';
import type { ApprovePurgeResponse as _sexton_v1_ApprovePurgeResponse, ApprovePurgeResponse__Output as _sexton_v1_ApprovePurgeResponse__Output } from '../../sexton/v1/ApprovePurgeResponse.js';
import type { AuditStorageRequest as _sexton_v1_AuditStorageRequest, AuditStorageRequest__Output as _sexton_v1_AuditStorageRequest__Output } from '../../sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse as _sexton_v1_AuditStorageResponse, AuditStorageResponse__Output as _sexton_v1_AuditStorageResponse__Output } from '../../sexton/v1/AuditStorageResponse.js';
import type { CheckStreamsRequest as _sexton_v1_CheckStreamsRequest, CheckStreamsRequest__Output as _sexton_v1_CheckStreamsRequest__Output } from '../../sexton/v1/CheckStreamsRequest.js';
import type { CheckStreamsResponse as _sexton_v1_CheckStreamsResponse, CheckStreamsResponse__Output as _sexton_v1_CheckStreamsResponse__Output } from '../../sexton/v1/CheckStreamsResponse.js';
import type { GetPolicyRequest as _sexton_v1_GetPolicyRequest, GetPolicyRequest__Output as _sexton_v1_GetPolicyRequest__Output } from '../../sexton/v1/GetPolicyRequest.js';
import type { GetPolicyResponse as _sexton_v1_GetPolicyResponse, GetPolicyResponse__Output as _sexton_v1_GetPolicyResponse__Output } from '../../sexton/v1/GetPolicyResponse.js';
import type { ListPurgesRequest as _sexton_v1_ListPurgesRequest, ListPurgesRequest__Output as _sexton_v1_ListPurgesRequest__Output } from '../../sexton/v1/ListPurgesRequest.js';
import type { ListPurgesResponse as _sexton_v1_ListPurgesResponse, ListPurgesResponse__Output as _sexton_v1_ListPurgesResponse__Output } from '../../sexton/v1/ListPurgesResponse.js';
import type { ListReceiptsRequest as _sexton_v1_ListReceiptsRequest, ListReceiptsRequest__Output as _sexton_v1_ListReceiptsRequest__Output } from '../../sexton/v1/ListReceiptsRequest.js';
import type { ListReceiptsResponse as _sexton_v1_ListReceiptsResponse, ListReceiptsResponse__Output as _sexton_v1_ListReceiptsResponse__Output } from '../../sexton/v1/ListReceiptsResponse.js';
import type { ListUsageRequest as _sexton_v1_ListUsageRequest, ListUsageRequest__Output as _sexton_v1_ListUsageRequest__Output } from '../../sexton/v1/ListUsageRequest.js';
import type { ListUsageResponse as _sexton_v1_ListUsageResponse, ListUsageResponse__Output as _sexton_v1_ListUsageResponse__Output } from '../../sexton/v1/ListUsageResponse.js';
import type { PausePurgesRequest as _sexton_v1_PausePurgesRequest, PausePurgesRequest__Output as _sexton_v1_PausePurgesRequest__Output } from '../../sexton/v1/PausePurgesRequest.js';
import type { PausePurgesResponse as _sexton_v1_PausePurgesResponse, PausePurgesResponse__Output as _sexton_v1_PausePurgesResponse__Output } from '../../sexton/v1/PausePurgesResponse.js';
import type { RepairStreamRequest as _sexton_v1_RepairStreamRequest, RepairStreamRequest__Output as _sexton_v1_RepairStreamRequest__Output } from '../../sexton/v1/RepairStreamRequest.js';
import type { RepairStreamResponse as _sexton_v1_RepairStreamResponse, RepairStreamResponse__Output as _sexton_v1_RepairStreamResponse__Output } from '../../sexton/v1/RepairStreamResponse.js';
import type { ResumePurgesRequest as _sexton_v1_ResumePurgesRequest, ResumePurgesRequest__Output as _sexton_v1_ResumePurgesRequest__Output } from '../../sexton/v1/ResumePurgesRequest.js';
import type { ResumePurgesResponse as _sexton_v1_ResumePurgesResponse, ResumePurgesResponse__Output as _sexton_v1_ResumePurgesResponse__Output } from '../../sexton/v1/ResumePurgesResponse.js';
import type { RetryPurgeRequest as _sexton_v1_RetryPurgeRequest, RetryPurgeRequest__Output as _sexton_v1_RetryPurgeRequest__Output } from '../../sexton/v1/RetryPurgeRequest.js';
import type { RetryPurgeResponse as _sexton_v1_RetryPurgeResponse, RetryPurgeResponse__Output as _sexton_v1_RetryPurgeResponse__Output } from '../../sexton/v1/RetryPurgeResponse.js';
import type { SetPolicyRequest as _sexton_v1_SetPolicyRequest, SetPolicyRequest__Output as _sexton_v1_SetPolicyRequest__Output } from '../../sexton/v1/SetPolicyRequest.js';
import type { SetPolicyResponse as _sexton_v1_SetPolicyResponse, SetPolicyResponse__Output as _sexton_v1_SetPolicyResponse__Output } from '../../sexton/v1/SetPolicyResponse.js';
import type { StartScanRequest as _sexton_v1_StartScanRequest, StartScanRequest__Output as _sexton_v1_StartScanRequest__Output } from '../../sexton/v1/StartScanRequest.js';
import type { StartScanResponse as _sexton_v1_StartScanResponse, StartScanResponse__Output as _sexton_v1_StartScanResponse__Output } from '../../sexton/v1/StartScanResponse.js';

/**
 * The object store: purges in progress, data in the bucket that the catalog does not account for,
 * and the size and health of live streams.
 * Any node accepts any call; the leader answers, except where a method says otherwise.
 * StreamService describes the errors common to all calls, and `request_id`. Where a request names a
 * stream, `incarnation` 0 means the only life that fits (see StreamService), and these errors are
 * possible:
 * NOT_FOUND            STREAM_NOT_FOUND
 * FAILED_PRECONDITION  INCARNATION_MISMATCH
 */
export interface StorageServiceClient extends grpc.Client {
  /**
   * Records damage that a check has found as known. Checks and scans then report it as a notice,
   * until it grows. It writes one small object below `.sexton/`. Repeating it is harmless.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage, or the write failed
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of repairs
   */
  AcknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  AcknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  AcknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  AcknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Records damage that a check has found as known. Checks and scans then report it as a notice,
   * until it grows. It writes one small object below `.sexton/`. Repeating it is harmless.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage, or the write failed
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of repairs
   */
  acknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  acknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  acknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  acknowledgeDamage(argument: _sexton_v1_AcknowledgeDamageRequest, callback: grpc.requestCallback<_sexton_v1_AcknowledgeDamageResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Adds a prefix that exists in the bucket to the catalog, either as a live stream or as a deleted
   * one that will be purged. Without `execute` it only reports what it would do. In doubt it
   * refuses: the node that receives the call lists the prefix again, by the rules of AuditStorage.
   * Even with `force`, it refuses to adopt as deleted a prefix in a dot folder, a prefix that
   * contains a dot folder of another program, and a prefix inside a complete stream.
   * ALREADY_EXISTS       STREAM_EXISTS
   * FAILED_PRECONDITION  PREFIX_OVERLAP
   * FAILED_PRECONDITION  PURGE_PENDING
   * FAILED_PRECONDITION  STORAGE_NOT_READY
   * FAILED_PRECONDITION  PREFIX_TOO_YOUNG    as deleted: the prefix has data younger than
   * `minimum_age`; see `AuditFinding.too_young`
   * FAILED_PRECONDITION  PREFIX_NOT_RESIDUE  as deleted: the prefix looks like a live stream, or
   * contains no known data; see `force`. As a live stream:
   * Parseable itself is deleting it (`.tombstones/`)
   * NOT_FOUND            PREFIX_EMPTY        there is no object under the prefix
   */
  AdoptStream(argument: _sexton_v1_AdoptStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  AdoptStream(argument: _sexton_v1_AdoptStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  AdoptStream(argument: _sexton_v1_AdoptStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  AdoptStream(argument: _sexton_v1_AdoptStreamRequest, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Adds a prefix that exists in the bucket to the catalog, either as a live stream or as a deleted
   * one that will be purged. Without `execute` it only reports what it would do. In doubt it
   * refuses: the node that receives the call lists the prefix again, by the rules of AuditStorage.
   * Even with `force`, it refuses to adopt as deleted a prefix in a dot folder, a prefix that
   * contains a dot folder of another program, and a prefix inside a complete stream.
   * ALREADY_EXISTS       STREAM_EXISTS
   * FAILED_PRECONDITION  PREFIX_OVERLAP
   * FAILED_PRECONDITION  PURGE_PENDING
   * FAILED_PRECONDITION  STORAGE_NOT_READY
   * FAILED_PRECONDITION  PREFIX_TOO_YOUNG    as deleted: the prefix has data younger than
   * `minimum_age`; see `AuditFinding.too_young`
   * FAILED_PRECONDITION  PREFIX_NOT_RESIDUE  as deleted: the prefix looks like a live stream, or
   * contains no known data; see `force`. As a live stream:
   * Parseable itself is deleting it (`.tombstones/`)
   * NOT_FOUND            PREFIX_EMPTY        there is no object under the prefix
   */
  adoptStream(argument: _sexton_v1_AdoptStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  adoptStream(argument: _sexton_v1_AdoptStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  adoptStream(argument: _sexton_v1_AdoptStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  adoptStream(argument: _sexton_v1_AdoptStreamRequest, callback: grpc.requestCallback<_sexton_v1_AdoptStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Adds to the receipt of a purge what only the nodes of the log system show. The Parseable helper
   * calls it. The stream must be PURGING or PURGED. Nothing is ever taken from a receipt, so a
   * repetition changes nothing.
   * FAILED_PRECONDITION  STREAM_NOT_DELETED
   * FAILED_PRECONDITION  PURGE_PENDING        the stream is in its grace period
   * FAILED_PRECONDITION  PURGE_STARTED        with `deleted_by_node`: the stream is PURGED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  AmendReceipt(argument: _sexton_v1_AmendReceiptRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  AmendReceipt(argument: _sexton_v1_AmendReceiptRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  AmendReceipt(argument: _sexton_v1_AmendReceiptRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  AmendReceipt(argument: _sexton_v1_AmendReceiptRequest, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Adds to the receipt of a purge what only the nodes of the log system show. The Parseable helper
   * calls it. The stream must be PURGING or PURGED. Nothing is ever taken from a receipt, so a
   * repetition changes nothing.
   * FAILED_PRECONDITION  STREAM_NOT_DELETED
   * FAILED_PRECONDITION  PURGE_PENDING        the stream is in its grace period
   * FAILED_PRECONDITION  PURGE_STARTED        with `deleted_by_node`: the stream is PURGED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  amendReceipt(argument: _sexton_v1_AmendReceiptRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  amendReceipt(argument: _sexton_v1_AmendReceiptRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  amendReceipt(argument: _sexton_v1_AmendReceiptRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  amendReceipt(argument: _sexton_v1_AmendReceiptRequest, callback: grpc.requestCallback<_sexton_v1_AmendReceiptResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Exempts the purge of one DELETED stream from the policy's budget. Only for admins. The approval
   * applies to the current deletion only, and does not shorten its grace period. For a stream past
   * the point of no return, the call succeeds and changes nothing.
   * PERMISSION_DENIED    PERMISSION_DENIED    the caller itself deleted the stream
   * FAILED_PRECONDITION  STREAM_NOT_DELETED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   * ABORTED              ETAG_MISMATCH
   */
  ApprovePurge(argument: _sexton_v1_ApprovePurgeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  ApprovePurge(argument: _sexton_v1_ApprovePurgeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  ApprovePurge(argument: _sexton_v1_ApprovePurgeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  ApprovePurge(argument: _sexton_v1_ApprovePurgeRequest, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Exempts the purge of one DELETED stream from the policy's budget. Only for admins. The approval
   * applies to the current deletion only, and does not shorten its grace period. For a stream past
   * the point of no return, the call succeeds and changes nothing.
   * PERMISSION_DENIED    PERMISSION_DENIED    the caller itself deleted the stream
   * FAILED_PRECONDITION  STREAM_NOT_DELETED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   * ABORTED              ETAG_MISMATCH
   */
  approvePurge(argument: _sexton_v1_ApprovePurgeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  approvePurge(argument: _sexton_v1_ApprovePurgeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  approvePurge(argument: _sexton_v1_ApprovePurgeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  approvePurge(argument: _sexton_v1_ApprovePurgeRequest, callback: grpc.requestCallback<_sexton_v1_ApprovePurgeResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Compares the bucket with the catalog and reports objects that belong to no stream. Changes
   * nothing. The response has one header, then findings and progress, then one summary. If the
   * summary is missing or has `complete` false, the absence of a finding proves nothing. The node
   * that receives the call does the work and reads the catalog linearizably. An audit therefore
   * continues through a change of leader and does not load the leader.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  the store cannot be read, or its marker names another
   * cluster
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of audits
   */
  AuditStorage(argument: _sexton_v1_AuditStorageRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_AuditStorageResponse__Output>;
  AuditStorage(argument: _sexton_v1_AuditStorageRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_AuditStorageResponse__Output>;
  /**
   * Compares the bucket with the catalog and reports objects that belong to no stream. Changes
   * nothing. The response has one header, then findings and progress, then one summary. If the
   * summary is missing or has `complete` false, the absence of a finding proves nothing. The node
   * that receives the call does the work and reads the catalog linearizably. An audit therefore
   * continues through a change of leader and does not load the leader.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  the store cannot be read, or its marker names another
   * cluster
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of audits
   */
  auditStorage(argument: _sexton_v1_AuditStorageRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_AuditStorageResponse__Output>;
  auditStorage(argument: _sexton_v1_AuditStorageRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_AuditStorageResponse__Output>;
  
  /**
   * Compares the snapshots and manifests of live streams with the bucket. Changes nothing. The
   * response has one header, then results and progress, then one summary. If the summary is missing
   * or has `complete` false, the absence of a finding proves nothing. The node that receives the
   * call does the work. It asks the leader what the last scan saw.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of checks
   */
  CheckStreams(argument: _sexton_v1_CheckStreamsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_CheckStreamsResponse__Output>;
  CheckStreams(argument: _sexton_v1_CheckStreamsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_CheckStreamsResponse__Output>;
  /**
   * Compares the snapshots and manifests of live streams with the bucket. Changes nothing. The
   * response has one header, then results and progress, then one summary. If the summary is missing
   * or has `complete` false, the absence of a finding proves nothing. The node that receives the
   * call does the work. It asks the leader what the last scan saw.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of checks
   */
  checkStreams(argument: _sexton_v1_CheckStreamsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_CheckStreamsResponse__Output>;
  checkStreams(argument: _sexton_v1_CheckStreamsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_CheckStreamsResponse__Output>;
  
  /**
   * Returns the cluster's policy, and what the guards hold back at the moment. The node that receives
   * the call answers.
   */
  GetPolicy(argument: _sexton_v1_GetPolicyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  GetPolicy(argument: _sexton_v1_GetPolicyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  GetPolicy(argument: _sexton_v1_GetPolicyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  GetPolicy(argument: _sexton_v1_GetPolicyRequest, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Returns the cluster's policy, and what the guards hold back at the moment. The node that receives
   * the call answers.
   */
  getPolicy(argument: _sexton_v1_GetPolicyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  getPolicy(argument: _sexton_v1_GetPolicyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  getPolicy(argument: _sexton_v1_GetPolicyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  getPolicy(argument: _sexton_v1_GetPolicyRequest, callback: grpc.requestCallback<_sexton_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists streams that are DELETED or PURGING, in pages. The purge that has been due the longest
   * comes first.
   */
  ListPurges(argument: _sexton_v1_ListPurgesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  ListPurges(argument: _sexton_v1_ListPurgesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  ListPurges(argument: _sexton_v1_ListPurgesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  ListPurges(argument: _sexton_v1_ListPurgesRequest, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Lists streams that are DELETED or PURGING, in pages. The purge that has been due the longest
   * comes first.
   */
  listPurges(argument: _sexton_v1_ListPurgesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  listPurges(argument: _sexton_v1_ListPurgesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  listPurges(argument: _sexton_v1_ListPurgesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  listPurges(argument: _sexton_v1_ListPurgesRequest, callback: grpc.requestCallback<_sexton_v1_ListPurgesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the receipts of finished purges in pages, newest first. The cluster keeps them for
   * `Policy.receipt_retention`, and at most the latest 1,000,000. The node that receives the call
   * answers.
   */
  ListReceipts(argument: _sexton_v1_ListReceiptsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  ListReceipts(argument: _sexton_v1_ListReceiptsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  ListReceipts(argument: _sexton_v1_ListReceiptsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  ListReceipts(argument: _sexton_v1_ListReceiptsRequest, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the receipts of finished purges in pages, newest first. The cluster keeps them for
   * `Policy.receipt_retention`, and at most the latest 1,000,000. The node that receives the call
   * answers.
   */
  listReceipts(argument: _sexton_v1_ListReceiptsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  listReceipts(argument: _sexton_v1_ListReceiptsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  listReceipts(argument: _sexton_v1_ListReceiptsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  listReceipts(argument: _sexton_v1_ListReceiptsRequest, callback: grpc.requestCallback<_sexton_v1_ListReceiptsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the storage use of streams in pages, from the leader's last scan. It sends no request to
   * the store. Before the first scan it succeeds, and only `scans` is set.
   */
  ListUsage(argument: _sexton_v1_ListUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  ListUsage(argument: _sexton_v1_ListUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  ListUsage(argument: _sexton_v1_ListUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  ListUsage(argument: _sexton_v1_ListUsageRequest, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the storage use of streams in pages, from the leader's last scan. It sends no request to
   * the store. Before the first scan it succeeds, and only `scans` is set.
   */
  listUsage(argument: _sexton_v1_ListUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  listUsage(argument: _sexton_v1_ListUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  listUsage(argument: _sexton_v1_ListUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  listUsage(argument: _sexton_v1_ListUsageRequest, callback: grpc.requestCallback<_sexton_v1_ListUsageResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Pauses purging until it is resumed, for one stream or for the whole cluster. A pause survives
   * failovers. The call returns when the pause is committed: no further delete request is sent
   * after that, but one already in flight may still take effect. An ACTIVE stream cannot be paused.
   * FAILED_PRECONDITION STREAM_NOT_DELETED
   */
  PausePurges(argument: _sexton_v1_PausePurgesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  PausePurges(argument: _sexton_v1_PausePurgesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  PausePurges(argument: _sexton_v1_PausePurgesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  PausePurges(argument: _sexton_v1_PausePurgesRequest, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Pauses purging until it is resumed, for one stream or for the whole cluster. A pause survives
   * failovers. The call returns when the pause is committed: no further delete request is sent
   * after that, but one already in flight may still take effect. An ACTIVE stream cannot be paused.
   * FAILED_PRECONDITION STREAM_NOT_DELETED
   */
  pausePurges(argument: _sexton_v1_PausePurgesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  pausePurges(argument: _sexton_v1_PausePurgesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  pausePurges(argument: _sexton_v1_PausePurgesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  pausePurges(argument: _sexton_v1_PausePurgesRequest, callback: grpc.requestCallback<_sexton_v1_PausePurgesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Heals dangling entries of a live stream. For each affected day it writes one small object, which
   * makes the writer's next retention run remove the entries. It deletes nothing and rewrites no
   * file. Without `execute` it only reports what it would do. Repeating it is harmless. The node
   * that receives the call checks the stream again, and writes.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of repairs
   */
  RepairStream(argument: _sexton_v1_RepairStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  RepairStream(argument: _sexton_v1_RepairStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  RepairStream(argument: _sexton_v1_RepairStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  RepairStream(argument: _sexton_v1_RepairStreamRequest, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Heals dangling entries of a live stream. For each affected day it writes one small object, which
   * makes the writer's next retention run remove the entries. It deletes nothing and rewrites no
   * file. Without `execute` it only reports what it would do. Repeating it is harmless. The node
   * that receives the call checks the stream again, and writes.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of repairs
   */
  repairStream(argument: _sexton_v1_RepairStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  repairStream(argument: _sexton_v1_RepairStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  repairStream(argument: _sexton_v1_RepairStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  repairStream(argument: _sexton_v1_RepairStreamRequest, callback: grpc.requestCallback<_sexton_v1_RepairStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends a pause. Resuming the cluster does not resume streams that were paused individually. After
   * a restore from backup, purges wait for this call; while a policy is set, it then needs an admin.
   */
  ResumePurges(argument: _sexton_v1_ResumePurgesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  ResumePurges(argument: _sexton_v1_ResumePurgesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  ResumePurges(argument: _sexton_v1_ResumePurgesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  ResumePurges(argument: _sexton_v1_ResumePurgesRequest, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Ends a pause. Resuming the cluster does not resume streams that were paused individually. After
   * a restore from backup, purges wait for this call; while a policy is set, it then needs an admin.
   */
  resumePurges(argument: _sexton_v1_ResumePurgesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  resumePurges(argument: _sexton_v1_ResumePurgesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  resumePurges(argument: _sexton_v1_ResumePurgesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  resumePurges(argument: _sexton_v1_ResumePurgesRequest, callback: grpc.requestCallback<_sexton_v1_ResumePurgesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Retries a RETRYING or BLOCKED purge immediately. It shortens no grace period and skips no
   * barrier. A purge in any other phase stays as it is, and the call succeeds. See also
   * `discard_new_writes`.
   * FAILED_PRECONDITION  STREAM_NOT_DELETED  there is nothing to purge
   * FAILED_PRECONDITION  PURGE_PENDING       with `discard_new_writes`: the purge has not begun, or has
   * ended
   * FAILED_PRECONDITION  STREAM_HELD         with `discard_new_writes`
   */
  RetryPurge(argument: _sexton_v1_RetryPurgeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  RetryPurge(argument: _sexton_v1_RetryPurgeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  RetryPurge(argument: _sexton_v1_RetryPurgeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  RetryPurge(argument: _sexton_v1_RetryPurgeRequest, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Retries a RETRYING or BLOCKED purge immediately. It shortens no grace period and skips no
   * barrier. A purge in any other phase stays as it is, and the call succeeds. See also
   * `discard_new_writes`.
   * FAILED_PRECONDITION  STREAM_NOT_DELETED  there is nothing to purge
   * FAILED_PRECONDITION  PURGE_PENDING       with `discard_new_writes`: the purge has not begun, or has
   * ended
   * FAILED_PRECONDITION  STREAM_HELD         with `discard_new_writes`
   */
  retryPurge(argument: _sexton_v1_RetryPurgeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  retryPurge(argument: _sexton_v1_RetryPurgeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  retryPurge(argument: _sexton_v1_RetryPurgeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  retryPurge(argument: _sexton_v1_RetryPurgeRequest, callback: grpc.requestCallback<_sexton_v1_RetryPurgeResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Replaces or removes the whole policy. Only for admins without limits. It applies to later
   * deletes: grace periods that already run do not change, and purges that wait for approval
   * continue to wait.
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   * ABORTED              ETAG_MISMATCH
   */
  SetPolicy(argument: _sexton_v1_SetPolicyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  SetPolicy(argument: _sexton_v1_SetPolicyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  SetPolicy(argument: _sexton_v1_SetPolicyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  SetPolicy(argument: _sexton_v1_SetPolicyRequest, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Replaces or removes the whole policy. Only for admins without limits. It applies to later
   * deletes: grace periods that already run do not change, and purges that wait for approval
   * continue to wait.
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   * ABORTED              ETAG_MISMATCH
   */
  setPolicy(argument: _sexton_v1_SetPolicyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  setPolicy(argument: _sexton_v1_SetPolicyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  setPolicy(argument: _sexton_v1_SetPolicyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  setPolicy(argument: _sexton_v1_SetPolicyRequest, callback: grpc.requestCallback<_sexton_v1_SetPolicyResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes the leader scan the bucket now, or after the scan that runs, and returns at once. Follow
   * the scan with ListUsage. A change of leader may lose the request: repeat it if no scan runs. Only
   * for principals without limits.
   */
  StartScan(argument: _sexton_v1_StartScanRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  StartScan(argument: _sexton_v1_StartScanRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  StartScan(argument: _sexton_v1_StartScanRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  StartScan(argument: _sexton_v1_StartScanRequest, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Makes the leader scan the bucket now, or after the scan that runs, and returns at once. Follow
   * the scan with ListUsage. A change of leader may lose the request: repeat it if no scan runs. Only
   * for principals without limits.
   */
  startScan(argument: _sexton_v1_StartScanRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  startScan(argument: _sexton_v1_StartScanRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  startScan(argument: _sexton_v1_StartScanRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  startScan(argument: _sexton_v1_StartScanRequest, callback: grpc.requestCallback<_sexton_v1_StartScanResponse__Output>): grpc.ClientUnaryCall;
  
}

/**
 * The object store: purges in progress, data in the bucket that the catalog does not account for,
 * and the size and health of live streams.
 * Any node accepts any call; the leader answers, except where a method says otherwise.
 * StreamService describes the errors common to all calls, and `request_id`. Where a request names a
 * stream, `incarnation` 0 means the only life that fits (see StreamService), and these errors are
 * possible:
 * NOT_FOUND            STREAM_NOT_FOUND
 * FAILED_PRECONDITION  INCARNATION_MISMATCH
 */
export interface StorageServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Records damage that a check has found as known. Checks and scans then report it as a notice,
   * until it grows. It writes one small object below `.sexton/`. Repeating it is harmless.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage, or the write failed
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of repairs
   */
  AcknowledgeDamage: grpc.handleUnaryCall<_sexton_v1_AcknowledgeDamageRequest__Output, _sexton_v1_AcknowledgeDamageResponse>;
  
  /**
   * Adds a prefix that exists in the bucket to the catalog, either as a live stream or as a deleted
   * one that will be purged. Without `execute` it only reports what it would do. In doubt it
   * refuses: the node that receives the call lists the prefix again, by the rules of AuditStorage.
   * Even with `force`, it refuses to adopt as deleted a prefix in a dot folder, a prefix that
   * contains a dot folder of another program, and a prefix inside a complete stream.
   * ALREADY_EXISTS       STREAM_EXISTS
   * FAILED_PRECONDITION  PREFIX_OVERLAP
   * FAILED_PRECONDITION  PURGE_PENDING
   * FAILED_PRECONDITION  STORAGE_NOT_READY
   * FAILED_PRECONDITION  PREFIX_TOO_YOUNG    as deleted: the prefix has data younger than
   * `minimum_age`; see `AuditFinding.too_young`
   * FAILED_PRECONDITION  PREFIX_NOT_RESIDUE  as deleted: the prefix looks like a live stream, or
   * contains no known data; see `force`. As a live stream:
   * Parseable itself is deleting it (`.tombstones/`)
   * NOT_FOUND            PREFIX_EMPTY        there is no object under the prefix
   */
  AdoptStream: grpc.handleUnaryCall<_sexton_v1_AdoptStreamRequest__Output, _sexton_v1_AdoptStreamResponse>;
  
  /**
   * Adds to the receipt of a purge what only the nodes of the log system show. The Parseable helper
   * calls it. The stream must be PURGING or PURGED. Nothing is ever taken from a receipt, so a
   * repetition changes nothing.
   * FAILED_PRECONDITION  STREAM_NOT_DELETED
   * FAILED_PRECONDITION  PURGE_PENDING        the stream is in its grace period
   * FAILED_PRECONDITION  PURGE_STARTED        with `deleted_by_node`: the stream is PURGED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  AmendReceipt: grpc.handleUnaryCall<_sexton_v1_AmendReceiptRequest__Output, _sexton_v1_AmendReceiptResponse>;
  
  /**
   * Exempts the purge of one DELETED stream from the policy's budget. Only for admins. The approval
   * applies to the current deletion only, and does not shorten its grace period. For a stream past
   * the point of no return, the call succeeds and changes nothing.
   * PERMISSION_DENIED    PERMISSION_DENIED    the caller itself deleted the stream
   * FAILED_PRECONDITION  STREAM_NOT_DELETED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   * ABORTED              ETAG_MISMATCH
   */
  ApprovePurge: grpc.handleUnaryCall<_sexton_v1_ApprovePurgeRequest__Output, _sexton_v1_ApprovePurgeResponse>;
  
  /**
   * Compares the bucket with the catalog and reports objects that belong to no stream. Changes
   * nothing. The response has one header, then findings and progress, then one summary. If the
   * summary is missing or has `complete` false, the absence of a finding proves nothing. The node
   * that receives the call does the work and reads the catalog linearizably. An audit therefore
   * continues through a change of leader and does not load the leader.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  the store cannot be read, or its marker names another
   * cluster
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of audits
   */
  AuditStorage: grpc.handleServerStreamingCall<_sexton_v1_AuditStorageRequest__Output, _sexton_v1_AuditStorageResponse>;
  
  /**
   * Compares the snapshots and manifests of live streams with the bucket. Changes nothing. The
   * response has one header, then results and progress, then one summary. If the summary is missing
   * or has `complete` false, the absence of a finding proves nothing. The node that receives the
   * call does the work. It asks the leader what the last scan saw.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of checks
   */
  CheckStreams: grpc.handleServerStreamingCall<_sexton_v1_CheckStreamsRequest__Output, _sexton_v1_CheckStreamsResponse>;
  
  /**
   * Returns the cluster's policy, and what the guards hold back at the moment. The node that receives
   * the call answers.
   */
  GetPolicy: grpc.handleUnaryCall<_sexton_v1_GetPolicyRequest__Output, _sexton_v1_GetPolicyResponse>;
  
  /**
   * Lists streams that are DELETED or PURGING, in pages. The purge that has been due the longest
   * comes first.
   */
  ListPurges: grpc.handleUnaryCall<_sexton_v1_ListPurgesRequest__Output, _sexton_v1_ListPurgesResponse>;
  
  /**
   * Lists the receipts of finished purges in pages, newest first. The cluster keeps them for
   * `Policy.receipt_retention`, and at most the latest 1,000,000. The node that receives the call
   * answers.
   */
  ListReceipts: grpc.handleUnaryCall<_sexton_v1_ListReceiptsRequest__Output, _sexton_v1_ListReceiptsResponse>;
  
  /**
   * Lists the storage use of streams in pages, from the leader's last scan. It sends no request to
   * the store. Before the first scan it succeeds, and only `scans` is set.
   */
  ListUsage: grpc.handleUnaryCall<_sexton_v1_ListUsageRequest__Output, _sexton_v1_ListUsageResponse>;
  
  /**
   * Pauses purging until it is resumed, for one stream or for the whole cluster. A pause survives
   * failovers. The call returns when the pause is committed: no further delete request is sent
   * after that, but one already in flight may still take effect. An ACTIVE stream cannot be paused.
   * FAILED_PRECONDITION STREAM_NOT_DELETED
   */
  PausePurges: grpc.handleUnaryCall<_sexton_v1_PausePurgesRequest__Output, _sexton_v1_PausePurgesResponse>;
  
  /**
   * Heals dangling entries of a live stream. For each affected day it writes one small object, which
   * makes the writer's next retention run remove the entries. It deletes nothing and rewrites no
   * file. Without `execute` it only reports what it would do. Repeating it is harmless. The node
   * that receives the call checks the stream again, and writes.
   * FAILED_PRECONDITION  STORAGE_NOT_READY  as for AuditStorage
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  this node already runs the maximum number of repairs
   */
  RepairStream: grpc.handleUnaryCall<_sexton_v1_RepairStreamRequest__Output, _sexton_v1_RepairStreamResponse>;
  
  /**
   * Ends a pause. Resuming the cluster does not resume streams that were paused individually. After
   * a restore from backup, purges wait for this call; while a policy is set, it then needs an admin.
   */
  ResumePurges: grpc.handleUnaryCall<_sexton_v1_ResumePurgesRequest__Output, _sexton_v1_ResumePurgesResponse>;
  
  /**
   * Retries a RETRYING or BLOCKED purge immediately. It shortens no grace period and skips no
   * barrier. A purge in any other phase stays as it is, and the call succeeds. See also
   * `discard_new_writes`.
   * FAILED_PRECONDITION  STREAM_NOT_DELETED  there is nothing to purge
   * FAILED_PRECONDITION  PURGE_PENDING       with `discard_new_writes`: the purge has not begun, or has
   * ended
   * FAILED_PRECONDITION  STREAM_HELD         with `discard_new_writes`
   */
  RetryPurge: grpc.handleUnaryCall<_sexton_v1_RetryPurgeRequest__Output, _sexton_v1_RetryPurgeResponse>;
  
  /**
   * Replaces or removes the whole policy. Only for admins without limits. It applies to later
   * deletes: grace periods that already run do not change, and purges that wait for approval
   * continue to wait.
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   * ABORTED              ETAG_MISMATCH
   */
  SetPolicy: grpc.handleUnaryCall<_sexton_v1_SetPolicyRequest__Output, _sexton_v1_SetPolicyResponse>;
  
  /**
   * Makes the leader scan the bucket now, or after the scan that runs, and returns at once. Follow
   * the scan with ListUsage. A change of leader may lose the request: repeat it if no scan runs. Only
   * for principals without limits.
   */
  StartScan: grpc.handleUnaryCall<_sexton_v1_StartScanRequest__Output, _sexton_v1_StartScanResponse>;
  
}

export interface StorageServiceDefinition extends grpc.ServiceDefinition {
  AcknowledgeDamage: MethodDefinition<_sexton_v1_AcknowledgeDamageRequest, _sexton_v1_AcknowledgeDamageResponse, _sexton_v1_AcknowledgeDamageRequest__Output, _sexton_v1_AcknowledgeDamageResponse__Output>
  AdoptStream: MethodDefinition<_sexton_v1_AdoptStreamRequest, _sexton_v1_AdoptStreamResponse, _sexton_v1_AdoptStreamRequest__Output, _sexton_v1_AdoptStreamResponse__Output>
  AmendReceipt: MethodDefinition<_sexton_v1_AmendReceiptRequest, _sexton_v1_AmendReceiptResponse, _sexton_v1_AmendReceiptRequest__Output, _sexton_v1_AmendReceiptResponse__Output>
  ApprovePurge: MethodDefinition<_sexton_v1_ApprovePurgeRequest, _sexton_v1_ApprovePurgeResponse, _sexton_v1_ApprovePurgeRequest__Output, _sexton_v1_ApprovePurgeResponse__Output>
  AuditStorage: MethodDefinition<_sexton_v1_AuditStorageRequest, _sexton_v1_AuditStorageResponse, _sexton_v1_AuditStorageRequest__Output, _sexton_v1_AuditStorageResponse__Output>
  CheckStreams: MethodDefinition<_sexton_v1_CheckStreamsRequest, _sexton_v1_CheckStreamsResponse, _sexton_v1_CheckStreamsRequest__Output, _sexton_v1_CheckStreamsResponse__Output>
  GetPolicy: MethodDefinition<_sexton_v1_GetPolicyRequest, _sexton_v1_GetPolicyResponse, _sexton_v1_GetPolicyRequest__Output, _sexton_v1_GetPolicyResponse__Output>
  ListPurges: MethodDefinition<_sexton_v1_ListPurgesRequest, _sexton_v1_ListPurgesResponse, _sexton_v1_ListPurgesRequest__Output, _sexton_v1_ListPurgesResponse__Output>
  ListReceipts: MethodDefinition<_sexton_v1_ListReceiptsRequest, _sexton_v1_ListReceiptsResponse, _sexton_v1_ListReceiptsRequest__Output, _sexton_v1_ListReceiptsResponse__Output>
  ListUsage: MethodDefinition<_sexton_v1_ListUsageRequest, _sexton_v1_ListUsageResponse, _sexton_v1_ListUsageRequest__Output, _sexton_v1_ListUsageResponse__Output>
  PausePurges: MethodDefinition<_sexton_v1_PausePurgesRequest, _sexton_v1_PausePurgesResponse, _sexton_v1_PausePurgesRequest__Output, _sexton_v1_PausePurgesResponse__Output>
  RepairStream: MethodDefinition<_sexton_v1_RepairStreamRequest, _sexton_v1_RepairStreamResponse, _sexton_v1_RepairStreamRequest__Output, _sexton_v1_RepairStreamResponse__Output>
  ResumePurges: MethodDefinition<_sexton_v1_ResumePurgesRequest, _sexton_v1_ResumePurgesResponse, _sexton_v1_ResumePurgesRequest__Output, _sexton_v1_ResumePurgesResponse__Output>
  RetryPurge: MethodDefinition<_sexton_v1_RetryPurgeRequest, _sexton_v1_RetryPurgeResponse, _sexton_v1_RetryPurgeRequest__Output, _sexton_v1_RetryPurgeResponse__Output>
  SetPolicy: MethodDefinition<_sexton_v1_SetPolicyRequest, _sexton_v1_SetPolicyResponse, _sexton_v1_SetPolicyRequest__Output, _sexton_v1_SetPolicyResponse__Output>
  StartScan: MethodDefinition<_sexton_v1_StartScanRequest, _sexton_v1_StartScanResponse, _sexton_v1_StartScanRequest__Output, _sexton_v1_StartScanResponse__Output>
}
