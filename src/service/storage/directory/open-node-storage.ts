/**
 * Opens a node's data directory. It creates a new directory, and verifies an existing one in this order:
 *
 *   identity file -> (new: create everything) -> owner check -> LevelDB's files (S3) -> LevelDB ->
 *   its info log (S3) -> journal (S2) -> chain (S1) -> records of the journal that the database lacks -> ready
 *
 * If a check fails, it throws a FatalError with a kind and a message that explain what to do (S4).
 */
import { randomBytes } from 'node:crypto';
import type { LogIndex } from '../../raft/types.js';
import { errorText } from '../../../shared/error-text.js';
import type { Logger } from '../../../shared/logger.js';
import { DurableNodeStorage } from '../durable-node-storage.js';
import type { DurableFiles } from '../files/durable-file.js';
import {
  checkNotCondemned,
  checkOwnership,
  IDENTITY_FILE,
  readIdentity,
  reassignedIfUnused,
  writeIdentity,
  type IdentityRecord,
} from '../files/identity-file.js';
import { damageError } from '../files/rejoin-advice.js';
import { Journal } from '../journal/journal.js';
import { scanJournal, type ScannedJournal } from '../journal/scan.js';
import type { KeyValueStore, Operation } from '../key-value-store.js';
import { ACTIVE_GENERATION_KEY, appliedKey, DIRECTORY_KEY, HARD_STATE_KEY, JOURNAL_KEY } from '../keys.js';
import type { LostLogState } from '../leveldb/verify-directory.js';
import { CHAIN_ORIGIN } from '../log/chain.js';
import {
  decodeJournalPosition,
  encodeApplied,
  encodeDirectoryId,
  encodeGeneration,
  encodeHardState,
  encodeJournalPosition,
  logStartOperation,
} from '../meta-codec.js';
import { DEFAULT_SIZES, type StorageSizes } from '../sizes.js';
import { writeFailed } from '../write-latch.js';
import { removeCreationLock, withCreationLock } from './creation-lock.js';
import { localEnvironment, unusable } from './local-environment.js';
import { MARK_FILE, readMark } from './mark-file.js';
import { DATABASE, recover, type RecoveryInput } from './recovery.js';
import type { NodeStorageOptions, OpenedDatabase, StorageEnvironment } from './storage-environment.js';

const BEFORE_THE_LOG: LogIndex = 0;
/** System calls that write, as Node names them in an error. */
const WRITING_SYSCALLS: ReadonlySet<string> = new Set([
  'write',
  'fsync',
  'fdatasync',
  'ftruncate',
  'rename',
  'unlink',
  'mkdir',
]);

/**
 * Throws FatalError: DATA_DIRECTORY_UNUSABLE, DATA_DIRECTORY_LOCKED, WRONG_DATA_DIRECTORY,
 * STORAGE_DAMAGED, STORAGE_WRITE_FAILED, CATALOG_DIVERGED, COMMITTED_ENTRIES_LOST,
 * DISK_SET_BACK, PROGRAM_TOO_OLD.
 */
export async function openNodeStorage(options: NodeStorageOptions): Promise<DurableNodeStorage> {
  const environment = await localEnvironment(options);
  try {
    const isReady = (await readIdentity(environment.files, options))?.state === 'ready';
    const storage = isReady
      ? await open(environment, options)
      : await withCreationLock(options.directory, () => open(environment, options));
    await removeCreationLock(options.directory, options.logger);
    return storage;
  } catch (error) {
    throw asFatal(error, options);
  }
}

/** Converts an error of the file system or of LevelDB into a FatalError. */
function asFatal(error: unknown, options: NodeStorageOptions): unknown {
  if (!(error instanceof Error)) return error;
  const { code, syscall } = error as NodeJS.ErrnoException;
  // Not an error of the system: a FatalError, which is already complete, or a bug.
  if (code === undefined || code.startsWith('ERR_')) return error;
  if (code === 'EIO') {
    // The data may be intact. That can only be checked on a disk that accepts writes.
    if (syscall !== undefined && WRITING_SYSCALLS.has(syscall))
      return writeFailed(options.directory, 'opening', error);
    return damageError(options, { file: '.', what: `the disk cannot read it: ${errorText(error)}` }, error);
  }
  return unusable(options.directory, error);
}

/** Like {@link openNodeStorage}, but in any environment. The simulator uses it. */
export async function openNodeStorageIn(
  environment: StorageEnvironment,
  options: NodeStorageOptions,
): Promise<DurableNodeStorage> {
  try {
    return await open(environment, options);
  } catch (error) {
    throw asFatal(error, options);
  }
}

async function open(
  environment: StorageEnvironment,
  options: NodeStorageOptions,
): Promise<DurableNodeStorage> {
  const { files } = environment;
  let existing = await readIdentity(files, options);
  if (existing !== undefined) {
    if (options.reassignsUnused === true) existing = reassignedIfUnused(existing, options.memberId);
    checkOwnership(existing, options);
    checkNotCondemned(existing, options);
  }
  if (existing?.state === 'ready') {
    const database = await environment.openDatabase((tables, log) =>
      checkTables(files, recoveryInput(tables, existing, options), log),
    );
    return openExisting(environment, database, existing, options);
  }
  if (
    existing === undefined &&
    ((await environment.databaseExists()) ||
      (await Journal.exists(files)) ||
      (await files.read(MARK_FILE)) !== undefined)
  ) {
    throw damageError(options, {
      file: IDENTITY_FILE,
      what: `the file is missing, but '${DATABASE}', '${MARK_FILE}' or a journal exists. A member that has never run needs a directory without them, even without an empty '${DATABASE}'`,
    });
  }
  const identity = existing ?? newIdentity(options);
  const store = await create(environment, identity, options);
  return openExisting(environment, { store, tear: undefined }, { ...identity, state: 'ready' }, options);
}

function sizesOf(options: NodeStorageOptions): StorageSizes {
  return { ...DEFAULT_SIZES, ...options };
}

function newIdentity(options: NodeStorageOptions): IdentityRecord {
  const directoryId = options.makeDirectoryId?.() ?? randomBytes(16).toString('hex');
  return {
    state: 'creating',
    clusterId: options.clusterId,
    memberId: options.memberId,
    directoryId,
    initialized: false,
    knownDirectories: new Map([[options.memberId, directoryId]]),
    restoredFrom: options.restoredFrom,
    condemned:
      options.restoredFrom === undefined
        ? undefined
        : { what: 'the restore of a backup did not finish', as: 'RESTORE_INCOMPLETE' },
    featureLevel: undefined,
  };
}

/**
 * Writes the identity file first with state `creating` and last with `ready`. After a crash in between, creation starts
 * again.
 */
async function create(
  environment: StorageEnvironment,
  identity: IdentityRecord,
  options: NodeStorageOptions,
): Promise<KeyValueStore> {
  const { files } = environment;
  await writeIdentity(files, identity);
  await files.remove(MARK_FILE);
  await environment.removeDatabase();

  const store = await environment.createDatabase();
  try {
    const position = { index: BEFORE_THE_LOG, term: 0, chain: CHAIN_ORIGIN };
    const hardState = { term: 0, votedFor: undefined, commitIndex: 0 };
    await store.batch(
      [
        { kind: 'put', key: DIRECTORY_KEY, value: encodeDirectoryId(identity.directoryId) },
        { kind: 'put', key: HARD_STATE_KEY, value: encodeHardState(hardState) },
        logStartOperation({ ...position, configuration: { voters: [], learners: [] } }),
        { kind: 'put', key: ACTIVE_GENERATION_KEY, value: encodeGeneration(0) },
        { kind: 'put', key: appliedKey(0), value: encodeApplied(BEFORE_THE_LOG) },
        { kind: 'put', key: JOURNAL_KEY, value: encodeJournalPosition(0) },
      ],
      { sync: true },
    );
    await Journal.create(files, sizesOf(options).journalSegmentBytes);
    await writeIdentity(files, { ...identity, state: 'ready' });
    return store;
  } catch (error) {
    await store.close();
    throw error;
  }
}

function recoveryInput(
  database: OpenedDatabase,
  { directoryId, initialized, firstStartLevel }: IdentityRecord,
  options: NodeStorageOptions,
): Omit<RecoveryInput, 'witness'> {
  const isInitialMember = firstStartLevel !== undefined;
  return { ...database, directoryId, initialized, isInitialMember, owner: options, sizes: sizesOf(options) };
}

/** Throws unless the tables and the journal together have all that was acknowledged. Writes nothing. */
async function checkTables(
  files: DurableFiles,
  input: Omit<RecoveryInput, 'witness'>,
  log: LostLogState,
): Promise<void> {
  const { store, directoryId, initialized, sizes, owner } = input;
  // An empty log may be genuine, so it gets no stricter check than any start. A directory with a mark file has no journal yet.
  if (
    log === 'empty' &&
    store.getSync(JOURNAL_KEY) === undefined &&
    (await files.read(MARK_FILE)) !== undefined
  )
    return checkMark(files, input);
  const contents = await scanJournal(files, { directoryId, fileBytes: sizes.journalSegmentBytes }, owner);
  // The first configuration is written before the first record, and is not in the journal. The identity file of an earlier
  // program does not say whether there was one, so tables from before that record must have it.
  const position = store.getSync(JOURNAL_KEY);
  const hasRecords = position !== undefined && decodeJournalPosition(position) > 0;
  const isInitialMember = input.isInitialMember || (log === 'missing' && initialized && !hasRecords);
  await recover({ ...input, isInitialMember, witness: { kind: 'journal', contents } });
}

async function openExisting(
  environment: StorageEnvironment,
  database: OpenedDatabase,
  identity: IdentityRecord,
  options: NodeStorageOptions,
): Promise<DurableNodeStorage> {
  const { files } = environment;
  const input = recoveryInput(database, identity, options);
  const { store, directoryId, sizes } = input;
  try {
    if (store.getSync(JOURNAL_KEY) === undefined) await addJournal(files, input, options);
    const contents = await scanJournal(files, { directoryId, fileBytes: sizes.journalSegmentBytes }, options);
    const isUnused = contents.lastSequence === 0 && identity.featureLevel === undefined;
    const needsConversion = await checkOrRemoveMark(files, input, isUnused);
    const recovered = await recover({ ...input, witness: { kind: 'journal', contents } });
    // The node may acknowledge everything that it reads from here on. Therefore all of it must be durable twice: in the journal, and then
    // in the database.
    await Journal.heal(files, contents);
    await Journal.rewriteLast(files, contents);
    logHealed(contents, options.logger);
    const { hardState, log, journalSequence } = recovered;
    await store.batch(
      [
        ...log.unstoredOperations(),
        { kind: 'put', key: HARD_STATE_KEY, value: encodeHardState(hardState) },
        { kind: 'put', key: JOURNAL_KEY, value: encodeJournalPosition(journalSequence) },
      ],
      { sync: true },
    );
    log.stored(journalSequence);
    await environment.confirmDatabase();
    return await DurableNodeStorage.open({
      directory: options.directory,
      files,
      store,
      journal: contents,
      identity,
      recovered,
      needsConversion,
      sizes,
    });
  } catch (error) {
    await store.close();
    throw error;
  }
}

function logHealed(journal: ScannedJournal, logger: Logger): void {
  const records = journal.withOneCopy();
  if (records.length === 0) return;
  const { unreadable, last } = journal;
  const isTornWrite = unreadable === undefined && records.length === 1 && records[0] === last;
  logger.warn(
    { event: 'storage.healed', records: records.length, file: unreadable?.name, err: unreadable?.error },
    'restored the lost copy of records in the journal from the other copy; ' +
      (isTornWrite ? 'this is expected after a crash during a write' : 'check the disk'),
  );
}

/**
 * Gives a directory with a mark file an empty journal, which its old program ignores. One synced batch writes the position in the
 * journal to the database. After a crash before that batch, this starts again.
 */
async function addJournal(
  files: DurableFiles,
  input: Omit<RecoveryInput, 'witness'>,
  options: NodeStorageOptions,
): Promise<void> {
  if ((await files.read(MARK_FILE)) === undefined && (await Journal.exists(files))) {
    throw damageError(options, { file: DATABASE, what: 'its position in the journal is missing' });
  }
  await checkMark(files, input);
  await Journal.create(files, input.sizes.journalSegmentBytes);
  const position: Operation = { kind: 'put', key: JOURNAL_KEY, value: encodeJournalPosition(0) };
  await input.store.batch([position], { sync: true });
}

/**
 * Returns whether the mark is still the record of what was acknowledged (S2). It is until this program first uses the directory,
 * because the old program may have run again since the journal was added.
 */
async function checkOrRemoveMark(
  files: DurableFiles,
  input: Omit<RecoveryInput, 'witness'>,
  isUnused: boolean,
): Promise<boolean> {
  if ((await files.read(MARK_FILE)) === undefined) return false;
  await (isUnused ? checkMark(files, input) : files.remove(MARK_FILE));
  return isUnused;
}

async function checkMark(files: DurableFiles, input: Omit<RecoveryInput, 'witness'>): Promise<void> {
  const mark = await readMark(files, input.directoryId, input.owner);
  await recover({ ...input, witness: { kind: 'mark', mark } });
}
