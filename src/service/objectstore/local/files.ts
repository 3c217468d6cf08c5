/**
 * File operations below a root directory that never follow a symbolic link out of it.
 *
 * Node has no `openat`. Therefore every operation first checks that the real path of the parent directory is the requested
 * path. This rejects existing links, also for hostile keys. It cannot stop a process that replaces a directory by a link
 * between the check and the call. Such a process needs write access to the directory, which this store trusts anyway.
 *
 * A write goes to a temporary file first and appears under its name atomically. `durable` syncs files and the directories
 * that name them.
 */
import { randomUUID } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { HOUR_MS } from '../../../shared/time-units.js';
import { checkObjectSize } from '../limits.js';
import { ObjectStoreError } from '../object-store.js';
import { OWNERSHIP_MARKER_KEY } from '../reserved-keys.js';
import { ConditionalDeletes, etagOf } from './conditional-delete.js';
import { errnoOf, ignoreAbsent, isAbsent, MOUNT_REMEDY } from './errors.js';
import {
  chmod,
  chown,
  link,
  lstat,
  makeDirectories,
  mkdir,
  open,
  readdir,
  realpath,
  rename,
  stat,
  unlink,
  writeFile,
} from './file-system.js';
import {
  findHome,
  moveOwnFiles,
  OWN_FOLDER,
  PARSEABLE_FOLDER,
  removeEmptyDirectory,
  removeEmptyTree,
} from './home.js';
import { refuseLink } from './links.js';
import { keyToNames, pathOf, TEMPORARY_NAME } from './paths.js';

/** Limit on the attempts of a writer whose directory is repeatedly removed by concurrent deletes. */
const WRITE_ATTEMPTS = 100;
/** Age at which a file in the temporary directory is considered left over from a dead process. */
const STALE_TEMPORARY_MS = HOUR_MS;

export interface LocalFilesOptions {
  readonly durable: boolean;
}

export class LocalFiles {
  /** With every symbolic link resolved. */
  readonly root: string;
  readonly #durable: boolean;
  readonly #device: number;
  readonly #inode: number;
  readonly #instance = randomUUID();
  /** For both possible homes (`home.ts`): another process may have used the other one. */
  readonly #deletesAtRoot: ConditionalDeletes;
  readonly #deletesInside: ConditionalDeletes;
  #home: string | undefined;
  #temporaryCount = 0;

  private constructor(root: string, identity: Stats, { durable }: LocalFilesOptions) {
    this.root = root;
    this.#durable = durable;
    this.#device = identity.dev;
    this.#inode = identity.ino;
    const deletesIn = (home: string): ConditionalDeletes =>
      new ConditionalDeletes({
        root,
        temporary: join(home, TEMPORARY_NAME),
        durable,
        giveBack: async (moved, path) => {
          await this.#place(moved, path, true);
          if (durable) await syncDirectory(dirname(path)).catch(ignoreAbsent);
        },
      });
    this.#deletesAtRoot = deletesIn(root);
    this.#deletesInside = deletesIn(join(root, PARSEABLE_FOLDER));
  }

  /** Changes nothing in the directory. */
  static async at(directory: string, options: LocalFilesOptions): Promise<LocalFiles> {
    const root = await realpath(directory);
    return new LocalFiles(root, await stat(root), options);
  }

  /** Creates the store's own folders, and removes the incomplete files of killed processes. */
  async prepare(nowMs: number): Promise<void> {
    const home = await this.home();
    const temporary = join(home, TEMPORARY_NAME);
    for (const name of await readdir(temporary)) {
      const age = await lstat(join(temporary, name)).then(
        (stats) => nowMs - stats.mtimeMs,
        () => 0,
      );
      if (age > STALE_TEMPORARY_MS) await this.deletesIn(home).folders.removeStale(name);
    }
  }

  /** Changes nothing in the directory. The root comes first, because another process may move the marker from there (`home.ts`). */
  async readMarker(): Promise<Uint8Array | undefined> {
    return (
      (await this.read(join(this.root, OWNERSHIP_MARKER_KEY))) ??
      this.read(join(this.root, PARSEABLE_FOLDER, OWNERSHIP_MARKER_KEY))
    );
  }

  /** The directory that holds the store's own folders now. If that is not the root, it moves them out of the root. */
  async home(): Promise<string> {
    const { root } = this;
    const home = await findHome(root);
    if (home !== this.#home) {
      await this.checkRoot();
      await makeDirectories(join(home, TEMPORARY_NAME));
      await this.deletesIn(home).folders.keepReserve();
      this.#home = home;
    }
    if (home === root) return home;
    const filled = await moveOwnFiles(root, home);
    if (filled.size > 0 && this.#durable)
      for (const directory of [...filled, home]) await syncDirectory(directory);
    await removeEmptyTree(join(root, OWN_FOLDER));
    await this.#deletesAtRoot.folders.vacate();
    return home;
  }

  /** The directory to which a key or a prefix is relative. */
  async baseOf(key: string): Promise<string> {
    return key.startsWith(`${OWN_FOLDER}/`) ? this.home() : this.root;
  }

  /** The file of an object. */
  async pathOf(key: string): Promise<string> {
    return pathOf(await this.baseOf(key), keyToNames(key));
  }

  deletesIn(home: string): ConditionalDeletes {
    return home === this.root ? this.#deletesAtRoot : this.#deletesInside;
  }

  /** See {@link ConditionalDeletes.finishInterrupted}. */
  async finishInterrupted(): Promise<boolean> {
    const atRoot = await this.#deletesAtRoot.finishInterrupted();
    return (await this.#deletesInside.finishInterrupted()) || atRoot;
  }

  isRoot({ dev, ino }: Stats): boolean {
    return dev === this.#device && ino === this.#inode;
  }

  /** Throws NO_SUCH_BUCKET if the root has changed during a request. `root.ts` checks it before each request. */
  async checkRoot(): Promise<void> {
    const now = await stat(this.root).catch(ignoreAbsent);
    if (now !== undefined && this.isRoot(now)) return;
    const problem = `the object store's directory ${this.root} has changed during a request`;
    throw new ObjectStoreError('NO_SUCH_BUCKET', undefined, problem, { remedy: MOUNT_REMEDY });
  }

  /** Whether the directory exists. Throws UNSUPPORTED when its path contains a symbolic link. */
  async checkDirectory(directory: string): Promise<boolean> {
    try {
      const real = await realpath(directory);
      if (real === directory) return true;
      throw new ObjectStoreError(
        'UNSUPPORTED',
        undefined,
        `${directory} is reached through a symbolic link, which the local store does not follow`,
      );
    } catch (error) {
      if (isAbsent(error)) return false;
      throw error;
    }
  }

  /** Throws unless files can be written and deleted. It always uses one name, so that failures leave at most one file. */
  async checkAccess(): Promise<void> {
    const path = join(await this.home(), TEMPORARY_NAME, 'access');
    await writeFile(path, '').catch((error: unknown) => {
      if (!isAbsent(error)) throw error;
      // The folder is not created again, because Parseable does not start in a new directory that has it.
      throw new ObjectStoreError(
        'NO_SUCH_BUCKET',
        undefined,
        `Sexton's own folders in ${this.root} are gone`,
        {
          cause: error,
          remedy:
            "if the directory was emptied on purpose, restart Sexton, and follow what 'sexton status' then says",
        },
      );
    });
    await unlink(path).catch(ignoreAbsent);
  }

  /** Replaces the file of that name. With `createOnly`, throws PRECONDITION_FAILED if there is one. */
  async write(path: string, body: Uint8Array, createOnly: boolean): Promise<void> {
    const temporary = await this.#temporaryPath();
    try {
      await writeFile(temporary, body, { flag: 'wx', flush: this.#durable });
      await this.#place(temporary, path, createOnly);
    } catch (error) {
      await unlink(temporary).catch(ignoreAbsent);
      throw error;
    }
    if (createOnly) await unlink(temporary);
    // A delete of another process may have removed the directory already. Then there is no name left to sync.
    if (this.#durable) await syncDirectory(dirname(path)).catch(ignoreAbsent);
  }

  /**
   * The new file gets the owner and the mode of the old one, because its program must still be able to write it. A file system has
   * no conditional rename, so the etag is compared directly before.
   */
  async replace(path: string, body: Uint8Array, etag: string): Promise<void> {
    const unchanged = async (): Promise<Stats> => {
      const stats = await lstat(path).catch(ignoreAbsent);
      if (stats?.isFile() === true && etagOf(stats) === etag) return stats;
      throw new ObjectStoreError('PRECONDITION_FAILED', 'PreconditionFailed', `${path} has changed`);
    };
    await this.checkDirectory(dirname(path));
    const { uid, gid, mode } = await unchanged();
    const temporary = await this.#temporaryPath();
    try {
      await writeFile(temporary, body, { flag: 'wx', mode: 0o600, flush: this.#durable });
      await chown(temporary, uid, gid);
      await chmod(temporary, mode);
      await unchanged();
      await rename(temporary, path);
    } catch (error) {
      await unlink(temporary).catch(ignoreAbsent);
      throw error;
    }
    if (this.#durable) await syncDirectory(dirname(path));
  }

  async #temporaryPath(): Promise<string> {
    return join(await this.home(), TEMPORARY_NAME, `${this.#instance}-${this.#temporaryCount++}`);
  }

  async #place(temporary: string, path: string, createOnly: boolean): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#ensureDirectory(dirname(path));
        await (createOnly ? link(temporary, path) : rename(temporary, path));
        return;
      } catch (error) {
        const code = errnoOf(error);
        const isDirectory = code === 'EISDIR' || (code === 'EEXIST' && (await isDirectoryAt(path)));
        if (code === 'EEXIST' && !isDirectory) {
          throw new ObjectStoreError('PRECONDITION_FAILED', 'PreconditionFailed', `${path} exists already`);
        }
        // A delete has emptied the directory, and removed it between our two calls or left it empty in our way.
        const retry = code === 'ENOENT' || (isDirectory && (await removeEmptyDirectory(path)));
        if (retry && attempt < WRITE_ATTEMPTS) continue;
        if (!isDirectory) throw error;
        throw new ObjectStoreError(
          'INVALID',
          'ExistingObjectIsDirectory',
          `${path} is a directory: the local store cannot hold both an object and objects below it`,
        );
      }
    }
  }

  async #ensureDirectory(directory: string, attempt = 1): Promise<void> {
    if (await this.checkDirectory(directory)) return;
    if (directory === this.root) return this.checkRoot();
    await this.#ensureDirectory(dirname(directory));
    try {
      await mkdir(directory);
      if (this.#durable) await syncDirectory(dirname(directory));
    } catch (error) {
      if (errnoOf(error) !== 'EEXIST' && errnoOf(error) !== 'ENOTDIR') throw error;
      // One lstat call only: other processes create and remove directories, so two calls could see two different states.
      const found = await lstat(directory).catch(ignoreAbsent);
      if (found?.isDirectory() === true) return;
      // The directory existed, but another process has emptied and removed it since. Try again.
      const isGone = errnoOf(error) === 'EEXIST' && found === undefined;
      if (isGone && attempt < WRITE_ATTEMPTS) return this.#ensureDirectory(directory, attempt + 1);
      throw new ObjectStoreError(
        'INVALID',
        'ObjectParentIsFile',
        `${directory} is an object: the local store cannot hold objects below it`,
      );
    }
  }

  /** Undefined: no such file. */
  async read(path: string, maxBytes?: number): Promise<Uint8Array | undefined> {
    let handle;
    try {
      if (!(await this.checkDirectory(dirname(path)))) return undefined;
      handle = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    } catch (error) {
      if (isAbsent(error)) return undefined;
      if (errnoOf(error) !== 'ELOOP') throw error;
      throw new ObjectStoreError(
        'UNSUPPORTED',
        undefined,
        `${path} is a symbolic link, which the local store does not follow`,
      );
    }
    try {
      const stats = await handle.stat();
      if (stats.isDirectory()) return undefined;
      if (!stats.isFile())
        throw new ObjectStoreError('UNSUPPORTED', undefined, `${path} is not a regular file`);
      checkObjectSize(stats.size, path, maxBytes);
      return await handle.readFile();
    } finally {
      await handle.close();
    }
  }

  /** Removes a file or special file. Does nothing if there is none. The caller has checked the parent. */
  async remove(path: string): Promise<void> {
    try {
      await refuseLink(path, await lstat(path));
      await unlink(path);
    } catch (error) {
      if (isAbsent(error) || errnoOf(error) === 'EISDIR') return;
      if (errnoOf(error) === 'EPERM' && (await isDirectoryAt(path))) return;
      throw error;
    }
  }

  /** Removes the directory and its parents as long as they are empty. Syncs the first one that stays. */
  async removeEmptied(directory: string): Promise<void> {
    let at = directory;
    while (at !== this.root && (await removeEmptyDirectory(at))) at = dirname(at);
    if (this.#durable) await syncDirectory(at).catch(ignoreAbsent);
  }
}

async function isDirectoryAt(path: string): Promise<boolean> {
  return lstat(path).then(
    (stats) => stats.isDirectory(),
    () => false,
  );
}

/** A file name is durable only after its directory is synced. */
async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, constants.O_RDONLY);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
