// Original file: proto/sexton/v1/ingest_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CloseSessionRequest as _sexton_v1_CloseSessionRequest, CloseSessionRequest__Output as _sexton_v1_CloseSessionRequest__Output } from '../../sexton/v1/CloseSessionRequest.js';
import type { CloseSessionResponse as _sexton_v1_CloseSessionResponse, CloseSessionResponse__Output as _sexton_v1_CloseSessionResponse__Output } from '../../sexton/v1/CloseSessionResponse.js';
import type { KeepAliveRequest as _sexton_v1_KeepAliveRequest, KeepAliveRequest__Output as _sexton_v1_KeepAliveRequest__Output } from '../../sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse as _sexton_v1_KeepAliveResponse, KeepAliveResponse__Output as _sexton_v1_KeepAliveResponse__Output } from '../../sexton/v1/KeepAliveResponse.js';
import type { ListSessionsRequest as _sexton_v1_ListSessionsRequest, ListSessionsRequest__Output as _sexton_v1_ListSessionsRequest__Output } from '../../sexton/v1/ListSessionsRequest.js';
import type { ListSessionsResponse as _sexton_v1_ListSessionsResponse, ListSessionsResponse__Output as _sexton_v1_ListSessionsResponse__Output } from '../../sexton/v1/ListSessionsResponse.js';
import type { OpenSessionRequest as _sexton_v1_OpenSessionRequest, OpenSessionRequest__Output as _sexton_v1_OpenSessionRequest__Output } from '../../sexton/v1/OpenSessionRequest.js';
import type { OpenSessionResponse as _sexton_v1_OpenSessionResponse, OpenSessionResponse__Output as _sexton_v1_OpenSessionResponse__Output } from '../../sexton/v1/OpenSessionResponse.js';

/**
 * The barrier between uploads and purges. It delays the purge of a deleted stream until no ingest
 * node can still write to it.
 * 
 * An ingest node opens a session. While the session exists, no stream whose drain began after the
 * session opened is purged until one of these is true:
 * - the node has reported that its uploads for the stream are settled, or
 * - the session has ended in a way that guarantees this.
 * 
 * An upload is settled when its outcome is known. If it was aborted, timed out or lost its
 * connection, it is settled only after its deadline, because the store may still apply it until
 * then.
 * 
 * `proto/INGEST_CLIENT.md` has the rules that an ingest node must keep.
 * 
 * The session of a principal with limits delays only the streams within those limits. If the limits
 * change, KeepAlive answers SESSION_EXPIRED, and the node opens a new session.
 * 
 * A session does not cover nodes that upload without one. Only grace periods and the sweeps after
 * PURGED protect against those.
 * 
 * StreamService describes the errors common to all calls, and `request_id`.
 */
export interface IngestServiceClient extends grpc.Client {
  /**
   * Ends the lease early, so that no purge has to wait until it expires. Closing a session that has
   * already ended succeeds and changes nothing.
   * PERMISSION_DENIED    PERMISSION_DENIED  as for KeepAlive
   */
  CloseSession(argument: _sexton_v1_CloseSessionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  CloseSession(argument: _sexton_v1_CloseSessionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  CloseSession(argument: _sexton_v1_CloseSessionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  CloseSession(argument: _sexton_v1_CloseSessionRequest, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Ends the lease early, so that no purge has to wait until it expires. Closing a session that has
   * already ended succeeds and changes nothing.
   * PERMISSION_DENIED    PERMISSION_DENIED  as for KeepAlive
   */
  closeSession(argument: _sexton_v1_CloseSessionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  closeSession(argument: _sexton_v1_CloseSessionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  closeSession(argument: _sexton_v1_CloseSessionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  closeSession(argument: _sexton_v1_CloseSessionRequest, callback: grpc.requestCallback<_sexton_v1_CloseSessionResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Renews the lease of one session and reports which streams have drained. Send a frame every
   * third of the TTL, and immediately when a deleted stream has drained. Each frame gets one
   * answer, in order. If the call breaks, nothing is lost: open another call to any node.
   * FAILED_PRECONDITION  SESSION_EXPIRED   expired, closed or never existed: stop uploading and open a
   * new session
   * INVALID_ARGUMENT     INVALID_ARGUMENT  the session id differs from the first frame's, `sequence`
   * does not grow, or `drained_revision` goes back or exceeds
   * what is committed
   * PERMISSION_DENIED    PERMISSION_DENIED  another principal opened the session, and the caller has the
   * role `ingest` or has limits
   * The leader renews a lease or refuses a session only after a majority has confirmed its leadership
   * again.
   */
  KeepAlive(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_KeepAliveRequest, _sexton_v1_KeepAliveResponse__Output>;
  KeepAlive(options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_KeepAliveRequest, _sexton_v1_KeepAliveResponse__Output>;
  /**
   * Renews the lease of one session and reports which streams have drained. Send a frame every
   * third of the TTL, and immediately when a deleted stream has drained. Each frame gets one
   * answer, in order. If the call breaks, nothing is lost: open another call to any node.
   * FAILED_PRECONDITION  SESSION_EXPIRED   expired, closed or never existed: stop uploading and open a
   * new session
   * INVALID_ARGUMENT     INVALID_ARGUMENT  the session id differs from the first frame's, `sequence`
   * does not grow, or `drained_revision` goes back or exceeds
   * what is committed
   * PERMISSION_DENIED    PERMISSION_DENIED  another principal opened the session, and the caller has the
   * role `ingest` or has limits
   * The leader renews a lease or refuses a session only after a majority has confirmed its leadership
   * again.
   */
  keepAlive(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_KeepAliveRequest, _sexton_v1_KeepAliveResponse__Output>;
  keepAlive(options?: grpc.CallOptions): grpc.ClientDuplexStream<_sexton_v1_KeepAliveRequest, _sexton_v1_KeepAliveResponse__Output>;
  
  /**
   * Lists the connected nodes and shows which of them delay purges. Always returns the leader's
   * view, because only the leader knows the drained revisions. Ordered by node id, then session id.
   * A principal with limits sees only the sessions that it opened.
   */
  ListSessions(argument: _sexton_v1_ListSessionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  ListSessions(argument: _sexton_v1_ListSessionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  ListSessions(argument: _sexton_v1_ListSessionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  ListSessions(argument: _sexton_v1_ListSessionsRequest, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the connected nodes and shows which of them delay purges. Always returns the leader's
   * view, because only the leader knows the drained revisions. Ordered by node id, then session id.
   * A principal with limits sees only the sessions that it opened.
   */
  listSessions(argument: _sexton_v1_ListSessionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _sexton_v1_ListSessionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _sexton_v1_ListSessionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _sexton_v1_ListSessionsRequest, callback: grpc.requestCallback<_sexton_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Opens a session with a lease. Uploads may begin when the node's own watch has reached
   * `Session.opened_revision`.
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  10,000 sessions are open, or expired and not settled
   * FAILED_PRECONDITION  SESSION_EXPIRED    a repetition: the session that this `request_id` opened has
   * ended
   */
  OpenSession(argument: _sexton_v1_OpenSessionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  OpenSession(argument: _sexton_v1_OpenSessionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  OpenSession(argument: _sexton_v1_OpenSessionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  OpenSession(argument: _sexton_v1_OpenSessionRequest, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Opens a session with a lease. Uploads may begin when the node's own watch has reached
   * `Session.opened_revision`.
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  10,000 sessions are open, or expired and not settled
   * FAILED_PRECONDITION  SESSION_EXPIRED    a repetition: the session that this `request_id` opened has
   * ended
   */
  openSession(argument: _sexton_v1_OpenSessionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  openSession(argument: _sexton_v1_OpenSessionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  openSession(argument: _sexton_v1_OpenSessionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  openSession(argument: _sexton_v1_OpenSessionRequest, callback: grpc.requestCallback<_sexton_v1_OpenSessionResponse__Output>): grpc.ClientUnaryCall;
  
}

/**
 * The barrier between uploads and purges. It delays the purge of a deleted stream until no ingest
 * node can still write to it.
 * 
 * An ingest node opens a session. While the session exists, no stream whose drain began after the
 * session opened is purged until one of these is true:
 * - the node has reported that its uploads for the stream are settled, or
 * - the session has ended in a way that guarantees this.
 * 
 * An upload is settled when its outcome is known. If it was aborted, timed out or lost its
 * connection, it is settled only after its deadline, because the store may still apply it until
 * then.
 * 
 * `proto/INGEST_CLIENT.md` has the rules that an ingest node must keep.
 * 
 * The session of a principal with limits delays only the streams within those limits. If the limits
 * change, KeepAlive answers SESSION_EXPIRED, and the node opens a new session.
 * 
 * A session does not cover nodes that upload without one. Only grace periods and the sweeps after
 * PURGED protect against those.
 * 
 * StreamService describes the errors common to all calls, and `request_id`.
 */
export interface IngestServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Ends the lease early, so that no purge has to wait until it expires. Closing a session that has
   * already ended succeeds and changes nothing.
   * PERMISSION_DENIED    PERMISSION_DENIED  as for KeepAlive
   */
  CloseSession: grpc.handleUnaryCall<_sexton_v1_CloseSessionRequest__Output, _sexton_v1_CloseSessionResponse>;
  
  /**
   * Renews the lease of one session and reports which streams have drained. Send a frame every
   * third of the TTL, and immediately when a deleted stream has drained. Each frame gets one
   * answer, in order. If the call breaks, nothing is lost: open another call to any node.
   * FAILED_PRECONDITION  SESSION_EXPIRED   expired, closed or never existed: stop uploading and open a
   * new session
   * INVALID_ARGUMENT     INVALID_ARGUMENT  the session id differs from the first frame's, `sequence`
   * does not grow, or `drained_revision` goes back or exceeds
   * what is committed
   * PERMISSION_DENIED    PERMISSION_DENIED  another principal opened the session, and the caller has the
   * role `ingest` or has limits
   * The leader renews a lease or refuses a session only after a majority has confirmed its leadership
   * again.
   */
  KeepAlive: grpc.handleBidiStreamingCall<_sexton_v1_KeepAliveRequest__Output, _sexton_v1_KeepAliveResponse>;
  
  /**
   * Lists the connected nodes and shows which of them delay purges. Always returns the leader's
   * view, because only the leader knows the drained revisions. Ordered by node id, then session id.
   * A principal with limits sees only the sessions that it opened.
   */
  ListSessions: grpc.handleUnaryCall<_sexton_v1_ListSessionsRequest__Output, _sexton_v1_ListSessionsResponse>;
  
  /**
   * Opens a session with a lease. Uploads may begin when the node's own watch has reached
   * `Session.opened_revision`.
   * RESOURCE_EXHAUSTED   TOO_MANY_REQUESTS  10,000 sessions are open, or expired and not settled
   * FAILED_PRECONDITION  SESSION_EXPIRED    a repetition: the session that this `request_id` opened has
   * ended
   */
  OpenSession: grpc.handleUnaryCall<_sexton_v1_OpenSessionRequest__Output, _sexton_v1_OpenSessionResponse>;
  
}

export interface IngestServiceDefinition extends grpc.ServiceDefinition {
  CloseSession: MethodDefinition<_sexton_v1_CloseSessionRequest, _sexton_v1_CloseSessionResponse, _sexton_v1_CloseSessionRequest__Output, _sexton_v1_CloseSessionResponse__Output>
  KeepAlive: MethodDefinition<_sexton_v1_KeepAliveRequest, _sexton_v1_KeepAliveResponse, _sexton_v1_KeepAliveRequest__Output, _sexton_v1_KeepAliveResponse__Output>
  ListSessions: MethodDefinition<_sexton_v1_ListSessionsRequest, _sexton_v1_ListSessionsResponse, _sexton_v1_ListSessionsRequest__Output, _sexton_v1_ListSessionsResponse__Output>
  OpenSession: MethodDefinition<_sexton_v1_OpenSessionRequest, _sexton_v1_OpenSessionResponse, _sexton_v1_OpenSessionRequest__Output, _sexton_v1_OpenSessionResponse__Output>
}
