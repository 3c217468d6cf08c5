/**
 * What the limits of a principal include. Pure.
 *
 * A stream is within the limits by its tenant and name. A key of the bucket is within them if it lies in the folder of such a
 * stream, `name/` or `tenant/name/`, or below one of the principal's `extraPrefixes`. Whoever gives a stream a prefix decides what
 * its purge destroys, so that a check of the name alone would limit nothing.
 */
import { denied, type Principal, type StreamLimits } from '../../access/roles.js';
import { WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import { SCOPE_ENTRIES_MAX } from '../../catalog/limits.js';
import { isInScope, type StreamScope } from '../../catalog/sessions/scope.js';

export interface StreamName {
  readonly tenant: string;
  readonly name: string;
}

/** A message names at most this many entries of a list. */
const NAMED_MAX = 5;

/** Throws PERMISSION_DENIED. */
export function requireStream(principal: Principal, stream: StreamName): void {
  requireTenant(principal, stream.tenant);
  const { streams } = principal;
  if (isInScope(streams, stream)) return;
  throw denied(
    principal,
    `may only use streams whose names begin with ${anyOf(streams?.namePrefixes ?? [])}`,
  );
}

/** Throws PERMISSION_DENIED. */
export function requireTenant(principal: Principal, tenant: string): void {
  const tenants = principal.streams?.tenants;
  if (tenants === undefined || tenants.includes(tenant)) return;
  throw denied(principal, `may only use streams of the tenant ${anyOf(tenants)}`);
}

/** Throws PERMISSION_DENIED unless the principal may give the stream this prefix. '': a default prefix, in the stream's own folder. */
export function requirePrefix(principal: Principal, stream: StreamName & { readonly prefix: string }): void {
  requireStream(principal, stream);
  const { streams } = principal;
  const { tenant, name } = stream;
  if (streams === undefined) return;
  const prefix = stream.prefix === '' ? WRITER_LAYOUT.defaultPrefix(tenant, name) : stream.prefix;
  if (isExtra(streams, prefix) || isInFolders(streams, tenant, prefix)) return;
  const taken = tenant === '' ? tenantAt(streams, prefix) : undefined;
  throw denied(
    principal,
    taken === undefined
      ? `may only use prefixes that begin with ${anyOf([...foldersOf(streams, tenant), ...(streams.extraPrefixes ?? [])])}; 'extraPrefixes' in the access file allows more`
      : `may not give a stream without a tenant the folder of the tenant '${taken}'`,
  );
}

/** True if every key that begins with `prefix` is within the limits. */
export function includesKeys(limits: StreamLimits | undefined, prefix: string): boolean {
  if (limits === undefined || isExtra(limits, prefix)) return true;
  const [top = ''] = prefix.split('/', 1);
  return ['', top].some(
    (tenant) => (limits.tenants?.includes(tenant) ?? true) && isInFolders(limits, tenant, prefix),
  );
}

/** Throws PERMISSION_DENIED for a principal with limits. `what` affects or shows the streams of all tenants. */
export function requireWholeCluster(principal: Principal, what: string): void {
  if (principal.streams === undefined) return;
  throw denied(principal, `is limited to some streams and may not ${what}`);
}

/** The streams whose purges a session of this principal delays. A list that is too long is left out: a wider scope is safe. */
export function sessionScopeOf({ streams }: Principal): StreamScope | undefined {
  const [tenants, namePrefixes] = [streams?.tenants, streams?.namePrefixes].map((list) =>
    list !== undefined && list.length <= SCOPE_ENTRIES_MAX ? list : undefined,
  );
  return tenants === undefined && namePrefixes === undefined ? undefined : { tenants, namePrefixes };
}

function isExtra({ extraPrefixes = [] }: StreamLimits, prefix: string): boolean {
  return extraPrefixes.some((extra) => prefix.startsWith(extra));
}

function isInFolders(limits: StreamLimits, tenant: string, prefix: string): boolean {
  if (tenant === '' && tenantAt(limits, prefix) !== undefined) return false;
  return foldersOf(limits, tenant).some((start) => prefix.startsWith(start));
}

/** How the folders of the allowed streams of one tenant begin, in plain text and in Parseable's encoding. */
function foldersOf({ namePrefixes = [''] }: StreamLimits, tenant: string): readonly string[] {
  const starts = namePrefixes.flatMap((start) => [
    tenant === '' ? start : `${tenant}/${start}`,
    WRITER_LAYOUT.defaultPrefix(tenant, start).slice(0, -1),
  ]);
  return [...new Set(starts)];
}

/** A known tenant that has keys beginning with `prefix`. `acme/` is the folder of both the tenant and the stream of that name. */
function tenantAt({ knownTenants = [] }: StreamLimits, prefix: string): string | undefined {
  return knownTenants.find(
    (tenant) => tenant !== '' && (prefix.startsWith(`${tenant}/`) || tenant.startsWith(prefix)),
  );
}

function anyOf(texts: readonly string[]): string {
  const named = texts.slice(0, NAMED_MAX).map((text) => `'${text}'`);
  if (texts.length > NAMED_MAX) named.push(`${texts.length - NAMED_MAX} more`);
  return named.join(' or ');
}
