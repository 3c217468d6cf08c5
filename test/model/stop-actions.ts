/** What people do to stop the destruction of incarnation 1, and the restore that makes the catalog forget incarnation 2 (P13). */
import { IDLE, type State } from './state.js';
import type { Actions } from './step.js';

export const stopActions: Actions = (state, config, emit) => {
  const { withStop, withRestore } = config;
  if (state.leadership === 'electing') return;

  const mayBegin = state.stop === 'never' && (withStop === 'pause' || state.incarnation1 !== 'PURGED');
  if (withStop !== 'never' && mayBegin) {
    const [action, description] =
      withStop === 'hold' ? ['holdStream', 'incarnation 1 is held'] : ['setPurgePaused', 'purges are paused'];
    emit(action, description, { ...state, stop: withStop });
  }
  if (state.stop === 'hold') emit('releaseHold', 'the hold is released', { ...state, stop: 'over' });
  if (state.stop === 'pause') emit('setPurgePaused', 'purges are resumed', { ...state, stop: 'over' });

  if (
    withRestore &&
    !state.isRestored &&
    state.incarnation2 === 'ACTIVE' &&
    state.object2 &&
    isAtRest(state)
  ) {
    for (const incarnation1 of ['PURGING', 'PURGED'] as const) {
      const description = `a backup is restored in which incarnation 1 is ${incarnation1} and incarnation 2 is unknown; purges are resumed`;
      emit('restore', description, restored(state, incarnation1));
    }
  }
};

/** The old cluster has been stopped for longer than its requests live. */
function isAtRest({ uploads, a, b, late }: State): boolean {
  return uploads.length === 0 && late === 'none' && a.step === 'idle' && b.step === 'idle';
}

/** The node's session belonged to the old cluster. Only B leads the new one. */
function restored(state: State, incarnation1: 'PURGING' | 'PURGED'): State {
  return {
    ...state,
    incarnation1,
    incarnation2: 'ABSENT',
    isRestored: true,
    fencePassed: false,
    sweepFenced: false,
    session: 'gone',
    leaseIsSure: false,
    leadership: 'B',
    frozen: 'ABSENT',
    proposal: 'none',
    a: IDLE,
  };
}
