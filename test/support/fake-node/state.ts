/**
 * What the fake APIs share: one node in memory, over the real catalog, the node's real reads and its real watches. Only
 * consensus is missing: a proposal is applied at once, or when the test releases it.
 */
import { applyEntry } from '../../../src/catalog/apply.js';
import { CATALOG_RANGE } from '../../../src/catalog/keys.js';
import type { CatalogReader, Command } from '../../../src/catalog/types.js';
import { validateCommand } from '../../../src/catalog/validate-command.js';
import type { CallContext, Consistency, ProposeOptions, ProposeResult } from '../../../src/node/api/calls.js';
import type { LeaderHint } from '../../../src/node/api/cluster-api.js';
import { CatalogReads } from '../../../src/node/queries/catalog-reads.js';
import { WatchHub } from '../../../src/node/queries/watch-hub.js';
import type { MemberId } from '../../../src/raft/types.js';
import { type Clock, systemClock } from '../../../src/shared/clock.js';
import { deferred, type Deferred } from '../../../src/shared/deferred.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { CatalogSnapshot, CatalogView } from '../../../src/storage/node-storage.js';
import { encodeChunk } from '../../../src/storage/snapshot/chunk.js';

export interface FakeNodeOptions {
  readonly memberId?: MemberId;
  readonly clock?: Clock;
  readonly maxWatches?: number;
}

/** A call that reached the node. */
export interface SeenCall {
  readonly method: string;
  readonly command?: Command;
  readonly requestId?: string | undefined;
  readonly deadlineMs?: number;
  readonly consistency?: Consistency;
  readonly signal?: AbortSignal;
}

export class FakeNodeState {
  readonly memberId: MemberId;
  readonly clock: Clock;
  readonly reads: CatalogReads;
  readonly watches: WatchHub;
  readonly seen: SeenCall[] = [];
  /** Called with each applied entry. */
  readonly appliedListeners = new Set<(index: number, result: ProposeResult) => void>();
  readonly leaderListeners = new Set<() => void>();
  /** What a node that lags applies while it waits for a majority's word. */
  beforeConfirmed: () => void = () => undefined;
  /** Thrown by the next call of any method. */
  failNext: unknown;
  /** Reads wait for ever, as behind a blocked log writer (etcd #22214). */
  readsHang = false;
  /** Called while a linearizable read waits for its read index. */
  duringReadIndex: () => void = () => undefined;
  /** What linearizable reads are refused with. */
  readsFail: SextonError | undefined;
  leader: LeaderHint | undefined;
  /** Raised by tests of REVISION_COMPACTED, which drop what was kept in memory too. */
  eventFloor = 0;

  readonly #store = new Map<string, Uint8Array>();
  #index = 0;
  #gate: Deferred<void> | undefined;

  constructor(options: FakeNodeOptions = {}) {
    this.memberId = options.memberId ?? 1;
    this.clock = options.clock ?? systemClock;
    this.leader = { id: this.memberId, address: '127.0.0.1:1' };
    const appliedIndex = (): number => this.#index;
    this.reads = new CatalogReads({
      catalog: this.catalog,
      get appliedIndex() {
        return appliedIndex();
      },
      iterateCatalog: (range, view) => (view instanceof FakeView ? view.iterate(range) : this.iterate(range)),
      openCatalogView: () => Promise.resolve(new FakeView(this.#index, this.#store)),
    });
    this.watches = new WatchHub({
      clock: this.clock,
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

  /** From now on proposals keep their place and wait, until {@link release}. */
  hold(): void {
    this.#gate = deferred();
  }

  release(): void {
    this.#gate?.resolve();
    this.#gate = undefined;
  }

  setLeader(leader: LeaderHint | undefined): void {
    this.leader = leader;
    for (const listener of this.leaderListeners) listener();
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
    for (const { key, value } of applied.writes) {
      if (value === undefined) {
        this.#store.delete(hex(key));
      } else {
        this.#store.set(hex(key), value);
      }
    }
    const { event, result } = applied;
    if (event !== undefined) this.watches.publish([event]);
    else if (result.ok && result.changed && result.stream !== undefined)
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

  async propose(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    this.note('propose', { command, requestId: options.requestId, ...contextOf(options) });
    this.check(command);
    await this.#gate?.promise;
    return this.apply(command, options.requestId);
  }

  note(method: string, call: Omit<SeenCall, 'method'>): void {
    this.seen.push({ method, ...call });
    if (this.failNext === undefined) return;
    const error = this.failNext;
    this.failNext = undefined;
    // oxlint-disable-next-line typescript/only-throw-error -- tests throw what nobody expects
    throw error;
  }

  check(command: Command): void {
    const violations = validateCommand(command);
    if (violations.length === 0) return;
    const text = violations.map(({ field, description }) => `${field}: ${description}`).join('; ');
    throw new SextonError('INVALID_ARGUMENT', text, { violations });
  }

  async read(consistency: Consistency, context: CallContext): Promise<void> {
    if (consistency === 'local') return;
    if (this.readsFail !== undefined) throw this.readsFail;
    await Promise.resolve();
    this.duringReadIndex();
    if (!this.readsHang) return;
    await new Promise<void>((_, reject) => {
      context.signal.addEventListener('abort', () => reject(context.signal.reason as Error), { once: true });
    });
  }

  async openSnapshot(): Promise<CatalogSnapshot> {
    const catalog = new FakeView(this.#index, this.#store);
    const records: (readonly [Uint8Array, Uint8Array])[] = [];
    for await (const record of catalog.iterate(CATALOG_RANGE)) records.push(record);
    const snapshotIndex = this.#index;
    const member = { id: this.memberId, address: '127.0.0.1:1', directoryId: '' };
    const configuration = { voters: [member], learners: [] };
    return {
      header: { meta: { index: snapshotIndex, term: 7, configuration }, chain: 0 },
      approximateSizeBytes: 1_000,
      catalog,
      canResume: () => false,
      async *chunks() {
        yield encodeChunk({ snapshotIndex, sequence: 0, content: { kind: 'records', records } });
        const recordCount = records.length;
        yield encodeChunk({ snapshotIndex, sequence: 1, content: { kind: 'end', recordCount } });
      },
      close: () => catalog.close(),
    };
  }

  iterate(range: FakeRange): AsyncGenerator<readonly [Uint8Array, Uint8Array], void, undefined> {
    return new FakeView(this.#index, this.#store).iterate(range);
  }
}

interface FakeRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
  readonly limit?: number;
}

class FakeView implements CatalogView {
  readonly appliedIndex: number;
  readonly #store: ReadonlyMap<string, Uint8Array>;

  constructor(appliedIndex: number, store: ReadonlyMap<string, Uint8Array>) {
    this.appliedIndex = appliedIndex;
    this.#store = new Map(store);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#store.get(hex(key));
  }

  getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    return Promise.resolve(keys.map((key) => this.get(key)));
  }

  async keys(range: FakeRange): Promise<readonly Uint8Array[]> {
    const keys: Uint8Array[] = [];
    for await (const [key] of this.iterate(range)) keys.push(key);
    return keys;
  }

  async *iterate({
    gte,
    lt,
    limit,
  }: FakeRange): AsyncGenerator<readonly [Uint8Array, Uint8Array], void, undefined> {
    const found = [...this.#store].filter(([key]) => key >= hex(gte) && key < hex(lt));
    found.sort(([a], [b]) => (a < b ? -1 : 1));
    for (const [key, value] of found.slice(0, limit)) yield [Buffer.from(key, 'hex'), value];
  }

  async close(): Promise<void> {
    // Memory alone.
  }
}

/** A real context's fields are getters, which spreading would lose. */
export function contextOf({ signal, deadlineMs }: CallContext): CallContext {
  return { signal, deadlineMs };
}

function hex(key: Uint8Array): string {
  return Buffer.from(key).toString('hex');
}
