/**
 * The one record of the guards: the policy, what its budget has counted, and the counters behind the alarms. The counters follow
 * from the changes of stream records alone ({@link guardWrites}), so that no command can forget them. A cluster that never had a
 * policy or a hold does not have this record.
 */
import { POLICY_FIELDS, SIGNATURE_FIELDS, throwawayPrefixes } from '../field-codec.js';
import { GUARDS_KEY } from '../keys.js';
import { type Field, Layout, list, object, optional, text, varint } from '../layout.js';
import { COUNTED_PRINCIPALS_MAX } from '../limits.js';
import { tombstoneOf } from '../streams/milestones.js';
import type { CatalogReader, CatalogWrite, Policy, Revision, Signature, StreamRecord } from '../types.js';
import { addToWindow, type HourWindow, removeFromWindow } from './hour-window.js';

export interface PolicyRecord extends Policy, Signature {
  /** The index of the entry that set it. Serves as the etag. */
  readonly revision: Revision;
}

export interface PrincipalCount {
  /** Who deleted the streams. '': access control was off, or the list had no room for the name. */
  readonly principal: string;
  /** Never 0. */
  readonly streams: number;
}

export interface Guards {
  readonly policy: PolicyRecord | undefined;
  readonly heldStreams: number;
  /** DELETED streams that are over the budget. */
  readonly awaitingApproval: readonly PrincipalCount[];
  /** DELETED streams without approval whose grace period was raised to the minimum. */
  readonly gracePeriodRaised: readonly PrincipalCount[];
  /** Deletes that the budget admitted. */
  readonly ordered: HourWindow;
  /** Streams that passed the point of no return without approval while there was a budget. */
  readonly passed: HourWindow;
  /** A part of the policy. Absent: none. */
  readonly throwawayPrefixes?: readonly string[] | undefined;
  /** The latest that were removed, oldest first. A delete that passed under one of them may still be on its way. Absent: none. */
  readonly formerThrowawayPrefixes?: readonly string[] | undefined;
}

const PRINCIPAL_COUNTS = list(object<PrincipalCount>({ principal: text, streams: varint }));

const HOUR_WINDOW: Field<HourWindow> = list({
  write: (writer, [minute, streams]) => writer.varint(minute).varint(streams),
  read: (reader) => [reader.varint(), reader.varint()],
});

export const GUARDS = new Layout<Guards>('guards', 1, {
  policy: optional(object<PolicyRecord>({ ...POLICY_FIELDS, ...SIGNATURE_FIELDS, revision: varint })),
  heldStreams: varint,
  awaitingApproval: PRINCIPAL_COUNTS,
  gracePeriodRaised: PRINCIPAL_COUNTS,
  ordered: HOUR_WINDOW,
  passed: HOUR_WINDOW,
  throwawayPrefixes: throwawayPrefixes(2),
  formerThrowawayPrefixes: throwawayPrefixes(2),
});

export const NO_GUARDS: Guards = {
  policy: undefined,
  heldStreams: 0,
  awaitingApproval: [],
  gracePeriodRaised: [],
  ordered: [],
  passed: [],
};

export function readGuards(reader: CatalogReader): Guards {
  const bytes = reader.get(GUARDS_KEY);
  return bytes === undefined ? NO_GUARDS : GUARDS.decode(bytes);
}

export function guardsWrite(guards: Guards): CatalogWrite {
  return { key: GUARDS_KEY, value: GUARDS.encode(guards) };
}

/** The write that brings the record up to date with a change of a stream, if it needs one. */
export function guardWrites(
  reader: CatalogReader,
  before: StreamRecord | undefined,
  after: StreamRecord | undefined,
  nowMs: number,
): readonly CatalogWrite[] {
  const heldMore = Number(after?.hold !== undefined) - Number(before?.hold !== undefined);
  if (heldMore === 0 && before?.state !== 'DELETED' && after?.state !== 'DELETED') return [];
  const old = readGuards(reader);
  const guards: Guards = {
    ...old,
    heldStreams: old.heldStreams + heldMore,
    awaitingApproval: recount(
      old.awaitingApproval,
      before,
      after,
      (stream) => stream.awaitsApproval === true,
    ),
    gracePeriodRaised: recount(old.gracePeriodRaised, before, after, hasUnapprovedShortGrace),
    ...(old.policy?.purgesPerHourMax === undefined ? {} : budgetAfter(old, before, after, nowMs)),
  };
  const isSame = (Object.keys(old) as (keyof Guards)[]).every((field) => guards[field] === old[field]);
  return isSame ? [] : [guardsWrite(guards)];
}

export function hasUnapprovedShortGrace({ state, gracePeriodRaised, approval }: StreamRecord): boolean {
  return state === 'DELETED' && gracePeriodRaised === true && approval === undefined;
}

function budgetAfter(
  { policy, ordered, passed }: Guards,
  before: StreamRecord | undefined,
  after: StreamRecord | undefined,
  nowMs: number,
): Partial<Guards> {
  if (before?.state !== 'DELETED')
    return after?.state === 'DELETED' && !after.awaitsApproval
      ? { ordered: addToWindow(ordered, nowMs) }
      : {};
  // A delete under an earlier policy may not have been counted.
  const wasCounted =
    (before.tombstoneRevision ?? 0) > (policy?.revision ?? 0) &&
    !before.awaitsApproval &&
    before.approval === undefined;
  if (after?.state === 'ACTIVE' && wasCounted)
    return { ordered: removeFromWindow(ordered, tombstoneOf(before).deleteTimeMs) };
  if (after?.state === 'PURGING' && after.approval === undefined)
    return { passed: addToWindow(passed, nowMs) };
  return {};
}

function recount(
  counts: readonly PrincipalCount[],
  before: StreamRecord | undefined,
  after: StreamRecord | undefined,
  isCounted: (stream: StreamRecord) => boolean,
): readonly PrincipalCount[] {
  const was = before !== undefined && isCounted(before);
  const is = after !== undefined && isCounted(after);
  if (was === is) return counts;
  const streamsOf = new Map(counts.map(({ principal, streams }) => [principal, streams]));
  const name = (is ? after : before)?.deletedBy ?? '';
  // A stream that is not counted under its principal's name is counted under ''. The sum is therefore always exact.
  const principal = streamsOf.has(name) || (is && streamsOf.size < COUNTED_PRINCIPALS_MAX) ? name : '';
  streamsOf.set(principal, (streamsOf.get(principal) ?? 0) + (is ? 1 : -1));
  return [...streamsOf].flatMap(([one, streams]) => (streams > 0 ? [{ principal: one, streams }] : []));
}
