/** The transition relation, and what is promised of it. */
import { catalogActions } from './catalog-actions.js';
import { forgettingNodeActions } from './forgetting-node-actions.js';
import { purgerActions } from './purger-actions.js';
import { sessionActions } from './session-actions.js';
import { copyOf, withUploads, type Purger, type State, type Upload } from './state.js';
import type { Config, Step } from './step.js';
import { stopActions } from './stop-actions.js';
import { storeActions } from './store-actions.js';

export function successors(state: State, config: Config): readonly Step[] {
  const steps: Step[] = [];
  const emit = (action: string, description: string, next: State, broken?: string): void => {
    steps.push({ action, description, next: forgetful(next, config), broken });
  };
  catalogActions(state, config, emit);
  sessionActions(state, config, emit);
  forgettingNodeActions(state, config, emit);
  purgerActions(state, config, emit);
  stopActions(state, config, emit);
  storeActions(state, config, emit);
  return steps;
}

/** Nothing left behind: PURGED, nothing on its way, and something of the incarnation is there. */
export function residue(state: State, { withStray, withRecreated }: Config): string | undefined {
  // No barrier covers a node without a session: what it leaves is for the sweeps.
  if (
    withStray ||
    withRecreated !== 'never' ||
    state.incarnation1 !== 'PURGED' ||
    !state.object1 ||
    !isQuiet(state)
  )
    return undefined;
  return 'left behind: the object of incarnation 1, which is PURGED, and nothing is on its way any more';
}

/** Where each incarnation 1 that is given up can come to: nothing of it is left, and its prefix is free. */
export function isOver(state: State, { layout }: Config): boolean {
  const isFree = layout === 'own' || state.fencePassed;
  // What a stray write left to the next owner of the prefix is that one's.
  const isLeft = state.object1 && !(layout === 'reused' && state.incarnation2 !== 'ABSENT');
  // An incarnation that was begun behind the catalog is in it by then.
  const isKnown = (state.recreated === 'none' && !state.isRestored) || state.incarnation2 !== 'ABSENT';
  return state.incarnation1 === 'PURGED' && isFree && !isLeft && isKnown && isQuiet(state);
}

function isQuiet({ uploads, a, b, late }: State): boolean {
  const underWay = [a, b].some(({ step }) => step === 'prepared' || step === 'confirmed' || step === 'sent');
  return (
    !underWay &&
    late === 'none' &&
    uploads.every(({ incarnation, isFlying }) => incarnation !== 1 || !isFlying)
  );
}

/**
 * Makes states equal that nothing can tell apart any more, so that they are visited once. A node that can never
 * upload again needs no view, and only the store matters to its uploads. A prefix of its own needs no fence.
 */
function forgetful(state: State, { layout, rules, withForgettingNode }: Config): State {
  let next = copyOf(state);
  if (withForgettingNode) return next;
  const hasLost = state.session === 'gone' || (state.session === 'EXPIRED' && rules.leaseChecked);
  if (hasLost && !state.leaseIsSure) {
    if (next.pending !== '' || next.sees !== 0) next = copyOf({ ...next, pending: '', sees: 0, behind: 0 });
    if (next.uploads.some(({ client, isFlying }) => client === 'awaited' || !isFlying)) {
      const flying = next.uploads.filter(({ isFlying }) => isFlying);
      next = withUploads(next, flying.map(forgotten));
    }
  }
  if (layout === 'reused' || (next.a.isFenced && next.b.isFenced)) return next;
  next.a = fenced(next.a);
  next.b = fenced(next.b);
  return next;
}

function forgotten(upload: Upload): Upload {
  return upload.client === 'awaited' ? { ...upload, client: 'unknown' } : upload;
}

function fenced(purger: Purger): Purger {
  return purger.isFenced ? purger : { ...purger, isFenced: true };
}
