/**
 * The layout of a Parseable stream in the bucket, limited to the parts that Sexton, other nodes or the oracle read. The files
 * contain real JSON, so that production code can read them.
 *
 *   NAME/.stream/.stream.json                        of a query node, or of a single process for everything
 *   NAME/.stream/.ingestor.ID.stream.json            of one ingest node; lists its manifests
 *   NAME/date=D/ingestor.ID.manifest.json            of one ingest node and day; lists parquet files
 *   NAME/date=D/hour=H/minute=M/ID.N.data.parquet    the events that the node accepted in that minute
 *   .tombstones/NAME/.tombstone                      version 3: a node deletes the stream
 */

export interface ManifestItem {
  readonly manifest_path: string;
  readonly time_lower_bound: string;
}

export interface StreamJson {
  /** RFC 3339, by the clock of the node that created the stream. All copies keep it. */
  readonly createdAt: string;
  readonly manifests: readonly ManifestItem[];
}

export interface Manifest {
  readonly files: readonly { readonly file_path: string; readonly num_rows: number }[];
}

/** The date of all manifests, because a world lasts only minutes. */
export const DAY = '2026-01-01';
const METADATA = '.stream/';

export function prefixOf(name: string): string {
  return `${name}/`;
}

export const MARKERS_PREFIX = '.tombstones/';

export function markerKey(name: string): string {
  return `${MARKERS_PREFIX}${name}/.tombstone`;
}

export function markedName(key: string): string {
  return nameOf(key.slice(MARKERS_PREFIX.length));
}

/** The name of the stream to which a key belongs. */
export function nameOf(key: string): string {
  return key.slice(0, Math.max(0, key.indexOf('/')));
}

export function metadataPrefix(name: string): string {
  return `${name}/${METADATA}`;
}

/** `id`: the id of an ingest node. Undefined: the stream.json of another kind of node. */
export function streamJsonKey(name: string, id: string | undefined): string {
  return `${metadataPrefix(name)}${id === undefined ? '' : `.ingestor.${id}`}.stream.json`;
}

export function schemaKey(name: string, id: string | undefined): string {
  return `${metadataPrefix(name)}${id === undefined ? '' : `.ingestor.${id}`}.schema`;
}

export function manifestKey(name: string, id: string | undefined): string {
  return `${name}/date=${DAY}/${id === undefined ? '' : `ingestor.${id}.`}manifest.json`;
}

/** The folder of the events that a node accepts at this time of its clock. */
export function minuteFolder(wallMs: number): string {
  const time = new Date(wallMs).toISOString();
  return `date=${time.slice(0, 10)}/hour=${time.slice(11, 13)}/minute=${time.slice(14, 16)}/`;
}

/** `file` includes its {@link minuteFolder}. */
export function parquetKey(name: string, file: string): string {
  return `${name}/${file}`;
}

export function isStreamJson(key: string): boolean {
  return key.includes(`/${METADATA}`) && key.endsWith('stream.json');
}

export function isIngestorJson(key: string): boolean {
  return isStreamJson(key) && key.includes(`/${METADATA}.ingestor.`);
}

export function isManifest(key: string): boolean {
  return key.endsWith('manifest.json');
}

export function isParquet(key: string): boolean {
  return key.endsWith('.parquet');
}

export function encodeStreamJson({ createdAt, manifests }: StreamJson): Uint8Array {
  return encode({
    version: 'v7',
    schema_version: 'v1',
    'objectstore-format': 'v7',
    'created-at': createdAt,
    owner: { id: 'admin', group: 'admin' },
    permissions: [{ id: 'admin', group: 'admin', access: ['all'] }],
    stats: { current_stats: { events: 0, ingestion: 0, storage: 0 } },
    snapshot: { version: 'v2', manifest_list: manifests },
    hot_tier_enabled: false,
    stream_type: 'UserDefined',
    telemetry_type: 'logs',
  });
}

export function decodeStreamJson(body: Uint8Array): StreamJson {
  const json = decode(body) as {
    readonly 'created-at': string;
    readonly snapshot: { readonly manifest_list: readonly ManifestItem[] };
  };
  return { createdAt: json['created-at'], manifests: json.snapshot.manifest_list };
}

export function encodeManifest({ files }: Manifest): Uint8Array {
  return encode({ version: 'v1', files });
}

export function decodeManifest(body: Uint8Array): Manifest {
  return decode(body) as Manifest;
}

/** A parquet file contains only the ids of its events, and no columns. */
export function encodeParquet(events: readonly number[]): Uint8Array {
  return encode(events);
}

export function decodeParquet(body: Uint8Array): readonly number[] {
  return decode(body) as readonly number[];
}

export const SCHEMA_BODY = encode({ fields: [], metadata: {} });

function encode(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

function decode(body: Uint8Array): unknown {
  return JSON.parse(Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString());
}
