/** During a recovery: finds the holds, undeletes, pauses and changes of the policy that were answered, and that the catalog lacks. */
import { readClusterUid } from '../catalog/cluster/identity.js';
import { recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import { KEY_SPACE } from '../catalog/keys.js';
import { readMeta } from '../catalog/queries.js';
import { decodeMeta, EMPTY_META } from '../catalog/record-codec.js';
import type { CatalogReader, Pause, StreamRecord } from '../catalog/types.js';
import { DecodeError } from '../../shared/binary.js';
import { errorText } from '../../shared/error-text.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { isScheduledBackup, savedAtMs, witnessOf } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';
import type { BackupDoubt, Compared } from './better-backup.js';
import { isLacking, protectionsInBackup, setTimesMs, targetOf } from './lost-protection.js';
import { decodeProtections, keyOf, type Protection } from './protections.js';
import { readBackup } from './read-backup.js';

const SEARCH_MS_MAX = 120_000;
/** A full record with the longest texts is smaller. */
const FILE_BYTES_MAX = 64 * 2 ** 20;

export interface MissingProtection {
  readonly protection: Protection;
  /** The stream of the catalog that should have it. Undefined: the catalog lacks that stream, or the protection is for the cluster. */
  readonly target: StreamRecord | undefined;
  /** The pause of all purges that the catalog has. */
  readonly clusterPause: Pause | undefined;
}

export interface Missing {
  /** Oldest first. */
  readonly protections: readonly MissingProtection[];
  /** What could not be read. */
  readonly doubts: readonly BackupDoubt[];
}

interface Search {
  readonly place: BackupPlace;
  readonly catalog: CatalogReader;
  readonly signal: AbortSignal;
  readonly doubts: BackupDoubt[];
}

/** `doubt`: names the backups that have changes which the catalog lacks. */
export async function findMissingProtections(
  place: BackupPlace,
  { catalog, clock }: Pick<Compared, 'catalog' | 'clock'>,
  doubt: BackupDoubt | undefined,
  signal: AbortSignal,
): Promise<Missing> {
  const doubts: BackupDoubt[] = [];
  const error = () => new Error(`it took longer than ${SEARCH_MS_MAX / 1_000} s`);
  try {
    const found = await withTimeLimit({ clock, limitMs: SEARCH_MS_MAX, error, signal }, async (limited) => {
      const search = { place, catalog, signal: limited, doubts };
      const lists = [];
      for (const { name } of doubt === undefined ? [] : [doubt, ...(doubt.further ?? [])])
        if (name !== undefined) lists.push(await inBackup(search, name));
      return [...lists, await inGenerationFiles(search)].flat();
    });
    return { protections: missingAmong(found, catalog), doubts };
  } catch (cause) {
    if (isUnrecoverable(cause)) throw cause;
    const message = `it is unknown whether ${place.description} names lost holds or undeletes: ${errorText(cause)}`;
    return { protections: [], doubts: [{ name: undefined, message }] };
  }
}

function missingAmong(found: readonly Protection[], catalog: CatalogReader): readonly MissingProtection[] {
  const orderOf = (each: Protection): number =>
    each.kind === 'undelete' && each.isTimeUnknown ? 0 : each.timeMs;
  const isOwnPolicy = (each: Protection): boolean =>
    each.kind === 'policy' && setTimesMs(each.rules, catalog).includes(each.timeMs);
  // By key: the latest one, and the latest lost policy of a later recovery. The second must not hide the first.
  const latest = new Map<string, readonly [outside?: Protection | undefined, inside?: Protection]>();
  for (const each of withoutEndedInRecovery(found).toSorted((a, b) => orderOf(a) - orderOf(b))) {
    const key = keyOf(each);
    if ('isInRecovery' in each) {
      if (!isOwnPolicy(each)) latest.set(key, [latest.get(key)?.[0], each]);
    } else if (each.kind !== 'undelete' || isLacking(each, catalog)) latest.set(key, [each]);
  }
  const clusterPause = readMeta(catalog).pause;
  return [...latest.values()]
    .flatMap((both) => both.find((each) => each !== undefined && isLacking(each, catalog)) ?? [])
    .map((protection) => ({ protection, target: targetOf(protection, catalog), clusterPause }));
}

/** Such an end cancels only the hold or the pause that it has ended, and no lost one with the same reason. */
function withoutEndedInRecovery(found: readonly Protection[]): readonly Protection[] {
  const idOf = (each: Protection): string => `${keyOf(each)} ${each.timeMs}`;
  const ended = new Set(found.filter((each) => 'isEnded' in each && each.isInRecovery).map(idOf));
  return found.filter((each) => !ended.has(idOf(each)));
}

/** The policy, and what else the catalog lacks, because a backup may have very many. A damaged backup is a blocker of its own. */
async function inBackup({ place, catalog, signal }: Search, name: string): Promise<readonly Protection[]> {
  const found: Protection[] = [];
  // It is the first record.
  let meta = EMPTY_META;
  await readBackup(place, name, signal, (record) => {
    const [key, value] = record;
    if (key[0] === KEY_SPACE.META) meta = decodeMeta(value);
    // The policy counts even if the catalog has it, because it replaces the earlier ones in the generation files.
    for (const each of protectionsInBackup(record, meta, catalog))
      if (each.kind === 'policy' || isLacking(each, catalog)) found.push(each);
  });
  return found;
}

async function inGenerationFiles(search: Search): Promise<readonly Protection[]> {
  const { place, catalog } = search;
  const names = await place.list();
  const files = names.flatMap((name) => witnessOf(name) ?? []).filter(({ hasProtections }) => hasProtections);
  const found: (readonly Protection[])[] = [];
  let settledMs: number | undefined;
  for (const { name, uid } of files.sort((a, b) => a.generation - b.generation)) {
    const protections = await inGenerationFile(search, name);
    if (protections.length === 0) continue;
    // Nobody removes the files of a replaced cluster.
    const sinceMs = uid === readClusterUid(catalog) ? 0 : (settledMs ??= await lastHealthyMs(search, names));
    found.push(protections.filter(({ timeMs }) => timeMs >= sinceMs));
  }
  return found.flat();
}

async function inGenerationFile(
  { place, catalog, signal, doubts }: Search,
  name: string,
): Promise<readonly Protection[]> {
  try {
    const parts: Buffer[] = [];
    let sizeBytes = 0;
    for await (const part of place.read(name)) {
      signal.throwIfAborted();
      if ((sizeBytes += part.length) > FILE_BYTES_MAX) throw new DecodeError('it is too large');
      parts.push(part);
    }
    const own = readMeta(catalog).bucketId;
    const { bucketId = own, protections } = decodeProtections(Buffer.concat(parts));
    return bucketId === own ? protections : [];
  } catch (error) {
    if (signal.aborted || isUnrecoverable(error)) throw error;
    // The leader removes a file of this recovery when it has saved the next one.
    if (error instanceof DecodeError || (await place.list()).includes(name))
      doubts.push({
        name,
        message: `this file may name lost holds or undeletes, and cannot be read: ${errorText(error)}`,
      });
    return [];
  }
}

/** The last change of this bucket's latest backup outside a recovery. It has everything before that, and is a blocker if it is newer. */
async function lastHealthyMs({ place, catalog, signal }: Search, names: readonly string[]): Promise<number> {
  const latestFirst = names
    .filter(isScheduledBackup)
    .sort((a, b) => (savedAtMs(b) ?? 0) - (savedAtMs(a) ?? 0));
  for (const name of latestFirst) {
    // Without this backup, an earlier one settles less.
    const backup = await readBackup(place, name, signal).catch((error: unknown) => {
      if (signal.aborted || isUnrecoverable(error)) throw error;
      return undefined;
    });
    const meta = backup && readMeta(backup);
    if (
      meta !== undefined &&
      meta.bucketId === readMeta(catalog).bucketId &&
      recoveryPhaseOf(meta) === 'none'
    )
      return meta.committedTimeMs;
  }
  return 0;
}
