/**
 * Restores a backup into the data directory of one initial member of a new cluster. The file is read twice: it must be complete
 * and undamaged before anything is written. `service/catalog/cluster/after-restore.ts` explains what differs from the backup.
 */
import { createHash } from 'node:crypto';
import {
  firstIndexAfterRestore,
  isKeptByRestore,
  valueAfterRestore,
  writesAfterRestore,
} from '../catalog/cluster/after-restore.js';
import { assertKnownLevel } from '../catalog/cluster/feature-level.js';
import { readImage } from '../catalog/image.js';
import type { CatalogReader, CatalogWrite } from '../catalog/types.js';
import type { MemberId } from '../raft/types.js';
import { invalidArgument } from '../../shared/errors.js';
import { FatalError } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import { assertEmptyDirectory, restoreDirectory } from '../storage/directory/restore-directory.js';
import { unpackRecord } from '../storage/history/unpack.js';
import { CHAIN_ORIGIN } from '../storage/log/chain.js';
import { type CatalogRecord, encodeChunk, type SnapshotChunk } from '../storage/snapshot/chunk.js';
import { decodeBackup } from './backup-file.js';
import type { BackupFile } from './backup-place.js';
import { BackupVerifier, type BackupSummary } from './backup-verifier.js';

/** Reports how far one pass over the file is. `totalBytes` undefined: the size is unknown. */
export type OnProgress = (
  pass: 'checking' | 'restoring',
  doneBytes: number,
  totalBytes: number | undefined,
) => void;

export interface RestoreSettings {
  readonly file: BackupFile;
  readonly clusterId: string;
  readonly memberId: MemberId;
  readonly directory: string;
  /** The highest revision that a cluster reached which was restored from this backup earlier. Undefined: there was none. */
  readonly afterRevision: number | undefined;
  readonly logger: Logger;
  readonly onProgress?: OnProgress;
}

export interface Restored {
  readonly backup: BackupSummary;
  /** The revisions of the new cluster are higher. */
  readonly revision: number;
}

/** Reads the whole file. Throws DecodeError. */
export async function verifyBackup(file: BackupFile, onProgress?: OnProgress): Promise<BackupSummary> {
  return (await verifyFile(file, onProgress)).summary;
}

/** Throws DecodeError for a damaged file, INVALID_ARGUMENT, and FatalError. */
export async function restoreBackup(settings: RestoreSettings): Promise<Restored> {
  const { file, clusterId, memberId, directory, logger, onProgress } = settings;
  await assertEmptyDirectory(directory);
  const verifier = await verifyFile(file, onProgress);
  const backup = verifier.summary;
  if (backup.clusterId === clusterId) {
    throw invalidArgument(
      '--cluster-id',
      `'${clusterId}' is the cluster in the backup. The restored cluster is a new one: give it another name`,
    );
  }
  const index = firstIndexAfterRestore(Math.max(backup.index, settings.afterRevision ?? backup.index));
  const writes = writesAfterRestore(verifier.catalog, index);
  // Members that began with different states must not start a cluster together.
  const origin = createHash('sha256').update(`${backup.sha256} ${index}`).digest('hex').slice(0, 32);
  const meta = { index, term: backup.term, configuration: { voters: [], learners: [] } };
  await restoreDirectory(
    { directory, clusterId, memberId, logger, restoredFrom: origin },
    {
      header: { meta, chain: CHAIN_ORIGIN },
      chunks: chunksOf(index, changed(readAgain(file, backup, onProgress), verifier.catalog, writes)),
    },
  );
  return { backup, revision: index };
}

async function* read(
  { place, name }: BackupFile,
  pass: Parameters<OnProgress>[0],
  onProgress: OnProgress | undefined,
): AsyncGenerator<Buffer> {
  let doneBytes = 0;
  let totalBytes: number | undefined;
  for await (const part of place.read(name, (size) => (totalBytes = size))) {
    doneBytes += part.length;
    onProgress?.(pass, doneBytes, totalBytes);
    yield part;
  }
}

async function verifyFile(file: BackupFile, onProgress: OnProgress | undefined): Promise<BackupVerifier> {
  const verifier = new BackupVerifier();
  // Decodes every record: a newer version may have written records that this program cannot read.
  for await (const records of decodeBackup(read(file, 'checking', onProgress), file.location, verifier)) {
    const { featureLevel } = readImage(records.flatMap(unpackRecord));
    if (featureLevel !== undefined) assertKnownLevel(featureLevel);
  }
  return verifier;
}

async function* readAgain(
  file: BackupFile,
  { sha256 }: BackupSummary,
  onProgress: OnProgress | undefined,
): AsyncGenerator<readonly CatalogRecord[]> {
  const verifier = new BackupVerifier();
  yield* decodeBackup(read(file, 'restoring', onProgress), file.location, verifier);
  if (verifier.summary.sha256 !== sha256)
    throw new FatalError('CONFIG', `${file.location} has changed while it was restored`);
}

/** The records in order, with those in `writes` replaced, added or left out. */
async function* changed(
  source: AsyncIterable<readonly CatalogRecord[]>,
  backup: CatalogReader,
  writes: readonly CatalogWrite[],
): AsyncGenerator<readonly CatalogRecord[]> {
  const waiting = [...writes].sort((a, b) => Buffer.compare(a.key, b.key));
  const upTo = (key: Uint8Array | undefined): CatalogRecord[] => {
    const due: CatalogRecord[] = [];
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      if (key !== undefined && Buffer.compare(next.key, key) > 0) break;
      waiting.shift();
      if (next.value !== undefined) due.push([next.key, next.value]);
    }
    return due;
  };
  const isReplaced = (key: Uint8Array): boolean =>
    writes.some((write) => Buffer.compare(write.key, key) === 0);
  for await (const records of source) {
    const kept: CatalogRecord[] = [];
    for (const [key, value] of records) {
      if (waiting.length > 0) kept.push(...upTo(key));
      if (isKeptByRestore(key) && !(key.length === 1 && isReplaced(key)))
        kept.push([key, valueAfterRestore(backup, key, value)]);
    }
    if (kept.length > 0) yield kept;
  }
  const rest = upTo(undefined);
  if (rest.length > 0) yield rest;
}

async function* chunksOf(
  snapshotIndex: number,
  source: AsyncIterable<readonly CatalogRecord[]>,
): AsyncGenerator<Uint8Array> {
  let sequence = 0;
  let recordCount = 0;
  const encode = (content: SnapshotChunk['content']): Uint8Array =>
    encodeChunk({ snapshotIndex, sequence: sequence++, content });
  for await (const records of source) {
    recordCount += records.length;
    yield encode({ kind: 'records', records });
  }
  yield encode({ kind: 'end', recordCount });
}
