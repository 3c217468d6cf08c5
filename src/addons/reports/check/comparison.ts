/**
 * Compares the snapshots and manifests of one stream with its listing while that streams by. The snapshots come first. After
 * them, only one day is in memory at a time.
 */
import type { Listed } from '../../../service/audit/lister.js';
import type { Day } from '../../../service/bucket-layout/live-format.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import { leadsOutside } from './compare-day.js';
import { DayListing } from './day-listing.js';
import { Days } from './days.js';
import type { CheckMemo, Identity, Seen } from './findings.js';
import { Inventory, type Excuses } from './inventory.js';
import type { CheckContext } from './metadata-reader.js';
import { reportIfOlder } from './older-data.js';
import type { CheckDeps } from './options.js';
import { presentNodes } from './present-nodes.js';
import { Recreation } from './recreation.js';
import { judgeAge, judgePolicy, latestPolicy, WRITER_SKEW_MS, type Policies } from './retention.js';
import { Schemas } from './schemas.js';
import { Snapshots, unchangedEntries, type Entry, type SnapshotFile } from './snapshots.js';
import type { CheckedStream } from './targets.js';

/** The delete of a stream removes its snapshots and its data files within this time of each other. */
const STREAM_DELETE_MS = HOUR_MS;
const DANGLING_REMARKS = { goneNode: '; its node is gone', waiting: '; a repair is waiting' };

export interface ComparisonOptions extends Pick<CheckDeps, 'onHiddenFiles'> {
  readonly previous: CheckMemo | undefined;
  readonly stream: Pick<CheckedStream, 'tenant' | 'state' | 'hold' | 'createTimeMs'>;
  /** Reads no manifest, and looks only at the entries and at retention. */
  readonly entriesOnly?: boolean;
}

export interface DanglingEntry extends Entry {
  /** The node of its snapshot is released, or no longer registered. */
  readonly isNodeGone: boolean;
}

export class Comparison {
  /** Undefined if they are not read yet, do not exist, or include an unusable one. */
  snapshots: Snapshots | undefined;
  policy: CheckMemo['retention'];
  days: Days | undefined;
  dangling: readonly DanglingEntry[] = [];
  /** The time of the newest delete marker of a snapshot. 0: there is no such marker. */
  snapshotDeletedMs = 0;
  /** Also set if another file than that of the policy is unusable. */
  #withPolicy: Snapshots | undefined;
  /** Undefined: no such folder was listed. */
  #isRetentionBlocked: boolean | undefined;
  readonly #inventory: Inventory;
  readonly #recreation: Recreation;
  readonly #schemas: Schemas;
  /** The days of the policy when it was read once more, after the listing. */
  #latestDays: number | undefined;
  readonly #context: CheckContext;
  readonly #options: ComparisonOptions;
  readonly #snapshotFiles: SnapshotFile[] = [];
  readonly #listedDays = new Set<Day>();
  /** Entries whose manifest was not in the listing, by day. */
  readonly #unmatched = new Map<Day, readonly Entry[]>();
  #listing: DayListing | undefined;
  #hasBegun = false;
  #isAbandoned = false;
  #isFinished = false;

  constructor(context: CheckContext, options: ComparisonOptions) {
    this.#context = context;
    this.#options = options;
    this.policy = options.previous?.retention;
    this.#inventory = new Inventory(context, options.previous?.seen);
    this.#recreation = new Recreation(context, options.previous?.identity);
    this.#schemas = new Schemas(context);
  }

  get hasSnapshots(): boolean {
    return this.#snapshotFiles.length > 0;
  }

  /** Undefined: no day was compared to the end. */
  get unreadDays(): readonly Day[] | undefined {
    return this.#isFinished
      ? [...(this.days?.unread ?? []), ...this.#context.report.inFlightDays]
      : undefined;
  }

  /** The newest ones. After a failure, those of the previous check stay. */
  get fingerprints(): CheckMemo['days'] {
    const previous = this.#isFinished ? [] : Object.entries(this.#options.previous?.days ?? {});
    const all = [...new Map([...previous, ...(this.days?.fingerprints ?? [])])];
    all.sort(([one], [other]) => (one < other ? -1 : 1));
    return Object.fromEntries(all.slice(-this.#context.limits.memoDaysMax));
  }

  get seen(): Seen | undefined {
    return this.#inventory.seen(this.#excuses, this.#options.stream.hold === undefined ? this.#policies : []);
  }

  get identity(): Identity | undefined {
    return this.#recreation.identity;
  }

  /** The policies that explain a lost day. No policy explains the loss of a day that a check saw during the present hold. */
  get #excuses(): Excuses {
    const { previous, stream } = this.#options;
    const wasHeld = stream.hold !== undefined && (previous?.completeMs ?? 0) > stream.hold.timeMs;
    return { policies: wasHeld ? [] : this.#policies, untilMs: stream.hold?.timeMs };
  }

  get #policies(): Policies {
    return [this.#options.previous?.retention?.days, this.#withPolicy?.retentionDays, this.#latestDays];
  }

  /** Why the next retention run would not remove the entries of a day that has a folder. Undefined: it would. */
  healingObstacle(day: Day): string | undefined {
    const { format, storeNowMs } = this.#context;
    const obstacle = format.repair.obstacle(this.#options.stream.tenant);
    if (obstacle !== undefined) return obstacle;
    const days = this.snapshots?.retentionDays;
    if (days === undefined) return 'the stream has no retention policy';
    if (this.#isRetentionBlocked === true)
      return 'a folder without a valid date makes every retention run fail';
    const coveredMs = format.expiryMs(day, days) + WRITER_SKEW_MS;
    if (coveredMs <= storeNowMs()) return undefined;
    return `the retention policy covers this day only from ${new Date(coveredMs).toISOString()}`;
  }

  /** Takes the next page of the listing. Throws ListingFailed. */
  async add(page: readonly Listed[]): Promise<void> {
    const { format, prefix, settledMs } = this.#context;
    for (const object of page) {
      if (this.#isAbandoned) return;
      if (!object.current && !object.isDeleteMarker) continue;
      const key = format.classify(object.key.slice(prefix.length));
      if (object.isDeleteMarker) {
        if (key.kind === 'snapshot')
          this.snapshotDeletedMs = Math.max(this.snapshotDeletedMs, object.lastModifiedMs);
        if (key.kind === 'data' && this.#wasDeletedWithStream(object)) this.#inventory.addWiped(key.day);
        continue;
      }
      this.#inventory.add(key, object);
      if (key.kind === 'data') this.#recreation.addFile(key.id);
      this.#schemas.hasSettledData ||= key.kind === 'data' && object.lastModifiedMs < settledMs;
      if (key.kind === 'schema') this.#schemas.add(object);
      if (key.kind === 'other' || key.kind === 'schema') continue;
      if (key.kind === 'snapshot') {
        this.#addSnapshot({ ...object, hasPolicy: key.hasPolicy, nodeId: key.nodeId });
        continue;
      }
      if (!this.#hasBegun) await this.#begin();
      if (key.kind === 'blocksRetention') {
        await this.#addBlocker(object);
        continue;
      }
      if (key.day !== this.#listing?.day) await this.#turnTo(key.day);
      this.#listing?.add(key, object);
      if (key.kind === 'data' && this.snapshots) {
        const eventsFromMs = Math.min(this.snapshots.eventsFromMs, this.#options.stream.createTimeMs);
        reportIfOlder(this.#context, key.day, object, eventsFromMs);
      }
    }
    await this.#context.share.holdFiles(this.#listing?.objects ?? 0);
  }

  /** Reports what the stream has lost as a whole. Call it after {@link finish}. Throws ListingFailed. */
  async findLosses(isEmpty: boolean): Promise<void> {
    const inventory = this.#inventory;
    if (this.hasSnapshots) await this.#schemas.compare();
    // Without the policy, a loss cannot be distinguished from retention.
    if (this.#isAbandoned || (this.hasSnapshots && this.#withPolicy === undefined)) return;
    if (!isEmpty) await inventory.judgeSnapshots(this.#options.stream.state === 'ACTIVE');
    if (this.hasSnapshots) await this.#schemas.judge(this.snapshots?.needsSchema === true);
    if (inventory.lostDays(this.#excuses).length > 0) {
      const latest = await latestPolicy(this.#context, this.#withPolicy);
      if (latest === 'unknown') return;
      this.#latestDays = latest;
    }
    await inventory.judgeDays(this.#excuses);
    this.#recreation.judge(this.#withPolicy?.createdMs ?? [], inventory.lostDays(this.#excuses).length > 0);
  }

  /** A later loss, also of the same day, then counts as new damage. */
  forgetLosses(): void {
    this.#inventory.forgetLosses();
    this.#recreation.forgetLoss();
    this.#context.report.renewIds('MISSING_DATA', this.#context.storeNowMs());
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
    await this.days?.secondRound();
    await this.#confirmDangling(snapshots);
  }

  /** Delete markers show a loss that no scan has seen, also after a client has created the stream again. */
  #wasDeletedWithStream({ isDeleted, lastModifiedMs }: Listed): boolean {
    const { previous, stream } = this.#options;
    // An older delete belongs to an earlier stream with this prefix, or has been restored or acknowledged.
    const soundMs = previous?.damagedAfterMs?.MISSING_DATA ?? previous?.completeMs ?? 0;
    return (
      isDeleted === true &&
      this.snapshotDeletedMs > Math.max(stream.createTimeMs, soundMs) &&
      Math.abs(lastModifiedMs - this.snapshotDeletedMs) < STREAM_DELETE_MS
    );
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

  async #addBlocker({ key, sizeBytes }: Listed): Promise<void> {
    if (this.snapshots?.retentionDays === undefined) return;
    // The policy may have been removed before the folder came.
    this.#isRetentionBlocked ??= typeof (await latestPolicy(this.#context, this.snapshots)) === 'number';
    if (!this.#isRetentionBlocked) return;
    this.#context.report.add({ kind: 'RETENTION_BLOCKED', file: { key, sizeBytes } });
  }

  async #begin(): Promise<void> {
    const context = this.#context;
    const { previous, stream, entriesOnly, onHiddenFiles } = this.#options;
    this.#hasBegun = true;
    if (!this.hasSnapshots) return;
    const snapshots = await Snapshots.read(context, this.#snapshotFiles);
    if (!snapshots.isWhole && snapshots.policy === undefined) return;
    this.#withPolicy = snapshots;
    this.policy = await judgePolicy(context, snapshots, this.policy, stream.hold !== undefined);
    if (!snapshots.isWhole) return;
    this.snapshots = snapshots;
    if (entriesOnly !== true) this.days = new Days(context, snapshots, previous, onHiddenFiles);
    for (const day of snapshots.days)
      for (const entry of snapshots.entriesOf(day))
        if (!snapshots.isInside(entry)) context.report.add(leadsOutside(day, entry.snapshot, entry));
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
    if (this.#options.stream.hold === undefined) await judgeAge(this.#context, ended, this.policy, snapshots);
    const unmatched = withoutManifest(snapshots.entriesOf(ended.day), ended);
    if (unmatched.length > 0) this.#unmatched.set(ended.day, unmatched);
    await this.days?.firstRound(ended);
  }

  /** An entry dangles if it was there both before and after a listing that does not have its manifest. */
  async #confirmDangling(snapshots: Snapshots): Promise<void> {
    const context = this.#context;
    const unmatched: Entry[][] = [];
    const waitingDays = new Set<Day>();
    for (const [day, all] of [...this.#unmatched].sort(([one], [other]) => (one < other ? -1 : 1))) {
      const entries = all.filter((entry) => snapshots.isInside(entry));
      if (entries.length === 0) continue;
      const listing = await context.report.attempt(() => DayListing.list(context, day));
      if (listing === undefined) continue;
      unmatched.push(withoutManifest(entries, listing));
      if (listing.objects > 0 && this.healingObstacle(day) === undefined) waitingDays.add(day);
    }
    const entries = await unchangedEntries(context, unmatched.flat());
    const hasOwner = entries.some(({ snapshot }) => snapshot.nodeId !== undefined);
    const nodes = hasOwner ? await presentNodes(context) : undefined;
    this.dangling = entries.map((entry) => {
      const { nodeId } = entry.snapshot;
      return { ...entry, isNodeGone: nodeId !== undefined && nodes?.has(nodeId) === false };
    });
    for (const { day, id, events, storedBytes, snapshot, isNodeGone } of this.dangling) {
      const circumstance = isNodeGone ? 'goneNode' : waitingDays.has(day) ? 'waiting' : undefined;
      const remark = circumstance === undefined ? '' : DANGLING_REMARKS[circumstance];
      const note = `entered in ${snapshot.key} with ${events} events${remark}`;
      const file = { key: context.prefix + id, sizeBytes: storedBytes, note };
      context.report.add({ kind: 'DANGLING_ENTRY', day, file, circumstance });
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
