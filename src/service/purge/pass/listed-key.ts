/** What a pass deletes, and the order in which the parts of a stream are deleted (P7). */
import type { DeleteTarget } from '../../objectstore/object-store.js';

/** One object, version or marker to delete. */
export interface ListedKey {
  readonly target: DeleteTarget;
  /** 0 for a delete marker. */
  readonly sizeBytes: number;
  /** The time of the write, by the store's clock. */
  readonly writtenMs: number;
  /**
   * Recognises the same object, version or marker in another listing (`key-sample.ts`). An object that is written again under its key
   * gets a new identity.
   */
  readonly identity: number;
  readonly isDeleteMarker?: true;
}

/** `metadata`: the objects that show Parseable that the stream exists, and the folder markers above them. Deleted last (P7). */
export type Part = 'data' | 'metadata';
