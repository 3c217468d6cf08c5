/**
 * One row for each method of the API: who may call it, what a principal with limits may ask, and which node answers. The table is total:
 * a method of the proto files without a row does not compile.
 */
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import {
  denied,
  type Permission,
  type Principal,
  requirePermission,
  type StreamLimits,
} from '../access/roles.js';
import type { Method, RequestOf, ResponseOf } from '../../rpc/methods.js';
import { multiplexCallsDefinition } from '../../rpc/multiplexed-calls.js';
import {
  clusterServiceDefinition,
  ingestServiceDefinition,
  storageServiceDefinition,
} from '../../rpc/proto.js';
import { streamMethods } from '../../rpc/stream-responses.js';
import type { Lane } from './admission/call-admission.js';
import {
  includesKeys,
  requirePrefix,
  requireStream,
  requireTenant,
  requireWholeCluster,
} from './security/principal-limits.js';
import { visibleLeaderStatus, withVisibleAlarms } from './cluster/visible-status.js';
import { REQUEST_BYTES_MAX } from './request-sizes.js';

/** The encoder would drop a note for which the answer has no field. */
type TrueWithNote<Response> = Response extends { readonly note: string } ? true : never;

export interface MethodRow<Request = unknown, Response = unknown> {
  /** `read` also says that the method changes nothing: its successes are not in the access log, and its outcome is never unknown. */
  readonly permission: Permission;
  /** For a principal with limits. Throws PERMISSION_DENIED if the request is outside them. */
  readonly limits: (principal: Principal, request: Request) => void;
  /** For a principal with limits: its part of a unary answer, whichever node gave it. Handlers filter lists while they read them. */
  readonly visible?: (limits: StreamLimits, response: Response) => Response;
  /** Only the leader can answer this unary method. On other nodes its handler returns undefined, and the call is forwarded. */
  readonly needsLeader?: true;
  /** The method protects data. With scheduled backups, the leader runs it, and records the change before it answers (P10). */
  readonly isRecorded?: unknown extends Response ? true : TrueWithNote<Response>;
  /** The answer is about this node alone, so a caller that expects another cluster gets it too. */
  readonly ofAnyCluster?: true;
  /**
   * The stream has no span and does not count against the caller's rate limit, because the calls in it do. An empty stream costs no more
   * than a call above the limit.
   */
  readonly carriesCalls?: true;
  /** Where the call waits under load. Default: `ordinary`. The calls that a stream carries wait in the lanes of their own methods. */
  readonly lane?: Lane;
}

const METHODS = {
  CreateStream: { permission: 'create', limits: requirePrefix },
  GetStream: { permission: 'read', limits: requireStream, lane: 'read' },
  ListStreams: { permission: 'read', limits: requireListedTenant, lane: 'list' },
  WatchStreams: { permission: 'read', limits: requireListedTenant, lane: 'watch' },
  DeleteStream: { permission: 'delete', limits: requireStream },
  UndeleteStream: { permission: 'delete', limits: requireStream, lane: 'control', isRecorded: true },
  // Each mutation and each call in these two is also authorised like a single call.
  MutateStreams: { permission: 'create', limits: inHandler, lane: 'control' },
  MultiplexCalls: { permission: 'read', limits: inHandler, carriesCalls: true, lane: 'control' },

  OpenSession: { permission: 'upload', limits: inHandler, needsLeader: true },
  // Its handler relays each frame to the leader.
  KeepAlive: { permission: 'upload', limits: inHandler, lane: 'lease' },
  CloseSession: { permission: 'upload', limits: inHandler, needsLeader: true, lane: 'control' },
  ListSessions: { permission: 'read', limits: inHandler, needsLeader: true, lane: 'list' },

  HoldStream: { permission: 'operate', limits: requireStream, lane: 'control', isRecorded: true },
  // Otherwise a recovery would call the hold lost until its end is recorded. The same goes for a resume.
  ReleaseHold: { permission: 'administer', limits: requireStream, isRecorded: true },
  ApprovePurge: { permission: 'administer', limits: requireStream },
  EndGracePeriod: { permission: 'administer', limits: requireStream },
  // The policy applies to everybody, and its answer names no stream.
  GetPolicy: { permission: 'read', limits: inHandler },
  SetPolicy: { permission: 'administer', limits: wholeCluster('set the policy'), isRecorded: true },
  ListReceipts: { permission: 'read', limits: requireListedTenant, lane: 'list' },
  // The reason for a pause of all purges may name any stream.
  ListHistory: {
    permission: 'read',
    limits: streamOrCluster('read the history of the policy and of all purges'),
    lane: 'list',
  },
  AmendReceipt: { permission: 'operate', limits: requireStream },
  // Events wait for it.
  RecordLateEvents: { permission: 'upload', limits: requireStream, lane: 'control' },

  ListPurges: { permission: 'read', limits: requireListedPurges, needsLeader: true, lane: 'list' },
  RetryPurge: { permission: 'operate', limits: requireStream },
  PausePurges: {
    permission: 'operate',
    limits: streamOrCluster('pause or resume all purges'),
    needsLeader: true,
    lane: 'control',
    isRecorded: true,
  },
  ResumePurges: {
    permission: 'operate',
    limits: streamOrCluster('pause or resume all purges'),
    needsLeader: true,
    isRecorded: true,
  },
  FinishRecovery: { permission: 'administer', limits: wholeCluster('finish a recovery') },

  AuditStorage: { permission: 'operate', limits: requireAuditedKeys },
  AdoptStream: { permission: 'operate', limits: requirePrefix },
  CheckStreams: { permission: 'operate', limits: requireCheckedStreams },
  RepairStream: { permission: 'operate', limits: requireStream },
  AcknowledgeDamage: { permission: 'operate', limits: requireStream },
  SuspendRetention: { permission: 'operate', limits: requireStream },
  ListRetentionWork: { permission: 'read', limits: inHandler, needsLeader: true, lane: 'list' },
  ListUsage: { permission: 'read', limits: requireListedTenant, needsLeader: true, lane: 'list' },
  StartScan: { permission: 'operate', limits: wholeCluster('scan the whole bucket'), needsLeader: true },

  GetLeaderStatus: {
    permission: 'read',
    limits: inHandler,
    needsLeader: true,
    visible: visibleLeaderStatus,
    lane: 'status',
  },
  GetNodeStatus: {
    permission: 'read',
    limits: inHandler,
    visible: withVisibleAlarms,
    ofAnyCluster: true,
    lane: 'control',
  },
  TransferLeadership: {
    permission: 'operate',
    limits: wholeCluster('transfer leadership'),
    needsLeader: true,
    lane: 'control',
  },
  AddMember: {
    permission: 'administer',
    limits: wholeCluster('add members'),
    needsLeader: true,
    lane: 'control',
  },
  PromoteMember: {
    permission: 'administer',
    limits: wholeCluster('promote members'),
    needsLeader: true,
    lane: 'control',
  },
  RemoveMember: {
    permission: 'administer',
    limits: wholeCluster('remove members'),
    needsLeader: true,
    lane: 'control',
  },
  Backup: { permission: 'administer', limits: wholeCluster('make a backup, which contains all streams') },
  TestWebhook: { permission: 'operate', limits: wholeCluster('test the webhook') },
} as const satisfies { readonly [Name in Method]: MethodRow<RequestOf<Name>, ResponseOf<Name>> };

export type LeaderMethod = {
  [Name in Method]: (typeof METHODS)[Name] extends { needsLeader: true } ? Name : never;
}[Method];

/** The public services, with the codecs that the server uses. */
export const SERVICES: readonly ServiceDefinition[] = [
  { ...streamMethods, MultiplexCalls: multiplexCallsDefinition },
  ingestServiceDefinition,
  clusterServiceDefinition,
  storageServiceDefinition,
];

/** A row, with what the proto files say about its method. */
export interface ServedMethod extends MethodRow {
  /** `Service/Method`, as in messages, logs and metrics. */
  readonly name: string;
  readonly lane: Lane;
  /** The limit of one encoded request. */
  readonly bytesMax: number;
  readonly definition: MethodDefinition<unknown, unknown>;
}

export const SERVED_METHODS = Object.fromEntries(
  SERVICES.flatMap((service) => Object.entries(service)).map(([method, definition]) => [
    method,
    {
      lane: 'ordinary',
      ...METHODS[method as Method],
      name: definition.path.replace('/sexton.v1.', ''),
      bytesMax: REQUEST_BYTES_MAX[method as Method],
      definition,
    },
  ]),
) as Readonly<Record<Method, ServedMethod>>;

/** By `Service/Method`. */
export const METHOD_PERMISSION: ReadonlyMap<string, Permission> = new Map(
  Object.values(SERVED_METHODS).map(({ name, permission }) => [name, permission]),
);

/**
 * The one decision whether a principal may make a request. Every call passes it before its handler runs, whether it comes alone,
 * multiplexed or in a pipeline. Throws PERMISSION_DENIED. `request`: decoded, with all its fields.
 */
export function authorize(principal: Principal, method: ServedMethod, request: unknown): void {
  requirePermission(principal, method.permission, method.name);
  if (principal.streams !== undefined) method.limits(principal, request);
}

/** The request names nothing. The limits apply to each message of the call, or to its answer. */
function inHandler(): void {
  return;
}

function wholeCluster(what: string): (principal: Principal) => void {
  return (principal) => requireWholeCluster(principal, what);
}

function requireListedTenant(
  principal: Principal,
  { tenant, allTenants }: { readonly tenant: string; readonly allTenants: boolean },
): void {
  if (!allTenants) requireTenant(principal, tenant);
}

function requireListedPurges(principal: Principal, request: RequestOf<'ListPurges'>): void {
  const { tenant, name } = request;
  if (name === undefined) requireListedTenant(principal, request);
  else requireStream(principal, { tenant, name });
}

function streamOrCluster(
  what: string,
): (principal: Principal, request: Pick<RequestOf<'PausePurges'>, 'target'>) => void {
  return (principal, { target }) =>
    target ? requireStream(principal, target) : requireWholeCluster(principal, what);
}

/** A check that names no stream is filtered by its handler. */
function requireCheckedStreams(principal: Principal, { streams }: RequestOf<'CheckStreams'>): void {
  for (const stream of streams) requireStream(principal, stream);
}

function requireAuditedKeys(principal: Principal, { prefix }: RequestOf<'AuditStorage'>): void {
  if (includesKeys(principal.streams, prefix)) return;
  throw denied(principal, 'is limited to some streams and may only audit a prefix within their folders');
}
