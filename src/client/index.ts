/**
 * The public API of the package: everything that a program needs to use a Sexton cluster. Nothing else is public.
 * docs/client.md explains how to use it.
 *
 * @module
 */
export { SextonClient } from './sexton-client.js';
export type {
  CreateOptions,
  ProtectOptions,
  ReadOptions,
  ValidatedWriteOptions,
  WriteOptions,
} from './calls/options.js';
export type {
  AmendReceiptInput,
  RecordLateEventsInput,
  ApproveInput,
  EndGracePeriodInput,
  GuardCalls,
  HoldInput,
  ListReceiptsInput,
  PolicyOptions,
  ReleaseInput,
} from './guards/guard-calls.js';
export type {
  CheckInput,
  ListUsageInput,
  RepairInput,
  StorageCalls,
  UsageTrend,
} from './storage/storage-calls.js';
export type { CallOptions } from './calls/call-runner.js';
export { parseEndpoints } from './options.js';
export type { SextonClientOptions } from './options.js';
export type { StreamName, StreamSelector } from './calls/requests.js';
export type { CreateStreamInput, DeleteStreamInput, ListStreamsInput } from './streams/requests.js';
export type { FinishRecoveryOptions } from './purges/finish-recovery.js';
export type { ListPurgesInput, RetryPurgeInput } from './purges/requests.js';
export type {
  GuardOptions,
  IngestSessionEnd,
  IngestSessionOptions,
  IngestSessionStatus,
  UploadTarget,
} from './ingest/options.js';
export type { CloseSessionOptions, ListSessionsInput, SessionCalls } from './ingest/session-calls.js';
export type { IngestSession } from './ingest/ingest-session.js';
export { UploadNotApplied } from './ingest/upload.js';
export type { Upload, UploadContext } from './ingest/upload.js';
export { guardS3 } from './s3/guard-s3.js';
export type { GuardS3Options, S3ClientLike } from './s3/guard-s3.js';
export type { MutateOptions, Mutation, MutationResult } from './streams/mutations.js';
export type {
  Confirmations,
  ConfirmedReport,
  NodeProblems,
  SessionLease,
  SessionLeaseEnd,
  SessionLeaseOptions,
  TakenUp,
} from './ingest/session-lease.js';
export type { BackupOptions } from './cluster/backup.js';
export type { FollowOptions, StreamChange, StreamView, StreamViewState } from './streams/stream-view.js';
export type { WatchOptions } from './streams/watch.js';
export { TransportError } from './transport/transport.js';
export type {
  ClientTransport,
  KeepAliveCall,
  KeepAliveHandlers,
  MutationAnswer,
  MutationCall,
  TransportFailure,
  TrySettings,
} from './transport/transport.js';
export type * from './audit/types.js';
export type * from './types.js';
export * from '../shared/vocabulary/enum-names.js';
export type { CertificatePaths } from '../rpc/certificate-files.js';
export { REASONS, RETRY_ADVICE, SextonError } from '../shared/errors.js';
export type { FieldViolation, Reason, RetryAdvice, SextonErrorDetails } from '../shared/errors.js';
export type { Clock, Timer } from '../shared/clock.js';
export type { Logger } from '../shared/logger.js';
export type { Random } from '../shared/random.js';
export type { OpenTelemetryApi } from '../shared/tracing.js';
