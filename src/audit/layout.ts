/**
 * Parseable's bucket layout as rules about single keys: the meaning of a key below a stream's prefix, and the node that
 * wrote it. Pure, and deliberately strict: a key that no Parseable node could have written is `other`, because an
 * operator may order the purge of everything that counts as log data here.
 *
 *   <stream>/.stream/.stream.json                          the copy of the query node
 *   <stream>/.stream/.ingestor.<node>.stream.json          one per ingest node; `.schema` likewise
 *   <stream>/date=2026-08-08/[ingestor.<host>.<node>.]manifest.json
 *   <stream>/date=2026-08-08/hour=07/minute=05/[key=value/...]<host><node>.data.<ULID>[-n].parquet
 *
 * `<stream>` is the name as Parseable encodes it (`shared/parseable-prefix.ts`). On a local directory it is the plain
 * name.
 *
 * To Parseable, a stream exists exactly if an object in `.stream/` ends in `stream.json`. Older versions had no such
 * folder: `.stream.json` and `.schema` lay beside the data.
 */
import { METADATA_FOLDER, OLD_STREAM_JSON } from '../bucket-layout/stream-metadata.js';
import { nameViolations, tenantViolations } from '../catalog/names.js';
import { decodeParseableSegment } from '../shared/parseable-prefix.js';

export type KeyPart =
  /** Makes a complete stream. */
  | { readonly kind: 'streamJson'; readonly nodeId: string | undefined }
  | { readonly kind: 'metadata'; readonly nodeId: string | undefined }
  /**
   * `certain`: the name contains a ULID, which no other writer of `date=` folders uses. `ulidMs`: the time in the ULID,
   * by the clock of the node that created the file.
   */
  | {
      readonly kind: 'data';
      readonly nodeId: string | undefined;
      readonly certain: boolean;
      readonly ulidMs: number | undefined;
    }
  /** In a folder that begins with a dot and is not `.stream/`. It belongs to another program and is never touched. */
  | { readonly kind: 'hidden' }
  | { readonly kind: 'other' };

const OTHER: KeyPart = { kind: 'other' };
const HIDDEN: KeyPart = { kind: 'hidden' };

const DATE_FOLDER = /^date=\d{4}-\d{2}-\d{2}\/$/;
const DATA = /^date=\d{4}-\d{2}-\d{2}\/(.+)$/s;
const MANIFEST = /^(?:(?:ingestor\.)?(?:[^/]*\.)?([^./]+)\.)?manifest\.json$/;
const PARQUET =
  /^hour=\d{2}\/minute=\d{2}(?:-\d{2})?\/(?:[^/=]+=[^/]*\/)*([^/]*)\.data(?:\.([0-9A-HJKMNP-TV-Z]{26})(?:-\d+)?)?\.parquet$/;
/** The digits of Crockford's base 32, in the order of their values. */
const ULID_DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const ULID_TIME_DIGITS = 10;
/** No Parseable node existed earlier. Such a time comes from a node with an unset clock. */
const EARLIEST_MS = Date.UTC(2020, 0, 1);
const NODE_METADATA = /^\.(?:ingestor|querier|indexer|prism)\.([^/]+)\.(?:stream\.json|schema)$/;
/** A node id is the first 15 hexadecimal digits of a hash. It follows the host name directly. */
const NODE_ID_AT_END = /[0-9a-f]{15}$/;
const REGISTERED_NODE = /^\.parseable\/(ingestor|querier|indexer|prism)\.([^/]+)\.json$/;
const INCARNATION = /^[1-9]\d{0,15}$/;

/** `relative`: the key without the stream's prefix. */
export function partOf(relative: string): KeyPart {
  if (relative.startsWith(METADATA_FOLDER)) return metadataPart(relative.slice(METADATA_FOLDER.length));
  if (relative === OLD_STREAM_JSON) return { kind: 'streamJson', nodeId: undefined };
  if (relative === '.schema' || relative === 'overview') return { kind: 'metadata', nodeId: undefined };
  if (relative.startsWith('.') || relative.includes('/.')) return HIDDEN;
  const rest = DATA.exec(relative)?.[1];
  if (rest === undefined) return OTHER;
  const manifest = MANIFEST.exec(rest);
  if (manifest !== null)
    return { kind: 'data', nodeId: nodeIdOf(rest, manifest[1]), certain: false, ulidMs: undefined };
  const parquet = PARQUET.exec(rest);
  if (parquet === null) return OTHER;
  const nodeId = NODE_ID_AT_END.exec(parquet[1] ?? '')?.[0];
  const ulid = parquet[2];
  return {
    kind: 'data',
    nodeId,
    certain: ulid !== undefined,
    ulidMs: ulid === undefined ? undefined : timeOfUlid(ulid),
  };
}

/**
 * The first ten characters are milliseconds since the epoch. A valid ULID has at most 48 bits there; a larger value
 * simply gives a later time.
 */
function timeOfUlid(ulid: string): number {
  let timeMs = 0;
  for (const digit of ulid.slice(0, ULID_TIME_DIGITS)) timeMs = timeMs * 32 + ULID_DIGITS.indexOf(digit);
  return timeMs;
}

/**
 * When the content of an object was created. Ages are judged by it. A node repeats the upload of a file that it cannot
 * add to a manifest. Each upload makes the object new, but its content is no newer, and the ULID in its name stays the
 * same. The time in the ULID counts if it lies between 2020 and the object's own time. Milliseconds since the epoch.
 */
export function madeMs(part: KeyPart, lastModifiedMs: number): number {
  const ulidMs = part.kind === 'data' ? part.ulidMs : undefined;
  return ulidMs !== undefined && ulidMs >= EARLIEST_MS && ulidMs <= lastModifiedMs ? ulidMs : lastModifiedMs;
}

function metadataPart(file: string): KeyPart {
  const nodeId = NODE_METADATA.exec(file)?.[1];
  if (file.includes('/')) return OTHER;
  return { kind: file.endsWith('stream.json') ? 'streamJson' : 'metadata', nodeId };
}

/** `ingestor.<host>.<node>.manifest.json` names its node; `<host>.manifest.json` names only a host. */
function nodeIdOf(file: string, last: string | undefined): string | undefined {
  return file.startsWith('ingestor.') ? last : undefined;
}

/** Whether this is a folder with the data of one day. */
export function isDateFolder(relative: string): boolean {
  return DATE_FOLDER.test(relative);
}

/** The last segment of a prefix, without its slash. */
export function lastSegment(prefix: string): string {
  return prefix.slice(prefix.lastIndexOf('/', prefix.length - 2) + 1, -1);
}

/** Dot folders at the top belong to Parseable, Sexton or other programs. The audit neither lists nor reports them. */
export function isHidden(segment: string): boolean {
  return segment.startsWith('.');
}

/** The stream name in a segment, plain or in the encoding of Parseable. Undefined: no valid name. */
export function streamNameOf(segment: string): string | undefined {
  // No valid name contains `%`. A segment can therefore be read in one way only.
  const name = segment.includes('%') ? decodeParseableSegment(segment) : segment;
  return name !== undefined && nameViolations(name).length === 0 ? name : undefined;
}

export function isTenantName(segment: string): boolean {
  return segment !== '' && tenantViolations(segment).length === 0;
}

/** The incarnation in a segment of the default layout (`name/incarnation/`). */
export function incarnationOf(segment: string): number | undefined {
  if (!INCARNATION.test(segment)) return undefined;
  const incarnation = Number(segment);
  return Number.isSafeInteger(incarnation) ? incarnation : undefined;
}

/** Reads the key of an entry in Parseable's node registry. The object contains a credential and is never read. */
export function registeredNode(key: string): { readonly type: string; readonly nodeId: string } | undefined {
  const match = REGISTERED_NODE.exec(key);
  return match === null ? undefined : { type: match[1] ?? '', nodeId: match[2] ?? '' };
}

export interface KeyOwner {
  readonly prefix: string;
  readonly tenant: string;
  readonly name: string;
}

/**
 * The owner of a key, judged only by its form: `name/…`, `name/incarnation/…`, `tenant/name/…` or
 * `tenant/name/incarnation/…`, followed by a part that only log data has. Undefined: none.
 */
export function ownerByLooks(key: string): KeyOwner | undefined {
  const at = key.search(/\/(?:date=\d{4}-\d{2}-\d{2}|\.stream)\//);
  if (at < 0 || isHidden(key)) return undefined;
  const part = partOf(key.slice(at + 1));
  if (part.kind === 'other' || part.kind === 'hidden') return undefined;
  return nameOfPrefix(key.slice(0, at + 1));
}

/** The stream that a prefix denotes by either layout, with or without a tenant. Undefined: none. */
export function nameOfPrefix(prefix: string): KeyOwner | undefined {
  const segments = prefix.slice(0, -1).split('/');
  const hasIncarnation = segments.length > 1 && incarnationOf(segments.at(-1) ?? '') !== undefined;
  if (hasIncarnation) segments.pop();
  const segment = segments.pop() ?? '';
  // Only Sexton uses prefixes with an incarnation, and it does not encode names.
  const name = hasIncarnation && segment.includes('%') ? undefined : streamNameOf(segment);
  const tenant = segments.pop() ?? '';
  if (segments.length > 0 || name === undefined || (tenant !== '' && !isTenantName(tenant))) return undefined;
  return { prefix, tenant, name };
}
