/**
 * Compares the database and the journal of a directory when it is opened. It checks the chain of checksums, that nothing
 * acknowledged is missing, and that log, catalog and configuration agree.
 *
 * If the journal has records that the database lacks, they are added to the log here, and the
 * caller writes them to the database (`DurableLog.unstoredOperations`).
 *
 * Any other difference is damage. The node then stops before it sends any message (S4).
 */
import type { HardState, LogIndex, Term } from '../../raft/types.js';
import { DecodeError, NewerVersionError } from '../../../shared/binary.js';
import { programTooOld } from '../../../shared/fatal.js';
import { type CatalogPosition, CatalogSpace, openHistory, readCatalogPosition } from '../catalog-space.js';
import type { RecoveredState } from '../durable-node-storage.js';
import { decodeBlock, verifyEntries } from '../log/block-codec.js';
import type { CachedEntry } from '../log/tail-cache.js';
import { decodeInstallRecord, type InstallRecord } from '../snapshot/install-record.js';
import type { KeyValueStore } from '../key-value-store.js';
import {
  DIRECTORY_KEY,
  HARD_STATE_KEY,
  indexOfLogKey,
  INSTALL_KEY,
  JOURNAL_KEY,
  LOG_START_KEY,
  logRange,
} from '../keys.js';
import { DurableLog } from '../log/log.js';
import type { ScannedJournal } from '../journal/scan.js';
import type { StorageSizes } from '../sizes.js';
import { endsInsideBatch, replay } from '../journal/replay.js';
import type { Mark } from './mark-file.js';
import { decodeDirectoryId, decodeHardState, decodeJournalPosition, decodeLogStart } from '../meta-codec.js';
import { damageError } from '../files/rejoin-advice.js';
import type { Damage, DirectoryOwner } from '../files/rejoin-advice.js';

/** The name of the database in messages. */
export const DATABASE = 'db';

export interface RecoveryInput {
  readonly store: KeyValueStore;
  /** The place at which the database's history was cut before it was opened. If records are missing, this is the cause. */
  readonly tear: Damage | undefined;
  /** The record of what was acknowledged (S2). A directory of an earlier version has a mark instead of a journal. */
  readonly witness:
    | { readonly kind: 'journal'; readonly contents: ScannedJournal }
    | { readonly kind: 'mark'; readonly mark: Mark };
  readonly directoryId: string;
  /** The first start is complete. There must be a configuration. */
  readonly initialized: boolean;
  /** It has had a configuration from its first start on. A member that has joined gets one only with the log. */
  readonly isInitialMember: boolean;
  readonly owner: DirectoryOwner;
  readonly sizes: StorageSizes;
}

export async function recover(input: RecoveryInput): Promise<RecoveredState> {
  const { store, witness, owner, tear } = input;
  const damaged = (what: string, cause?: unknown): Error => {
    const damage = tear === undefined ? { file: DATABASE, what } : { ...tear, what: `${tear.what}; ${what}` };
    return damageError(owner, damage, cause);
  };
  const read = <T>(key: Uint8Array, name: string, decode: (bytes: Uint8Array) => T): T => {
    const bytes = store.getSync(key);
    if (bytes === undefined) throw damaged(`the ${name} is missing`);
    return decode(bytes);
  };

  try {
    const directoryId = read(DIRECTORY_KEY, 'directory id', decodeDirectoryId);
    if (directoryId !== input.directoryId) {
      throw damaged(`it belongs to data directory ${directoryId}, not to ${input.directoryId}`);
    }
    const start = read(LOG_START_KEY, 'start of the log', decodeLogStart);
    const needsConfiguration = input.isInitialMember || (input.initialized && start.index > 0);
    if (needsConfiguration && start.configuration.voters.length === 0) {
      throw damaged(`no configuration as of entry ${start.index}`);
    }
    const log = new DurableLog({
      store,
      start,
      sizes: input.sizes,
      damaged: (index, what, cause) => damaged(`log entry ${index}: ${what}`, cause),
    });
    await verifyChain(store, log, damaged);

    let stored = read(HARD_STATE_KEY, 'hard state', decodeHardState);
    let journalSequence = 0;
    if (witness.kind === 'mark') {
      checkMark(witness.mark, stored, log, damaged);
    } else {
      const position = read(JOURNAL_KEY, 'position in the journal', decodeJournalPosition);
      stored = replay(witness.contents.after(position, damaged), log, stored, damaged);
      journalSequence = Math.max(position, witness.contents.lastSequence);
      if (stored.commitIndex > log.lastIndex && endsInsideBatch(witness.contents.last, log.lastIndex))
        stored = { ...stored, commitIndex: log.lastIndex };
    }
    if (stored.commitIndex > log.lastIndex) {
      throw damaged(`entry ${stored.commitIndex} was committed here, but the log ends at ${log.lastIndex}`);
    }
    // After a snapshot the stored commit index may be too low. Everything that the snapshot covers is committed.
    const hardState = { ...stored, commitIndex: Math.max(stored.commitIndex, start.index) };

    const position = readCatalogPosition(store);
    if (position === undefined) throw damaged('the applied index is missing');
    if (position.appliedIndex < start.index || position.appliedIndex > log.lastIndex) {
      throw damaged(
        `applied index ${position.appliedIndex} is outside of the log [${start.index}, ${log.lastIndex}]`,
      );
    }

    const catalog = new CatalogSpace(store, position, await openHistory(store, position.generation));
    const install = readInstall(store, position, hardState.commitIndex);
    return { hardState, log, catalog, install, journalSequence };
  } catch (error) {
    if (error instanceof NewerVersionError)
      throw programTooOld(`${owner.directory}: ${error.message}`, error);
    if (error instanceof DecodeError) throw damaged(error.message, error);
    throw error;
  }
}

/** Also returns undefined for a snapshot that is no longer newer than the catalog. Its key space is then deleted. */
function readInstall(
  store: KeyValueStore,
  { generation, appliedIndex }: CatalogPosition,
  commitIndex: LogIndex,
): InstallRecord | undefined {
  const bytes = store.getSync(INSTALL_KEY);
  if (bytes === undefined) return undefined;
  const install = decodeInstallRecord(bytes);
  const isNewer = install.header.meta.index > Math.max(appliedIndex, commitIndex);
  return isNewer && install.generation !== generation ? install : undefined;
}

/** S1: every entry exists in its place and continues the chain of checksums. */
async function verifyChain(
  store: KeyValueStore,
  log: DurableLog,
  damaged: (what: string, cause?: unknown) => Error,
): Promise<void> {
  const startIndex = log.start.index;
  for await (const [key, block] of store.iterate(logRange(await firstKeyAround(store, startIndex + 1)))) {
    const next = log.lastIndex + 1;
    const firstIndex = indexOfLogKey(key);
    const records = decodeBlock(block);
    const endIndex = firstIndex + records.length;
    // What an interrupted compaction left. It is swept later.
    if (endIndex <= startIndex + 1) continue;
    if (firstIndex > next) throw damaged(`log entries ${next} to ${firstIndex - 1} are missing`);
    if (firstIndex < next && next > startIndex + 1) throw damaged(`log entry ${firstIndex} is there twice`);
    const { chain, term } = log.last;
    const items = verifyEntries(records.slice(next - firstIndex), next, chain);
    checkTerms(items, term, damaged);
    log.adopt(firstIndex, items);
  }
}

/** The first key of the log that may hold the entry: a block has the index of its first one. */
async function firstKeyAround(store: KeyValueStore, index: LogIndex): Promise<LogIndex> {
  const before = { ...logRange(0, index + 1), reverse: true, limit: 1 };
  for await (const [key] of store.iterate(before)) return indexOfLogKey(key);
  return index;
}

function checkTerms(items: readonly CachedEntry[], before: Term, damaged: (what: string) => Error): void {
  let last = before;
  for (const { entry } of items) {
    if (entry.term < last) throw damaged(`log entry ${entry.index}: term ${entry.term} after term ${last}`);
    last = entry.term;
  }
}

/** S2: checks that LevelDB has at least everything that was acknowledged according to the mark. */
function checkMark(
  mark: Mark,
  hardState: HardState,
  log: DurableLog,
  damaged: (what: string) => Error,
): void {
  const { term, votedFor } = hardState;
  if (term < mark.term)
    throw damaged(`its latest term is ${term}, but this member has acted in term ${mark.term}`);
  if (term === mark.term && mark.votedFor !== 0 && votedFor !== mark.votedFor) {
    throw damaged(
      `its vote in term ${term} is for ${votedFor ?? 'nobody'}, but this member has voted for ${mark.votedFor}`,
    );
  }
  if (mark.lastIndex > log.lastIndex) {
    throw damaged(acknowledgedLoss(log.lastIndex + 1, mark.lastIndex));
  }
  // The mark is below the start of the log if a snapshot replaced the log and a crash followed before the mark was updated.
  if (mark.lastIndex < log.start.index) return;
  if (log.chainAt(mark.lastIndex) !== mark.chain || log.termAt(mark.lastIndex) !== mark.lastTerm) {
    throw damaged(`the log up to entry ${mark.lastIndex} is not the one that was acknowledged`);
  }
}

function acknowledgedLoss(from: LogIndex, upTo: LogIndex): string {
  return `log entries ${from} to ${upTo} were acknowledged, but are missing`;
}
