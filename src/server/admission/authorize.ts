/**
 * The one decision whether a principal may make a request: its role must include the method, and the request must stay within its
 * limits. Pure. Every call passes it before its handler runs, whether it comes alone, multiplexed or in a pipeline.
 *
 * Answers that list things are not refused but filtered: see `grpc/limited-reads.ts`.
 */
import {
  denied,
  type Method,
  METHOD_PERMISSION,
  type Principal,
  requirePermission,
} from '../../access/roles.js';
import type { AuditStorageRequest__Output } from '../../generated/sexton/v1/AuditStorageRequest.js';
import type { CheckStreamsRequest__Output } from '../../generated/sexton/v1/CheckStreamsRequest.js';
import type { PausePurgesRequest__Output } from '../../generated/sexton/v1/PausePurgesRequest.js';
import {
  includesKeys,
  requirePrefix,
  requireStream,
  requireTenant,
  requireWholeCluster,
} from './principal-limits.js';

/** Throws PERMISSION_DENIED if the request is outside the limits. */
type LimitRule = (principal: Principal, request: never) => void;

/** The request names nothing. The handler applies the limits to each message of the call, or to its answer. */
const inHandler: LimitRule = () => undefined;

const wholeCluster =
  (what: string): LimitRule =>
  (principal) =>
    requireWholeCluster(principal, what);

/** The type demands a rule for each method. */
const LIMIT_RULES: Readonly<Record<Method, LimitRule>> = {
  'StreamService/CreateStream': requirePrefix,
  'StreamService/GetStream': requireStream,
  'StreamService/DeleteStream': requireStream,
  'StreamService/UndeleteStream': requireStream,
  'StreamService/HoldStream': requireStream,
  'StreamService/ReleaseHold': requireStream,
  'StreamService/ListStreams': requireListedTenant,
  'StreamService/WatchStreams': requireListedTenant,
  'StreamService/MutateStreams': inHandler,
  'StreamService/MultiplexCalls': inHandler,
  'IngestService/OpenSession': inHandler,
  'IngestService/KeepAlive': inHandler,
  'IngestService/CloseSession': inHandler,
  'IngestService/ListSessions': inHandler,
  'ClusterService/GetLeaderStatus': inHandler,
  'ClusterService/GetNodeStatus': inHandler,
  'ClusterService/TransferLeadership': wholeCluster('transfer leadership'),
  'ClusterService/AddMember': wholeCluster('add members'),
  'ClusterService/PromoteMember': wholeCluster('promote members'),
  'ClusterService/RemoveMember': wholeCluster('remove members'),
  'ClusterService/Backup': wholeCluster('make a backup, which contains all streams'),
  'StorageService/ListPurges': requireListedTenant,
  'StorageService/ListReceipts': requireListedTenant,
  'StorageService/AmendReceipt': requireStream,
  'StorageService/RetryPurge': requireStream,
  'StorageService/ApprovePurge': requireStream,
  'StorageService/PausePurges': requirePurgeTarget,
  'StorageService/ResumePurges': requirePurgeTarget,
  'StorageService/AuditStorage': requireAuditedKeys,
  'StorageService/AdoptStream': requirePrefix,
  'StorageService/CheckStreams': requireCheckedStreams,
  'StorageService/RepairStream': requireStream,
  'StorageService/AcknowledgeDamage': requireStream,
  'StorageService/ListUsage': requireListedTenant,
  'StorageService/StartScan': wholeCluster('scan the whole bucket'),
  // The policy applies to everybody, and its answer names no stream.
  'StorageService/GetPolicy': inHandler,
  'StorageService/SetPolicy': wholeCluster('set the policy'),
};

/** Throws PERMISSION_DENIED. `request`: the decoded request of `method`, with all its fields. */
export function authorize(principal: Principal, method: Method, request: unknown): void {
  requirePermission(principal, METHOD_PERMISSION.get(method), method);
  if (principal.streams !== undefined) LIMIT_RULES[method](principal, request as never);
}

function requireListedTenant(
  principal: Principal,
  { tenant, allTenants }: { readonly tenant: string; readonly allTenants: boolean },
): void {
  if (!allTenants) requireTenant(principal, tenant);
}

function requirePurgeTarget(principal: Principal, { target }: PausePurgesRequest__Output): void {
  if (target) requireStream(principal, target);
  else requireWholeCluster(principal, 'pause or resume all purges');
}

/** A check that names no stream is filtered by its handler. */
function requireCheckedStreams(principal: Principal, { streams }: CheckStreamsRequest__Output): void {
  for (const stream of streams) requireStream(principal, stream);
}

function requireAuditedKeys(principal: Principal, { prefix }: AuditStorageRequest__Output): void {
  if (includesKeys(principal.streams, prefix)) return;
  throw denied(principal, 'is limited to some streams and may only audit a prefix within their folders');
}
