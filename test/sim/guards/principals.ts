/**
 * The principals of a guarded world, and the oracle's own statement of their rights. It shares no code with the server's
 * authorisation, which it judges.
 */
import type { NamedPrincipal, Role } from '../../../src/service/access/roles.js';

export const TENANTS = ['acme', 'globex'] as const;

const limitedTo = (tenant: string) => ({ tenants: [tenant], knownTenants: TENANTS });

export const ROOT: NamedPrincipal = { name: 'root', role: 'admin' };
export const SECOND_ADMIN: NamedPrincipal = { name: 'second-admin', role: 'admin' };
/** Holds a session that never reports. */
export const ACME_INGEST: NamedPrincipal = {
  name: 'acme-ingest',
  role: 'ingest',
  streams: limitedTo('acme'),
};

export const PRINCIPALS: readonly NamedPrincipal[] = [
  ROOT,
  SECOND_ADMIN,
  ACME_INGEST,
  { name: 'ci', role: 'operator' },
  { name: 'acme-ops', role: 'operator', streams: limitedTo('acme') },
  { name: 'globex-admin', role: 'admin', streams: limitedTo('globex') },
];

const RANKS: readonly Role[] = ['reader', 'ingest', 'operator', 'admin'];

/** `folder`: the first segment of a key, which is a tenant's name. Undefined: the whole cluster. */
export function hasRight(name: string | undefined, role: Role, folder: string | undefined): boolean {
  const principal = PRINCIPALS.find((each) => each.name === name);
  if (principal === undefined || RANKS.indexOf(principal.role) < RANKS.indexOf(role)) return false;
  const tenants = principal.streams?.tenants;
  return tenants === undefined || (folder !== undefined && tenants.includes(folder));
}
