/**
 * The rules of a leader: taking office, proposals, commits, check-quorum, stepping down. `replication.ts` has what
 * each follower receives, `transfer.ts` the hand-over, `leader-membership.ts` the changes of members.
 *
 * Kept here:
 * - R9: a leader that a majority has not answered for two election timeouts steps down (thesis §6.2).
 * - R11: a leader never overwrites its own log, it only appends (§5.3).
 * - R17: only entries of the leader's own term are committed by counting; earlier ones with them (§5.4.2).
 */
import { ByteWindow } from './byte-window.js';
import { STEP_DOWN_ELECTION_TIMEOUTS } from './config.js';
import { payloadSizeBytes } from './log.js';
import { Progress } from './progress.js';
import { quorumSize } from './quorum.js';
import { LeaderReads } from './read-index.js';
import { broadcastHeartbeat, confirmReads, peerOf, replicatedIndex } from './replication.js';
import type { LeaderRole, RaftState } from './state.js';
import { sendTimeoutNow, successor } from './transfer.js';
import type { Entry, EntryPayload, LogIndex, StepOutcome } from './types.js';

const NOOP: EntryPayload = Object.freeze({ kind: 'noop' });

/** Opens the term with a no-op. When it is committed, the leader knows that everything before it is (thesis §6.4). */
export function becomeLeader(state: RaftState, election: { readonly wonAlone: boolean }): void {
  const role: LeaderRole = {
    kind: 'leader',
    peers: [],
    firstOwnIndex: state.log.lastIndex + 1,
    termIsDurable: !election.wonAlone,
    heartbeatElapsedTicks: 0,
    transfer: undefined,
    uncommitted: new ByteWindow(),
    reads: new LeaderReads(state.config.maxPendingReads),
    flushDue: true,
    scratch: [],
  };
  state.becomeLeader(role);
  followConfiguration(state, role);
  append(state, role, [NOOP]);
}

/** Creates and drops the records of followers, so that they match the configuration in force. */
function followConfiguration(state: RaftState, role: LeaderRole): void {
  const { voters, learners } = state.membership.current;
  const ids = [...voters, ...learners].map((member) => member.id).sort((a, b) => a - b);
  role.peers = ids
    .filter((id) => id !== state.id)
    .map((id) => {
      const isVoter = state.membership.isVoter(id);
      const known = peerOf(role, id);
      if (known !== undefined) {
        known.isVoter = isVoter;
        return known;
      }
      return new Progress({ id, isVoter, nextIndex: state.log.lastIndex + 1, nowTick: state.nowTick });
    });
  // R22: the answers that have already come may be a majority of the new voters. No later answer need tell anything new.
  confirmReads(state, role);
  role.flushDue = true;
}

/** One tick: check-quorum (R9), then the time limits of transfers and snapshots, then heartbeats. */
export function tickLeader(state: RaftState, role: LeaderRole): void {
  const { config } = state;
  if (!hasMajority(state, role)) {
    state.becomeFollower(state.term, undefined);
    return;
  }
  if (role.transfer !== undefined) {
    role.transfer.elapsedTicks++;
    if (role.transfer.elapsedTicks >= config.transferTimeoutTicks) role.transfer = undefined;
  }
  for (const peer of role.peers) {
    if (!peer.snapshotTimedOut(state.nowTick, config)) continue;
    peer.snapshotFailed();
    role.flushDue = true;
  }
  role.heartbeatElapsedTicks++;
  if (role.heartbeatElapsedTicks >= config.heartbeatTicks) broadcastHeartbeat(state, role);
}

/** R9. The leader counts itself. */
function hasMajority(state: RaftState, role: LeaderRole): boolean {
  const { voterIds } = state.membership;
  const silentTicksMax = STEP_DOWN_ELECTION_TIMEOUTS * state.config.electionTicks;
  let active = 0;
  for (const id of voterIds) {
    if (id === state.id || (peerOf(role, id)?.silentTicks(state.nowTick) ?? Infinity) < silentTicksMax)
      active++;
  }
  return active >= quorumSize(voterIds.length);
}

/** Appends the payloads, or refuses them all. */
export function propose(state: RaftState, role: LeaderRole, payloads: readonly EntryPayload[]): StepOutcome {
  if (role.transfer !== undefined) return { kind: 'transferring', target: role.transfer.target };
  if (payloads.length === 0) {
    return { kind: 'refused', reason: 'INVALID_ARGUMENT', cause: 'the proposal is empty' };
  }
  let bytes = 0;
  for (const payload of payloads) {
    if (payload.kind === 'configuration') {
      return {
        kind: 'refused',
        reason: 'INVALID_ARGUMENT',
        cause: 'only changeMembership can change the configuration',
      };
    }
    bytes += payloadSizeBytes(payload);
  }
  // With nothing uncommitted the leader accepts any size. Otherwise one large proposal could never be made.
  if (role.uncommitted.bytes > 0 && role.uncommitted.bytes + bytes > state.config.maxUncommittedBytes) {
    return { kind: 'overloaded' };
  }
  const firstIndex = append(state, role, payloads);
  role.uncommitted.add(state.log.lastIndex, bytes);
  return { kind: 'appended', firstIndex, term: state.term };
}

/** Appends entries of this term and returns the index of the first. Checks nothing: the callers have. */
export function append(state: RaftState, role: LeaderRole, payloads: readonly EntryPayload[]): LogIndex {
  const { log, term } = state;
  const firstIndex = log.lastIndex + 1;
  const entries: Entry[] = [];
  let index = firstIndex;
  for (const payload of payloads) entries.push({ index: index++, term, payload });
  log.append(entries);
  if (state.membership.append(entries)) followConfiguration(state, role);
  role.flushDue = true;
  return firstIndex;
}

/** The leader's own write is durable. Its first entry proves the term too, which was in the same batch (R8). */
export function handlePersisted(state: RaftState, role: LeaderRole): void {
  if (state.log.persistedIndex >= role.firstOwnIndex) role.termIsDurable = true;
  maybeCommit(state, role);
}

/** Commits what a majority of the voters holds durably (R16). */
export function maybeCommit(state: RaftState, role: LeaderRole): void {
  const index = replicatedIndex(state, role);
  // R17: everything from firstOwnIndex on is of this term. A later leader may still replace an older entry, even one
  // that a majority holds; Figure 8 of the paper shows the history.
  if (index <= state.commitIndex || index < role.firstOwnIndex) return;
  state.commitTo(index);
  role.uncommitted.release(index);
  role.flushDue = true;
  if (!state.isVoter && index >= state.membership.currentIndex) resign(state, role);
}

/**
 * Gives up leadership. If a follower has the whole log, it is asked to take over at once. That is not needed for
 * safety; it saves the others an election timeout.
 */
export function resign(state: RaftState, role: LeaderRole): void {
  const next = successor(state, role);
  if (next !== undefined && next.matchIndex === state.log.lastIndex) sendTimeoutNow(state, next);
  state.becomeFollower(state.term, undefined);
}
