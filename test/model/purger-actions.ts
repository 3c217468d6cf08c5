/** What leaders do, the deposed one included, and what becomes of their proposals. */
import * as may from './guards.js';
import { IDLE, newBarrier, stopOf, withPurger, type Leader, type State } from './state.js';
import type { Actions, Config, Emit } from './step.js';
import type { LifecycleState } from '../../src/service/catalog/lifecycle.js';

const LEADERS: readonly Leader[] = ['A', 'B'];

export const purgerActions: Actions = (state, config, emit) => {
  if (state.leadership === 'A') {
    emit('leadershipChanges', 'B is elected; A does not know', deposed(state, config));
  } else if (state.leadership === 'electing') {
    const next: State = { ...state, leadership: 'B', proposal: 'none' };
    emit('takeOver', 'B commits an entry of its own; what A had proposed is settled', next);
  }
  proposals(state, config, emit);
  for (const leader of LEADERS) deletes(state, config, leader, emit);
};

/** Proposed and committed at once, or with anything in between; entries of a deposed leader may still commit. */
const proposals: Actions = (state, config, emit) => {
  const { rules } = config;
  const { session, barrier, leadership, proposal } = state;
  const mayPropose = leadership !== 'electing' && proposal === 'none';

  if (mayPropose && may.proposeBeginDrain({ seen: state.incarnation1 }) === undefined) {
    emit('proposeBeginDrain', `${leadership} proposes to drain incarnation 1`, {
      ...state,
      proposal: 'beginDrain',
    });
    drain(state, `${leadership} begins to drain incarnation 1`);
  }
  if (proposal === 'beginDrain') {
    drain({ ...state, proposal: 'none' }, 'the proposed drain of incarnation 1 begins');
    emit('beginDrain', 'the proposed drain of incarnation 1 is refused', { ...state, proposal: 'none' });
  }

  const isCovered = !config.withForgettingNode || session !== 'none';
  const waits = { seen: state.incarnation1, sessions: waitedFor(state) };
  if (mayPropose && isCovered && may.proposeBeginPurge(waits, rules) === undefined) {
    emit('proposeBeginPurge', `${leadership} proposes to purge incarnation 1`, {
      ...state,
      proposal: 'beginPurge',
    });
    begin(state, `${leadership} begins the purge of incarnation 1`);
  }
  if (proposal === 'beginPurge') {
    begin({ ...state, proposal: 'none' }, 'the proposed purge of incarnation 1 begins');
    emit('beginPurge', 'the proposed purge of incarnation 1 is refused', { ...state, proposal: 'none' });
  }

  // What becomes of a node that no helper speaks for any more is the same as of one that has no session.
  if (mayPropose && session === 'OPEN' && !config.withForgettingNode) {
    const lease = { state: session, leaseIsSure: state.leaseIsSure, isNewLeader: leadership === 'B' };
    if (may.proposeExpireSession(lease, rules) === undefined) {
      emit('proposeExpireSession', `${leadership} proposes to expire the session`, {
        ...state,
        proposal: 'expireSession',
      });
      emit('expireSession', `${leadership} expires the session`, { ...state, session: 'EXPIRED' });
    }
  }
  if (proposal === 'expireSession') {
    const expired = session === 'OPEN' ? 'EXPIRED' : session;
    emit('expireSession', 'the proposed expiry is committed', {
      ...state,
      proposal: 'none',
      session: expired,
    });
  }

  function drain(from: State, description: string): void {
    const { incarnation1, graceOver } = from;
    if (may.beginDrain({ state: incarnation1, graceOver }, rules) !== undefined) return;
    if (may.advance({ stop: stopOf(from) }, rules) !== undefined) return;
    const when = graceOver ? stopOf(from) && 'although it is held' : 'before its deadline';
    const broken = when && `a stream is past the point of no return ${when}`;
    const awaited = config.drainedAt === 'drain' ? newBarrier(from) : from.barrier;
    const after: State = {
      ...from,
      incarnation1: 'DRAINING',
      graceOver: false,
      pending: `${from.pending}P1`,
    };
    emit('beginDrain', description, { ...after, barrier: awaited }, broken);
  }

  function begin(from: State, description: string): void {
    if (may.beginPurge({ state: from.incarnation1, sameDrain: true }) !== undefined) return;
    if (may.advance({ stop: stopOf(from) }, rules) !== undefined) return;
    // The drain is not waited for any more.
    emit('beginPurge', description, { ...from, incarnation1: 'PURGING', barrier: 'free' });
  }

  function waitedFor(from: State): readonly may.WaitedFor[] {
    if (barrier === 'free' || (from.session !== 'OPEN' && from.session !== 'EXPIRED')) return [];
    return [{ state: from.session, isDrained: barrier === 'drained', isTakenUp: false }];
  }
};

function deposed(state: State, { rules, withStray }: Config): State {
  const sweeps = withStray && state.incarnation1 === 'PURGED';
  const acts =
    sweeps || may.prepareDelete({ seen: state.incarnation1, looksDead: true }, rules) === undefined;
  const { step } = state.a;
  return {
    ...state,
    leadership: 'electing',
    // A leader that has seen a stop never learns of its end.
    frozen: acts && stopOf(state) === undefined ? state.incarnation1 : 'ABSENT',
    // What a session has reported is known to its leader alone.
    barrier: state.barrier === 'drained' ? 'owed' : state.barrier,
    // A proof is of use to nobody who cannot propose.
    a: step === 'empty' || step === 'younger' || step === 'answered' ? IDLE : state.a,
  };
}

/** One purger: list, prepare, confirm, send, and PURGED; and after that, sweeps. */
function deletes(state: State, config: Config, leader: Leader, emit: Emit): void {
  const { rules, layout } = config;
  const purger = leader === 'A' ? state.a : state.b;
  const leads = state.leadership === leader;
  const seen = seenBy(state, leader);
  const isSweep = config.withStray && seen === 'PURGED';
  const prefixIsFree = !leads || state.incarnation2 === 'ABSENT';
  const anyObject = state.object1 || (layout === 'reused' && state.object2);
  const becomes = (step: typeof purger.step): State => withPurger(state, leader, { ...purger, step });

  const stop = leads ? stopOf(state) : undefined;
  const mayBeSuccessor = state.isRestored && (state.object2 || isSweep);
  const denial = may.gate({ stop, mayBeSuccessor }, rules);

  if (isSweep && leads && !state.sweepFenced && may.advance({ stop }, rules) === undefined) {
    if (may.beginSweep({ state: state.incarnation1, prefixIsFree }) === undefined) {
      const next: State = { ...state, sweepFenced: true, fencePassed: false };
      emit('beginSweep', `${leader} moves reusable_after of incarnation 1 beyond its next request`, next);
    }
  }

  // A look shows what is there, and comes after the listing.
  const looksDead = state.recreated === 'none';

  if (purger.step === 'idle' || purger.step === 'answered') {
    const verdict = isSweep
      ? may.prepareSweep({ seen, looksDead, prefixIsFree, isFenced: state.sweepFenced }, rules)
      : may.prepareDelete({ seen, looksDead }, rules);
    if (anyObject && (leads || config.deposedPrepares) && (verdict ?? denial) === undefined) {
      const isFenced = isSweep ? state.sweepFenced : state.incarnation1 !== 'PURGED';
      const ifIncarnation = mayCondition(config) ? (state.object1 ? 1 : 2) : 0;
      const next = withPurger(state, leader, { step: 'prepared', isFenced, ifIncarnation });
      emit('prepareDelete', `${leader} lists the object and signs a delete of it`, next);
    }
    if (!anyObject && leads && seen === 'PURGING') {
      emit(
        'list',
        `${leader} lists the prefix: empty`,
        withPurger(state, leader, { ...IDLE, step: 'empty' }),
      );
    }
    if (leads && seen === 'PURGING' && (!looksDead || mayBeSuccessor) && !state.object1) {
      const next = withPurger(state, leader, { ...IDLE, step: 'younger' });
      emit('list', `${leader} finds a new incarnation below the prefix, and nothing from before it`, next);
    }
  }

  if (purger.step === 'prepared' && may.confirmLeadership({ leads }) === undefined) {
    emit('confirmLeadership', `a quorum confirms that ${leader} leads`, becomes('confirmed'));
  }
  if (purger.step === 'prepared' || purger.step === 'confirmed') {
    const isConfirmed = purger.step === 'confirmed';
    const verdict = isSweep
      ? may.sendSweep({ seen, looksDead, prefixIsFree, isFenced: purger.isFenced, isConfirmed }, rules)
      : may.sendDelete({ seen, looksDead, isConfirmed }, rules);
    // What a deposed leader had confirmed before the stop was committed may still be sent.
    const isStopped = stopOf(state) !== undefined && (leads || !isConfirmed);
    const broken = isStopped ? `a delete is sent during a ${state.stop}` : undefined;
    if ((verdict ?? denial) === undefined)
      emit('sendDelete', `${leader} sends the delete`, becomes('sent'), broken);
  }

  const { step } = purger;
  const proof = step === 'empty' || step === 'younger' || step === 'answered' ? step : 'none';
  if (leads && stop === undefined && may.proposeMarkPurged({ seen, proof }, rules) === undefined) {
    const next: State = { ...withPurger(state, leader, IDLE), incarnation1: 'PURGED' };
    emit('markPurged', `${leader} commits that incarnation 1 is PURGED`, next);
  }
}

/** The store honours conditions, and the request carries them: of keys that recur, which each of the model's is. */
function mayCondition({ withRecreated, rules }: Config): boolean {
  return withRecreated === 'anytime' && rules.recurringKeys;
}

/** Incarnation 1, as applied where this leader's purger runs; ABSENT where it has nothing to do with it. */
function seenBy(state: State, leader: Leader): LifecycleState {
  if (state.leadership === leader) return state.incarnation1;
  return leader === 'A' ? state.frozen : 'ABSENT';
}
