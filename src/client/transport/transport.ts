/**
 * The interface between the client and the network. `grpc-transport.ts` is the default implementation. The simulator
 * has its own one, and runs the same routing, retries, watches and pipelines on it.
 *
 * A transport makes exactly one try on exactly one endpoint. It never retries and never selects an endpoint. A try
 * fails in one of two ways: with the `SextonError` that the server returned, or with a {@link TransportError} if there
 * was no answer.
 */
import type { AcknowledgeDamageRequest } from '../../generated/sexton/v1/AcknowledgeDamageRequest.js';
import type { AcknowledgeDamageResponse__Output } from '../../generated/sexton/v1/AcknowledgeDamageResponse.js';
import type { AddMemberRequest } from '../../generated/sexton/v1/AddMemberRequest.js';
import type { AddMemberResponse__Output } from '../../generated/sexton/v1/AddMemberResponse.js';
import type { AdoptStreamRequest } from '../../generated/sexton/v1/AdoptStreamRequest.js';
import type { AdoptStreamResponse__Output } from '../../generated/sexton/v1/AdoptStreamResponse.js';
import type { AmendReceiptRequest } from '../../generated/sexton/v1/AmendReceiptRequest.js';
import type { AmendReceiptResponse__Output } from '../../generated/sexton/v1/AmendReceiptResponse.js';
import type { ApprovePurgeRequest } from '../../generated/sexton/v1/ApprovePurgeRequest.js';
import type { ApprovePurgeResponse__Output } from '../../generated/sexton/v1/ApprovePurgeResponse.js';
import type { AuditStorageRequest } from '../../generated/sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse__Output } from '../../generated/sexton/v1/AuditStorageResponse.js';
import type { BackupRequest } from '../../generated/sexton/v1/BackupRequest.js';
import type { BackupResponse__Output } from '../../generated/sexton/v1/BackupResponse.js';
import type { CheckStreamsRequest } from '../../generated/sexton/v1/CheckStreamsRequest.js';
import type { CheckStreamsResponse__Output } from '../../generated/sexton/v1/CheckStreamsResponse.js';
import type { CloseSessionRequest } from '../../generated/sexton/v1/CloseSessionRequest.js';
import type { CloseSessionResponse__Output } from '../../generated/sexton/v1/CloseSessionResponse.js';
import type { CreateStreamRequest } from '../../generated/sexton/v1/CreateStreamRequest.js';
import type { CreateStreamResponse__Output } from '../../generated/sexton/v1/CreateStreamResponse.js';
import type { DeleteStreamRequest } from '../../generated/sexton/v1/DeleteStreamRequest.js';
import type { DeleteStreamResponse__Output } from '../../generated/sexton/v1/DeleteStreamResponse.js';
import type { GetLeaderStatusRequest } from '../../generated/sexton/v1/GetLeaderStatusRequest.js';
import type { GetLeaderStatusResponse__Output } from '../../generated/sexton/v1/GetLeaderStatusResponse.js';
import type { GetNodeStatusRequest } from '../../generated/sexton/v1/GetNodeStatusRequest.js';
import type { GetNodeStatusResponse__Output } from '../../generated/sexton/v1/GetNodeStatusResponse.js';
import type { GetPolicyRequest } from '../../generated/sexton/v1/GetPolicyRequest.js';
import type { GetPolicyResponse__Output } from '../../generated/sexton/v1/GetPolicyResponse.js';
import type { GetStreamRequest } from '../../generated/sexton/v1/GetStreamRequest.js';
import type { GetStreamResponse__Output } from '../../generated/sexton/v1/GetStreamResponse.js';
import type { HoldStreamRequest } from '../../generated/sexton/v1/HoldStreamRequest.js';
import type { HoldStreamResponse__Output } from '../../generated/sexton/v1/HoldStreamResponse.js';
import type { KeepAliveRequest } from '../../generated/sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse__Output } from '../../generated/sexton/v1/KeepAliveResponse.js';
import type { ListPurgesRequest } from '../../generated/sexton/v1/ListPurgesRequest.js';
import type { ListPurgesResponse__Output } from '../../generated/sexton/v1/ListPurgesResponse.js';
import type { ListReceiptsRequest } from '../../generated/sexton/v1/ListReceiptsRequest.js';
import type { ListReceiptsResponse__Output } from '../../generated/sexton/v1/ListReceiptsResponse.js';
import type { ListSessionsRequest } from '../../generated/sexton/v1/ListSessionsRequest.js';
import type { ListSessionsResponse__Output } from '../../generated/sexton/v1/ListSessionsResponse.js';
import type { ListStreamsRequest } from '../../generated/sexton/v1/ListStreamsRequest.js';
import type { ListStreamsResponse__Output } from '../../generated/sexton/v1/ListStreamsResponse.js';
import type { ListUsageRequest } from '../../generated/sexton/v1/ListUsageRequest.js';
import type { ListUsageResponse__Output } from '../../generated/sexton/v1/ListUsageResponse.js';
import type { MutateStreamsRequest } from '../../generated/sexton/v1/MutateStreamsRequest.js';
import type { OpenSessionRequest } from '../../generated/sexton/v1/OpenSessionRequest.js';
import type { OpenSessionResponse__Output } from '../../generated/sexton/v1/OpenSessionResponse.js';
import type { PausePurgesRequest } from '../../generated/sexton/v1/PausePurgesRequest.js';
import type { PausePurgesResponse__Output } from '../../generated/sexton/v1/PausePurgesResponse.js';
import type { PromoteMemberRequest } from '../../generated/sexton/v1/PromoteMemberRequest.js';
import type { PromoteMemberResponse__Output } from '../../generated/sexton/v1/PromoteMemberResponse.js';
import type { ReleaseHoldRequest } from '../../generated/sexton/v1/ReleaseHoldRequest.js';
import type { ReleaseHoldResponse__Output } from '../../generated/sexton/v1/ReleaseHoldResponse.js';
import type { RemoveMemberRequest } from '../../generated/sexton/v1/RemoveMemberRequest.js';
import type { RemoveMemberResponse__Output } from '../../generated/sexton/v1/RemoveMemberResponse.js';
import type { RepairStreamRequest } from '../../generated/sexton/v1/RepairStreamRequest.js';
import type { RepairStreamResponse__Output } from '../../generated/sexton/v1/RepairStreamResponse.js';
import type { ResumePurgesRequest } from '../../generated/sexton/v1/ResumePurgesRequest.js';
import type { ResumePurgesResponse__Output } from '../../generated/sexton/v1/ResumePurgesResponse.js';
import type { RetryPurgeRequest } from '../../generated/sexton/v1/RetryPurgeRequest.js';
import type { RetryPurgeResponse__Output } from '../../generated/sexton/v1/RetryPurgeResponse.js';
import type { SetPolicyRequest } from '../../generated/sexton/v1/SetPolicyRequest.js';
import type { SetPolicyResponse__Output } from '../../generated/sexton/v1/SetPolicyResponse.js';
import type { StartScanRequest } from '../../generated/sexton/v1/StartScanRequest.js';
import type { StartScanResponse__Output } from '../../generated/sexton/v1/StartScanResponse.js';
import type { Stream__Output } from '../../generated/sexton/v1/Stream.js';
import type { TransferLeadershipRequest } from '../../generated/sexton/v1/TransferLeadershipRequest.js';
import type { TransferLeadershipResponse__Output } from '../../generated/sexton/v1/TransferLeadershipResponse.js';
import type { UndeleteStreamRequest } from '../../generated/sexton/v1/UndeleteStreamRequest.js';
import type { UndeleteStreamResponse__Output } from '../../generated/sexton/v1/UndeleteStreamResponse.js';
import type { WatchStreamsRequest } from '../../generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse__Output } from '../../generated/sexton/v1/WatchStreamsResponse.js';
import type { Received } from '../../rpc/received.js';
import type { SextonError } from '../../shared/errors.js';

/** Every call with one request and one answer, by its name in the service definition. */
export interface UnaryCalls {
  readonly CreateStream: Exchange<CreateStreamRequest, CreateStreamResponse__Output>;
  readonly GetStream: Exchange<GetStreamRequest, GetStreamResponse__Output>;
  readonly ListStreams: Exchange<ListStreamsRequest, ListStreamsResponse__Output>;
  readonly DeleteStream: Exchange<DeleteStreamRequest, DeleteStreamResponse__Output>;
  readonly UndeleteStream: Exchange<UndeleteStreamRequest, UndeleteStreamResponse__Output>;
  readonly GetLeaderStatus: Exchange<GetLeaderStatusRequest, Received<GetLeaderStatusResponse__Output>>;
  readonly GetNodeStatus: Exchange<GetNodeStatusRequest, GetNodeStatusResponse__Output>;
  readonly TransferLeadership: Exchange<TransferLeadershipRequest, TransferLeadershipResponse__Output>;
  readonly AddMember: Exchange<AddMemberRequest, AddMemberResponse__Output>;
  readonly PromoteMember: Exchange<PromoteMemberRequest, PromoteMemberResponse__Output>;
  readonly RemoveMember: Exchange<RemoveMemberRequest, RemoveMemberResponse__Output>;
  readonly ListPurges: Exchange<ListPurgesRequest, ListPurgesResponse__Output>;
  readonly RetryPurge: Exchange<RetryPurgeRequest, RetryPurgeResponse__Output>;
  readonly PausePurges: Exchange<PausePurgesRequest, PausePurgesResponse__Output>;
  readonly ResumePurges: Exchange<ResumePurgesRequest, ResumePurgesResponse__Output>;
  readonly AdoptStream: Exchange<AdoptStreamRequest, AdoptStreamResponse__Output>;
  readonly OpenSession: Exchange<OpenSessionRequest, OpenSessionResponse__Output>;
  readonly CloseSession: Exchange<CloseSessionRequest, CloseSessionResponse__Output>;
  readonly ListSessions: Exchange<ListSessionsRequest, ListSessionsResponse__Output>;
  readonly HoldStream: Exchange<HoldStreamRequest, HoldStreamResponse__Output>;
  readonly ReleaseHold: Exchange<ReleaseHoldRequest, ReleaseHoldResponse__Output>;
  readonly ApprovePurge: Exchange<ApprovePurgeRequest, ApprovePurgeResponse__Output>;
  readonly GetPolicy: Exchange<GetPolicyRequest, GetPolicyResponse__Output>;
  readonly SetPolicy: Exchange<SetPolicyRequest, SetPolicyResponse__Output>;
  readonly ListReceipts: Exchange<ListReceiptsRequest, ListReceiptsResponse__Output>;
  readonly AmendReceipt: Exchange<AmendReceiptRequest, AmendReceiptResponse__Output>;
  readonly RepairStream: Exchange<RepairStreamRequest, RepairStreamResponse__Output>;
  readonly AcknowledgeDamage: Exchange<AcknowledgeDamageRequest, AcknowledgeDamageResponse__Output>;
  readonly ListUsage: Exchange<ListUsageRequest, ListUsageResponse__Output>;
  readonly StartScan: Exchange<StartScanRequest, StartScanResponse__Output>;
}

interface Exchange<Request, Response> {
  readonly request: Request;
  readonly response: Response;
}

export type UnaryMethod = keyof UnaryCalls;

/** The limits of one try. */
export interface TrySettings {
  /** The try fails with `timeout` after this time. The server receives the deadline too. */
  readonly timeoutMs: number;
  /** Aborting it ends the try with `cancelled`. */
  readonly signal: AbortSignal;
  /** Names the span of the call, for the node. Undefined: the call is not traced. */
  readonly traceparent?: string | undefined;
}

/**
 * The answer to one mutation. Without `stream` and `error`: a delete with `allow_missing` of a stream that does not
 * exist.
 */
export interface MutationAnswer {
  readonly sequence: number;
  readonly stream?: Received<Stream__Output>;
  readonly error?: SextonError;
}

/** The two directions of one MutateStreams call. */
export interface MutationCall {
  /** Resolves when flow control allows the next frame. Rejects if the call broke. */
  send(frame: MutateStreamsRequest): Promise<void>;
  /** Declares that no more frames will be sent. Answers still arrive. */
  halfClose(): void;
  /** Ends when the server has answered everything after {@link halfClose}; throws when the call broke. */
  readonly answers: AsyncIterable<readonly MutationAnswer[]>;
}

/** One KeepAlive call. The caller sends a frame only after the previous one was answered, so that no queue can grow. */
export interface KeepAliveCall {
  /** Has no effect after the end of the call. */
  send(frame: KeepAliveRequest): void;
  /** Ends the call. Its handlers are not called afterwards. Idempotent. */
  close(): void;
}

/** The transport never calls these handlers synchronously from `openKeepAlive` or `send`. */
export interface KeepAliveHandlers {
  /** Called for each answer, in the order of the frames. */
  readonly onAnswer: (answer: KeepAliveResponse__Output) => void;
  /** Called once, unless the call was closed: with the refusal of the server, or with the error that broke the call. */
  readonly onEnd: (error: SextonError | TransportError) => void;
}

/** The connection to the nodes. The default uses gRPC; tests and simulators have their own. */
export interface ClientTransport {
  /** The id of the cluster that the transport is bound to; '' or undefined: it is not bound yet. */
  readonly clusterUid?: string;

  /** Makes one try of a call on one node. Rejects with SextonError if the node refused it, otherwise with TransportError. */
  unary<Method extends UnaryMethod>(
    endpoint: string,
    method: Method,
    request: UnaryCalls[Method]['request'],
    settings: TrySettings,
  ): Promise<UnaryCalls[Method]['response']>;

  /** Reads messages only as fast as the caller does. Aborting `signal` ends the call. */
  watchStreams(
    endpoint: string,
    request: WatchStreamsRequest,
    signal: AbortSignal,
  ): AsyncIterable<Received<WatchStreamsResponse__Output>>;

  /** Like {@link watchStreams}, but the node ends the call. Undefined if the transport does not support audits. */
  auditStorage?(
    endpoint: string,
    request: AuditStorageRequest,
    signal: AbortSignal,
  ): AsyncIterable<Received<AuditStorageResponse__Output>>;

  /** Like {@link auditStorage}. */
  checkStreams?(
    endpoint: string,
    request: CheckStreamsRequest,
    signal: AbortSignal,
  ): AsyncIterable<CheckStreamsResponse__Output>;

  /** Like {@link auditStorage}. */
  backup?(
    endpoint: string,
    request: BackupRequest,
    signal: AbortSignal,
  ): AsyncIterable<BackupResponse__Output>;

  /** Opens a pipeline to one node. Aborting `signal` ends it. */
  mutateStreams(endpoint: string, signal: AbortSignal): MutationCall;

  /** Opens a KeepAlive call to one node. */
  openKeepAlive(endpoint: string, handlers: KeepAliveHandlers): KeepAliveCall;

  /** Closes every connection. Calls in progress fail. Idempotent. */
  close(): void;
}

/**
 * Why a try has no answer from a server:
 *
 * - `unreachable`: there was no connection. The request was certainly not sent.
 * - `broken`: the connection broke, or a device in between answered. The request may have been executed.
 * - `timeout`: no answer arrived in time. The request may have been executed.
 * - `cancelled`: the caller aborted the try. The request may have been executed.
 */
export type TransportFailure = 'unreachable' | 'broken' | 'timeout' | 'cancelled';

/** A try that got no answer from a server. Calls that fail permanently reject with `SextonError`; this is its cause. */
export class TransportError extends Error {
  override readonly name = 'TransportError';
  readonly kind: TransportFailure;
  readonly endpoint: string;

  constructor(kind: TransportFailure, endpoint: string, message: string, options?: ErrorOptions) {
    super(`${endpoint}: ${message}`, options);
    this.kind = kind;
    this.endpoint = endpoint;
  }
}
