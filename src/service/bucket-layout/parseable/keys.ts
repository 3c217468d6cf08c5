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
 * A node stages a data file under a name with dots only. At the upload it turns the first dots into slashes: three, and one more for
 * each custom partition that the stream has by then. After a change of that setting, the key therefore ends in
 * `key=value.<host>.data.<ULID>.parquet`, or in `<host>/data.<ULID>.parquet`. Old streams can have up to three custom partitions.
 * With a time partition the date comes from the events, and a year outside 0 to 9999 has a sign.
 *
 * `<stream>` is the name as Parseable encodes it (`prefix.ts`). On a local directory it is the plain
 * name.
 */
import type { KeyPart, KeyRules } from '../bucket-layout.js';
import {
  isManifest,
  isRecurringKey,
  isStreamJson,
  METADATA_FOLDER,
  METADATA_KEYS_PREFIX,
  OLD_STREAM_JSON,
  parseStreamMetadata,
} from './stream-metadata.js';

export const PARSEABLE_KEYS: KeyRules = {
  metadataFolder: METADATA_FOLDER,
  looseMetadataKey: OLD_STREAM_JSON,
  metadataKeysPrefix: METADATA_KEYS_PREFIX,
  tenantMarker: '.parseable.json',
  dataFolderStart: 'date=',
  isDataFolder: (relative) => DATE_FOLDER.test(relative),
  makesStream: isStreamJson,
  recurs: isRecurringKey,
  isManifest,
  isFromLateNode,
  isInWritersPlace,
  eventTimeMs,
  eventsStartAfter: folderOfMinute,
  parseMetadata: parseStreamMetadata,
  partOf,
  isOwnName,
  prefixByLooks,
};

const OTHER: KeyPart = { kind: 'other' };
const HIDDEN: KeyPart = { kind: 'hidden' };

const DATE_FOLDER = /^date=(?:\d{4}|[+-]\d{4,6})-\d{2}-\d{2}\/$/;
const DATA = /^date=(?:\d{4}|[+-]\d{4,6})-\d{2}-\d{2}\/(.+)$/s;
const MINUTE_FOLDER = /^date=([\d-]+)\/hour=(\d{2})\/minute=(\d{2})/;
/** Depending on the version of Parseable, `.data` is followed by a ULID, by random letters and digits, or by nothing. */
const DATA_FILE_END = /\.data(?:\.[\w-]+)?\.parquet$/;
const MANIFEST = /^(?:(?:ingestor\.)?(?:[^/]*\.)?([^./]+)\.)?manifest\.json$/;
/** Without a unique id, `data.parquet` in a folder is too common a name. */
const PARQUET =
  /^hour=\d{2}\/minute=\d{2}(?:-\d{2})?\/(?:[^/=]*=[^/]*\/)*([^/]*)(?:\.data\.|[./]data[./](?:([0-9A-HJKMNP-TV-Z]{26})(?:-\d+)?|[0-9A-Za-z]{15})[./])parquet$/;
/** The digits of Crockford's base 32, in the order of their values. */
const ULID_DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const ULID_TIME_DIGITS = 10;
/** No Parseable node existed earlier. Such a time comes from a node with an unset clock. */
const EARLIEST_MS = Date.UTC(2020, 0, 1);
const NODE_METADATA = /^\.(?:ingestor|querier|indexer|prism)\.([^/]+)\.(?:stream\.json|schema)$/;
/** A node id is the first 15 hexadecimal digits of a hash. It follows the host name directly. */
const NODE_ID_AT_END = /[0-9a-f]{15}$/;
/** The files of a day other than data. Their exact names differ between Parseable's versions. The last one is written by `sexton check --repair`. */
const DAY_FILE = /(?:manifest\.json|\/sexton-repair\.txt)$/;
/** Every version of Parseable writes its data files below such a folder. Dots in the value of a custom partition add further folders. */
const IN_MINUTE = /^date=[\d+-]+\/hour=\d+\/minute=[\d-]+\//;
/** Not, for example, `date=2026-08-08.bak/` or `date=2026-08-08/export/`. */
const IN_DAY = /^date=[\d-]+\/(?:hour=\d+\/|[^/]*$)/;
/** Such as `.DS_Store`. */
const DOT_FILE = /\/\.(?!stream\.json$)[^/]*$/;

/** A data file is `certain` if its name contains a ULID, which no other writer of `date=` folders uses. */
function partOf(relative: string): KeyPart {
  if (relative.startsWith(METADATA_FOLDER)) return metadataPart(relative.slice(METADATA_FOLDER.length));
  if (relative === OLD_STREAM_JSON) return { kind: 'streamJson', nodeId: undefined };
  if (relative === '.schema' || relative === 'overview') return { kind: 'metadata', nodeId: undefined };
  if (relative.startsWith('.') || relative.includes('/.')) return HIDDEN;
  const rest = DATA.exec(relative)?.[1];
  if (rest === undefined) return OTHER;
  const manifest = MANIFEST.exec(rest);
  if (manifest !== null)
    return { kind: 'data', nodeId: nodeIdOf(rest, manifest[1]), certain: false, namedMs: undefined };
  const parquet = PARQUET.exec(rest);
  if (parquet === null) return OTHER;
  const nodeId = NODE_ID_AT_END.exec(parquet[1] ?? '')?.[0];
  const ulid = parquet[2];
  return {
    kind: 'data',
    nodeId,
    certain: ulid !== undefined,
    namedMs: ulid === undefined ? undefined : timeOfUlid(ulid),
  };
}

/** The first ten characters are milliseconds since the epoch. A value of more than 48 bits simply gives a later time. */
function timeOfUlid(ulid: string): number | undefined {
  let timeMs = 0;
  for (const digit of ulid.slice(0, ULID_TIME_DIGITS)) timeMs = timeMs * 32 + ULID_DIGITS.indexOf(digit);
  return timeMs >= EARLIEST_MS ? timeMs : undefined;
}

/** The start of the minute in which a node accepted the events of a data file. Undefined: the key is not a data file. */
function eventTimeMs(relative: string): number | undefined {
  const match = MINUTE_FOLDER.exec(relative);
  if (match === null || !(DATA_FILE_END.test(relative) || partOf(relative).kind === 'data')) return undefined;
  const timeMs = Date.parse(`${match[1]}T${match[2]}:${match[3]}Z`);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

/** The folder of the events of this minute, without its last slash. */
export function folderOfMinute(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/^(.+)T(\d\d):(\d\d).*$/, 'date=$1/hour=$2/minute=$3');
}

/** An ingest node uploads its staged files, and a query rewrites the schema. */
function isFromLateNode(relative: string): boolean {
  return (
    eventTimeMs(relative) !== undefined ||
    (relative.startsWith(METADATA_FOLDER) && relative.endsWith('.schema'))
  );
}

function isInWritersPlace(relative: string): boolean {
  if (!relative.startsWith(PARSEABLE_KEYS.dataFolderStart)) return partOf(relative).kind !== 'other';
  return (
    (IN_DAY.test(relative) && DAY_FILE.test(relative)) ||
    (IN_MINUTE.test(relative) && DATA_FILE_END.test(relative)) ||
    DOT_FILE.test(relative) ||
    partOf(relative).kind === 'data'
  );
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

function isOwnName(relative: string): boolean {
  const part = partOf(relative);
  if (part.kind === 'other' || part.kind === 'hidden') return false;
  if (part.kind === 'streamJson' || part.nodeId !== undefined) return true;
  return part.kind === 'data' ? relative.endsWith('parquet') : relative === `${METADATA_FOLDER}.schema`;
}

function prefixByLooks(key: string): string | undefined {
  const at = key.search(/\/(?:date=(?:\d{4}|[+-]\d{4,6})-\d{2}-\d{2}|\.stream)\//);
  return at >= 0 && isOwnName(key.slice(at + 1)) ? key.slice(0, at + 1) : undefined;
}
