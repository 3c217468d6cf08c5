/**
 * The sequential specification of one stream name, as its callers see it: what `StreamService` promises,
 * written down a second time and without a log. One state holds all incarnations of the name.
 *
 * The model does not guess facts that a caller cannot see:
 * - Revisions and incarnations are log indexes. A change whose index no client has seen yet has an unknown
 *   one with a lower bound; the first answer that shows it settles it, and it must lie above the bound: the
 *   log has one order.
 * - DELETED -> DRAINING -> PURGING -> PURGED (-> forgotten) happens by itself once a grace period is over; callers see
 *   PURGING for both in the middle, each with a revision of its own. PURGING repeats whenever the prefix is emptied. An incarnation's
 *   state here is the earliest it may be in; an answer that shows a later one moves it there. Deferring the
 *   step to the last moment allows everything that an earlier moment would.
 *
 * Not checked here: when a grace period ends, and prefixes of *other* names, whose refusals are taken as given.
 */
import type { Model } from './types.js';

export type LifecycleState = 'ACTIVE' | 'DELETED' | 'PURGING' | 'PURGED';

export type StreamInput =
  /** `prefix`: chosen by the caller; '' or absent for the default, which no other incarnation shares. */
  | { readonly kind: 'create'; readonly prefix?: string }
  | { readonly kind: 'get'; readonly incarnation?: number }
  | {
      readonly kind: 'delete';
      readonly incarnation?: number;
      readonly ifRevision?: number;
      readonly allowMissing?: boolean;
    }
  | { readonly kind: 'undelete'; readonly incarnation?: number; readonly ifRevision?: number }
  /** The first half of an undelete by name: a read that finds no DELETED incarnation except the one of its answer. */
  | { readonly kind: 'choose' };

export type StreamOutput =
  /** A read: the record. */
  | {
      readonly kind: 'record';
      readonly incarnation: number;
      readonly revision: number;
      readonly state: LifecycleState;
    }
  /** A write that succeeded, on this incarnation. What its answer showed beyond that is a read of its own. */
  | { readonly kind: 'done'; readonly incarnation: number }
  /** A delete with `allowMissing` that found no stream. */
  | { readonly kind: 'nothing' }
  /** The catalog's own refusals; not those of a node that did not propose. */
  | { readonly kind: 'refused'; readonly reason: string };

interface Incarnation {
  /** 0: no client has seen it yet. */
  readonly incarnation: number;
  /** The incarnation is above this. */
  readonly incarnationAbove: number;
  readonly prefix: string;
  /** The earliest state that the incarnation can be in. */
  readonly state: LifecycleState | 'DRAINING' | 'FORGOTTEN';
  /** Of the last change; 0: no client has seen it yet. */
  readonly revision: number;
  readonly revisionAbove: number;
  /** Not changed since its creation: its revision is its incarnation. */
  readonly isFresh: boolean;
}

export interface StreamModelState {
  readonly incarnations: readonly Incarnation[];
  /** A place in `incarnations`, or -1. */
  readonly current: number;
  /** The highest log index known to be in the past: later changes have higher ones. */
  readonly floor: number;
}

export interface StreamModelOptions {
  /**
   * Purged streams may be forgotten, and their names answered NOT_FOUND again. False where the run is
   * shorter than the time to the last sweep: an early NOT_FOUND is then a violation. Default false.
   */
  readonly forgets?: boolean;
}

type States = readonly StreamModelState[];

const ORDER = [
  'ACTIVE',
  'DELETED',
  'DRAINING',
  'PURGING',
  'PURGED',
  'FORGOTTEN',
] as const satisfies readonly Incarnation['state'][];
/** These steps happen without a caller. Each has its own revision. */
const BY_ITSELF = ['DRAINING', 'PURGING', 'PURGED'] as const;
const NONE: States = [];

export function streamModel(
  options: StreamModelOptions = {},
): Model<StreamModelState, StreamInput, StreamOutput> {
  const forgets = options.forgets ?? false;
  return {
    initial: { incarnations: [], current: -1, floor: 0 },
    step(state, input, output) {
      switch (input.kind) {
        case 'create':
          return stepCreate(state, input, output);
        case 'get':
          return output === undefined ? NONE : stepGet(state, input, output, forgets);
        case 'delete':
          return stepDelete(state, input, output, forgets);
        case 'undelete':
          return stepUndelete(state, input, output, forgets);
        case 'choose':
          return output?.kind === 'done' ? stepChoose(state, output.incarnation) : NONE;
      }
    },
    isRead: ({ kind }) => kind === 'get' || kind === 'choose',
    key: ({ incarnations, current, floor }) =>
      `${floor},${current};${incarnations
        .map(
          (stream) =>
            `${stream.incarnation === 0 ? `>${stream.incarnationAbove}` : stream.incarnation}${ORDER.indexOf(stream.state)}` +
            `${stream.revision === 0 ? `>${stream.revisionAbove}` : `@${stream.revision}`}${stream.isFresh ? '!' : ''}${stream.prefix}`,
        )
        .join(';')}`,
    describeState,
    describeOperation,
  };
}

// ----------------------------------------------------------------------------------------- creates

function stepCreate(
  state: StreamModelState,
  input: Extract<StreamInput, { kind: 'create' }>,
  output: StreamOutput | undefined,
): States {
  const prefix = input.prefix ?? '';
  const current = state.incarnations[state.current];
  if (output?.kind === 'refused') {
    if (output.reason === 'STREAM_EXISTS') return current?.state === 'ACTIVE' ? [state] : NONE;
    if (current?.state === 'ACTIVE') return NONE;
    if (output.reason === 'PREFIX_OVERLAP') return prefix === '' ? NONE : [state];
    // An earlier incarnation owns an overlapping prefix, or released it too recently.
    const isInTheWay = state.incarnations.some((stream) => stream.prefix !== '');
    return output.reason === 'PURGE_PENDING' && isInTheWay ? [state] : NONE;
  }
  if (current?.state === 'ACTIVE') return NONE;
  // C1: a prefix has at most one owner that is not PURGED.
  let { incarnations } = state;
  for (const [at, stream] of state.incarnations.entries()) {
    if (prefix === '' || stream.prefix !== prefix) continue;
    if (stream.state === 'ACTIVE') return NONE;
    incarnations = replace(incarnations, at, advance(stream, 'PURGED'));
  }
  const next = (stream: Incarnation, floor: number): StreamModelState => ({
    incarnations: [...incarnations, stream],
    current: incarnations.length,
    floor,
  });
  const unseen: Incarnation = {
    incarnation: 0,
    incarnationAbove: state.floor,
    prefix,
    state: 'ACTIVE',
    revision: 0,
    revisionAbove: state.floor,
    isFresh: true,
  };
  if (output === undefined) return [next(unseen, state.floor)];
  if (output.kind !== 'done' || output.incarnation <= state.floor) return NONE;
  const { incarnation } = output;
  return [next({ ...unseen, incarnation, revision: incarnation }, incarnation)];
}

// ------------------------------------------------------------------------------------------- reads

function stepGet(
  state: StreamModelState,
  input: Extract<StreamInput, { kind: 'get' }>,
  output: StreamOutput,
  forgets: boolean,
): States {
  if (output.kind === 'refused') return missing(state, input.incarnation ?? 0, output.reason, forgets);
  if (output.kind !== 'record') return NONE;
  const wanted = input.incarnation ?? 0;
  if (wanted !== 0 && wanted !== output.incarnation) return NONE;
  return incarnationsOf(state, wanted).flatMap(([at, before]) => {
    const settled = settle(before, at, output.incarnation);
    return settled === undefined ? [] : show(settled, at, output);
  });
}

/** The record as answered, or nothing if this incarnation cannot match the answer. */
function show(
  state: StreamModelState,
  at: number,
  { state: shown, revision }: Extract<StreamOutput, { kind: 'record' }>,
): States {
  const seen = shown === 'PURGING' ? (['DRAINING', 'PURGING'] as const) : [shown];
  return seen.flatMap((as) => showAs(state, at, as, revision));
}

function showAs(state: StreamModelState, at: number, as: Incarnation['state'], revision: number): States {
  const incarnation = state.incarnations[at];
  if (incarnation === undefined || ORDER.indexOf(as) < ORDER.indexOf(incarnation.state)) return NONE;
  if (as !== incarnation.state && incarnation.state === 'ACTIVE') return NONE;
  const moved =
    incarnation.revision === revision && as === incarnation.state ? incarnation : advance(incarnation, as);
  if (moved.revision !== 0 ? moved.revision !== revision : revision <= moved.revisionAbove) return NONE;
  if (revision < moved.incarnation) return NONE;
  return [
    {
      ...state,
      incarnations: replace(state.incarnations, at, { ...moved, revision }),
      floor: Math.max(state.floor, revision),
    },
  ];
}

// ------------------------------------------------------------------------------ deletes, undeletes

function stepDelete(
  state: StreamModelState,
  input: Extract<StreamInput, { kind: 'delete' }>,
  output: StreamOutput | undefined,
  forgets: boolean,
): States {
  const wanted = input.incarnation ?? 0;
  if (output?.kind === 'nothing') {
    // Or the client repeated the request, and the stream was forgotten between the first execution and the answer.
    const executed = forgets ? [...deleted(state, input, undefined), ...deletedBefore(state, input)] : NONE;
    return input.allowMissing === true
      ? [...missing(state, wanted, 'STREAM_NOT_FOUND', forgets), ...executed]
      : executed;
  }
  if (output?.kind === 'refused') {
    const { reason } = output;
    if (reason === 'ETAG_MISMATCH')
      return etagMismatches(incarnationsOf(state, wanted), input.ifRevision ?? 0);
    if (reason === 'STREAM_NOT_FOUND') {
      return input.allowMissing === true ? NONE : missing(state, wanted, reason, forgets);
    }
    if (reason !== 'INCARNATION_MISMATCH' || wanted === 0) return NONE;
    // An older incarnation is there to be read, but a delete of it is refused once there is a newer one.
    const current = state.incarnations[state.current];
    const isCurrent = current?.incarnation === wanted;
    return current === undefined || isCurrent ? NONE : [state];
  }
  if (output?.kind === 'record') return NONE;
  // Without an answer, a delete that changes nothing can be ignored.
  if (output === undefined) return deleted(state, input, undefined);
  return [...deleted(state, input, output.incarnation), ...deletedBefore(state, input, output.incarnation)];
}

type Delete = Extract<StreamInput, { kind: 'delete' }>;

/** The states after a delete of an ACTIVE incarnation. `incarnation`: of the answer; undefined if it has none. */
function deleted(state: StreamModelState, input: Delete, incarnation?: number): States {
  return toDelete(state, input, incarnation)
    .filter(([at, each]) => each.incarnations[at]?.state === 'ACTIVE')
    .map(([at, each]) => change(each, at, 'DELETED'));
}

/** The states after a delete of an incarnation that was deleted already. */
function deletedBefore(state: StreamModelState, input: Delete, incarnation?: number): States {
  return toDelete(state, input, incarnation)
    .filter(([at, each]) => each.incarnations[at]?.state !== 'ACTIVE')
    .map(([, each]) => each);
}

function toDelete(
  state: StreamModelState,
  input: Delete,
  incarnation: number | undefined,
): (readonly [at: number, state: StreamModelState])[] {
  const wanted = input.incarnation ?? 0;
  return incarnationsOf(state, wanted).flatMap(([at, before]) => {
    // Named by its number: only the current incarnation, or any where there is no current one.
    if (wanted !== 0 && state.current >= 0 && at !== state.current) return [];
    const settled = incarnation === undefined ? before : settle(before, at, incarnation);
    if (settled === undefined) return [];
    return withRevision(settled, at, input.ifRevision ?? 0).map((each) => [at, each] as const);
  });
}

function stepChoose(state: StreamModelState, incarnation: number): States {
  return incarnationsOf(state, incarnation).map(([chosen, each]) => ({
    ...each,
    incarnations: each.incarnations.map((stream, at) =>
      at === chosen || stream.state !== 'DELETED' ? stream : advance(stream, 'DRAINING'),
    ),
  }));
}

/** Without an incarnation it is an undelete by name whose answer does not say which incarnation was chosen. */
function stepUndelete(
  state: StreamModelState,
  input: Extract<StreamInput, { kind: 'undelete' }>,
  output: StreamOutput | undefined,
  forgets: boolean,
): States {
  const wanted = input.incarnation ?? 0;
  const incarnations = wanted === 0 ? everyIncarnation(state) : incarnationsOf(state, wanted);
  if (output?.kind === 'refused') {
    const { reason } = output;
    if (reason === 'ETAG_MISMATCH') return etagMismatches(incarnations, input.ifRevision ?? 0);
    if (reason === 'INCARNATION_MISMATCH' && wanted === 0) {
      const isAmbiguous =
        state.incarnations.filter((incarnation) => incarnation.state === 'DELETED').length > 1;
      // Or the chosen incarnation was forgotten before the change.
      return isAmbiguous || (forgets && state.incarnations.length > 1) ? [state] : NONE;
    }
    if (reason === 'STREAM_NOT_FOUND' || reason === 'INCARNATION_MISMATCH') {
      return missing(state, wanted, reason, forgets);
    }
    return incarnations.flatMap(([at, before]) =>
      withRevision(before, at, input.ifRevision ?? 0).flatMap((each): States => {
        const incarnation = each.incarnations[at];
        if (incarnation === undefined) return [];
        if (reason === 'STREAM_NOT_DELETED') return incarnation.state === 'ACTIVE' ? [each] : [];
        if (incarnation.state === 'ACTIVE') return [];
        if (reason === 'PURGE_STARTED') {
          if (ORDER.indexOf(incarnation.state) >= ORDER.indexOf('DRAINING')) return [each];
          // Under a condition on the revision the record has not moved since it was read.
          if ((input.ifRevision ?? 0) !== 0) return [];
          return [
            { ...each, incarnations: replace(each.incarnations, at, advance(incarnation, 'DRAINING')) },
          ];
        }
        const isCovered = at !== each.current && each.incarnations[each.current]?.state === 'ACTIVE';
        return reason === 'STREAM_EXISTS' && incarnation.state === 'DELETED' && isCovered ? [each] : [];
      }),
    );
  }
  if (output !== undefined && output.kind !== 'done') return NONE;
  return incarnations.flatMap(([at, before]) => {
    const settled = output === undefined ? before : settle(before, at, output.incarnation);
    if (settled === undefined) return [];
    if (at !== settled.current && settled.incarnations[settled.current]?.state === 'ACTIVE') return [];
    return withRevision(settled, at, input.ifRevision ?? 0)
      .filter((each) => each.incarnations[at]?.state === 'DELETED')
      .map((each) => ({ ...change(each, at, 'ACTIVE'), current: at }));
  });
}

// ------------------------------------------------------------------------------------------- parts

/** The incarnations that a selector may mean. An incarnation that no client has seen yet may be the one. */
function incarnationsOf(
  state: StreamModelState,
  wanted: number,
): (readonly [at: number, state: StreamModelState])[] {
  if (wanted === 0) return state.current < 0 ? [] : [[state.current, state]];
  const exact = state.incarnations.findIndex((stream) => stream.incarnation === wanted);
  if (exact >= 0) return state.incarnations[exact]?.state === 'FORGOTTEN' ? [] : [[exact, state]];
  return state.incarnations.flatMap((_, at) => {
    const settled = settle(state, at, wanted);
    return settled === undefined ? [] : [[at, settled] as const];
  });
}

function everyIncarnation(state: StreamModelState): ReturnType<typeof incarnationsOf> {
  return state.incarnations.flatMap((incarnation, at) =>
    incarnation.state === 'FORGOTTEN' ? [] : [[at, state] as const],
  );
}

/** The same state, knowing that the incarnation at `at` has this incarnation; undefined when it has another. */
function settle(state: StreamModelState, at: number, incarnation: number): StreamModelState | undefined {
  const stream = state.incarnations[at];
  if (stream === undefined || stream.state === 'FORGOTTEN') return undefined;
  if (stream.incarnation !== 0) return stream.incarnation === incarnation ? state : undefined;
  const isTaken = state.incarnations.some((other) => other.incarnation === incarnation);
  if (isTaken || incarnation <= stream.incarnationAbove) return undefined;
  if (stream.revision !== 0 && stream.revision < incarnation) return undefined;
  const settled: Incarnation = stream.isFresh
    ? { ...stream, incarnation, revision: incarnation }
    : { ...stream, incarnation, revisionAbove: Math.max(stream.revisionAbove, incarnation) };
  return {
    ...state,
    incarnations: replace(state.incarnations, at, settled),
    floor: Math.max(state.floor, incarnation),
  };
}

/** A refusal because no such incarnation is known. */
function missing(state: StreamModelState, wanted: number, reason: string, forgets: boolean): States {
  const current = state.incarnations[state.current];
  const known = wanted === 0 ? -1 : state.incarnations.findIndex((stream) => stream.incarnation === wanted);
  if (known >= 0 && state.incarnations[known]?.state !== 'FORGOTTEN') {
    const gone = forgets ? forget(state, known) : undefined;
    return gone === undefined ? NONE : missing(gone, wanted, reason, forgets);
  }
  if (reason === 'INCARNATION_MISMATCH') return wanted !== 0 && current !== undefined ? [state] : NONE;
  if (reason !== 'STREAM_NOT_FOUND') return NONE;
  if (current === undefined) return [state];
  const gone = forgets ? forget(state, state.current) : undefined;
  return gone === undefined ? NONE : [gone];
}

function forget(state: StreamModelState, at: number): StreamModelState | undefined {
  const incarnation = state.incarnations[at];
  if (incarnation === undefined || incarnation.state === 'ACTIVE') return undefined;
  return {
    ...state,
    incarnations: replace(state.incarnations, at, advance(incarnation, 'FORGOTTEN')),
    current: state.current === at ? -1 : state.current,
  };
}

/** An incarnation whose revision is not `ifRevision`, or no longer. */
function etagMismatches(incarnations: ReturnType<typeof incarnationsOf>, ifRevision: number): States {
  if (ifRevision === 0) return NONE;
  return incarnations.flatMap(([at, before]): States => {
    const incarnation = before.incarnations[at];
    if (incarnation === undefined) return [];
    if (incarnation.revision !== ifRevision) return [before];
    // It may have moved on by itself in the meantime.
    const later = BY_ITSELF.find((each) => mayAdvance(incarnation, each));
    if (incarnation.state === 'ACTIVE' || later === undefined) return [];
    return [{ ...before, incarnations: replace(before.incarnations, at, advance(incarnation, later)) }];
  });
}

/** The condition on the revision holds (0: no condition). It reveals a revision that was unknown. */
function withRevision(state: StreamModelState, at: number, ifRevision: number): States {
  const incarnation = state.incarnations[at];
  if (incarnation === undefined) return NONE;
  if (ifRevision === 0 || incarnation.revision === ifRevision) return [state];
  const withEtag = (seen: Incarnation): States =>
    ifRevision > seen.revisionAbove
      ? [{ ...state, incarnations: replace(state.incarnations, at, { ...seen, revision: ifRevision }) }]
      : NONE;
  const asItIs = incarnation.revision === 0 ? withEtag(incarnation) : NONE;
  if (incarnation.state === 'ACTIVE') return asItIs;
  const later = BY_ITSELF.filter((to) => mayAdvance(incarnation, to));
  return [...asItIs, ...later.flatMap((to) => withEtag(advance(incarnation, to)))];
}

/** A caller's change: its index lies above everything known. */
function change(state: StreamModelState, at: number, to: LifecycleState): StreamModelState {
  const incarnation = state.incarnations[at];
  if (incarnation === undefined) return state;
  const changed: Incarnation = {
    ...incarnation,
    state: to,
    revision: 0,
    revisionAbove: state.floor,
    isFresh: false,
  };
  return { ...state, incarnations: replace(state.incarnations, at, changed) };
}

function mayAdvance({ state }: Incarnation, to: Incarnation['state']): boolean {
  return ORDER.indexOf(to) > ORDER.indexOf(state) || (state === 'PURGING' && to === 'PURGING');
}

/** A change that happened by itself at some time after the last one. */
function advance(incarnation: Incarnation, to: Incarnation['state']): Incarnation {
  if (!mayAdvance(incarnation, to)) return incarnation;
  const revisionAbove = Math.max(incarnation.revision, incarnation.revisionAbove);
  return { ...incarnation, state: to, revision: 0, revisionAbove, isFresh: false };
}

function replace(
  incarnations: readonly Incarnation[],
  at: number,
  incarnation: Incarnation,
): readonly Incarnation[] {
  return incarnations.map((each, place) => (place === at ? incarnation : each));
}

// ------------------------------------------------------------------------------------- description

function describeState({ incarnations, current }: StreamModelState): string {
  if (incarnations.length === 0) return 'no life of the name';
  return incarnations
    .map((stream, at) => {
      const incarnation =
        stream.incarnation === 0 ? `some above ${stream.incarnationAbove}` : stream.incarnation;
      const revision = stream.revision === 0 ? `some above ${stream.revisionAbove}` : stream.revision;
      const later = stream.state === 'ACTIVE' || stream.state === 'FORGOTTEN' ? '' : ' or later';
      return `${at === current ? 'current ' : ''}incarnation ${incarnation}: ${stream.state}${later}, revision ${revision}`;
    })
    .join('; ');
}

function describeOperation(input: StreamInput, output: StreamOutput | undefined): string {
  const { kind, ...rest } = input;
  const facts = Object.entries(rest).map(([name, value]) => `${name} ${String(value)}`);
  const asked = facts.length === 0 ? kind : `${kind} (${facts.join(', ')})`;
  return `${asked} -> ${output === undefined ? 'unknown' : describeOutput(output)}`;
}

function describeOutput(output: StreamOutput): string {
  switch (output.kind) {
    case 'record':
      return `incarnation ${output.incarnation} ${output.state}, revision ${output.revision}`;
    case 'done':
      return `done, incarnation ${output.incarnation}`;
    case 'nothing':
      return 'nothing there';
    case 'refused':
      return output.reason;
  }
}
