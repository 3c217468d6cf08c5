/** Compares the listing of one day with the manifests that name its files. It makes no request. */
import type { Listed } from '../audit/lister.js';
import type { Day, ManifestFile, NamedPath } from '../bucket-layout/live-format.js';
import type { DayListing } from './day-listing.js';
import type { Fault } from './report.js';

export interface Manifest {
  readonly day: Day;
  readonly object: Listed;
  /** The number of entries that name it. */
  readonly timesEntered: number;
}

/** A line of a manifest. */
export interface Reference extends ManifestFile {
  readonly manifest: Manifest;
  /** False: the file is in another folder, and the manifest has a finding for that. */
  readonly isInside: boolean;
}

export interface DayFacts {
  readonly prefix: string;
  readonly listing: DayListing;
  /** To the files of this day, by their ids. */
  readonly references: ReadonlyMap<string, readonly Reference[]>;
  readonly settledMs: number;
  readonly isBeforeEntries: boolean;
  /** Retention may be deleting the day. */
  readonly mayBeExpired: (day: Day) => boolean;
}

/** `young` and `expired`: the file may be on its way in or out, and is not judged. */
export type Verdict = Fault | 'right' | 'young' | 'expired';

/** One verdict for each file that is listed or named. */
export function* compareDay(facts: DayFacts): Generator<Verdict> {
  const { listing, references } = facts;
  for (const [id, object] of listing.data) {
    const all = references.get(id) ?? [];
    const entered = all.filter(isEntered);
    yield entered.length === 0 ? judgeHidden(facts, object, all[0]) : judgeVisible(facts, object, entered);
  }
  for (const [id, all] of references) {
    const reference = all.find((one) => isEntered(one) && one.isInside);
    if (reference !== undefined && !listing.data.has(id)) yield judgeMissing(facts, reference);
  }
}

function isEntered({ manifest }: Reference): boolean {
  return manifest.timesEntered > 0;
}

function judgeHidden(facts: DayFacts, object: Listed, reference: Reference | undefined): Verdict {
  const { day, manifests } = facts.listing;
  const { key, sizeBytes } = object;
  if (object.lastModifiedMs >= facts.settledMs) return 'young';
  if (facts.mayBeExpired(day)) return 'expired';
  if (reference !== undefined) {
    const file = { key, sizeBytes, rows: reference.rows, note: `listed in ${reference.manifest.object.key}` };
    return { kind: 'MANIFEST_IN_NO_SNAPSHOT', day, file };
  }
  const isOldFormat = facts.isBeforeEntries && manifests.size === 0;
  return {
    kind: isOldFormat ? 'DAY_WITHOUT_MANIFESTS' : 'FILE_IN_NO_MANIFEST',
    day,
    file: { key, sizeBytes },
  };
}

function judgeVisible(facts: DayFacts, object: Listed, references: readonly Reference[]): Verdict {
  const { day } = facts.listing;
  const { key, sizeBytes } = object;
  const other = references.find((reference) => reference.sizeBytes !== sizeBytes);
  if (other === undefined && references.length === 1) return 'right';
  if (object.lastModifiedMs >= facts.settledMs) return 'young';
  const rows = references[0]?.rows ?? 0;
  if (other !== undefined) {
    const note = `the manifest says ${other.sizeBytes} bytes`;
    return { kind: 'WRONG_SIZE', day, file: { key, sizeBytes, rows, note } };
  }
  const file = { key, sizeBytes, rows, note: `listed ${references.length} times` };
  return { kind: 'DUPLICATE_FILE', day, file, surplusRows: rows * (references.length - 1) };
}

function judgeMissing(facts: DayFacts, { day, id, sizeBytes, rows, manifest }: Reference): Verdict {
  if (facts.mayBeExpired(manifest.day)) return 'expired';
  const file = { key: facts.prefix + id, sizeBytes, rows, note: `listed in ${manifest.object.key}` };
  return { kind: 'MISSING_FILE', day, file };
}

/** `file`: the snapshot or the manifest that has the path. */
export function leadsOutside(day: Day, { key, sizeBytes }: Listed, { base, id }: NamedPath): Fault {
  return { kind: 'PATH_OUTSIDE_STREAM', day, file: { key, sizeBytes, note: `names ${base}${id}` } };
}

/** Undefined: the manifest is entered at most once. */
export function repeatedEntry(manifest: Manifest, files: readonly ManifestFile[]): Fault | undefined {
  const { day, object, timesEntered } = manifest;
  if (timesEntered < 2) return undefined;
  const rows = files.reduce((sum, file) => sum + file.rows, 0);
  const file = { key: object.key, sizeBytes: object.sizeBytes, rows, note: `entered ${timesEntered} times` };
  return { kind: 'DUPLICATE_ENTRY', day, file, surplusRows: rows * (timesEntered - 1) };
}
