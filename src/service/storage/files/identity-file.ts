/**
 * The file `identity`: the owner of a data directory, and the progress of its first start (S6). The file has one line of
 * readable JSON and one line with its checksum. It changes rarely, and is replaced by write, sync and rename.
 *
 * The state is `creating` from the first byte in a directory until its first use. Nothing was acknowledged in this state,
 * so an interrupted creation can start again. If the identity file is missing although other files exist, it was lost. That
 * is damage, and not a first start.
 */
import { crc32c } from 'node:zlib';
import { assertKnownLevel, type FeatureLevel } from '../../catalog/cluster/feature-level.js';
import type { MemberId } from '../../raft/types.js';
import { checkVersion, NewerVersionError } from '../../../shared/binary.js';
import { FatalError, programTooOld } from '../../../shared/fatal.js';
import { IDENTITY_FILE } from '../../../shared/volume.js';
import type { CondemnedAs, Identity, MembershipState } from '../node-storage.js';
import type { DurableFiles } from './durable-file.js';
import { damageError, otherDirectoryAdvice, rejoinAdvice, type DirectoryOwner } from './rejoin-advice.js';

export { IDENTITY_FILE };
/** Has no feature level. Programs that know only this format must not open a directory that has one, and refuse it by its format. */
const FORMAT_WITHOUT_LEVEL = 1;
const FORMAT = 2;

export interface IdentityRecord extends Identity {
  readonly state: 'creating' | 'ready';
  readonly initialized: boolean;
  readonly knownDirectories: ReadonlyMap<MemberId, string>;
  readonly restoredFrom: string | undefined;
  readonly firstStartLevel?: number | undefined;
  /** Why this directory must never be used again. Undefined: it may be used. */
  readonly condemned: { readonly what: string; readonly as: CondemnedAs } | undefined;
  /** Never lower than the level in the catalog. Undefined: the members have not agreed on one yet. */
  readonly featureLevel: FeatureLevel | undefined;
}

/** The JSON in the file. Names are part of the format. */
export interface StoredIdentity {
  readonly format: number;
  readonly state: 'creating' | 'ready';
  readonly cluster_id: string;
  readonly member_id: number;
  readonly directory_id: string;
  readonly initialized: boolean;
  readonly known_directories: readonly (readonly [member: number, directoryId: string])[];
  /** This field is absent if the directory began empty. */
  readonly restored_from?: string;
  /** Programs that do not know this field ignore it, and drop it when they write the file. That only restores the rollback window. */
  readonly first_start_level?: number;
  /** This field is absent unless the directory is condemned. */
  readonly condemned?: string;
  /** If this field is absent, it means CATALOG_DIVERGED, which was the only value in earlier versions. */
  readonly condemned_as?: CondemnedAs;
  /** Both fields are absent in the format without a level. */
  readonly feature_level?: number;
  readonly program_version?: string;
}

export async function writeIdentity(files: DurableFiles, record: IdentityRecord): Promise<void> {
  const { featureLevel } = record;
  const stored: StoredIdentity = {
    format: featureLevel === undefined ? FORMAT_WITHOUT_LEVEL : FORMAT,
    state: record.state,
    cluster_id: record.clusterId,
    member_id: record.memberId,
    directory_id: record.directoryId,
    initialized: record.initialized,
    known_directories: [...record.knownDirectories].sort(([a], [b]) => a - b),
    ...(record.restoredFrom === undefined ? {} : { restored_from: record.restoredFrom }),
    ...(record.firstStartLevel === undefined ? {} : { first_start_level: record.firstStartLevel }),
    ...(record.condemned === undefined
      ? {}
      : { condemned: record.condemned.what, condemned_as: record.condemned.as }),
    ...(featureLevel === undefined
      ? {}
      : { feature_level: featureLevel.level, program_version: featureLevel.programVersion }),
  };
  const json = JSON.stringify(stored);
  await files.replace(IDENTITY_FILE, new TextEncoder().encode(`${json}\ncrc32c ${checksum(json)}\n`));
}

/**
 * Undefined: there is no file. Throws FatalError STORAGE_DAMAGED, or PROGRAM_TOO_OLD if this program must not open the
 * directory.
 */
export async function readIdentity(
  files: DurableFiles,
  owner: DirectoryOwner,
): Promise<IdentityRecord | undefined> {
  const bytes = await files.read(IDENTITY_FILE);
  if (bytes === undefined) return undefined;
  const stored = parseIdentity(bytes);
  if (stored === undefined)
    throw damageError(owner, { file: IDENTITY_FILE, what: 'its checksum does not match' });
  const { feature_level: level, program_version: programVersion = '' } = stored;
  const featureLevel = level === undefined ? undefined : { level, programVersion };
  try {
    // Newer formats have the level too, if possible: then the message names the version to use.
    if (featureLevel !== undefined) assertKnownLevel(featureLevel);
    checkVersion(stored.format, FORMAT, 'the data directory');
  } catch (error) {
    if (!(error instanceof NewerVersionError)) throw error;
    throw programTooOld(`${owner.directory}: ${error.message}`, error);
  }
  return {
    state: stored.state,
    clusterId: stored.cluster_id,
    memberId: stored.member_id,
    directoryId: stored.directory_id,
    initialized: stored.initialized,
    knownDirectories: new Map(stored.known_directories),
    restoredFrom: stored.restored_from,
    firstStartLevel: stored.first_start_level,
    condemned:
      stored.condemned === undefined
        ? undefined
        : { what: stored.condemned, as: stored.condemned_as ?? 'CATALOG_DIVERGED' },
    featureLevel,
  };
}

/** Undefined: the file is missing or damaged. */
export async function directoryIdIn(files: DurableFiles): Promise<string | undefined> {
  const bytes = await files.read(IDENTITY_FILE);
  return bytes && parseIdentity(bytes)?.directory_id;
}

/** Undefined: the checksum does not match. */
export function parseIdentity(bytes: Uint8Array): StoredIdentity | undefined {
  const text = Buffer.from(bytes).toString('latin1');
  const lineEnd = text.indexOf('\n');
  const json = Buffer.from(bytes.subarray(0, Math.max(lineEnd, 0))).toString('utf8');
  if (lineEnd < 0 || text.slice(lineEnd) !== `\ncrc32c ${checksum(json)}\n`) return undefined;
  return JSON.parse(json) as StoredIdentity;
}

function checksum(json: string): string {
  return crc32c(json).toString(16).padStart(8, '0');
}

/** A node on a condemned directory never serves, votes or purges again, however often it is started. */
export function checkNotCondemned({ condemned }: IdentityRecord, owner: DirectoryOwner): void {
  if (condemned !== undefined) throw CONDEMNED_ERRORS[condemned.as](condemned.what, owner);
}

export function condemnedError(what: string, owner: DirectoryOwner): FatalError {
  return new FatalError(
    'CATALOG_DIVERGED',
    `${owner.directory}: ${what}\nFirst make a copy of ${owner.directory} and keep it: if disks of other members were restored from ` +
      `older copies, this directory has the data that they lost (docs/operating/troubleshooting.md, "A restored disk").\n${rejoinAdvice(owner)}`,
  );
}

/** The opposite of advice to rejoin: this directory has data that no other member has. */
export function lostEntriesError(what: string, owner: DirectoryOwner): FatalError {
  return new FatalError(
    'COMMITTED_ENTRIES_LOST',
    [
      `${owner.directory}: ${what}.`,
      'The disk of at least one other member was restored from an older copy, or has lost writes. Keep this directory: it has acknowledged',
      'entries that the others have lost. Make a copy of it now, delete nothing, and start no node on it.',
      'For the next steps see docs/operating/troubleshooting.md, "A restored disk".',
    ].join('\n'),
  );
}

/** The node must not vote or acknowledge entries again, because that could contradict its earlier promises. */
export function setBackError(what: string, owner: DirectoryOwner): FatalError {
  return new FatalError(
    'DISK_SET_BACK',
    [
      `${owner.directory}: ${what}.`,
      'This directory lacks writes that the member had confirmed. It may be an older copy, such as a snapshot, or the disk may have lost them.',
      otherDirectoryAdvice(owner),
      rejoinAdvice(owner),
    ].join('\n'),
  );
}

function incompleteRestoreError(what: string, { directory }: DirectoryOwner): FatalError {
  return new FatalError(
    'STORAGE_DAMAGED',
    `${directory}: ${what}. If it is still running, wait for it. Otherwise empty the directory, and run 'sexton restore' again`,
  );
}

const CONDEMNED_ERRORS: Readonly<Record<CondemnedAs, (what: string, owner: DirectoryOwner) => FatalError>> = {
  CATALOG_DIVERGED: condemnedError,
  COMMITTED_ENTRIES_LOST: lostEntriesError,
  DISK_SET_BACK: setBackError,
  RESTORE_INCOMPLETE: incompleteRestoreError,
};

/** A directory that has neither been restored nor finished its first start has never voted or acknowledged an entry. */
export function isUsed({ initialized, restoredFrom }: IdentityRecord): boolean {
  return initialized || restoredFrom !== undefined;
}

/** The file keeps the old member until the directory is initialised. Until then, that member can still start on it. */
export function reassignedIfUnused(record: IdentityRecord, memberId: MemberId): IdentityRecord {
  if (isUsed(record)) return record;
  return { ...record, memberId, knownDirectories: new Map([[memberId, record.directoryId]]) };
}

/** Throws FatalError WRONG_DATA_DIRECTORY unless the directory belongs to the configured member. */
export function checkOwnership(
  record: Identity & MembershipState,
  configured: { readonly directory: string; readonly clusterId: string; readonly memberId: MemberId },
): void {
  if (record.clusterId === configured.clusterId && record.memberId === configured.memberId) return;
  throw new FatalError(
    'WRONG_DATA_DIRECTORY',
    `${configured.directory} belongs to member ${record.memberId} of cluster "${record.clusterId}", but this node is ` +
      `configured as member ${configured.memberId} of cluster "${configured.clusterId}"; ` +
      ownershipAdvice(record, configured.clusterId),
  );
}

function ownershipAdvice(
  { clusterId, memberId, restoredFrom, initialized }: Identity & MembershipState,
  configuredId: string,
): string {
  if (clusterId === configuredId) {
    return (
      `check --data-dir and its mount. If they are right, set the id to ${memberId} with --member-id or SEXTON_MEMBER_ID, but not in a pod, ` +
      `where this is probably another pod's volume or a copy of it. Only if member ${memberId} was removed and this node replaces it, ` +
      "move this directory's files away, or delete the pod's claim"
    );
  }
  if (restoredFrom !== undefined && !initialized)
    return `it was restored from a backup: set --cluster-id (SEXTON_CLUSTER_ID) to "${clusterId}"`;
  return (
    'correct --cluster-id (SEXTON_CLUSTER_ID), or --data-dir and its mount. ' +
    "If you are restoring a backup, move this directory's files away and run 'sexton restore' on this machine too"
  );
}
