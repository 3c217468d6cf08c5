// Original file: proto/sexton/v1/stream_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CreateStreamRequest as _sexton_v1_CreateStreamRequest, CreateStreamRequest__Output as _sexton_v1_CreateStreamRequest__Output } from '../../sexton/v1/CreateStreamRequest.js';
import type { CreateStreamResponse as _sexton_v1_CreateStreamResponse, CreateStreamResponse__Output as _sexton_v1_CreateStreamResponse__Output } from '../../sexton/v1/CreateStreamResponse.js';
import type { DeleteStreamRequest as _sexton_v1_DeleteStreamRequest, DeleteStreamRequest__Output as _sexton_v1_DeleteStreamRequest__Output } from '../../sexton/v1/DeleteStreamRequest.js';
import type { DeleteStreamResponse as _sexton_v1_DeleteStreamResponse, DeleteStreamResponse__Output as _sexton_v1_DeleteStreamResponse__Output } from '../../sexton/v1/DeleteStreamResponse.js';
import type { GetStreamRequest as _sexton_v1_GetStreamRequest, GetStreamRequest__Output as _sexton_v1_GetStreamRequest__Output } from '../../sexton/v1/GetStreamRequest.js';
import type { GetStreamResponse as _sexton_v1_GetStreamResponse, GetStreamResponse__Output as _sexton_v1_GetStreamResponse__Output } from '../../sexton/v1/GetStreamResponse.js';
import type { HoldStreamRequest as _sexton_v1_HoldStreamRequest, HoldStreamRequest__Output as _sexton_v1_HoldStreamRequest__Output } from '../../sexton/v1/HoldStreamRequest.js';
import type { HoldStreamResponse as _sexton_v1_HoldStreamResponse, HoldStreamResponse__Output as _sexton_v1_HoldStreamResponse__Output } from '../../sexton/v1/HoldStreamResponse.js';
import type { ListStreamsRequest as _sexton_v1_ListStreamsRequest, ListStreamsRequest__Output as _sexton_v1_ListStreamsRequest__Output } from '../../sexton/v1/ListStreamsRequest.js';
import type { ListStreamsResponse as _sexton_v1_ListStreamsResponse, ListStreamsResponse__Output as _sexton_v1_ListStreamsResponse__Output } from '../../sexton/v1/ListStreamsResponse.js';
import type { MultiplexCallsRequest as _sexton_v1_MultiplexCallsRequest, MultiplexCallsRequest__Output as _sexton_v1_MultiplexCallsRequest__Output } from '../../sexton/v1/MultiplexCallsRequest.js';
import type { MultiplexCallsResponse as _sexton_v1_MultiplexCallsResponse, MultiplexCallsResponse__Output as _sexton_v1_MultiplexCallsResponse__Output } from '../../sexton/v1/MultiplexCallsResponse.js';
import type { MutateStreamsRequest as _sexton_v1_MutateStreamsRequest, MutateStreamsRequest__Output as _sexton_v1_MutateStreamsRequest__Output } from '../../sexton/v1/MutateStreamsRequest.js';
import type { MutateStreamsResponse as _sexton_v1_MutateStreamsResponse, MutateStreamsResponse__Output as _sexton_v1_MutateStreamsResponse__Output } from '../../sexton/v1/MutateStreamsResponse.js';
import type { ReleaseHoldRequest as _sexton_v1_ReleaseHoldRequest, ReleaseHoldRequest__Output as _sexton_v1_ReleaseHoldRequest__Output } from '../../sexton/v1/ReleaseHoldRequest.js';
import type { ReleaseHoldResponse as _sexton_v1_ReleaseHoldResponse, ReleaseHoldResponse__Output as _sexton_v1_ReleaseHoldResponse__Output } from '../../sexton/v1/ReleaseHoldResponse.js';
import type { UndeleteStreamRequest as _sexton_v1_UndeleteStreamRequest, UndeleteStreamRequest__Output as _sexton_v1_UndeleteStreamRequest__Output } from '../../sexton/v1/UndeleteStreamRequest.js';
import type { UndeleteStreamResponse as _sexton_v1_UndeleteStreamResponse, UndeleteStreamResponse__Output as _sexton_v1_UndeleteStreamResponse__Output } from '../../sexton/v1/UndeleteStreamResponse.js';
import type { WatchStreamsRequest as _sexton_v1_WatchStreamsRequest, WatchStreamsRequest__Output as _sexton_v1_WatchStreamsRequest__Output } from '../../sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse as _sexton_v1_WatchStreamsResponse, WatchStreamsResponse__Output as _sexton_v1_WatchStreamsResponse__Output } from '../../sexton/v1/WatchStreamsResponse.js';

/**
 * The lifecycle of log streams. Any node accepts any call and forwards writes to the leader.
 * 
 * Errors. Every error carries one google.rpc.ErrorInfo of domain `sexton` (AIP-193).
 * `error_reason.proto` lists all reasons, and says what an error without a reason means. Any call
 * may end with
 * UNAVAILABLE         NO_LEADER, NOT_LEADER  certainly not proposed: safe to send again
 * UNAVAILABLE         NODE_STOPPING          certainly not proposed: safe to send again, to another
 * node
 * UNAVAILABLE         UNREACHABLE            certainly not proposed: the node could not forward the
 * call to the leader
 * UNAVAILABLE         OUTCOME_UNKNOWN        proposed, but the result is not known: send again only
 * with the same `request_id`
 * RESOURCE_EXHAUSTED  TOO_MANY_REQUESTS      not proposed; with google.rpc.RetryInfo
 * INVALID_ARGUMENT    INVALID_ARGUMENT       with google.rpc.BadRequest, which names each wrong field
 * INTERNAL            INTERNAL               an unexpected error on the node: a write may have been
 * made
 * UNAUTHENTICATED     UNAUTHENTICATED        access control is on, and the caller is not known
 * PERMISSION_DENIED   PERMISSION_DENIED      the caller's role or limits do not allow the call
 * Each method lists the errors that it can return in addition.
 * 
 * Limits. The access file can limit a principal to tenants and to name prefixes. Such a principal
 * reads and changes only those streams, and gives them only prefixes in their own folders. Lists and
 * watches leave out all other streams. Calls that affect the whole cluster are refused.
 * 
 * `request_id` (AIP-155), in requests that have it, is empty or a UUID in its 36-character form.
 * Requests of one principal with the same id and the same content are executed once. A repetition
 * may go to any node, also after a failover. It changes nothing and ends like the first request:
 * - If the rules refused the first request, the repetition gets the same error, even if the
 * request would succeed now. To try again, use a new id. A request that was not proposed was
 * not refused by the rules and keeps its id.
 * - If the first request succeeded, the repetition succeeds. The answer contains the life that
 * the first request was about, in its *current* state: a stream that was created may be DELETED
 * now, and one that was deleted may be ACTIVE again. If that life is forgotten, a repeated
 * delete succeeds without a stream. All other methods then fail with NOT_FOUND,
 * STREAM_NOT_FOUND and metadata `request_executed`.
 * The cluster forgets an id after one hour or after 200,000 later requests with an id, whichever
 * comes first. In a busy cluster that can be less than a minute. A repetition after that counts as a
 * new request. The same id with different content is INVALID_ARGUMENT. Without a `request_id`, a
 * call that ended with OUTCOME_UNKNOWN cannot be repeated safely.
 * 
 * The *current* life of a name is the one that GetStream and DeleteStream refer to by default. It is the
 * ACTIVE life, or if there is none, the life that was created, adopted or undeleted last. It does
 * not always have the highest incarnation, because an older life can be undeleted while no other is
 * ACTIVE. When the current life is forgotten, the name alone finds nothing. Older lives that remain
 * can still be listed, and addressed by their incarnation.
 * 
 * A name can have several lives with data, for example after a wrong delete, when a writer has
 * created the name again. Without `incarnation`, HoldStream holds all of them. UndeleteStream,
 * ReleaseHold and the calls about one purge first find the only life that they can apply to, with a
 * linearizable read, and then change that life. An `etag` selects the life that has it. If there are
 * several, nothing changes:
 * FAILED_PRECONDITION INCARNATION_MISMATCH  metadata `candidates`: the ten newest of them, separated
 * by commas
 * A node of version 0.3.0 or older always takes the current life.
 * 
 * `validate_only` (AIP-163): the node makes every check against the current state and proposes
 * nothing. The answer is what the call would have returned, except that a new incarnation is 0, and
 * values derived from it are too.
 * 
 * Cluster identity: every answer has the header `sexton-cluster-uid`. It is random and created once
 * in the life of a cluster. If a cluster is created again, it has the same id and addresses as
 * before, and it assigns the same revisions, incarnations and etags to other things. To be
 * protected from confusion, send the header back with each call:
 * FAILED_PRECONDITION CLUSTER_REPLACED  another cluster answers, and everything received from the old
 * one is void. Metadata: `cluster_uid`, `expected_cluster_uid`
 * Even without the header, another cluster refuses page tokens and session ids. GetNodeStatus
 * neither checks nor sends the header. A cluster has no uid in its first moments, and while it has
 * members of a version that does not know the uid.
 */
export interface StreamServiceClient extends grpc.Client {
  /**
   * Creates a stream. If the name was used before, this begins a new life of it.
   * ALREADY_EXISTS       STREAM_EXISTS   a stream with this name is ACTIVE
   * FAILED_PRECONDITION  PURGE_PENDING   an earlier life still owns the prefix, or its `reusable_after`
   * is in the future
   * FAILED_PRECONDITION  PREFIX_OVERLAP  another stream owns an equal prefix, or one above or below
   * this one
   */
  CreateStream(argument: _sexton_v1_CreateStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  CreateStream(argument: _sexton_v1_CreateStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  CreateStream(argument: _sexton_v1_CreateStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  CreateStream(argument: _sexton_v1_CreateStreamRequest, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Creates a stream. If the name was used before, this begins a new life of it.
   * ALREADY_EXISTS       STREAM_EXISTS   a stream with this name is ACTIVE
   * FAILED_PRECONDITION  PURGE_PENDING   an earlier life still owns the prefix, or its `reusable_after`
   * is in the future
   * FAILED_PRECONDITION  PREFIX_OVERLAP  another stream owns an equal prefix, or one above or below
   * this one
   */
  createStream(argument: _sexton_v1_CreateStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  createStream(argument: _sexton_v1_CreateStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  createStream(argument: _sexton_v1_CreateStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  createStream(argument: _sexton_v1_CreateStreamRequest, callback: grpc.requestCallback<_sexton_v1_CreateStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Marks a stream as deleted (AIP-164). When the call succeeds, a majority has committed the
   * deletion: the stream's objects will be removed after `purge_after`, whichever nodes fail.
   * Deleting a deleted stream succeeds and changes nothing; its grace period does not start again.
   * NOT_FOUND            STREAM_NOT_FOUND      without `allow_missing`: the stream never existed or is
   * forgotten
   * FAILED_PRECONDITION  INCARNATION_MISMATCH  `incarnation` is not the current life
   * FAILED_PRECONDITION  STREAM_HELD           see HoldStream
   * ABORTED              ETAG_MISMATCH         the stream has changed since the caller read it
   */
  DeleteStream(argument: _sexton_v1_DeleteStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  DeleteStream(argument: _sexton_v1_DeleteStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  DeleteStream(argument: _sexton_v1_DeleteStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  DeleteStream(argument: _sexton_v1_DeleteStreamRequest, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Marks a stream as deleted (AIP-164). When the call succeeds, a majority has committed the
   * deletion: the stream's objects will be removed after `purge_after`, whichever nodes fail.
   * Deleting a deleted stream succeeds and changes nothing; its grace period does not start again.
   * NOT_FOUND            STREAM_NOT_FOUND      without `allow_missing`: the stream never existed or is
   * forgotten
   * FAILED_PRECONDITION  INCARNATION_MISMATCH  `incarnation` is not the current life
   * FAILED_PRECONDITION  STREAM_HELD           see HoldStream
   * ABORTED              ETAG_MISMATCH         the stream has changed since the caller read it
   */
  deleteStream(argument: _sexton_v1_DeleteStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  deleteStream(argument: _sexton_v1_DeleteStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  deleteStream(argument: _sexton_v1_DeleteStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  deleteStream(argument: _sexton_v1_DeleteStreamRequest, callback: grpc.requestCallback<_sexton_v1_DeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Returns a stream in any state, also a deleted one (AIP-164), until it is forgotten: see
   * STREAM_STATE_PURGED.
   * NOT_FOUND            STREAM_NOT_FOUND      no life of the name is known
   * FAILED_PRECONDITION  INCARNATION_MISMATCH  the name has a current life, but no life with this
   * `incarnation`
   */
  GetStream(argument: _sexton_v1_GetStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  GetStream(argument: _sexton_v1_GetStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  GetStream(argument: _sexton_v1_GetStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  GetStream(argument: _sexton_v1_GetStreamRequest, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Returns a stream in any state, also a deleted one (AIP-164), until it is forgotten: see
   * STREAM_STATE_PURGED.
   * NOT_FOUND            STREAM_NOT_FOUND      no life of the name is known
   * FAILED_PRECONDITION  INCARNATION_MISMATCH  the name has a current life, but no life with this
   * `incarnation`
   */
  getStream(argument: _sexton_v1_GetStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  getStream(argument: _sexton_v1_GetStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  getStream(argument: _sexton_v1_GetStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  getStream(argument: _sexton_v1_GetStreamRequest, callback: grpc.requestCallback<_sexton_v1_GetStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Keeps a stream and its data until an admin releases the hold. A held ACTIVE stream cannot be
   * deleted. On a DELETED stream the grace period stops running. On a PURGING stream the deletes
   * stop, and `purge.objects_deleted` says how much is gone; requests in flight may add to it. A
   * second hold succeeds and changes nothing.
   * NOT_FOUND            STREAM_NOT_FOUND
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * FAILED_PRECONDITION  PURGE_STARTED         the stream is PURGED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  HoldStream(argument: _sexton_v1_HoldStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  HoldStream(argument: _sexton_v1_HoldStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  HoldStream(argument: _sexton_v1_HoldStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  HoldStream(argument: _sexton_v1_HoldStreamRequest, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Keeps a stream and its data until an admin releases the hold. A held ACTIVE stream cannot be
   * deleted. On a DELETED stream the grace period stops running. On a PURGING stream the deletes
   * stop, and `purge.objects_deleted` says how much is gone; requests in flight may add to it. A
   * second hold succeeds and changes nothing.
   * NOT_FOUND            STREAM_NOT_FOUND
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * FAILED_PRECONDITION  PURGE_STARTED         the stream is PURGED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  holdStream(argument: _sexton_v1_HoldStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  holdStream(argument: _sexton_v1_HoldStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  holdStream(argument: _sexton_v1_HoldStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  holdStream(argument: _sexton_v1_HoldStreamRequest, callback: grpc.requestCallback<_sexton_v1_HoldStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists streams in pages, ordered by tenant, name, incarnation. No stream is on two pages, and one
   * that matches the request during the whole listing is on exactly one. The node keeps nothing between
   * two pages: the next page may be requested at any time, and from any node. To list many streams
   * quickly, request pages of 1,000, and the next one while you process this one.
   */
  ListStreams(argument: _sexton_v1_ListStreamsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  ListStreams(argument: _sexton_v1_ListStreamsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  ListStreams(argument: _sexton_v1_ListStreamsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  ListStreams(argument: _sexton_v1_ListStreamsRequest, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Lists streams in pages, ordered by tenant, name, incarnation. No stream is on two pages, and one
   * that matches the request during the whole listing is on exactly one. The node keeps nothing between
   * two pages: the next page may be requested at any time, and from any node. To list many streams
   * quickly, request pages of 1,000, and the next one while you process this one.
   */
  listStreams(argument: _sexton_v1_ListStreamsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  listStreams(argument: _sexton_v1_ListStreamsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  listStreams(argument: _sexton_v1_ListStreamsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  listStreams(argument: _sexton_v1_ListStreamsRequest, callback: grpc.requestCallback<_sexton_v1_ListStreamsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Carries many single calls over one HTTP/2 stream, which costs a fraction of the CPU of a stream
   * for each call. Each call has the meaning, the deadline and the errors that it has as a method of
   * its own. Calls run concurrently and are answered in any order. Each call needs the permission of
   * its method, and all have the credentials of the stream. Client libraries use this; for everyone
   * else, the methods themselves are simpler.
   * 
   * A node that stops answers every call that it has read, and then ends the stream with OK: calls
   * without an answer were not executed. An error before the node's header refuses the whole stream,
   * and no call was executed. After any other error, and after a broken connection, each call that was
   * sent and not answered is OUTCOME_UNKNOWN. Flow control slows down a sender that is too fast.
   * INVALID_ARGUMENT  INVALID_ARGUMENT  ends the stream: a message exceeds its limits, or an `id` is in
   * use
   */
  MultiplexCalls(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MultiplexCallsRequest, _sexton_v1_MultiplexCallsResponse__Output>;
  MultiplexCalls(options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MultiplexCallsRequest, _sexton_v1_MultiplexCallsResponse__Output>;
  /**
   * Carries many single calls over one HTTP/2 stream, which costs a fraction of the CPU of a stream
   * for each call. Each call has the meaning, the deadline and the errors that it has as a method of
   * its own. Calls run concurrently and are answered in any order. Each call needs the permission of
   * its method, and all have the credentials of the stream. Client libraries use this; for everyone
   * else, the methods themselves are simpler.
   * 
   * A node that stops answers every call that it has read, and then ends the stream with OK: calls
   * without an answer were not executed. An error before the node's header refuses the whole stream,
   * and no call was executed. After any other error, and after a broken connection, each call that was
   * sent and not answered is OUTCOME_UNKNOWN. Flow control slows down a sender that is too fast.
   * INVALID_ARGUMENT  INVALID_ARGUMENT  ends the stream: a message exceeds its limits, or an `id` is in
   * use
   */
  multiplexCalls(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MultiplexCallsRequest, _sexton_v1_MultiplexCallsResponse__Output>;
  multiplexCalls(options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MultiplexCallsRequest, _sexton_v1_MultiplexCallsResponse__Output>;
  
  /**
   * Creates and deletes many streams in a pipeline. This is much faster than single calls, because
   * many mutations share a frame, a proposal and a disk write. Mutations are proposed in the order
   * in which they were sent, and answered when they commit, in any order. Each mutation succeeds or
   * fails separately, with the errors of CreateStream and DeleteStream, and the call continues. The
   * sender may half-close the call and still receives every answer. If the call breaks, treat all
   * unanswered mutations as OUTCOME_UNKNOWN. Flow control slows down a sender that is too fast; it
   * is not refused.
   * INVALID_ARGUMENT  INVALID_ARGUMENT  ends the call: a frame exceeds its limits, or `sequence` does
   * not grow
   */
  MutateStreams(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MutateStreamsRequest, _sexton_v1_MutateStreamsResponse__Output>;
  MutateStreams(options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MutateStreamsRequest, _sexton_v1_MutateStreamsResponse__Output>;
  /**
   * Creates and deletes many streams in a pipeline. This is much faster than single calls, because
   * many mutations share a frame, a proposal and a disk write. Mutations are proposed in the order
   * in which they were sent, and answered when they commit, in any order. Each mutation succeeds or
   * fails separately, with the errors of CreateStream and DeleteStream, and the call continues. The
   * sender may half-close the call and still receives every answer. If the call breaks, treat all
   * unanswered mutations as OUTCOME_UNKNOWN. Flow control slows down a sender that is too fast; it
   * is not refused.
   * INVALID_ARGUMENT  INVALID_ARGUMENT  ends the call: a frame exceeds its limits, or `sequence` does
   * not grow
   */
  mutateStreams(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MutateStreamsRequest, _sexton_v1_MutateStreamsResponse__Output>;
  mutateStreams(options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_MutateStreamsRequest, _sexton_v1_MutateStreamsResponse__Output>;
  
  /**
   * Ends a hold. Only for admins. On a DELETED stream, `purge_after` moves by the time that the
   * stream was held. Releasing a stream without a hold succeeds and changes nothing.
   * NOT_FOUND            STREAM_NOT_FOUND
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  ReleaseHold(argument: _sexton_v1_ReleaseHoldRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  ReleaseHold(argument: _sexton_v1_ReleaseHoldRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  ReleaseHold(argument: _sexton_v1_ReleaseHoldRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  ReleaseHold(argument: _sexton_v1_ReleaseHoldRequest, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Ends a hold. Only for admins. On a DELETED stream, `purge_after` moves by the time that the
   * stream was held. Releasing a stream without a hold succeeds and changes nothing.
   * NOT_FOUND            STREAM_NOT_FOUND
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  releaseHold(argument: _sexton_v1_ReleaseHoldRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  releaseHold(argument: _sexton_v1_ReleaseHoldRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  releaseHold(argument: _sexton_v1_ReleaseHoldRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  releaseHold(argument: _sexton_v1_ReleaseHoldRequest, callback: grpc.requestCallback<_sexton_v1_ReleaseHoldResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Undoes the deletion of a stream during its grace period. This life becomes the current one. After
   * the grace period the call succeeds only while a pause, a hold or a missing approval keeps the
   * stream DELETED.
   * NOT_FOUND            STREAM_NOT_FOUND
   * ALREADY_EXISTS       STREAM_EXISTS         another life of the name is ACTIVE: delete that one
   * first
   * FAILED_PRECONDITION  STREAM_NOT_DELETED    the stream is ACTIVE
   * FAILED_PRECONDITION  PURGE_STARTED         too late: nodes may have released the stream, and
   * objects may be gone
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * ABORTED              ETAG_MISMATCH
   */
  UndeleteStream(argument: _sexton_v1_UndeleteStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  UndeleteStream(argument: _sexton_v1_UndeleteStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  UndeleteStream(argument: _sexton_v1_UndeleteStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  UndeleteStream(argument: _sexton_v1_UndeleteStreamRequest, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Undoes the deletion of a stream during its grace period. This life becomes the current one. After
   * the grace period the call succeeds only while a pause, a hold or a missing approval keeps the
   * stream DELETED.
   * NOT_FOUND            STREAM_NOT_FOUND
   * ALREADY_EXISTS       STREAM_EXISTS         another life of the name is ACTIVE: delete that one
   * first
   * FAILED_PRECONDITION  STREAM_NOT_DELETED    the stream is ACTIVE
   * FAILED_PRECONDITION  PURGE_STARTED         too late: nodes may have released the stream, and
   * objects may be gone
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * ABORTED              ETAG_MISMATCH
   */
  undeleteStream(argument: _sexton_v1_UndeleteStreamRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  undeleteStream(argument: _sexton_v1_UndeleteStreamRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  undeleteStream(argument: _sexton_v1_UndeleteStreamRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  undeleteStream(argument: _sexton_v1_UndeleteStreamRequest, callback: grpc.requestCallback<_sexton_v1_UndeleteStreamResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Sends every change after a revision exactly once and in order, as the answering node applies
   * it. The first message is a header. To follow all streams, call ListStreams, then watch from the
   * revision that it returned. To resume, watch from the last `revision` received. If
   * `start_revision` is committed but not yet applied on this node, the watch waits for it.
   * OUT_OF_RANGE        REVISION_COMPACTED  see metadata `oldest_revision`: list again, then watch.
   * Also ends a watch when the caller's limits change
   * RESOURCE_EXHAUSTED  TOO_MANY_REQUESTS   the caller reads too slowly, or there are too many watches:
   * resume
   * INVALID_ARGUMENT    INVALID_ARGUMENT    `start_revision` is above metadata `confirmed_revision`,
   * which a majority has confirmed: it comes from another
   * cluster
   */
  WatchStreams(argument: _sexton_v1_WatchStreamsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_WatchStreamsResponse__Output>;
  WatchStreams(argument: _sexton_v1_WatchStreamsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_WatchStreamsResponse__Output>;
  /**
   * Sends every change after a revision exactly once and in order, as the answering node applies
   * it. The first message is a header. To follow all streams, call ListStreams, then watch from the
   * revision that it returned. To resume, watch from the last `revision` received. If
   * `start_revision` is committed but not yet applied on this node, the watch waits for it.
   * OUT_OF_RANGE        REVISION_COMPACTED  see metadata `oldest_revision`: list again, then watch.
   * Also ends a watch when the caller's limits change
   * RESOURCE_EXHAUSTED  TOO_MANY_REQUESTS   the caller reads too slowly, or there are too many watches:
   * resume
   * INVALID_ARGUMENT    INVALID_ARGUMENT    `start_revision` is above metadata `confirmed_revision`,
   * which a majority has confirmed: it comes from another
   * cluster
   */
  watchStreams(argument: _sexton_v1_WatchStreamsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_WatchStreamsResponse__Output>;
  watchStreams(argument: _sexton_v1_WatchStreamsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_WatchStreamsResponse__Output>;
  
}

/**
 * The lifecycle of log streams. Any node accepts any call and forwards writes to the leader.
 * 
 * Errors. Every error carries one google.rpc.ErrorInfo of domain `sexton` (AIP-193).
 * `error_reason.proto` lists all reasons, and says what an error without a reason means. Any call
 * may end with
 * UNAVAILABLE         NO_LEADER, NOT_LEADER  certainly not proposed: safe to send again
 * UNAVAILABLE         NODE_STOPPING          certainly not proposed: safe to send again, to another
 * node
 * UNAVAILABLE         UNREACHABLE            certainly not proposed: the node could not forward the
 * call to the leader
 * UNAVAILABLE         OUTCOME_UNKNOWN        proposed, but the result is not known: send again only
 * with the same `request_id`
 * RESOURCE_EXHAUSTED  TOO_MANY_REQUESTS      not proposed; with google.rpc.RetryInfo
 * INVALID_ARGUMENT    INVALID_ARGUMENT       with google.rpc.BadRequest, which names each wrong field
 * INTERNAL            INTERNAL               an unexpected error on the node: a write may have been
 * made
 * UNAUTHENTICATED     UNAUTHENTICATED        access control is on, and the caller is not known
 * PERMISSION_DENIED   PERMISSION_DENIED      the caller's role or limits do not allow the call
 * Each method lists the errors that it can return in addition.
 * 
 * Limits. The access file can limit a principal to tenants and to name prefixes. Such a principal
 * reads and changes only those streams, and gives them only prefixes in their own folders. Lists and
 * watches leave out all other streams. Calls that affect the whole cluster are refused.
 * 
 * `request_id` (AIP-155), in requests that have it, is empty or a UUID in its 36-character form.
 * Requests of one principal with the same id and the same content are executed once. A repetition
 * may go to any node, also after a failover. It changes nothing and ends like the first request:
 * - If the rules refused the first request, the repetition gets the same error, even if the
 * request would succeed now. To try again, use a new id. A request that was not proposed was
 * not refused by the rules and keeps its id.
 * - If the first request succeeded, the repetition succeeds. The answer contains the life that
 * the first request was about, in its *current* state: a stream that was created may be DELETED
 * now, and one that was deleted may be ACTIVE again. If that life is forgotten, a repeated
 * delete succeeds without a stream. All other methods then fail with NOT_FOUND,
 * STREAM_NOT_FOUND and metadata `request_executed`.
 * The cluster forgets an id after one hour or after 200,000 later requests with an id, whichever
 * comes first. In a busy cluster that can be less than a minute. A repetition after that counts as a
 * new request. The same id with different content is INVALID_ARGUMENT. Without a `request_id`, a
 * call that ended with OUTCOME_UNKNOWN cannot be repeated safely.
 * 
 * The *current* life of a name is the one that GetStream and DeleteStream refer to by default. It is the
 * ACTIVE life, or if there is none, the life that was created, adopted or undeleted last. It does
 * not always have the highest incarnation, because an older life can be undeleted while no other is
 * ACTIVE. When the current life is forgotten, the name alone finds nothing. Older lives that remain
 * can still be listed, and addressed by their incarnation.
 * 
 * A name can have several lives with data, for example after a wrong delete, when a writer has
 * created the name again. Without `incarnation`, HoldStream holds all of them. UndeleteStream,
 * ReleaseHold and the calls about one purge first find the only life that they can apply to, with a
 * linearizable read, and then change that life. An `etag` selects the life that has it. If there are
 * several, nothing changes:
 * FAILED_PRECONDITION INCARNATION_MISMATCH  metadata `candidates`: the ten newest of them, separated
 * by commas
 * A node of version 0.3.0 or older always takes the current life.
 * 
 * `validate_only` (AIP-163): the node makes every check against the current state and proposes
 * nothing. The answer is what the call would have returned, except that a new incarnation is 0, and
 * values derived from it are too.
 * 
 * Cluster identity: every answer has the header `sexton-cluster-uid`. It is random and created once
 * in the life of a cluster. If a cluster is created again, it has the same id and addresses as
 * before, and it assigns the same revisions, incarnations and etags to other things. To be
 * protected from confusion, send the header back with each call:
 * FAILED_PRECONDITION CLUSTER_REPLACED  another cluster answers, and everything received from the old
 * one is void. Metadata: `cluster_uid`, `expected_cluster_uid`
 * Even without the header, another cluster refuses page tokens and session ids. GetNodeStatus
 * neither checks nor sends the header. A cluster has no uid in its first moments, and while it has
 * members of a version that does not know the uid.
 */
export interface StreamServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Creates a stream. If the name was used before, this begins a new life of it.
   * ALREADY_EXISTS       STREAM_EXISTS   a stream with this name is ACTIVE
   * FAILED_PRECONDITION  PURGE_PENDING   an earlier life still owns the prefix, or its `reusable_after`
   * is in the future
   * FAILED_PRECONDITION  PREFIX_OVERLAP  another stream owns an equal prefix, or one above or below
   * this one
   */
  CreateStream: grpc.handleUnaryCall<_sexton_v1_CreateStreamRequest__Output, _sexton_v1_CreateStreamResponse>;
  
  /**
   * Marks a stream as deleted (AIP-164). When the call succeeds, a majority has committed the
   * deletion: the stream's objects will be removed after `purge_after`, whichever nodes fail.
   * Deleting a deleted stream succeeds and changes nothing; its grace period does not start again.
   * NOT_FOUND            STREAM_NOT_FOUND      without `allow_missing`: the stream never existed or is
   * forgotten
   * FAILED_PRECONDITION  INCARNATION_MISMATCH  `incarnation` is not the current life
   * FAILED_PRECONDITION  STREAM_HELD           see HoldStream
   * ABORTED              ETAG_MISMATCH         the stream has changed since the caller read it
   */
  DeleteStream: grpc.handleUnaryCall<_sexton_v1_DeleteStreamRequest__Output, _sexton_v1_DeleteStreamResponse>;
  
  /**
   * Returns a stream in any state, also a deleted one (AIP-164), until it is forgotten: see
   * STREAM_STATE_PURGED.
   * NOT_FOUND            STREAM_NOT_FOUND      no life of the name is known
   * FAILED_PRECONDITION  INCARNATION_MISMATCH  the name has a current life, but no life with this
   * `incarnation`
   */
  GetStream: grpc.handleUnaryCall<_sexton_v1_GetStreamRequest__Output, _sexton_v1_GetStreamResponse>;
  
  /**
   * Keeps a stream and its data until an admin releases the hold. A held ACTIVE stream cannot be
   * deleted. On a DELETED stream the grace period stops running. On a PURGING stream the deletes
   * stop, and `purge.objects_deleted` says how much is gone; requests in flight may add to it. A
   * second hold succeeds and changes nothing.
   * NOT_FOUND            STREAM_NOT_FOUND
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * FAILED_PRECONDITION  PURGE_STARTED         the stream is PURGED
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  HoldStream: grpc.handleUnaryCall<_sexton_v1_HoldStreamRequest__Output, _sexton_v1_HoldStreamResponse>;
  
  /**
   * Lists streams in pages, ordered by tenant, name, incarnation. No stream is on two pages, and one
   * that matches the request during the whole listing is on exactly one. The node keeps nothing between
   * two pages: the next page may be requested at any time, and from any node. To list many streams
   * quickly, request pages of 1,000, and the next one while you process this one.
   */
  ListStreams: grpc.handleUnaryCall<_sexton_v1_ListStreamsRequest__Output, _sexton_v1_ListStreamsResponse>;
  
  /**
   * Carries many single calls over one HTTP/2 stream, which costs a fraction of the CPU of a stream
   * for each call. Each call has the meaning, the deadline and the errors that it has as a method of
   * its own. Calls run concurrently and are answered in any order. Each call needs the permission of
   * its method, and all have the credentials of the stream. Client libraries use this; for everyone
   * else, the methods themselves are simpler.
   * 
   * A node that stops answers every call that it has read, and then ends the stream with OK: calls
   * without an answer were not executed. An error before the node's header refuses the whole stream,
   * and no call was executed. After any other error, and after a broken connection, each call that was
   * sent and not answered is OUTCOME_UNKNOWN. Flow control slows down a sender that is too fast.
   * INVALID_ARGUMENT  INVALID_ARGUMENT  ends the stream: a message exceeds its limits, or an `id` is in
   * use
   */
  MultiplexCalls: grpc.handleBidiStreamingCall<_sexton_v1_MultiplexCallsRequest__Output, _sexton_v1_MultiplexCallsResponse>;
  
  /**
   * Creates and deletes many streams in a pipeline. This is much faster than single calls, because
   * many mutations share a frame, a proposal and a disk write. Mutations are proposed in the order
   * in which they were sent, and answered when they commit, in any order. Each mutation succeeds or
   * fails separately, with the errors of CreateStream and DeleteStream, and the call continues. The
   * sender may half-close the call and still receives every answer. If the call breaks, treat all
   * unanswered mutations as OUTCOME_UNKNOWN. Flow control slows down a sender that is too fast; it
   * is not refused.
   * INVALID_ARGUMENT  INVALID_ARGUMENT  ends the call: a frame exceeds its limits, or `sequence` does
   * not grow
   */
  MutateStreams: grpc.handleBidiStreamingCall<_sexton_v1_MutateStreamsRequest__Output, _sexton_v1_MutateStreamsResponse>;
  
  /**
   * Ends a hold. Only for admins. On a DELETED stream, `purge_after` moves by the time that the
   * stream was held. Releasing a stream without a hold succeeds and changes nothing.
   * NOT_FOUND            STREAM_NOT_FOUND
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * FAILED_PRECONDITION  FEATURE_NOT_ENABLED
   */
  ReleaseHold: grpc.handleUnaryCall<_sexton_v1_ReleaseHoldRequest__Output, _sexton_v1_ReleaseHoldResponse>;
  
  /**
   * Undoes the deletion of a stream during its grace period. This life becomes the current one. After
   * the grace period the call succeeds only while a pause, a hold or a missing approval keeps the
   * stream DELETED.
   * NOT_FOUND            STREAM_NOT_FOUND
   * ALREADY_EXISTS       STREAM_EXISTS         another life of the name is ACTIVE: delete that one
   * first
   * FAILED_PRECONDITION  STREAM_NOT_DELETED    the stream is ACTIVE
   * FAILED_PRECONDITION  PURGE_STARTED         too late: nodes may have released the stream, and
   * objects may be gone
   * FAILED_PRECONDITION  INCARNATION_MISMATCH
   * ABORTED              ETAG_MISMATCH
   */
  UndeleteStream: grpc.handleUnaryCall<_sexton_v1_UndeleteStreamRequest__Output, _sexton_v1_UndeleteStreamResponse>;
  
  /**
   * Sends every change after a revision exactly once and in order, as the answering node applies
   * it. The first message is a header. To follow all streams, call ListStreams, then watch from the
   * revision that it returned. To resume, watch from the last `revision` received. If
   * `start_revision` is committed but not yet applied on this node, the watch waits for it.
   * OUT_OF_RANGE        REVISION_COMPACTED  see metadata `oldest_revision`: list again, then watch.
   * Also ends a watch when the caller's limits change
   * RESOURCE_EXHAUSTED  TOO_MANY_REQUESTS   the caller reads too slowly, or there are too many watches:
   * resume
   * INVALID_ARGUMENT    INVALID_ARGUMENT    `start_revision` is above metadata `confirmed_revision`,
   * which a majority has confirmed: it comes from another
   * cluster
   */
  WatchStreams: grpc.handleServerStreamingCall<_sexton_v1_WatchStreamsRequest__Output, _sexton_v1_WatchStreamsResponse>;
  
}

export interface StreamServiceDefinition extends grpc.ServiceDefinition {
  CreateStream: MethodDefinition<_sexton_v1_CreateStreamRequest, _sexton_v1_CreateStreamResponse, _sexton_v1_CreateStreamRequest__Output, _sexton_v1_CreateStreamResponse__Output>
  DeleteStream: MethodDefinition<_sexton_v1_DeleteStreamRequest, _sexton_v1_DeleteStreamResponse, _sexton_v1_DeleteStreamRequest__Output, _sexton_v1_DeleteStreamResponse__Output>
  GetStream: MethodDefinition<_sexton_v1_GetStreamRequest, _sexton_v1_GetStreamResponse, _sexton_v1_GetStreamRequest__Output, _sexton_v1_GetStreamResponse__Output>
  HoldStream: MethodDefinition<_sexton_v1_HoldStreamRequest, _sexton_v1_HoldStreamResponse, _sexton_v1_HoldStreamRequest__Output, _sexton_v1_HoldStreamResponse__Output>
  ListStreams: MethodDefinition<_sexton_v1_ListStreamsRequest, _sexton_v1_ListStreamsResponse, _sexton_v1_ListStreamsRequest__Output, _sexton_v1_ListStreamsResponse__Output>
  MultiplexCalls: MethodDefinition<_sexton_v1_MultiplexCallsRequest, _sexton_v1_MultiplexCallsResponse, _sexton_v1_MultiplexCallsRequest__Output, _sexton_v1_MultiplexCallsResponse__Output>
  MutateStreams: MethodDefinition<_sexton_v1_MutateStreamsRequest, _sexton_v1_MutateStreamsResponse, _sexton_v1_MutateStreamsRequest__Output, _sexton_v1_MutateStreamsResponse__Output>
  ReleaseHold: MethodDefinition<_sexton_v1_ReleaseHoldRequest, _sexton_v1_ReleaseHoldResponse, _sexton_v1_ReleaseHoldRequest__Output, _sexton_v1_ReleaseHoldResponse__Output>
  UndeleteStream: MethodDefinition<_sexton_v1_UndeleteStreamRequest, _sexton_v1_UndeleteStreamResponse, _sexton_v1_UndeleteStreamRequest__Output, _sexton_v1_UndeleteStreamResponse__Output>
  WatchStreams: MethodDefinition<_sexton_v1_WatchStreamsRequest, _sexton_v1_WatchStreamsResponse, _sexton_v1_WatchStreamsRequest__Output, _sexton_v1_WatchStreamsResponse__Output>
}
