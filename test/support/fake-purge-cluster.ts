/**
 * A fake cluster for the purger. It uses the real state machine, and its leaders can be deposed at any
 * point. One {@link FakeCatalog} outlives any number of {@link FakeLeader}s, as the log does.
 */
import { setMaxListeners } from 'node:events';
import { applyEntry } from '../../src/service/catalog/apply.js';
import {
  readLostRevisions,
  writesAfterRestore,
  type LostRevisions,
} from '../../src/service/catalog/cluster/after-restore.js';
import { decodeCommand, encodeCommand } from '../../src/service/catalog/codec.js';
import { hasFeature } from '../../src/service/catalog/cluster/feature-level.js';
import { type Feature, NEWEST_LEVEL } from '../../src/service/catalog/features.js';
import { decodePurgeQueueKey, decodeSweepQueueKey, KEY_SPACE } from '../../src/service/catalog/keys.js';
import { type PurgeReceipt, readReceiptOf } from '../../src/service/catalog/purges/receipts.js';
import { readCurrent, readStreamByIncarnation, readSummary } from '../../src/service/catalog/queries.js';
import { maySweepPrefix, readPrefix } from '../../src/service/catalog/streams/ownership.js';
import type {
  CatalogReader,
  CatalogSummary,
  Command,
  CommandResult,
  StreamEvent,
  StreamRecord,
} from '../../src/service/catalog/types.js';
import { needOf } from '../../src/service/node/leader/purge-waits.js';
import type { CheckedCluster, PurgeCluster } from '../../src/service/purge/purge-cluster.js';
import type { Clock } from '../../src/shared/clock.js';
import { SextonError } from '../../src/shared/errors.js';

type Listener = (stream: StreamRecord | undefined) => void;

export class FakeCatalog {
  readonly clock: Clock;
  readonly listeners = new Set<Listener>();
  readonly log: Command[] = [];
  readonly events: StreamEvent[] = [];
  /** The leader that a majority recognises. */
  term = 0;
  index = 9;
  /** S7: the result of a leader's digest monitor. */
  inDoubt = false;
  /** P3: the answer of a leader's session barrier. */
  sessionsDrained: (stream: StreamRecord) => boolean = () => true;
  /** Why a session keeps a stream DELETED. */
  sessionObjection: (stream: StreamRecord) => string | undefined = () => undefined;
  hasSessionAlarm = false;
  /** Monotonic. */
  outageEndMs = -Infinity;
  servesParseable = false;
  bucketDoubt: ReturnType<PurgeCluster['bucketDoubt']>;
  nodesVerdict: PurgeCluster['nodesVerdict'] = () => 'forgotten';
  readonly #state = new Map<string, Uint8Array>();
  readonly reader: CatalogReader = { get: (key) => this.#state.get(textOf(key)) };

  /** A lower `level` makes the records of an earlier release. */
  constructor(clock: Clock, level = NEWEST_LEVEL) {
    this.clock = clock;
    this.raiseLevel(level);
    this.log.length = 0;
  }

  raiseLevel(level = NEWEST_LEVEL): void {
    this.apply({ kind: 'raiseFeatureLevel', level, programVersion: '0.0.0' });
  }

  /** Resumes a restored cluster, and releases its inherited deletes. */
  recover(): void {
    this.pause(undefined, false);
    this.apply({ kind: 'finishRecovery', inheritedUpTo: this.summary().revision });
  }

  apply(command: Command): CommandResult {
    decodeCommand(encodeCommand(command)); // Refuses every command that a real log would refuse.
    this.index++;
    this.log.push(command);
    const envelope = {
      proposal: { member: 1, processEpoch: 1, sequence: this.index },
      requestId: undefined,
      stampMs: this.clock.wallMs(),
      command,
    };
    const { result, writes, event } = applyEntry(this.reader, envelope, this.index);
    for (const { key, value } of writes) {
      if (value === undefined) this.#state.delete(textOf(key));
      else this.#state.set(textOf(key), value);
    }
    if (event !== undefined) this.events.push(event);
    if (result.ok && (result.changed || command.kind === 'retryPurge'))
      for (const listener of [...this.listeners]) listener(result.stream);
    return result;
  }

  /** Simulates a restore of this state from a backup. */
  restored(): void {
    for (const { key, value } of writesAfterRestore(this.reader, this.index)) {
      if (value !== undefined) this.#state.set(textOf(key), value);
    }
  }

  /** Applies the command, and fails the test if the catalog refuses it. */
  must(command: Command): StreamRecord {
    const result = this.apply(command);
    if (!result.ok) throw new Error(`${command.kind} was refused: ${result.refusal.message}`);
    if (result.stream === undefined) throw new Error(`${command.kind} is about no stream`);
    return result.stream;
  }

  create(name: string, prefix?: string): StreamRecord {
    return this.must({ kind: 'createStream', tenant: '', name, prefix, labels: [] });
  }

  markDeleted(name: string, gracePeriodMs = 0): StreamRecord {
    return this.must({
      kind: 'markDeleted',
      tenant: '',
      name,
      incarnation: undefined,
      gracePeriodMs,
      ifRevision: undefined,
      allowMissing: false,
    });
  }

  /** Deletes the stream, and takes it past its last look. */
  markDraining(name: string): StreamRecord {
    return this.must({ kind: 'beginDrain', incarnation: this.markDeleted(name).incarnation });
  }

  pause(name: string | undefined, paused: boolean): void {
    this.apply({ kind: 'setPurgePaused', tenant: '', name, incarnation: undefined, paused });
  }

  hold(name: string): StreamRecord {
    return this.must({ kind: 'holdStream', tenant: '', name, incarnation: undefined, reason: 'lawsuit' });
  }

  release(name: string): StreamRecord {
    return this.must({ kind: 'releaseHold', tenant: '', name, incarnation: undefined });
  }

  retry(name: string, discardNewWrites = false): CommandResult {
    return this.apply({ kind: 'retryPurge', tenant: '', name, incarnation: undefined, discardNewWrites });
  }

  stream(incarnation: number): StreamRecord | undefined {
    return readStreamByIncarnation(this.reader, incarnation);
  }

  summary(): CatalogSummary {
    const summary = readSummary(this.reader);
    return this.inDoubt ? { ...summary, purgesPaused: true } : summary;
  }

  count(kind: Command['kind']): number {
    return this.log.filter((command) => command.kind === kind).length;
  }

  pending(): Generator<StreamRecord> {
    return this.#queued(KEY_SPACE.PURGE_QUEUE, (key) => decodePurgeQueueKey(key).incarnation);
  }

  pendingSweeps(): Generator<StreamRecord> {
    return this.#queued(KEY_SPACE.SWEEP_QUEUE, (key) => decodeSweepQueueKey(key).incarnation);
  }

  *#queued(space: number, incarnationOf: (key: Uint8Array) => number): Generator<StreamRecord> {
    const keys = [...this.#state.keys()].filter((key) => key.charCodeAt(0) === space).sort();
    for (const key of keys) {
      const stream = this.stream(incarnationOf(Uint8Array.from(key, (char) => char.charCodeAt(0))));
      if (stream !== undefined) yield stream;
    }
  }
}

export interface Confirmation {
  readonly begunSequence: number;
  readonly endedSequence: number;
}

/** One term. `sequence` orders its confirmations against the store's prepares and sends. */
export class FakeLeader implements CheckedCluster {
  knowledge: CheckedCluster['knowledge'] = () => 'recent';
  confirmHistory: CheckedCluster['confirmHistory'] = () => Promise.resolve(this.knowledge());
  historyObstacle: CheckedCluster['historyObstacle'] = () => undefined;
  readonly clusterId = 'test-cluster';
  readonly term: number;
  readonly name: string;
  readonly confirmations: Confirmation[] = [];
  proposeMs = 1;
  confirmMs = 1;
  pendingRead = 0;
  readonly #catalog: FakeCatalog;
  readonly #sequence: () => number;
  readonly #leading = new AbortController();

  constructor(catalog: FakeCatalog, sequence: () => number) {
    this.#catalog = catalog;
    this.#sequence = sequence;
    this.term = ++catalog.term;
    this.name = `leader-${this.term}`;
    setMaxListeners(0, this.signal);
  }

  get signal(): AbortSignal {
    return this.#leading.signal;
  }

  /** From now on a majority follows another leader. This one notices it `noticeAfterMs` later. */
  depose(noticeAfterMs = 0): void {
    if (this.#catalog.term === this.term) this.#catalog.term++;
    if (noticeAfterMs === 0) this.#leading.abort(new Error('leadership is over'));
    else
      this.#catalog.clock.setTimer(noticeAfterMs, () => {
        this.#leading.abort(new Error('leadership is over'));
      });
  }

  stream(incarnation: number): StreamRecord | undefined {
    return this.#catalog.stream(incarnation);
  }

  summary(): CatalogSummary {
    return this.#catalog.summary();
  }

  inDoubt(): boolean {
    return this.#catalog.inDoubt;
  }

  noteSessionWait(stream: StreamRecord): boolean {
    const need = needOf(stream);
    if (need === 'consent') return this.#catalog.sessionObjection(stream) !== undefined;
    if (need === 'drain') return !this.#catalog.sessionsDrained(stream);
    return need === 'confirmation' && this.nodesVerdict(stream) === 'awaited';
  }

  nodesVerdict(stream: StreamRecord) {
    return this.#catalog.nodesVerdict(stream);
  }

  bucketDoubt(): ReturnType<PurgeCluster['bucketDoubt']> {
    return this.#catalog.bucketDoubt;
  }

  msSinceOutage(): number {
    return this.#catalog.clock.monotonicMs() - this.#catalog.outageEndMs;
  }

  hasSessionAlarm(): boolean {
    return this.#catalog.hasSessionAlarm;
  }

  async *pendingPurges(): AsyncIterable<StreamRecord> {
    await Promise.resolve();
    for (const stream of this.#catalog.pending()) {
      this.pendingRead++;
      yield stream;
    }
  }

  async *pendingSweeps(): AsyncIterable<StreamRecord> {
    await Promise.resolve();
    yield* this.#catalog.pendingSweeps();
  }

  maySweep(stream: StreamRecord): boolean {
    return maySweepPrefix(this.#catalog.reader, stream);
  }

  isNameInUse({ tenant, name }: StreamRecord): boolean {
    return readCurrent(this.#catalog.reader, tenant, name)?.state === 'ACTIVE';
  }

  ownerOf(prefix: string): StreamRecord | undefined {
    return readPrefix(this.#catalog.reader, prefix).owner;
  }

  isThrowaway(prefix: string): boolean {
    return readPrefix(this.#catalog.reader, prefix).isThrowaway === true;
  }

  servesParseable(): boolean {
    return this.#catalog.servesParseable;
  }

  hasFeature(feature: Feature): boolean {
    return hasFeature(this.#catalog.reader, feature);
  }

  receiptOf(stream: StreamRecord): PurgeReceipt | undefined {
    return readReceiptOf(this.#catalog.reader, stream);
  }

  lostRevisions(): readonly LostRevisions[] {
    return readLostRevisions(this.#catalog.reader);
  }

  onStreamChanged(listener: Listener): () => void {
    this.#catalog.listeners.add(listener);
    return () => this.#catalog.listeners.delete(listener);
  }

  propose(command: Command): Promise<CommandResult> {
    return this.#whileLeading(this.proposeMs, 'OUTCOME_UNKNOWN', () => this.#catalog.apply(command));
  }

  confirmLeadership(): Promise<void> {
    const begunSequence = this.#sequence();
    return this.#whileLeading(this.confirmMs, 'NOT_LEADER', () => {
      this.confirmations.push({ begunSequence, endedSequence: this.#sequence() });
    });
  }

  /** A deposed leader gets no answer until it notices. */
  #whileLeading<T>(afterMs: number, ifOver: 'OUTCOME_UNKNOWN' | 'NOT_LEADER', effect: () => T): Promise<T> {
    if (this.signal.aborted) return Promise.reject(new SextonError('NOT_LEADER', 'leadership is over'));
    return new Promise((resolve, reject) => {
      const over = (): void => {
        timer.cancel();
        reject(new SextonError(ifOver, 'leadership ended'));
      };
      const timer = this.#catalog.clock.setTimer(afterMs, () => {
        if (this.#catalog.term !== this.term) return;
        this.signal.removeEventListener('abort', over);
        try {
          resolve(effect());
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
        }
      });
      this.signal.addEventListener('abort', over, { once: true });
    });
  }
}

function textOf(key: Uint8Array): string {
  return String.fromCharCode(...key);
}
