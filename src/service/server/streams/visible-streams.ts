/**
 * What a principal with limits sees of the list of streams. It sees nothing of other streams, not even in a page token, which
 * contains the key at which a scan stopped.
 */
import type { StreamLimits } from '../../access/roles.js';
import { decodeStreamListKey, listingKey } from '../../catalog/keys.js';
import { tenantViolations } from '../../catalog/names.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { Consistency } from '../../node/api/calls.js';
import type { ListStreamsQuery, StreamPage, StreamsApi } from '../../node/api/streams-api.js';
import type { Caller } from '../grpc/call-scope.js';

/** A page has the streams of one read. Its revision is that of the first read, so that a watch from there misses nothing. */
export async function listVisibleStreams(
  streams: Pick<StreamsApi, 'listStreams'>,
  query: ListStreamsQuery,
  consistency: Consistency,
  caller: Caller,
): Promise<StreamPage> {
  const limits = caller.principal.streams;
  if (limits === undefined) return streams.listStreams(query, consistency, caller);
  const scope = { tenants: limits.tenants, namePrefixes: limits.namePrefixes };
  const namePrefix = narrowed(query.namePrefix, limits);
  const tenants = tenantsToRead(query, limits);
  let { after } = query;
  let revision: StreamPage['revision'] | undefined;
  for (let at = 0; ;) {
    caller.signal.throwIfAborted();
    const step = { ...query, tenant: tenants[at], namePrefix, after, scope };
    const page = await streams.listStreams(step, revision === undefined ? consistency : 'local', caller);
    revision ??= page.revision;
    if (page.next === undefined) at++;
    after = page.next;
    const last = page.streams.at(-1);
    if (at >= tenants.length || isVisibleKey(limits, after)) return { ...page, revision };
    if (last !== undefined)
      return { ...page, revision, next: listingKey(last.tenant, last.name, last.incarnation) };
  }
}

/** In the order of the list. Undefined stands for all tenants. Never empty. */
function tenantsToRead(
  { tenant, after }: ListStreamsQuery,
  { tenants = [] }: StreamLimits,
): readonly (string | undefined)[] {
  const first = after === undefined ? '' : decodeStreamListKey(after).tenant;
  const rest = [...new Set(tenants)].filter((each) => each >= first && tenantViolations(each).length === 0);
  return tenant === undefined && rest.length > 0 ? rest.sort() : [tenant];
}

/** A name prefix lets the scan skip other names without reading their records. */
function narrowed(namePrefix: string, { namePrefixes = [] }: StreamLimits): string {
  const [only] = namePrefixes;
  return namePrefixes.length === 1 && only?.startsWith(namePrefix) ? only : namePrefix;
}

export function isVisibleKey(limits: StreamLimits | undefined, key: Uint8Array | undefined): boolean {
  return key !== undefined && isInScope(limits, decodeStreamListKey(key));
}
