/**
 * Decides what the webhook has to say. There is no queue: the news is the difference between the alarms and what the receiver has
 * accepted, so a storm and a long outage of the receiver both end in one message. Pure: the monotonic time is an argument.
 */
import type { AlarmSubject, AlarmView } from '../../service/node/api/alarm.js';
import { describeAlarm, NO_LEADER, OVERDUE_FOUND_AFTER_MS } from '../../shared/vocabulary/alarm-table.js';
import { DAY_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';

/** News waits this long for the other alarms of the same incident. */
const GATHER_MS = 15 * SECOND_MS;
/** A younger alarm may be the effect of a routine restart. */
const JOINS_AFTER_MS = MINUTE_MS;
/** An alarm that returns within this time has not ended. */
const ENDED_AFTER_MS = MINUTE_MS;
const REMIND_EVERY_MS = DAY_MS;
const NO_SUBJECTS: ReadonlySet<AlarmSubject> = new Set();

/** What a member knows at one moment. */
export type Observation =
  | { readonly role: 'leader'; readonly term: number; readonly alarms: readonly AlarmView[] }
  | { readonly role: 'follower' | 'leaderless' };

export interface NewsItem {
  readonly kind: string;
  /** Undefined: the whole cluster. */
  readonly memberId: number | undefined;
  readonly state: 'raised' | 'lasting' | 'ended';
  /** The last messages of the alarms that have this kind and member. */
  readonly causes: readonly string[];
}

interface Found extends Omit<NewsItem, 'state'> {
  /** An alarm that names none is one subject itself, known by its position. */
  readonly subjects: ReadonlySet<AlarmSubject>;
}

interface Tracked extends Found {
  /** When it began. After a post: when it got a further subject, and undefined until then. */
  readonly sinceMs: number | undefined;
  /** The subjects of its last post that it still has. */
  readonly postedSubjects: ReadonlySet<AlarmSubject>;
  readonly endsAtMs: number;
  /** waiting: it has not lasted yet. due: it has, and is posted even if it ends first. */
  readonly stage: 'waiting' | 'due' | 'posted';
}

const keyOf = ({ kind, memberId }: Pick<Found, 'kind' | 'memberId'>): string => `${kind} ${memberId}`;

export class AlarmNews {
  readonly #memberId: number;
  readonly #tracked = new Map<string, Tracked>();
  /** Of the last observation. Undefined: this member did not lead. */
  #term: number | undefined;
  #newsSinceMs: number | undefined;
  #postedMs = -Infinity;

  constructor(memberId: number) {
    this.#memberId = memberId;
  }

  /** Returns the items of the message that is due now, with the alarms that last. Empty: there is nothing to say. */
  observe(seen: Observation, nowMs: number): readonly NewsItem[] {
    const term = seen.role === 'leader' ? seen.term : undefined;
    this.#track(this.#foundIn(seen), seen.role, term === undefined || term !== this.#term, nowMs);
    this.#term = term;
    // Only a leader knows whether the alarms of the cluster last.
    const known = [...this.#tracked.values()].filter(
      ({ kind }) => seen.role === 'leader' || kind === NO_LEADER.kind,
    );
    // An alarm that has not lasted yet joins a new one, so that it needs no message of its own a little later.
    const hasRaised = known.some(({ stage }) => stage === 'due');
    const items = known
      .filter(
        ({ stage, sinceMs = nowMs }) =>
          stage !== 'waiting' || (hasRaised && nowMs - sinceMs >= JOINS_AFTER_MS),
      )
      .map(({ kind, memberId, causes, stage, endsAtMs }): NewsItem => {
        const state = nowMs >= endsAtMs ? 'ended' : stage === 'posted' ? 'lasting' : 'raised';
        return { kind, memberId, causes, state };
      });
    if (items.every(({ state }) => state === 'lasting')) {
      this.#newsSinceMs = undefined;
      return nowMs - this.#postedMs >= REMIND_EVERY_MS ? items : [];
    }
    this.#newsSinceMs ??= nowMs;
    return nowMs - this.#newsSinceMs >= GATHER_MS ? items : [];
  }

  /** `items`: the result of the last {@link observe}. */
  posted(items: readonly NewsItem[], nowMs: number): void {
    for (const item of items) {
      const key = keyOf(item);
      const tracked = this.#tracked.get(key);
      if (tracked === undefined || item.state === 'ended') this.#tracked.delete(key);
      else
        this.#tracked.set(key, {
          ...tracked,
          stage: 'posted',
          postedSubjects: tracked.subjects,
          sinceMs: undefined,
        });
    }
    this.#newsSinceMs = undefined;
    this.#postedMs = nowMs;
  }

  #foundIn(seen: Observation): ReadonlyMap<string, Found> {
    if (seen.role === 'leader') {
      const serious = seen.alarms.filter(({ kind }) => describeAlarm(kind).severity !== 'info');
      const found = new Map<string, Found>();
      for (const { kind, memberId, message, subjects } of serious) {
        const key = keyOf({ kind, memberId });
        const { causes = [], subjects: others = [] } = found.get(key) ?? {};
        const all = new Set([...others, ...(subjects ?? [`cause ${causes.length}`])]);
        found.set(key, { kind, memberId, causes: [...causes, message], subjects: all });
      }
      return found;
    }
    if (seen.role === 'follower') return new Map();
    const memberId = this.#memberId;
    const cause = `member ${memberId} knows no leader: most members are down, or it cannot reach them. Start the missing members, or check the network`;
    const alarm = { kind: NO_LEADER.kind, memberId, causes: [cause], subjects: NO_SUBJECTS };
    return new Map([[keyOf(alarm), alarm]]);
  }

  /** `mayMissAlarms`: the member does not lead, or has just begun to, and needs time to find the alarms of the cluster again. */
  #track(
    found: ReadonlyMap<string, Found>,
    role: Observation['role'],
    mayMissAlarms: boolean,
    nowMs: number,
  ): void {
    for (const [key, tracked] of this.#tracked) {
      if (found.has(key)) continue;
      const isOfCluster = tracked.kind !== NO_LEADER.kind;
      // Another leader finds the alarms of the cluster itself.
      if (tracked.stage === 'waiting' || (isOfCluster && role === 'follower')) this.#tracked.delete(key);
      else if (isOfCluster && mayMissAlarms && nowMs < tracked.endsAtMs)
        this.#tracked.set(key, { ...tracked, endsAtMs: nowMs + OVERDUE_FOUND_AFTER_MS });
    }
    for (const [key, alarm] of found) {
      const {
        sinceMs = nowMs,
        stage = 'waiting',
        postedSubjects = NO_SUBJECTS,
      } = this.#tracked.get(key) ?? {};
      const { waitMs = 0 } = describeNews(alarm.kind);
      // A further stream is news too, because its purge may come long before the next reminder.
      const isNews = stage === 'waiting' || !alarm.subjects.isSubsetOf(postedSubjects);
      this.#tracked.set(key, {
        ...alarm,
        sinceMs: isNews ? sinceMs : undefined,
        postedSubjects: postedSubjects.intersection(alarm.subjects),
        endsAtMs: nowMs + ENDED_AFTER_MS,
        stage: isNews && nowMs - sinceMs >= waitMs ? 'due' : stage,
      });
    }
  }
}

export function describeNews(kind: string): ReturnType<typeof describeAlarm> {
  return kind === NO_LEADER.kind ? NO_LEADER : describeAlarm(kind);
}
