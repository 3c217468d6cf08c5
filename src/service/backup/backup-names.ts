/** The names of scheduled backups. */

/** `20261221T041500Z` */
const TIME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
const ISO_TIME = '$1-$2-$3T$4:$5:$6Z';
export const SUFFIX = '.backup';
export const RECENT_SUFFIX = '.recent.backup';
/** `NAME.keep` marks the backup `NAME` for all later leaders: it is never removed. */
export const KEEP_SUFFIX = '.keep';

/** `CLUSTER-20261221T041500Z.backup`, in UTC. */
export function backupName(clusterId: string, atMs: number, suffix = SUFFIX): string {
  const time = new Date(atMs).toISOString().replace(/\.\d+/, '').replaceAll(/[-:]/g, '');
  return `${clusterId}-${time}${suffix}`;
}

/** The scheduled backups under this cluster's name, oldest first. Everything else in the backup location is left alone. */
export function backupsOf(
  clusterId: string,
  names: readonly string[],
  suffix = SUFFIX,
): readonly { readonly name: string; readonly atMs: number }[] {
  const start = `${clusterId}-`;
  return names
    .flatMap((name) => {
      if (!name.startsWith(start) || !name.endsWith(suffix)) return [];
      const time = TIME.exec(name.slice(start.length, -suffix.length));
      const atMs = time === null ? NaN : Date.parse(time[0].replace(TIME, ISO_TIME));
      return Number.isNaN(atMs) ? [] : [{ name, atMs }];
    })
    .sort((a, b) => a.atMs - b.atMs);
}

/** The names of both kinds: the regular backups, and those of recent changes. */
export function scheduledBackupsOf(clusterId: string, names: readonly string[]): readonly string[] {
  return [SUFFIX, RECENT_SUFFIX].flatMap((suffix) =>
    backupsOf(clusterId, names, suffix).map(({ name }) => name),
  );
}

/** How the names of a cluster's files begin: first the generation files, then the backups and their marks. */
export function namePrefixesOf(clusterId: string): readonly string[] {
  return [`.${clusterId}-`, `${clusterId}-`];
}

/** The cluster in the name of a scheduled backup, its mark or its generation file. Undefined for other names. */
export function clusterOf(name: string): string | undefined {
  const backup = name.endsWith(KEEP_SUFFIX) ? name.slice(0, -KEEP_SUFFIX.length) : name;
  return isScheduledBackup(backup) ? backup.slice(0, backup.lastIndexOf('-')) : witnessOf(name)?.clusterId;
}

/** Of any cluster. */
export function isScheduledBackup(name: string): boolean {
  return savedAtMs(name) !== undefined;
}

/** The time in the name of any cluster's scheduled backup. Undefined for other names. */
export function savedAtMs(name: string): number | undefined {
  const clusterId = name.slice(0, name.lastIndexOf('-'));
  return [SUFFIX, RECENT_SUFFIX].flatMap((suffix) => backupsOf(clusterId, [name], suffix))[0]?.atMs;
}

/** A generation file. Its name says how far the catalog was (`witnesses.ts`). */
export interface Witness {
  readonly name: string;
  readonly clusterId: string;
  /** Only for people. */
  readonly time: string;
  readonly uid: string;
  readonly generation: number;
  /** False: the file is empty. */
  readonly hasProtections: boolean;
  /** Up to 2.0.0, each file has followed a backup. */
  readonly follows: { readonly backup: string; readonly revision: number } | undefined;
}

const WITNESS =
  /^\.((.+)-(\d{8}T\d{6}Z)(?:\.recent)?(?:\.backup)?)\.([0-9a-f]{32})\.(\d{1,15})(?:\.(\d{1,16})|(\.protections))?\.witness$/;

/** The leading dot keeps it from scripts that take the last name for the latest backup. */
export function witnessName(
  { clusterId, uid, generation, hasProtections }: Omit<Witness, 'name' | 'time' | 'follows'>,
  atMs: number,
): string {
  return `.${backupName(clusterId, atMs, '')}.${uid}.${generation}${hasProtections ? '.protections' : ''}.witness`;
}

/** Of any cluster. Undefined for other names. */
export function witnessOf(name: string): Witness | undefined {
  const match = WITNESS.exec(name);
  if (match === null) return undefined;
  const [, backup = '', clusterId = '', time = '', uid = '', generation, revision, protections] = match;
  return {
    name,
    clusterId,
    time: time.replace(TIME, ISO_TIME),
    uid,
    generation: Number(generation),
    hasProtections: protections !== undefined,
    follows: revision === undefined ? undefined : { backup, revision: Number(revision) },
  };
}

/** The generation files under this cluster's name, the latest last. */
export function witnessesOf(clusterId: string, names: readonly string[]): readonly Witness[] {
  return names
    .flatMap((name) => witnessOf(name) ?? [])
    .filter((witness) => witness.clusterId === clusterId)
    .sort((a, b) => a.generation - b.generation);
}
