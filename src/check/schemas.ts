/** Judges the schemas of a stream by their keys and sizes. */
import type { Listed } from '../audit/lister.js';
import type { CheckContext } from './metadata-reader.js';

/** What a listing has shown. */
export class Schemas {
  /** A node uploads its first data file just before the columns of that file. */
  hasSettledData = false;
  readonly #context: CheckContext;
  readonly #empty: Listed[] = [];
  /** -1: the stream has no schema. */
  #largestBytes = -1;

  constructor(context: CheckContext) {
    this.#context = context;
  }

  add(schema: Listed): void {
    this.#largestBytes = Math.max(this.#largestBytes, schema.sizeBytes);
    if (schema.sizeBytes === 0 && this.#empty.length < this.#context.limits.snapshotsMax)
      this.#empty.push(schema);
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
    const fault = (key: string, note: string): void =>
      report.add({ kind: 'CORRUPT_METADATA', file: { key, sizeBytes: 0, note }, circumstance: 'schema' });
    for (const { key, lastModifiedMs } of now.#empty) {
      // On a local disk a reader can see a file that is half written.
      if (lastModifiedMs < settledMs) fault(key, 'is empty');
      else
        report.incomplete.add(
          `${JSON.stringify(key)} is empty, and may be changing; if it stays empty, restore or delete it, or it crashes Parseable at its next start`,
        );
    }
    if (hasSnapshot && now.#empty.length === 0 && isLost(now))
      fault(prefix + format.schema.key, now.#largestBytes < 0 ? 'is missing' : 'has no columns');
  }
}
