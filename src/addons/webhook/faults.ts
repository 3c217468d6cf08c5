/** Turns what a member knows into the faults that the webhook follows: the leader's alarms, and three that no leader raises. Pure. */
import type { AlarmSubject, AlarmView } from '../../service/node/api/alarm.js';
import { describeAlarm, WEBHOOK_ALARMS } from '../../shared/vocabulary/alarm-table.js';

/** What a member knows at one moment. */
export type Observation =
  | {
      readonly role: 'leader';
      readonly term: number;
      readonly alarms: readonly AlarmView[];
      /** For each other member and each gateway, a number that changes when it starts. */
      readonly starts: ReadonlyMap<string, number>;
    }
  | { readonly role: 'follower' | 'leaderless'; readonly term: number | undefined };

/** The alarms that have one kind and one member. */
export interface Fault {
  readonly kind: string;
  /** Undefined: the whole cluster. */
  readonly memberId: number | undefined;
  readonly causes: readonly string[];
  /** An alarm that names none is one subject itself, known by its position. */
  readonly subjects: ReadonlySet<AlarmSubject>;
  /** It has happened since the last observation, and has no duration. Only its repetition is news. */
  readonly isEvent?: boolean;
  /** It need not wait. */
  readonly hasLasted?: boolean;
}

/**
 * A leader that keeps crashing never waits long enough, and forgets what it has posted. An alarm that the catalog shows to be old
 * therefore skips its wait, but only in one of so many terms, or each start would repeat it.
 */
const TERMS_PER_SHORTCUT = 10;

export const keyOf = ({ kind, memberId }: Pick<Fault, 'kind' | 'memberId'>): string => `${kind} ${memberId}`;

export function describeFault(kind: string): ReturnType<typeof describeAlarm> {
  return Object.entries(WEBHOOK_ALARMS).find(([each]) => each === kind)?.[1] ?? describeAlarm(kind);
}

/** `before`: the previous observation of this member. */
export function faultsIn(seen: Observation, before: Observation | undefined, memberId: number): Fault[] {
  const faults = seen.role === 'leader' ? [...alarmsIn(seen), ...restartsIn(seen.starts, before)] : [];
  if (seen.role === 'leaderless') {
    const cause = `member ${memberId} knows no leader: most members are down, or it cannot reach them. Start the missing members, or check the network`;
    faults.push({ kind: 'NO_LEADER', memberId, causes: [cause], subjects: new Set([memberId]) });
  }
  if (before?.term !== undefined && seen.term !== undefined && seen.term !== before.term) {
    const cause =
      'the members keep electing a new leader, and each election delays writes and purges. Check their logs, disks, CPU time and network';
    faults.push(eventOf('FREQUENT_ELECTIONS', ['cluster'], [cause]));
  }
  return faults;
}

function alarmsIn({ alarms, term }: Extract<Observation, { role: 'leader' }>): Iterable<Fault> {
  const faults = new Map<string, Fault>();
  for (const { kind, memberId, message, subjects, hasLasted = false } of alarms) {
    if (describeAlarm(kind).severity === 'info') continue;
    const key = keyOf({ kind, memberId });
    const other = faults.get(key);
    const { causes = [], subjects: others = [] } = other ?? {};
    faults.set(key, {
      kind,
      memberId,
      causes: [...causes, message],
      subjects: new Set([...others, ...(subjects ?? [`cause ${causes.length}`])]),
      hasLasted: other?.hasLasted === true || (hasLasted && term % TERMS_PER_SHORTCUT === 0),
    });
  }
  return faults.values();
}

function restartsIn(starts: ReadonlyMap<string, number>, before: Observation | undefined): Fault[] {
  if (before?.role !== 'leader') return [];
  const restarted = [...starts].flatMap(([name, start]) =>
    (before.starts.get(name) ?? start) === start ? [] : name,
  );
  const causes = restarted.map(
    (name) => `${name} starts again and again. See its log, and check whether it runs out of memory`,
  );
  return restarted.length === 0 ? [] : [eventOf('RESTART_LOOP', restarted, causes)];
}

function eventOf(
  kind: keyof typeof WEBHOOK_ALARMS,
  subjects: readonly string[],
  causes: readonly string[],
): Fault {
  return { kind, memberId: undefined, causes, subjects: new Set(subjects), isEvent: true };
}
