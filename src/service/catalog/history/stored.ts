/**
 * C9: who has decided what. Each incarnation has a history, which lasts as long as the stream or its receipt. The cluster has one too.
 *
 * A decision is stored under its revision, so those of all streams lie in the order of their times. A history lists the revisions of
 * its decisions. It is stored under the name, which therefore also finds the streams that are forgotten.
 *
 * A delete writes nothing here, because the stream's record shows it. It is copied at the next decision, or when the record ends.
 */
import { assertDefined } from '../../../shared/assert.js';
import { DECISION_KINDS } from '../../../shared/vocabulary/enum-names.js';
import { hasFeature } from '../cluster/feature-level.js';
import { levelOf } from '../features.js';
import { POLICY_FIELDS, SIGNATURE_FIELDS, throwawayPrefixes } from '../field-codec.js';
import { decisionKey, HISTORY_BEGIN_KEY, historyKey, type ListedStream } from '../keys.js';
import { choice, Layout, list, object, omitted, optional, text, textOrNone, varint } from '../layout.js';
import { DECISIONS_MAX } from '../limits.js';
import type { CatalogReader, CatalogWrite, Decision, Revision, StreamRecord } from '../types.js';
import { deleteOf, type Step } from './decisions.js';

export interface StoredDecision extends Decision {
  /** Undefined: it concerns the cluster. */
  readonly stream: ListedStream | undefined;
}

/** The decisions of one principal, oldest first. Never empty. */
interface Share {
  /** '' = access control was off. */
  readonly by: string;
  readonly revisions: readonly Revision[];
}

export interface HistoryRecord {
  readonly shares: readonly Share[];
  readonly droppedCount: number;
  /** Present once the stream is forgotten. The history then expires with the receipt of this time. */
  readonly purgeTimeMs: number | undefined;
}

export const DECISION = new Layout<StoredDecision>('decision', 1, {
  kind: choice(DECISION_KINDS, 'decision kind'),
  stream: optional(object<ListedStream>({ tenant: text, name: text, incarnation: varint })),
  ...SIGNATURE_FIELDS,
  note: omitted(textOrNone),
  reason: omitted(textOrNone),
  policy: omitted(optional(object(POLICY_FIELDS))),
  throwawayPrefixes: throwawayPrefixes(2),
});

export const HISTORY = new Layout<HistoryRecord>('history', 1, {
  shares: list(object<Share>({ by: text, revisions: list(varint) })),
  droppedCount: varint,
  purgeTimeMs: optional(varint),
});

/** The entry that has raised the feature level to that of the history. */
export const HISTORY_BEGIN = new Layout<{ readonly revision: Revision; readonly timeMs: number }>(
  'beginning of the history',
  1,
  { revision: varint, timeMs: varint },
);

const NO_HISTORY: HistoryRecord = { shares: [], droppedCount: 0, purgeTimeMs: undefined };

/** A history with the decisions that are not stored yet. */
export interface Draft extends HistoryRecord {
  readonly added: ReadonlyMap<Revision, Decision>;
}

// ------------------------------------------------------------------------------------------- writes

/** `decision`: that of this entry. */
export function historyWrites(
  { context: { reader, index, nowMs }, command, outcome }: Step,
  decision: Decision | undefined,
): readonly CatalogWrite[] {
  if (outcome.kind === 'unchanged' || outcome.kind === 'refused') return [];
  if (command.kind === 'raiseFeatureLevel') {
    if (command.level < levelOf('history') || hasFeature(reader, 'history')) return [];
    return [{ key: HISTORY_BEGIN_KEY, value: HISTORY_BEGIN.encode({ revision: index, timeMs: nowMs }) }];
  }
  if (decision === undefined || decision.kind === 'DELETE' || !hasFeature(reader, 'history')) return [];
  const stream = outcome.kind === 'changed' ? outcome.change.before : undefined;
  const stored = readHistory(reader, stream);
  return writesOf(stream, stored, withDecision(draftOf(stored, stream), index, decision));
}

/** For the entry that forgets a stream whose receipt stays. */
export function keepHistory(reader: CatalogReader, stream: StreamRecord): readonly CatalogWrite[] {
  if (!hasFeature(reader, 'history')) return [];
  const stored = readHistory(reader, stream);
  return writesOf(stream, stored, { ...draftOf(stored, stream), purgeTimeMs: stream.purgeTimeMs });
}

/** For the entry that removes the last of a stream's record and its receipt. */
export function removeHistory(reader: CatalogReader, stream: ListedStream): readonly CatalogWrite[] {
  const history = readHistory(reader, stream);
  if (history === NO_HISTORY) return [];
  const keys = [historyKey(stream), ...revisionsOf(history).map(decisionKey)];
  return keys.map((key) => ({ key, value: undefined }));
}

function writesOf(stream: ListedStream | undefined, stored: HistoryRecord, draft: Draft): CatalogWrite[] {
  const kept = new Set(revisionsOf(draft));
  const writes: CatalogWrite[] = [{ key: historyKey(stream), value: HISTORY.encode(draft) }];
  for (const revision of revisionsOf(stored))
    if (!kept.has(revision)) writes.push({ key: decisionKey(revision), value: undefined });
  for (const [revision, decision] of draft.added)
    if (kept.has(revision))
      writes.push({ key: decisionKey(revision), value: DECISION.encode({ ...decision, stream }) });
  return writes;
}

/** A full history drops the oldest decision of the principal that has the most. A busy client therefore displaces only its own. */
function withDecision(draft: Draft, revision: Revision, decision: Decision): Draft {
  const { by = '' } = decision;
  const byPrincipal = new Map(draft.shares.map((share) => [share.by, [...share.revisions]]));
  byPrincipal.set(by, [...(byPrincipal.get(by) ?? []), revision]);
  const isFull = revisionsOf(draft).length >= DECISIONS_MAX;
  if (isFull) [...byPrincipal.values()].reduce((a, b) => (b.length > a.length ? b : a)).shift();
  return {
    ...draft,
    shares: [...byPrincipal].flatMap(([name, revisions]) =>
      revisions.length > 0 ? { by: name, revisions } : [],
    ),
    droppedCount: draft.droppedCount + Number(isFull),
    added: new Map(draft.added).set(revision, decision),
  };
}

// -------------------------------------------------------------------------------------------- reads

/** Without a stream: that of the cluster. */
export function readHistory(reader: CatalogReader, stream: ListedStream | undefined): HistoryRecord {
  const bytes = reader.get(historyKey(stream));
  return bytes === undefined ? NO_HISTORY : HISTORY.decode(bytes);
}

/** The history, with the delete that only the stream's record shows so far. */
export function draftOf(stored: HistoryRecord, stream: StreamRecord | undefined): Draft {
  const draft: Draft = { ...stored, added: new Map() };
  const { tombstoneRevision = 0 } = stream ?? {};
  // The latest decision is never dropped.
  if (stream === undefined || tombstoneRevision <= (revisionsOf(stored).at(-1) ?? 0)) return draft;
  return withDecision(draft, tombstoneRevision, deleteOf(stream));
}

/** Oldest first. */
export function revisionsOf({ shares }: HistoryRecord): readonly Revision[] {
  return shares.flatMap(({ revisions }) => revisions).sort((a, b) => a - b);
}

/** `revision` is one of the draft's. */
export function readDecision(reader: CatalogReader, { added }: Draft, revision: Revision): Decision {
  return (
    added.get(revision) ??
    DECISION.decode(assertDefined(reader.get(decisionKey(revision)), `decision ${revision} is missing`))
  );
}

/** Decisions before this time were not stored. Undefined: the stream is younger than the history. */
export function readBeginTimeMs(reader: CatalogReader, stream: ListedStream | undefined): number | undefined {
  const bytes = reader.get(HISTORY_BEGIN_KEY);
  const begin = bytes && HISTORY_BEGIN.decode(bytes);
  return begin !== undefined && (stream?.incarnation ?? 0) < begin.revision ? begin.timeMs : undefined;
}
