/**
 * An S3 endpoint with a bucket as three ingest nodes of Parseable write it: each has one file in every minute's folder, and one manifest
 * for every day, in zstd and with the statistics of five columns. Half of the days are in one stream, a quarter in the next, and so on.
 * Arguments: the number of objects, and the delay of each request. It answers every message with its count of requests.
 */
import { execFileSync } from 'node:child_process';
import { DAY_MS } from '../../../src/shared/time-units.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';

export interface Filled {
  readonly endpoint: string;
  readonly environment: Record<string, string>;
  /** Those of the streams. */
  readonly objects: number;
  readonly streams: number;
  readonly manifestBytes: number;
}

const NODES = ['3d90853ebfa8c0c', '802c760943e8a66', 'c1f07a9e54b2d38'];
const MINUTES = 1_440;
const PARQUET = Buffer.from('PAR1');

const [objectsWanted = 0, delayMs = 0] = process.argv.slice(2).map(Number);
// The objects are old enough to be judged.
let ageMs = 2 * DAY_MS;
const endpoint = await S3Endpoint.start({
  now: () => Date.now() - ageMs,
  onRequest: () => ({ kind: 'delay', delayMs }),
});
const bucket = endpoint.createBucket('bench');
let objects = 0;
let manifestBytes = 0;

function put(key: string, body: Uint8Array): void {
  bucket.put(key, body, `"${(objects++).toString(16).padStart(32, '0')}"`);
}

function fileEntry(key: string, atMs: number): object {
  const column = (name: string, type: string, min: unknown, max: unknown): object => ({
    name,
    stats: { [type]: { min, max } },
    uncompressed_size: 100 + (objects % 9_973),
    compressed_size: 50 + (objects % 997),
  });
  const columns = [
    column('n', 'Float', 0, objects % 499),
    column('tag', 'String', 'debug', 'warn'),
    column('p_user_agent', 'String', 'curl/7.88.1', 'curl/7.88.1'),
    column('p_timestamp', 'Int', atMs, atMs + 59_000),
    column('p_src_ip', 'String', '127.0.0.1', '127.0.0.1'),
  ];
  const sizes = { num_rows: 10, file_size: PARQUET.length, ingestion_size: 327 };
  return { file_path: key, ...sizes, columns, sort_order_id: [['p_timestamp', 2]] };
}

/** Returns the entry for the node's snapshot. */
function fillDay(name: string, dayMs: number, node: string): object {
  const folder = `${name}/date=${new Date(dayMs).toISOString().slice(0, 10)}`;
  const files = Array.from({ length: MINUTES }, (_, minute) => {
    const [hh, mm] = [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, '0'));
    const ulid = `01J0ABCDEF${String(objects).padStart(16, '0')}`;
    const key = `${folder}/hour=${hh}/minute=${mm}/ingest${node}.data.${ulid}.parquet`;
    put(key, PARQUET);
    return fileEntry(key, dayMs + minute * 60_000);
  });
  const key = `${folder}/ingestor.ingest.${node}.manifest.json`;
  const input = JSON.stringify({ version: 'v2', files });
  manifestBytes += input.length;
  put(key, execFileSync('zstd', ['-3', '-c'], { input }));
  return { manifest_path: key, events_ingested: 10 * MINUTES, storage_size: MINUTES * PARQUET.length };
}

let streams = 0;
for (let daysLeft = Math.ceil(objectsWanted / (MINUTES * NODES.length)); daysLeft > 0;) {
  const name = `stream${streams++}`;
  const days = Math.ceil(daysLeft / 2);
  daysLeft -= days;
  for (const node of NODES) {
    const entries = Array.from({ length: days }, (_, nth) =>
      fillDay(name, Date.now() - (days + 2 - nth) * DAY_MS, node),
    );
    const snapshot = { version: 'v7', snapshot: { manifest_list: entries } };
    put(`${name}/.stream/.ingestor.${node}.stream.json`, Buffer.from(JSON.stringify(snapshot)));
  }
  put(`${name}/.stream/.stream.json`, Buffer.from('{"version":"v7","snapshot":{"manifest_list":[]}}'));
}
bucket.put('.parseable/.parseable.json', Buffer.from('{"deployment_id":"01ABC","server_mode":"Query"}'));
ageMs = 0;
process.on('message', () => process.send?.(endpoint.requestCount));
process.send?.({
  endpoint: endpoint.url,
  environment: endpoint.environment,
  objects,
  streams,
  manifestBytes,
} satisfies Filled);
