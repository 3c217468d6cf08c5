/**
 * Keeps the scan's state in the bucket, for the next leader. A save writes the parts that are new and then a head that names
 * all parts. A reader therefore finds either the old state or the new one, and a checkpoint writes each stream only once.
 */
import { ObjectStoreError } from '../../../service/objectstore/object-store.js';
import { parseOwnerMarker } from '../../../service/objectstore/owner-marker.js';
import { OWNERSHIP_MARKER_KEY } from '../../../service/objectstore/reserved-keys.js';
import { assertDefined } from '../../../shared/assert.js';
import {
  decodeHead,
  decodePart,
  encodeHead,
  encodePart,
  PART_JSON_BYTES,
  STATE_JSON_BYTES_MAX,
  type Room,
  UnusableFile,
} from './format.js';
import type { ScanDeps } from './options.js';
import type { ScannedStream } from './report.js';
import { NO_STATE, type ScanState } from './state.js';
import { toStoredEntry } from './stored-entry.js';
import { fileIdOf, fileKey, findNewestHead, removeOldFiles, type FileId } from './stored-files.js';

/** A long scan adds a small part at each checkpoint. From this number on, they are written again as a few large ones. */
const PARTS_REUSED_MAX = 500;

interface Part {
  readonly key: string;
  readonly streams: readonly ScannedStream[];
}

/** The parts that the newest head names. */
type Parts = Readonly<Record<'report' | 'checkpoint', readonly Part[]>>;

/**
 * False: no cluster has marked the bucket yet. Throws for any other bucket than ours: an unmounted volume would look like a
 * bucket without damage.
 */
export async function isBucketMarked({ store, cluster, signal }: ScanDeps): Promise<boolean> {
  const boundId = cluster.summary().bucketId;
  const bytes = await store.getObject(OWNERSHIP_MARKER_KEY, { signal });
  if (bytes === undefined && boundId === undefined) return false;
  const marker = bytes && parseOwnerMarker(bytes);
  // Older versions set no id. The time identifies their marker.
  const isBound = boundId === undefined || boundId === (marker?.bucketId ?? marker?.claimedTime);
  if (marker?.clusterId === cluster.clusterId && isBound) return true;
  throw new Error(`${store.description} does not have the marker of this cluster in ${OWNERSHIP_MARKER_KEY}`);
}

export class ScanArchive {
  readonly #deps: ScanDeps;
  /** Undefined until the bucket has been read. */
  #epoch: number | undefined;
  #sequence = 0;
  #head: FileId | undefined;
  #parts: Parts = { report: [], checkpoint: [] };

  constructor(deps: ScanDeps) {
    this.#deps = deps;
  }

  /** A save before a successful load would hide the stored history. */
  get isLoaded(): boolean {
    return this.#epoch !== undefined;
  }

  /** Throws if the store fails. A file that cannot be used gives an empty state and a warning. */
  async load(): Promise<ScanState> {
    const newest = await findNewestHead(this.#deps);
    // A deposed leader must not take an epoch above that of its successor.
    if (newest !== undefined) await this.#deps.cluster.confirmLeadership();
    let state = NO_STATE;
    try {
      if (newest !== undefined && (await isBucketMarked(this.#deps)))
        state = await this.#read(fileKey(newest));
    } catch (error) {
      if (!(error instanceof UnusableFile)) throw error;
      this.#deps.logger.warn(
        { event: 'scan.history_lost', cause: error.message },
        'the stored results of earlier scans cannot be used; the history of storage use begins again',
      );
    }
    this.#epoch = (newest?.epoch ?? 0) + 1;
    return state;
  }

  /** Throws if the store fails, or if the bucket is not ours. */
  async save({ report, checkpoint, ...rest }: ScanState): Promise<void> {
    if (!(await isBucketMarked(this.#deps))) throw new Error('the bucket has no ownership marker yet');
    const parts = {
      report: await this.#partsFor(report?.streams ?? [], this.#parts.report),
      checkpoint: await this.#partsFor(checkpoint?.streams ?? [], this.#parts.checkpoint),
    };
    const head = encodeHead({
      ...rest,
      report: report && withParts(report, parts.report),
      checkpoint: checkpoint && withParts(checkpoint, parts.checkpoint),
    });
    this.#head = await this.#write('head', head);
    this.#parts = parts;
  }

  /** Call it after a successful save. */
  async removeOldFiles(): Promise<void> {
    const { report, checkpoint } = this.#parts;
    const needed = new Set([...report, ...checkpoint].map(({ key }) => key));
    await removeOldFiles(this.#deps, assertDefined(this.#head, 'nothing was saved'), needed);
  }

  async #read(key: string): Promise<ScanState> {
    const { report, checkpoint, completeMs, failures, unfinished } = await this.#readFile(key, decodeHead);
    const room = { bytes: STATE_JSON_BYTES_MAX };
    const parts = {
      report: await this.#readParts(report?.parts ?? [], room),
      checkpoint: await this.#readParts(checkpoint?.parts ?? [], room),
    };
    this.#parts = parts;
    return {
      report: report && withStreams(report, parts.report),
      checkpoint: checkpoint && withStreams(checkpoint, parts.checkpoint),
      completeMs,
      failures,
      unfinished,
    };
  }

  async #readParts(keys: readonly string[], room: Room): Promise<Part[]> {
    const parts: Part[] = [];
    for (const key of keys)
      parts.push({ key, streams: await this.#readFile(key, (bytes) => decodePart(bytes, room)) });
    return parts;
  }

  async #readFile<T>(key: string, decode: (bytes: Uint8Array) => T): Promise<T> {
    const { store, takeTurn, signal } = this.#deps;
    try {
      const bytes = fileIdOf(key) && (await store.getObject(key, { signal }));
      if (bytes === undefined) throw new UnusableFile('is missing');
      await takeTurn();
      return decode(bytes);
    } catch (error) {
      const isTooLarge = error instanceof ObjectStoreError && error.code === 'EntityTooLarge';
      if (!(error instanceof UnusableFile) && !isTooLarge) throw error;
      throw new UnusableFile(`${key} ${isTooLarge ? 'is too large' : error.message}`);
    }
  }

  /** Entries never change, so a stored part is still right if the state has the same objects. */
  async #partsFor(streams: readonly ScannedStream[], stored: readonly Part[]): Promise<Part[]> {
    const unsaved = new Set(streams);
    const reusable = stored.length < PARTS_REUSED_MAX ? stored : [];
    const parts = reusable.filter((part) => part.streams.every((each) => unsaved.has(each)));
    for (const part of parts) for (const each of part.streams) unsaved.delete(each);
    while (unsaved.size > 0) parts.push(await this.#writePart(unsaved));
    return parts;
  }

  /** Takes as many entries out of `unsaved` as fit. */
  async #writePart(unsaved: Set<ScannedStream>): Promise<Part> {
    await this.#deps.takeTurn();
    const streams: ScannedStream[] = [];
    const texts: string[] = [];
    let sizeBytes = 0;
    for (const stream of unsaved) {
      if (sizeBytes >= PART_JSON_BYTES) break;
      const text = JSON.stringify(toStoredEntry(stream));
      sizeBytes += Buffer.byteLength(text);
      texts.push(text);
      streams.push(stream);
      unsaved.delete(stream);
    }
    return { key: fileKey(await this.#write('part', encodePart(texts))), streams };
  }

  async #write(kind: FileId['kind'], bytes: Uint8Array): Promise<FileId> {
    const { store, cluster, signal } = this.#deps;
    const epoch = assertDefined(this.#epoch, 'the archive was not loaded');
    const id = { epoch, term: cluster.term, sequence: ++this.#sequence, kind };
    await store.putObject(fileKey(id), bytes, {}, { signal });
    return id;
  }
}

function withParts<T extends { readonly streams: unknown }>(
  { streams: _, ...rest }: T,
  parts: readonly Part[],
) {
  return { ...rest, parts: parts.map(({ key }) => key) };
}

function withStreams<T extends { readonly parts: unknown }>(
  { parts: _, ...rest }: T,
  parts: readonly Part[],
) {
  return { ...rest, streams: parts.flatMap(({ streams }) => streams) };
}
