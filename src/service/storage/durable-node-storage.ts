/**
 * {@link NodeStorage}: the order of writes. Every method here is a short sequence of durable steps; the
 * reasons for their order are beside the step.
 *
 * What this node acknowledges is durable once the journal has it. The database follows in the background
 * (`journal/write-behind.ts`). After a crash it is brought up to the journal's end before anything is read.
 *
 * Applied entries are not durable by themselves: their effects gather in memory (`catalog-space.ts`), and a start applies
 * again what the database does not have. Therefore an entry leaves the log only when the database has its effects.
 *
 * Two lanes: one for whatever touches the journal, the log or the identity, one for what writes the catalog to the
 * database (`catalog-writer.ts`). A lane runs one task at a time; opening or committing a snapshot takes both. Sweeping old
 * records has no lane: it touches only keys that nothing refers to.
 */
import { assertKnownLevel, decodeFeatureLevel } from '../catalog/cluster/feature-level.js';
import { LEVEL_BEFORE_AGREEMENT, levelOf } from '../catalog/features.js';
import { FEATURE_LEVEL_KEY, KEY_SPACE } from '../catalog/keys.js';
import type { CatalogReader, CatalogWrite } from '../catalog/types.js';
import type { HardState, LogIndex, LogReader, MemberId, SnapshotMeta } from '../raft/types.js';
import { assert } from '../../shared/assert.js';
import { type CatalogSpace, catalogOperations, openHistory } from './catalog-space.js';
import { CatalogWriter } from './catalog-writer.js';
import type { DurableFiles } from './files/durable-file.js';
import { writeIdentity, type IdentityRecord } from './files/identity-file.js';
import { Journal } from './journal/journal.js';
import { encodePayload, type JournalPayload } from './journal/payload-codec.js';
import type { ScannedJournal } from './journal/scan.js';
import { splitBatch, type BatchPart } from './journal/split-batch.js';
import { WriteBehind } from './journal/write-behind.js';
import type { KeyRange, KeyValueStore, Operation } from './key-value-store.js';
import {
  ACTIVE_GENERATION_KEY,
  appliedKey,
  catalogKey,
  generationRange,
  INSTALL_KEY,
  JOURNAL_KEY,
  logRange,
  otherGeneration,
} from './keys.js';
import { assertFollows, sameVote } from './log/hard-state-order.js';
import type { DurableLog } from './log/log.js';
import {
  encodeApplied,
  encodeGeneration,
  encodeJournalPosition,
  logStartOperation,
  metaOf,
  type LogStart,
} from './meta-codec.js';
import type {
  CondemnedAs,
  Bootstrap,
  CatalogView,
  Identity,
  LogBatch,
  MembershipState,
  NodeStorage,
  CatalogSnapshot,
  SnapshotHeader,
  SnapshotInstall,
} from './node-storage.js';
import { RangeSweeper } from './range-sweeper.js';
import { Serial } from './serial.js';
import type { StorageSizes } from './sizes.js';
import { RECORD_LIMIT_BYTES } from './snapshot/chunk.js';
import type { InstallRecord } from './snapshot/install-record.js';
import { beforeFirstChunk, StoredSnapshotInstall } from './snapshot/install.js';
import { StoredSnapshotSource } from './snapshot/source.js';
import { WriteLatch } from './write-latch.js';

/** What a start found in the database and the journal. */
export interface RecoveredState {
  readonly hardState: HardState;
  readonly log: DurableLog;
  readonly catalog: CatalogSpace;
  /** An incomplete snapshot that can be resumed. */
  readonly install: InstallRecord | undefined;
  /** The number of the last journal record that the log then contains. */
  readonly journalSequence: number;
}

export interface DurableNodeStorageOptions {
  readonly directory: string;
  readonly files: DurableFiles;
  readonly store: KeyValueStore;
  /** As found, and in the database to its end. */
  readonly journal: ScannedJournal;
  readonly identity: IdentityRecord;
  readonly recovered: RecoveredState;
  readonly needsConversion: boolean;
  readonly sizes: StorageSizes;
}

export class DurableNodeStorage implements NodeStorage {
  readonly #files: DurableFiles;
  readonly #store: KeyValueStore;
  readonly #journal: Journal;
  readonly #writeBehind: WriteBehind;
  readonly #latch: WriteLatch;
  readonly #sweeper: RangeSweeper;
  readonly #logLane = new Serial();
  readonly #log: DurableLog;
  readonly #catalog: CatalogSpace;
  readonly #catalogWriter: CatalogWriter;
  readonly #sizes: StorageSizes;
  readonly #hadMark: boolean;
  #identity: IdentityRecord;
  #hardState: HardState;
  #install: StoredSnapshotInstall | undefined;
  #closed: Promise<void> | undefined;

  static async open(options: DurableNodeStorageOptions): Promise<DurableNodeStorage> {
    const { store, journal: contents, recovered, files } = options;
    const latch = new WriteLatch(options.directory);
    const writeBehind = new WriteBehind({
      store,
      latch,
      log: recovered.log,
      sequence: recovered.journalSequence,
      hardState: recovered.hardState,
      sizes: options.sizes,
    });
    const journal = await Journal.open(files, contents, recovered.journalSequence, {
      release: (sequence) => writeBehind.synced(sequence),
    });
    const storage = new DurableNodeStorage(options, { latch, writeBehind, journal });
    try {
      // A crash may have come between the level and the first mirrored record.
      await storage.#mirrorJournal();
    } catch (error) {
      await storage.close();
      throw error;
    }
    return storage;
  }

  private constructor(
    options: DurableNodeStorageOptions,
    parts: { readonly latch: WriteLatch; readonly writeBehind: WriteBehind; readonly journal: Journal },
  ) {
    this.#files = options.files;
    this.#store = options.store;
    this.#journal = parts.journal;
    this.#writeBehind = parts.writeBehind;
    this.#sizes = options.sizes;
    this.#identity = options.identity;
    this.#hadMark = options.needsConversion;
    this.#log = options.recovered.log;
    this.#catalog = options.recovered.catalog;
    this.#catalogWriter = new CatalogWriter({
      store: options.store,
      latch: parts.latch,
      catalog: this.#catalog,
      sizes: options.sizes,
    });
    this.#hardState = options.recovered.hardState;
    this.#latch = parts.latch;
    this.#sweeper = new RangeSweeper(options.store, this.#latch, options.sizes.sweepKeys);
    const { install } = options.recovered;
    if (install !== undefined) this.#install = this.#makeInstall(install);
    // What an interrupted compaction, swap or abort left. Nothing refers to it.
    else this.#sweeper.sweepInBackground(generationRange(otherGeneration(this.#catalog.position.generation)));
    this.#sweeper.sweepInBackground(logRange(0, this.#log.firstStoredIndex));
  }

  get identity(): Identity {
    return this.#identity;
  }

  get membership(): MembershipState {
    return this.#identity;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  get snapshotMeta(): SnapshotMeta {
    return metaOf(this.#log.start);
  }

  get appliedIndex(): LogIndex {
    return this.#catalog.position.appliedIndex;
  }

  /** What is known here to be committed: never cut from the log, never replaced by an older snapshot. */
  get #committedIndex(): LogIndex {
    return Math.max(this.#hardState.commitIndex, this.appliedIndex);
  }

  get log(): LogReader {
    return this.#log;
  }

  get catalog(): CatalogReader {
    return this.#catalog;
  }

  get needsConversion(): boolean {
    return this.#hadMark && this.#identity.featureLevel === undefined;
  }

  /** The mark stays until the next start. A program without levels refuses an identity file with one before it reads the mark. */
  convert(programVersion: string): Promise<void> {
    const featureLevel = { level: LEVEL_BEFORE_AGREEMENT, programVersion };
    return this.#logLane.run(() => this.#replaceIdentity({ ...this.#identity, featureLevel }));
  }

  recordDirectory(member: MemberId, directoryId: string): Promise<void> {
    return this.#logLane.run(async () => {
      const known = this.#identity.knownDirectories.get(member);
      if (known === directoryId) return;
      assert(known === undefined, () => `member ${member} has directory ${known}, not ${directoryId} (S6)`);
      const knownDirectories = new Map(this.#identity.knownDirectories).set(member, directoryId);
      await this.#replaceIdentity({ ...this.#identity, knownDirectories });
    });
  }

  /** Database first: a directory that calls itself initialised has its configuration (recovery checks). */
  initialize(bootstrap: Bootstrap, directories: ReadonlyMap<MemberId, string>): Promise<void> {
    return this.#logLane.run(async () => {
      assert(!this.#identity.initialized, 'initialised twice');
      const { start: before, lastIndex } = this.#log;
      assert(lastIndex === before.index, () => `first start with a log up to ${lastIndex}`);
      const start: LogStart = { ...before, configuration: bootstrap.configuration };
      const { generation } = this.#catalog.position;
      const operations = catalogOperations(generation, bootstrap.catalogWrites ?? []);
      await this.#write('the first configuration', [logStartOperation(start), ...operations], true);
      this.#log.restart(start);
      await this.#replaceIdentity({
        ...this.#identity,
        initialized: true,
        firstStartLevel: bootstrap.firstStartLevel,
        knownDirectories: new Map(directories),
      });
    });
  }

  /** The last step of a restore from a backup: the directory can be used from now on. */
  completeRestore(): Promise<void> {
    return this.#logLane.run(async () => {
      assert(this.#identity.condemned?.as === 'RESTORE_INCOMPLETE', 'no restore to complete');
      await this.#replaceIdentity({ ...this.#identity, condemned: undefined });
    });
  }

  condemn(what: string, as: CondemnedAs): Promise<void> {
    return this.#logLane.run(async () => {
      const { condemned } = this.#identity;
      // Its words say to keep the directory; all others lead to giving it up.
      if (condemned?.as === 'COMMITTED_ENTRIES_LOST') return;
      await this.#replaceIdentity({ ...this.#identity, condemned: { what, as } });
    });
  }

  async #replaceIdentity(record: IdentityRecord): Promise<void> {
    await this.#latch.run('writing the identity file', () => writeIdentity(this.#files, record));
    this.#identity = record;
  }

  /**
   * The identity file gets the level before the catalog does. Programs that do not know the level therefore never open a catalog
   * that may need it. Throws NewerVersionError if this is such a program.
   */
  async #recordFeatureLevel(record: Uint8Array | undefined): Promise<void> {
    if (record === undefined) return;
    const featureLevel = decodeFeatureLevel(record);
    assertKnownLevel(featureLevel);
    if (featureLevel.level <= (this.#identity.featureLevel?.level ?? 0)) return;
    await this.#replaceIdentity({ ...this.#identity, featureLevel });
    await this.#mirrorJournal();
  }

  /** Changes the layout of the journal once the identity file has the level that keeps older programs out. */
  async #mirrorJournal(): Promise<void> {
    const level = this.#identity.featureLevel?.level ?? 0;
    if (this.#journal.isMirrored || level < levelOf('mirroredJournal')) return;
    await this.#journal.beginMirroring();
    await this.#appendRecord({ hardState: this.#hardState, truncateFrom: undefined, entries: [] });
  }

  appendLog(batch: LogBatch): Promise<void> {
    return this.#logLane.run(() => this.#append(batch));
  }

  testWrite(): Promise<void> {
    return this.#logLane.run(() =>
      this.#appendRecord({ hardState: this.#hardState, truncateFrom: undefined, entries: [] }),
    );
  }

  async #append(batch: LogBatch): Promise<void> {
    const { truncateFrom, entries } = batch;
    const hardState = batch.hardState ?? this.#hardState;
    assertFollows(this.#hardState, hardState);
    assert(
      truncateFrom === undefined || truncateFrom > this.#committedIndex,
      () => `truncate from ${truncateFrom}, committed is ${this.#committedIndex}`,
    );
    if (entries.length === 0 && truncateFrom === undefined && sameVote(hardState, this.#hardState)) {
      // The commit index alone is a hint that may be lost: the database gets it with the next batch.
      this.#hardState = hardState;
      this.#writeBehind.note(hardState);
      return;
    }
    const recordBytes = Math.min(this.#sizes.journalRecordBytes, this.#journal.payloadBytesMax / 2);
    for (const part of splitBatch({ hardState, truncateFrom, entries }, recordBytes))
      await this.#appendRecord(part);
  }

  async #appendRecord({ hardState, truncateFrom, entries }: BatchPart): Promise<void> {
    await this.#writeBehind.room();
    const change = this.#log.prepare(truncateFrom, entries);
    const { records } = change;
    const sequence = await this.#writeRecord({ kind: 'append', hardState, truncateFrom, records });
    this.#hardState = hardState;
    this.#log.commit(change, sequence);
    this.#writeBehind.add(sequence, records, hardState);
  }

  /** Resolves when it is durable, with its place in the journal. */
  #writeRecord(payload: JournalPayload): Promise<number> {
    return this.#latch.run('writing the journal', () => this.#journal.append(encodePayload(payload)));
  }

  /** Resolves when the effects can be read. Waits for the database only when too many are in memory alone. */
  async applyBatch(appliedIndex: LogIndex, writes: readonly CatalogWrite[]): Promise<void> {
    assert(
      appliedIndex <= this.#log.lastIndex,
      () => `apply of ${appliedIndex}, log ends at ${this.#log.lastIndex}`,
    );
    const level = writes.findLast(({ key }) => key[0] === KEY_SPACE.FEATURE_LEVEL);
    if (level !== undefined) await this.#logLane.run(() => this.#recordFeatureLevel(level.value));
    const size = writes.reduce((max, { key, value }) => Math.max(max, key.length + (value?.length ?? 0)), 0);
    assert(size <= RECORD_LIMIT_BYTES, () => `catalog record of ${size} bytes, limit ${RECORD_LIMIT_BYTES}`);
    this.#latch.check();
    this.#catalog.apply(appliedIndex, writes);
    await this.#catalogWriter.applied();
  }

  tick(): void {
    this.#catalogWriter.tick();
  }

  async *iterateCatalog(
    range: KeyRange & { readonly limit?: number },
    view?: CatalogView,
  ): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
    if (view === undefined) await this.#catalogWriter.written();
    yield* this.#catalog.iterate(range, view);
  }

  async openCatalogView(): Promise<CatalogView> {
    await this.#catalogWriter.written();
    return this.#catalog.openView();
  }

  /**
   * Moves the start, unsynced, then deletes. The deletes are later in LevelDB's history than the move,
   * and a crash keeps a prefix of that history: entries never go missing above the recorded start.
   */
  compactLog(upTo: LogIndex): Promise<void> {
    return this.#logLane.run(async () => {
      assert(upTo <= this.appliedIndex, () => `compact up to ${upTo}, applied is ${this.appliedIndex}`);
      if (upTo <= this.#log.start.index) return;
      // The database must have the entries before it drops them: what comes later would put them back.
      await this.#writeBehind.written();
      // A start applies entries again when the database lacks their effects.
      if (this.#catalog.storedIndex < upTo) await this.#catalogWriter.written();
      const from = this.#log.firstStoredIndex;
      const start = this.#log.startAt(upTo);
      await this.#write('compacting the log', [logStartOperation(start)], false);
      this.#log.moveStart(start);
      this.#sweeper.sweepInBackground(logRange(from, this.#log.firstStoredIndex));
    });
  }

  /** In both lanes, so that the position and the view belong together. */
  async openSnapshot(): Promise<CatalogSnapshot> {
    const opened = await this.#inBothLanes(() => {
      const view = this.#catalog.openView();
      const start = this.#log.startAt(view.appliedIndex);
      return Promise.resolve({ view, header: { meta: metaOf(start), chain: start.chain } });
    });
    const approximateSizeBytes = await this.#store.approximateSizeBytes();
    const { chunkBytes } = this.#sizes;
    return new StoredSnapshotSource({ ...opened, store: this.#store, approximateSizeBytes, chunkBytes });
  }

  async beginSnapshotInstall(header: SnapshotHeader): Promise<SnapshotInstall> {
    assert(
      header.meta.index > this.#committedIndex,
      () => `snapshot at ${header.meta.index}, committed is ${this.#committedIndex}`,
    );
    await this.#install?.abort();
    const generation = otherGeneration(this.#catalog.position.generation);
    await this.#sweeper.sweep(generationRange(generation));
    this.#install = this.#makeInstall(beforeFirstChunk(header, generation));
    return this.#install;
  }

  get unfinishedInstall(): SnapshotInstall | undefined {
    return this.#install;
  }

  #makeInstall(received: InstallRecord): StoredSnapshotInstall {
    return new StoredSnapshotInstall({
      received,
      store: this.#store,
      latch: this.#latch,
      commit: (install) => this.#inBothLanes(() => this.#commitInstall(install)),
      abort: (install) => this.#abortInstall(install),
    });
  }

  /** The record is deleted first. Without it, the keys that it described are residue. */
  async #abortInstall(install: StoredSnapshotInstall): Promise<void> {
    if (this.#install === install) this.#install = undefined;
    await this.#write('giving up a snapshot', [{ kind: 'delete', key: INSTALL_KEY }], false);
    await this.#sweeper.sweep(generationRange(install.generation));
  }

  async #commitInstall(install: StoredSnapshotInstall): Promise<void> {
    const { header, generation } = install;
    const { index, term } = header.meta;
    const committed = this.#committedIndex;
    assert(
      generation !== this.#catalog.position.generation && index > committed,
      () => `snapshot ${index} is old`,
    );
    // Entries after a snapshot that the log agrees with were acknowledged to a leader: they must stay
    // (thesis §5.3), so such a snapshot has nothing to give and is not installed.
    assert(
      index >= this.#log.lastIndex || this.#log.termAt(index) !== term,
      () => `snapshot at ${index} agrees with a log up to ${this.#log.lastIndex}`,
    );
    await this.#recordFeatureLevel(this.#store.getSync(catalogKey(generation, FEATURE_LEVEL_KEY)));
    await this.#writeBehind.written();
    const history = await openHistory(this.#store, generation);

    const start: LogStart = { index, term, chain: header.chain, configuration: header.meta.configuration };
    const operations: Operation[] = [
      { kind: 'put', key: ACTIVE_GENERATION_KEY, value: encodeGeneration(generation) },
      { kind: 'put', key: appliedKey(generation), value: encodeApplied(index) },
      { kind: 'delete', key: INSTALL_KEY },
      // Nothing in the journal so far concerns the new log.
      { kind: 'put', key: JOURNAL_KEY, value: encodeJournalPosition(this.#journal.lastSequence) },
      logStartOperation(start),
      // In the same batch: anything left above the new start would be taken for its continuation.
      ...this.#log.deletions(),
    ];
    await this.#write('installing a snapshot', operations, true);
    const hardState = { ...this.#hardState, commitIndex: Math.max(this.#hardState.commitIndex, index) };
    // S2: from here on a database without the snapshot is damaged.
    const sequence = await this.#writeRecord({ kind: 'restart', hardState, start });

    this.#log.restart(start);
    this.#catalog.replaced({ generation, appliedIndex: index }, history);
    this.#hardState = hardState;
    this.#writeBehind.add(sequence, [], hardState);
    this.#install = undefined;
    this.#sweeper.sweepInBackground(generationRange(otherGeneration(generation)));
  }

  /** Nothing is written meanwhile, and the database has every applied entry. */
  #inBothLanes<T>(task: () => Promise<T>): Promise<T> {
    return this.#logLane.run(() => this.#catalogWriter.exclusively(task));
  }

  #write(what: string, operations: readonly Operation[], sync: boolean): Promise<void> {
    return this.#latch.run(what, () => this.#store.batch(operations, { sync }));
  }

  approximateSizeBytes(): Promise<number> {
    return this.#store.approximateSizeBytes();
  }

  /** Repairs a lost write-ahead log, if it succeeds. See {@link KeyValueStore.flush}. */
  async flushDatabase(): Promise<void> {
    await this.#store.flush?.();
  }

  /** Waits for what is in flight. Idempotent. */
  close(): Promise<void> {
    this.#closed ??= (async () => {
      // After a failed write there is nothing to add (S5): the journal has what was acknowledged.
      if (!this.#latch.isShut) {
        await this.#inBothLanes(() => this.#writeBehind.flush());
      }
      await this.#sweeper.stop();
      await this.#journal.close();
      await this.#store.close();
    })();
    return this.#closed;
  }
}
