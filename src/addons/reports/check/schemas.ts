/** Judges the schemas of a stream: whether they exist, can be parsed, and agree. */
import type { Listed } from '../../../service/audit/lister.js';
import { type FindingFile, stoppingNodes } from './findings.js';
import { type CheckContext, readMetadata, unsettledReason } from './metadata-reader.js';

/** Names and types come from the bucket, and may have any length. */
const NOTE_LENGTH_MAX = 500;

/** What a listing has shown. */
export class Schemas {
  /** A node uploads its first data file just before the columns of that file. */
  hasSettledData = false;
  readonly #context: CheckContext;
  readonly #empty: Listed[] = [];
  readonly #toRead: Listed[] = [];
  /** -1: the stream has no schema. */
  #largestBytes = -1;
  #hasUnusable = false;

  constructor(context: CheckContext) {
    this.#context = context;
  }

  add(schema: Listed): void {
    this.#largestBytes = Math.max(this.#largestBytes, schema.sizeBytes);
    if (schema.sizeBytes === 0 && this.#empty.length < this.#context.limits.snapshotsMax)
      this.#empty.push(schema);
    const { format, limits } = this.#context;
    const isKnownBySize = schema.sizeBytes === 0 || schema.sizeBytes === format.schema.blankBytes;
    // Each node has one snapshot and one schema, so a stream beyond this limit is reported for its snapshots.
    if (!isKnownBySize && this.#toRead.length < limits.snapshotsMax) this.#toRead.push(schema);
  }

  /** Reports each schema that is corrupt or contradicts an earlier one. A node never changes the type of a column, so young files count too. */
  async compare(): Promise<void> {
    const { report, share } = this.#context;
    const merged = new Map<string, { readonly type: string; readonly key: string }>();
    for (const schema of this.#toRead) {
      const { key, sizeBytes } = schema;
      const columns = await readMetadata(this.#context, schema, 'schema');
      this.#hasUnusable ||= columns === 'unusable';
      if (typeof columns === 'string') continue;
      const sizeBefore = merged.size;
      let note = '';
      const conflicting: string[] = [];
      for (const { name, path, type } of columns) {
        const first = merged.get(path);
        if (first === undefined) merged.set(path, { type, key });
        else if (first.type !== type) {
          conflicting.push(name);
          if (note.length < NOTE_LENGTH_MAX)
            note += `${note && '; '}the column ${path} is ${type}, but ${first.type} in ${first.key}`;
        }
      }
      // Only a schema that has added columns still takes room in the budget.
      if (merged.size === sizeBefore) share.holdResult(key, 0);
      if (note !== '')
        report.add({
          kind: 'CONFLICTING_SCHEMAS',
          columns: conflicting,
          file: { key, sizeBytes, note: note.slice(0, NOTE_LENGTH_MAX) },
        });
    }
  }

  /** Reports only what a second listing confirms. `isNeeded`: the stream has rows to query. Throws ListingFailed. */
  async judge(isNeeded: boolean): Promise<void> {
    const { lister, format, prefix, report, settledMs } = this.#context;
    const enoughBytes = this.hasSettledData ? format.schema.blankBytes + 1 : 0;
    const isLost = (schemas: Schemas): boolean => isNeeded && schemas.#largestBytes < enoughBytes;
    if (this.#empty.length === 0 && !isLost(this)) return;
    const now = new Schemas(this.#context);
    let hasSnapshot = false;
    for await (const page of lister.objects(prefix + format.snapshots.keysPrefix)) {
      for (const object of page.filter(({ current }) => current)) {
        const { kind } = format.classify(object.key.slice(prefix.length));
        if (kind === 'schema') now.add(object);
        hasSnapshot ||= kind === 'snapshot';
      }
    }
    const fault = (file: FindingFile): void =>
      report.add({ kind: 'CORRUPT_METADATA', file, circumstance: 'schema' });
    for (const { key, lastModifiedMs } of now.#empty) {
      // On a local disk a reader can see a file that is half written.
      if (lastModifiedMs < settledMs) fault(stoppingNodes({ key, sizeBytes: 0, note: 'is empty' }));
      else report.incomplete.add(unsettledReason(`${JSON.stringify(key)} is empty`, 'schema'));
    }
    if (hasSnapshot && now.#empty.length === 0 && !this.#hasUnusable && isLost(now))
      fault({
        key: prefix + format.schema.key,
        sizeBytes: 0,
        note: now.#largestBytes < 0 ? 'is missing' : 'has no columns',
      });
  }
}
