/**
 * Decides whether the path of the store still shows the right directory (P9). A volume can be unmounted or exchanged under a running
 * node. An empty listing would then prove a purge complete, and a delete would remove the files of another volume.
 *
 * The ownership marker decides. Device and inode only show that the directory has changed: the right volume may come back with other
 * numbers, and a wrong one may get the same numbers.
 */
import type { Clock } from '../../../shared/clock.js';
import { ObjectStoreError } from '../object-store.js';
import { OWNERSHIP_MARKER_KEY } from '../reserved-keys.js';
import { ignoreAbsent, MOUNT_REMEDY } from './errors.js';
import { makeDirectories, realpath, stat } from './file-system.js';
import { LocalFiles, type LocalFilesOptions } from './files.js';

export class LocalRoot {
  /** See `ObjectStore.expectMarker`. */
  expectedMarker: Uint8Array | undefined;
  readonly #directory: string;
  readonly #options: LocalFilesOptions;
  readonly #clock: Clock;
  #files: Promise<LocalFiles> | undefined;

  constructor(directory: string, options: LocalFilesOptions, clock: Clock) {
    this.#directory = directory;
    this.#options = options;
    this.#clock = clock;
  }

  /** The directory at the path, whoever owns it. Throws NO_SUCH_BUCKET if it has changed and has no marker. */
  async any(): Promise<LocalFiles> {
    const files = await (this.#files ??= this.#openFirst());
    const real = await realpath(this.#directory).catch(ignoreAbsent);
    if (real === undefined) throw this.#refusal('is gone');
    if (real === files.root && files.isRoot(await stat(real))) return files;
    const other = await LocalFiles.at(this.#directory, this.#options);
    if ((await other.readMarker()) === undefined)
      throw this.#refusal('has changed, and has no ownership marker');
    await other.prepare(this.#clock.wallMs());
    this.#files = Promise.resolve(other);
    return other;
  }

  /** Also throws NO_SUCH_BUCKET unless the directory has the expected marker. */
  async ours(): Promise<LocalFiles> {
    const files = await this.any();
    const expected = this.expectedMarker;
    if (expected === undefined) return files;
    const marker = await files.readMarker();
    if (marker !== undefined && Buffer.compare(marker, expected) === 0) return files;
    throw this.#refusal(`no longer has the marker of this cluster in ${OWNERSHIP_MARKER_KEY}`);
  }

  async #openFirst(): Promise<LocalFiles> {
    try {
      await makeDirectories(this.#directory);
      const files = await LocalFiles.at(this.#directory, this.#options);
      await files.prepare(this.#clock.wallMs());
      return files;
    } catch (error) {
      this.#files = undefined; // The next call tries again.
      throw error;
    }
  }

  #refusal(what: string): ObjectStoreError {
    const problem = `the object store's directory ${this.#directory} ${what}`;
    return new ObjectStoreError('NO_SUCH_BUCKET', undefined, problem, { remedy: MOUNT_REMEDY });
  }
}
