/**
 * Finds what a stream has lost as a whole: days, all snapshots, or everything. The metadata cannot show such a loss, because it
 * is gone too. The listing is therefore compared with what the earlier checks saw.
 *
 * A loss stays in the memo until the data is back, a retention policy covers it, or an operator has acknowledged it.
 */
import { madeMs } from '../../../service/audit/contents.js';
import type { Listed } from '../../../service/audit/lister.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { Day, LiveKey } from '../../../service/bucket-layout/live-format.js';
import { DAY_MS } from '../../../shared/time-units.js';
import { DayListing } from './day-listing.js';
import { dayAt, decodeDays, encodeDays } from './day-set.js';
import type { Seen } from './findings.js';
import type { CheckContext } from './metadata-reader.js';
import type { Report } from './report.js';
import { mayBeExpired, type Policies } from './retention.js';

/** What may have deleted a day that is gone. */
export interface Excuses {
  readonly policies: Policies;
  /** The beginning of a hold. A day that expires later is lost under the hold. */
  readonly untilMs: number | undefined;
}

export function reportEmptied(report: Report, prefix: string): void {
  const file = { key: prefix, sizeBytes: 0, note: 'the whole stream' };
  report.add({ kind: 'MISSING_DATA', file, circumstance: 'emptied' });
}

export class Inventory {
  readonly #context: CheckContext;
  readonly #before: Seen | undefined;
  #daysBefore: readonly Day[];
  /** The days that a memo may have. */
  readonly #firstDay: Day;
  readonly #lastDay: Day;
  /** The days that have a data file. */
  readonly #days = new Set<Day>();
  /** The days with a data file that was deleted together with a snapshot, and has not been restored. */
  readonly #wipedDays = new Set<Day>();
  #newest: { readonly day: Day; first: string; last: string } | undefined;
  #hasMetNewestBefore = false;
  #hasSnapshot = false;
  #hasPolicyFile = false;
  #expectsPolicyFile: boolean;
  /** A settled manifest, or a settled file of an ingest node. */
  #needsSnapshot = false;
  #isJudged = false;

  constructor(context: CheckContext, before: Seen | undefined) {
    const nowMs = context.storeNowMs();
    this.#context = context;
    this.#before = before;
    this.#expectsPolicyFile = before?.hadPolicyFile === true;
    this.#firstDay = dayAt(nowMs - context.limits.memoDaysMax * DAY_MS);
    this.#lastDay = dayAt(nowMs + DAY_MS);
    this.#daysBefore = decodeDays(before?.days ?? '').filter((day) => this.#isInRange(day));
  }

  /** Takes each current object of the listing. */
  add(key: LiveKey, { lastModifiedMs }: Listed): void {
    if (key.kind === 'snapshot') this.#hasSnapshot = true;
    if (key.kind === 'snapshot' && key.hasPolicy) this.#hasPolicyFile = true;
    if (!this.#hasSnapshot && !this.#needsSnapshot && 'id' in key) {
      const part = WRITER_LAYOUT.keys.partOf(key.id);
      const isWriters = key.kind === 'manifest' || (part.kind === 'data' && part.nodeId !== undefined);
      this.#needsSnapshot = isWriters && madeMs(part, lastModifiedMs) < this.#context.settledMs;
    }
    if (key.kind !== 'data' || !this.#isInRange(key.day)) return;
    const { day, id } = key;
    this.#days.add(day);
    const before = this.#before?.newest;
    this.#hasMetNewestBefore ||= before !== undefined && id >= before.first && id <= before.last;
    if (this.#newest === undefined || day > this.#newest.day) this.#newest = { day, first: id, last: id };
    else if (day === this.#newest.day && id < this.#newest.first) this.#newest.first = id;
    else if (day === this.#newest.day && id > this.#newest.last) this.#newest.last = id;
  }

  addWiped(day: Day): void {
    if (this.#isInRange(day)) this.#wipedDays.add(day);
  }

  /** Call it after a complete listing. `excuses` must include a policy that was read after it. */
  async judgeDays(excuses: Excuses): Promise<void> {
    const { report, prefix, format } = this.#context;
    this.#isJudged = true;
    for (const day of this.lostDays(excuses)) {
      // A day that cannot be listed, for example because of a symbolic link, may still be there.
      const isDoubtful = report.incomplete.failure !== undefined;
      if (isDoubtful && !(await report.attempt(() => DayListing.list(this.#context, day)))) continue;
      const file = { key: prefix + format.folderOf(day), sizeBytes: 0 };
      const note = 'earlier files are gone, although the day now contains other files';
      report.add({ kind: 'MISSING_DATA', day, file: this.#days.has(day) ? { ...file, note } : file });
    }
  }

  /** Call it after a complete listing that had objects. Throws ListingFailed. */
  async judgeSnapshots(isActive: boolean): Promise<void> {
    const { lister, report, prefix, format } = this.#context;
    const { keysPrefix, policyKey } = format.snapshots;
    // Residue has manifests without a snapshot, and is adopted as DELETED.
    const expectsAny = this.#before?.days !== undefined || (isActive && this.#needsSnapshot);
    const isMissing = this.#hasSnapshot ? this.#expectsPolicyFile && !this.#hasPolicyFile : expectsAny;
    if (!isMissing) return;
    const isWanted = (relative: string): boolean =>
      this.#hasSnapshot ? relative === policyKey : format.snapshots.makesStream(relative);
    // The listing may have begun before the snapshot was written.
    for await (const page of lister.objects(prefix + keysPrefix))
      if (page.some(({ key, current }) => current && isWanted(key.slice(prefix.length)))) return;
    report.add({
      kind: 'MISSING_SNAPSHOT',
      file: { key: prefix + policyKey, sizeBytes: 0 },
      circumstance: this.#hasSnapshot ? 'othersRemain' : undefined,
    });
  }

  /** The next check then expects only the data that the stream has now. */
  forgetLosses(): void {
    this.#daysBefore = [];
    this.#hasMetNewestBefore = true;
    this.#expectsPolicyFile = false;
  }

  /**
   * What the next check must find again. It has no day that one of the policies covers, because they may be gone by then.
   * `excuses` apply to the days that are gone, and `policies` to the others.
   */
  seen(excuses: Excuses, policies: Policies): Seen | undefined {
    const before = this.#before;
    // The days of another writer may come and go by rules that Sexton does not know.
    if (!this.#hasSnapshot && before?.days === undefined) return before;
    const isCovered = (day: Day): boolean =>
      this.#days.has(day) ? mayBeExpired(this.#context, day, policies) : this.#isExcused(day, excuses);
    const isKept = (day: Day): boolean => this.#isInRange(day) && !isCovered(day);
    const days = encodeDays([...this.#daysBefore, ...this.#days].filter(isKept));
    const isPending = before?.newest !== undefined && !(this.#isJudged && this.#hasMetNewestBefore);
    const newest = [isPending ? before.newest : undefined, this.#newest].find(
      (one) => one && isKept(one.day),
    );
    const hadPolicyFile = this.#hasPolicyFile || this.#expectsPolicyFile;
    return { days, ...(newest && { newest }), ...(hadPolicyFile && { hadPolicyFile }) };
  }

  /** The days of the earlier checks that are gone, and that no excuse explains. */
  lostDays(excuses: Excuses): Day[] {
    // A stream that is deleted and created again has the current day again, with files of later minutes.
    const replaced = this.#hasMetNewestBefore ? undefined : this.#before?.newest?.day;
    const gone = this.#daysBefore.filter((day) => !this.#days.has(day) || day === replaced);
    return [...new Set([...gone, ...this.#wipedDays])].filter((day) => !this.#isExcused(day, excuses));
  }

  #isExcused(day: Day, { policies, untilMs }: Excuses): boolean {
    return mayBeExpired(this.#context, day, policies, untilMs);
  }

  #isInRange(day: Day): boolean {
    return day >= this.#firstDay && day <= this.#lastDay;
  }
}
