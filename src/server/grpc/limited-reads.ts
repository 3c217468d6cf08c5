/**
 * What a principal with limits sees of lists and alarms. It sees nothing of other streams, not even in a page token, which
 * contains the key at which a scan stopped.
 */
import type { StreamLimits } from '../../access/roles.js';
import { decodeStreamListKey, listingKey } from '../../catalog/keys.js';
import { tenantViolations } from '../../catalog/names.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { AlarmKind } from '../../node/api/alarm.js';
import type { Consistency } from '../../node/api/calls.js';
import type { PurgeListPage, PurgeListQuery, PurgesApi } from '../../node/api/purges-api.js';
import type { ListStreamsQuery, StreamPage, StreamsApi } from '../../node/api/streams-api.js';
import type { Caller } from './call-scope.js';

/** A page has the streams of one read. Its revision is that of the first read, so that a watch from there misses nothing. */
export async function listVisibleStreams(
  streams: Pick<StreamsApi, 'listStreams'>,
  query: ListStreamsQuery,
  consistency: Consistency,
  caller: Caller,
): Promise<StreamPage> {
  const limits = caller.principal.streams;
  if (limits === undefined) return streams.listStreams(query, consistency, caller);
  const select = (record: StreamRecord): boolean =>
    isInScope(limits, record) && (query.select?.(record) ?? true);
  const namePrefix = narrowed(query.namePrefix, limits);
  const tenants = tenantsToRead(query, limits);
  let { after } = query;
  let revision: StreamPage['revision'] | undefined;
  for (let at = 0; ;) {
    caller.signal.throwIfAborted();
    const step = { ...query, tenant: tenants[at], namePrefix, after, select };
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

function isVisibleKey(limits: StreamLimits | undefined, key: Uint8Array | undefined): boolean {
  return key !== undefined && isInScope(limits, decodeStreamListKey(key));
}

/** Reads what this node has applied. */
export async function listVisiblePurges(
  purges: Pick<PurgesApi, 'listPurges'>,
  query: PurgeListQuery,
  caller: Caller,
): Promise<PurgeListPage> {
  const limits = caller.principal.streams;
  const select: PurgeListQuery['select'] = (summary) => {
    const isSelected = query.select(summary);
    return (record) => isInScope(limits, record) && isSelected(record);
  };
  const streams: StreamRecord[] = [];
  for (let { from } = query; ;) {
    const pageSize = query.pageSize - streams.length;
    const page = await purges.listPurges({ ...query, from, pageSize, select }, 'local', caller);
    streams.push(...page.streams);
    const { next } = page;
    // Only the keys of purged streams contain names. A full page ends at a visible one.
    if (next?.list !== 'purged' || next.after === undefined || isVisibleKey(limits, next.after))
      return { ...page, streams };
    caller.signal.throwIfAborted();
    from = next;
  }
}

/** Alarms about members, clocks and the store. The text of any other kind, also of a future one, may name streams or principals. */
const NAMELESS_ALARMS: ReadonlySet<string> = new Set<AlarmKind>([
  'COMMITTED_ENTRIES_LOST',
  'DIGEST_MISMATCH',
  'TIME_UNKNOWN',
  'NO_FAULT_TOLERANCE',
  'MEMBER_UNREACHABLE',
  'MEMBERS_DISCONNECTED',
  'DISK_NEARLY_FULL',
  'STORAGE_NOT_READY',
  'FOREIGN_MARKER',
  'PURGES_PAUSED_AFTER_RESTORE',
  'PURGES_STOPPED',
  'COMMITTED_TIME_AHEAD',
  'CLOCK_OFFSET',
  'INSECURE',
]);

/** `kind` is spelled with or without `ALARM_KIND_`. */
export function withVisibleAlarms<
  Status extends { readonly alarms?: readonly { readonly kind?: string | number }[] },
>(limits: StreamLimits | undefined, status: Status): Status {
  if (limits === undefined) return status;
  const alarms = status.alarms?.map((alarm) =>
    NAMELESS_ALARMS.has(String(alarm.kind).replace('ALARM_KIND_', ''))
      ? alarm
      : { ...alarm, message: 'only a principal without limits sees the details of this alarm' },
  );
  return { ...status, alarms };
}
