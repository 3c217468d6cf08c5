/**
 * Where backups are: files of a directory, or objects below a prefix of a bucket. A backup that is listed is complete, because both
 * show a new one only after its last byte.
 */
import { dirname, join, resolve } from 'node:path';
import type { LargeObjects, OnOpen } from '../objectstore/large-objects.js';
import { type ListedPage, listPages } from '../objectstore/lister.js';
import type { ObjectInfo, ObjectReader } from '../objectstore/object-store.js';
import { type BucketPath, parseBucketPath } from '../objectstore/object-store-url.js';
import { openLargeObjects, openReadOnlyStore } from '../objectstore/open-object-store.js';
import type { Environment } from '../objectstore/settings.js';
import { systemClock } from '../../shared/clock.js';
import type { Clearance } from '../gate/destruction-gate.js';
import { invalidArgument } from '../../shared/errors.js';
import { fileCalls } from '../objectstore/file-calls.js';
import { silentLogger } from '../../shared/logger.js';
import { makeOwnDirectory } from '../storage/directory/own-directory.js';
import { threadShares } from '../../shared/thread-share.js';
import { ignoreMissing } from '../../shared/volume.js';
import { syncDirectory } from '../storage/files/local-durable-files.js';
import { namePrefixesOf } from './backup-names.js';
import { partialPath, removeAbandonedFiles } from './partial-files.js';

const READ_BYTES = 256 * 1024;

/** The directory may be on a mount that hangs. */
const threads = threadShares.backups;
const { open, readdir, rename, rm, stat } = fileCalls(threads);

export interface BackupPlace {
  /** For messages. It never contains credentials. */
  readonly description: string;
  /** Replaces an existing backup. If `content` throws, that one stays as it is. */
  save(name: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  read(name: string, onOpen?: OnOpen): AsyncIterable<Buffer>;
  /**
   * Names without the directory or prefix, in no particular order. Subfolders are not searched. With `clusterId`, the files of
   * others may be left out.
   */
  list(clusterId?: string): Promise<readonly string[]>;
  /** Removes the backup that the clearance names. */
  remove(clearance: Clearance<'prune'>): Promise<void>;
  close(): void;
}

/** One backup. */
export interface BackupFile {
  readonly place: BackupPlace;
  readonly name: string;
  /** As the user wrote it, for messages. */
  readonly location: string;
}

/**
 * Opens the URL of a prefix in a bucket, or a directory. Throws INVALID_ARGUMENT for `field`, the
 * setting that the location comes from.
 */
export async function openBackupPlace(
  location: string,
  env: Environment,
  field: string,
): Promise<BackupPlace> {
  const bucket = parseBucketPath(location, env, field);
  if (bucket === undefined) return new BackupDirectory(localPath(location));
  const { path } = bucket;
  return openPrefix(bucket, path === '' || path.endsWith('/') ? path : `${path}/`);
}

/** Opens the URL of an object, or the path of a file. The caller closes its place. Throws INVALID_ARGUMENT. */
export async function openBackupFile(location: string, env: Environment): Promise<BackupFile> {
  const bucket = parseBucketPath(location, env, 'file');
  const path = bucket?.path ?? localPath(location);
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name === '')
    throw invalidArgument('file', `must name an object, like ${bucket?.bucket ?? ''}/backups/sexton.backup`);
  const place =
    bucket === undefined
      ? new BackupDirectory(dirname(path))
      : await openPrefix(bucket, path.slice(0, -name.length));
  return { place, name, location };
}

/** Closes the file after `use`. */
export async function withBackupFile<T>(
  opening: Promise<BackupFile>,
  use: (file: BackupFile) => Promise<T>,
): Promise<T> {
  const file = await opening;
  try {
    return await use(file);
  } finally {
    file.place.close();
  }
}

/** `local:` is optional, as in `--object-store`. */
export function localPath(location: string): string {
  return resolve(location.replace(/^local:/, ''));
}

export async function openPrefix(
  { bucket, config }: Omit<BucketPath, 'path'>,
  prefix: string,
): Promise<BackupPlace> {
  const reader = await openReadOnlyStore(config, { clock: systemClock, logger: silentLogger });
  return new BackupPrefix(await openLargeObjects(config), reader, bucket, prefix);
}

export class BackupDirectory implements BackupPlace {
  readonly description: string;

  constructor(directory: string) {
    this.description = directory;
  }

  save(name: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    return threads.request(async () => {
      await threads.run(() => makeOwnDirectory(this.description));
      // This comes first, because those files may have filled the disk.
      await removeAbandonedFiles(this.description, name);
      await saveFile(join(this.description, name), content);
    }, signal);
  }

  async *read(name: string, onOpen?: OnOpen): AsyncGenerator<Buffer, void, undefined> {
    const path = join(this.description, name);
    threads.refuseIfHung();
    onOpen?.((await stat(path)).size);
    const file = await open(path, 'r');
    try {
      for (;;) {
        const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(READ_BYTES), 0, READ_BYTES, null);
        if (bytesRead === 0) return;
        yield buffer.subarray(0, bytesRead);
      }
    } finally {
      await file.close();
    }
  }

  async list(): Promise<readonly string[]> {
    // The directory may be missing until the first backup is saved.
    return (await threads.request(() => readdir(this.description)).catch(ignoreMissing)) ?? [];
  }

  remove({ scope: name }: Clearance<'prune'>): Promise<void> {
    return threads.request(() => rm(join(this.description, name), { force: true }));
  }

  close(): void {
    // Nothing is open between two calls.
  }
}

class BackupPrefix implements BackupPlace {
  readonly description: string;
  readonly #objects: LargeObjects;
  readonly #reader: ObjectReader;
  readonly #prefix: string;

  constructor(objects: LargeObjects, reader: ObjectReader, bucket: string, prefix: string) {
    this.#objects = objects;
    this.#reader = reader;
    this.#prefix = prefix;
    this.description = `${bucket}/${prefix}`;
  }

  save(name: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    return this.#objects.put(this.#prefix + name, content, signal);
  }

  read(name: string, onOpen?: OnOpen): AsyncIterable<Buffer> {
    return this.#objects.read(this.#prefix + name, onOpen);
  }

  list(clusterId?: string): Promise<readonly string[]> {
    return listBackups(this.#reader, this.#prefix, clusterId);
  }

  remove({ scope: name }: Clearance<'prune'>): Promise<void> {
    return this.#objects.delete(this.#prefix + name);
  }

  close(): void {
    this.#objects.close();
    void this.#reader.close();
  }
}

/**
 * {@link BackupPlace.list} for a prefix of a bucket. One request is enough unless the folder is crowded. The cluster's files are then
 * asked for by name.
 */
export async function listBackups(
  reader: Pick<ObjectReader, 'listObjects'>,
  prefix: string,
  clusterId: string | undefined,
): Promise<readonly string[]> {
  // Each request has its own time limit.
  const call = { signal: new AbortController().signal };
  const pagesOf = (start: string) =>
    listPages({ prefix: prefix + start, delimiter: '/' }, (page) => reader.listObjects(page, call));
  const namesOf = ({ items }: ListedPage<ObjectInfo>): string[] =>
    items.map(({ key }) => key.slice(prefix.length));
  if (clusterId !== undefined)
    for await (const page of pagesOf('')) {
      if (page.isLast) return namesOf(page);
      break;
    }
  const names: string[] = [];
  // The generation files come first, so that the backups are at least as current as the evidence of a rollback.
  for (const start of clusterId === undefined ? [''] : namePrefixesOf(clusterId))
    for await (const page of pagesOf(start)) names.push(...namesOf(page));
  return names;
}

/**
 * Writes a file that is either complete or not there. The bytes go to a temporary file beside it, which is synced and then renamed.
 * Replaces an existing file. If `source` throws, an existing file stays as it is.
 */
export async function saveFile(path: string, source: AsyncIterable<Uint8Array>): Promise<void> {
  const temporary = partialPath(path);
  // Only its owner may read it, because it contains the names of all streams.
  const file = await open(temporary, 'w', 0o600);
  try {
    try {
      // Unlike `write`, this continues after a short write.
      for await (const bytes of source) await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await threads.run(() => syncDirectory(dirname(resolve(path))));
}
