/**
 * During a recovery: finds the scheduled backups that have changes which the catalog lacks. `backup-choice.ts` says which to restore.
 *
 * An unfinished recovery can be rolled back or given up too. Its backups are named as well, but after the one that it lacked.
 *
 * A damaged or unreadable backup may be that one, unless its name is older than that of the intact backup which decides the search.
 */
import { readLostRevisions } from '../catalog/cluster/after-restore.js';
import { readClusterUid } from '../catalog/cluster/identity.js';
import { readRecovery } from '../catalog/cluster/recovery.js';
import { readMeta } from '../catalog/queries.js';
import type { CatalogReader } from '../catalog/types.js';
import type { ObjectStore } from '../objectstore/object-store.js';
import { readOwnerMarker } from '../objectstore/owner-marker.js';
import { DecodeError } from '../../shared/binary.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { endsSearch } from './backup-choice.js';
import type { BackupPlace } from './backup-place.js';
import { type BackupFailure, BackupReader, findBackups, isOfCopy } from './backup-reading.js';
import { type BackupFacts, findLacking, NO_LOST_PROTECTIONS, withLostProtection } from './lacking-backups.js';
import { isLacking, protectionsInBackup } from './lost-protection.js';
import { isLostStream } from './lost-work.js';

const COMPARE_MS_MAX = 120_000;

export interface BackupDoubt {
  /** The better backup, or a damaged one that may be better. Undefined: the comparison could not be finished. */
  readonly name: string | undefined;
  readonly message: string;
  /** Doubts about other backups. Ignoring this one must not hide them. */
  readonly further?: readonly BackupDoubt[];
}

/** What a comparison needs beside the backup location. */
export interface Compared {
  readonly catalog: CatalogReader;
  /** The bucket of the logs. */
  readonly store: Pick<ObjectStore, 'getObject'>;
  readonly clock: Clock;
}

interface Search extends Compared {
  readonly place: BackupPlace;
  readonly signal: AbortSignal;
  readonly reader: BackupReader;
}

/** Undefined: no backup is better than the catalog. */
export async function compareWithBackups(
  place: BackupPlace,
  compared: Compared,
  signal: AbortSignal,
): Promise<BackupDoubt | undefined> {
  const { catalog, clock } = compared;
  if (readMeta(catalog).bucketId === undefined)
    return notCompared(place, 'the cluster does not own its bucket yet');
  try {
    const [first, ...further] = await withTimeLimit(
      { clock, limitMs: COMPARE_MS_MAX, error: tooSlow, signal },
      (limited) => findDoubts({ ...compared, place, signal: limited, reader: new BackupReader(limited) }),
    );
    return first && { ...first, further };
  } catch (error) {
    if (isUnrecoverable(error)) throw error;
    return notCompared(place, errorText(error));
  }
}

export function notCompared({ description }: BackupPlace, cause: string): BackupDoubt {
  return { name: undefined, message: `it is unknown whether ${description} has a newer backup: ${cause}` };
}

function tooSlow(): Error {
  return new Error(`reading the backups took longer than ${COMPARE_MS_MAX / 1_000} s`);
}

async function findDoubts(search: Search): Promise<readonly BackupDoubt[]> {
  const catalog = { uid: readClusterUid(search.catalog), lost: readLostRevisions(search.catalog) };
  const { better, branches, oldest } = findLacking(catalog, await readFacts(search));
  const unread = search.reader.failures(oldest?.name).map((failure) => unreadDoubt(search.place, failure));
  const newer = better === undefined ? [] : [lackingDoubt(better, 'is newer: it')];
  const outdated = branches.map((each) =>
    lackingDoubt(each, 'is from an unfinished recovery, so do not restore it. But it'),
  );
  return [...newer, ...outdated, ...unread];
}

function lackingDoubt({ name, lastChangeMs }: BackupFacts, subject: string): BackupDoubt {
  const lastChange = new Date(lastChangeMs).toISOString();
  return {
    name,
    message: `the backup ${name} ${subject} has changes up to ${lastChange} that this catalog lacks`,
  };
}

function unreadDoubt(place: BackupPlace, { location: name, error }: BackupFailure): BackupDoubt {
  return error instanceof DecodeError
    ? { name, message: `the backup ${name} is damaged, and may have had changes that this catalog lacks` }
    : notCompared(place, `${name} cannot be read: ${errorText(error)}`);
}

/** Reads the intact backups that have this bucket's id, the latest first, until one ends the search. */
async function readFacts(search: Search): Promise<readonly BackupFacts[]> {
  const { catalog, store, place, signal, reader } = search;
  const { bucketId } = readMeta(catalog);
  const [found, marker] = await Promise.all([findBackups(place), readOwnerMarker(store, signal)]);
  const backups: BackupFacts[] = [];
  for (const head of await reader.heads(found)) {
    const { name, meta, isMarked } = head;
    if (meta.bucketId !== bucketId) continue;
    let protections = NO_LOST_PROTECTIONS;
    let hasLostWork = false;
    const whole = await reader.whole(head, (record) => {
      // For any other backup, the first difference is enough.
      if (hasLostWork && !meta.pausedByRestore && !isMarked) return;
      const lost = protectionsInBackup(record, meta, catalog).filter((each) => isLacking(each, catalog));
      protections = lost.reduce(withLostProtection, protections);
      hasLostWork ||= lost.length > 0 || isLostStream(record, catalog);
    });
    if (whole === undefined) continue;
    const backup: BackupFacts = {
      name,
      uid: readClusterUid(whole.catalog),
      revision: meta.revision,
      lastChangeMs: meta.committedTimeMs,
      recovery: readRecovery(whole.catalog),
      isForeign: isOfCopy(head, marker),
      isMarked,
      protections,
      hasLostWork,
    };
    backups.push(backup);
    if (endsSearch(backup)) break;
  }
  return backups;
}
