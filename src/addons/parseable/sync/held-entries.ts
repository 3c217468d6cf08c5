/**
 * The streams whose retention the helper looks after: those that are held, and those whose retention may still be suspended.
 *
 * A hold makes no event, so the leader names the holds that have changed. A hold may also end while neither runs. A search of the
 * bucket finds those streams.
 */
import { layoutOf, WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { NodeProblems, SextonClient, Stream } from '../../../client/index.js';
import { RETENTION_DAYS_MAX } from '../../../service/bucket-layout/suspended-retention.js';
import { SUSPENSIONS_MAX } from '../../../shared/vocabulary/session-holders.js';
import type { Logger } from '../../../shared/logger.js';
import type { StorageReader } from '../stored-retention.js';
import { nameOf, type StreamKey } from '../stream-key.js';

/** Streams in one reading of the bucket. A new hold waits for the end of one batch. */
export const BATCH_STREAMS = 100;
const PAGE_STREAMS = 1_000;

export type EntriesClient = StorageReader &
  Pick<SextonClient, 'listStreams'> & {
    readonly storage: Pick<SextonClient['storage'], 'listRetentionWork'>;
  };

export type RetentionReport = Pick<
  NodeProblems,
  'holdsRevision' | 'safeHolds' | 'retentionProblem' | 'unrestored' | 'restoreProblem'
>;

type CatalogStream = Pick<Stream, 'tenant' | 'name' | 'incarnation' | 'prefix'>;

export interface Entry {
  readonly stream: CatalogStream;
  /** The catalog may have the folder under another name. */
  readonly inParseable: StreamKey;
  readonly isHeld: boolean;
  /** The URLs of the nodes that are known to delete nothing. It outlasts a node's outage, because the bucket has the suspension too. */
  confirmedUrls: ReadonlySet<string>;
  /** The bucket needed no change when it was last read. */
  isStored: boolean;
  /** A standalone node has taken a change. Its confirmation must not use the few seconds in which that node takes others. */
  isSent: boolean;
  /** Monotonic. */
  dueMs: number;
  problem: string | undefined;
}

export class HeldEntries {
  readonly #client: EntriesClient;
  readonly #logger: Logger;
  /** By incarnation, the newest last. */
  readonly #entries = new Map<number, Entry>();
  /** Held streams whose folder cannot be one of Parseable's. */
  readonly #unconcerned = new Set<number>();
  /** The entries reflect every hold and release up to this revision. */
  #revision = 0;

  constructor(client: EntriesClient, logger: Logger) {
    this.#client = client;
    this.#logger = logger;
  }

  get held(): readonly Entry[] {
    return [...this.#entries.values()].filter(({ isHeld }) => isHeld);
  }

  /** For the session of a query or standalone node. */
  reportFor(url: string): RetentionReport {
    const safeHolds = [...this.#unconcerned];
    const unrestored: number[] = [];
    let retentionProblem: string | undefined;
    let restoreProblem: string | undefined;
    for (const { stream, isHeld, confirmedUrls, problem } of this.#entries.values()) {
      const named = problem && `${nameOf(stream)}: ${problem}`;
      if (!isHeld) {
        unrestored.push(stream.incarnation);
        restoreProblem ??= named;
      } else if (confirmedUrls.has(url)) safeHolds.push(stream.incarnation);
      else retentionProblem ??= named;
    }
    return {
      holdsRevision: this.#revision,
      safeHolds: safeHolds.slice(0, SUSPENSIONS_MAX),
      retentionProblem,
      unrestored: unrestored.slice(0, SUSPENSIONS_MAX),
      restoreProblem,
    };
  }

  /** The next batch: unconfirmed holds, then restorings, then repeated looks. The newest come first. */
  due(nowMs: number): readonly Entry[] {
    const rankOf = ({ isHeld, isSent, confirmedUrls }: Entry): number => {
      if (!isHeld) return 2;
      if (confirmedUrls.size > 0) return 3;
      return isSent ? 1 : 0;
    };
    const due = [...this.#entries.values()].filter(({ dueMs }) => dueMs <= nowMs).reverse();
    // Among repeated looks the oldest comes first, so that each gets its turn.
    const order = (a: Entry, b: Entry): number =>
      rankOf(a) - rankOf(b) || (a.confirmedUrls.size > 0 ? a.dueMs - b.dueMs : 0);
    return due.sort(order).slice(0, BATCH_STREAMS);
  }

  /** Rejects with SextonError. */
  async follow(signal: AbortSignal): Promise<void> {
    const changes = await this.#client.storage.listRetentionWork(
      { changedAfter: this.#revision },
      { signal },
    );
    for (const change of changes.streams) this.note(change, change.held);
    if (!changes.complete) await this.#listHolds(signal);
    this.#revision = changes.revision;
  }

  /**
   * Reads only the streams that this catalog has held: another suspension is not ours to lift. Asks no node, because a query node would
   * load the stream. Rejects with SextonError.
   */
  async search(signal: AbortSignal): Promise<void> {
    const input = { retentionOnly: true, releasedOnly: true };
    for await (const item of this.#client.storage.check(input, { signal })) {
      if (item.kind === 'summary' && !item.complete)
        this.#logger.warn(
          { problem: item.incompleteReasons.join('; ') },
          'the search for suspended retentions is incomplete',
        );
      if (item.kind !== 'stream') continue;
      if (item.retentionDays === RETENTION_DAYS_MAX && !this.#entries.has(item.incarnation))
        this.note(item, false);
    }
    this.#doubtAll();
  }

  /** Makes every stream due, because a node has returned. */
  hurry(): void {
    this.#doubtAll();
    for (const entry of this.#entries.values()) entry.dueMs = 0;
  }

  note({ tenant, name, incarnation, prefix }: CatalogStream, isHeld: boolean): void {
    if (this.#entries.get(incarnation)?.isHeld === isHeld) return;
    const stream = { tenant, name, incarnation, prefix };
    const inParseable = keyOf(stream);
    this.forget(incarnation);
    const unknown = { confirmedUrls: new Set<string>(), isStored: false, isSent: false, problem: undefined };
    if (inParseable !== undefined)
      this.#entries.set(incarnation, { stream, inParseable, isHeld, dueMs: 0, ...unknown });
    else if (isHeld) this.#unconcerned.add(incarnation);
  }

  forget(incarnation: number): void {
    this.#entries.delete(incarnation);
    this.#unconcerned.delete(incarnation);
  }

  async #listHolds(signal: AbortSignal): Promise<void> {
    const held = new Map<number, Stream>();
    for await (const stream of this.#client.listStreams({ held: true, pageSize: PAGE_STREAMS }, { signal }))
      held.set(stream.incarnation, stream);
    for (const [incarnation, { stream }] of [...this.#entries])
      if (!held.has(incarnation)) this.note(stream, false);
    this.#unconcerned.clear();
    for (const stream of held.values()) this.note(stream, true);
  }

  /** The bucket is read again for every stream. The confirmations stay until that finds something to change. */
  #doubtAll(): void {
    for (const entry of this.#entries.values()) entry.isStored = false;
  }
}

/** Undefined: the folder cannot be one of Parseable's. */
function keyOf(stream: CatalogStream): StreamKey | undefined {
  return layoutOf(stream) === WRITER_LAYOUT ? WRITER_LAYOUT.streamAt(stream.prefix) : undefined;
}
