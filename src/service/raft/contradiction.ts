/**
 * R20: committed entries that were lost elsewhere. Every later leader has all committed entries in its log (§5.4). If
 * a leader has another entry at the same index, the members that elected it no longer have what they acknowledged.
 * Their disks were restored from an older copy, such as a snapshot of a virtual machine. No quorum can prevent that,
 * but the member that still has the entries can prove it. It then takes part in nothing: it gives no vote, accepts no
 * entry and serves no read. It only sends a refusal that reports the reason to the leader. It may hold the only copy of
 * the entries.
 *
 * In a cluster with sound disks the proof is exact. Each function below states what its message proves about the
 * leader's log.
 */
import type { RaftState } from './state.js';
import type {
  AppendRequest,
  Contradiction,
  Entry,
  EntryPayload,
  HeartbeatRequest,
  LogIndex,
  MemberId,
  ReadIndexGranted,
  SnapshotMeta,
  Term,
} from './types.js';

/** The first position of the request that differs from a committed entry. */
export function differsFromCommitted(state: RaftState, request: AppendRequest): Contradiction | undefined {
  const { from, term, prevLogIndex, prevLogTerm, entries } = request;
  const atPrevious = differenceAt(state, from, term, prevLogIndex, prevLogTerm);
  if (atPrevious !== undefined) return atPrevious;
  for (const entry of entries) {
    if (entry.index > state.commitIndex) return undefined;
    const difference =
      differenceAt(state, from, term, entry.index, entry.term) ?? otherContent(state, from, term, entry);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/**
 * A member with a restored disk has forgotten its term too, so a term can get a second leader. Then only the
 * contents differ. This reads the log only if a request repeats committed entries, which is rare.
 */
function otherContent(
  { log }: RaftState,
  leader: MemberId | undefined,
  term: Term,
  entry: Entry,
): Contradiction | undefined {
  if (entry.index <= log.start.index) return undefined;
  const [ours] = log.slice(entry.index, entry.index + 1, 1);
  if (ours === undefined || isSamePayload(ours.payload, entry.payload)) return undefined;
  return { leader, term, index: entry.index, ourTerm: entry.term, theirTerm: entry.term };
}

function isSamePayload(a: EntryPayload, b: EntryPayload): boolean {
  if (a.kind === 'command' && b.kind === 'command') {
    const { data } = b;
    return a.data.length === data.length && a.data.every((byte, at) => byte === data[at]);
  }
  // Two configurations at one index count as the same: a false alarm is worse than a late one.
  return a.kind === b.kind;
}

/**
 * A leader serves reads only after its first own entry is committed (R21). Therefore its entry at the read index, and
 * every entry after it, is of its own term. The read index also covers everything that was committed anywhere before
 * the request. Without this check a node with committed entries of another history would answer the read from them.
 */
export function readContradicts(
  state: RaftState,
  answer: ReadIndexGranted,
  committedWhenAsked: LogIndex,
): Contradiction | undefined {
  const { from, term } = answer;
  const index = Math.max(answer.index, state.log.start.index);
  const difference = differenceAt(state, from, term, index, term);
  if (difference !== undefined || answer.index >= committedWhenAsked) return difference;
  const ourTerm = state.log.termAt(committedWhenAsked);
  return { leader: from, term, index: committedWhenAsked, ourTerm, theirTerm: undefined };
}

/** A snapshot proves the term of one entry, the last one that it covers. */
export function snapshotContradicts(
  state: RaftState,
  offer: { readonly from: MemberId | undefined; readonly term: Term; readonly meta: SnapshotMeta },
): Contradiction | undefined {
  return differenceAt(state, offer.from, offer.term, offer.meta.index, offer.meta.term);
}

function differenceAt(
  { log, commitIndex }: RaftState,
  leader: MemberId | undefined,
  term: Term,
  index: LogIndex,
  theirTerm: Term,
): Contradiction | undefined {
  if (index > commitIndex) return undefined;
  const ourTerm = log.termAt(index);
  // Terms never fall along a log. A compacted entry therefore had at most the term of the log's start.
  const differs = ourTerm === undefined ? theirTerm > log.start.term : ourTerm !== theirTerm;
  if (!differs) return undefined;
  return { leader, term, index, ourTerm, theirTerm };
}

/** Ends this node's part in the cluster, and refuses the reads that wait. */
export function leaveForGood(state: RaftState, contradiction: Contradiction): void {
  state.contradiction = contradiction;
  state.outbox.contradicted(contradiction);
  state.becomeFollower(Math.max(state.term, contradiction.term), undefined);
}

/** Sent in answer to every message of a leader, because each answer may be lost. */
export function refuseForGood(state: RaftState, request: AppendRequest | HeartbeatRequest): void {
  if (request.term > state.term) state.becomeFollower(request.term, undefined);
  state.outbox.sendNow({
    kind: 'appendResponse',
    from: state.id,
    to: request.from,
    term: state.term,
    rejected: true,
    conflictIndex: 0,
    hintIndex: 0,
    hintTerm: 0,
    contradictsCommitted: true,
  });
}
