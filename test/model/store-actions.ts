/** What the store and the way to it make of uploads and delete requests. */
import * as may from './guards.js';
import { IDLE, withPurger, withUploads, type Incarnation, type State, type Upload } from './state.js';
import type { Actions, Config, Emit } from './step.js';

export const storeActions: Actions = (state, config, emit) => {
  uploads(state, config, emit);
  strayNode(state, config, emit);
  requests(state, config, emit);
};

/** P8, P12: a node that no session speaks for. */
const strayNode: Actions = (state, { withRecreated }, emit) => {
  if (state.incarnation2 !== 'ABSENT') return;
  const isPurged = state.incarnation1 === 'PURGED';
  if (state.strays > 0 && isPurged && state.recreated === 'none') {
    const next: State = { ...state, strays: state.strays - 1, object1: true };
    emit('uploadLands', 'a node without a session writes below the prefix of incarnation 1', next);
  }
  const isSent = state.a.step === 'sent' || state.b.step === 'sent' || state.late !== 'none';
  if (withRecreated === 'never' || (withRecreated === 'betweenRequests' && isSent)) return;
  if (state.recreated === 'none' && (isPurged || state.incarnation1 === 'PURGING')) {
    const next: State = { ...state, recreated: 'metadata' };
    emit('streamRecreated', 'a node makes the stream anew, behind the catalog: its metadata is there', next);
  }
  if (state.recreated === 'metadata') {
    const next: State = { ...state, recreated: 'data', object1: false, object2: true };
    emit('streamRecreated', 'the new incarnation has an object, under a key that the old one had', next);
  }
};

const uploads: Actions = (state, { layout }, emit) => {
  state.uploads.forEach((upload, at) => {
    const { incarnation, client, isFlying } = upload;
    const others = state.uploads.filter((_, index) => index !== at);
    const becomes = (after: Partial<Upload>): State =>
      withUploads(state, [...others, { ...upload, ...after }]);

    if (isFlying) {
      const landed = stored(client === 'stray' ? withUploads(state, others) : becomes({ isFlying: false }));
      emit('uploadLands', `the store has the object of incarnation ${incarnation}`, landed);
      if (client === 'awaited') {
        const known = stored(withUploads(state, others));
        emit(
          'uploadSucceeds',
          `the store has the object of incarnation ${incarnation}, and the node knows`,
          known,
        );
      }
    } else if (client === 'awaited') {
      emit(
        'uploadAnswered',
        `the node learns that its upload of incarnation ${incarnation} is done`,
        withUploads(state, others),
      );
    }
    if (client === 'awaited') {
      emit(
        'uploadLost',
        `the node gives up an upload of incarnation ${incarnation}: outcome unknown`,
        becomes({ client: 'unknown' }),
      );
    }
    const never = isFlying ? ', and was never applied' : '';
    const over = withUploads(state, others);
    emit(
      'uploadDeadlinePasses',
      `an upload of incarnation ${incarnation} is past its deadline${never}`,
      over,
    );

    function stored(from: State): State {
      if (incarnation === 1)
        return { ...from, object1: true, object2: layout === 'reused' ? false : from.object2 };
      return { ...from, object2: true, object1: layout === 'reused' ? false : from.object1 };
    }
  });
};

const requests: Actions = (state, config, emit) => {
  for (const leader of ['A', 'B'] as const) {
    const { step, isFenced, ifIncarnation } = leader === 'A' ? state.a : state.b;
    if (step === 'prepared' || step === 'confirmed') {
      emit('deleteDies', `the delete in ${leader}'s hand expires`, withPurger(state, leader, IDLE));
    }
    if (step !== 'sent') continue;
    // With P4 an answer is worth nothing, so that the purger is as before.
    const answered = config.rules.emptyListing ? IDLE : ({ ...IDLE, step: 'answered' } as const);
    const ended = withPurger(state, leader, answered);
    carriedOut(ended, config, { ifIncarnation, what: `${leader}'s delete` }, emit);
    emit('deleteDies', `${leader}'s delete is never carried out, whatever the answer says`, ended);
    if (state.late !== 'none') continue;
    const late = isFenced ? 'fenced' : 'unfenced';
    const repeated: State = { ...ended, late, lateIfIncarnation: ifIncarnation };
    emit('deleteTimesOut', `${leader} gives its delete up: outcome unknown`, repeated);
    carriedOut(repeated, config, { ifIncarnation, what: `${leader}'s delete, to be repeated,` }, emit);
  }
  if (state.late !== 'none') {
    const ended: State = { ...state, late: 'none', lateIfIncarnation: 0 };
    carriedOut(ended, config, { ifIncarnation: state.lateIfIncarnation, what: 'the late delete' }, emit);
    emit('deleteDies', 'the late delete is never carried out', ended);
  }
};

/** The key is that of incarnation 1's object; where the prefix is reused, of whatever lies there now. */
function carriedOut(
  state: State,
  { layout }: Config,
  { ifIncarnation, what }: { readonly ifIncarnation: Incarnation | 0; readonly what: string },
  emit: Emit,
): void {
  const action = 'deleteLands';
  const owner: Incarnation | undefined = state.object1
    ? 1
    : layout === 'reused' && state.object2
      ? 2
      : undefined;
  if (owner === undefined) {
    emit(action, `${what} finds nothing`, state);
    return;
  }
  if (ifIncarnation !== 0 && ifIncarnation !== owner) {
    emit(action, `${what} finds another object than was listed, and takes nothing`, state);
    return;
  }
  const incarnation = owner === 1 ? state.incarnation1 : state.incarnation2;
  const next: State = owner === 1 ? { ...state, object1: false } : { ...state, object2: false };
  const isUnknown = owner === 2 && incarnation === 'ABSENT';
  const broken =
    may.takesLivingObject({ state: incarnation }) || isUnknown
      ? `deleted too early: the object of incarnation ${owner}, which is ${isUnknown ? 'not in the catalog yet' : incarnation}`
      : undefined;
  emit(action, `${what} takes the object of incarnation ${owner} (${incarnation})`, next, broken);
}
