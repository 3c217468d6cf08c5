/** A stopped member with a real catalog, and backups of it. */
import { join } from 'node:path';
import { encodeBackup } from '../../../../src/service/backup/backup-file.js';
import { type BackupFile, openBackupFile, saveFile } from '../../../../src/service/backup/backup-place.js';
import { openStoppedMember } from '../../../../src/service/backup/stopped-member.js';
import { encodeEnvelope } from '../../../../src/service/catalog/codec.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import type { Entry } from '../../../../src/service/raft/types.js';
import { clearBackup, type Clearance } from '../../../../src/service/gate/destruction-gate.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { openNodeStorage } from '../../../../src/service/storage/directory/open-node-storage.js';
import { DEFAULT_SIZES } from '../../../../src/service/storage/sizes.js';
import { envelope } from '../catalog/support/memory-catalog.js';
import { nodeOptions, VOTERS } from '../storage/node-fixture.js';
import { temporaryDirectory } from '../storage/temporary-directory.js';

export const CREATED_MS = 1_800_000_000_000;

/** As the command line opens it. */
export const fileAt = (path: string): Promise<BackupFile> => openBackupFile(path, {});

export function clearanceFor(name: string): Clearance<'prune'> {
  const facts = { backupUid: 'u', clusterUid: 'u', newerCount: 1, keepCount: 1, isClusterPaused: false };
  const decided = clearBackup({ name, ...facts });
  if (typeof decided === 'string') throw new Error(decided);
  return decided;
}

export interface BackupFixture {
  readonly path: string;
  /** The data directory of a member that acknowledged `commands`, and applied none of them. */
  member(name: string, commands: readonly Command[]): Promise<string>;
  /** Saves a backup of such a member. */
  backup(name: string, commands: readonly Command[]): Promise<string>;
  remove(): Promise<void>;
}

/** `requestIds`: for the first commands of each member. */
export async function backupFixture(requestIds: readonly string[] = []): Promise<BackupFixture> {
  const { path, remove } = await temporaryDirectory();
  const member = async (name: string, commands: readonly Command[]): Promise<string> => {
    const directory = join(path, name);
    const storage = await openNodeStorage(nodeOptions(directory, DEFAULT_SIZES));
    await storage.initialize({ configuration: VOTERS }, new Map());
    const entries = commands.map((command, at): Entry => {
      const stamped = envelope(command, { requestId: requestIds[at] });
      const data = encodeEnvelope({ ...stamped, stampMs: stamped.stampMs + at });
      return { index: at + 1, term: 3, payload: { kind: 'command', data } };
    });
    const hardState = { term: 3, votedFor: undefined, commitIndex: 0 };
    await storage.appendLog({ hardState, truncateFrom: undefined, entries });
    await storage.close();
    return directory;
  };
  return {
    path,
    member,
    backup: async (name, commands) => {
      const file = join(path, `${name}.backup`);
      const opened = await openStoppedMember(await member(name, commands), path, CREATED_MS, silentLogger);
      await saveFile(file, encodeBackup(opened.frames));
      await opened.close();
      return file;
    },
    remove,
  };
}
