/**
 * Brings the log up to the end of the journal: what was acknowledged and did not reach the database before the process ended.
 * Each entry is checked like any other that is read back (S1).
 */
import type { HardState, LogIndex } from '../../raft/types.js';
import { decodeEntry } from '../log/entry-codec.js';
import type { DurableLog } from '../log/log.js';
import { decodePayload, type JournalPayload } from './payload-codec.js';
import type { JournalRecord } from './record-copies.js';

/**
 * `records` follow on what the log and `hardState` already have. Returns the last hard state. Throws DecodeError, and what
 * `damaged` makes.
 */
export function replay(
  records: readonly JournalRecord[],
  log: DurableLog,
  hardState: HardState,
  damaged: (what: string) => Error,
): HardState {
  let last = hardState;
  for (const { sequence, payload: bytes } of records) {
    // A copy: entries are views into what they were decoded from, and must not keep whole segments in memory.
    const payload = decodePayload(bytes.slice());
    if (payload.kind === 'restart') checkRestart(payload, log, damaged);
    else append(payload, sequence, log, damaged);
    last = payload.hardState;
  }
  return last;
}

/**
 * Whether the last record ends at `lastIndex` and names a higher commit index. Earlier programs wrote the commit index of a whole
 * batch into each of its records. A crash between two of them has lost nothing: the batch was not acknowledged. Throws DecodeError.
 */
export function endsInsideBatch(last: JournalRecord | undefined, lastIndex: LogIndex): boolean {
  if (last === undefined) return false;
  const payload = decodePayload(last.payload);
  const entry = payload.kind === 'append' ? payload.records.at(-1) : undefined;
  return (
    entry !== undefined &&
    decodeEntry(entry).entry.index === lastIndex &&
    payload.hardState.commitIndex > lastIndex
  );
}

/** The database was synced with the snapshot before this record was written: it must have it. */
function checkRestart(
  { start }: Extract<JournalPayload, { kind: 'restart' }>,
  log: DurableLog,
  damaged: (what: string) => Error,
): void {
  const isThere =
    log.start.index > start.index || (log.start.index === start.index && log.start.chain === start.chain);
  if (!isThere) throw damaged(`the snapshot at entry ${start.index} was installed and is gone`);
}

function append(
  { truncateFrom, records }: Extract<JournalPayload, { kind: 'append' }>,
  sequence: number,
  log: DurableLog,
  damaged: (what: string) => Error,
): void {
  const stored = records.map(decodeEntry);
  const next = nextIndex(truncateFrom, log);
  const first = stored[0]?.entry.index ?? next;
  if (first !== next || (truncateFrom !== undefined && truncateFrom <= log.start.index)) {
    throw damaged(`entry ${first} is to follow on a log from ${log.start.index} to ${log.lastIndex}`);
  }
  const change = log.prepare(
    truncateFrom,
    stored.map(({ entry }) => entry),
  );
  for (const [at, { entry, chain }] of change.added.entries()) {
    if (stored[at]?.chain !== chain)
      throw damaged(`log entry ${entry.index}: its checksum does not continue its predecessor's`);
  }
  log.commit(change, sequence);
}

function nextIndex(truncateFrom: LogIndex | undefined, log: DurableLog): LogIndex {
  return Math.min(truncateFrom ?? Infinity, log.lastIndex + 1);
}
