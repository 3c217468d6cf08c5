/**
 * Applies committed entries to the catalog, in log order, many to a batch. The effects of a batch and its last index
 * become visible together. They need not be durable, because the log can repeat them (C4).
 *
 * Only then does the batch go to callers, watches and readers (`deliverAppliedBatch` in `service/node/engine.ts`): a point read always sees the
 * state that an answer was based on.
 */
import { applyEntry } from '../../catalog/apply.js';
import { readFeatureLevel } from '../../catalog/cluster/feature-level.js';
import { decodeEnvelope } from '../../catalog/codec.js';
import { DIGEST_CHECKPOINT_ENTRIES, formatDigest, type StateDigest } from '../../catalog/digest.js';
import { Overlay } from '../../catalog/overlay.js';
import { readMeta } from '../../catalog/queries.js';
import type {
  AppliedDecision,
  AppliedEntry,
  CommandEnvelope,
  CommandResult,
  SessionId,
  StreamEvent,
  StreamRecord,
} from '../../catalog/types.js';
import type { Entry, LogIndex } from '../../raft/types.js';
import { assert, assertDefined } from '../../../shared/assert.js';
import { asRevision } from '../../../shared/ids.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { PurgeProgressed } from '../api/streams-api.js';

/** Entries per batch: bounds the overlay's memory and how long other work of the loop waits. */
const BATCH_ENTRIES = 128;

export interface AppliedCommand {
  readonly index: LogIndex;
  readonly envelope: CommandEnvelope;
  readonly result: CommandResult;
  readonly decision: AppliedDecision | undefined;
}

/** One applied batch, for everything that follows the catalog. */
export interface AppliedBatch {
  /** The last entry, and the applied index from now on. */
  readonly index: LogIndex;
  readonly entryCount: number;
  readonly commands: readonly AppliedCommand[];
  readonly events: readonly StreamEvent[];
  /** Purges that moved without their stream: no event reports them. */
  readonly progressed: readonly PurgeProgressed[];
  /** Streams with a changed lifecycle or purge. Undefined: many may have changed. */
  readonly changedStreams: readonly (StreamRecord | undefined)[];
  readonly changedSessions: readonly SessionId[];
  /** S7: the digest of the state at each checkpoint in the batch and at its end, ascending. None before a level is agreed. */
  readonly digests: readonly StateDigest[];
}

export interface ApplierDeps {
  readonly storage: Pick<NodeStorage, 'applyBatch' | 'catalog' | 'appliedIndex'>;
  /** Lets other work of the event loop run between two batches. */
  readonly yieldToLoop: () => Promise<void>;
  readonly fatal: (error: unknown) => void;
}

export class Applier {
  readonly #deps: ApplierDeps;
  #deliver: ((batch: AppliedBatch) => void) | undefined;
  #queue: Entry[] = [];
  #appliedIndex: LogIndex;
  #running = false;
  #stopped = false;
  /** Remembered, because repeated reads of one key make LevelDB compact. */
  #hasLevel = false;
  #idle: PromiseWithResolvers<void>[] = [];

  constructor(deps: ApplierDeps) {
    this.#deps = deps;
    this.#appliedIndex = deps.storage.appliedIndex;
  }

  /** Hands over the receiver of applied batches. Its parts read {@link appliedIndex}, so they are built after the applier. */
  start(deliver: (batch: AppliedBatch) => void): void {
    this.#deliver = deliver;
  }

  /**
   * Moves in the turn in which the batch is delivered. `storage.appliedIndex` moves a little earlier: a watch that
   * followed it would look for events before they are published, and skip them.
   */
  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  enqueue(entries: readonly Entry[]): void {
    for (const entry of entries) this.#queue.push(entry);
    if (this.#running || this.#stopped) return;
    this.#running = true;
    this.#run().catch((error: unknown) => {
      this.#stopped = true;
      for (const waiter of this.#idle) waiter.reject(error);
      this.#idle = [];
      this.#deps.fatal(error);
    });
  }

  /** Resolves once everything enqueued so far is applied. */
  idle(): Promise<void> {
    if (!this.#running) return Promise.resolve();
    const waiter = Promise.withResolvers<void>();
    this.#idle.push(waiter);
    return waiter.promise;
  }

  async stop(): Promise<void> {
    this.#queue = [];
    await this.idle();
    this.#stopped = true;
  }

  /** A snapshot took the catalog's place. Only while idle. */
  reset(appliedIndex: LogIndex): void {
    assert(!this.#running && this.#queue.length === 0, 'reset of a busy applier');
    this.#appliedIndex = appliedIndex;
  }

  async #run(): Promise<void> {
    while (this.#queue.length > 0) {
      const batch = this.#queue.splice(0, BATCH_ENTRIES);
      await this.#applyBatch(batch);
      if (this.#queue.length > 0) await this.#deps.yieldToLoop();
    }
    this.#running = false;
    const waiters = this.#idle;
    this.#idle = [];
    for (const waiter of waiters) waiter.resolve();
  }

  async #applyBatch(entries: readonly Entry[]): Promise<void> {
    const deliver = assertDefined(this.#deliver, 'the applier was not started');
    const overlay = new Overlay(this.#deps.storage.catalog);
    const commands: AppliedCommand[] = [];
    const events: StreamEvent[] = [];
    const progressed: PurgeProgressed[] = [];
    const changedStreams: (StreamRecord | undefined)[] = [];
    const changedSessions: SessionId[] = [];
    const digests: StateDigest[] = [];
    let last = this.#appliedIndex;
    let meta = readMeta(overlay);
    for (const entry of entries) {
      assert(entry.index === last + 1, () => `apply of ${entry.index} after ${last}: the log has a gap`);
      last = entry.index;
      if (entry.payload.kind === 'command') {
        // The bytes were checked when they arrived (S1); a failure here is damage, and final.
        const envelope = decodeEnvelope(entry.payload.data);
        const applied = applyEntry(overlay, envelope, entry.index, meta);
        meta = applied.meta;
        overlay.add(applied.writes);
        commands.push({ index: entry.index, envelope, result: applied.result, decision: applied.decision });
        const progress = progressOf(applied, entry.index);
        if (applied.event !== undefined) events.push(applied.event);
        if (progress !== undefined) progressed.push(progress);
        // A retry of a DELETED stream changes no record, but the purger must repeat its last look.
        if (applied.result.ok && (applied.result.changed || envelope.command.kind === 'retryPurge')) {
          if (applied.result.session !== undefined) changedSessions.push(applied.result.session.id);
          else if (!['recordAbsences', 'raiseGeneration'].includes(envelope.command.kind))
            changedStreams.push(applied.result.stream);
        }
      }
      if (last % DIGEST_CHECKPOINT_ENTRIES === 0 || entry === entries[entries.length - 1]) {
        this.#hasLevel ||= readFeatureLevel(overlay) !== undefined;
        if (this.#hasLevel) digests.push({ index: last, digest: formatDigest(meta.digest) });
      }
    }
    await this.#deps.storage.applyBatch(last, overlay.writes());
    this.#appliedIndex = last;
    deliver({
      index: last,
      entryCount: entries.length,
      commands,
      events,
      progressed,
      changedStreams,
      changedSessions,
      digests,
    });
  }
}

function progressOf({ result, event }: AppliedEntry, index: LogIndex): PurgeProgressed | undefined {
  if (!result.ok || !result.changed || result.stream === undefined || event !== undefined) return undefined;
  // A hold on an ACTIVE stream belongs to no purge.
  if (result.stream.state === 'ACTIVE') return undefined;
  return { revision: asRevision(index), stream: result.stream };
}
