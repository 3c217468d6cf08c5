/**
 * A node's storage in a directory of the local file system:
 *
 *   identity               the owner of the directory (identity-file.ts)
 *   journal-0, journal-1   the latest entries, term and vote (journal/journal.ts)
 *   db/                    LevelDB
 *   creating.lock/         only until a start has succeeded (creation-lock.ts)
 *   db.set-aside/          only after damage: the part that was cut off LevelDB's logs (leveldb/set-aside.ts)
 *   db.trial/              only during a start without LevelDB's log (lost-log.ts)
 */
import { access, constants, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorText } from '../../../shared/error-text.js';
import { FatalError } from '../../../shared/fatal.js';
import { fileLimitAdvice } from '../../../shared/file-limit-error.js';
import { quoted } from '../../../shared/text.js';
import { volumeAdvice } from '../../../shared/volume.js';
import { LocalDurableFiles, makeDirectory, syncDirectory } from '../files/local-durable-files.js';
import { damageError, type Damage } from '../files/rejoin-advice.js';
import type { KeyValueStore } from '../key-value-store.js';
import { isCorrupt, openLevelStore, refuseIfHeld } from '../level-store.js';
import { LevelDbDamage } from '../leveldb/damage.js';
import { suspiciousLine } from '../leveldb/info-log.js';
import { cutAt, discardSetAside, earlierTear } from '../leveldb/set-aside.js';
import { checkLevelDb, type LevelDbVerification } from '../leveldb/verify-directory.js';
import { checkWithoutLog } from './lost-log.js';
import { DATABASE } from './recovery.js';
import type {
  NodeStorageOptions,
  OpenedDatabase,
  StorageEnvironment,
  TablesCheck,
} from './storage-environment.js';

/** Throws FatalError DATA_DIRECTORY_UNUSABLE. */
export async function localEnvironment(options: NodeStorageOptions): Promise<StorageEnvironment> {
  const { directory } = options;
  try {
    await makeDirectory(directory);
    await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
    // A process may have died between a rename and the sync of the directory. The new name is then visible now, but could
    // disappear in a power failure. It must be durable before anything below relies on it.
    await syncDirectory(directory);
  } catch (error) {
    throw unusable(directory, error as Error);
  }
  return new LocalEnvironment(options);
}

export function unusable(directory: string, cause: Error): FatalError {
  // LevelDB's own message, such as "no space left" or a file in use, is the cause of this error.
  const why =
    cause.cause instanceof Error ? `${errorText(cause)}: ${errorText(cause.cause)}` : errorText(cause);
  return new FatalError(
    'DATA_DIRECTORY_UNUSABLE',
    `${directory} cannot be used as a data directory: ${why}; ` +
      (fileLimitAdvice(cause) ??
        volumeAdvice(cause) ??
        ownerAdvice(directory, why) ??
        'use a directory on a working disk with free space that this user can read and write'),
    { cause },
  );
}

/** A restore or a copy by root leaves files that the node's user cannot open. An empty directory would lose them. */
function ownerAdvice(directory: string, why: string): string | undefined {
  if (!/EACCES|permission denied/i.test(why)) return undefined;
  return `if another user has restored or copied it, give it to the user of this node: chown -R USER: ${quoted(directory)}`;
}

function inDatabase(damage: Damage): Damage {
  return { ...damage, file: join(DATABASE, damage.file) };
}

class LocalEnvironment implements StorageEnvironment {
  readonly files: LocalDurableFiles;
  readonly #options: NodeStorageOptions;
  readonly #database: string;

  constructor(options: NodeStorageOptions) {
    this.files = new LocalDurableFiles(options.directory);
    this.#options = options;
    this.#database = join(options.directory, DATABASE);
  }

  async databaseExists(): Promise<boolean> {
    return (await readdir(this.#options.directory)).includes(DATABASE);
  }

  async createDatabase(): Promise<KeyValueStore> {
    const store = await openLevelStore({
      directory: this.#database,
      create: true,
      memberId: this.#options.memberId,
    });
    await syncDirectory(this.#options.directory);
    return store;
  }

  async removeDatabase(): Promise<void> {
    await rm(this.#database, { recursive: true, force: true });
    await discardSetAside(this.#database);
    await syncDirectory(this.#options.directory);
  }

  /** S3: verifies the files, cuts a torn log, opens the database, and then checks LevelDB's info log for reported losses. */
  async openDatabase(checkTables: TablesCheck): Promise<OpenedDatabase> {
    const earlier = await earlierTear(this.#database);
    const { tear, logs, lostLog } = await this.#check();
    if (lostLog !== undefined) {
      await this.#refuseIfLocked();
      const { name, state } = lostLog;
      const lost = { file: name, what: `the write-ahead log is ${state}` };
      const loss = inDatabase(state === 'empty' ? (earlier ?? lost) : lost);
      await checkWithoutLog(this.#database, (store) => checkTables({ store, tear: loss }, state));
      if (state === 'missing') {
        // It needs no sync: if a crash loses it, the next start repeats this.
        await writeFile(join(this.#database, name), '', { flag: 'wx' });
        this.#options.logger.warn(
          { event: 'storage.repaired', ...loss },
          'the write-ahead log is missing, but the journal has all that was acknowledged; keep cleanup jobs out of the data directory',
        );
        // A later log does not continue the empty one, and is cut off like any other tear.
        return this.openDatabase(checkTables);
      }
    }
    if (tear !== undefined) {
      await this.#refuseIfLocked();
      this.#options.logger.warn(
        { event: 'storage.repaired', ...tear },
        'the write-ahead log is torn: cutting it there',
      );
      await cutAt(this.#database, tear, logs);
    }
    const store = await this.#open();
    const line = await suspiciousLine(this.#database);
    if (line !== undefined) {
      await store.close();
      throw this.#damaged({ file: 'LOG', what: `LevelDB reports: ${line}` });
    }
    const cut = tear ?? earlier;
    return { store, tear: cut === undefined ? undefined : inDatabase(cut) };
  }

  async #check(): Promise<LevelDbVerification> {
    const startedAtMs = performance.now();
    try {
      const check = await checkLevelDb(this.#database, this.#options.onUncheckedBytes);
      const tookMs = Math.round(performance.now() - startedAtMs);
      this.#options.logger.debug({ tableBytes: check.tableBytes, tookMs }, 'verified the database files');
      return check;
    } catch (error) {
      if (!(error instanceof LevelDbDamage)) throw error;
      // Files look damaged while another process writes them.
      await this.#refuseIfLocked();
      throw this.#damaged(error, error);
    }
  }

  async #open(): Promise<KeyValueStore> {
    try {
      return await openLevelStore({
        directory: this.#database,
        create: false,
        memberId: this.#options.memberId,
      });
    } catch (error) {
      if (!isCorrupt(error)) throw error;
      throw this.#damaged({ file: '', what: `LevelDB cannot open it: ${errorText(error)}` }, error);
    }
  }

  async #refuseIfLocked(): Promise<void> {
    if (await this.databaseExists()) await refuseIfHeld(this.#database, this.#options.directory);
  }

  #damaged(damage: { file: string; offset?: number | undefined; what: string }, cause?: unknown): FatalError {
    const { offset, what } = damage;
    const located: Damage = {
      file: join(DATABASE, damage.file),
      what,
      ...(offset !== undefined && { offset }),
    };
    return damageError(this.#options, located, cause);
  }

  /** The journal has replaced everything that was cut off and had been acknowledged. */
  confirmDatabase(): Promise<void> {
    return discardSetAside(this.#database);
  }
}
