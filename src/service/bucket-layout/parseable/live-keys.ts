/**
 * The keys of a live Parseable stream, and the paths by which its metadata names them. Pure.
 *
 *   .stream/.stream.json                     the snapshot of the query or standalone node, with the retention policy
 *   .stream/.ingestor.<node>.stream.json     the snapshot of an ingest node
 *   .stream/[.ingestor.<node>].schema        written before the snapshot of its node, at first without columns
 *   date=D/<writer>.manifest.json
 *   date=D/hour=H/minute=M/[key=value/]<file>.parquet
 */
import type { Day, LiveKey, NamedPath } from '../live-format.js';
import { PARSEABLE_KEYS } from './keys.js';
import { decodeParseableSegment } from './prefix.js';
import { isStreamJson, METADATA_FOLDER } from './stream-metadata.js';

export const POLICY_FILE = `${METADATA_FOLDER}.stream.json`;
const SCHEMA = /^\.stream\/[^/]*\.schema$/;
const IN_DAY = /^date=(\d{4}-\d\d-\d\d)\//;
/** On a local disk, paths begin with the directory of the store. */
const PATH_IN_DAY = /^(|.*?\/)(date=(\d{4}-\d\d-\d\d)\/(?:hour=.*|[^/]*))$/s;
/** Retention reads these positions of every folder whose name begins with `date`, and fails if they are not a date. */
const READ_AS_DATE = /^date.(\d{4}).(\d\d).(\d\d)/;
const STATISTICS_FOLDER = /\/dataset_name=([^/]+)\//;
const ENCODING_LEVELS_MAX = 8;
const PATH_LENGTH_MAX = 4_096;

export function classifyLiveKey(relative: string): LiveKey {
  const day = IN_DAY.exec(relative)?.[1];
  if (day !== undefined && isDay(day)) {
    const isDirectlyInDay = relative.lastIndexOf('/') === folderOfDay(day).length - 1;
    const id = idOf(relative);
    if (isDirectlyInDay && relative.endsWith('manifest.json')) return { kind: 'manifest', day, id };
    const isData = relative.endsWith('.parquet') || PARSEABLE_KEYS.partOf(relative).kind === 'data';
    return { kind: isData ? 'data' : 'otherInDay', day, id };
  }
  if (relative.startsWith(METADATA_FOLDER) && isStreamJson(relative)) {
    const part = PARSEABLE_KEYS.partOf(relative);
    const nodeId = 'nodeId' in part ? part.nodeId : undefined;
    return { kind: 'snapshot', hasPolicy: relative === POLICY_FILE, nodeId };
  }
  if (SCHEMA.test(relative)) return { kind: 'schema' };
  if (!relative.startsWith('date') || !relative.includes('/')) return { kind: 'other' };
  const date = READ_AS_DATE.exec(relative)?.slice(1).join('-');
  return { kind: date !== undefined && isDay(date) ? 'other' : 'blocksRetention' };
}

export function folderOfDay(day: Day): string {
  return `date=${day}/`;
}

/** For a path in a snapshot or a manifest. Undefined: it does not lie in the folder of a day. */
export function dayPathOf(path: unknown): NamedPath | undefined {
  if (typeof path !== 'string' || path.length > PATH_LENGTH_MAX) return undefined;
  const [, base = '', relative, day] = PATH_IN_DAY.exec(path) ?? [];
  if (relative === undefined || day === undefined || !isDay(day)) return undefined;
  return { day, id: idOf(relative), base: idOf(base) };
}

export function streamOfStatistics(relative: string): string | undefined {
  const segment = STATISTICS_FOLDER.exec(relative)?.[1];
  return segment === undefined ? undefined : (decodeParseableSegment(segment) ?? segment);
}

function isDay(text: string): boolean {
  const dayOfMonth = Number(text.slice(8));
  const month = Number(text.slice(5, 7));
  // Every key comes here, and most need no `Date`.
  if (dayOfMonth >= 1 && dayOfMonth <= 28 && month >= 1 && month <= 12) return true;
  // `Date` turns February 30 into a day in March.
  return new Date(text).getUTCDate() === dayOfMonth;
}

/**
 * Values of custom partitions are percent-encoded in the keys of a bucket, but not on a local disk, and not always in
 * metadata. A value may itself contain percent signs. In the id, only bytes outside printable ASCII are encoded.
 */
export function idOf(relative: string): string {
  if (!/[^ -$&-~]/.test(relative)) return relative;
  let bytes = Array.from(new TextEncoder().encode(relative), (byte) => String.fromCharCode(byte)).join('');
  for (let level = 0; level < ENCODING_LEVELS_MAX; level++)
    bytes = bytes.replace(/%([0-9A-F]{2})/g, (_, hex: string) =>
      String.fromCharCode(Number.parseInt(hex, 16)),
    );
  return bytes.replace(
    /[^ -~]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}
