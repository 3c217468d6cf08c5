import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from './google/protobuf/Duration.js';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from './google/protobuf/Timestamp.js';
import type { AcknowledgeDamageRequest as _sexton_v1_AcknowledgeDamageRequest, AcknowledgeDamageRequest__Output as _sexton_v1_AcknowledgeDamageRequest__Output } from './sexton/v1/AcknowledgeDamageRequest.js';
import type { AcknowledgeDamageResponse as _sexton_v1_AcknowledgeDamageResponse, AcknowledgeDamageResponse__Output as _sexton_v1_AcknowledgeDamageResponse__Output } from './sexton/v1/AcknowledgeDamageResponse.js';
import type { AdoptStreamRequest as _sexton_v1_AdoptStreamRequest, AdoptStreamRequest__Output as _sexton_v1_AdoptStreamRequest__Output } from './sexton/v1/AdoptStreamRequest.js';
import type { AdoptStreamResponse as _sexton_v1_AdoptStreamResponse, AdoptStreamResponse__Output as _sexton_v1_AdoptStreamResponse__Output } from './sexton/v1/AdoptStreamResponse.js';
import type { AmendReceiptRequest as _sexton_v1_AmendReceiptRequest, AmendReceiptRequest__Output as _sexton_v1_AmendReceiptRequest__Output } from './sexton/v1/AmendReceiptRequest.js';
import type { AmendReceiptResponse as _sexton_v1_AmendReceiptResponse, AmendReceiptResponse__Output as _sexton_v1_AmendReceiptResponse__Output } from './sexton/v1/AmendReceiptResponse.js';
import type { Amount as _sexton_v1_Amount, Amount__Output as _sexton_v1_Amount__Output } from './sexton/v1/Amount.js';
import type { Approval as _sexton_v1_Approval, Approval__Output as _sexton_v1_Approval__Output } from './sexton/v1/Approval.js';
import type { ApprovePurgeRequest as _sexton_v1_ApprovePurgeRequest, ApprovePurgeRequest__Output as _sexton_v1_ApprovePurgeRequest__Output } from './sexton/v1/ApprovePurgeRequest.js';
import type { ApprovePurgeResponse as _sexton_v1_ApprovePurgeResponse, ApprovePurgeResponse__Output as _sexton_v1_ApprovePurgeResponse__Output } from './sexton/v1/ApprovePurgeResponse.js';
import type { AuditFinding as _sexton_v1_AuditFinding, AuditFinding__Output as _sexton_v1_AuditFinding__Output } from './sexton/v1/AuditFinding.js';
import type { AuditHeader as _sexton_v1_AuditHeader, AuditHeader__Output as _sexton_v1_AuditHeader__Output } from './sexton/v1/AuditHeader.js';
import type { AuditProgress as _sexton_v1_AuditProgress, AuditProgress__Output as _sexton_v1_AuditProgress__Output } from './sexton/v1/AuditProgress.js';
import type { AuditStorageRequest as _sexton_v1_AuditStorageRequest, AuditStorageRequest__Output as _sexton_v1_AuditStorageRequest__Output } from './sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse as _sexton_v1_AuditStorageResponse, AuditStorageResponse__Output as _sexton_v1_AuditStorageResponse__Output } from './sexton/v1/AuditStorageResponse.js';
import type { AuditSummary as _sexton_v1_AuditSummary, AuditSummary__Output as _sexton_v1_AuditSummary__Output } from './sexton/v1/AuditSummary.js';
import type { CheckFinding as _sexton_v1_CheckFinding, CheckFinding__Output as _sexton_v1_CheckFinding__Output } from './sexton/v1/CheckFinding.js';
import type { CheckHeader as _sexton_v1_CheckHeader, CheckHeader__Output as _sexton_v1_CheckHeader__Output } from './sexton/v1/CheckHeader.js';
import type { CheckLeftOut as _sexton_v1_CheckLeftOut, CheckLeftOut__Output as _sexton_v1_CheckLeftOut__Output } from './sexton/v1/CheckLeftOut.js';
import type { CheckProgress as _sexton_v1_CheckProgress, CheckProgress__Output as _sexton_v1_CheckProgress__Output } from './sexton/v1/CheckProgress.js';
import type { CheckStreamsRequest as _sexton_v1_CheckStreamsRequest, CheckStreamsRequest__Output as _sexton_v1_CheckStreamsRequest__Output } from './sexton/v1/CheckStreamsRequest.js';
import type { CheckStreamsResponse as _sexton_v1_CheckStreamsResponse, CheckStreamsResponse__Output as _sexton_v1_CheckStreamsResponse__Output } from './sexton/v1/CheckStreamsResponse.js';
import type { CheckSummary as _sexton_v1_CheckSummary, CheckSummary__Output as _sexton_v1_CheckSummary__Output } from './sexton/v1/CheckSummary.js';
import type { CheckTarget as _sexton_v1_CheckTarget, CheckTarget__Output as _sexton_v1_CheckTarget__Output } from './sexton/v1/CheckTarget.js';
import type { CheckedFile as _sexton_v1_CheckedFile, CheckedFile__Output as _sexton_v1_CheckedFile__Output } from './sexton/v1/CheckedFile.js';
import type { FinishedScan as _sexton_v1_FinishedScan, FinishedScan__Output as _sexton_v1_FinishedScan__Output } from './sexton/v1/FinishedScan.js';
import type { GetPolicyRequest as _sexton_v1_GetPolicyRequest, GetPolicyRequest__Output as _sexton_v1_GetPolicyRequest__Output } from './sexton/v1/GetPolicyRequest.js';
import type { GetPolicyResponse as _sexton_v1_GetPolicyResponse, GetPolicyResponse__Output as _sexton_v1_GetPolicyResponse__Output } from './sexton/v1/GetPolicyResponse.js';
import type { Growth as _sexton_v1_Growth, Growth__Output as _sexton_v1_Growth__Output } from './sexton/v1/Growth.js';
import type { HiddenFiles as _sexton_v1_HiddenFiles, HiddenFiles__Output as _sexton_v1_HiddenFiles__Output } from './sexton/v1/HiddenFiles.js';
import type { Hold as _sexton_v1_Hold, Hold__Output as _sexton_v1_Hold__Output } from './sexton/v1/Hold.js';
import type { ListPurgesRequest as _sexton_v1_ListPurgesRequest, ListPurgesRequest__Output as _sexton_v1_ListPurgesRequest__Output } from './sexton/v1/ListPurgesRequest.js';
import type { ListPurgesResponse as _sexton_v1_ListPurgesResponse, ListPurgesResponse__Output as _sexton_v1_ListPurgesResponse__Output } from './sexton/v1/ListPurgesResponse.js';
import type { ListReceiptsRequest as _sexton_v1_ListReceiptsRequest, ListReceiptsRequest__Output as _sexton_v1_ListReceiptsRequest__Output } from './sexton/v1/ListReceiptsRequest.js';
import type { ListReceiptsResponse as _sexton_v1_ListReceiptsResponse, ListReceiptsResponse__Output as _sexton_v1_ListReceiptsResponse__Output } from './sexton/v1/ListReceiptsResponse.js';
import type { ListUsageRequest as _sexton_v1_ListUsageRequest, ListUsageRequest__Output as _sexton_v1_ListUsageRequest__Output } from './sexton/v1/ListUsageRequest.js';
import type { ListUsageResponse as _sexton_v1_ListUsageResponse, ListUsageResponse__Output as _sexton_v1_ListUsageResponse__Output } from './sexton/v1/ListUsageResponse.js';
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
import type { PurgedStreamCheck as _sexton_v1_PurgedStreamCheck, PurgedStreamCheck__Output as _sexton_v1_PurgedStreamCheck__Output } from './sexton/v1/PurgedStreamCheck.js';
import type { RepairStep as _sexton_v1_RepairStep, RepairStep__Output as _sexton_v1_RepairStep__Output } from './sexton/v1/RepairStep.js';
import type { RepairStreamRequest as _sexton_v1_RepairStreamRequest, RepairStreamRequest__Output as _sexton_v1_RepairStreamRequest__Output } from './sexton/v1/RepairStreamRequest.js';
import type { RepairStreamResponse as _sexton_v1_RepairStreamResponse, RepairStreamResponse__Output as _sexton_v1_RepairStreamResponse__Output } from './sexton/v1/RepairStreamResponse.js';
import type { ResumePurgesRequest as _sexton_v1_ResumePurgesRequest, ResumePurgesRequest__Output as _sexton_v1_ResumePurgesRequest__Output } from './sexton/v1/ResumePurgesRequest.js';
import type { ResumePurgesResponse as _sexton_v1_ResumePurgesResponse, ResumePurgesResponse__Output as _sexton_v1_ResumePurgesResponse__Output } from './sexton/v1/ResumePurgesResponse.js';
import type { RetryPurgeRequest as _sexton_v1_RetryPurgeRequest, RetryPurgeRequest__Output as _sexton_v1_RetryPurgeRequest__Output } from './sexton/v1/RetryPurgeRequest.js';
import type { RetryPurgeResponse as _sexton_v1_RetryPurgeResponse, RetryPurgeResponse__Output as _sexton_v1_RetryPurgeResponse__Output } from './sexton/v1/RetryPurgeResponse.js';
import type { RunningScan as _sexton_v1_RunningScan, RunningScan__Output as _sexton_v1_RunningScan__Output } from './sexton/v1/RunningScan.js';
import type { ScanState as _sexton_v1_ScanState, ScanState__Output as _sexton_v1_ScanState__Output } from './sexton/v1/ScanState.js';
import type { SeenRetention as _sexton_v1_SeenRetention, SeenRetention__Output as _sexton_v1_SeenRetention__Output } from './sexton/v1/SeenRetention.js';
import type { SetPolicyRequest as _sexton_v1_SetPolicyRequest, SetPolicyRequest__Output as _sexton_v1_SetPolicyRequest__Output } from './sexton/v1/SetPolicyRequest.js';
import type { SetPolicyResponse as _sexton_v1_SetPolicyResponse, SetPolicyResponse__Output as _sexton_v1_SetPolicyResponse__Output } from './sexton/v1/SetPolicyResponse.js';
import type { StartScanRequest as _sexton_v1_StartScanRequest, StartScanRequest__Output as _sexton_v1_StartScanRequest__Output } from './sexton/v1/StartScanRequest.js';
import type { StartScanResponse as _sexton_v1_StartScanResponse, StartScanResponse__Output as _sexton_v1_StartScanResponse__Output } from './sexton/v1/StartScanResponse.js';
import type { StorageServiceClient as _sexton_v1_StorageServiceClient, StorageServiceDefinition as _sexton_v1_StorageServiceDefinition } from './sexton/v1/StorageService.js';
import type { StoreLoad as _sexton_v1_StoreLoad, StoreLoad__Output as _sexton_v1_StoreLoad__Output } from './sexton/v1/StoreLoad.js';
import type { StoredAmount as _sexton_v1_StoredAmount, StoredAmount__Output as _sexton_v1_StoredAmount__Output } from './sexton/v1/StoredAmount.js';
import type { Stream as _sexton_v1_Stream, Stream__Output as _sexton_v1_Stream__Output } from './sexton/v1/Stream.js';
import type { StreamCheck as _sexton_v1_StreamCheck, StreamCheck__Output as _sexton_v1_StreamCheck__Output } from './sexton/v1/StreamCheck.js';
import type { StreamUsage as _sexton_v1_StreamUsage, StreamUsage__Output as _sexton_v1_StreamUsage__Output } from './sexton/v1/StreamUsage.js';
import type { UsagePoint as _sexton_v1_UsagePoint, UsagePoint__Output as _sexton_v1_UsagePoint__Output } from './sexton/v1/UsagePoint.js';
import type { UsageTotals as _sexton_v1_UsageTotals, UsageTotals__Output as _sexton_v1_UsageTotals__Output } from './sexton/v1/UsageTotals.js';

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
      AcknowledgeDamageRequest: MessageTypeDefinition<_sexton_v1_AcknowledgeDamageRequest, _sexton_v1_AcknowledgeDamageRequest__Output>
      AcknowledgeDamageResponse: MessageTypeDefinition<_sexton_v1_AcknowledgeDamageResponse, _sexton_v1_AcknowledgeDamageResponse__Output>
      AdoptAs: EnumTypeDefinition
      AdoptStreamRequest: MessageTypeDefinition<_sexton_v1_AdoptStreamRequest, _sexton_v1_AdoptStreamRequest__Output>
      AdoptStreamResponse: MessageTypeDefinition<_sexton_v1_AdoptStreamResponse, _sexton_v1_AdoptStreamResponse__Output>
      AmendReceiptRequest: MessageTypeDefinition<_sexton_v1_AmendReceiptRequest, _sexton_v1_AmendReceiptRequest__Output>
      AmendReceiptResponse: MessageTypeDefinition<_sexton_v1_AmendReceiptResponse, _sexton_v1_AmendReceiptResponse__Output>
      Amount: MessageTypeDefinition<_sexton_v1_Amount, _sexton_v1_Amount__Output>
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
      CheckFinding: MessageTypeDefinition<_sexton_v1_CheckFinding, _sexton_v1_CheckFinding__Output>
      CheckFindingKind: EnumTypeDefinition
      CheckHeader: MessageTypeDefinition<_sexton_v1_CheckHeader, _sexton_v1_CheckHeader__Output>
      CheckLeftOut: MessageTypeDefinition<_sexton_v1_CheckLeftOut, _sexton_v1_CheckLeftOut__Output>
      CheckProgress: MessageTypeDefinition<_sexton_v1_CheckProgress, _sexton_v1_CheckProgress__Output>
      CheckScope: EnumTypeDefinition
      CheckSeverity: EnumTypeDefinition
      CheckStreamsRequest: MessageTypeDefinition<_sexton_v1_CheckStreamsRequest, _sexton_v1_CheckStreamsRequest__Output>
      CheckStreamsResponse: MessageTypeDefinition<_sexton_v1_CheckStreamsResponse, _sexton_v1_CheckStreamsResponse__Output>
      CheckSummary: MessageTypeDefinition<_sexton_v1_CheckSummary, _sexton_v1_CheckSummary__Output>
      CheckTarget: MessageTypeDefinition<_sexton_v1_CheckTarget, _sexton_v1_CheckTarget__Output>
      CheckedFile: MessageTypeDefinition<_sexton_v1_CheckedFile, _sexton_v1_CheckedFile__Output>
      Consistency: EnumTypeDefinition
      DrainWait: EnumTypeDefinition
      EstimateBasis: EnumTypeDefinition
      FinishedScan: MessageTypeDefinition<_sexton_v1_FinishedScan, _sexton_v1_FinishedScan__Output>
      GetPolicyRequest: MessageTypeDefinition<_sexton_v1_GetPolicyRequest, _sexton_v1_GetPolicyRequest__Output>
      GetPolicyResponse: MessageTypeDefinition<_sexton_v1_GetPolicyResponse, _sexton_v1_GetPolicyResponse__Output>
      Growth: MessageTypeDefinition<_sexton_v1_Growth, _sexton_v1_Growth__Output>
      HiddenFiles: MessageTypeDefinition<_sexton_v1_HiddenFiles, _sexton_v1_HiddenFiles__Output>
      Hold: MessageTypeDefinition<_sexton_v1_Hold, _sexton_v1_Hold__Output>
      ListPurgesRequest: MessageTypeDefinition<_sexton_v1_ListPurgesRequest, _sexton_v1_ListPurgesRequest__Output>
      ListPurgesResponse: MessageTypeDefinition<_sexton_v1_ListPurgesResponse, _sexton_v1_ListPurgesResponse__Output>
      ListReceiptsRequest: MessageTypeDefinition<_sexton_v1_ListReceiptsRequest, _sexton_v1_ListReceiptsRequest__Output>
      ListReceiptsResponse: MessageTypeDefinition<_sexton_v1_ListReceiptsResponse, _sexton_v1_ListReceiptsResponse__Output>
      ListUsageRequest: MessageTypeDefinition<_sexton_v1_ListUsageRequest, _sexton_v1_ListUsageRequest__Output>
      ListUsageResponse: MessageTypeDefinition<_sexton_v1_ListUsageResponse, _sexton_v1_ListUsageResponse__Output>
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
      PurgedStreamCheck: MessageTypeDefinition<_sexton_v1_PurgedStreamCheck, _sexton_v1_PurgedStreamCheck__Output>
      Remainder: EnumTypeDefinition
      RepairOutcome: EnumTypeDefinition
      RepairStep: MessageTypeDefinition<_sexton_v1_RepairStep, _sexton_v1_RepairStep__Output>
      RepairStreamRequest: MessageTypeDefinition<_sexton_v1_RepairStreamRequest, _sexton_v1_RepairStreamRequest__Output>
      RepairStreamResponse: MessageTypeDefinition<_sexton_v1_RepairStreamResponse, _sexton_v1_RepairStreamResponse__Output>
      ResumePurgesRequest: MessageTypeDefinition<_sexton_v1_ResumePurgesRequest, _sexton_v1_ResumePurgesRequest__Output>
      ResumePurgesResponse: MessageTypeDefinition<_sexton_v1_ResumePurgesResponse, _sexton_v1_ResumePurgesResponse__Output>
      RetryPurgeRequest: MessageTypeDefinition<_sexton_v1_RetryPurgeRequest, _sexton_v1_RetryPurgeRequest__Output>
      RetryPurgeResponse: MessageTypeDefinition<_sexton_v1_RetryPurgeResponse, _sexton_v1_RetryPurgeResponse__Output>
      RunningScan: MessageTypeDefinition<_sexton_v1_RunningScan, _sexton_v1_RunningScan__Output>
      ScanState: MessageTypeDefinition<_sexton_v1_ScanState, _sexton_v1_ScanState__Output>
      SeenRetention: MessageTypeDefinition<_sexton_v1_SeenRetention, _sexton_v1_SeenRetention__Output>
      SetPolicyRequest: MessageTypeDefinition<_sexton_v1_SetPolicyRequest, _sexton_v1_SetPolicyRequest__Output>
      SetPolicyResponse: MessageTypeDefinition<_sexton_v1_SetPolicyResponse, _sexton_v1_SetPolicyResponse__Output>
      StartScanRequest: MessageTypeDefinition<_sexton_v1_StartScanRequest, _sexton_v1_StartScanRequest__Output>
      StartScanResponse: MessageTypeDefinition<_sexton_v1_StartScanResponse, _sexton_v1_StartScanResponse__Output>
      StopReason: EnumTypeDefinition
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
      StorageService: SubtypeConstructor<typeof grpc.Client, _sexton_v1_StorageServiceClient> & { service: _sexton_v1_StorageServiceDefinition }
      StoreLoad: MessageTypeDefinition<_sexton_v1_StoreLoad, _sexton_v1_StoreLoad__Output>
      StoredAmount: MessageTypeDefinition<_sexton_v1_StoredAmount, _sexton_v1_StoredAmount__Output>
      Stream: MessageTypeDefinition<_sexton_v1_Stream, _sexton_v1_Stream__Output>
      StreamCheck: MessageTypeDefinition<_sexton_v1_StreamCheck, _sexton_v1_StreamCheck__Output>
      StreamState: EnumTypeDefinition
      StreamUsage: MessageTypeDefinition<_sexton_v1_StreamUsage, _sexton_v1_StreamUsage__Output>
      UsageOrder: EnumTypeDefinition
      UsagePoint: MessageTypeDefinition<_sexton_v1_UsagePoint, _sexton_v1_UsagePoint__Output>
      UsageTotals: MessageTypeDefinition<_sexton_v1_UsageTotals, _sexton_v1_UsageTotals__Output>
    }
  }
}

