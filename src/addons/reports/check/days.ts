/**
 * Compares the days of one stream with its snapshots and manifests, in two rounds.
 *
 * The first round takes each day from the listing of the stream, and reports nothing about its files: the listing is older
 * than the manifests, so they may differ for good reasons. The second round takes only the days that looked wrong. It reads
 * their manifests, then lists them, and then reads the retention policy. In this order:
 *
 * - A file that a manifest names was uploaded before the listing. If it is missing, it was deleted.
 * - A file from before `settledMs` was recorded before any snapshot or manifest was read.
 * - If retention has deleted anything, the policy shows that the day has expired.
 */
import type { Listed } from '../../../service/audit/lister.js';
import type { Day } from '../../../service/bucket-layout/live-format.js';
import { DAY_MS, MINUTE_MS } from '../../../shared/time-units.js';
import { compareDay, leadsOutside, repeatedEntry, type Reference, type FileResult } from './compare-day.js';
import { DayListing } from './day-listing.js';
import { dayAt } from './day-set.js';
import type { CheckFindingKind, CheckMemo, FindingFile } from './findings.js';
import { currentObject, readMetadata, type CheckContext, type Read } from './metadata-reader.js';
import type { CheckDeps } from './options.js';
import type { Fault } from './report.js';
import {
  isOverdue,
  latestPolicy,
  mayBeExpired,
  rememberedDays,
  WRITER_SKEW_MS,
  type Policies,
} from './retention.js';
import { unchangedEntries, type Snapshots } from './snapshots.js';

const FILES_PER_TURN = 5_000;
/** A node that catches up uploads files with old names. It gets this long to record them. */
const IN_FLIGHT_MS = MINUTE_MS;
const HIDDEN_KINDS = new Set<CheckFindingKind>(['FILE_IN_NO_MANIFEST', 'MANIFEST_IN_NO_SNAPSHOT']);
const HIDDEN_FILES_PER_CALL = 1_000;
/** Changes when the check looks for more, so that no day counts as sound by the verdict of an earlier version. */
const RULES_VERSION = '2';

/** What the second round needs from the first. */
interface Suspect {
  readonly manifests: ReadonlyMap<string, Listed>;
  readonly settledFiles: number;
}

interface DayManifests {
  readonly references: Map<string, Reference[]>;
  /** References to files in the folders of other days. */
  readonly strays: Reference[];
  /** What is wrong with the manifests themselves. */
  readonly faults: Fault[];
}

export class Days {
  /** The fingerprints of the days in which nothing is wrong. */
  readonly fingerprints = new Map<Day, string>();
  /** The days whose manifests are not all known, and their neighbours, whose files those manifests may name. */
  readonly unread = new Set<Day>();
  manifestsRead = 0;
  readonly #context: CheckContext;
  readonly #snapshots: Snapshots;
  readonly #previous: CheckMemo | undefined;
  readonly #onHiddenFiles: CheckDeps['onHiddenFiles'];
  readonly #suspects = new Map<Day, Suspect>();
  /** Around midnight, a file can lie in the folder of one day and be listed in a manifest of the other. */
  readonly #strays = new Map<Day, Reference[]>();
  /** Strays, and manifests of suspects. */
  #kept = 0;

  constructor(
    context: CheckContext,
    snapshots: Snapshots,
    previous: CheckMemo | undefined,
    onHiddenFiles: CheckDeps['onHiddenFiles'],
  ) {
    this.#context = context;
    this.#snapshots = snapshots;
    this.#previous = previous;
    this.#onHiddenFiles = onHiddenFiles;
  }

  async firstRound(listing: DayListing): Promise<void> {
    const { day } = listing;
    const fingerprint = RULES_VERSION + listing.fingerprint(this.#snapshots.entriesOf(day));
    if (listing.isTooLarge) this.#giveUp(day);
    else if (this.#previous?.days[day] === fingerprint || (await this.#isRight(listing)))
      this.fingerprints.set(day, fingerprint);
  }

  /** Call it only after a complete listing. */
  async secondRound(): Promise<void> {
    const { report } = this.#context;
    const unread = new Set(this.unread);
    for (const day of [...new Set([...this.#suspects.keys(), ...this.#strays.keys()])].sort()) {
      if (unread.has(day)) report.leftOut.days++;
      else await report.attempt(() => this.#confirm(day));
    }
  }

  /** Whether the files and the manifests of the day agree completely, without the help of another day. */
  async #isRight(listing: DayListing): Promise<boolean> {
    const { day, manifests, settledFiles } = listing;
    const { report, limits } = this.#context;
    const read = await this.#readManifests(day, manifests);
    if (read === 'absent') this.#leaveOutShrinking(day, await this.#policies(listing));
    if (typeof read === 'string') return false;
    let young = 0;
    let faults = read.faults.length;
    for await (const result of this.#compare(listing, read, () => false)) {
      if (result === 'young') young++;
      else faults++;
    }
    const kept = this.#kept + read.strays.length + (faults > 0 ? manifests.size : 0);
    if (kept > limits.dayFilesMax) {
      this.#giveUp(day);
      return false;
    }
    await this.#context.share.holdFiles(kept);
    this.#kept = kept;
    for (const stray of read.strays) addTo(this.#strays, stray.day, stray);
    if (faults > 0) this.#suspects.set(day, { manifests, settledFiles });
    else report.leftOut.youngFiles += young;
    return faults + young + read.strays.length === 0;
  }

  async #confirm(day: Day): Promise<void> {
    const context = this.#context;
    const suspect = this.#suspects.get(day) ?? (await DayListing.list(context, day));
    const read = await this.#readManifests(day, suspect.manifests);
    if (read === 'unusable') return;
    const listing = await DayListing.list(context, day);
    const policies = await this.#policies(listing);
    if (policies === undefined) return;
    if (listing.isTooLarge) this.#giveUp(day);
    else if (read === 'absent' || listing.settledFiles < suspect.settledFiles)
      this.#leaveOutShrinking(day, policies);
    else if (await this.#hasLostManifest(suspect, listing)) this.#leaveOutShrinking(day, policies);
    else await this.#report(listing, read, policies);
  }

  async #hasLostManifest(suspect: Suspect, { day, data, manifests }: DayListing): Promise<boolean> {
    // A day can be deleted between two pages of its listing, which then has the files but not their manifest.
    if ([...suspect.manifests.keys()].some((id) => !manifests.has(id))) return true;
    // The manifests of other days were read only in the first round. One may have been deleted since, with its files.
    const missing = (this.#strays.get(day) ?? []).filter(({ id }) => !data.has(id));
    for (const key of new Set(missing.map(({ manifest }) => manifest.object.key)))
      if ((await currentObject(this.#context.lister, key)) === undefined) return true;
    return false;
  }

  /** Call it after the day was listed. A run continues when its policy is changed. Undefined: the check is incomplete. */
  async #policies(listing: DayListing): Promise<Policies | undefined> {
    const latest = await latestPolicy(this.#context, this.#snapshots);
    const remembered = rememberedDays(this.#context, listing, this.#previous?.retention);
    return latest === 'unknown' ? undefined : [remembered, this.#snapshots.retentionDays, latest];
  }

  /** A day that loses files cannot be judged. Only retention is an excuse for that. */
  #leaveOutShrinking(day: Day, policies: Policies | undefined): void {
    const { report } = this.#context;
    if (mayBeExpired(this.#context, day, policies ?? [])) report.leftOut.days++;
    else report.incomplete.add(`${day} lost files during the check, and no retention policy covers that day`);
  }

  async #report(listing: DayListing, read: DayManifests, policies: Policies): Promise<void> {
    const { report } = this.#context;
    for (const fault of read.faults) report.add(fault);
    for (const stray of this.#strays.get(listing.day) ?? []) addTo(read.references, stray.id, stray);
    const hidden = new Map<CheckFindingKind, FindingFile[]>();
    let expired = 0;
    const isCovered = (day: Day): boolean => mayBeExpired(this.#context, day, policies);
    const isLate = policies.some((days) => days !== undefined && isOverdue(this.#context, listing.day, days));
    const mayBeRunning = isCovered(listing.day) && (!isLate || (await this.#hasLostEntries(listing)));
    const isExpiring = (day: Day): boolean => (day === listing.day ? mayBeRunning : isCovered(day));
    for await (const result of this.#compare(listing, read, isExpiring)) {
      if (result === 'young') report.leftOut.youngFiles++;
      else if (result === 'expired') expired++;
      else {
        report.add(result);
        if (HIDDEN_KINDS.has(result.kind)) addTo(hidden, result.kind, result.file);
      }
    }
    if (expired > 0) report.leftOut.days++;
    for (const [kind, files] of hidden) {
      for (let at = 0; at < files.length; at += HIDDEN_FILES_PER_CALL)
        await this.#onHiddenFiles?.(kind, files.slice(at, at + HIDDEN_FILES_PER_CALL));
    }
  }

  /** Retention removes the entries of a day first. As long as they are all there, no run has begun on an overdue day. */
  async #hasLostEntries({ day, manifests }: DayListing): Promise<boolean> {
    const entries = await unchangedEntries(this.#context, this.#snapshots.entriesOf(day));
    const entered = new Set(entries.map(({ id }) => id));
    const hasLost = entries.length < this.#snapshots.entriesOf(day).length || entries.length === 0;
    return hasLost || [...manifests.keys()].some((id) => !entered.has(id));
  }

  async *#compare(
    listing: DayListing,
    { references }: DayManifests,
    isExpiring: (day: Day) => boolean,
  ): AsyncGenerator<Exclude<FileResult, 'right' | 'inFlight'>> {
    const context = this.#context;
    const { oldestDay, nodeIds } = this.#snapshots;
    const results = compareDay({
      ...context,
      listing,
      references,
      nodeIds,
      inFlightMs: context.settledMs + Math.max(0, context.limits.settleMs - IN_FLIGHT_MS),
      isBeforeEntries: oldestDay === undefined || listing.day < oldestDay,
      mayBeExpired: isExpiring,
    });
    // Such a file would stay young, and would never be judged.
    const latestMs = context.storeNowMs() + WRITER_SKEW_MS;
    let files = 0;
    for (const judged of results) {
      if (judged === 'inFlight') context.report.inFlightDays.add(listing.day);
      const result = judged === 'inFlight' ? 'young' : judged;
      if (result === 'young' && listing.newestMs > latestMs)
        context.report.incomplete.add(`${listing.day} has a file whose modification time is in the future`);
      if (result !== 'right') yield result;
      if (++files % FILES_PER_TURN === 0) await context.takeTurn();
    }
  }

  /** `absent`: one of them was deleted after it was listed. */
  async #readManifests(day: Day, manifests: Suspect['manifests']): Promise<Read<DayManifests>> {
    const context = this.#context;
    const read: DayManifests = { references: new Map(), strays: [], faults: [] };
    let failure: 'absent' | 'unusable' | undefined;
    let count = 0;
    for (const [id, object] of manifests) {
      const files = await readMetadata(context, object, 'manifest');
      this.manifestsRead++;
      if (typeof files === 'string') {
        if (failure !== 'unusable') failure = files;
        continue;
      }
      const manifest = { day, object, timesEntered: this.#snapshots.timesEntered(id) };
      const repeated = repeatedEntry(manifest, files);
      if (repeated !== undefined) read.faults.push(repeated);
      const outside = files.find((file) => !this.#snapshots.isInside(file));
      if (outside !== undefined && manifest.timesEntered > 0)
        read.faults.push(leadsOutside(day, object, outside));
      for (const file of files) {
        // The spread comes last: V8 is several times slower if fields follow it.
        const reference = { manifest, isInside: this.#snapshots.isInside(file), ...file };
        if (file.day === day) addTo(read.references, file.id, reference);
        else read.strays.push(reference);
        if (++count % FILES_PER_TURN === 0) await context.takeTurn();
      }
      if (count > context.limits.dayFilesMax) {
        this.#giveUp(day);
        return 'unusable';
      }
    }
    if (failure !== undefined) this.#markUnread(day);
    return failure ?? read;
  }

  #giveUp(day: Day): void {
    const { limits, report, prefix, format } = this.#context;
    report.overLimit(
      prefix + format.folderOf(day),
      `${day} was not compared: that needs more than ${limits.dayFilesMax} files in memory`,
    );
    this.#markUnread(day);
  }

  #markUnread(day: Day): void {
    for (const offsetMs of [-DAY_MS, 0, DAY_MS]) this.unread.add(dayAt(Date.parse(day) + offsetMs));
  }
}

function addTo<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}
