/**
 * Reads of applied state, for callers: one stream, pages of streams, pages of the purge queue and of receipts.
 *
 * Each answer belongs to one revision. Point reads in one turn of the event loop agree with one another. Entries are applied
 * between two turns, so that a scan needs a view of the catalog.
 */
import { withRecoveryPause } from '../../catalog/cluster/recovery.js';
import { readGuards } from '../../catalog/guards/state.js';
import {
  type CatalogRange,
  decodePurgeQueueKey,
  decodeStreamListKey,
  eventRange,
  incarnationOfListKey,
  purgeQueueRange,
  streamKey,
  streamListRange,
} from '../../catalog/keys.js';
import { decodeEvent, decodeStream, readCurrent, readStream, readSummary } from '../../catalog/queries.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import { prefixesBelow, readPrefix } from '../../catalog/streams/ownership.js';
import type { CatalogReader, Incarnation, Revision, StreamEvent, StreamRecord } from '../../catalog/types.js';
import { SextonError } from '../../../shared/errors.js';
import { FatalError } from '../../../shared/fatal.js';
import { asRevision } from '../../../shared/ids.js';
import { Semaphore } from '../../../shared/semaphore.js';
import { SharedRound } from '../../../shared/shared-round.js';
import type { CatalogView, NodeStorage } from '../../storage/node-storage.js';
import type {
  HistoryPage,
  HistoryQuery,
  PurgeListPage,
  PurgeListPosition,
  PurgeListQuery,
  ReceiptPage,
  ReceiptQuery,
} from '../api/purges-api.js';
import type {
  ListStreamsQuery,
  PrefixLookup,
  StreamPage,
  StreamRead,
  StreamSelector,
} from '../api/streams-api.js';
import { readHistoryPage } from './history-page.js';
import { readReceiptPage } from './receipt-page.js';
import { type RecentChanges, recentChangesIn } from './recent-changes.js';

/** Limit of keys read for one page. A filter that matches nothing must not scan a million streams in one call. */
const SCAN_LIMIT = 20_000;
const STEP_MAX = 500;
/** What a message adds to the stored record of a stream: tags, lengths, the etag. Estimated high. */
const MESSAGE_OVERHEAD_BYTES = 300;
/** A page needs memory for up to a thousand records. This limits the pages in memory for any number of callers. */
const LISTS = { atOnceMax: 4, waitingMax: 1_000 };
/** About 2 MiB, or ten times as much if every stream has the longest labels. */
const FOUND_STREAMS_MAX = 2_048;

type Storage = Pick<NodeStorage, 'appliedIndex' | 'catalog' | 'iterateCatalog' | 'openCatalogView'>;

interface Scan {
  readonly range: CatalogRange;
  readonly pageSize: number;
  readonly bytesMax?: number | undefined;
  /** The stream of a key. Undefined: the key alone shows that the stream does not match. */
  readonly incarnationOf: (key: Uint8Array) => Incarnation | undefined;
  readonly matches: (record: StreamRecord) => boolean;
  /** For the choice of a command's target, which must see what apply sees. */
  readonly isAsStored?: true;
}

interface Scanned {
  readonly streams: readonly StreamRecord[];
  /** The last key that was read. Undefined: the range has been read to its end. */
  readonly next: Uint8Array | undefined;
}

export interface Incarnations {
  readonly streams: readonly StreamRecord[];
  readonly current: StreamRecord | undefined;
}

export class CatalogReads {
  readonly #storage: Storage;
  readonly #lists = new Semaphore(LISTS);
  /** Separate from the lists, so that no number of readers can delay a hold. */
  readonly #lookUps = new Semaphore(LISTS);
  /** The answers of {@link get} since the last entry was applied. Many ingest nodes ask for the same streams, and entries are rare. */
  #found = { appliedIndex: 0, reads: new Map<string, StreamRead>() };
  /** The pages that are being read, by their query. */
  readonly #pages = new Map<string, { callers: number; readonly round: SharedRound<StreamPage> }>();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  /** The catalog as it is applied now. Valid until the end of this turn of the event loop. */
  get current(): CatalogReader {
    return this.#storage.catalog;
  }

  /** Calls `read` with a view in which everything belongs to one revision. */
  async #view<T>(read: (view: CatalogView) => Promise<T>): Promise<T> {
    const view = await this.#storage.openCatalogView().catch((error: unknown) => {
      // A view first writes what was applied. The node's next write reports the failure and ends it (S5); another node can answer.
      if (!(error instanceof FatalError) || error.kind !== 'STORAGE_WRITE_FAILED') throw error;
      throw new SextonError('NODE_STOPPING', 'this node cannot write to its disk, and is about to stop', {
        cause: error,
      });
    });
    try {
      return await read(view);
    } finally {
      await view.close();
    }
  }

  /** Throws SextonError. */
  get(selector: StreamSelector): StreamRead {
    const { catalog, appliedIndex } = this.#storage;
    if (this.#found.appliedIndex !== appliedIndex) this.#found = { appliedIndex, reads: new Map() };
    const { reads } = this.#found;
    const { tenant, name, incarnation } = selector;
    // The length keeps tenant and name apart, whatever characters they have.
    const key = `${incarnation} ${tenant.length} ${tenant}${name}`;
    const known = reads.get(key);
    if (known !== undefined) return known;
    const found = readStream(catalog, selector);
    if (!found.ok)
      throw new SextonError(found.refusal.reason, found.refusal.message, {
        metadata: found.refusal.metadata,
      });
    const read = { stream: withRecoveryPause(catalog, found.stream), revision: asRevision(appliedIndex) };
    if (reads.size < FOUND_STREAMS_MAX) reads.set(key, read);
    return read;
  }

  /** A fleet that starts asks for the same pages. Equal queries share a read that begins after each of them has arrived. */
  list(query: ListStreamsQuery): Promise<StreamPage> {
    // Functions cannot be compared.
    if (query.select !== undefined) return this.#readPage(query);
    const key = JSON.stringify(query);
    const shared = this.#pages.get(key) ?? {
      callers: 0,
      round: new SharedRound(() => this.#readPage(query)),
    };
    this.#pages.set(key, shared);
    shared.callers++;
    return shared.round.answer().finally(() => {
      if (--shared.callers === 0) this.#pages.delete(key);
    });
  }

  #readPage(query: ListStreamsQuery): Promise<StreamPage> {
    return this.#listed(async (view) => ({
      ...(await this.#scan(view, streamScan(view, query))),
      revision: asRevision(view.appliedIndex),
    }));
  }

  /** The first `countMax` incarnations of a name that match, oldest first, and its current one. All belong to one revision. */
  incarnations(
    { tenant, name }: Omit<StreamSelector, 'incarnation'>,
    countMax: number,
    select?: (record: StreamRecord) => boolean,
  ): Promise<Incarnations> {
    return this.#lookUps.run('look-ups by name', () =>
      this.#view(async (view) => {
        const streams: StreamRecord[] = [];
        let after: Uint8Array | undefined;
        do {
          const pageSize = countMax - streams.length;
          const query = { tenant, namePrefix: name, isWholeName: true, states: [], pageSize, after, select };
          const found = await this.#scan(view, { ...streamScan(view, query), isAsStored: true });
          streams.push(...found.streams);
          after = found.next;
        } while (after !== undefined && streams.length < countMax);
        return { streams, current: readCurrent(view, tenant, name) };
      }),
    );
  }

  purges({ tenant, name, pageSize, from, withPurged, select }: PurgeListQuery): Promise<PurgeListPage> {
    return this.#listed(async (view) => {
      const summary = readSummary(view);
      const isSelected = select(summary);
      const matches = (record: StreamRecord): boolean =>
        (tenant === undefined || record.tenant === tenant) && isSelected(record);
      const streams: StreamRecord[] = [];
      let position: PurgeListPosition | undefined = from;
      while (position !== undefined && streams.length < pageSize) {
        const { list, after }: PurgeListPosition = position;
        const rest = pageSize - streams.length;
        const scan =
          list === 'queue'
            ? { range: purgeQueueRange(after), pageSize: rest, incarnationOf: queuedIncarnation, matches }
            : streamScan(view, {
                tenant,
                namePrefix: name ?? '',
                isWholeName: name !== undefined,
                states: name === undefined ? ['PURGED'] : ['DELETED', 'PURGING', 'PURGED'],
                pageSize: rest,
                after,
                select: matches,
              });
        const found: Scanned = await this.#scan(view, scan);
        streams.push(...found.streams);
        if (found.next !== undefined) {
          position = { list, after: found.next };
          break;
        }
        position = list === 'queue' && withPurged ? { list: 'purged', after: undefined } : undefined;
      }
      return { streams, next: position, summary, revision: asRevision(view.appliedIndex) };
    });
  }

  /** `nowMs` decides which receipts have expired. */
  receipts(query: ReceiptQuery, nowMs: number): Promise<ReceiptPage> {
    return this.#listed((view) => readReceiptPage(view, query, nowMs));
  }

  history(query: HistoryQuery, nowMs: number): Promise<HistoryPage> {
    return this.#listed((view) => readHistoryPage(view, query, nowMs));
  }

  recentChanges<T>(read: (changes: RecentChanges) => Promise<T>): Promise<T> {
    return this.#view((view) => read(recentChangesIn({ view, storage: this.#storage })));
  }

  prefix(prefix: string): Promise<PrefixLookup> {
    return this.#view(async (view) => {
      let anyBelow = false;
      for await (const _ of this.#storage.iterateCatalog({ ...prefixesBelow(prefix), limit: 1 }, view))
        anyBelow = true;
      return { ...readPrefix(view, prefix), anyBelow, revision: asRevision(view.appliedIndex) };
    });
  }

  /** At most `limit` events after a revision, in order. */
  async events(afterRevision: Revision, limit: number): Promise<readonly StreamEvent[]> {
    const events: StreamEvent[] = [];
    for await (const [, value] of this.#storage.iterateCatalog({ ...eventRange(afterRevision), limit })) {
      events.push(decodeEvent(value));
    }
    return events;
  }

  #listed<T>(read: (view: CatalogView) => Promise<T>): Promise<T> {
    return this.#lists.run('lists', () => this.#view(read));
  }

  /**
   * Reads keys in steps of the size that the page still needs, or a little more if few of them match. Keys beyond the page are
   * wasted work, and the records of one step are decoded in one turn of the event loop.
   */
  async #scan(
    view: CatalogView,
    { range, pageSize, bytesMax = Infinity, incarnationOf, matches, isAsStored }: Scan,
  ): Promise<Scanned> {
    const streams: StreamRecord[] = [];
    let bytes = 0;
    let { gte } = range;
    for (let looked = 0; looked < SCAN_LIMIT;) {
      const isSparse = streams.length < looked / 2;
      const limit = Math.min(isSparse ? STEP_MAX : pageSize - streams.length, STEP_MAX, SCAN_LIMIT - looked);
      const keys = await view.keys({ gte, lt: range.lt, limit });
      const candidates: Uint8Array[] = [];
      const recordKeys: Uint8Array[] = [];
      for (const key of keys) {
        const incarnation = incarnationOf(key);
        if (incarnation === undefined) continue;
        candidates.push(key);
        recordKeys.push(streamKey(incarnation));
      }
      const records = await view.getMany(recordKeys);
      for (const [at, value] of records.entries()) {
        if (value === undefined) continue;
        const record = isAsStored ? decodeStream(value) : withRecoveryPause(view, decodeStream(value));
        if (!matches(record)) continue;
        streams.push(record);
        bytes += value.length + MESSAGE_OVERHEAD_BYTES;
        if (streams.length === pageSize || bytes >= bytesMax) return { streams, next: candidates[at] };
      }
      const last = keys.at(-1);
      if (last === undefined || keys.length < limit) return { streams, next: undefined };
      looked += keys.length;
      gte = keyAfter(last);
    }
    return { streams, next: gte.slice(0, -1) };
  }
}

/** The smallest key above it. */
function keyAfter(key: Uint8Array): Uint8Array {
  const after = new Uint8Array(key.length + 1);
  after.set(key);
  return after;
}

function queuedIncarnation(key: Uint8Array): Incarnation {
  return decodePurgeQueueKey(key).incarnation;
}

function streamScan(
  catalog: CatalogReader,
  { tenant, namePrefix, isWholeName, states, after, pageSize, bytesMax, scope, select }: ListStreamsQuery,
): Scan {
  const policy = select && readGuards(catalog).policy;
  return {
    // In a key, a zero byte ends the name.
    range: streamListRange({ tenant, namePrefix: isWholeName ? `${namePrefix}\0` : namePrefix, after }),
    pageSize,
    bytesMax,
    incarnationOf: (key) =>
      // The range of one tenant contains only names with the prefix.
      tenant === undefined && namePrefix !== '' && !decodeStreamListKey(key).name.startsWith(namePrefix)
        ? undefined
        : incarnationOfListKey(key),
    matches: (record) =>
      (states.length === 0 || states.includes(record.state)) &&
      isInScope(scope, record) &&
      (select?.(record, policy) ?? true),
  };
}
