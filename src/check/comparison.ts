/**
 * Compares the snapshots and manifests of one stream with its listing while that streams by. The snapshots come first. After
 * them, only one day is in memory at a time.
 */
import type { Listed } from '../audit/lister.js';
import type { Day } from '../bucket-layout/live-format.js';
import { DayListing } from './day-listing.js';
import { Days } from './days.js';
import type { CheckMemo } from './findings.js';
import type { CheckContext } from './metadata-reader.js';
import type { CheckDeps } from './options.js';
import { judgeAge, judgePolicy } from './retention.js';
import { Snapshots, unchangedEntries, type Entry, type SnapshotFile } from './snapshots.js';

export interface ComparisonOptions extends Pick<CheckDeps, 'onHiddenFiles'> {
  readonly previous: CheckMemo | undefined;
  readonly isHeld: boolean;
  /** Reads no manifest, and looks only at the entries and at retention. */
  readonly entriesOnly?: boolean;
}

export class Comparison {
  /** Undefined if they are not read yet, do not exist, or include an unusable one. */
  snapshots: Snapshots | undefined;
  policy: CheckMemo['retention'];
  dangling: readonly Entry[] = [];
  isRetentionBlocked = false;
  readonly #context: CheckContext;
  readonly #options: ComparisonOptions;
  readonly #snapshotFiles: SnapshotFile[] = [];
  readonly #listedDays = new Set<Day>();
  /** Entries whose manifest was not in the listing, by day. */
  readonly #unmatched = new Map<Day, readonly Entry[]>();
  #days: Days | undefined;
  #listing: DayListing | undefined;
  #hasBegun = false;
  #isAbandoned = false;
  #isFinished = false;

  constructor(context: CheckContext, options: ComparisonOptions) {
    this.#context = context;
    this.#options = options;
    this.policy = options.previous?.retention;
  }

  get hasSnapshots(): boolean {
    return this.#snapshotFiles.length > 0;
  }

  get manifestsRead(): number {
    return this.#days?.manifestsRead ?? 0;
  }

  /** The newest ones. After a failure, those of the previous check stay. */
  get fingerprints(): CheckMemo['days'] {
    const previous = this.#isFinished ? [] : Object.entries(this.#options.previous?.days ?? {});
    const all = [...new Map([...previous, ...(this.#days?.fingerprints ?? [])])];
    all.sort(([one], [other]) => (one < other ? -1 : 1));
    return Object.fromEntries(all.slice(-this.#context.limits.memoDaysMax));
  }

  /** Takes the next page of the listing. Throws ListingFailed. */
  async add(page: readonly Listed[]): Promise<void> {
    const { format, prefix } = this.#context;
    for (const object of page) {
      if (this.#isAbandoned) return;
      if (!object.current) continue;
      const key = format.classify(object.key.slice(prefix.length));
      if (key.kind === 'other') continue;
      if (key.kind === 'snapshot') {
        this.#addSnapshot({ ...object, hasPolicy: key.hasPolicy });
        continue;
      }
      if (!this.#hasBegun) await this.#begin();
      if (key.kind === 'blocksRetention') {
        this.#addBlocker(object);
        continue;
      }
      if (key.day !== this.#listing?.day) await this.#turnTo(key.day);
      this.#listing?.add(key, object);
    }
    await this.#context.share.holdFiles(this.#listing?.objects ?? 0);
  }

  /** Call it after the last page. Throws ListingFailed. */
  async finish(): Promise<void> {
    if (!this.#hasBegun && !this.#isAbandoned) await this.#begin();
    await this.#turnTo(undefined);
    const { snapshots } = this;
    if (this.#isAbandoned || snapshots === undefined) return;
    this.#isFinished = true;
    for (const day of snapshots.days)
      if (!this.#listedDays.has(day)) this.#unmatched.set(day, snapshots.entriesOf(day));
    await this.#days?.secondRound();
    await this.#confirmDangling();
  }

  #addSnapshot(file: SnapshotFile): void {
    const { snapshotsMax } = this.#context.limits;
    if (this.#hasBegun) this.#abandon('the store does not list keys in order');
    else if (this.#snapshotFiles.length >= snapshotsMax) {
      this.#isAbandoned = true;
      this.#context.report.overLimit(
        this.#context.prefix,
        `the stream has more than ${snapshotsMax} snapshots`,
      );
    }
    // A listing of versions can call two of them current, if the key is written between two pages.
    else if (this.#snapshotFiles.at(-1)?.key !== file.key) this.#snapshotFiles.push(file);
  }

  #addBlocker({ key, sizeBytes }: Listed): void {
    if (this.snapshots?.retentionDays === undefined) return;
    this.isRetentionBlocked = true;
    this.#context.report.add({ kind: 'RETENTION_BLOCKED', file: { key, sizeBytes } });
  }

  async #begin(): Promise<void> {
    const context = this.#context;
    const { previous, isHeld, entriesOnly, onHiddenFiles } = this.#options;
    this.#hasBegun = true;
    if (this.hasSnapshots) this.snapshots = await Snapshots.read(context, this.#snapshotFiles);
    if (this.snapshots === undefined) return;
    if (entriesOnly !== true) this.#days = new Days(context, this.snapshots, previous, onHiddenFiles);
    this.policy = await judgePolicy(context, this.snapshots, this.policy, isHeld);
  }

  /** Judges the day that has ended in the listing, and begins the next. */
  async #turnTo(day: Day | undefined): Promise<void> {
    const { snapshots } = this;
    if (this.#isAbandoned || snapshots === undefined) return;
    if (day !== undefined && this.#listedDays.has(day)) {
      this.#abandon('the store does not list keys in order');
      return;
    }
    const ended = this.#listing;
    this.#listing = day === undefined ? undefined : new DayListing(this.#context, day);
    if (ended === undefined) return;
    this.#listedDays.add(ended.day);
    // The remedy would delete data that is held.
    if (!this.#options.isHeld) await judgeAge(this.#context, ended, this.policy);
    const unmatched = withoutManifest(snapshots.entriesOf(ended.day), ended);
    if (unmatched.length > 0) this.#unmatched.set(ended.day, unmatched);
    await this.#days?.firstRound(ended);
  }

  /** An entry dangles if it was there both before and after a listing that does not have its manifest. */
  async #confirmDangling(): Promise<void> {
    const context = this.#context;
    const unmatched: Entry[][] = [];
    for (const [day, entries] of [...this.#unmatched].sort(([one], [other]) => (one < other ? -1 : 1)))
      unmatched.push(withoutManifest(entries, await DayListing.list(context, day)));
    this.dangling = await unchangedEntries(context, unmatched.flat());
    for (const { day, id, events, storedBytes, snapshot } of this.dangling) {
      const note = `entered in ${snapshot.key} with ${events} events`;
      const file = { key: context.prefix + id, sizeBytes: storedBytes, note };
      context.report.add({ kind: 'DANGLING_ENTRY', day, file });
    }
  }

  #abandon(reason: string): void {
    this.#isAbandoned = true;
    this.#context.report.incomplete.add(reason);
  }
}

function withoutManifest(entries: readonly Entry[], listing: DayListing): Entry[] {
  return listing.isTooLarge ? [] : entries.filter(({ id }) => !listing.manifests.has(id));
}
