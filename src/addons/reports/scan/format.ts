/**
 * The stored form of the scan's state: JSON in gzip, whose checksum shows damage. A head has everything but the entries of
 * the streams, and names the parts that have them. Everything that is read is validated. Pure.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { isObject } from '../../../service/bucket-layout/json-pieces.js';
import { isCheckFinding, isCheckMemo, listOf, optional, recordOf, text, type Rule } from '../check/stored.js';
import { AUDIT_FINDING_KINDS } from '../../../shared/vocabulary/enum-names.js';
import { errorText } from '../../../shared/error-text.js';
import type { Coverage } from '../../../shared/vocabulary/verdict.js';
import { NUMBERS_PER_POINT, POINTS_MAX } from './history.js';
import type { ScannedStream, ScanReport } from './report.js';
import type { Checkpoint, ScanState } from './state.js';
import { fromStoredEntry, type StoredEntry } from './stored-entry.js';

const VERSION = 1;
/** A part is closed at this size of its JSON. It then fits into one request and takes a few milliseconds. */
export const PART_JSON_BYTES = 512 * 1024;
/** The node parses a file in one turn of its event loop. A part and its last entry stay far below this. */
const JSON_BYTES_MAX = 4 * 1024 * 1024;
/** All parts of one state. */
export const STATE_JSON_BYTES_MAX = 256 * 1024 * 1024;

type WithParts<T> = Omit<T, 'streams'> & { readonly parts: readonly string[] };

export interface Head extends Omit<ScanState, 'report' | 'checkpoint'> {
  readonly report: WithParts<ScanReport> | undefined;
  readonly checkpoint: WithParts<Checkpoint> | undefined;
}

export interface Room {
  bytes: number;
}

/** The message completes the sentence "The file …". */
export class UnusableFile extends Error {
  override readonly name = 'UnusableFile';
}

export function encodeHead(head: Head): Uint8Array {
  return encode(JSON.stringify(head));
}

/** `streams`: the JSON of each entry. */
export function encodePart(streams: readonly string[]): Uint8Array {
  return encode(`[${streams.join(',')}]`);
}

/** Throws {@link UnusableFile}. */
export function decodeHead(bytes: Uint8Array): Head {
  return decode(bytes, HEAD) as Head;
}

/** Takes the size of the JSON from `room`. Throws {@link UnusableFile}. */
export function decodePart(bytes: Uint8Array, room?: Room): readonly ScannedStream[] {
  return (decode(bytes, listOf(STREAM), room) as readonly StoredEntry[]).map(fromStoredEntry);
}

function encode(json: string): Uint8Array {
  return gzipSync(`{"version":${VERSION},"content":${json}}`, { level: 1 });
}

function decode(bytes: Uint8Array, isValid: Rule, room: Room = { bytes: Infinity }): unknown {
  let file: unknown;
  try {
    const json = gunzipSync(bytes, { maxOutputLength: JSON_BYTES_MAX });
    room.bytes -= json.length;
    file = JSON.parse(json.toString());
  } catch (error) {
    throw new UnusableFile(`is damaged: ${errorText(error)}`);
  }
  if (room.bytes < 0) throw new UnusableFile('is more than the results of a scan can hold');
  const { version, content } = isObject(file) ? file : {};
  if (typeof version === 'number' && version > VERSION)
    throw new UnusableFile(`has format ${version}, and this version reads format ${VERSION}`);
  if (version !== VERSION || !isValid(content))
    throw new UnusableFile('is damaged: its content is not valid');
  return content;
}

// ------------------------------------------------------------------------------- validation

/** The latest time that `Date` can represent. */
const CALENDAR_END_MS = 8.64e15;

const flag: Rule = (value) => typeof value === 'boolean';
const count: Rule = (value) => Number.isFinite(value) && (value as number) >= 0;
const time: Rule = (value) => count(value) && (value as number) <= CALENDAR_END_MS;
const history: Rule = (value) =>
  Array.isArray(value) &&
  value.length % NUMBERS_PER_POINT === 0 &&
  value.length <= POINTS_MAX * NUMBERS_PER_POINT &&
  value.every((each, at) => (at % NUMBERS_PER_POINT === 0 ? time(each) : count(each)));

const AMOUNT_FIELDS = { objects: count, bytes: count };
const AMOUNT = recordOf<ScannedStream['purged']>(AMOUNT_FIELDS);
const USAGE = recordOf<ScannedStream['usage']>({
  ...AMOUNT_FIELDS,
  oldVersions: count,
  oldVersionBytes: count,
});

const STREAM = recordOf<ScannedStream>({
  tenant: text,
  name: text,
  incarnation: (value) => Number.isSafeInteger(value) && count(value),
  prefix: text,
  scannedMs: time,
  usage: USAGE,
  purged: optional(AMOUNT),
  isDamaged: flag,
  findings: listOf(isCheckFinding),
  coverage: optional(
    recordOf<Coverage>({
      scope: text,
      leftOut: recordOf<Coverage['leftOut']>({ youngFiles: count, days: count }),
      incompleteReasons: listOf(text),
    }),
  ),
  memo: optional(isCheckMemo),
  history,
});

const RESULT_FIELDS = {
  number: count,
  startMs: time,
  requestsMade: count,
  manifestsRead: count,
  parts: listOf(text),
  totals: recordOf<ScanReport['totals']>({
    live: USAGE,
    deleted: USAGE,
    unknown: AMOUNT,
    internal: optional(AMOUNT),
    throwaway: optional(AMOUNT),
    residue: AMOUNT,
    streams: count,
    damagedStreams: count,
    residuePrefixes: count,
  }),
  prefixFindings: listOf(
    recordOf<ScanReport['prefixFindings'][number]>({
      kind: (value) => AUDIT_FINDING_KINDS.some((kind) => kind === value),
      prefix: text,
      ...AMOUNT_FIELDS,
      isResidue: flag,
      isThrowaway: optional(flag),
      note: optional(text),
    }),
  ),
};

const HEAD = recordOf<Head>({
  report: optional(
    recordOf<Head['report']>({
      ...RESULT_FIELDS,
      endMs: time,
      incompleteReason: optional(text),
      objectsListed: count,
      history,
    }),
  ),
  checkpoint: optional(
    recordOf<Head['checkpoint']>({
      ...RESULT_FIELDS,
      unreadReason: optional(text),
      resumeToken: text,
      clusterUid: optional(text),
    }),
  ),
  completeMs: optional(time),
  failures: optional(recordOf<Head['failures']>({ count, lastMs: time, reason: text })),
  unfinished: optional(recordOf<Head['unfinished']>({ count, lastMs: time })),
});
