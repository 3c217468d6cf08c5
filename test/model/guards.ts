/**
 * What may happen when: the predicates of the transition relation, one an action, under the action's name. The search
 * asks them about its small states, and the replay about runs of the real system, where there are any number of
 * incarnations, sessions and requests. So they see only the facts that they decide on, and count nothing.
 *
 * Each answers undefined for "enabled", else why not.
 */
import type { LifecycleState } from '../../src/service/catalog/lifecycle.js';
import type { SessionState } from '../../src/service/catalog/types.js';
import type { Rules } from './rules.js';

export type Verdict = string | undefined;

// ---------------------------------------------------------------------------------------- the gate

export type Stop = 'hold' | 'pause' | undefined;

/** P13, for a delete. `mayBeSuccessor`: the cluster was restored, and a listed key is newer than the grace period. */
export function gate(
  { stop, mayBeSuccessor }: { readonly stop: Stop; readonly mayBeSuccessor: boolean },
  rules: Rules,
): Verdict {
  if (rules.holdStopsDeletes && stop === 'hold') return 'the incarnation is held';
  if (rules.pauseStopsDeletes && stop === 'pause') return 'purges are paused';
  return rules.lostSuccessor && mayBeSuccessor ? 'a later incarnation may lie below its prefix' : undefined;
}

/** As the entries beginDrain, beginPurge and beginSweep are applied. */
export function advance({ stop }: { readonly stop: Stop }, rules: Rules): Verdict {
  if (stop === 'pause') return 'purges are paused';
  return rules.holdStopsDrain && stop === 'hold' ? 'the incarnation is held' : undefined;
}

/** P13, for a request to a node. The helper reads the catalog before each request. */
export function gateOfHelper({ stop }: { readonly stop: Stop }, rules: Rules): Verdict {
  return rules.helperAsksGate && stop !== undefined ? `a ${stop} stops it` : undefined;
}

// ---------------------------------------------------------------------------------------- the catalog

/** `owned`: by another incarnation that is not PURGED; `fenced`: its last owner's reusable_after has not passed. */
export type PrefixState = 'free' | 'owned' | 'fenced';

export function createStream(
  { nameIsActive, prefix }: { readonly nameIsActive: boolean; readonly prefix: PrefixState },
  rules: Rules,
): Verdict {
  if (nameIsActive) return 'an incarnation of the name is ACTIVE';
  if (rules.prefixOwner && prefix === 'owned') return 'an incarnation that is not PURGED owns its prefix';
  if (rules.reusableAfter && prefix === 'fenced') return 'reusable_after of its prefix has not passed';
  return undefined;
}

export function markDeleted({ state }: { readonly state: LifecycleState }): Verdict {
  return state === 'ACTIVE' ? undefined : `the incarnation is ${state}`;
}

export function undelete(
  { state, nameIsActive }: { readonly state: LifecycleState; readonly nameIsActive: boolean },
  rules: Rules,
): Verdict {
  const isPast = state === 'DRAINING' || state === 'PURGING';
  const comesBack = state === 'DELETED' || (isPast && !rules.pointOfNoReturn);
  if (!comesBack) return `the incarnation is ${state}`;
  return nameIsActive ? 'another incarnation of the name is ACTIVE' : undefined;
}

/** As the entry is applied. */
export function beginDrain(
  { state, graceOver }: { readonly state: LifecycleState; readonly graceOver: boolean },
  rules: Rules,
): Verdict {
  if (state !== 'DELETED') return `the incarnation is ${state}`;
  return rules.gracePeriod && !graceOver ? 'its grace period is not over' : undefined;
}

/**
 * As the entry is applied. `sameDrain`: it names the drain that the incarnation is in. An incarnation has one, so that no
 * rule rests on it.
 */
export function beginPurge({
  state,
  sameDrain,
}: {
  readonly state: LifecycleState;
  readonly sameDrain: boolean;
}): Verdict {
  if (state !== 'DRAINING') return `the incarnation is ${state}`;
  return sameDrain ? undefined : 'its drain is another one than was drained';
}

/** As the entry is applied. Of logs that were written before there were drains. */
export function beginPurgeUndrained(
  {
    state,
    graceOver,
    sameTombstone,
  }: { readonly state: LifecycleState; readonly graceOver: boolean; readonly sameTombstone: boolean },
  rules: Rules,
): Verdict {
  const verdict = beginDrain({ state, graceOver }, rules);
  if (verdict !== undefined) return verdict;
  return sameTombstone ? undefined : 'its tombstone is another one than was drained';
}

/** As the entry is applied. */
export function markPurged({ state }: { readonly state: LifecycleState }): Verdict {
  return state === 'PURGING' ? undefined : `the incarnation is ${state}`;
}

/** As the entry is applied. Nothing of the model is left of a forgotten incarnation but what its name and prefix allow. */
export function forgetStream({
  state,
  fencePassed,
}: {
  readonly state: LifecycleState;
  readonly fencePassed: boolean;
}): Verdict {
  if (state !== 'PURGED') return `the incarnation is ${state}`;
  return fencePassed ? undefined : 'reusable_after of its prefix has not passed';
}

/** `requests`: delete requests prepared before PURGED that the store would still carry out. */
export function fencePasses({ requests }: { readonly requests: number }, rules: Rules): Verdict {
  return rules.storeExpiry && requests > 0 ? 'a delete request has not expired' : undefined;
}

// ---------------------------------------------------------------------------------------- sessions

/** An upload in the eyes of the node that makes it. `unknown`: given up, and the store may apply it still. */
export type UploadOutcome = 'awaited' | 'unknown';

export function guardAdmits(
  {
    seenActive,
    viewReachedOpening,
    leaseIsSure,
  }: { readonly seenActive: boolean; readonly viewReachedOpening: boolean; readonly leaseIsSure: boolean },
  rules: Rules,
): Verdict {
  if (!seenActive) return 'the stream is not ACTIVE as last seen';
  if (rules.openedRevision && !viewReachedOpening) return 'the view has not reached the opening revision';
  if (rules.leaseChecked && !leaseIsSure) return 'the lease is not sure';
  return undefined;
}

/** That the node reports an incarnation as drained. `uploads`: those of that incarnation that have not ended well. */
export function drained(
  { drainSeen, uploads }: { readonly drainSeen: boolean; readonly uploads: readonly UploadOutcome[] },
  rules: Rules,
): Verdict {
  if (rules.drainedAsSeen && !drainSeen) return 'the view has not reached the drain';
  if (uploads.includes('awaited')) return 'an upload is in flight';
  if (rules.settledUploads && uploads.includes('unknown')) return 'the outcome of an upload is unknown';
  return undefined;
}

export function keepAlive(
  {
    state,
    isTakenOver,
    isExpiring,
  }: { readonly state: SessionState; readonly isTakenOver: boolean; readonly isExpiring: boolean },
  rules: Rules,
): Verdict {
  if (state !== 'OPEN') return `the session is ${state}`;
  if (rules.answersAsLeader && !isTakenOver) return 'entries of earlier terms are not settled';
  return isTakenOver && isExpiring ? 'the leader has proposed its expiry' : undefined;
}

/** `isNewLeader`: the leader has not heard from the session in its own term. */
export function proposeExpireSession(
  {
    state,
    leaseIsSure,
    isNewLeader,
  }: { readonly state: SessionState; readonly leaseIsSure: boolean; readonly isNewLeader: boolean },
  rules: Rules,
): Verdict {
  if (state !== 'OPEN') return `the session is ${state}`;
  const couldBeSure = rules.leaseExtended || !isNewLeader;
  return couldBeSure && leaseIsSure ? 'the lease has not run out' : undefined;
}

/** The second `expireSession`: the record goes. */
export function settleSession({
  state,
  uploadsAreOver,
}: {
  readonly state: SessionState;
  readonly uploadsAreOver: boolean;
}): Verdict {
  if (state !== 'EXPIRED') return `the session is ${state}`;
  return uploadsAreOver ? undefined : 'its uploads are not past their deadline';
}

// ---------------------------------------------------------------------------------------- forgetting nodes

/** That a helper asks its node to forget a stream. `seen`: the incarnation as the helper's view has it. */
export function askToForget({ seen }: { readonly seen: LifecycleState }, rules: Rules): Verdict {
  if (seen === 'DRAINING' || (seen === 'DELETED' && !rules.drainFirst)) return undefined;
  return `the incarnation is ${seen} as last seen`;
}

/** That a helper reports the incarnation as drained. `isHeld`: at the last question. */
export function forgotten(
  { uploadsAreOver, isHeld }: { readonly uploadsAreOver: boolean; readonly isHeld: boolean },
  rules: Rules,
): Verdict {
  if (!uploadsAreOver) return 'uploads from before it forgot are not past their deadline';
  return rules.takenUpAgain && isHeld ? 'the node has taken the stream up again' : undefined;
}

// ---------------------------------------------------------------------------------------- the purger

export function proposeBeginDrain({ seen }: { readonly seen: LifecycleState }): Verdict {
  return seen === 'DELETED' ? undefined : `the incarnation is ${seen} here`;
}

/** A session that was open when the drain began, or covers earlier ones, and has not gone since. */
export interface WaitedFor {
  readonly state: SessionState;
  /** As reported to the leader that proposes. */
  readonly isDrained: boolean;
  /** It names the incarnation: its node had let it go, and holds it again. */
  readonly isTakenUp: boolean;
}

export function proposeBeginPurge(
  { seen, sessions }: { readonly seen: LifecycleState; readonly sessions: readonly WaitedFor[] },
  rules: Rules,
): Verdict {
  if (seen !== 'DRAINING') return `the incarnation is ${seen} here`;
  const holdsUp = ({ state, isDrained }: WaitedFor): boolean =>
    !isDrained && (rules.expiredUploads || state === 'OPEN');
  if (rules.barrier && sessions.some(holdsUp)) return 'a session has not drained the incarnation';
  const isTakenUp = rules.takenUpAgain && sessions.some((session) => session.isTakenUp);
  return isTakenUp ? 'a node has taken the incarnation up again' : undefined;
}

/** What a delete rests on: of a purge as of a sweep. */
export interface DeleteFacts {
  /** The incarnation as applied where the purger runs. */
  readonly seen: LifecycleState;
  /**
   * P12: a look at the metadata below the prefix has found no new incarnation: since the keys were listed, and before the
   * send since the quorum round trip too. True where no incarnation can follow below the prefix.
   */
  readonly looksDead: boolean;
}

export function prepareDelete({ seen, looksDead }: DeleteFacts, rules: Rules): Verdict {
  const isEarly = !rules.beginFirst && (seen === 'DELETED' || seen === 'DRAINING');
  if (seen !== 'PURGING' && !isEarly) return `the incarnation is ${seen} here`;
  return mayBeRecreated(looksDead, rules);
}

function mayBeRecreated(looksDead: boolean, rules: Rules): Verdict {
  return rules.metadataLook && !looksDead ? 'a new incarnation may lie below its prefix' : undefined;
}

/** The second look is the same question again. */
function atSend(facts: DeleteFacts, rules: Rules): DeleteFacts {
  return rules.metadataLookAgain ? facts : { ...facts, looksDead: true };
}

export function confirmLeadership({ leads }: { readonly leads: boolean }): Verdict {
  return leads ? undefined : 'no quorum confirms it';
}

export function sendDelete(facts: DeleteFacts & { readonly isConfirmed: boolean }, rules: Rules): Verdict {
  if (rules.quorumRound && !facts.isConfirmed) return 'no quorum round trip since it was prepared';
  return prepareDelete(atSend(facts, rules), rules);
}

/** P8: what a purger may know of a PURGED incarnation whose prefix it sweeps. */
export interface SweptPrefix extends DeleteFacts {
  /** No other incarnation owns the prefix, as applied where the purger runs. */
  readonly prefixIsFree: boolean;
  /** reusable_after lies beyond the request's expiry. */
  readonly isFenced: boolean;
}

export function prepareSweep(
  { seen, looksDead, prefixIsFree, isFenced }: SweptPrefix,
  rules: Rules,
): Verdict {
  if (seen !== 'PURGED') return `the incarnation is ${seen} here`;
  if (!prefixIsFree) return 'another incarnation owns its prefix here';
  if (rules.sweepFence && !isFenced) return 'the fence of its prefix ends before the request does';
  return mayBeRecreated(looksDead, rules);
}

export function sendSweep(prefix: SweptPrefix & { readonly isConfirmed: boolean }, rules: Rules): Verdict {
  if (rules.quorumRound && !prefix.isConfirmed) return 'no quorum round trip since it was prepared';
  return prepareSweep({ ...prefix, ...atSend(prefix, rules) }, rules);
}

/** As the entry is applied. */
export function beginSweep({
  state,
  prefixIsFree,
}: {
  readonly state: LifecycleState;
  readonly prefixIsFree: boolean;
}): Verdict {
  if (state !== 'PURGED') return `the incarnation is ${state}`;
  return prefixIsFree ? undefined : 'another incarnation owns its prefix';
}

/**
 * What a purger has to show for PURGED. `answered`: a delete request has ended, however; `younger`: a new incarnation, and
 * nothing from before it (P12).
 */
export type Proof = 'none' | 'answered' | 'younger' | 'empty';

export function proposeMarkPurged(
  { seen, proof }: { readonly seen: LifecycleState; readonly proof: Proof },
  rules: Rules,
): Verdict {
  if (seen !== 'PURGING') return `the incarnation is ${seen} here`;
  const isProven = proof === 'empty' || proof === 'younger' || (proof === 'answered' && !rules.emptyListing);
  return isProven ? undefined : 'no empty listing since the last delete';
}

// ---------------------------------------------------------------------------------------- the promise

/** Nothing deleted too early: whose object it was. Not a guard, the store does not ask. */
export function takesLivingObject({ state }: { readonly state: LifecycleState }): boolean {
  return state === 'ACTIVE' || state === 'DELETED' || state === 'DRAINING';
}
