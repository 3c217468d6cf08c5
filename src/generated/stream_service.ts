import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Any as _google_protobuf_Any, Any__Output as _google_protobuf_Any__Output } from './google/protobuf/Any.js';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from './google/protobuf/Duration.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from './google/protobuf/Timestamp.js';
import type { Status as _google_rpc_Status, Status__Output as _google_rpc_Status__Output } from './google/rpc/Status.js';
import type { Approval as _sexton_v1_Approval, Approval__Output as _sexton_v1_Approval__Output } from './sexton/v1/Approval.js';
import type { CreateStreamRequest as _sexton_v1_CreateStreamRequest, CreateStreamRequest__Output as _sexton_v1_CreateStreamRequest__Output } from './sexton/v1/CreateStreamRequest.js';
import type { CreateStreamResponse as _sexton_v1_CreateStreamResponse, CreateStreamResponse__Output as _sexton_v1_CreateStreamResponse__Output } from './sexton/v1/CreateStreamResponse.js';
import type { DeleteStreamRequest as _sexton_v1_DeleteStreamRequest, DeleteStreamRequest__Output as _sexton_v1_DeleteStreamRequest__Output } from './sexton/v1/DeleteStreamRequest.js';
import type { DeleteStreamResponse as _sexton_v1_DeleteStreamResponse, DeleteStreamResponse__Output as _sexton_v1_DeleteStreamResponse__Output } from './sexton/v1/DeleteStreamResponse.js';
import type { GetStreamRequest as _sexton_v1_GetStreamRequest, GetStreamRequest__Output as _sexton_v1_GetStreamRequest__Output } from './sexton/v1/GetStreamRequest.js';
import type { GetStreamResponse as _sexton_v1_GetStreamResponse, GetStreamResponse__Output as _sexton_v1_GetStreamResponse__Output } from './sexton/v1/GetStreamResponse.js';
import type { Hold as _sexton_v1_Hold, Hold__Output as _sexton_v1_Hold__Output } from './sexton/v1/Hold.js';
import type { HoldStreamRequest as _sexton_v1_HoldStreamRequest, HoldStreamRequest__Output as _sexton_v1_HoldStreamRequest__Output } from './sexton/v1/HoldStreamRequest.js';
import type { HoldStreamResponse as _sexton_v1_HoldStreamResponse, HoldStreamResponse__Output as _sexton_v1_HoldStreamResponse__Output } from './sexton/v1/HoldStreamResponse.js';
import type { ListStreamsRequest as _sexton_v1_ListStreamsRequest, ListStreamsRequest__Output as _sexton_v1_ListStreamsRequest__Output } from './sexton/v1/ListStreamsRequest.js';
import type { ListStreamsResponse as _sexton_v1_ListStreamsResponse, ListStreamsResponse__Output as _sexton_v1_ListStreamsResponse__Output } from './sexton/v1/ListStreamsResponse.js';
import type { MultiplexCallsRequest as _sexton_v1_MultiplexCallsRequest, MultiplexCallsRequest__Output as _sexton_v1_MultiplexCallsRequest__Output } from './sexton/v1/MultiplexCallsRequest.js';
import type { MultiplexCallsResponse as _sexton_v1_MultiplexCallsResponse, MultiplexCallsResponse__Output as _sexton_v1_MultiplexCallsResponse__Output } from './sexton/v1/MultiplexCallsResponse.js';
import type { MultiplexedAnswer as _sexton_v1_MultiplexedAnswer, MultiplexedAnswer__Output as _sexton_v1_MultiplexedAnswer__Output } from './sexton/v1/MultiplexedAnswer.js';
import type { MultiplexedCall as _sexton_v1_MultiplexedCall, MultiplexedCall__Output as _sexton_v1_MultiplexedCall__Output } from './sexton/v1/MultiplexedCall.js';
import type { MutateStreamsRequest as _sexton_v1_MutateStreamsRequest, MutateStreamsRequest__Output as _sexton_v1_MutateStreamsRequest__Output } from './sexton/v1/MutateStreamsRequest.js';
import type { MutateStreamsResponse as _sexton_v1_MutateStreamsResponse, MutateStreamsResponse__Output as _sexton_v1_MutateStreamsResponse__Output } from './sexton/v1/MutateStreamsResponse.js';
import type { Policy as _sexton_v1_Policy, Policy__Output as _sexton_v1_Policy__Output } from './sexton/v1/Policy.js';
import type { PurgeReceipt as _sexton_v1_PurgeReceipt, PurgeReceipt__Output as _sexton_v1_PurgeReceipt__Output } from './sexton/v1/PurgeReceipt.js';
import type { PurgeStatus as _sexton_v1_PurgeStatus, PurgeStatus__Output as _sexton_v1_PurgeStatus__Output } from './sexton/v1/PurgeStatus.js';
import type { PurgeSummary as _sexton_v1_PurgeSummary, PurgeSummary__Output as _sexton_v1_PurgeSummary__Output } from './sexton/v1/PurgeSummary.js';
import type { ReleaseHoldRequest as _sexton_v1_ReleaseHoldRequest, ReleaseHoldRequest__Output as _sexton_v1_ReleaseHoldRequest__Output } from './sexton/v1/ReleaseHoldRequest.js';
import type { ReleaseHoldResponse as _sexton_v1_ReleaseHoldResponse, ReleaseHoldResponse__Output as _sexton_v1_ReleaseHoldResponse__Output } from './sexton/v1/ReleaseHoldResponse.js';
import type { StoreLoad as _sexton_v1_StoreLoad, StoreLoad__Output as _sexton_v1_StoreLoad__Output } from './sexton/v1/StoreLoad.js';
import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from './sexton/v1/Stream.js';
import type { StreamEvent as _sexton_v1_StreamEvent, StreamEvent__Output as _sexton_v1_StreamEvent__Output } from './sexton/v1/StreamEvent.js';
import type { StreamMutation as _sexton_v1_StreamMutation, StreamMutation__Output as _sexton_v1_StreamMutation__Output } from './sexton/v1/StreamMutation.js';
import type { StreamMutationResult as _sexton_v1_StreamMutationResult, StreamMutationResult__Output as _sexton_v1_StreamMutationResult__Output } from './sexton/v1/StreamMutationResult.js';
import type { StreamServiceClient as _sexton_v1_StreamServiceClient, StreamServiceDefinition as _sexton_v1_StreamServiceDefinition } from './sexton/v1/StreamService.js';
import type { UndeleteStreamRequest as _sexton_v1_UndeleteStreamRequest, UndeleteStreamRequest__Output as _sexton_v1_UndeleteStreamRequest__Output } from './sexton/v1/UndeleteStreamRequest.js';
import type { UndeleteStreamResponse as _sexton_v1_UndeleteStreamResponse, UndeleteStreamResponse__Output as _sexton_v1_UndeleteStreamResponse__Output } from './sexton/v1/UndeleteStreamResponse.js';
import type { WatchEvents as _sexton_v1_WatchEvents, WatchEvents__Output as _sexton_v1_WatchEvents__Output } from './sexton/v1/WatchEvents.js';
import type { WatchHeader as _sexton_v1_WatchHeader, WatchHeader__Output as _sexton_v1_WatchHeader__Output } from './sexton/v1/WatchHeader.js';
import type { WatchProgress as _sexton_v1_WatchProgress, WatchProgress__Output as _sexton_v1_WatchProgress__Output } from './sexton/v1/WatchProgress.js';
import type { WatchStreamsRequest as _sexton_v1_WatchStreamsRequest, WatchStreamsRequest__Output as _sexton_v1_WatchStreamsRequest__Output } from './sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse as _sexton_v1_WatchStreamsResponse, WatchStreamsResponse__Output as _sexton_v1_WatchStreamsResponse__Output } from './sexton/v1/WatchStreamsResponse.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  google: {
    protobuf: {
      Any: MessageTypeDefinition<_google_protobuf_Any, _google_protobuf_Any__Output>
      Duration: MessageTypeDefinition<_google_protobuf_Duration, _google_protobuf_Duration__Output>
      Timestamp: MessageTypeDefinition<_google_protobuf_Timestamp, _google_protobuf_Timestamp__Output>
    }
    rpc: {
      Status: MessageTypeDefinition<_google_rpc_Status, _google_rpc_Status__Output>
    }
  }
  sexton: {
    v1: {
      Approval: MessageTypeDefinition<_sexton_v1_Approval, _sexton_v1_Approval__Output>
      BlockedReason: EnumTypeDefinition
      Consistency: EnumTypeDefinition
      CreateStreamRequest: MessageTypeDefinition<_sexton_v1_CreateStreamRequest, _sexton_v1_CreateStreamRequest__Output>
      CreateStreamResponse: MessageTypeDefinition<_sexton_v1_CreateStreamResponse, _sexton_v1_CreateStreamResponse__Output>
      DeleteStreamRequest: MessageTypeDefinition<_sexton_v1_DeleteStreamRequest, _sexton_v1_DeleteStreamRequest__Output>
      DeleteStreamResponse: MessageTypeDefinition<_sexton_v1_DeleteStreamResponse, _sexton_v1_DeleteStreamResponse__Output>
      DrainWait: EnumTypeDefinition
      GetStreamRequest: MessageTypeDefinition<_sexton_v1_GetStreamRequest, _sexton_v1_GetStreamRequest__Output>
      GetStreamResponse: MessageTypeDefinition<_sexton_v1_GetStreamResponse, _sexton_v1_GetStreamResponse__Output>
      Hold: MessageTypeDefinition<_sexton_v1_Hold, _sexton_v1_Hold__Output>
      HoldStreamRequest: MessageTypeDefinition<_sexton_v1_HoldStreamRequest, _sexton_v1_HoldStreamRequest__Output>
      HoldStreamResponse: MessageTypeDefinition<_sexton_v1_HoldStreamResponse, _sexton_v1_HoldStreamResponse__Output>
      ListStreamsRequest: MessageTypeDefinition<_sexton_v1_ListStreamsRequest, _sexton_v1_ListStreamsRequest__Output>
      ListStreamsResponse: MessageTypeDefinition<_sexton_v1_ListStreamsResponse, _sexton_v1_ListStreamsResponse__Output>
      MultiplexCallsRequest: MessageTypeDefinition<_sexton_v1_MultiplexCallsRequest, _sexton_v1_MultiplexCallsRequest__Output>
      MultiplexCallsResponse: MessageTypeDefinition<_sexton_v1_MultiplexCallsResponse, _sexton_v1_MultiplexCallsResponse__Output>
      MultiplexedAnswer: MessageTypeDefinition<_sexton_v1_MultiplexedAnswer, _sexton_v1_MultiplexedAnswer__Output>
      MultiplexedCall: MessageTypeDefinition<_sexton_v1_MultiplexedCall, _sexton_v1_MultiplexedCall__Output>
      MutateStreamsRequest: MessageTypeDefinition<_sexton_v1_MutateStreamsRequest, _sexton_v1_MutateStreamsRequest__Output>
      MutateStreamsResponse: MessageTypeDefinition<_sexton_v1_MutateStreamsResponse, _sexton_v1_MutateStreamsResponse__Output>
      PauseReason: EnumTypeDefinition
      Policy: MessageTypeDefinition<_sexton_v1_Policy, _sexton_v1_Policy__Output>
      PurgePhase: EnumTypeDefinition
      PurgeReceipt: MessageTypeDefinition<_sexton_v1_PurgeReceipt, _sexton_v1_PurgeReceipt__Output>
      PurgeStatus: MessageTypeDefinition<_sexton_v1_PurgeStatus, _sexton_v1_PurgeStatus__Output>
      PurgeSummary: MessageTypeDefinition<_sexton_v1_PurgeSummary, _sexton_v1_PurgeSummary__Output>
      ReleaseHoldRequest: MessageTypeDefinition<_sexton_v1_ReleaseHoldRequest, _sexton_v1_ReleaseHoldRequest__Output>
      ReleaseHoldResponse: MessageTypeDefinition<_sexton_v1_ReleaseHoldResponse, _sexton_v1_ReleaseHoldResponse__Output>
      Remainder: EnumTypeDefinition
      StopReason: EnumTypeDefinition
      StoreLoad: MessageTypeDefinition<_sexton_v1_StoreLoad, _sexton_v1_StoreLoad__Output>
      Stream: MessageTypeDefinition<_sexton_v1_Stream, _sexton_v1_Stream__Output>
      StreamEvent: MessageTypeDefinition<_sexton_v1_StreamEvent, _sexton_v1_StreamEvent__Output>
      StreamEventType: EnumTypeDefinition
      StreamMutation: MessageTypeDefinition<_sexton_v1_StreamMutation, _sexton_v1_StreamMutation__Output>
      StreamMutationResult: MessageTypeDefinition<_sexton_v1_StreamMutationResult, _sexton_v1_StreamMutationResult__Output>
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
      StreamService: SubtypeConstructor<typeof grpc.Client, _sexton_v1_StreamServiceClient> & { service: _sexton_v1_StreamServiceDefinition }
      StreamState: EnumTypeDefinition
      UndeleteStreamRequest: MessageTypeDefinition<_sexton_v1_UndeleteStreamRequest, _sexton_v1_UndeleteStreamRequest__Output>
      UndeleteStreamResponse: MessageTypeDefinition<_sexton_v1_UndeleteStreamResponse, _sexton_v1_UndeleteStreamResponse__Output>
      WatchEvents: MessageTypeDefinition<_sexton_v1_WatchEvents, _sexton_v1_WatchEvents__Output>
      WatchHeader: MessageTypeDefinition<_sexton_v1_WatchHeader, _sexton_v1_WatchHeader__Output>
      WatchProgress: MessageTypeDefinition<_sexton_v1_WatchProgress, _sexton_v1_WatchProgress__Output>
      WatchStreamsRequest: MessageTypeDefinition<_sexton_v1_WatchStreamsRequest, _sexton_v1_WatchStreamsRequest__Output>
      WatchStreamsResponse: MessageTypeDefinition<_sexton_v1_WatchStreamsResponse, _sexton_v1_WatchStreamsResponse__Output>
    }
  }
}

