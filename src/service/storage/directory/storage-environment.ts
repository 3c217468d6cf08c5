/**
 * The environment of a node's storage, as `openNodeStorageIn` needs it. In production it is a directory
 * (`local-environment.ts`). The simulator implements it with a simulated disk.
 */
import type { DurableFiles } from '../files/durable-file.js';
import type { KeyValueStore } from '../key-value-store.js';
import type { Damage } from '../files/rejoin-advice.js';
import type { LostLogState } from '../leveldb/verify-directory.js';
import type { StorageSizes } from '../sizes.js';
import type { MemberId } from '../../raft/types.js';
import type { Logger } from '../../../shared/logger.js';

export interface StorageEnvironment {
  readonly files: DurableFiles;
  /** True if any part of a database exists, usable or not. */
  databaseExists(): Promise<boolean>;
  /** Creates an empty database. There must be none yet. */
  createDatabase(): Promise<KeyValueStore>;
  /**
   * Opens the existing database after the checks that the environment supports (S3). Throws FatalError for damage. If the database
   * has lost its log, `checkTables` gets the rest before anything is changed, and throws unless that is enough.
   */
  openDatabase(checkTables: TablesCheck): Promise<OpenedDatabase>;
  /** Durably removes all parts of a database. Allowed only before the first use of the directory. */
  removeDatabase(): Promise<void>;
  /** Recovery was successful. Data that was set aside is no longer needed. */
  confirmDatabase(): Promise<void>;
}

export type TablesCheck = (tables: OpenedDatabase, log: LostLogState) => Promise<void>;

export interface OpenedDatabase {
  readonly store: KeyValueStore;
  /**
   * The place at which a damaged end of the database's history was cut off. It is harmless if the journal has all records
   * from there on. Otherwise it is the cause that the error names.
   */
  readonly tear: Damage | undefined;
}

export interface NodeStorageOptions extends Partial<StorageSizes> {
  /** Contains all data of this node. It is created if it does not exist. */
  readonly directory: string;
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** Accepts a directory that was created for another member of this cluster, if it was never used. */
  readonly reassignsUnused?: boolean;
  readonly logger: Logger;
  /** The address of this node and those of other members, for the commands in a refusal (S4). */
  readonly address?: string;
  readonly endpoints?: readonly string[];
  /** Returns 32 hexadecimal digits that no other directory has ever had (S6). Default: random. */
  readonly makeDirectoryId?: () => string;
  /**
   * Identifies the backup that is restored into this new directory. A node refuses the directory until the restore is complete
   * (`restore-directory.ts`).
   */
  readonly restoredFrom?: string;
  /** The progress of the check of LevelDB's tables (S3): the part of opening that grows with the catalog. */
  readonly onUncheckedBytes?: (bytes: number) => void;
}
