/**
 * Numbers that must not be mistaken for one another. A value of one kind does not compile where another kind is
 * expected, and two kinds cannot be compared with `===`.
 *
 * A plain number fits every kind. Literals and the results of arithmetic (`index + 1`) therefore need no conversion.
 * The constructors give a plain number its kind where it enters the program: in codecs, and where one kind becomes
 * another because the protocol says so (the index of an entry becomes the incarnation of the stream that it created).
 *
 * All kinds are safe integers from 0 on. An id that is absent is `undefined`; only codecs write it as 0 (`absent.ts`).
 */
declare const KIND: unique symbol;

type Id<Kind extends string> = number & { readonly [KIND]?: Kind };

/**
 * A position in the log; the first entry has index 1. 0: before the first entry. Every revision, incarnation and
 * session id is one too; the other way round takes a constructor.
 */
export type LogIndex = Id<'LogIndex' | 'Revision' | 'Incarnation' | 'SessionId'>;
export const asLogIndex = (value: number): LogIndex => value;

/**
 * The logical clock of Raft (§5.1). Each election opens a new term, and a term has at most one leader. The term
 * of an entry is that of the leader that created it; index and term together identify an entry in any log (§5.3).
 * 0: before the first election.
 */
export type Term = Id<'Term'>;
export const asTerm = (value: number): Term => value;

/**
 * A member of the cluster, from 1 to 2^32 - 1. The cluster never reuses an id: a member whose disk was wiped is a new
 * member (S6). 0 in messages and files: no member.
 */
export type MemberId = Id<'MemberId'>;
export const asMemberId = (value: number): MemberId => value;

/**
 * The log index of the last entry that changed something in the catalog. Watches and barriers use it as their
 * position. 0: before the first change.
 */
export type Revision = Id<'Revision'>;
export const asRevision = (value: number): Revision => value;

/**
 * The log index of the entry that created one incarnation of a stream's name. Unique, increasing, never reused.
 */
export type Incarnation = Id<'Incarnation'>;
export const asIncarnation = (value: number): Incarnation => value;

/** The log index of the entry that opened a session. Unique, never reused. Decimal text in the public API. */
export type SessionId = Id<'SessionId'>;
export const asSessionId = (value: number): SessionId => value;
