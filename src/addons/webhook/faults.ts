/** Turns what a member knows into the faults that the webhook follows: its alarms, and the lack of a leader. Pure. */
import type { AlarmSubject, AlarmView } from '../../service/node/api/alarm.js';
import { describeAlarm, NO_LEADER } from '../../shared/vocabulary/alarm-table.js';

/** What a member knows at one moment. */
export interface Observation {
  readonly role: 'leader' | 'follower' | 'leaderless';
  readonly term: number;
  /** Those that this member has to post. */
  readonly alarms: readonly AlarmView[];
}

/** The alarms that have one kind and one member. */
export interface Fault {
  readonly kind: string;
  /** Undefined: the whole cluster. */
  readonly memberId: number | undefined;
  readonly causes: readonly string[];
  /** An alarm that names none is one subject itself, known by its position. */
  readonly subjects: ReadonlySet<AlarmSubject>;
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
  return kind === 'NO_LEADER' ? NO_LEADER : describeAlarm(kind);
}

/** The member that has such a fault posts it in any role. If the leader did, each election would repeat the alarm about elections. */
export function isPostedByOwner(kind: string): boolean {
  return kind === 'NO_LEADER' || kind === 'FREQUENT_ELECTIONS';
}

export function faultsIn(seen: Observation, memberId: number): Fault[] {
  const faults = [...alarmsIn(seen)];
  if (seen.role === 'leaderless') {
    const cause = `member ${memberId} knows no leader: most members are down, or it cannot reach them. Start the missing members, or check the network`;
    faults.push({ kind: 'NO_LEADER', memberId, causes: [cause], subjects: new Set([memberId]) });
  }
  return faults;
}

function alarmsIn({ alarms, term }: Observation): Iterable<Fault> {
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
