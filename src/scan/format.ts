/**
 * The stored form of the scan's state: JSON in gzip, whose checksum shows damage. A head has everything but the entries of
 * the streams, and names the parts that have them. Everything that is read is validated. Pure.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { isCheckFinding, isCheckMemo } from '../check/stored.js';
import { AUDIT_FINDING_KINDS } from '../shared/enum-names.js';
import { errorText } from '../shared/error-text.js';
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
  const { version, content } = isRecord(file) ? file : {};
  if (typeof version === 'number' && version > VERSION)
    throw new UnusableFile(`has format ${version}, and this version reads format ${VERSION}`);
  if (version !== VERSION || !isValid(content))
    throw new UnusableFile('is damaged: its content is not valid');
  return content;
}

// ------------------------------------------------------------------------------- validation

type Rule = (value: unknown) => boolean;
/** The compiler demands a rule for every field. */
type Rules<T> = Readonly<Record<keyof NonNullable<T>, Rule>>;

/** The latest time that `Date` can represent. */
const CALENDAR_END_MS = 8.64e15;

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function recordOf<T>(rules: Rules<T>): Rule {
  const fields = Object.entries<Rule>(rules);
  return (value) => isRecord(value) && fields.every(([name, isValid]) => isValid(value[name]));
}

function listOf(isValid: Rule): Rule {
  return (value) => Array.isArray(value) && value.every((each) => isValid(each));
}

function optional(isValid: Rule): Rule {
  return (value) => value === undefined || isValid(value);
}

function oneOf(names: readonly unknown[]): Rule {
  return (value) => names.includes(value);
}

const text: Rule = (value) => typeof value === 'string';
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
    residue: AMOUNT,
    streams: count,
    damagedStreams: count,
    residuePrefixes: count,
  }),
  prefixFindings: listOf(
    recordOf<ScanReport['prefixFindings'][number]>({
      kind: oneOf(AUDIT_FINDING_KINDS),
      prefix: text,
      ...AMOUNT_FIELDS,
      isResidue: flag,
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
