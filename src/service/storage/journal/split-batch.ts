/**
 * Splits a batch of entries into parts that each fit into one journal record. A crash can leave the first parts without the rest.
 * The batch was then not acknowledged, but what remains must be a valid state: no part names a commit index beyond its own entries.
 */
import type { Entry, HardState } from '../../raft/types.js';
import type { LogBatch } from '../node-storage.js';

/** An upper limit for what a record needs for an entry besides its command. */
const ENTRY_OVERHEAD_BYTES = 32;

export interface BatchPart extends LogBatch {
  readonly hardState: HardState;
}

/** At least one part. An entry above `limitBytes` gets a part to itself. */
export function splitBatch({ hardState, truncateFrom, entries }: BatchPart, limitBytes: number): BatchPart[] {
  const parts: BatchPart[] = [];
  let part: Entry[] = [];
  let bytes = 0;
  const close = (commitIndex: number): void => {
    parts.push({
      hardState: { ...hardState, commitIndex },
      truncateFrom: parts.length === 0 ? truncateFrom : undefined,
      entries: part,
    });
    part = [];
    bytes = 0;
  };
  for (const entry of entries) {
    const size = entry.payload.kind === 'command' ? entry.payload.data.length : 0;
    if (bytes + size > limitBytes && bytes > 0) close(Math.min(hardState.commitIndex, entry.index - 1));
    part.push(entry);
    bytes += size + ENTRY_OVERHEAD_BYTES;
  }
  close(hardState.commitIndex);
  return parts;
}
