/**
 * A second, smaller model: how the leader, the helper, an ingest node and a query node agree that a name is free. It begins where
 * the drain has ended. The first model covers the drain, the requests to the store and the fence, which are single steps here.
 */
import type { SearchStep, System } from './search.js';

export const AGREEMENT_RULES = {
  releaseLasts: 'a released node gets no session until it answers, even after the helper restarts',
  querySessions: 'query nodes have sessions too',
  emptiedFirst: 'the nodes are asked to confirm only after an empty listing',
  forgetsFirst: 'a node confirms only when it no longer has the stream',
  unknownOutcome:
    'after a delete whose outcome is unknown, a node must answer for one upload deadline before it confirms',
  startsUnsure: 'a helper that starts assumes an unknown outcome for a stream that is already emptied',
  allConfirm: 'PURGED waits for the answer of every session',
  listsAgain: 'when all have confirmed, the leader lists the folder again',
  noDeleteAfterPurged: 'no node gets a delete after PURGED',
  newerSpared: 'no node gets a delete while the folder has a newer stream',
  newerEndsWait:
    'a node that cannot get its delete because of a newer stream says so, which counts as its answer',
} as const;
export type AgreementRule = keyof typeof AGREEMENT_RULES;

const KINDS = ['ingest', 'query'] as const;
type Kind = (typeof KINDS)[number];
type Stream = 'none' | 'old' | 'new';

interface NodeState {
  readonly memory: Stream;
  /** A node that is away keeps its memory and its requests. One that is gone never returns. */
  readonly presence: 'up' | 'away' | 'gone';
  readonly hasSession: boolean;
  readonly wasReleased: boolean;
  /** The helper waits for the answer to a delete. */
  readonly isAsked: boolean;
  /** The node may still execute a delete that the helper has given up. */
  readonly hasLateDelete: boolean;
  /** The helper reckons with such a delete. */
  readonly isUnsure: boolean;
  /** In the leader's memory. */
  readonly hasAnswered: boolean;
}

interface State extends Readonly<Record<Kind, NodeState>> {
  readonly phase: 'deleting' | 'emptied' | 'purged';
  /** Whose metadata is in the folder. */
  readonly folder: Stream;
  /** One late upload of the old stream. */
  readonly stray: 'flying' | 'landed' | 'none';
  /** A client has bypassed the gateway, and created the name during the purge. */
  readonly isBypassed: boolean;
}

type Holds = (rule: AgreementRule) => boolean;
type Emit = (action: string, description: string, change: Partial<State>, broken?: string) => void;

export function agreement(off?: AgreementRule): System<State> {
  const holds: Holds = (rule) => rule !== off;
  const node: NodeState = {
    memory: 'none',
    presence: 'up',
    hasSession: true,
    wasReleased: false,
    isAsked: false,
    hasLateDelete: false,
    isUnsure: false,
    hasAnswered: false,
  };
  return {
    initial: {
      phase: 'deleting',
      folder: 'old',
      stray: 'flying',
      isBypassed: false,
      ingest: node,
      query: { ...node, hasSession: holds('querySessions') },
    },
    encode: ({ ingest, query, ...rest }) => [rest, ingest, query].flatMap(Object.values).join(),
    successors: (state) => {
      const steps: SearchStep<State>[] = [];
      const emit: Emit = (action, description, change, broken) => {
        steps.push({ action, description, next: { ...state, ...change }, broken });
      };
      leaderActions(state, holds, emit);
      surroundings(state, holds, emit);
      for (const kind of KINDS) {
        nodeActions(state, kind, emit);
        helperActions(state, kind, holds, emit);
      }
      return steps;
    },
    violation,
    goal: ({ phase }) => phase === 'purged',
  };
}

/** The exceptions, a released node and a client past the gateway, end in an alarm that asks for a restart. */
function violation(state: State): string | undefined {
  if (state.phase !== 'purged' || state.isBypassed) return undefined;
  if (state.stray === 'landed' || state.folder === 'old')
    return 'left behind: an object of the PURGED stream';
  const stale = KINDS.find((kind) => state[kind].memory === 'old' && !state[kind].wasReleased);
  return stale && `the name is free, but the ${stale} node still has the old stream`;
}

function withNodes(state: State, change: (node: NodeState) => Partial<NodeState>): Pick<State, Kind> {
  const { ingest, query } = state;
  return { ingest: { ...ingest, ...change(ingest) }, query: { ...query, ...change(query) } };
}

function withoutObjects({ stray }: State): Partial<State> {
  return { folder: 'none', stray: stray === 'landed' ? 'none' : stray };
}

function leaderActions(state: State, holds: Holds, emit: Emit): void {
  const { phase, folder, stray } = state;
  const hasOld = folder === 'old' || (folder === 'none' && stray === 'landed');
  const unanswered = withNodes(state, () => ({ hasAnswered: false }));
  const purged = { phase: 'purged', ...unanswered } as const;
  if (phase === 'purged') return;
  if (hasOld && (phase === 'deleting' || !holds('emptiedFirst')))
    emit('removeObjects', 'the leader empties the folder', withoutObjects(state));
  if (phase === 'deleting') {
    if (folder === 'new')
      emit('markPurged', 'the leader spares the newer stream, and commits PURGED', purged);
    else if (!hasOld || !holds('emptiedFirst'))
      emit('markEmptied', 'the leader asks the nodes to confirm', { phase: 'emptied' });
    return;
  }
  emit('leadershipChanges', 'the new leader knows no answers', unanswered);
  if (holds('allConfirm') && KINDS.some((kind) => state[kind].hasSession && !state[kind].hasAnswered)) return;
  if (hasOld && holds('listsAgain'))
    emit('purgeAgain', 'the leader finds an object, and begins again', { phase: 'deleting', ...unanswered });
  else emit('markPurged', 'the leader commits PURGED', purged);
}

function surroundings(state: State, holds: Holds, emit: Emit): void {
  const { phase, folder, stray } = state;
  // What lands after PURGED is for the sweeps.
  if (stray === 'flying' && phase === 'emptied')
    emit('uploadLands', 'a late upload of the old stream lands', { stray: 'landed' });
  if (folder === 'none' && phase === 'purged')
    emit('createStream', 'the fence has passed, and the name is used again', { folder: 'new' });
  // Nothing can protect such a stream from a delete that is already on its way.
  if (folder === 'none' && phase !== 'purged' && !KINDS.some((kind) => hasDelete(state[kind])))
    emit('bypassGateway', 'a client creates the name again, past the gateway', {
      folder: 'new',
      isBypassed: true,
    });
  emit(
    'helperRestarts',
    'the helper restarts, and opens new sessions',
    withNodes(state, (node) => ({
      hasSession: node.hasSession || (node.wasReleased && !holds('releaseLasts')),
      isAsked: false,
      hasLateDelete: hasDelete(node),
      isUnsure: phase === 'emptied' && holds('startsUnsure'),
      hasAnswered: false,
    })),
  );
}

function hasDelete({ isAsked, hasLateDelete }: NodeState): boolean {
  return isAsked || hasLateDelete;
}

function nodeActions(state: State, kind: Kind, emit: Emit): void {
  const node = state[kind];
  const to = (change: Partial<NodeState>): Partial<State> => ({ [kind]: { ...node, ...change } });
  if (node.presence !== 'up') {
    // An operator releases a node once, and perhaps one that still runs.
    if (!node.wasReleased && !hasDelete(node))
      emit(
        'release',
        `an operator releases the ${kind} node`,
        to({ hasSession: false, wasReleased: true, hasAnswered: false }),
      );
    if (node.presence === 'away')
      emit('nodeReturns', `the ${kind} node answers again`, to({ presence: 'up' }));
    return;
  }
  if (!node.wasReleased) {
    emit('nodeFreezes', `the ${kind} node stops answering`, to({ presence: 'away' }));
    emit(
      'nodeDies',
      `the ${kind} node is gone for good`,
      to({ presence: 'gone', memory: 'none', isAsked: false, hasLateDelete: false }),
    );
  }
  if (node.memory === 'none' && state.folder !== 'none')
    emit(
      'nodeLoads',
      `the ${kind} node loads the ${state.folder} stream from the folder`,
      to({ memory: state.folder }),
    );
  const isHit = (kind === 'query' ? state.folder : node.memory) === 'new';
  const execute = (action: string, which: string, change: Partial<NodeState>): void =>
    emit(
      action,
      `the ${kind} node executes ${which}`,
      { ...to({ ...change, memory: 'none' }), ...(kind === 'query' && withoutObjects(state)) },
      isHit ? `the ${kind} node destroys events of the new stream` : undefined,
    );
  if (node.isAsked) execute('deleteSucceeds', 'the delete', { isAsked: false });
  if (node.hasLateDelete)
    execute('lateDelete', 'the delete that the helper has given up', { hasLateDelete: false });
}

function helperActions(state: State, kind: Kind, holds: Holds, emit: Emit): void {
  const { phase, folder, [kind]: node } = state;
  const to = (change: Partial<NodeState>): Partial<State> => ({ [kind]: { ...node, ...change } });
  if (node.isAsked) {
    emit(
      'deleteTimesOut',
      `the helper gives up its delete to the ${kind} node`,
      to({ isAsked: false, hasLateDelete: true, isUnsure: holds('unknownOutcome') }),
    );
    return;
  }
  if (node.presence !== 'up') return;
  if (!node.hasSession) {
    if (node.wasReleased)
      emit('openSession', `the ${kind} node gets a session again`, to({ hasSession: true }));
    return;
  }
  if (node.isUnsure && !node.hasLateDelete)
    emit('deadlinePasses', `the ${kind} node has answered for one upload deadline`, to({ isUnsure: false }));
  if (node.hasAnswered) return;
  const isHeld = node.memory !== 'none';
  const isOccupied = folder === 'new' && holds('newerSpared');
  if (isHeld && !isOccupied && (phase === 'emptied' || (phase === 'purged' && !holds('noDeleteAfterPurged'))))
    emit('sendDelete', `the helper sends the ${kind} node a delete`, to({ isAsked: true }));
  if (phase !== 'emptied' || node.isUnsure) return;
  if (!isHeld || !holds('forgetsFirst'))
    emit('confirm', `the helper confirms for the ${kind} node`, to({ hasAnswered: true }));
  else if (isOccupied && holds('newerEndsWait'))
    emit(
      'reportOccupied',
      `the helper reports a newer stream for the ${kind} node`,
      to({ hasAnswered: true }),
    );
}
