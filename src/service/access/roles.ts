/**
 * Who may do what. A principal has one role, a role has permissions, and every method needs one permission. `service/server/methods.ts` says
 * which, and applies it with the limits of a principal to a request.
 */
import { SextonError } from '../../shared/errors.js';

export const ROLES = ['reader', 'ingest', 'operator', 'admin'] as const;
export type Role = (typeof ROLES)[number];

export function isRole(text: string | undefined): text is Role {
  return ROLES.some((role) => role === text);
}

/**
 * - `read`: streams, sessions, purges, receipts, storage use, the policy, status, metrics.
 * - `create`: create streams.
 * - `upload`: the sessions of ingest nodes, which delay purges.
 * - `delete`: delete and undelete streams.
 * - `operate`: purges, placing holds, audits, checks, repairs, scans, adoption, leadership.
 * - `administer`: members, backups, and whatever weakens a guard: the policy, approvals, releasing holds.
 */
export type Permission = 'read' | 'create' | 'upload' | 'delete' | 'operate' | 'administer';

const PERMISSIONS: Readonly<Record<Role, readonly Permission[]>> = {
  reader: ['read'],
  ingest: ['read', 'create', 'upload'],
  operator: ['read', 'create', 'upload', 'delete', 'operate'],
  admin: ['read', 'create', 'upload', 'delete', 'operate', 'administer'],
};

export type Principal = NamedPrincipal | Anyone;

/** An authenticated caller. */
export interface NamedPrincipal {
  /** As in the access file. */
  readonly name: string;
  readonly role: Role;
  /** The streams that it may read and change. Undefined = all, and the cluster as a whole. */
  readonly streams?: StreamLimits | undefined;
  /** Undefined = no limit. */
  readonly requestsPerSecond?: number | undefined;
}

export interface StreamLimits {
  /** Undefined = every tenant. */
  readonly tenants?: readonly string[] | undefined;
  /** Undefined = every name. */
  readonly namePrefixes?: readonly string[] | undefined;
  /** Folders of the bucket that it may use besides those of its streams. Each ends in `/`. */
  readonly extraPrefixes?: readonly string[] | undefined;
  /** Every tenant that the access file names. A stream without a tenant may not take the folder of one. */
  readonly knownTenants?: readonly string[] | undefined;
}

/** Every caller, while access control is off. It has no name and no limits. */
interface Anyone {
  readonly name: undefined;
  readonly role: 'admin';
  readonly streams?: undefined;
  readonly requestsPerSecond?: undefined;
}

export const ANYONE: Principal = { name: undefined, role: 'admin' };

export function hasPermission({ role }: Principal, permission: Permission): boolean {
  return PERMISSIONS[role].includes(permission);
}

/** Throws PERMISSION_DENIED. `what`: the method, or the action, for the message. */
export function requirePermission(
  principal: Principal,
  permission: Permission | undefined,
  what: string,
): void {
  if (permission !== undefined && hasPermission(principal, permission)) return;
  const able = ROLES.filter((role) => permission !== undefined && PERMISSIONS[role].includes(permission));
  const needed = able.length === 0 ? '' : `, which needs the role ${able.join(' or ')}`;
  throw denied(principal, `has the role ${principal.role} and may not use ${what}${needed}`, able[0]);
}

/** The name under which a principal must have opened the sessions that it uses. Undefined: it may use all. */
export function sessionOwner(principal: Principal): string | undefined {
  return hasPermission(principal, 'operate') && principal.streams === undefined ? undefined : principal.name;
}

/** `reason` continues a sentence that begins with the principal's name. */
export function denied({ name = 'anyone', role }: Principal, reason: string, neededRole?: Role): SextonError {
  const metadata = { principal: name, role, ...(neededRole && { needed_role: neededRole }) };
  return new SextonError('PERMISSION_DENIED', `${name} ${reason}`, { metadata });
}
