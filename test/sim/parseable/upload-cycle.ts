/**
 * Uploads the staged parquet files of one stream. First each file is uploaded, then the manifest of the day, which lists the
 * file, and then the stream.json of the node, which lists the manifest. If that stream.json no longer exists, the file remains
 * in the bucket without being listed. It also remains on the disk, and is uploaded again much later.
 */
import {
  DAY,
  decodeManifest,
  decodeStreamJson,
  encodeManifest,
  encodeParquet,
  encodeStreamJson,
  manifestKey,
  parquetKey,
  streamJsonKey,
  type Manifest,
} from './layout.js';
import type { ProcessDeps } from './node-process.js';
import type { ParquetFile, Staging } from './staging.js';

export interface UploadCycleDeps extends ProcessDeps {
  readonly staging: Staging;
  /** The id in the names of the node's metadata. Undefined: a single process for everything. */
  readonly fileId: string | undefined;
  /** True if the stream is in the memory of the node. */
  readonly isHeld: (name: string) => boolean;
}

export class UploadCycle {
  readonly #deps: UploadCycleDeps;
  /** The time of the next upload of each file that was uploaded but could not be listed. */
  readonly #againAtMs = new Map<ParquetFile, number>();

  constructor(deps: UploadCycleDeps) {
    this.#deps = deps;
  }

  /** Rejects with ObjectStoreError. A later cycle continues the work. */
  async run(name: string): Promise<void> {
    const { bucket, clock, staging, times, note } = this.#deps;
    const endMs = clock.monotonicMs() + times.cycleMaxMs;
    const uploaded: ParquetFile[] = [];
    for (const file of staging.files(name)) {
      if (clock.monotonicMs() < (this.#againAtMs.get(file) ?? 0)) continue;
      if (clock.monotonicMs() > endMs) break;
      // The directory may have been emptied in the meantime.
      if (!staging.has(name, file)) continue;
      note(() => `uploads ${parquetKey(name, file.name)}`);
      await bucket.put(parquetKey(name, file.name), encodeParquet(file.events.map(({ id }) => id)));
      this.#againAtMs.set(file, clock.monotonicMs() + times.orphanRetryMs);
      uploaded.push(file);
    }
    if (uploaded.length === 0) return;
    if (!(await this.#list(name, uploaded, endMs))) {
      note(() => `cannot list what it uploaded of ${name}`);
      return;
    }
    for (const file of uploaded) {
      this.#againAtMs.delete(file);
      staging.remove(name, file);
    }
  }

  /** Returns false if there is no stream.json in which to list the files, or if the time is over. */
  async #list(name: string, uploaded: readonly ParquetFile[], endMs: number): Promise<boolean> {
    const { bucket, clock, fileId, isHeld } = this.#deps;
    const isLate = (): boolean => clock.monotonicMs() > endMs;
    const metadataKey = streamJsonKey(name, fileId);
    const body = await bucket.get(metadataKey);
    if (body === undefined || isLate()) return false;
    const metadata = decodeStreamJson(body);
    const path = manifestKey(name, fileId);
    const isListed = metadata.manifests.some(({ manifest_path: each }) => each === path);
    const known = isListed ? await bucket.get(path) : undefined;
    if (known === undefined && !isHeld(name)) return false;
    if (isLate()) return false;
    const manifest = withFiles(known === undefined ? { files: [] } : decodeManifest(known), name, uploaded);
    await bucket.put(path, encodeManifest(manifest));
    if (isLate()) return false;
    const item = { manifest_path: path, time_lower_bound: `${DAY}T00:00:00Z` };
    const manifests = isListed ? metadata.manifests : [...metadata.manifests, item];
    await bucket.put(metadataKey, encodeStreamJson({ ...metadata, manifests }));
    return true;
  }
}

function withFiles({ files }: Manifest, name: string, uploaded: readonly ParquetFile[]): Manifest {
  const added = uploaded.map((file) => ({
    file_path: parquetKey(name, file.name),
    num_rows: file.events.length,
  }));
  const replaced = new Set(added.map(({ file_path: path }) => path));
  return { files: [...files.filter(({ file_path: path }) => !replaced.has(path)), ...added] };
}
