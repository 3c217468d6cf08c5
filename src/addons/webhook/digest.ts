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

export interface Notices {
  readonly kind: NoticeKind;
  readonly count: number;
  /** The latest ones, because a new leader repeats earlier ones that are known already. */
  readonly named: readonly Change[];
  /** For the first persons. '' = access control is off. */
  readonly countByPerson: ReadonlyMap<string, number>;
}

export type Digest = ReadonlyMap<NoticeKind, Notices>;

/** The principal, and the user for whom it has acted. */
export function personOf({ by, note }: Change): string {
  return deleterText({ deletedBy: by, deleteNote: note });
}

export function withNotice(digest: Digest, kind: NoticeKind, change: Change): Digest {
  const { count = 0, named = [], countByPerson: before } = digest.get(kind) ?? {};
  const person = personOf(change);
  const countByPerson = new Map(before);
  if (countByPerson.has(person) || countByPerson.size < PERSONS_MAX)
    countByPerson.set(person, (countByPerson.get(person) ?? 0) + 1);
  const kept = [...named, change].slice(-NAMED_MAX);
  return new Map(digest).set(kind, { kind, count: count + 1, named: kept, countByPerson });
}
