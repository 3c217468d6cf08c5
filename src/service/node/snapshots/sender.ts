/**
 * Sends snapshots to followers that need entries which the log no longer has. It sends one snapshot at a time: if two members
 * have lost their disks, the leader's disk still has capacity for other reads. The core gets the result of each transfer and
 * decides what to do next.
 *
 * After a broken stream the source stays open for a while. When the core requests the next transfer, it resumes where the
 * last one stopped. A source is a LevelDB snapshot: LevelDB cannot compact old records while it is open, and the log must
 * keep all entries after its index. Therefore each follower has at most one source, which is kept only briefly after a
 * break, and for at most MAX_SOURCE_AGE_MS in total.
 */
import type { LogIndex, MemberId, Term } from '../../raft/types.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import type { SnapshotSource } from '../../storage/node-storage.js';
import type { Transport } from '../../transport/transport.js';

/** How long a source stays open after a broken stream. */
export const HOLD_SOURCE_MS = MINUTE_MS;
/** Enough for more than three gigabytes at 1 MB/s. After that a new snapshot is opened. */
export const MAX_SOURCE_AGE_MS = HOUR_MS;

export interface SnapshotSenderDeps {
  readonly storage: { readonly openSnapshot: () => Promise<SnapshotSource> };
  readonly transport: Pick<Transport, 'sendSnapshot' | 'isConnected'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly sent: (to: MemberId, index: LogIndex, ok: boolean) => void;
}

/** The progress of the stream to a member. */
export interface SnapshotSendProgress {
  readonly sentBytes: number;
  readonly approximateBytes: number;
}

interface Order {
  readonly to: MemberId;
  readonly term: Term;
}

/** An open source and its follower. */
interface Kept {
  readonly order: Order;
  readonly source: SnapshotSource;
  readonly openedAtMs: number;
  /** Sent from this source, in all attempts. */
  sentBytes: number;
  /** Set between two attempts. */
  expiry: Timer | undefined;
}

export class SnapshotSender {
  readonly #deps: SnapshotSenderDeps;
  #orders: Order[] = [];
  #current: { readonly order: Order; readonly abort: AbortController } | undefined;
  #running: Promise<void> | undefined;
  readonly #kept = new Map<MemberId, Kept>();

  constructor(deps: SnapshotSenderDeps) {
    this.#deps = deps;
  }

  start(to: MemberId, term: Term): void {
    // The core has stopped waiting for a stream that is still active. It continues.
    if (this.#current?.order.to === to && this.#current.order.term === term) return;
    this.#orders = this.#orders.filter((order) => order.to !== to);
    this.#orders.push({ to, term });
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
  }

  /** The log must keep all entries after this index, because the follower needs them after the snapshot. */
  get pinnedIndex(): LogIndex | undefined {
    const indexes = [...this.#kept.values()].map(({ source }) => source.header.meta.index);
    return indexes.length === 0 ? undefined : Math.min(...indexes);
  }

  /** Undefined: there is no snapshot for the member. */
  progressOf(to: MemberId): SnapshotSendProgress | undefined {
    const kept = this.#kept.get(to);
    if (kept === undefined) return undefined;
    return { sentBytes: kept.sentBytes, approximateBytes: kept.source.approximateSizeBytes };
  }

  /** This node no longer leads. Only a leader may send snapshots. */
  cancelAll(): void {
    this.#orders = [];
    this.#current?.abort.abort(new Error('this node no longer leads'));
    for (const kept of [...this.#kept.values()]) {
      if (kept.order.to !== this.#current?.order.to) this.#release(kept);
    }
  }

  async stop(): Promise<void> {
    this.cancelAll();
    await this.#running;
  }

  async #run(): Promise<void> {
    for (let order = this.#orders.shift(); order !== undefined; order = this.#orders.shift()) {
      const abort = new AbortController();
      this.#current = { order, abort };
      await this.#sendOne(order, abort);
      this.#current = undefined;
    }
  }

  async #sendOne(order: Order, abort: AbortController): Promise<void> {
    const { transport, logger } = this.#deps;
    const { to, term } = order;
    let index: LogIndex = 0;
    let kept: Kept | undefined;
    try {
      if (!transport.isConnected(to)) throw new Error(`member ${to} is not connected`);
      kept = await this.#sourceFor(order);
      index = kept.source.header.meta.index;
      const { approximateSizeBytes: approximateBytes } = kept.source;
      logger.info({ to, index, approximateBytes, sentBytes: kept.sentBytes }, 'sending a snapshot');
      const outcome = await this.#withinAge(kept, abort, (source) =>
        transport.sendSnapshot(to, term, source, abort.signal),
      );
      if (outcome.kind === 'installed') {
        logger.info({ to, matchIndex: outcome.matchIndex }, 'snapshot installed');
        this.#release(kept);
        this.#deps.sent(to, Math.max(index, outcome.matchIndex), true);
        return;
      }
      logger.warn({ event: 'snapshot.failed', to, index, cause: outcome.message }, 'snapshot not installed');
      if (abort.signal.aborted) this.#release(kept);
      else this.#hold(kept);
    } catch (error) {
      logger.warn({ event: 'snapshot.failed', to, index, err: error }, 'snapshot not sent');
      if (kept !== undefined) this.#release(kept);
    }
    this.#deps.sent(to, index, false);
  }

  /** Returns the source that was kept for this follower and term, or opens a new one. */
  async #sourceFor(order: Order): Promise<Kept> {
    const { storage, clock } = this.#deps;
    const before = this.#kept.get(order.to);
    before?.expiry?.cancel();
    if (before?.order.term === order.term) {
      before.expiry = undefined;
      return before;
    }
    if (before !== undefined) this.#release(before);
    const source = await storage.openSnapshot();
    const kept: Kept = { order, source, openedAtMs: clock.monotonicMs(), sentBytes: 0, expiry: undefined };
    this.#kept.set(order.to, kept);
    return kept;
  }

  /** Aborts the stream when its source becomes too old. */
  async #withinAge<T>(
    kept: Kept,
    abort: AbortController,
    send: (source: SnapshotSource) => Promise<T>,
  ): Promise<T> {
    const { clock } = this.#deps;
    const leftMs = kept.openedAtMs + MAX_SOURCE_AGE_MS - clock.monotonicMs();
    const timer = clock.setTimer(Math.max(0, leftMs), () => {
      abort.abort(new Error('the snapshot has become too old'));
    });
    try {
      return await send(lent(kept));
    } finally {
      timer.cancel();
    }
  }

  /** Keeps the source open for a limited time, so that the transfer can resume. */
  #hold(kept: Kept): void {
    kept.expiry = this.#deps.clock.setTimer(HOLD_SOURCE_MS, () => {
      this.#deps.logger.info(
        { to: kept.order.to },
        'a broken snapshot transfer was not resumed: closing its source',
      );
      this.#release(kept);
    });
  }

  #release(kept: Kept): void {
    kept.expiry?.cancel();
    if (this.#kept.get(kept.order.to) === kept) this.#kept.delete(kept.order.to);
    kept.source.close().catch((error: unknown) => {
      this.#deps.logger.warn({ to: kept.order.to, err: error }, 'could not close a snapshot');
    });
  }
}

/** Wraps the source for the transport, which always closes what it gets. The source itself stays open. */
function lent(kept: Kept): SnapshotSource {
  const { source } = kept;
  return {
    header: source.header,
    approximateSizeBytes: source.approximateSizeBytes,
    canResume: (after) => source.canResume(after),
    async *chunks(after) {
      for await (const chunk of source.chunks(after)) {
        kept.sentBytes += chunk.length;
        yield chunk;
      }
    },
    close: () => Promise.resolve(),
  };
}
