/**
 * Everything that a node keeps, as the driver sees it: the Raft log, the hard state, the catalog's key
 * space and the snapshot in and out. One writer: the driver calls the mutating methods one at a time,
 * except that `applyBatch` may run beside `appendLog`.
 *
 * Nothing acknowledged is lost, and damage is found at the start (see docs/internals/storage.md). Every rejection of a
 * mutating call is a FatalError: the process stops (S5).
 */
import type {
  Configuration,
  Entry,
  HardState,
  LogIndex,
  LogReader,
  MemberId,
  SnapshotMeta,
} from '../raft/types.js';
import type { CatalogReader, CatalogWrite } from '../catalog/types.js';
import type { KeyRange } from './key-value-store.js';

/** Who this directory belongs to; written once, checked at each start. */
export interface Identity {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** Random id of this directory, 32 hex digits: distinguishes a wiped disk from the member's original one (S6). */
  readonly directoryId: string;
}

export interface LogBatch {
  readonly hardState: HardState | undefined;
  readonly truncateFrom: LogIndex | undefined;
  readonly entries: readonly Entry[];
}

/** What the first start writes: see `service/node/membership/bootstrap.ts` for how the members agree on it. */
export interface Bootstrap {
  readonly configuration: Configuration;
  /** Changes of a restored catalog that the members had to agree on first. */
  readonly catalogWrites?: readonly CatalogWrite[];
  /** See {@link MembershipState.firstStartLevel}. */
  readonly firstStartLevel?: number;
}

/** How this directory stands in the first start (S6). */
export interface MembershipState {
  /** False until every initial member's directory id is known and recorded (or, joining: the leader's). */
  readonly initialized: boolean;
  /** Member id to directory id, as first recorded. A peer that shows another one is refused. */
  readonly knownDirectories: ReadonlyMap<MemberId, string>;
  /** Identifies the backup that this directory began with. Absent: it began empty. */
  readonly restoredFrom?: string | undefined;
  /** The newest feature level of the program that created the cluster here. Absent: this member joined later, or it is not known. */
  readonly firstStartLevel?: number | undefined;
}

/** The snapshot of a log position, with what a receiver needs to continue the checksum chain (S1). */
export interface SnapshotHeader {
  readonly meta: SnapshotMeta;
  /** The chained checksum of the entry at meta.index. */
  readonly chain: number;
}

/** How much of a snapshot was received: what a stream that broke is continued from. */
export interface SnapshotProgress {
  /** Chunks, from the first one on without a gap. */
  readonly chunks: number;
  /** CRC-32C of their bytes in order: two that agree on it hold the same chunks. */
  readonly checksum: number;
}

/** A consistent image of the catalog as of `header.meta.index`, in bounded chunks. */
export interface SnapshotSource {
  readonly header: SnapshotHeader;
  readonly approximateSizeBytes: number;
  /** Whether this source produced exactly these chunks. If it did, it can continue after them. */
  canResume(after: SnapshotProgress): boolean;
  /**
   * Each chunk at most 256 KiB, self-contained, decodable by `SnapshotInstall.write`. Can be asked for again;
   * the chunks are the same each time. `after` must be resumable.
   */
  chunks(after?: SnapshotProgress): AsyncIterable<Uint8Array>;
  /** Idempotent. */
  close(): Promise<void>;
}

/** A snapshot of this node's own catalog, which can also be read by key. */
export interface CatalogSnapshot extends SnapshotSource {
  /** As of `header.meta.index`, until the snapshot is closed. */
  readonly catalog: CatalogReader;
}

/** Receiving side: writes into the inactive key space, then swaps it in with one synced batch. */
export interface SnapshotInstall {
  readonly header: SnapshotHeader;
  readonly progress: SnapshotProgress;
  /** Throws DecodeError on a damaged chunk; nothing is swapped in then. */
  write(chunk: Uint8Array): Promise<void>;
  /**
   * Durable swap: catalog, applied index, log start and configuration all at once; the old log is gone.
   * Hence never for a snapshot that the log agrees with (same term at its index) and goes beyond: those
   * entries were acknowledged (thesis §5.3). Refuse such a snapshot before, this asserts it.
   */
  commit(): Promise<void>;
  /** Drops what was written and gives its space back. Idempotent. */
  abort(): Promise<void>;
}

/**
 * Why a directory is never used again: a majority contradicts its state (S7), it holds committed entries that the
 * others have lost, or it was itself restored from an older copy.
 */
export type CondemnedAs =
  | 'CATALOG_DIVERGED'
  | 'COMMITTED_ENTRIES_LOST'
  | 'DISK_SET_BACK'
  /** Set while a backup is restored into the directory. */
  | 'RESTORE_INCOMPLETE';

export interface NodeStorage {
  readonly identity: Identity;
  readonly membership: MembershipState;
  /** As recovered at open, then as last persisted. */
  readonly hardState: HardState;
  /** Configuration of the snapshot position (log.start); the log's own entries come after it. */
  readonly snapshotMeta: SnapshotMeta;
  readonly appliedIndex: LogIndex;
  readonly log: LogReader;
  /** As of `appliedIndex`: point reads in one turn of the event loop agree with one another. */
  readonly catalog: CatalogReader;

  /** The directory has a mark file instead of a journal. Nothing may be written before {@link convert}. */
  readonly needsConversion: boolean;
  /** Records a feature level, so that a program without levels refuses the directory. */
  convert(programVersion: string): Promise<void>;

  /** Records a member's directory id, durably, before any of its messages is believed (S6). */
  recordDirectory(member: MemberId, directoryId: string): Promise<void>;
  /** Ends the first start: configuration and all directory ids, durably, at once. */
  initialize(bootstrap: Bootstrap, directories: ReadonlyMap<MemberId, string>): Promise<void>;

  /** Marks the directory, durably: it is not opened again, and `what` says why. COMMITTED_ENTRIES_LOST stays once set. */
  condemn(what: string, as: CondemnedAs): Promise<void>;

  /**
   * Truncates, appends and stores the hard state, durably, by one write and one sync of the journal (S2). Only when this
   * resolves may anything depend on the entries: acknowledge, vote.
   */
  appendLog(batch: LogBatch): Promise<void>;

  /** Writes and syncs a journal record that changes nothing, to show that the disk works. It may run beside any other call. */
  testWrite(): Promise<void>;

  /**
   * Resolves when `catalog` shows the effects. They are durable later, many entries at once, always together with the applied
   * index (C4). What a crash takes is applied again from the log.
   */
  applyBatch(appliedIndex: LogIndex, writes: readonly CatalogWrite[]): Promise<void>;

  /**
   * Call it once a tick. After a tick in which nothing was applied, it brings effects that are only in memory to the database,
   * in the background. After a crash of the process this member then still knows what was committed, so it can report
   * entries that the others have lost (`service/raft/contradiction.ts`).
   */
  tick(): void;

  /**
   * Entries of the catalog's key space as of now (or of `view`), keys and values as apply wrote them, in the order of the keys.
   *
   * Events and requests are stored in pages (`history/`). A range must not end within one of their key spaces. The outcomes of requests
   * can only be read all together, and have no order.
   */
  iterateCatalog(
    range: KeyRange & { readonly limit?: number },
    view?: CatalogView,
  ): AsyncIterable<readonly [Uint8Array, Uint8Array]>;
  /** A consistent view of the catalog with the applied index it stands at. */
  openCatalogView(): Promise<CatalogView>;

  /** Drops log entries up to `upTo` (<= appliedIndex); log.start moves there. */
  compactLog(upTo: LogIndex): Promise<void>;

  openSnapshot(): Promise<CatalogSnapshot>;
  /**
   * A snapshot received in part and neither committed nor aborted, by this process or the one before it: to
   * be continued with `write`, or aborted. What it holds is what survived, chunk by chunk.
   */
  readonly unfinishedInstall: SnapshotInstall | undefined;
  /** From the first chunk; an unfinished install is aborted. */
  beginSnapshotInstall(header: SnapshotHeader): Promise<SnapshotInstall>;

  /** For status and metrics. */
  approximateSizeBytes(): Promise<number>;
  close(): Promise<void>;
}

/**
 * The catalog as it was when the view was opened: point reads and scans of it agree with one another. Only `iterateCatalog` reads its
 * events and requests.
 */
export interface CatalogView extends CatalogReader {
  readonly appliedIndex: LogIndex;
  /** Like `get`, for many keys at once: much cheaper, and the event loop does not wait. The results are in the order of the keys. */
  getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]>;
  /** The first keys of a range, at most `limit`. */
  keys(range: KeyRange & { readonly limit: number }): Promise<readonly Uint8Array[]>;
  /** Idempotent. Until then the database keeps what the view needs. */
  close(): Promise<void>;
}
