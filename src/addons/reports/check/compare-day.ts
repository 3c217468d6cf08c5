/** Compares the listing of one day with the manifests that name its files. It makes no request. */
import { madeMs } from '../../../service/audit/contents.js';
import type { Listed } from '../../../service/audit/lister.js';
import type { KeyPart } from '../../../service/bucket-layout/bucket-layout.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { Day, ManifestFile, NamedPath } from '../../../service/bucket-layout/live-format.js';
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
  /** An upload after this time may be part of a batch that its node is still recording. */
  readonly inFlightMs: number;
  /** The ingest nodes that have a snapshot. No other ingest node can record an upload. */
  readonly nodeIds: ReadonlySet<string | undefined>;
  readonly isBeforeEntries: boolean;
  /** Retention may be deleting the day. */
  readonly mayBeExpired: (day: Day) => boolean;
}

/** The last three are not judged: the file may be on its way in or out. `inFlight`: an old file has just been uploaded. */
export type FileResult = Fault | 'right' | 'young' | 'inFlight' | 'expired';

/** One result for each file that is listed or named. */
export function* compareDay(facts: DayFacts): Generator<FileResult> {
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

function isStuck({ nodeIds }: DayFacts, part: KeyPart): part is KeyPart & { readonly nodeId: string } {
  return part.kind === 'data' && part.nodeId !== undefined && !nodeIds.has(part.nodeId);
}

/** A stuck node uploads the same files every few minutes. The age of a file therefore comes from its name, if that has a time. */
function excuseByAge(facts: DayFacts, { lastModifiedMs }: Listed, part: KeyPart): FileResult | undefined {
  if (madeMs(part, lastModifiedMs) >= facts.settledMs) return 'young';
  return !isStuck(facts, part) && lastModifiedMs >= facts.inFlightMs ? 'inFlight' : undefined;
}

function judgeHidden(facts: DayFacts, object: Listed, reference: Reference | undefined): FileResult {
  const { day, manifests } = facts.listing;
  const { key, sizeBytes } = object;
  const part = WRITER_LAYOUT.keys.partOf(key.slice(facts.prefix.length));
  const excuse = excuseByAge(facts, object, part);
  if (excuse !== undefined) return excuse;
  if (!isStuck(facts, part) && facts.mayBeExpired(day)) return 'expired';
  if (reference !== undefined) {
    const file = { key, sizeBytes, rows: reference.rows, note: `listed in ${reference.manifest.object.key}` };
    return { kind: 'MANIFEST_IN_NO_SNAPSHOT', day, file };
  }
  // Only versions that write manifests have a ULID in their names.
  const hasUlid = part.kind === 'data' && part.certain;
  const isOldFormat = !hasUlid && facts.isBeforeEntries && manifests.size === 0;
  const kind = isOldFormat ? 'DAY_WITHOUT_MANIFESTS' : 'FILE_IN_NO_MANIFEST';
  const note = isStuck(facts, part) && { note: `its ingest node ${part.nodeId} has no snapshot` };
  return { kind, day, file: { key, sizeBytes, ...note } };
}

function judgeVisible(facts: DayFacts, object: Listed, references: readonly Reference[]): FileResult {
  const { day } = facts.listing;
  const { key, sizeBytes } = object;
  const other = references.find((reference) => reference.sizeBytes !== sizeBytes);
  if (other === undefined && references.length === 1) return 'right';
  const excuse = excuseByAge(facts, object, WRITER_LAYOUT.keys.partOf(key.slice(facts.prefix.length)));
  if (excuse !== undefined) return excuse;
  const rows = references[0]?.rows ?? 0;
  if (other !== undefined) {
    const note = `the manifest says ${other.sizeBytes} bytes`;
    return { kind: 'WRONG_SIZE', day, file: { key, sizeBytes, rows, note } };
  }
  const file = { key, sizeBytes, rows, note: `listed ${references.length} times` };
  return { kind: 'DUPLICATE_FILE', day, file, surplusRows: rows * (references.length - 1) };
}

function judgeMissing(facts: DayFacts, { day, id, sizeBytes, rows, manifest }: Reference): FileResult {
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
