/** What people do to streams, and what their entries do when they are committed. */
import * as may from './guards.js';
import { incarnationOf, INCARNATIONS, newBarrier, type Incarnation, type State } from './state.js';
import type { Actions, Config } from './step.js';

export const catalogActions: Actions = (state, config, emit) => {
  const { rules } = config;

  if (state.incarnation2 === 'ABSENT' && !config.withForgettingNode) {
    const name = {
      nameIsActive: state.incarnation1 === 'ACTIVE',
      prefix: prefixOfIncarnation2(state, config),
    };
    if (may.createStream(name, rules) === undefined) {
      emit('createStream', 'incarnation 2 of the name begins', {
        ...state,
        incarnation2: 'ACTIVE',
        pending: `${state.pending}C2`,
      });
    }
  }

  for (const incarnation of INCARNATIONS) {
    const isHeld = incarnation === 1 && state.stop === 'hold';
    if (!isHeld && may.markDeleted({ state: incarnationOf(state, incarnation) }) === undefined) {
      emit(
        'markDeleted',
        `incarnation ${incarnation} gets its tombstone`,
        tombstoned(state, incarnation, config),
      );
    }
  }

  const back = { state: state.incarnation1, nameIsActive: state.incarnation2 === 'ACTIVE' };
  if (state.undeletes > 0 && may.undelete(back, rules) === undefined) {
    const broken = state.hasForgotten
      ? 'an undelete loses what a node had: it has forgotten the stream already'
      : undefined;
    emit('undelete', 'incarnation 1 is ACTIVE again', undeleted(state), broken);
  }

  if (state.incarnation1 === 'DELETED' && !state.graceOver) {
    emit('gracePasses', 'purge_after of incarnation 1 has passed', { ...state, graceOver: true });
  }
  if (config.layout === 'reused' && state.incarnation1 === 'PURGED' && !state.fencePassed) {
    if (may.fencePasses({ requests: fencedRequests(state) }, rules) === undefined) {
      emit('fencePasses', 'reusable_after of incarnation 1 has passed', {
        ...state,
        fencePassed: true,
        sweepFenced: false,
      });
    }
  }
};

function prefixOfIncarnation2({ incarnation1, fencePassed }: State, { layout }: Config): may.PrefixState {
  if (layout === 'own') return 'free';
  if (incarnation1 !== 'PURGED') return 'owned';
  return fencePassed ? 'free' : 'fenced';
}

function tombstoned(state: State, incarnation: Incarnation, { drainedAt }: Config): State {
  const pending = `${state.pending}D${incarnation}`;
  if (incarnation === 2) return { ...state, incarnation2: 'DELETED', pending };
  const barrier = drainedAt === 'tombstone' ? newBarrier(state) : state.barrier;
  return { ...state, incarnation1: 'DELETED', graceOver: false, pending, barrier };
}

function undeleted(state: State): State {
  return {
    ...state,
    incarnation1: 'ACTIVE',
    graceOver: false,
    barrier: 'free',
    undeletes: state.undeletes - 1,
    pending: `${state.pending}U1`,
  };
}

/** Within reusable_after, and not ended. */
function fencedRequests({ a, b, late }: State): number {
  const underWay = [a, b].filter(
    ({ step, isFenced }) => isFenced && (step === 'prepared' || step === 'confirmed' || step === 'sent'),
  );
  return underWay.length + (late === 'fenced' ? 1 : 0);
}
