/**
 * Who may do what. A principal has one role, a role has permissions, and every method needs one permission. The table is
 * closed: a method that is not in it is refused to everyone (`test/unit/server/access-control.test.ts` compares it with the proto files).
 */
import { SextonError } from '../shared/errors.js';

export const ROLES = ['reader', 'ingest', 'operator', 'admin'] as const;
export type Role = (typeof ROLES)[number];

/**
 * - `read`: streams, sessions, purges, status, metrics.
 * - `create`: create streams.
 * - `upload`: the sessions of ingest nodes, which delay purges.
 * - `delete`: delete and undelete streams.
 * - `operate`: purges, audits, adoption, leadership.
 * - `administer`: members and backups.
 */
export type Permission = 'read' | 'create' | 'upload' | 'delete' | 'operate' | 'administer';

const PERMISSIONS: Readonly<Record<Role, readonly Permission[]>> = {
  reader: ['read'],
  ingest: ['read', 'create', 'upload'],
  operator: ['read', 'create', 'upload', 'delete', 'operate'],
  admin: ['read', 'create', 'upload', 'delete', 'operate', 'administer'],
};

/**
 * `Service/Method`. MutateStreams also checks each mutation: a delete in it needs `delete`. Each call in MultiplexCalls is
 * checked like a call of its own.
 */
export const METHOD_PERMISSION: ReadonlyMap<string, Permission> = new Map<string, Permission>([
  ['StreamService/GetStream', 'read'],
  ['StreamService/ListStreams', 'read'],
  ['StreamService/WatchStreams', 'read'],
  ['StreamService/MultiplexCalls', 'read'],
  ['StreamService/CreateStream', 'create'],
  ['StreamService/MutateStreams', 'create'],
  ['StreamService/DeleteStream', 'delete'],
  ['StreamService/UndeleteStream', 'delete'],
  ['IngestService/OpenSession', 'upload'],
  ['IngestService/KeepAlive', 'upload'],
  ['IngestService/CloseSession', 'upload'],
  ['IngestService/ListSessions', 'read'],
  ['ClusterService/GetLeaderStatus', 'read'],
  ['ClusterService/GetNodeStatus', 'read'],
  ['ClusterService/TransferLeadership', 'operate'],
  ['ClusterService/AddMember', 'administer'],
  ['ClusterService/PromoteMember', 'administer'],
  ['ClusterService/RemoveMember', 'administer'],
  ['ClusterService/Backup', 'administer'],
  ['StorageService/ListPurges', 'read'],
  ['StorageService/RetryPurge', 'operate'],
  ['StorageService/PausePurges', 'operate'],
  ['StorageService/ResumePurges', 'operate'],
  ['StorageService/AuditStorage', 'operate'],
  ['StorageService/AdoptStream', 'operate'],
]);

export type Principal = NamedPrincipal | Anyone;

/** An authenticated caller. */
export interface NamedPrincipal {
  /** As in the access file. */
  readonly name: string;
  readonly role: Role;
  /** Streams that it may create and delete. Undefined = all. */
  readonly streams?: StreamScope | undefined;
  /** Undefined = no limit. */
  readonly requestsPerSecond?: number | undefined;
}

export interface StreamScope {
  /** Undefined = every tenant. */
  readonly tenants?: readonly string[] | undefined;
  /** Undefined = every name. */
  readonly namePrefixes?: readonly string[] | undefined;
}

/** Every caller, while access control is off. It has no name and no limits. */
interface Anyone {
  readonly name: undefined;
  readonly role: 'admin';
  readonly streams?: undefined;
  readonly requestsPerSecond?: undefined;
}

export const ANYONE: Principal = { name: undefined, role: 'admin' };

/** Throws PERMISSION_DENIED. `what`: the method, or the action, for the message. */
export function requirePermission(
  principal: Principal,
  permission: Permission | undefined,
  what: string,
): void {
  if (permission !== undefined && PERMISSIONS[principal.role].includes(permission)) return;
  const able = ROLES.filter((role) => permission !== undefined && PERMISSIONS[role].includes(permission));
  const needed = able.length === 0 ? '' : `, which needs the role ${able.join(' or ')}`;
  throw denied(principal, `has the role ${principal.role} and may not use ${what}${needed}`);
}

/** The name under which a principal must have opened the sessions that it uses. Undefined: it may use all. */
export function sessionOwner({ name, role }: Principal): string | undefined {
  return PERMISSIONS[role].includes('operate') ? undefined : name;
}

/** Throws PERMISSION_DENIED if the stream is not one of the principal's. */
export function requireStream(principal: Principal, tenant: string, name: string): void {
  const { tenants, namePrefixes } = principal.streams ?? {};
  const isTenant = tenants === undefined || tenants.includes(tenant);
  if (isTenant && (namePrefixes === undefined || namePrefixes.some((prefix) => name.startsWith(prefix))))
    return;
  const limit = isTenant
    ? `streams whose names begin with ${namePrefixes?.map(quoted).join(' or ') ?? ''}`
    : `streams of the tenants ${tenants.map(quoted).join(', ')}`;
  throw denied(principal, `may only change ${limit}`);
}

function denied({ name = 'anyone', role }: Principal, reason: string): SextonError {
  return new SextonError('PERMISSION_DENIED', `${name} ${reason}`, { metadata: { principal: name, role } });
}

function quoted(text: string): string {
  return `'${text}'`;
}
