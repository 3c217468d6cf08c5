/**
 * The possible outcomes of a command, and the functions that create them. Every outcome follows a cell of the transition table:
 * a cell that changes nothing gives `settled`, a change of state `moved`, and a change of purge fields only `updated`.
 */
import { assert } from '../../shared/assert.js';
import { LIFECYCLE, type Transition, lifecycleStateOf } from './lifecycle.js';
import { isSameTotals } from './purges/totals.js';
import { incarnationNotFound, refuseStream } from './refusals.js';
import type {
  CatalogReader,
  CatalogWrite,
  CommandResult,
  EventKind,
  Incarnation,
  CatalogSummary,
  PurgeProgress,
  Refusal,
  Revision,
  SessionRecord,
  StreamCommandKind,
  StreamRecord,
} from './types.js';

export interface ExecutionContext {
  readonly reader: CatalogReader;
  /** The index of the entry: the revision that its changes get. 0 for a validation without an entry (AIP-163). */
  readonly index: Revision;
  /** Committed time at this entry (C3). */
  readonly nowMs: number;
}

/** `before` undefined: a new incarnation. `after` undefined: forgotten. */
export interface StreamChange {
  readonly before: StreamRecord | undefined;
  readonly after: StreamRecord | undefined;
  /** Undefined: watches get no event. */
  readonly event: EventKind | undefined;
  /** The new value of the name's `current` key. Undefined: unchanged. */
  readonly current: Incarnation | 'deleted' | undefined;
  /** Prefix nodes and receipts. */
  readonly writes: readonly CatalogWrite[];
}

export type Outcome =
  | { readonly kind: 'refused'; readonly refusal: Refusal }
  | { readonly kind: 'unchanged'; readonly stream: StreamRecord | undefined }
  | { readonly kind: 'changed'; readonly change: StreamChange }
  | {
      readonly kind: 'clusterPauseChanged';
      readonly change: Partial<
        Pick<CatalogSummary, 'purgesPaused' | 'pause' | 'pausedByRestore' | 'outdatedBecause'>
      >;
      readonly write?: CatalogWrite;
    }
  | { readonly kind: 'bucketBound'; readonly bucketId: string }
  /** A record that exists once in the cluster. */
  | {
      readonly kind: 'clusterRecordChanged';
      readonly write: CatalogWrite;
      readonly enablesGuards?: boolean;
      /** No backup needs to save this change. */
      readonly keepsRevision?: true;
    }
  | { readonly kind: 'sessionUnchanged'; readonly session: SessionRecord | undefined }
  /** `before` undefined: opened. `after` undefined: gone. */
  | {
      readonly kind: 'sessionChanged';
      readonly before: SessionRecord | undefined;
      readonly after: SessionRecord | undefined;
      /** See `ExpireSession`. */
      readonly keepsNoData?: true;
    };

/** The outcome as callers see it. For a forgotten stream or a deleted session, the result contains its last record. */
export function resultOf(outcome: Outcome): CommandResult {
  switch (outcome.kind) {
    case 'refused':
      return { ok: false, refusal: outcome.refusal };
    case 'unchanged':
      return { ok: true, stream: outcome.stream, changed: false };
    case 'changed':
      return { ok: true, stream: outcome.change.after ?? outcome.change.before, changed: true };
    case 'clusterPauseChanged':
    case 'bucketBound':
    case 'clusterRecordChanged':
      return { ok: true, stream: undefined, changed: true };
    case 'sessionUnchanged':
      return { ok: true, stream: undefined, session: outcome.session, changed: false };
    case 'sessionChanged':
      return { ok: true, stream: undefined, session: outcome.after ?? outcome.before, changed: true };
  }
}

export function transitionOf(stream: StreamRecord | undefined, command: StreamCommandKind): Transition {
  return LIFECYCLE[lifecycleStateOf(stream)][command];
}

/** The outcome of a cell that changes nothing. `incarnation`: the one that was requested, if none was found. */
export function settled(
  transition: Transition,
  stream: StreamRecord | undefined,
  incarnation: Incarnation = 0,
): Outcome {
  if (transition.kind === 'unchanged') return unchanged(stream);
  if (transition.kind === 'notFound') return refused(incarnationNotFound(incarnation));
  assert(
    transition.kind === 'refuse' && stream !== undefined,
    () => `a ${transition.kind} transition cannot be settled`,
  );
  return refused(refuseStream(transition.reason, stream, transition.because));
}

/** C2: the only place where a state changes, always to the state in the table. The end of a drain changes only the phase. */
export function moved(
  { index }: ExecutionContext,
  before: StreamRecord,
  transition: Extract<Transition, { readonly kind: 'move' }>,
  fields: Partial<Omit<StreamRecord, 'state' | 'revision'>>,
  indexes: { readonly current?: Incarnation; readonly writes?: readonly CatalogWrite[] } = {},
): { readonly kind: 'changed'; readonly change: StreamChange & { readonly after: StreamRecord } } {
  const after: StreamRecord = { ...before, ...fields, state: transition.to, revision: index };
  const { current, writes = [] } = indexes;
  return { kind: 'changed', change: { before, after, event: transition.event, current, writes } };
}

/** Changes only purge fields. Neither the etag nor a watch shows such a change. */
export function updated(before: StreamRecord, purge: PurgeProgress): Outcome {
  if (isSameProgress(before.purge, purge)) return unchanged(before);
  return changed({ before, after: { ...before, purge }, event: undefined, current: undefined, writes: [] });
}

/** Changes only what the guards and receipts keep in a record. As with {@link updated}, the etag stays and there is no event. */
export function annotated(
  before: StreamRecord,
  fields: Partial<
    Pick<
      StreamRecord,
      | 'hold'
      | 'laterHolds'
      | 'wasHeld'
      | 'awaitsApproval'
      | 'approval'
      | 'purgeAfterMs'
      | 'postponedMs'
      | 'graceEnd'
      | 'realDeleteTimeMs'
      | 'deleteLagMs'
      | 'extendedMs'
      | 'lateEvents'
      | 'purge'
      | 'amendment'
    >
  >,
): Outcome {
  return changed({
    before,
    after: { ...before, ...fields },
    event: undefined,
    current: undefined,
    writes: [],
  });
}

/** Ignores the times since when the fields have their values, because a repetition does not change those. */
function isSameProgress(a: PurgeProgress, b: PurgeProgress): boolean {
  return (
    a.phase === b.phase &&
    a.blockedReason === b.blockedReason &&
    isSameTotals(a, b) &&
    a.attempts === b.attempts &&
    a.lastError === b.lastError &&
    a.discardsDotFolders === b.discardsDotFolders &&
    a.wasEmptied === b.wasEmptied &&
    a.nextAttemptTimeMs === b.nextAttemptTimeMs &&
    a.discardNewWrites === b.discardNewWrites &&
    a.emptied?.revision === b.emptied?.revision &&
    a.paused === b.paused &&
    a.laterPause === b.laterPause
  );
}

export function changed(change: StreamChange): Outcome {
  return { kind: 'changed', change };
}

export function unchanged(stream: StreamRecord | undefined): Outcome {
  return { kind: 'unchanged', stream };
}

export function refused(refusal: Refusal): Outcome {
  return { kind: 'refused', refusal };
}
