/** The list of streams on the status page: by state, and by any part of the name. Reads what this node has applied. */
import { decodeStreamListKey, listingKey } from '../../catalog/keys.js';
import { STREAM_STATES, type StreamRecord } from '../../catalog/types.js';
import type { StreamsApi } from '../../node/api/streams-api.js';
import { SextonError } from '../../shared/errors.js';
import type { Caller } from '../grpc/call-scope.js';
import { listVisibleStreams } from '../grpc/limited-reads.js';
import type { StreamList, StreamRow } from './status-document.js';

const ROWS = 50;
const SEARCH_STEP = { states: [], pageSize: 500 };
/** One request compares at most this many names. The page shows how far it came, and may continue. */
const EXAMINED_MAX = 20_000;
const SEARCH_CHARACTERS_MAX = 255;

/** `query`: `state`, `search` and `after`, all optional. Rejects with INVALID_ARGUMENT. */
export async function searchStreams(
  streams: StreamsApi,
  query: URLSearchParams,
  caller: Caller,
): Promise<StreamList> {
  const state = STREAM_STATES.find((each) => each === query.get('state'));
  const search = (query.get('search') ?? '').slice(0, SEARCH_CHARACTERS_MAX).toLowerCase();
  let after = keyOf(query.get('after') ?? '');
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
      if (!`${record.tenant}/${record.name}`.toLowerCase().includes(search)) continue;
      found.push(record);
      if (found.length < ROWS || record === page.streams.at(-1)) continue;
      after = listingKey(record.tenant, record.name, record.incarnation);
      break;
    }
  } while (search !== '' && after !== undefined && found.length < ROWS && examined < EXAMINED_MAX);
  return {
    streams: found.map(toRow),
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
    throw new SextonError('INVALID_ARGUMENT', "after: is not the 'next' of an earlier answer", { cause });
  }
}

function toRow(record: StreamRecord): StreamRow {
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
