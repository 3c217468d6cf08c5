/** Reads many backups in order to choose among them. One that cannot be read is noted, and does not hide the others. */
import { readMeta } from '../catalog/queries.js';
import type { CatalogMeta } from '../catalog/record-codec.js';
import type { OwnerMarker } from '../objectstore/owner-marker.js';
import { DecodeError } from '../../shared/binary.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { mapParallel } from '../../shared/parallel.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';
import { decodeBackup } from './backup-file.js';
import { isScheduledBackup, KEEP_SUFFIX, savedAtMs } from './backup-names.js';
import type { BackupFile, BackupPlace } from './backup-place.js';
import { BackupVerifier } from './backup-verifier.js';

const READS_AT_ONCE = 8;

export interface FoundBackup extends BackupFile {
  /** A file `.keep` protects it. */
  readonly isMarked: boolean;
}

/** What the first chunk of a backup says. */
export interface BackupHead extends FoundBackup {
  readonly clusterId: string;
  readonly meta: CatalogMeta;
}

export interface BackupFailure {
  readonly location: string;
  /** A DecodeError is about the content. Any other error is about the access. */
  readonly error: unknown;
}

/** The scheduled backups of all clusters in a backup location. The `location` of each is its name. */
export async function findBackups(place: BackupPlace): Promise<readonly FoundBackup[]> {
  const names = new Set(await place.list());
  return [...names]
    .filter(isScheduledBackup)
    .map((name) => ({ place, name, location: name, isMarked: names.has(name + KEEP_SUFFIX) }));
}

/** A copy of the bucket has the same id. But the marker shows which clusters have owned this bucket since its earliest time. */
export function isOfCopy({ clusterId, meta }: BackupHead, marker: OwnerMarker | undefined): boolean {
  const owners = marker === undefined ? [] : [...marker.earlierOwners, marker];
  const knownSinceMs = Date.parse(owners[0]?.claimedTime ?? '');
  return meta.committedTimeMs > knownSinceMs && !owners.some((owner) => owner.clusterId === clusterId);
}

export class BackupReader {
  readonly #signal: AbortSignal;
  readonly #failures = new Map<string, BackupFailure>();

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /** By name. With `backup`, only those that may have more than it: a scheduled backup with an older name does not. */
  failures(backup?: string): readonly BackupFailure[] {
    const sinceMs = savedAtMs(backup ?? '') ?? 0;
    return [...this.#failures.values()]
      .filter(({ location }) => (savedAtMs(location) ?? Infinity) >= sinceMs)
      .sort((a, b) => (a.location < b.location ? -1 : 1));
  }

  /** The one with the latest change first. */
  async heads(backups: readonly FoundBackup[]): Promise<readonly BackupHead[]> {
    const heads = await mapParallel(backups, READS_AT_ONCE, (backup) =>
      this.#try(backup, async (chunks, verifier) => {
        // The meta record is the first of all.
        for await (const _records of chunks) break;
        return { ...backup, clusterId: verifier.clusterId, meta: readMeta(verifier.catalog) };
      }),
    );
    return heads
      .filter((head) => head !== undefined)
      .sort(
        (a, b) =>
          b.meta.committedTimeMs - a.meta.committedTimeMs ||
          b.meta.revision - a.meta.revision ||
          (a.location < b.location ? 1 : -1),
      );
  }

  /** Undefined: the backup cannot be read, or has just been removed. */
  whole(backup: BackupFile, onRecord?: (record: CatalogRecord) => void): Promise<BackupVerifier | undefined> {
    return this.#try(backup, async (chunks, verifier) => {
      for await (const records of chunks) {
        this.#signal.throwIfAborted();
        for (const record of records) onRecord?.(record);
      }
      return verifier;
    });
  }

  async #try<T>(
    { place, name, location }: BackupFile,
    use: (chunks: AsyncIterable<readonly CatalogRecord[]>, verifier: BackupVerifier) => Promise<T>,
  ): Promise<T | undefined> {
    const verifier = new BackupVerifier();
    try {
      this.#signal.throwIfAborted();
      return await use(decodeBackup(place.read(name), location, verifier), verifier);
    } catch (error) {
      if (this.#signal.aborted || isUnrecoverable(error)) throw error;
      const mayBePruned = isScheduledBackup(location) && !(error instanceof DecodeError);
      if (!mayBePruned || (await place.list()).includes(name))
        this.#failures.set(location, { location, error });
      return undefined;
    }
  }
}
