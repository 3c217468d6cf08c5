/**
 * A directory as a bucket: the embedded default, which the demo also uses. Keys are file names (`paths.ts`), writes are
 * atomic (`files.ts`), and listings are in key order (`walk.ts`). Several processes may share the directory.
 * Each request first checks that the path still shows the right directory (`root.ts`).
 *
 * The store has no versions and no multipart uploads. It cannot hold both an object and objects below it (`a` and `a/b`), and
 * refuses this as MinIO's file mode did. Only this process enforces the expiry of a prepared delete, and the process can be
 * paused during one. Therefore the store does not claim `requestExpiry`. It honours `ifMatch`, which is a fence (P11) wherever
 * the process stops or dies (see `conditional-delete.ts`). A prefix can therefore be reused here as on any store.
 */
import { randomUUID } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { keepNewest } from '../../../shared/bounded-map.js';
import type { Clock } from '../../../shared/clock.js';
import { mapParallel } from '../../../shared/parallel.js';
import {
  checkDeleteTargets,
  checkKey,
  checkObjectSize,
  deleteExpiryMs,
  PAGE_KEYS_MAX,
  pageKeys,
} from '../limits.js';
import {
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type DeleteOutcome,
  type DeleteTarget,
  type ListedObject,
  type ListOptions,
  type ObjectPage,
  type ObjectStore,
  type Page,
  type PreparedDelete,
  type PrepareDeleteOptions,
  type ReadOptions,
  type UploadInfo,
  type VersionPage,
} from '../object-store.js';
import { onlyOnce } from '../prepared-delete.js';
import { checkListings, HARD_NAME, isStaleScratch, probeEitherWay, scratchWriteFailed } from '../probe.js';
import { OWNERSHIP_MARKER_KEY, SCRATCH_PREFIX } from '../reserved-keys.js';
import { type ConditionalDelete, type DeleteIfMatch, partsOf } from './conditional-delete.js';
import { errnoOf, isDiskFull, localError } from './errors.js';
import type { LocalFiles } from './files.js';
import { isOfParseable, removeEmptyTree } from './home.js';
import { refuseLinkedFolder } from './links.js';
import { noteMountPoints, readMountTable, refuseMountPoints, type MountPoint } from './mounts.js';
import { directoryToNames, pathOf } from './paths.js';
import { asVersions, FILE_CALLS, openWalk, pageOf, request } from './reader.js';
import { LocalRoot } from './root.js';
import type { LocalWalk } from './walk.js';

export interface LocalStoreOptions {
  /** Created if it is missing. */
  readonly directory: string;
  readonly clock: Clock;
  /** The clock that dates the files, if it can differ from `clock`. */
  readonly machineClock?: Clock;
  /** Sync every write and delete to disk. Default true. The demo sets false, because its objects are not real data. */
  readonly durable?: boolean;
  /** The paths of all mount points. Default: those of this process. */
  readonly mountTable?: () => Promise<readonly string[]>;
}

/** Walks that are kept between two pages of one listing, so that a page does not read its directory again. */
const KEPT_WALKS = 4;

export class LocalStore implements ObjectStore {
  readonly description: string;
  readonly directory: string;
  readonly #root: LocalRoot;
  readonly #clock: Clock;
  readonly #machineClock: Clock | undefined;
  readonly #mountTable: () => Promise<readonly string[]>;
  /** For each directory that the path has shown: by prefix, delimiter and page token; oldest first. */
  readonly #walks = new WeakMap<LocalFiles, Map<string, LocalWalk>>();

  constructor(options: LocalStoreOptions) {
    const { clock, durable = true } = options;
    const directory = resolve(options.directory);
    this.#root = new LocalRoot(directory, { durable }, clock);
    this.#clock = clock;
    this.#machineClock = options.machineClock;
    this.#mountTable = options.mountTable ?? readMountTable;
    this.directory = directory;
    this.description = `local directory ${directory}`;
  }

  probe(call: CallOptions): Promise<Capabilities> {
    return this.#runInAny('probing', call, async (files) => {
      await files.deletesIn(await files.home()).folders.keepReserve();
      const mountPoints = await this.#mountPoints(files);
      const limits = mountPoints.map(({ path }) => `streams at the mount point ${path} cannot be purged`);
      const writeProblem = await probeEitherWay({
        objects: (options) => this.#list(files, options, call),
        withWrites: () => this.#tryWrites(files, call),
        withoutWrites: (problem) => Promise.resolve(problem),
      });
      return {
        versioning: 'never',
        conditionalDelete: true,
        conditionalBatches: true,
        conditionalCreate: true,
        requestExpiry: false,
        deleteBatchMax: PAGE_KEYS_MAX,
        multipartUploads: false,
        clockOffsetMs:
          this.#machineClock === undefined ? 0 : this.#machineClock.wallMs() - this.#clock.wallMs(),
        limits,
        ...(writeProblem === undefined ? {} : { writeProblem }),
      };
    });
  }

  /** No feature depends on the result, because this store implements them itself. Other failures would stop deletes too. */
  async #tryWrites(files: LocalFiles, call: CallOptions): Promise<undefined> {
    let mayDelete = false;
    try {
      await files.checkAccess();
      mayDelete = true;
      await this.#tryScratch(files, call);
    } catch (error) {
      if (!isDiskFull(error) && !(mayDelete && errnoOf(error) === 'EACCES')) throw error;
      scratchWriteFailed(localError(error, 'writing a scratch file'));
    }
  }

  /** Also removes what the probes of killed processes have left. */
  async #tryScratch(files: LocalFiles, call: CallOptions): Promise<void> {
    const objects = (options: ListOptions): Promise<ObjectPage> => this.#list(files, options, call);
    const base = `${SCRATCH_PREFIX}${randomUUID()}/`;
    const path = await files.pathOf(base + HARD_NAME);
    try {
      // Create-only writes need hard links, like conditional deletes. Some file systems have none.
      await files.write(path, Buffer.from('probe'), true);
      await checkListings(
        { where: this.description, objects, versions: undefined, isVersioned: false },
        base,
        call,
      );
    } finally {
      await files.remove(path);
      await files.removeEmptied(dirname(path));
    }
    for (const object of (await objects({ prefix: SCRATCH_PREFIX })).items) {
      if (!isStaleScratch(object, this.#clock.wallMs())) continue;
      const stale = await files.pathOf(object.key);
      await files.remove(stale);
      await files.removeEmptied(dirname(stale));
    }
  }

  /** The path of the folder that has the keys below `prefix`. It need not exist. */
  folderOf(prefix: string, call: CallOptions): Promise<string> {
    return this.#run(`looking for ${JSON.stringify(prefix)}`, call, async (files) =>
      pathOf(await files.baseOf(prefix), directoryToNames(prefix)),
    );
  }

  expectMarker(marker: Uint8Array): void {
    this.#root.expectedMarker = marker;
  }

  assertPurgeable(prefix: string, call: CallOptions): Promise<void> {
    return this.#run('looking for mount points and links', call, async (files) => {
      const folder = pathOf(files.root, directoryToNames(prefix));
      refuseMountPoints(await this.#mountPoints(files), folder);
      await refuseLinkedFolder(files.root, folder);
    });
  }

  async #mountPoints(files: LocalFiles): Promise<readonly MountPoint[]> {
    return noteMountPoints(files, await this.#mountTable());
  }

  listObjects(options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    const doing = `listing ${JSON.stringify(options.prefix)}`;
    return this.#run(doing, call, (files) => this.#list(files, options, call));
  }

  async #list(files: LocalFiles, options: ListOptions, call: CallOptions): Promise<ObjectPage> {
    const max = pageKeys(options.maxKeys);
    if (options.page === undefined) await files.finishInterrupted();
    let walk = await this.#walkFor(options, files);
    let { hits, more } = await walk.take(max, call.signal);
    // Files that another process moved aside during the walk may be the only ones left (P4).
    while (hits.length === 0 && (await files.finishInterrupted())) {
      walk = await this.#walkFor(options, files);
      ({ hits, more } = await walk.take(max, call.signal));
    }
    const page = await pageOf(files, hits, more);
    if (hits.length === 0) await afterEmptyListing(files, options);
    if (page.next !== undefined) this.#keepWalk(files, walkKey(options, page.next), walk);
    return page;
  }

  async #walkFor(options: ListOptions, files: LocalFiles): Promise<LocalWalk> {
    if (options.page !== undefined) {
      const walks = this.#walks.get(files);
      const kept = walks?.get(walkKey(options, options.page));
      if (kept !== undefined) {
        walks?.delete(walkKey(options, options.page));
        return kept;
      }
    }
    return openWalk(files, await files.baseOf(options.prefix), options);
  }

  #keepWalk(files: LocalFiles, key: string, walk: LocalWalk): void {
    const walks = this.#walks.getOrInsert(files, new Map()).set(key, walk);
    keepNewest(walks, KEPT_WALKS);
  }

  async listVersions(options: ListOptions, call: CallOptions): Promise<VersionPage> {
    return asVersions(await this.listObjects(options, call));
  }

  listUploads(
    _options: Omit<ListOptions, 'startAfter' | 'delimiter'>,
    call: CallOptions,
  ): Promise<Page<UploadInfo>> {
    return this.#run('listing uploads', call, () => Promise.resolve({ items: [], next: undefined }));
  }

  async prepareDelete(targets: readonly DeleteTarget[], call: PrepareDeleteOptions): Promise<PreparedDelete> {
    call.signal.throwIfAborted();
    checkDeleteTargets(targets, PAGE_KEYS_MAX);
    const expiresAtMs = this.#clock.wallMs() + deleteExpiryMs(call.expiryMs);
    const send = onlyOnce((sendCall) =>
      this.#run('deleting', sendCall, (files) => this.#delete(files, targets, expiresAtMs, sendCall)),
    );
    return { targets, expiresAtMs, send };
  }

  async #delete(
    files: LocalFiles,
    targets: readonly DeleteTarget[],
    expiresAtMs: number,
    call: CallOptions,
  ): Promise<DeleteOutcome[]> {
    const paths = await Promise.all(targets.map(({ key }) => files.pathOf(key)));
    const parents = [...new Set(paths.map((path) => dirname(path)))];
    const mountPoints = await this.#mountPoints(files);
    const exists = new Map<string, Promise<boolean>>();
    await mapParallel(parents, FILE_CALLS, async (parent) => {
      const checked = files.checkDirectory(parent);
      exists.set(parent, checked);
      await checked.catch(() => false); // The error is reported for each key below the directory.
    });
    // No delete starts after the expiry. A process alone cannot do more against a late delete (P11).
    const mustBeFresh = (): void => {
      if (this.#clock.wallMs() >= expiresAtMs)
        throw new ObjectStoreError('EXPIRED', undefined, 'the prepared delete is too old to send');
    };
    const conditions = targets.map(({ ifMatch }, index): ConditionalDelete | undefined =>
      ifMatch === undefined ? undefined : { path: paths[index] as string, etag: ifMatch },
    );
    const deleteAll = (part: readonly number[], deleteIfMatch?: DeleteIfMatch): Promise<DeleteOutcome[]> =>
      mapParallel(part, FILE_CALLS, async (index): Promise<DeleteOutcome> => {
        const target = targets[index] as DeleteTarget;
        call.signal.throwIfAborted();
        mustBeFresh();
        const path = paths[index] as string;
        try {
          if ((target.versionId ?? 'null') !== 'null' || !(await exists.get(dirname(path))))
            return { kind: 'deleted' };
          refuseMountPoints(mountPoints, path);
          const condition = conditions[index];
          await (condition === undefined ? files.remove(path) : deleteIfMatch?.(condition, mustBeFresh));
          return { kind: 'deleted' };
        } catch (cause) {
          const error = localError(cause, `deleting ${path}`);
          if (error instanceof ObjectStoreError && error.kind !== 'EXPIRED') return { kind: 'failed', error };
          throw error;
        }
      });
    const outcomes: DeleteOutcome[] = [];
    for (const part of partsOf(conditions)) {
      const conditional = part.flatMap((index) => conditions[index] ?? []);
      const deleted =
        conditional.length === 0
          ? deleteAll(part)
          : files
              .deletesIn(await files.home())
              .runBatch(conditional, (deleteIfMatch) => deleteAll(part, deleteIfMatch));
      outcomes.push(...(await deleted));
    }
    await mapParallel(parents, FILE_CALLS, async (parent) => {
      if (await exists.get(parent)?.catch(() => false)) await files.removeEmptied(parent);
    });
    return outcomes;
  }

  /** This store has no uploads. */
  abortUpload(_upload: UploadInfo, call: CallOptions): Promise<void> {
    return this.#run('aborting an upload', call, () => Promise.resolve());
  }

  putObject(
    key: string,
    body: Uint8Array,
    options: { readonly ifNoneMatch?: boolean },
    call: CallOptions,
  ): Promise<void> {
    return this.#run(`writing ${JSON.stringify(key)}`, call, async (files) => {
      checkKey(key);
      checkObjectSize(body.length, key);
      return files.write(await files.pathOf(key), body, options.ifNoneMatch ?? false);
    });
  }

  replaceObject({ key, etag }: ListedObject, body: Uint8Array, call: CallOptions): Promise<void> {
    return this.#run(`replacing ${JSON.stringify(key)}`, call, async (files) => {
      checkKey(key);
      checkObjectSize(body.length, key);
      return files.replace(await files.pathOf(key), body, etag);
    });
  }

  getObject(key: string, call: ReadOptions): Promise<Uint8Array | undefined> {
    const doing = `reading ${JSON.stringify(key)}`;
    const read = async (files: LocalFiles): Promise<Uint8Array | undefined> => {
      checkKey(key);
      await files.finishInterrupted();
      const body = await files.read(await files.pathOf(key), call.maxBytes);
      if (body === undefined) await files.checkRoot();
      return body;
    };
    if (key !== OWNERSHIP_MARKER_KEY) return this.#run(doing, call, read);
    return this.#runInAny(doing, call, async (files) => {
      await this.#mountPoints(files); // A leader reads the marker each minute, and therefore notes new mount points soon.
      return read(files);
    });
  }

  async deleteObject(key: string, call: CallOptions): Promise<void> {
    const prepared = await this.prepareDelete([{ key }], call);
    const [outcome] = await prepared.send(call);
    if (outcome?.kind === 'failed') throw outcome.error;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Runs a request in the directory that has the expected marker. */
  #run<T>(doing: string, call: CallOptions, run: (files: LocalFiles) => Promise<T>): Promise<T> {
    return request(doing, call, async () => {
      const files = await this.#root.ours();
      call.signal.throwIfAborted(); // The mount may have hung for long.
      return run(files);
    });
  }

  /** For the requests with which a caller finds out who owns the directory. */
  #runInAny<T>(doing: string, call: CallOptions, run: (files: LocalFiles) => Promise<T>): Promise<T> {
    return request(doing, call, async () => run(await this.#root.any()));
  }
}

/**
 * Deletes remove only the directories that they empty. One that was empty before keeps the stream's folder alive, and Parseable fails
 * on a top-level folder without metadata. Every purge ends with an empty listing of that folder, also after a crash.
 */
async function afterEmptyListing(
  files: LocalFiles,
  { prefix, page, startAfter }: ListOptions,
): Promise<void> {
  const isWholeStream = /^[^./][^/]*\/$/.test(prefix) && page === undefined && startAfter === undefined;
  if (isWholeStream && (await isOfParseable(files.root)))
    await removeEmptyTree(pathOf(files.root, directoryToNames(prefix)));
}

function walkKey(options: ListOptions, page: string): string {
  return JSON.stringify([options.prefix, options.delimiter ?? '', page]);
}
