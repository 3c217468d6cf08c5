/**
 * Streams on the status page: the list, by state and by any part of the name, and one stream in detail. Records and receipts are those
 * that this node has applied. Sizes and the progress of a purge come from the leader.
 */
import type { History, Purge } from '../../generated/plain-types.js';
import * as plain from '../../generated/to-plain.js';
import { decodeStreamListKey, listingKey } from '../../service/catalog/keys.js';
import { nameViolations, tenantViolations } from '../../service/catalog/names.js';
import type { PurgeReceipt } from '../../service/catalog/purges/receipts.js';
import { hasData } from '../../service/catalog/streams/incarnations.js';
import { STREAM_STATES, type StreamRecord, type StreamState } from '../../service/catalog/types.js';
import type { NodeApi } from '../../service/node/api/node-api.js';
import type { PurgesApi } from '../../service/node/api/purges-api.js';
import type { StreamsApi, StreamSelector } from '../../service/node/api/streams-api.js';
import { graceLeftUnderHoldMs } from '../../shared/vocabulary/deleted-stream.js';
import { ignoreReasons, SextonError } from '../../shared/errors.js';
import { undeleteCommand } from '../../shared/vocabulary/undelete-command.js';
import { requireStream, type StreamName } from '../../service/server/security/principal-limits.js';
import { Violations } from '../../service/server/convert/violations.js';
import type { Caller } from '../../service/server/grpc/call-scope.js';
import { toHistory } from '../../service/server/guards/history.js';
import type { StreamDetails, StreamFacts, StreamList, StreamRow } from './status-document.js';
import type { StatusSources } from './status-sources.js';
import { toPlainStream, toReceiptRow } from './to-document.js';
import { listVisibleStreams } from '../../service/server/streams/visible-streams.js';
import type { UsageReader } from './usage.js';

// ------------------------------------------------------------------------------------------------- the list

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
): Promise<StreamList> {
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
  const { records, next, examined } = await byName(streams, asked, caller);
  const sizes = await usage.sizes(records.map(({ incarnation }) => incarnation));
  const rows = records.map((record) => ({ ...toPlainStream(record), usage: sizes.get(record.incarnation) }));
  return { streams: rows, next, examined };
}

/** Has only streams with a size. A scan keeps a limited number of them, so that a page can begin at a position. */
async function bySize(
  streams: StreamsApi,
  sorted: ReturnType<UsageReader['sorted']>,
  { state, search, from }: Search,
  caller: Caller,
): Promise<StreamList> {
  if (!/^\d{0,9}$/.test(from)) throw notFromAnswer();
  const rows: StreamRow[] = [];
  let position = 0;
  for await (const entry of sorted) {
    if (position++ < Number(from) || !hasInName(entry, search)) continue;
    if (state !== undefined && entry.state !== state) continue;
    if (rows.length === ROWS) return { streams: rows, next: String(position - 1), examined: position };
    const record = await findStream(streams, entry, caller);
    if (record !== undefined) rows.push({ ...toPlainStream(record), usage: entry });
  }
  return { streams: rows, next: '', examined: position };
}

/** Undefined: this node does not know the stream, or not that incarnation. */
async function findStream(
  streams: StreamsApi,
  { tenant, name, incarnation }: StreamSelector,
  caller: Caller,
): Promise<StreamRecord | undefined> {
  const answer = streams.getStream({ tenant, name, incarnation }, 'local', caller);
  return (await answer.catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH')))?.stream;
}

function hasInName({ tenant, name }: Pick<StreamRecord, 'tenant' | 'name'>, search: string): boolean {
  return `${tenant}/${name}`.toLowerCase().includes(search);
}

async function byName(
  streams: StreamsApi,
  { state, search, from }: Search,
  caller: Caller,
): Promise<Omit<StreamList, 'streams'> & { readonly records: readonly StreamRecord[] }> {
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
    records: found,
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

// ----------------------------------------------------------------------------------------------- one stream

const INCARNATIONS_MAX = 50;
const RECEIPTS_MAX = 20;
/** Receipts have no index by name, and each page reads a limited number of them. */
const RECEIPT_PAGES_MAX = 4;

interface DetailSources {
  readonly node: NodeApi;
  readonly usage: UsageReader;
  readonly leader: Pick<StatusSources, 'purge'>;
}

/** `query`: `name`, and optionally `tenant` and `incarnation`. Rejects with INVALID_ARGUMENT or PERMISSION_DENIED. */
export async function streamDetails(
  { node, usage, leader }: DetailSources,
  query: URLSearchParams,
  caller: Caller,
): Promise<StreamDetails> {
  const [tenant = '', name = '', number = ''] = ['tenant', 'name', 'incarnation'].map(
    (key) => query.get(key) ?? '',
  );
  const violations = new Violations();
  violations.addAll([...tenantViolations(tenant), ...nameViolations(name)]);
  if (!/^\d{0,15}$/.test(number)) violations.add('incarnation', 'must be a whole number');
  violations.throwIfAny();
  requireStream(caller.principal, { tenant, name });
  const incarnation = Number(number) || undefined;
  const { streams: withData, next } = await node.streams.listStreams(
    {
      tenant,
      namePrefix: name,
      isWholeName: true,
      states: [],
      select: hasData,
      pageSize: INCARNATIONS_MAX,
      after: undefined,
    },
    'local',
    caller,
  );
  // The current incarnation may be forgotten while an older one is still held.
  const current = await findStream(node.streams, { tenant, name, incarnation: undefined }, caller);
  const record =
    incarnation === undefined
      ? (current ?? withData.at(-1))
      : await findStream(node.streams, { tenant, name, incarnation }, caller);
  const [purge, sizes, receipts] = await Promise.all([
    record?.state === 'DELETED' || record?.state === 'PURGING' ? purgeOf(leader, record, caller) : undefined,
    // No stream has the incarnation 0.
    usage.details(record?.incarnation ?? 0),
    receiptsOf(node.purges, { tenant, name }, caller),
  ]);
  // A history outlives the record of its stream, as the receipt does.
  const shown = record?.incarnation ?? incarnation ?? receipts.receipts[0]?.incarnation;
  return {
    purge,
    history:
      shown === undefined
        ? undefined
        : await historyOf(node.purges, { tenant, name, incarnation: shown }, caller),
    stream: record && toFacts(record, current?.state === 'ACTIVE'),
    otherIncarnations: withData.filter((each) => each.incarnation !== record?.incarnation).map(toPlainStream),
    hasMoreIncarnations: next !== undefined,
    usage: sizes,
    ...receipts,
  };
}

async function purgeOf(
  leader: DetailSources['leader'],
  record: StreamRecord,
  caller: Caller,
): Promise<Purge | undefined> {
  try {
    const purge = await leader.purge(record, caller.principal);
    return purge && plain.toPurge(purge);
  } catch (error) {
    // The page says that the progress is not known, and still shows what this node knows.
    if (error instanceof SextonError) return undefined;
    throw error;
  }
}

function toFacts(record: StreamRecord, isNameActive: boolean): StreamFacts {
  const { state, hold, purgeAfterMs = 0 } = record;
  return {
    ...toPlainStream(record),
    undeleteCommand: state === 'DELETED' && !isNameActive ? undeleteCommand(record) : '',
    graceLeftUnderHoldMs: hold && graceLeftUnderHoldMs(purgeAfterMs, hold.timeMs),
  };
}

async function historyOf(
  purges: PurgesApi,
  stream: StreamSelector,
  caller: Caller,
): Promise<History | undefined> {
  const answer = purges.listHistory({ stream, pageSize: 1 }, 'local', caller);
  const history = (await answer.catch(ignoreReasons('FEATURE_NOT_ENABLED')))?.histories[0];
  return history && plain.toHistory(toHistory(history));
}

async function receiptsOf(
  purges: PurgesApi,
  { tenant, name }: StreamName,
  caller: Caller,
): Promise<Pick<StreamDetails, 'receipts' | 'hasOlderReceipts'>> {
  const select = (receipt: PurgeReceipt): boolean => receipt.tenant === tenant && receipt.name === name;
  const found: PurgeReceipt[] = [];
  let before: number | undefined;
  for (let pages = 0; pages < RECEIPT_PAGES_MAX && found.length < RECEIPTS_MAX; pages++) {
    const page = await purges.listReceipts(
      { pageSize: RECEIPTS_MAX - found.length, before, select },
      'local',
      caller,
    );
    found.push(...page.receipts);
    before = page.next;
    if (before === undefined) break;
  }
  return { receipts: found.map(toReceiptRow), hasOlderReceipts: before !== undefined };
}
