/**
 * Reads a directory as a bucket, and changes nothing in it. `LocalStore` lists with the same functions, but it also creates its own
 * folders, finishes interrupted deletes and removes empty folders.
 */
import { join, resolve } from 'node:path';
import { mapParallel } from '../../../shared/parallel.js';
import { threadShares } from '../../../shared/thread-share.js';
import { checkKey, pageKeys } from '../limits.js';
import {
  ObjectStoreError,
  type CallOptions,
  type ListOptions,
  type ObjectInfo,
  type ObjectPage,
  type ObjectReader,
  type Page,
  type ReadCapabilities,
  type ReadOptions,
  type UploadInfo,
  type VersionPage,
} from '../object-store.js';
import { storeSizeBytes, storeTimeMs } from '../store-numbers.js';
import { etagOf } from './conditional-delete.js';
import { isAbsent, localError, nameIsNotUtf8 } from './errors.js';
import { lstat, readdir } from './file-system.js';
import { LocalFiles } from './files.js';
import { OWN_FOLDER, PARSEABLE_FOLDER } from './home.js';
import { directoryToNames, keyToNames, pathOf } from './paths.js';
import { LocalWalk, type WalkHit } from './walk.js';

/** The parallel file system calls of one request. Those beyond the bucket's share of the threads wait. */
export const FILE_CALLS = 16;

/** The methods that change nothing. */
type ReadOnlyFiles = Pick<LocalFiles, 'root' | 'read' | 'checkDirectory' | 'checkRoot'>;

export class LocalReader implements ObjectReader {
  readonly description: string;
  readonly directory: string;
  #files: ReadOnlyFiles | undefined;

  constructor(directory: string) {
    this.directory = resolve(directory);
    this.description = `local directory ${this.directory}`;
  }

  async probe(call: CallOptions): Promise<ReadCapabilities> {
    await this.#run('opening the directory', call, ({ root }) => readdir(root));
    return { versioning: 'never', multipartUploads: false, clockOffsetMs: 0 };
  }

  listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    return this.#run(`listing ${JSON.stringify(options.prefix)}`, call, async (files) => {
      const walk = await openWalk(files, files.root, options);
      const { hits, more } = await walk.take(pageKeys(options.maxKeys), call.signal);
      return pageOf(files, hits, more);
    });
  }

  async listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage> {
    return asVersions(await this.listObjects(options, call));
  }

  listUploads(): Promise<Page<UploadInfo>> {
    return Promise.resolve({ items: [], next: undefined });
  }

  getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    return this.#run(`reading ${JSON.stringify(key)}`, call, async (files) => {
      checkKey(key);
      const read = (base: string): Promise<Uint8Array | undefined> =>
        files.read(pathOf(base, keyToNames(key)), call.maxBytes);
      const body = await read(files.root);
      // Sexton's own folder has two possible places (`home.ts`).
      return (
        body ?? (key.startsWith(`${OWN_FOLDER}/`) ? read(join(files.root, PARSEABLE_FOLDER)) : undefined)
      );
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #run<T>(doing: string, call: CallOptions, run: (files: ReadOnlyFiles) => Promise<T>): Promise<T> {
    return request(doing, call, async () => run((this.#files ??= await this.#open())));
  }

  async #open(): Promise<ReadOnlyFiles> {
    try {
      return await LocalFiles.at(this.directory, { durable: false });
    } catch (error) {
      if (!isAbsent(error)) throw error;
      throw new ObjectStoreError('NO_SUCH_BUCKET', undefined, 'the directory does not exist', {
        cause: error,
      });
    }
  }
}

export async function request<T>(doing: string, call: CallOptions, run: () => Promise<T>): Promise<T> {
  call.signal.throwIfAborted();
  try {
    return await threadShares.bucket.request(run, call.signal);
  } catch (error) {
    throw localError(error, doing);
  }
}

/** `base`: the directory to which the prefix is relative. */
export async function openWalk(files: ReadOnlyFiles, base: string, options: ListOptions): Promise<LocalWalk> {
  const { prefix, page } = options;
  if (page !== undefined && !/^[kp]./s.test(page))
    throw new ObjectStoreError('INVALID', undefined, 'page is not a token of this store');
  await files.checkDirectory(pathOf(base, directoryToNames(prefix.slice(0, prefix.lastIndexOf('/') + 1))));
  return LocalWalk.open(base, {
    prefix,
    after: page === undefined ? options.startAfter : page.slice(1),
    afterWholePrefix: page?.startsWith('p') ?? false,
    delimiter: options.delimiter !== undefined,
  });
}

export async function pageOf(
  files: ReadOnlyFiles,
  hits: readonly WalkHit[],
  hasMore: boolean,
): Promise<ObjectPage> {
  const found = await mapParallel(hits, FILE_CALLS, async (hit) =>
    hit.kind === 'object' ? statObject(hit.key, hit.path) : undefined,
  );
  await files.checkRoot(); // If the volume was unmounted meanwhile, files are missing from the page.
  const last = hits.at(-1);
  return {
    items: found.filter((item) => item !== undefined),
    commonPrefixes: hits.flatMap((hit) => (hit.kind === 'prefix' ? [hit.key] : [])),
    next: hasMore && last !== undefined ? `${last.kind === 'prefix' ? 'p' : 'k'}${last.key}` : undefined,
  };
}

export function asVersions({ items, ...page }: ObjectPage): VersionPage {
  return {
    items: items.map((item) => ({ ...item, versionId: 'null', isDeleteMarker: false, isLatest: true })),
    ...page,
  };
}

/** Undefined: the file was deleted after the walk saw it. */
async function statObject(key: string, path: string): Promise<ObjectInfo | undefined> {
  try {
    const stats = await lstat(path);
    return {
      key,
      sizeBytes: storeSizeBytes(stats.size, key),
      lastModifiedMs: storeTimeMs(stats.mtimeMs, key), // May have fractions, or lie before 1970.
      etag: etagOf(stats),
      ...(stats.isSymbolicLink() && { isLink: true }),
    };
  } catch (error) {
    if (!isAbsent(error)) throw error;
    if (key.includes('\ufffd')) throw nameIsNotUtf8(path);
    return undefined;
  }
}
