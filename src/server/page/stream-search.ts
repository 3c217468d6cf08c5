/** The list of streams on the status page: by state, and by any part of the name. Records are those that this node has applied. */
import { decodeStreamListKey, listingKey } from '../../catalog/keys.js';
import { STREAM_STATES, type StreamRecord, type StreamState } from '../../catalog/types.js';
import type { StreamSelector, StreamsApi } from '../../node/api/streams-api.js';
import { SextonError } from '../../shared/errors.js';
import type { Caller } from '../grpc/call-scope.js';
import { listVisibleStreams } from '../grpc/limited-reads.js';
import { WIRE_STATE } from '../streams/messages.js';
import type { StreamList, StreamRow } from './status-document.js';
import type { SizedList, SizedRow } from './usage-document.js';
import { toRowUsage, type UsageReader } from './usage-reader.js';

const ROWS = 50;
const SEARCH_STEP = { states: [], pageSize: 500 };
/** One request compares at most this many names. The page shows how far it came, and may continue. */
const EXAMINED_MAX = 20_000;
const SEARCH_CHARACTERS_MAX = 255;

interface Search {
  readonly state: StreamState | undefined;
  /** In lower case. */
  readonly search: string;
  /** The `next` of the previous page. */
  readonly from: string;
}

/** `query`: `state`, `search`, `sort` and `after`, all optional. Rejects with INVALID_ARGUMENT. */
export async function searchStreams(
  streams: StreamsApi,
  usage: UsageReader,
  query: URLSearchParams,
  caller: Caller,
): Promise<SizedList> {
  const asked = {
    state: STREAM_STATES.find((each) => each === query.get('state')),
    search: (query.get('search') ?? '').slice(0, SEARCH_CHARACTERS_MAX).toLowerCase(),
    from: query.get('after') ?? '',
  };
  const sort = query.get('sort');
  if (sort === 'size' || sort === 'growth')
    return bySize(
      streams,
      usage.sorted(sort === 'size' ? 'USAGE_ORDER_SIZE' : 'USAGE_ORDER_GROWTH'),
      asked,
      caller,
    );
  const list = await byName(streams, asked, caller);
  const sizes = await usage.sizes(list.streams.map(({ incarnation }) => incarnation));
  return {
    ...list,
    streams: list.streams.map((row) => ({ ...row, usage: sizes.get(row.incarnation) ?? null })),
  };
}

/** Has only streams with a size. A scan keeps a limited number of them, so that a page can begin at a position. */
async function bySize(
  streams: StreamsApi,
  sorted: ReturnType<UsageReader['sorted']>,
  { state, search, from }: Search,
  caller: Caller,
): Promise<SizedList> {
  if (!/^\d{0,9}$/.test(from)) throw notFromAnswer();
  const rows: SizedRow[] = [];
  let position = 0;
  for await (const entry of sorted) {
    if (position++ < Number(from) || !hasInName(entry, search)) continue;
    if (state !== undefined && entry.state !== WIRE_STATE[state]) continue;
    if (rows.length === ROWS) return { streams: rows, next: String(position - 1), examined: position };
    const record = await findStream(streams, entry, caller);
    if (record !== undefined) rows.push({ ...toStreamRow(record), usage: toRowUsage(entry) });
  }
  return { streams: rows, next: '', examined: position };
}

/** Undefined: this node does not know the stream, or not that incarnation. */
export async function findStream(
  streams: StreamsApi,
  { tenant, name, incarnation }: StreamSelector,
  caller: Caller,
): Promise<StreamRecord | undefined> {
  try {
    return (await streams.getStream({ tenant, name, incarnation }, 'local', caller)).stream;
  } catch (error) {
    const reason = error instanceof SextonError ? error.reason : undefined;
    if (reason === 'STREAM_NOT_FOUND' || reason === 'INCARNATION_MISMATCH') return undefined;
    throw error;
  }
}

function hasInName({ tenant, name }: Pick<StreamRecord, 'tenant' | 'name'>, search: string): boolean {
  return `${tenant}/${name}`.toLowerCase().includes(search);
}

async function byName(
  streams: StreamsApi,
  { state, search, from }: Search,
  caller: Caller,
): Promise<StreamList> {
  let after = keyOf(from);
  const found: StreamRecord[] = [];
  let examined = 0;
  do {
    // A search compares each name itself, whatever its state: a step then reads as many keys as it has streams.
    const scan = search === '' ? { states: state === undefined ? [] : [state], pageSize: ROWS } : SEARCH_STEP;
    const page = await listVisibleStreams(
      streams,
      { tenant: undefined, namePrefix: '', after, ...scan },
      'local',
      caller,
    );
    after = page.next;
    for (const record of page.streams) {
      examined++;
      if (state !== undefined && record.state !== state) continue;
      if (!hasInName(record, search)) continue;
      found.push(record);
      if (found.length < ROWS || record === page.streams.at(-1)) continue;
      after = listingKey(record.tenant, record.name, record.incarnation);
      break;
    }
  } while (search !== '' && after !== undefined && found.length < ROWS && examined < EXAMINED_MAX);
  return {
    streams: found.map(toStreamRow),
    next: after === undefined ? '' : Buffer.from(after).toString('base64url'),
    examined,
  };
}

function keyOf(text: string): Uint8Array | undefined {
  if (text === '') return undefined;
  const key = Buffer.from(text, 'base64url');
  try {
    decodeStreamListKey(key);
    return key;
  } catch (cause) {
    throw notFromAnswer(cause);
  }
}

function notFromAnswer(cause?: unknown): SextonError {
  return new SextonError('INVALID_ARGUMENT', "after: is not the 'next' of an earlier answer", { cause });
}

export function toStreamRow(record: StreamRecord): StreamRow {
  const { tenant, name, incarnation, state, prefix } = record;
  const { createTimeMs, deleteTimeMs, purgeAfterMs, purgeTimeMs } = record;
  return {
    tenant,
    name,
    incarnation,
    state,
    prefix,
    createTimeMs,
    deleteTimeMs: deleteTimeMs ?? 0,
    purgeAfterMs: purgeAfterMs ?? 0,
    purgeTimeMs: purgeTimeMs ?? 0,
    isHeld: record.hold !== undefined,
    awaitsApproval: record.awaitsApproval === true,
  };
}
