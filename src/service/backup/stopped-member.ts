/**
 * Reads the state of a stopped member, for a cluster that has lost its majority permanently. The directory may be the only copy of
 * acknowledged writes. Therefore it is copied, and only the copy is opened.
 *
 * All entries of the log are applied, also those that this member does not know to be committed: the members that are lost may
 * have acknowledged them. Some of them may never have been acknowledged. Their outcome was unknown to the callers, and such a
 * write may always take effect later.
 */
import { constants } from 'node:fs';
import { cp, mkdtemp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupResponse } from '../../generated/sexton/v1/BackupResponse.js';
import { Applier } from '../node/driver/applier.js';
import { backupFrames } from './backup-frames.js';
import { FatalError } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import type { CondemnedAs, NodeStorage } from '../storage/node-storage.js';
import { readIdentity, writeIdentity } from '../storage/files/identity-file.js';
import { LocalDurableFiles } from '../storage/files/local-durable-files.js';
import { openNodeStorage } from '../storage/directory/open-node-storage.js';
import { DATABASE } from '../storage/directory/recovery.js';
import { refuseIfHeld } from '../storage/level-store.js';

const APPLIED_AT_ONCE_BYTES = 4 * 1024 * 1024;
/** The data in such a directory is complete. It is only not safe for a member to continue from it. */
const USABLE: ReadonlySet<CondemnedAs> = new Set([
  'COMMITTED_ENTRIES_LOST',
  'DISK_SET_BACK',
  'CATALOG_DIVERGED',
]);

export interface StoppedMember {
  readonly clusterId: string;
  readonly memberId: number;
  /** Entries that this member did not know to be committed. */
  readonly uncommittedCount: number;
  /** Why no node may start on the directory; undefined: one may. */
  readonly condemned: string | undefined;
  readonly frames: AsyncIterable<BackupResponse>;
  /** Removes the copy. */
  close(): Promise<void>;
}

/** `workDirectory`: where the copy is made; it needs as much space as the data directory has. Throws FatalError. */
export async function openStoppedMember(
  directory: string,
  workDirectory: string,
  createTimeMs: number,
  logger: Logger,
  onProgress: (step: string, remaining?: number) => void = () => undefined,
): Promise<StoppedMember> {
  const identity = await readIdentity(new LocalDurableFiles(directory), { directory, memberId: 0 });
  if (identity?.state !== 'ready' || !identity.initialized)
    throw new FatalError(
      'WRONG_DATA_DIRECTORY',
      `${directory} is not the data directory of a member that has ever run, or it has lost the file 'identity'. For 'sexton parseable run', give its folder member`,
    );
  const { clusterId, memberId, condemned } = identity;
  if (condemned !== undefined && !USABLE.has(condemned.as))
    throw new FatalError('WRONG_DATA_DIRECTORY', `${directory}: ${condemned.what}`);
  await refuseIfHeld(join(directory, DATABASE), directory);

  const copy = await mkdtemp(join(workDirectory, '.sexton-backup-'));
  let storage: NodeStorage | undefined;
  const close = async (): Promise<void> => {
    await storage?.close();
    await rm(copy, { recursive: true, force: true });
  };
  try {
    let filesLeft = (await readdir(directory, { recursive: true })).length + 1;
    const filter = (): boolean => {
      onProgress('copying the directory', filesLeft--);
      return true;
    };
    // Some file systems can share the blocks of both files. The copy then needs no space.
    await cp(directory, copy, { recursive: true, mode: constants.COPYFILE_FICLONE, filter });
    onProgress('checking the copy');
    if (condemned !== undefined)
      await writeIdentity(new LocalDurableFiles(copy), { ...identity, condemned: undefined });
    const onUncheckedBytes = (bytes: number): void => onProgress('checking the copy', bytes);
    storage = await openNodeStorage({ directory: copy, clusterId, memberId, logger, onUncheckedBytes });
    const uncommittedCount = storage.log.lastIndex - storage.hardState.commitIndex;
    await applyAll(storage, (count) => onProgress('applying the log', count));
    const snapshot = await storage.openSnapshot();
    const { header, catalog, approximateSizeBytes } = snapshot;
    const source = { header, catalog, approximateSizeBytes, chunks: snapshot.chunks() };
    return {
      clusterId,
      memberId,
      uncommittedCount,
      condemned: condemned?.what,
      frames: backupFrames(source, { clusterId, createTimeMs }),
      close: async () => {
        await snapshot.close();
        await close();
      },
    };
  } catch (error) {
    await close();
    if (!(error instanceof FatalError)) throw error;
    // The advice to replace the member does not apply: there is no cluster that it could join.
    const [what = ''] = error.message.replaceAll(copy, directory).split('\n');
    throw new FatalError(error.kind, what, { cause: error });
  }
}

async function applyAll(storage: NodeStorage, onEntriesLeft: (count: number) => void): Promise<void> {
  let failure: Error | undefined;
  const applier = new Applier({
    storage,
    yieldToLoop: () => new Promise((resolve) => void setImmediate(resolve)),
    fatal: (error) => {
      failure = error as Error;
    },
  });
  applier.start(() => undefined);
  const { log } = storage;
  while (applier.appliedIndex < log.lastIndex) {
    onEntriesLeft(log.lastIndex - applier.appliedIndex);
    applier.enqueue(log.entries(applier.appliedIndex + 1, log.lastIndex + 1, APPLIED_AT_ONCE_BYTES));
    await applier.idle();
    if (failure !== undefined) throw failure;
  }
}
