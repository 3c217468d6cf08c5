/**
 * Decides which backups have changes that an outdated catalog lacks. `better-backup.ts` reads the facts. Pure.
 *
 * A backup is *healthy* if no recovery was open when it was saved, and *recovering* otherwise. The latest healthy backup of this bucket
 * settles everything before it: an admin has finished every earlier recovery.
 */
import type { LostRevisions } from '../catalog/cluster/after-restore.js';
import type { Recovery } from '../catalog/cluster/recovery.js';
import { laterOf } from '../../shared/absent.js';
import { chooseBackup, endsSearch } from './backup-choice.js';
import type { Protection } from './protections.js';

/** A summary of the protections of a backup that the catalog lacks. */
export interface LostProtections {
  /** A backup does not show the time of an undelete. */
  readonly hasUndelete: boolean;
  /** The time of the latest hold, pause or policy. Undefined: none is lost. */
  readonly latestMs: number | undefined;
}

export const NO_LOST_PROTECTIONS: LostProtections = { hasUndelete: false, latestMs: undefined };

export function withLostProtection(found: LostProtections, { kind, timeMs }: Protection): LostProtections {
  return kind === 'undelete'
    ? { ...found, hasUndelete: true }
    : { ...found, latestMs: laterOf(found.latestMs, timeMs) };
}

export interface CatalogFacts {
  readonly uid: string | undefined;
  readonly lost: readonly LostRevisions[];
}

export interface BackupFacts {
  readonly name: string;
  readonly uid: string | undefined;
  readonly revision: number;
  readonly lastChangeMs: number;
  readonly recovery: Recovery;
  /** Its cluster has never owned this bucket. */
  readonly isForeign: boolean;
  /** A rollback check has found it ahead of its cluster, and has marked it with `.keep`. */
  readonly isMarked: boolean;
  readonly protections: LostProtections;
  /** It has a stream, a delete or a protection that the catalog lacks. */
  readonly hasLostWork: boolean;
}

export interface Lacking {
  /** The backup to restore. */
  readonly better: BackupFacts | undefined;
  /** Other backups with lost changes, which the operator must repeat: the latest of each unfinished recovery. */
  readonly branches: readonly BackupFacts[];
  /** Older backups do not matter. */
  readonly oldest: BackupFacts | undefined;
}

type Origin =
  | 'own'
  /** This catalog was restored from an unfinished recovery of that cluster. */
  | 'source'
  /** Any other cluster that has owned this bucket. */
  | 'abandoned'
  | 'foreign';

interface Context extends CatalogFacts {
  /** Of the backup from which the catalog was last restored. Undefined: it was never restored. */
  readonly restoredRevision: number | undefined;
  readonly lastHealthy: BackupFacts | undefined;
}

type Rule = (backup: BackupFacts, context: Context) => boolean;

/** A backup has changes that the catalog lacks if any rule in its cell holds. */
const LACKS: Readonly<Record<Origin, Record<'healthy' | 'recovering', readonly Rule[]>>> = {
  own: { healthy: [wasRolledBack], recovering: [wasRolledBack] },
  source: { healthy: [wasRolledBack, isBeyondRestore], recovering: [isBeyondRestore] },
  abandoned: { healthy: [isBeyondRestore, hasRolledBackProtection], recovering: [hasAbandonedWork] },
  foreign: { healthy: [], recovering: [] },
};

/** `backups`: the latest first, up to the first one that {@link endsSearch}. */
export function findLacking(catalog: CatalogFacts, backups: readonly BackupFacts[]): Lacking {
  const lastHealthy = backups.find(endsSearch);
  const restoredRevision = catalog.lost.findLast(({ after, upTo }) => after < upTo)?.after;
  const context: Context = { ...catalog, restoredRevision, lastHealthy };
  const origin = (backup: BackupFacts): Origin => originOf(backup, backups, context);
  const lacking = backups.filter((backup) => {
    const state = backup.recovery.phase === 'none' ? 'healthy' : 'recovering';
    return LACKS[origin(backup)][state].some((rule) => rule(backup, context));
  });
  const latest = lacking.filter((backup) => lacking.find((each) => isSameRecovery(each, backup)) === backup);
  const better = chooseBackup(
    latest.filter((backup) => endsSearch(backup) || origin(backup) !== 'abandoned'),
  );
  return { better, branches: latest.filter((backup) => backup !== better), oldest: lastHealthy ?? better };
}

function originOf(backup: BackupFacts, all: readonly BackupFacts[], context: Context): Origin {
  if (backup.isForeign) return 'foreign';
  if (backup.uid === context.uid) return 'own';
  // A healthy backup has no resume, so the other backups of its cluster decide.
  const evidence = backup.recovery.phase === 'none' ? all.filter(({ uid }) => uid === backup.uid) : [backup];
  return evidence.some((each) => isResumeInherited(each, context)) ? 'source' : 'abandoned';
}

/** A resume stores its revision, and a restore carries that into the new catalog. */
function isResumeInherited({ recovery }: BackupFacts, { lost, restoredRevision }: Context): boolean {
  if (recovery.phase !== 'unfinished' || restoredRevision === undefined) return false;
  return lost.some(({ upTo }) => upTo === recovery.inheritedUpTo && upTo <= restoredRevision);
}

function isSameRecovery(a: BackupFacts, b: BackupFacts): boolean {
  return a.uid === b.uid && a.recovery.inheritedUpTo === b.recovery.inheritedUpTo;
}

function wasRolledBack({ isMarked }: BackupFacts): boolean {
  return isMarked;
}

/** The restored backup may be from after the rollback. Its log has grown again since, so the revisions do not show what it lacks. */
function hasRolledBackProtection({ isMarked, protections }: BackupFacts): boolean {
  return isMarked && (protections.hasUndelete || protections.latestMs !== undefined);
}

/** One recovery may have several restores, and each may have lost changes. */
function isBeyondRestore(
  { revision, hasLostWork }: BackupFacts,
  { lost, restoredRevision }: Context,
): boolean {
  // The catalog has begun empty. Whoever starts afresh, and adopts all streams again, may have lost nothing.
  if (restoredRevision === undefined) return hasLostWork;
  if (revision > restoredRevision) return true;
  return lost.some(({ after, upTo }) => after < revision && revision < upTo);
}

/** The operator has given that recovery up, perhaps after admitting the writers or placing a hold there. */
function hasAbandonedWork(backup: BackupFacts, { restoredRevision, lastHealthy }: Context): boolean {
  const { revision, recovery, protections } = backup;
  // This is the backup that was restored.
  if (revision === restoredRevision) return false;
  if (wasRolledBack(backup)) return true;
  if (recovery.phase === 'unfinished') return revision > recovery.inheritedUpTo;
  if (protections.hasUndelete) return true;
  if (protections.latestMs === undefined) return false;
  // A hold from before the last healthy backup was inherited, and has been released on purpose.
  return lastHealthy === undefined || protections.latestMs > lastHealthy.lastChangeMs;
}
