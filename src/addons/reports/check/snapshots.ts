/** The snapshots of one stream: all their entries by day, and the retention policy. */
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import type { Listed, Lister } from '../../../service/audit/lister.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { Day, NamedPath, Snapshot, SnapshotEntry } from '../../../service/bucket-layout/live-format.js';
import { forEachParallel } from '../../../shared/parallel.js';
import { readMetadata, type CheckContext } from './metadata-reader.js';

const READS_AT_ONCE = 4;

export interface SnapshotFile extends Listed {
  readonly hasPolicy: boolean;
  readonly nodeId: string | undefined;
}

export interface Entry extends SnapshotEntry {
  readonly snapshot: SnapshotFile;
}

export class Snapshots {
  /** The file that has the policy, or would have it. */
  policy: { readonly file: Listed; readonly retention: Snapshot['retention'] } | undefined;
  oldestDay: Day | undefined;
  /** False: one of the files cannot be used, so nothing can be said about any manifest. */
  isWhole = false;
  /** A snapshot has entries, whose rows cannot be queried without a schema. */
  needsSchema = false;
  /** No snapshot expects earlier events. -Infinity: events may have any time. */
  eventsFromMs = Infinity;
  /** The different times of creation, in the order of the files, but with that of the policy's file first. Empty unless all files were read. */
  createdMs: readonly number[] = [];
  readonly nodeIds = new Set<string | undefined>();
  #isOwnBase: (base: string) => boolean = () => false;
  readonly #byDay = new Map<Day, Entry[]>();
  readonly #times = new Map<string, number>();

  /** Throws ListingFailed. */
  static async read(context: CheckContext, files: readonly SnapshotFile[]): Promise<Snapshots> {
    const { limits, report } = context;
    const snapshots = new Snapshots();
    let entries = 0;
    let usable = 0;
    const createdMs = new Map<SnapshotFile, number | undefined>();
    await forEachParallel<SnapshotFile>([files], READS_AT_ONCE, async (file) => {
      const read = await readSnapshot(context, file);
      if (typeof read === 'string') return;
      createdMs.set(file, read.createdMs);
      if (file.hasPolicy) snapshots.policy = { file, retention: read.retention };
      entries += read.entries.length;
      if (entries > limits.entriesMax) return;
      snapshots.#add(file, read);
      usable++;
    });
    if (entries > limits.entriesMax)
      report.overLimit(context.prefix, `the snapshots have more than ${limits.entriesMax} entries`);
    snapshots.isWhole = usable === files.length;
    const policyFirst = files.toSorted((a, b) => Number(b.hasPolicy) - Number(a.hasPolicy));
    if (createdMs.size === files.length)
      snapshots.createdMs = [...new Set(policyFirst.flatMap((file) => createdMs.get(file) ?? []))];
    const bases = [...snapshots.#byDay.values()].flat().map(({ base }) => base);
    snapshots.#isOwnBase = await baseTest(context.lister, context.prefix, bases);
    return snapshots;
  }

  /** Whether a path in a snapshot or a manifest leads into the stream. */
  isInside({ base }: NamedPath): boolean {
    return this.#isOwnBase(base);
  }

  /** For each snapshot whose paths begin with another directory than this one, the first such directory. */
  otherDirectories(
    directory: string,
    { format, prefix }: Pick<CheckContext, 'format' | 'prefix'>,
  ): Map<SnapshotFile, string> {
    const own = format.baseOf(prefix);
    const here = format.baseOf(posix.join(directory, prefix));
    const others = new Map<SnapshotFile, string>();
    for (const entry of [...this.#byDay.values()].flat()) {
      const base = posix.join('/', entry.base);
      if (entry.base !== own && base !== here && this.isInside(entry) && !others.has(entry.snapshot))
        others.set(entry.snapshot, unescape(base.slice(0, -own.length - 1)));
    }
    return others;
  }

  get days(): Iterable<Day> {
    return this.#byDay.keys();
  }

  get retentionDays(): number | undefined {
    return daysOf(this.policy);
  }

  entriesOf(day: Day): readonly Entry[] {
    return this.#byDay.get(day) ?? [];
  }

  /** The number of entries that name a manifest. */
  timesEntered(manifestId: string): number {
    return this.#times.get(manifestId) ?? 0;
  }

  #add(file: SnapshotFile, { entries, needsSchema, eventsFromMs = -Infinity }: Snapshot): void {
    this.eventsFromMs = Math.min(this.eventsFromMs, eventsFromMs);
    this.needsSchema ||= needsSchema === true && entries.length > 0;
    this.nodeIds.add(file.nodeId);
    for (const entry of entries) {
      this.#byDay.getOrInsert(entry.day, []).push({ ...entry, snapshot: file });
      this.#times.set(entry.id, this.timesEntered(entry.id) + 1);
      if (this.oldestDay === undefined || entry.day < this.oldestDay) this.oldestDay = entry.day;
    }
  }
}

/** For a file that was listed. `unusable`: the check is incomplete. */
export async function readSnapshot(context: CheckContext, file: Listed): Promise<Snapshot | 'unusable'> {
  const read = await readMetadata(context, file, 'snapshot');
  if (read !== 'absent') return read;
  context.report.incomplete.add(`${JSON.stringify(file.key)} was deleted during the check`);
  return 'unusable';
}

export function daysOf(read: Pick<Snapshot, 'retention'> | undefined): number | undefined {
  return typeof read?.retention === 'object' ? read.retention.days : undefined;
}

/**
 * Reads the snapshots again, and returns the entries that are still there with the same statistics. An entry that retention
 * has removed and a late upload has added again has other statistics.
 */
export async function unchangedEntries(context: CheckContext, entries: readonly Entry[]): Promise<Entry[]> {
  const stampOf = ({ id, events, storedBytes }: SnapshotEntry): string => `${events} ${storedBytes} ${id}`;
  const unchanged: Entry[] = [];
  for (const file of new Set(entries.map(({ snapshot }) => snapshot))) {
    const read = await readSnapshot(context, file);
    const stamps = new Set(typeof read === 'string' ? [] : read.entries.map(stampOf));
    for (const entry of entries)
      if (entry.snapshot === file && stamps.has(stampOf(entry))) unchanged.push(entry);
  }
  return unchanged;
}

/**
 * Returns a test for whether a path with this beginning leads to the stream. On a local disk, a path begins with the directory
 * of the store as the writer sees it, which Sexton cannot know. `entryBases`: those of all entries. Throws ListingFailed.
 */
async function baseTest(
  lister: Lister,
  prefix: string,
  entryBases: readonly string[],
): Promise<(base: string) => boolean> {
  const { deployment, liveFormat } = WRITER_LAYOUT;
  const own = liveFormat.baseOf(prefix);
  const isOnDisk =
    entryBases.some((base) => base !== own) && liveFormat.mayBeOnDisk(await lister.get(deployment.key));
  return (base) => base === own || (isOnDisk && base.endsWith(`/${own}`));
}
