/**
 * Makes the data directory of a member of a new cluster from the state in a backup. The log begins after `header.meta`, and the
 * directory is in the same state as an empty one before its first start: the members still have to exchange their directory ids
 * (S6).
 *
 * From the first byte until the end the directory is marked as incomplete. After a crash no node starts on it.
 */
import { readdir } from 'node:fs/promises';
import { FatalError } from '../../../shared/fatal.js';
import type { SnapshotHeader } from '../node-storage.js';
import { ignoreMissing, isHarmlessLeftover } from '../../../shared/volume.js';
import { openNodeStorage } from './open-node-storage.js';
import type { NodeStorageOptions } from './storage-environment.js';

export interface RestoredState {
  /** Without members: those of the new cluster are known after its first start. */
  readonly header: SnapshotHeader;
  /** As `SnapshotInstall.write` expects them. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** Throws FatalError WRONG_DATA_DIRECTORY if the directory is not empty. It may be missing. */
export async function assertEmptyDirectory(directory: string): Promise<void> {
  const names = (await readdir(directory).catch(ignoreMissing)) ?? [];
  const found = names.find((name) => !isHarmlessLeftover(name));
  if (found === undefined) return;
  throw new FatalError(
    'WRONG_DATA_DIRECTORY',
    `${directory} is not empty: it contains '${found}'. Restore into an empty directory. ` +
      `If it is a member's, stop that node and move its files away, but keep them: they may be newer than the backup`,
  );
}

/** Throws FatalError, and what `chunks` throws. The directory then stays incomplete. */
export async function restoreDirectory(
  options: NodeStorageOptions & { readonly restoredFrom: string },
  { header, chunks }: RestoredState,
): Promise<void> {
  await assertEmptyDirectory(options.directory);
  const storage = await openNodeStorage(options);
  try {
    // The term of the log must not be ahead of the member's own term.
    const hardState = { term: header.meta.term, votedFor: undefined, commitIndex: 0 };
    await storage.appendLog({ hardState, truncateFrom: undefined, entries: [] });
    const install = await storage.beginSnapshotInstall(header);
    for await (const chunk of chunks) await install.write(chunk);
    await install.commit();
    await storage.completeRestore();
  } finally {
    await storage.close();
  }
}
