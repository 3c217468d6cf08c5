/**
 * Receives a snapshot from the leader, stores it in the inactive key space, and then makes that space the active one. Nothing
 * becomes visible before the sender's end frame was verified. A broken stream does not change the state of the node.
 *
 * The chunks of a broken stream are kept for a while. If the leader offers the same snapshot again, the transfer resumes
 * after the last stored chunk. If it does not, the chunks are deleted.
 *
 * Only one stream is received at a time. A new stream replaces one that is still open, because the old connection may be dead
 * without either side having noticed.
 */
import type { RaftCore } from '../../raft/core.js';
import type { LogIndex, SnapshotVerdict, Term } from '../../raft/types.js';
import { DecodeError, NewerVersionError } from '../../../shared/binary.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { FatalError } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { NodeStorage, SnapshotHeader, SnapshotInstall } from '../../storage/node-storage.js';
import type { Applier } from '../driver/applier.js';
import type { Driver } from '../driver/driver.js';
import type { IncomingSnapshot, SnapshotOffer, SnapshotOfferAnswer } from '../../transport/transport.js';
import { withTimeLimit } from '../../../shared/time-limit.js';

/** How long the chunks of a broken stream are kept. Twice as long as the leader keeps its side. */
export const HOLD_PART_MS = 120_000;
/** A stream that delivers nothing for this long counts as broken, even if its connection is still open. */
export const RECEIVE_STALL_MS = MINUTE_MS;

export interface SnapshotReceiverDeps {
  readonly core: Pick<RaftCore, 'judgeSnapshot' | 'term'>;
  readonly driver: Pick<Driver, 'exclusively' | 'feed'>;
  readonly applier: Pick<Applier, 'reset'>;
  readonly storage: Pick<NodeStorage, 'beginSnapshotInstall' | 'unfinishedInstall'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Catalog and applied index were replaced. */
  readonly replaced: (appliedIndex: LogIndex) => void;
  readonly fatal: (error: unknown) => void;
}

/** The answer to a stream: the receiver's term, and the index up to which its log now equals the sender's. */
interface Received {
  readonly term: Term;
  readonly matchIndex: LogIndex;
}

interface Run {
  /** Ends the wait for chunks. It has no effect after all chunks have arrived. */
  readonly abort: AbortController;
  readonly done: Promise<void>;
}

export class SnapshotReceiver {
  readonly #deps: SnapshotReceiverDeps;
  #run: Run | undefined;
  #expiry: Timer | undefined;
  #dropping: Promise<void> | undefined;
  #stopped = false;

  constructor(deps: SnapshotReceiverDeps) {
    this.#deps = deps;
    // Left over from the previous process.
    if (deps.storage.unfinishedInstall !== undefined) this.#hold();
  }

  /** Returns whether this node needs the snapshot, and which chunks of it are already stored. */
  offered({ from, term, header }: SnapshotOffer): SnapshotOfferAnswer {
    const verdict = this.#deps.core.judgeSnapshot({ from, term, meta: header.meta });
    if (verdict.kind !== 'install') return { kind: 'notWanted', ...this.#declined(verdict) };
    const held = this.#partOf(header)?.progress ?? { chunks: 0, checksum: 0 };
    return { kind: 'wanted', held };
  }

  async receive(snapshot: IncomingSnapshot): Promise<Received> {
    if (this.#stopped) throw new SextonError('NODE_STOPPING', 'this node is stopping');
    const { core } = this.#deps;
    const { meta } = snapshot.header;
    const verdict = core.judgeSnapshot({ from: snapshot.from, term: snapshot.term, meta });
    if (verdict.kind !== 'install') return this.#declined(verdict);
    const before = this.#run;
    const done = Promise.withResolvers<void>();
    const abort = new AbortController();
    const run: Run = { abort, done: done.promise };
    this.#run = run;
    before?.abort.abort(
      new SextonError('TOO_MANY_REQUESTS', 'a newer snapshot stream has replaced this one', {
        retryAfterMs: 0,
      }),
    );
    await before?.done;
    try {
      abort.signal.throwIfAborted();
      return await this.#receive(snapshot, abort.signal);
    } finally {
      if (this.#run === run) this.#run = undefined;
      done.resolve();
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#expiry?.cancel();
    this.#run?.abort.abort(new SextonError('NODE_STOPPING', 'this node is stopping'));
    await this.#run?.done;
    await this.#dropping;
  }

  async #receive(snapshot: IncomingSnapshot, signal: AbortSignal): Promise<Received> {
    const { core, logger } = this.#deps;
    const { header, from, term } = snapshot;
    const { meta } = header;
    // Checked again: the stream that this one replaced may have completed its snapshot.
    const verdict = core.judgeSnapshot({ from, term, meta });
    if (verdict.kind !== 'install') return this.#declined(verdict);
    this.#expiry?.cancel();
    await this.#dropping;
    try {
      const install = await this.#begin(snapshot);
      logger.info({ from, index: meta.index, after: install.progress.chunks }, 'receiving a snapshot');
      await this.#write(install, snapshot.chunks, signal);
      return await this.#swapIn(install, snapshot);
    } catch (error) {
      // S5: a disk that failed a write must not be used again. Without this call the node would appear to work.
      // A program that cannot read the snapshot never catches up.
      if (error instanceof FatalError || error instanceof NewerVersionError) this.#deps.fatal(error);
      if (this.#deps.storage.unfinishedInstall !== undefined) this.#hold();
      throw error;
    }
  }

  async #begin({ header, after }: IncomingSnapshot): Promise<SnapshotInstall> {
    if (after === undefined) return this.#deps.storage.beginSnapshotInstall(header);
    const part = this.#partOf(header);
    const { chunks, checksum } = part?.progress ?? { chunks: 0, checksum: 0 };
    if (part === undefined || chunks !== after.chunks || checksum !== after.checksum) {
      throw new SextonError(
        'TOO_MANY_REQUESTS',
        `the stream continues after ${after.chunks} chunks, but ${chunks} are stored here: offer the snapshot again`,
        { retryAfterMs: 0 },
      );
    }
    return part;
  }

  async #write(
    install: SnapshotInstall,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const iterator = chunks[Symbol.asyncIterator]();
    for (;;) {
      const next = await this.#orStall(() => iterator.next(), signal);
      if (next.done === true) return;
      try {
        await install.write(next.value);
      } catch (error) {
        // The chunk passed all checksums, so the sender produced wrong data. The earlier chunks may be wrong too.
        await install.abort();
        throw error;
      }
    }
  }

  /** Returns the next chunk. Rejects if a newer stream replaces this one, or if nothing arrives in time. */
  #orStall<T>(next: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return withTimeLimit(
      {
        clock: this.#deps.clock,
        limitMs: RECEIVE_STALL_MS,
        error: () => new Error(`nothing was received for ${RECEIVE_STALL_MS} ms`),
        signal,
      },
      next,
    );
  }

  #swapIn(install: SnapshotInstall, { header, from, term }: IncomingSnapshot): Promise<Received> {
    const { core, driver, applier, logger } = this.#deps;
    const { meta } = header;
    return driver.exclusively(async () => {
      // Checked again: meanwhile the log may have caught up, or the leader's term may have ended.
      const now = core.judgeSnapshot({ term, meta });
      if (now.kind !== 'install') {
        await install.abort();
        return this.#declined(now);
      }
      await this.#commit(install);
      applier.reset(meta.index);
      this.#deps.replaced(meta.index);
      driver.feed({ kind: 'snapshotInstalled', from, term, meta });
      logger.info({ event: 'snapshot.installed', from, index: meta.index }, 'snapshot installed');
      return { term: core.term, matchIndex: meta.index };
    });
  }

  async #commit(install: SnapshotInstall): Promise<void> {
    try {
      await install.commit();
    } catch (error) {
      // The sender reported it as complete, but it is not. If it were kept, every resumed transfer would fail in the same
      // way.
      if (error instanceof DecodeError) await install.abort();
      throw error;
    }
  }

  /** The stored chunks of exactly this snapshot, if there are any. */
  #partOf(header: SnapshotHeader): SnapshotInstall | undefined {
    const part = this.#deps.storage.unfinishedInstall;
    if (part === undefined) return undefined;
    const { meta, chain } = part.header;
    const isSame =
      meta.index === header.meta.index && meta.term === header.meta.term && chain === header.chain;
    return isSame ? part : undefined;
  }

  /** Keeps the stored chunks for a limited time, and then deletes them. */
  #hold(): void {
    const { clock, storage, logger, fatal } = this.#deps;
    this.#expiry?.cancel();
    if (this.#stopped) return;
    this.#expiry = clock.setTimer(HOLD_PART_MS, () => {
      const part = storage.unfinishedInstall;
      if (part === undefined || this.#run !== undefined) return;
      logger.info(
        { index: part.header.meta.index },
        'an incomplete snapshot was not continued: deleting its chunks',
      );
      this.#dropping = part.abort().catch(fatal);
    });
  }

  #declined(verdict: Exclude<SnapshotVerdict, { kind: 'install' }>): Received {
    return { term: this.#deps.core.term, matchIndex: verdict.kind === 'present' ? verdict.matchIndex : 0 };
  }
}
