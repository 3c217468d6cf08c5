/**
 * Decides what the webhook has to say. There is no queue: the news is the difference between the alarms and what the receiver has
 * accepted, so a storm and a long outage of the receiver both end in one message. Pure: the monotonic time is an argument.
 */
import type { AlarmSubject } from '../../service/node/api/alarm.js';
import { OVERDUE_FOUND_AFTER_MS } from '../../shared/vocabulary/alarm-table.js';
import { RECURRING_ENDED_AFTER_MS, Recurrences } from '../../shared/recurrences.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { describeFault, type Fault, faultsIn, isPostedByOwner, keyOf, type Observation } from './faults.js';

/** News waits this long for the other alarms of the same incident. */
const GATHER_MS = 15 * SECOND_MS;
/** A younger alarm may be the effect of a routine restart. */
const JOINS_AFTER_MS = MINUTE_MS;
/** An alarm that returns within this time has not ended. */
const ENDED_AFTER_MS = MINUTE_MS;
const REMIND_EVERY_MS = DAY_MS;
/** Another leader may have posted the end of an alarm that is back now, so a member that leads again reminds sooner. */
const REMIND_AFTER_ELECTION_MS = 30 * MINUTE_MS;
/** A follower keeps the alarms that it saw as the leader for this long, in case it leads again. */
const FOLLOWER_KEEPS_MS = HOUR_MS;
/** Of one alarm, whose recurrences are counted. */
const COUNTED_SUBJECTS_MAX = 100;
const NO_SUBJECTS: ReadonlySet<AlarmSubject> = new Set();

export interface NewsItem extends Pick<Fault, 'kind' | 'memberId' | 'causes'> {
  readonly state: 'raised' | 'lasting' | 'ended';
  /** It comes and goes, and may be absent at this moment. */
  readonly recurs?: boolean;
  /** Since it was last seen. 0: it is there now. */
  readonly absentMs?: number;
  /** No earlier message had it. */
  readonly isUnposted?: boolean;
}

interface Tracked extends Fault {
  /** For how long this member has seen it. After a post: with a further subject, and undefined until then. */
  readonly lastedMs: number | undefined;
  /** The subjects of its posts that it still has, or that come and go. */
  readonly postedSubjects: ReadonlySet<AlarmSubject>;
  /** At the last observation. unknown: the member did not lead, or needs more time to find the alarm again. */
  readonly presence: 'seen' | 'gone' | 'unknown';
  readonly seenMs: number;
  readonly endsAtMs: number;
  readonly recurs: boolean;
  /** waiting: it has not lasted yet. due: it has, and is posted even if it ends first. */
  readonly stage: 'waiting' | 'due' | 'posted';
}

export class AlarmNews {
  readonly #memberId: number;
  readonly #tracked = new Map<string, Tracked>();
  readonly #recurrences = new Recurrences();
  #before: Observation | undefined;
  #newsSinceMs: number | undefined;
  #postedMs = -Infinity;
  #remindAfterMs = REMIND_EVERY_MS;

  constructor(memberId: number) {
    this.#memberId = memberId;
  }

  /** Returns the items of the message that is due now, with the alarms that last. Empty: there is nothing to say. */
  observe(seen: Observation, nowMs: number): readonly NewsItem[] {
    this.#track(seen, nowMs);
    // Only a leader knows whether the alarms of the cluster last.
    const known = [...this.#tracked.values()].filter(
      ({ kind, presence }) => presence !== 'unknown' && (seen.role === 'leader' || isPostedByOwner(kind)),
    );
    // An alarm that has not lasted yet joins a new one, so that it needs no message of its own a little later.
    const hasRaised = known.some(({ stage }) => stage === 'due');
    const items = known
      .filter(({ stage, lastedMs = 0 }) => stage !== 'waiting' || (hasRaised && lastedMs >= JOINS_AFTER_MS))
      .map(({ kind, memberId, causes, stage, endsAtMs, recurs, seenMs, postedSubjects }): NewsItem => {
        const state = nowMs >= endsAtMs ? 'ended' : stage === 'posted' ? 'lasting' : 'raised';
        return {
          kind,
          memberId,
          causes,
          state,
          recurs,
          absentMs: nowMs - seenMs,
          isUnposted: stage !== 'posted' && postedSubjects.size === 0,
        };
      });
    if (items.every(({ state }) => state === 'lasting')) {
      // News that an election has interrupted keeps its time, because the next term may be short too.
      if (!this.#tracked.values().some(({ stage }) => stage === 'due')) this.#newsSinceMs = undefined;
      return nowMs - this.#postedMs >= this.#remindAfterMs ? items : [];
    }
    this.#newsSinceMs ??= nowMs;
    const cannotWait = known.some(({ stage, hasLasted }) => stage === 'due' && hasLasted === true);
    return cannotWait || nowMs - this.#newsSinceMs >= GATHER_MS ? items : [];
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
          postedSubjects: tracked.postedSubjects.union(tracked.subjects),
          lastedMs: undefined,
        });
    }
    this.#newsSinceMs = undefined;
    this.#postedMs = nowMs;
    this.#remindAfterMs = REMIND_EVERY_MS;
  }

  #track(seen: Observation, nowMs: number): void {
    const before = this.#before;
    this.#before = seen;
    this.#recurrences.expire(nowMs);
    if (seen.role === 'follower' && this.#tracked.values().some(({ kind }) => !isPostedByOwner(kind)))
      this.#remindAfterMs = REMIND_AFTER_ELECTION_MS;
    const found = new Map(faultsIn(seen, this.#memberId).map((fault) => [keyOf(fault), fault]));
    const isSettledLeader = seen.role === 'leader' && before?.role === 'leader' && seen.term === before.term;
    for (const [key, tracked] of this.#tracked) {
      if (found.has(key)) continue;
      const isOfCluster = !isPostedByOwner(tracked.kind);
      const isForgotten =
        isOfCluster && seen.role === 'follower' && nowMs >= tracked.seenMs + FOLLOWER_KEEPS_MS;
      const mayBeMissed = isOfCluster && !isSettledLeader;
      const next = isForgotten ? undefined : withoutSighting(tracked, mayBeMissed, nowMs);
      if (next === undefined) this.#tracked.delete(key);
      else this.#tracked.set(key, next);
    }
    for (const [key, fault] of found) this.#tracked.set(key, this.#withSighting(key, fault, nowMs));
  }

  #withSighting(key: string, fault: Fault, nowMs: number): Tracked {
    const tracked = this.#tracked.get(key);
    const { stage = 'waiting', postedSubjects = NO_SUBJECTS } = tracked ?? {};
    const continued = tracked?.presence === 'seen' ? tracked : undefined;
    const counted = [...fault.subjects.values().take(COUNTED_SUBJECTS_MAX)];
    for (const subject of counted)
      if (continued?.subjects.has(subject) !== true) this.#recurrences.add(`${key} ${subject}`, nowMs);
    const recursSinceMs = (subject: AlarmSubject): number | undefined =>
      this.#recurrences.sinceMs(`${key} ${subject}`);
    const recurs = (subject: AlarmSubject): boolean => recursSinceMs(subject) !== undefined;

    // A further stream is news too, because its purge may come long before the next reminder.
    const isNews = stage === 'waiting' || !fault.subjects.isSubsetOf(postedSubjects);
    // Only observed time counts, so the short terms of this member add up.
    const lastedMs =
      tracked?.lastedMs === undefined ? 0 : tracked.lastedMs + nowMs - (continued?.seenMs ?? nowMs);
    const { waitMs = 0 } = describeFault(fault.kind);
    const hasRecurred = counted.some(
      (subject) => !postedSubjects.has(subject) && nowMs - (recursSinceMs(subject) ?? Infinity) >= waitMs,
    );
    const isDue = isNews && (lastedMs >= waitMs || hasRecurred || fault.hasLasted === true);
    const comesAndGoes = counted.some(recurs);
    return {
      ...fault,
      lastedMs: isNews ? lastedMs : undefined,
      postedSubjects: new Set(
        postedSubjects.values().filter((each) => fault.subjects.has(each) || recurs(each)),
      ),
      presence: 'seen',
      seenMs: nowMs,
      endsAtMs: nowMs + (comesAndGoes ? RECURRING_ENDED_AFTER_MS : ENDED_AFTER_MS),
      recurs: comesAndGoes,
      stage: isDue ? 'due' : stage,
    };
  }
}

/** `mayBeMissed`: the member does not lead, or has just begun to. Undefined: there is nothing to say about the alarm. */
function withoutSighting(tracked: Tracked, mayBeMissed: boolean, nowMs: number): Tracked | undefined {
  const { presence, stage, endsAtMs, recurs } = tracked;
  if (mayBeMissed && (presence === 'unknown' || nowMs < endsAtMs))
    return { ...tracked, presence: 'unknown', endsAtMs: Math.max(endsAtMs, nowMs + OVERDUE_FOUND_AFTER_MS) };
  if (presence === 'unknown' && nowMs < endsAtMs) return tracked;
  if (stage === 'waiting') return undefined;
  // An alarm that ends before its post must not arrive as a raised one.
  return { ...tracked, presence: 'gone', endsAtMs: stage === 'due' && !recurs ? nowMs : endsAtMs };
}
