/** Parses Parseable's snapshots and manifests. Only the fields that a check needs are kept. Pure. */
import { corrupt, isObject, JsonPieces, type JsonObject } from '../json-pieces.js';
import type { FileParser, ManifestFile, Snapshot, SnapshotEntry } from '../live-format.js';
import { dayPathOf } from './live-keys.js';
import { timeOf } from './stream-metadata.js';

/** A year outside 0 to 9999 is valid in a snapshot. Its folder is not compared, but reported because it blocks retention. */
const IN_FAR_YEAR = /\/date=[+-]\d{4,6}-\d\d-\d\d\/[^/]*$/;

/** `{"snapshot": {"manifest_list": [ENTRY, …]}, "retention": [{"action": "delete", "duration": "30d"}], …}` */
export function snapshotParser(): FileParser<Snapshot> {
  const json = new JsonPieces(4, entryOf);
  return {
    push: (piece) => json.push(piece),
    end() {
      const fields = json.end();
      const createdMs = timeOf(fields['created-at']);
      const eventsFromMs = fields['time_partition'] ? undefined : createdMs;
      // Versions without manifests wrote no snapshot.
      const { snapshot = { manifest_list: [] }, retention, schema_version: schemaVersion } = fields;
      const entries = isObject(snapshot) ? json.itemsOf(snapshot['manifest_list']) : undefined;
      if (!entries?.every((entry) => entry !== undefined)) throw corrupt('has no valid list of manifests');
      return {
        entries: entries.filter((entry) => entry !== 'farYear'),
        retention: retentionOf(retention),
        ...(schemaVersion !== undefined && { needsSchema: true }),
        ...(createdMs !== undefined && { createdMs }),
        ...(eventsFromMs !== undefined && { eventsFromMs }),
      };
    },
  };
}

/** `{"files": [FILE, …]}` */
export function manifestParser(): FileParser<readonly ManifestFile[]> {
  const json = new JsonPieces(3, fileOf);
  return {
    push: (piece) => json.push(piece),
    end() {
      const files = json.itemsOf(json.end()['files']);
      if (!files?.every((file) => file !== undefined)) throw corrupt('has no valid list of files');
      return files;
    },
  };
}

function entryOf(item: JsonObject): SnapshotEntry | 'farYear' | undefined {
  const { manifest_path: path } = item;
  if (typeof path === 'string' && IN_FAR_YEAR.test(path)) return 'farYear';
  const named = dayPathOf(path);
  // Old versions wrote no statistics.
  const { events_ingested: events = 0, storage_size: storedBytes = 0 } = item;
  return named !== undefined && typeof path === 'string' && isCount(events) && isCount(storedBytes)
    ? { ...named, path, events, storedBytes }
    : undefined;
}

function fileOf(item: JsonObject): ManifestFile | undefined {
  const path = dayPathOf(item['file_path']);
  const { num_rows: rows, file_size: sizeBytes } = item;
  return path !== undefined && isCount(rows) && isCount(sizeBytes) ? { rows, sizeBytes, ...path } : undefined;
}

/** A user removes a policy by setting an empty list. A node that loses the policy writes no field. */
function retentionOf(tasks: unknown): Snapshot['retention'] {
  if (tasks === undefined || tasks === null) return 'absent';
  if (!Array.isArray(tasks) || !tasks.every(isObject)) throw corrupt('has no valid retention policy');
  const task = tasks.find(({ action }) => action === 'delete');
  if (task === undefined) return 'off';
  const { duration } = task;
  const days =
    typeof duration === 'string' && /^\d{1,9}d$/.test(duration) ? Number.parseInt(duration, 10) : 0;
  if (days === 0) throw corrupt('has no valid retention policy');
  return { days };
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0;
}
