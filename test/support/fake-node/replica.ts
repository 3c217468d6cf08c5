/** The real catalog, reads and watches of a node, in memory. Only consensus is missing: a command is applied at once. */
import { applyEntry } from '../../../src/service/catalog/apply.js';
import { writesAfterRestore } from '../../../src/service/catalog/cluster/after-restore.js';
import { NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import type { CatalogReader, CatalogWrite, Command } from '../../../src/service/catalog/types.js';
import type { ProposeResult } from '../../../src/service/node/api/calls.js';
import { CatalogReads } from '../../../src/service/node/calls/catalog-reads.js';
import { WatchHub } from '../../../src/service/node/calls/watch-hub.js';
import type { MemberId } from '../../../src/service/raft/types.js';
import { type Clock, systemClock } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { CatalogSnapshot } from '../../../src/service/storage/node-storage.js';
import { type FakeRange, FakeView, hex, snapshotOf } from './catalog-view.js';

export interface FakeNodeOptions {
  readonly memberId?: MemberId;
  readonly clock?: Clock;
  readonly maxWatches?: number;
}

export class FakeReplica {
  readonly memberId: MemberId;
  readonly clock: Clock;
  readonly reads: CatalogReads;
  readonly watches: WatchHub;
  /** Called with each applied entry. */
  readonly appliedListeners = new Set<(index: number, result: ProposeResult) => void>();
  /** A lagging node applies this while it waits for a majority to confirm a read. */
  beforeConfirmed: () => void = () => undefined;
  /** Raised by tests of REVISION_COMPACTED, which also drop the events in memory. */
  eventFloor = 0;

  readonly #store = new Map<string, Uint8Array>();
  #view: FakeView | undefined;
  #index = 0;

  constructor(options: FakeNodeOptions = {}) {
    this.memberId = options.memberId ?? 1;
    this.clock = options.clock ?? systemClock;
    const appliedIndex = (): number => this.#index;
    this.reads = new CatalogReads({
      catalog: this.catalog,
      get appliedIndex() {
        return appliedIndex();
      },
      iterateCatalog: (range, view) => (view instanceof FakeView ? view.iterate(range) : this.iterate(range)),
      openCatalogView: () => Promise.resolve(this.#currentView()),
    });
    this.watches = new WatchHub({
      clock: this.clock,
      defer: (callback) => void setImmediate(callback),
      electionTimeoutMs: 1_000,
      maxWatches: options.maxWatches ?? 100,
      appliedIndex: () => this.#index,
      confirmedIndex: () => {
        this.beforeConfirmed();
        return Promise.resolve(this.#index);
      },
      eventFloor: () => this.eventFloor,
      readHistory: (after, limit) => this.reads.events(after, limit),
    });
  }

  get catalog(): CatalogReader {
    return { get: (key) => this.#store.get(hex(key)) };
  }

  get index(): number {
    return this.#index;
  }

  compactEvents(floor: number): void {
    this.eventFloor = floor;
    this.watches.reset();
  }

  /** Enables holds, the policy and receipts, with one entry. */
  raiseFeatureLevel(): void {
    this.apply({ kind: 'raiseFeatureLevel', level: NEWEST_LEVEL, programVersion: '0.0.0' });
  }

  /** Changes the catalog as a restore from a backup does. */
  restore(): void {
    this.#write(writesAfterRestore(this.catalog, ++this.#index));
  }

  #write(writes: readonly CatalogWrite[]): void {
    for (const { key, value } of writes) {
      if (value === undefined) this.#store.delete(hex(key));
      else this.#store.set(hex(key), value);
    }
  }

  /** Applies a command as its own entry, as the log would. */
  apply(command: Command, requestId?: string): ProposeResult {
    const index = ++this.#index;
    const applied = applyEntry(
      this.catalog,
      {
        proposal: { member: this.memberId, processEpoch: 1, sequence: index },
        requestId,
        stampMs: this.clock.wallMs(),
        command,
      },
      index,
    );
    this.#write(applied.writes);
    const { event, result } = applied;
    if (event !== undefined) this.watches.publish([event]);
    else if (result.ok && result.changed && result.stream !== undefined && result.stream.state !== 'ACTIVE')
      this.watches.publish([], [{ revision: this.#index, stream: result.stream }]);
    this.watches.applied();
    if (!applied.result.ok) {
      const { reason, message, metadata } = applied.result.refusal;
      throw new SextonError(reason, message, { metadata });
    }
    const { stream, session, changed } = applied.result;
    const answer = { stream, session, changed, index };
    for (const listener of this.appliedListeners) listener(index, answer);
    return answer;
  }

  openSnapshot(): Promise<CatalogSnapshot> {
    return snapshotOf(this.#currentView(), this.memberId);
  }

  iterate(range: FakeRange): AsyncGenerator<readonly [Uint8Array, Uint8Array], void, undefined> {
    return this.#currentView().iterate(range);
  }

  /** A view copies the catalog. Reads at the same index therefore share one. */
  #currentView(): FakeView {
    if (this.#view?.appliedIndex !== this.#index) this.#view = new FakeView(this.#index, this.#store);
    return this.#view;
  }
}
