/** The notices that wait for their post. Its size is fixed, however many there are and however long the receiver fails. */
import type { Change } from '../../service/node/calls/recent-changes.js';
import { deleterText } from '../../shared/vocabulary/deleter.js';

/** In the order of a message. No other decision is announced. */
export const NOTICE_KINDS = [
  'DELETE',
  'END_GRACE_PERIOD',
  'REMINDER',
  'RELEASE',
  'UNDELETE',
  'SET_POLICY',
  'REMOVE_POLICY',
] as const;
export type NoticeKind = (typeof NOTICE_KINDS)[number];

const NAMED_MAX = 5;
const PERSONS_MAX = 10;

/** The notices of one person. */
export interface Share {
  readonly count: number;
  readonly sinceMs: number;
  readonly latest: Change;
}

export interface Notices {
  readonly kind: NoticeKind;
  readonly count: number;
  /** The latest ones of each person, because a new leader repeats earlier ones that are known already. */
  readonly named: readonly Change[];
  /** For the first persons. '' = access control is off. */
  readonly shares: ReadonlyMap<string, Share>;
}

export type Digest = ReadonlyMap<NoticeKind, Notices>;

/** The principal, and the user for whom it has acted. */
export function personOf({ by, note }: Change): string {
  return deleterText({ deletedBy: by, deleteNote: note });
}

export function withNotice(digest: Digest, kind: NoticeKind, change: Change): Digest {
  const { count = 0, named = [], shares: before } = digest.get(kind) ?? {};
  const person = personOf(change);
  const shares = new Map(before);
  const share = shares.get(person);
  if (share !== undefined || shares.size < PERSONS_MAX) {
    const sinceMs = Math.min(share?.sinceMs ?? Infinity, change.timeMs);
    shares.set(person, { count: (share?.count ?? 0) + 1, sinceMs, latest: change });
  }
  const all = [...named, change];
  // Deletes whose events are dropped arrive in the order of their deadlines.
  if (kind === 'DELETE') all.sort((a, b) => a.timeMs - b.timeMs);
  return new Map(digest).set(kind, { kind, count: count + 1, named: withinLimit(all), shares });
}

/** Drops the oldest notice of the person who has the most, so that a script's thousand deletes do not hide somebody's single one. */
function withinLimit(named: readonly Change[]): readonly Change[] {
  if (named.length <= NAMED_MAX) return named;
  const [most] = [...Map.groupBy(named, personOf).values()].sort((a, b) => b.length - a.length);
  return named.filter((change) => change !== most?.[0]);
}
