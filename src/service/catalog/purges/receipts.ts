/**
 * C8: one receipt for each purge, written with PURGED and updated by its sweeps. They are numbered in the order of their
 * purges, which is also the order of their times. Each new receipt removes a bounded number of the oldest ones that are past the
 * retention or beyond the count. Readers skip expired receipts that are still stored.
 */
import { assertDefined } from '../../../shared/assert.js';
import { MAY_REMAIN, SIGNATURE_FIELDS, SWEEP } from '../field-codec.js';
import { readGuards } from '../guards/state.js';
import { removeHistory } from '../history/stored.js';
import { RECEIPT_NUMBERS_KEY, receiptKey, streamKey } from '../keys.js';
import { added, bool, Layout, object, optional, text, textOrNone, varint } from '../layout.js';
import { RECEIPT_RETENTION_MS_DEFAULT, RECEIPTS_EVICTED_PER_PURGE_MAX, RECEIPTS_MAX } from '../limits.js';
import { purgeEndOf, tombstoneOf, wasDiscarded } from '../streams/milestones.js';
import type {
  Amendment,
  CatalogReader,
  CatalogWrite,
  Incarnation,
  PurgeFindings,
  Remainder,
  Signature,
  StreamRecord,
  StreamSweep,
} from '../types.js';
import { largerTotals, NO_TOTALS, type PurgeTotals } from './totals.js';

/** The record of one purge. It outlasts the record of the stream. */
export interface PurgeReceipt extends PurgeTotals {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly prefix: string;
  readonly createdBy?: string | undefined;
  readonly createTimeMs: number;
  readonly deletedBy?: string | undefined;
  readonly deleteNote?: string | undefined;
  readonly deleteTimeMs: number;
  /** From the delete to its deadline. It includes any time that a hold stopped the clock. */
  readonly gracePeriodMs: number;
  readonly approval?: Signature | undefined;
  /** An admin ended the grace period early. `gracePeriodMs` ends there. */
  readonly graceEnd?: Signature | undefined;
  /** The point of no return. Undefined: the purge began in a version without drains. */
  readonly drainTimeMs: number | undefined;
  /** When the proof that the prefix is empty was committed. */
  readonly purgeTimeMs: number;
  /** Always present in a receipt. */
  readonly versionsDeleted: number;
  /** False: the counts of the purge or of a sweep are a lower bound. */
  readonly countsExact: boolean;
  readonly discardedNewWrites: boolean;
  readonly mayRemain: readonly Remainder[];
  readonly sweep: StreamSweep;
}

const RECEIPT = new Layout<PurgeReceipt>('receipt', 1, {
  tenant: text,
  name: text,
  incarnation: varint,
  prefix: text,
  createdBy: textOrNone,
  createTimeMs: varint,
  deletedBy: textOrNone,
  deleteTimeMs: varint,
  gracePeriodMs: varint,
  approval: optional(object(SIGNATURE_FIELDS)),
  drainTimeMs: optional(varint),
  purgeTimeMs: varint,
  objectsDeleted: varint,
  versionsDeleted: varint,
  bytesDeleted: varint,
  uploadsAborted: varint,
  countsExact: bool,
  discardedNewWrites: bool,
  mayRemain: MAY_REMAIN,
  sweep: SWEEP,
  graceEnd: added(2, optional(object(SIGNATURE_FIELDS))),
  deleteNote: added(3, textOrNone),
});

/** Throws DecodeError. */
export function decodeReceipt(bytes: Uint8Array): PurgeReceipt {
  return RECEIPT.decode(bytes);
}

/** The stored receipts: `first` inclusive, `end` exclusive. */
export interface ReceiptNumbers {
  readonly first: number;
  readonly end: number;
}

export const RECEIPT_NUMBERS = new Layout<ReceiptNumbers>('receipt numbers', 1, {
  first: varint,
  end: varint,
});

export const NO_RECEIPTS: ReceiptNumbers = { first: 1, end: 1 };

export function readReceiptNumbers(reader: CatalogReader): ReceiptNumbers {
  const bytes = reader.get(RECEIPT_NUMBERS_KEY);
  return bytes === undefined ? NO_RECEIPTS : RECEIPT_NUMBERS.decode(bytes);
}

/** `number` is one of {@link readReceiptNumbers}. */
export function readReceipt(reader: CatalogReader, number: number): PurgeReceipt {
  return RECEIPT.decode(assertDefined(reader.get(receiptKey(number)), `receipt ${number} is missing`));
}

/** The receipt of a PURGED stream. Undefined: it has none, or that is no longer stored. */
export function readReceiptOf(
  reader: CatalogReader,
  { receiptNumber }: StreamRecord,
): PurgeReceipt | undefined {
  if (receiptNumber === undefined || receiptNumber < readReceiptNumbers(reader).first) return undefined;
  return readReceipt(reader, receiptNumber);
}

/** Receipts of purges before this time have expired. */
export function oldestReceiptTimeMs(reader: CatalogReader, nowMs: number): number {
  return nowMs - (readGuards(reader).policy?.receiptRetentionMs ?? RECEIPT_RETENTION_MS_DEFAULT);
}

/** `purged`: the record of a stream that this entry makes PURGED. */
export function addReceipt(
  reader: CatalogReader,
  purged: StreamRecord,
  findings: PurgeFindings,
  countMax = RECEIPTS_MAX,
): { readonly receiptNumber: number; readonly writes: readonly CatalogWrite[] } {
  const receipt = amended(receiptOf(purged, findings), purged.amendment);
  const oldestMs = oldestReceiptTimeMs(reader, receipt.purgeTimeMs);
  const { first, end } = readReceiptNumbers(reader);
  const writes: CatalogWrite[] = [];
  let oldest = first;
  for (; oldest < Math.min(end, first + RECEIPTS_EVICTED_PER_PURGE_MAX); oldest++) {
    const old = readReceipt(reader, oldest);
    if (end - oldest < countMax && old.purgeTimeMs >= oldestMs) break;
    writes.push({ key: receiptKey(oldest), value: undefined });
    if (reader.get(streamKey(old.incarnation)) === undefined) writes.push(...removeHistory(reader, old));
  }
  writes.push({ key: receiptKey(end), value: RECEIPT.encode(receipt) });
  writes.push({ key: RECEIPT_NUMBERS_KEY, value: RECEIPT_NUMBERS.encode({ first: oldest, end: end + 1 }) });
  return { receiptNumber: end, writes };
}

/** Adds the latest sweep of a stream to its receipt, if that is still stored. `isExact`: the counts of that sweep are. */
export function updateReceipt(
  reader: CatalogReader,
  stream: StreamRecord,
  { isExact, isSkipped }: { readonly isExact: boolean; readonly isSkipped: boolean },
): readonly CatalogWrite[] {
  const { receiptNumber, sweep } = stream;
  const receipt = readReceiptOf(reader, stream);
  if (receiptNumber === undefined || receipt === undefined) return [];
  // A sweep that lists the prefix also finds what a skipped one has missed, and is recorded only if it keeps nothing.
  const others = receipt.mayRemain.filter(
    (remainder) =>
      remainder !== 'LATE_OBJECTS_NOT_CHECKED' && (isSkipped || remainder !== 'LATE_OBJECTS_KEPT'),
  );
  const value = RECEIPT.encode({
    ...receipt,
    sweep: { ...sweep, done: receipt.sweep.done + (isSkipped ? 0 : 1) },
    countsExact: receipt.countsExact && isExact,
    mayRemain: isSkipped ? [...others, 'LATE_OBJECTS_NOT_CHECKED'] : others,
  });
  return [{ key: receiptKey(receiptNumber), value }];
}

/** For a PURGED stream. Without effect if its receipt is not stored. */
export function amendStoredReceipt(
  reader: CatalogReader,
  { receiptNumber }: StreamRecord,
  amendment: Amendment,
): readonly CatalogWrite[] {
  if (receiptNumber === undefined || receiptNumber < readReceiptNumbers(reader).first) return [];
  const value = RECEIPT.encode(amended(readReceipt(reader, receiptNumber), amendment));
  return [{ key: receiptKey(receiptNumber), value }];
}

export function mergeAmendments(first: Amendment | undefined, second: Amendment): Amendment {
  const [one, other] = [first?.deletedByNode, second.deletedByNode];
  return {
    deletedByNode:
      one === undefined || other === undefined
        ? (one ?? other)
        : { objects: Math.max(one.objects, other.objects), bytes: Math.max(one.bytes, other.bytes) },
    mayRemain: [...new Set([...(first?.mayRemain ?? []), ...second.mayRemain])],
  };
}

/** The record of the stream already has the counts. A node may also delete objects that arrive after them. */
function amended(receipt: PurgeReceipt, amendment: Amendment | undefined): PurgeReceipt {
  if (amendment === undefined) return receipt;
  return {
    ...receipt,
    countsExact: receipt.countsExact && amendment.deletedByNode === undefined,
    mayRemain: [...new Set([...receipt.mayRemain, ...amendment.mayRemain])],
  };
}

function receiptOf(
  stream: StreamRecord,
  { countsExact = false, mayRemain = [] }: PurgeFindings,
): PurgeReceipt {
  const { deleteTimeMs, purgeAfterMs } = tombstoneOf(stream);
  const { purge } = stream;
  return {
    tenant: stream.tenant,
    name: stream.name,
    incarnation: stream.incarnation,
    prefix: stream.prefix,
    createdBy: stream.createdBy,
    createTimeMs: stream.createTimeMs,
    deletedBy: stream.deletedBy,
    deleteNote: stream.deleteNote,
    deleteTimeMs,
    gracePeriodMs: purgeAfterMs - deleteTimeMs,
    approval: stream.approval,
    graceEnd: stream.graceEnd,
    drainTimeMs: purge.drainTimeMs,
    purgeTimeMs: purgeEndOf(stream).purgeTimeMs,
    ...largerTotals(NO_TOTALS, purge),
    versionsDeleted: purge.versionsDeleted ?? 0,
    countsExact,
    discardedNewWrites: wasDiscarded(stream),
    mayRemain,
    sweep: stream.sweep,
  };
}
