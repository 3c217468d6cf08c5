/** What the earlier checks of a world could see, and so which losses a later one may and must report. */
import type { StreamCheck } from '../../../src/addons/reports/check/findings.js';
import { dayOfKey, HOUR_MS } from './files.js';
import { POLICY_KEY, PREFIX, type StreamState } from './stream-state.js';

/** The stream during one check. */
interface Sight {
  /** Data files that existed at some moment, and all the time. */
  readonly ever: Set<string>;
  always: string[];
  hadObjects: boolean;
  hadSnapshots: boolean;
  /** At some moment. */
  hadPolicyFile: boolean;
  /** The values of `creates` while the stream had a snapshot. */
  readonly creates: Set<number>;
  /** The check was complete, and found no loss. */
  wasSound: boolean;
  isAcknowledged: boolean;
}

/** `isDue`: the check must report it. */
type AddFact = (kind: string, key: string, isDue: boolean) => void;

export class Losses {
  readonly #state: StreamState;
  readonly #hasDeleteMarkers: boolean;
  readonly #earlier: Sight[] = [];
  /** Files that retention has deleted, by a policy that a check knew afterwards. */
  readonly #explained = new Set<string>();
  #sight: Sight | undefined;

  constructor(state: StreamState, hasDeleteMarkers: boolean) {
    this.#state = state;
    this.#hasDeleteMarkers = hasDeleteMarkers;
  }

  /** `mayBeExpired`: some policy of this world covers the day. */
  observe(add: AddFact, rememberedDays: number | undefined, mayBeExpired: (day: string) => boolean): void {
    const { data, snapshots, writtenMs, expired, policy, deletedData, snapshotLossesMs } = this.#state;
    this.#look();
    for (const [key, days] of expired) if ((rememberedDays ?? Infinity) <= days) this.#explained.add(key);
    // A stated limit: a policy that was in force only between two checks explains nothing.
    const isGoneWithoutPolicy = (key: string): boolean =>
      !data.has(key) && !(typeof policy === 'number' && policy <= (expired.get(key) ?? 0));
    const isLost = (key: string): boolean => isGoneWithoutPolicy(key) && !this.#explained.has(key);
    const due = new Map<string, boolean>();
    for (const [key, deletedMs] of snapshotLossesMs.length > 0 ? deletedData : []) {
      // Another one: once its policy is gone, a day that expired within an hour of the stream's delete looks like a part of that.
      const isNearLoss = snapshotLossesMs.some((lostMs) => Math.abs(lostMs - deletedMs) < HOUR_MS);
      if (isLost(key) || (isNearLoss && isGoneWithoutPolicy(key))) due.set(dayOfKey(key), false);
    }
    for (const sight of this.#earlier) {
      for (const day of new Set([...sight.ever].filter(isLost).map(dayOfKey))) {
        const always = sight.always.filter((key) => dayOfKey(key) === day);
        if (always.some((key) => data.has(key))) continue;
        const isDue =
          sight.hadSnapshots && always.length > 0 && !mayBeExpired(day) && this.#isPlain(sight, day);
        due.set(day, isDue || due.get(day) === true);
      }
    }
    for (const [day, isDue] of due) add('MISSING_DATA', `${PREFIX}date=${day}/`, isDue);
    const wasSeen = (field: 'hadObjects' | 'hadSnapshots' | 'hadPolicyFile'): boolean =>
      this.#earlier.some((one) => one[field]);
    if (writtenMs.size === 0) add('MISSING_DATA', PREFIX, wasSeen('hadObjects'));
    const isOther = (creates: number): boolean => creates !== this.#state.creates;
    if (snapshots.size > 0 && this.#earlier.some(({ creates }) => creates.values().some(isOther)))
      add('MISSING_DATA', PREFIX, this.#isOnlyRecreated());
    if (snapshots.size === 0)
      add('MISSING_SNAPSHOT', POLICY_KEY, writtenMs.size > 0 && wasSeen('hadSnapshots'));
    else if (!snapshots.has(POLICY_KEY) && wasSeen('hadPolicyFile'))
      add('MISSING_SNAPSHOT', POLICY_KEY, false);
  }

  endCheck({ complete, findings }: StreamCheck): void {
    const sight = this.#look();
    const wasSound = complete && findings.every(({ kind }) => kind !== 'MISSING_DATA');
    const unsure = { always: [], hadObjects: false, hadSnapshots: false };
    this.#earlier.push({ ...sight, ...(complete ? {} : unsure), wasSound });
    this.#sight = undefined;
  }

  acknowledge(): void {
    this.#earlier.at(-1)!.isAcknowledged = true;
  }

  /** The stream was created again after a check that saw it without data, and no lost day can show that. */
  #isOnlyRecreated(): boolean {
    const { data, creates } = this.#state;
    const at = this.#earlier.findLastIndex(({ wasSound }) => wasSound);
    const [sound, later] = [this.#earlier[at], this.#earlier.slice(at + 1)];
    if (this.#hasDeleteMarkers || sound?.hadSnapshots !== true || sound.ever.size > 0) return false;
    const changesNothing = (sight: Sight): boolean =>
      !sight.isAcknowledged &&
      sight.creates.isDisjointFrom(sound.creates) &&
      sight.ever.values().every((key) => data.has(key));
    return sound.creates.size === 1 && !sound.creates.has(creates) && later.every(changesNothing);
  }

  /** The day is empty. Or it was the newest at the last check, and has only files with later names now. */
  #isPlain(sight: Sight, day: string): boolean {
    const [first] = [...this.#state.data.keys()].filter((key) => dayOfKey(key) === day).sort();
    const isLast = sight === this.#earlier.at(-1) && sight.wasSound;
    return first === undefined || (isLast && [...sight.ever].every((key) => key < first));
  }

  #look(): Sight {
    const { data, snapshots, writtenMs } = this.#state;
    const sight = (this.#sight ??= {
      ever: new Set(),
      always: [...data.keys()],
      hadObjects: true,
      hadSnapshots: true,
      hadPolicyFile: false,
      creates: new Set(),
      wasSound: false,
      isAcknowledged: false,
    });
    for (const key of data.keys()) sight.ever.add(key);
    sight.always = sight.always.filter((key) => data.has(key));
    sight.hadObjects &&= writtenMs.size > 0;
    sight.hadSnapshots &&= snapshots.size > 0;
    if (snapshots.size > 0) sight.creates.add(this.#state.creates);
    sight.hadPolicyFile ||= snapshots.has(POLICY_KEY);
    return sight;
  }
}
