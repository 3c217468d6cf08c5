import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from './google/protobuf/Duration.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from './google/protobuf/Timestamp.js';
import type { AdoptStreamRequest as _sexton_v1_AdoptStreamRequest, AdoptStreamRequest__Output as _sexton_v1_AdoptStreamRequest__Output } from './sexton/v1/AdoptStreamRequest.js';
import type { AdoptStreamResponse as _sexton_v1_AdoptStreamResponse, AdoptStreamResponse__Output as _sexton_v1_AdoptStreamResponse__Output } from './sexton/v1/AdoptStreamResponse.js';
import type { Approval as _sexton_v1_Approval, Approval__Output as _sexton_v1_Approval__Output } from './sexton/v1/Approval.js';
import type { ApprovePurgeRequest as _sexton_v1_ApprovePurgeRequest, ApprovePurgeRequest__Output as _sexton_v1_ApprovePurgeRequest__Output } from './sexton/v1/ApprovePurgeRequest.js';
import type { ApprovePurgeResponse as _sexton_v1_ApprovePurgeResponse, ApprovePurgeResponse__Output as _sexton_v1_ApprovePurgeResponse__Output } from './sexton/v1/ApprovePurgeResponse.js';
import type { AuditFinding as _sexton_v1_AuditFinding, AuditFinding__Output as _sexton_v1_AuditFinding__Output } from './sexton/v1/AuditFinding.js';
import type { AuditHeader as _sexton_v1_AuditHeader, AuditHeader__Output as _sexton_v1_AuditHeader__Output } from './sexton/v1/AuditHeader.js';
import type { AuditProgress as _sexton_v1_AuditProgress, AuditProgress__Output as _sexton_v1_AuditProgress__Output } from './sexton/v1/AuditProgress.js';
import type { AuditStorageRequest as _sexton_v1_AuditStorageRequest, AuditStorageRequest__Output as _sexton_v1_AuditStorageRequest__Output } from './sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse as _sexton_v1_AuditStorageResponse, AuditStorageResponse__Output as _sexton_v1_AuditStorageResponse__Output } from './sexton/v1/AuditStorageResponse.js';
import type { AuditSummary as _sexton_v1_AuditSummary, AuditSummary__Output as _sexton_v1_AuditSummary__Output } from './sexton/v1/AuditSummary.js';
import type { GetPolicyRequest as _sexton_v1_GetPolicyRequest, GetPolicyRequest__Output as _sexton_v1_GetPolicyRequest__Output } from './sexton/v1/GetPolicyRequest.js';
import type { GetPolicyResponse as _sexton_v1_GetPolicyResponse, GetPolicyResponse__Output as _sexton_v1_GetPolicyResponse__Output } from './sexton/v1/GetPolicyResponse.js';
import type { Hold as _sexton_v1_Hold, Hold__Output as _sexton_v1_Hold__Output } from './sexton/v1/Hold.js';
import type { ListPurgesRequest as _sexton_v1_ListPurgesRequest, ListPurgesRequest__Output as _sexton_v1_ListPurgesRequest__Output } from './sexton/v1/ListPurgesRequest.js';
import type { ListPurgesResponse as _sexton_v1_ListPurgesResponse, ListPurgesResponse__Output as _sexton_v1_ListPurgesResponse__Output } from './sexton/v1/ListPurgesResponse.js';
import type { ListReceiptsRequest as _sexton_v1_ListReceiptsRequest, ListReceiptsRequest__Output as _sexton_v1_ListReceiptsRequest__Output } from './sexton/v1/ListReceiptsRequest.js';
import type { ListReceiptsResponse as _sexton_v1_ListReceiptsResponse, ListReceiptsResponse__Output as _sexton_v1_ListReceiptsResponse__Output } from './sexton/v1/ListReceiptsResponse.js';
import type { NodeTakenUp as _sexton_v1_NodeTakenUp, NodeTakenUp__Output as _sexton_v1_NodeTakenUp__Output } from './sexton/v1/NodeTakenUp.js';
import type { PausePurgesRequest as _sexton_v1_PausePurgesRequest, PausePurgesRequest__Output as _sexton_v1_PausePurgesRequest__Output } from './sexton/v1/PausePurgesRequest.js';
import type { PausePurgesResponse as _sexton_v1_PausePurgesResponse, PausePurgesResponse__Output as _sexton_v1_PausePurgesResponse__Output } from './sexton/v1/PausePurgesResponse.js';
import type { Policy as _sexton_v1_Policy, Policy__Output as _sexton_v1_Policy__Output } from './sexton/v1/Policy.js';
import type { Purge as _sexton_v1_Purge, Purge__Output as _sexton_v1_Purge__Output } from './sexton/v1/Purge.js';
import type { PurgeEstimate as _sexton_v1_PurgeEstimate, PurgeEstimate__Output as _sexton_v1_PurgeEstimate__Output } from './sexton/v1/PurgeEstimate.js';
import type { PurgeReceipt as _sexton_v1_PurgeReceipt, PurgeReceipt__Output as _sexton_v1_PurgeReceipt__Output } from './sexton/v1/PurgeReceipt.js';
import type { PurgeStatus as _sexton_v1_PurgeStatus, PurgeStatus__Output as _sexton_v1_PurgeStatus__Output } from './sexton/v1/PurgeStatus.js';
import type { PurgeSummary as _sexton_v1_PurgeSummary, PurgeSummary__Output as _sexton_v1_PurgeSummary__Output } from './sexton/v1/PurgeSummary.js';
import type { PurgeTarget as _sexton_v1_PurgeTarget, PurgeTarget__Output as _sexton_v1_PurgeTarget__Output } from './sexton/v1/PurgeTarget.js';
import type { ResumePurgesRequest as _sexton_v1_ResumePurgesRequest, ResumePurgesRequest__Output as _sexton_v1_ResumePurgesRequest__Output } from './sexton/v1/ResumePurgesRequest.js';
import type { ResumePurgesResponse as _sexton_v1_ResumePurgesResponse, ResumePurgesResponse__Output as _sexton_v1_ResumePurgesResponse__Output } from './sexton/v1/ResumePurgesResponse.js';
import type { RetryPurgeRequest as _sexton_v1_RetryPurgeRequest, RetryPurgeRequest__Output as _sexton_v1_RetryPurgeRequest__Output } from './sexton/v1/RetryPurgeRequest.js';
import type { RetryPurgeResponse as _sexton_v1_RetryPurgeResponse, RetryPurgeResponse__Output as _sexton_v1_RetryPurgeResponse__Output } from './sexton/v1/RetryPurgeResponse.js';
import type { SetPolicyRequest as _sexton_v1_SetPolicyRequest, SetPolicyRequest__Output as _sexton_v1_SetPolicyRequest__Output } from './sexton/v1/SetPolicyRequest.js';
import type { SetPolicyResponse as _sexton_v1_SetPolicyResponse, SetPolicyResponse__Output as _sexton_v1_SetPolicyResponse__Output } from './sexton/v1/SetPolicyResponse.js';
import type { StorageServiceClient as _sexton_v1_StorageServiceClient, StorageServiceDefinition as _sexton_v1_StorageServiceDefinition } from './sexton/v1/StorageService.js';
import type { StoreLoad as _sexton_v1_StoreLoad, StoreLoad__Output as _sexton_v1_StoreLoad__Output } from './sexton/v1/StoreLoad.js';
import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from './sexton/v1/Stream.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  google: {
    protobuf: {
      Duration: MessageTypeDefinition<_google_protobuf_Duration, _google_protobuf_Duration__Output>
      Timestamp: MessageTypeDefinition<_google_protobuf_Timestamp, _google_protobuf_Timestamp__Output>
    }
  }
  sexton: {
    v1: {
      AdoptAs: EnumTypeDefinition
      AdoptStreamRequest: MessageTypeDefinition<_sexton_v1_AdoptStreamRequest, _sexton_v1_AdoptStreamRequest__Output>
      AdoptStreamResponse: MessageTypeDefinition<_sexton_v1_AdoptStreamResponse, _sexton_v1_AdoptStreamResponse__Output>
      Approval: MessageTypeDefinition<_sexton_v1_Approval, _sexton_v1_Approval__Output>
      ApprovePurgeRequest: MessageTypeDefinition<_sexton_v1_ApprovePurgeRequest, _sexton_v1_ApprovePurgeRequest__Output>
      ApprovePurgeResponse: MessageTypeDefinition<_sexton_v1_ApprovePurgeResponse, _sexton_v1_ApprovePurgeResponse__Output>
      AuditFinding: MessageTypeDefinition<_sexton_v1_AuditFinding, _sexton_v1_AuditFinding__Output>
      AuditFindingKind: EnumTypeDefinition
      AuditHeader: MessageTypeDefinition<_sexton_v1_AuditHeader, _sexton_v1_AuditHeader__Output>
      AuditProgress: MessageTypeDefinition<_sexton_v1_AuditProgress, _sexton_v1_AuditProgress__Output>
      AuditStorageRequest: MessageTypeDefinition<_sexton_v1_AuditStorageRequest, _sexton_v1_AuditStorageRequest__Output>
      AuditStorageResponse: MessageTypeDefinition<_sexton_v1_AuditStorageResponse, _sexton_v1_AuditStorageResponse__Output>
      AuditSummary: MessageTypeDefinition<_sexton_v1_AuditSummary, _sexton_v1_AuditSummary__Output>
      BlockedReason: EnumTypeDefinition
      Consistency: EnumTypeDefinition
      DrainWait: EnumTypeDefinition
      EstimateBasis: EnumTypeDefinition
      GetPolicyRequest: MessageTypeDefinition<_sexton_v1_GetPolicyRequest, _sexton_v1_GetPolicyRequest__Output>
      GetPolicyResponse: MessageTypeDefinition<_sexton_v1_GetPolicyResponse, _sexton_v1_GetPolicyResponse__Output>
      Hold: MessageTypeDefinition<_sexton_v1_Hold, _sexton_v1_Hold__Output>
      ListPurgesRequest: MessageTypeDefinition<_sexton_v1_ListPurgesRequest, _sexton_v1_ListPurgesRequest__Output>
      ListPurgesResponse: MessageTypeDefinition<_sexton_v1_ListPurgesResponse, _sexton_v1_ListPurgesResponse__Output>
      ListReceiptsRequest: MessageTypeDefinition<_sexton_v1_ListReceiptsRequest, _sexton_v1_ListReceiptsRequest__Output>
      ListReceiptsResponse: MessageTypeDefinition<_sexton_v1_ListReceiptsResponse, _sexton_v1_ListReceiptsResponse__Output>
      NodeTakenUp: MessageTypeDefinition<_sexton_v1_NodeTakenUp, _sexton_v1_NodeTakenUp__Output>
      PausePurgesRequest: MessageTypeDefinition<_sexton_v1_PausePurgesRequest, _sexton_v1_PausePurgesRequest__Output>
      PausePurgesResponse: MessageTypeDefinition<_sexton_v1_PausePurgesResponse, _sexton_v1_PausePurgesResponse__Output>
      PauseReason: EnumTypeDefinition
      Policy: MessageTypeDefinition<_sexton_v1_Policy, _sexton_v1_Policy__Output>
      Purge: MessageTypeDefinition<_sexton_v1_Purge, _sexton_v1_Purge__Output>
      PurgeEstimate: MessageTypeDefinition<_sexton_v1_PurgeEstimate, _sexton_v1_PurgeEstimate__Output>
      PurgePhase: EnumTypeDefinition
      PurgeReceipt: MessageTypeDefinition<_sexton_v1_PurgeReceipt, _sexton_v1_PurgeReceipt__Output>
      PurgeStatus: MessageTypeDefinition<_sexton_v1_PurgeStatus, _sexton_v1_PurgeStatus__Output>
      PurgeSummary: MessageTypeDefinition<_sexton_v1_PurgeSummary, _sexton_v1_PurgeSummary__Output>
      PurgeTarget: MessageTypeDefinition<_sexton_v1_PurgeTarget, _sexton_v1_PurgeTarget__Output>
      Remainder: EnumTypeDefinition
      ResumePurgesRequest: MessageTypeDefinition<_sexton_v1_ResumePurgesRequest, _sexton_v1_ResumePurgesRequest__Output>
      ResumePurgesResponse: MessageTypeDefinition<_sexton_v1_ResumePurgesResponse, _sexton_v1_ResumePurgesResponse__Output>
      RetryPurgeRequest: MessageTypeDefinition<_sexton_v1_RetryPurgeRequest, _sexton_v1_RetryPurgeRequest__Output>
      RetryPurgeResponse: MessageTypeDefinition<_sexton_v1_RetryPurgeResponse, _sexton_v1_RetryPurgeResponse__Output>
      SetPolicyRequest: MessageTypeDefinition<_sexton_v1_SetPolicyRequest, _sexton_v1_SetPolicyRequest__Output>
      SetPolicyResponse: MessageTypeDefinition<_sexton_v1_SetPolicyResponse, _sexton_v1_SetPolicyResponse__Output>
      StopReason: EnumTypeDefinition
      /**
       * The object store: purges in progress, and data in the bucket that the catalog does not account
       * for. Any node accepts any call; the leader answers, except where a method says otherwise.
       * StreamService describes the errors common to all calls, and `request_id`. Where a request names a
       * stream, `incarnation` 0 means the current life (see StreamService), and these errors are
       * possible:
       * NOT_FOUND            STREAM_NOT_FOUND
       * FAILED_PRECONDITION  INCARNATION_MISMATCH
       */
      StorageService: SubtypeConstructor<typeof grpc.Client, _sexton_v1_StorageServiceClient> & { service: _sexton_v1_StorageServiceDefinition }
      StoreLoad: MessageTypeDefinition<_sexton_v1_StoreLoad, _sexton_v1_StoreLoad__Output>
      Stream: MessageTypeDefinition<_sexton_v1_Stream, _sexton_v1_Stream__Output>
      StreamState: EnumTypeDefinition
    }
  }
}

