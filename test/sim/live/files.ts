/** Keys and files in the shape that Parseable 2.9.5 gives them. */

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

export interface Entry {
  readonly manifest: string;
  readonly events: number;
}

export interface DataFile {
  readonly key: string;
  readonly rows: number;
  readonly sizeBytes: number;
}

/** A number of days, an empty list, or no field. */
export type Policy = number | 'off' | 'absent';

export function dayAt(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

/** '' for a key outside the folders of days. */
export function dayOfKey(key: string): string {
  const at = key.indexOf('/date=');
  return at < 0 ? '' : key.slice(at + 6, at + 16);
}

/** Without a node: the file of the query or standalone node. */
export function snapshotKey(prefix: string, node?: string): string {
  return `${prefix}.stream/${node === undefined ? '' : `.ingestor.${node}`}.stream.json`;
}

export function manifestKey(prefix: string, day: string, host: string, node?: string): string {
  return `${prefix}date=${day}/${node === undefined ? host : `ingestor.${host}.${node}`}.manifest.json`;
}

export function dataKey(prefix: string, day: string, name: string): string {
  return `${prefix}date=${day}/hour=07/minute=05/${name}.data.parquet`;
}

export function snapshotJson(
  entries: readonly Entry[],
  policy: Policy = 'absent',
  createdMs?: number,
): Buffer {
  const tasks =
    typeof policy === 'number' ? [{ description: '', action: 'delete', duration: `${policy}d` }] : [];
  const items = entries.map(({ manifest, events }) => ({
    manifest_path: manifest,
    time_lower_bound: `${dayOfKey(manifest)}T00:00:00Z`,
    events_ingested: events,
    storage_size: events * 10,
  }));
  return Buffer.from(
    JSON.stringify({
      version: 'v7',
      ...(createdMs !== undefined && { 'created-at': new Date(createdMs).toISOString() }),
      stats: { current_stats: { events: 0 } },
      snapshot: { version: 'v2', manifest_list: items },
      ...(policy === 'absent' ? {} : { retention: tasks }),
      log_source: [{ log_source_format: 'json', fields: [] }],
    }),
  );
}

export function manifestJson(files: readonly DataFile[]): Buffer {
  const items = files.map(({ key, rows, sizeBytes }) => ({
    file_path: key,
    num_rows: rows,
    file_size: sizeBytes,
    columns: [{ name: 'body', stats: { String: { min: '{"[\\', max: '}é' } } }],
  }));
  return Buffer.from(JSON.stringify({ version: 'v1', files: items }));
}

/** A zstd frame with one block that is not compressed. The window has `2 ** windowLog` bytes. */
export function zstdFrame(content: Uint8Array, windowLog = 15): Buffer {
  const header = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0, (windowLog - 10) << 3, 0, 0, 0]);
  header.writeUIntLE((content.length << 3) | 1, 6, 3);
  return Buffer.concat([header, content]);
}
