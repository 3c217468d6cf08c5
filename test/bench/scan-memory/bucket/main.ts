/**
 * An S3 endpoint with sound, wide Parseable streams in three tenants. Each has one day with a file for every minute, and a
 * manifest of 58 MiB that is made when it is read. Argument: the number of streams. It sends its address to its parent.
 */
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';

export interface WideBucket {
  readonly url: string;
  readonly environment: Record<string, string>;
  readonly streams: readonly { readonly tenant: string; readonly name: string; readonly prefix: string }[];
  readonly manifestBytes: number;
}

const TENANTS = 3;
const FILES = 1_440;
const COLUMNS = 290;
const DAY_MS = 24 * 3_600_000;
const DAY = `date=${new Date(Date.now() - 3 * DAY_MS).toISOString().slice(0, 10)}`;
const MANIFEST = `${DAY}/host.manifest.json`;
const PARQUET = Buffer.from('PAR1');

const digits = (number: number, count: number): string => String(number).padStart(count, '0');
const files = Array.from(
  { length: FILES },
  (_, at) =>
    `${DAY}/hour=${digits(Math.floor(at / 60), 2)}/minute=${digits(at % 60, 2)}/host.data.${at}.parquet`,
);
const columns = JSON.stringify(
  Array.from({ length: COLUMNS }, (_, at) => ({
    name: `attributes_field_${at}`,
    stats: { String: { min: 'aaaaaaaaaaaa', max: 'zzzzzzzzzzzz' } },
    uncompressed_size: 123_456,
    compressed_size: 12_345,
  })),
);

function manifestOf(prefix: string): string {
  const rest = `"num_rows":1000,"file_size":${PARQUET.length},"columns":${columns}`;
  return `{"version":"v1","files":[${files.map((file) => `{"file_path":"${prefix}${file}",${rest}}`).join(',')}]}`;
}

// The objects are old enough to be judged.
let ageMs = DAY_MS;
const endpoint = await S3Endpoint.start({
  now: () => Date.now() - ageMs,
  onRequest: ({ method, key }) =>
    method === 'GET' && key.endsWith(MANIFEST)
      ? { kind: 'answer', status: 200, body: manifestOf(key.slice(0, -MANIFEST.length)) }
      : undefined,
});
const bucket = endpoint.createBucket('bench');
const streams = Array.from({ length: Number(process.argv[2]) }, (_, at) => {
  const [tenant, name] = [`tenant${at % TENANTS}`, `wide${digits(at, 5)}`];
  return { tenant, name, prefix: `${tenant}/${name}/` };
});
// All prefixes have the same length, so one body gives the listings the size of every manifest.
const placeholder = Buffer.alloc(manifestOf(streams[0]?.prefix ?? '').length);
for (const { prefix } of streams) {
  const entry = { manifest_path: prefix + MANIFEST, events_ingested: FILES * 1_000, storage_size: 1 };
  bucket.put(
    `${prefix}.stream/.stream.json`,
    Buffer.from(JSON.stringify({ snapshot: { manifest_list: [entry] } })),
  );
  bucket.put(prefix + MANIFEST, placeholder, '"manifest"');
  for (const file of files) bucket.put(prefix + file, PARQUET, '"data"');
}
ageMs = 0;
process.send?.({
  url: `${endpoint.storeUrl('bench')}&region=us-east-1&path-style=true`,
  environment: endpoint.environment,
  streams,
  manifestBytes: placeholder.length,
} satisfies WideBucket);
