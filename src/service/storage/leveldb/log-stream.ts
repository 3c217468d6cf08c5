/**
 * Reads the live write-ahead logs as one stream of batches. Their sequence numbers have no gaps: each batch contains the
 * number of its first operation and the count of its operations.
 *
 * A *tear* is the first fault in that stream: a damaged record, a gap in the numbers, or a log that ends early although
 * another one follows. LevelDB would replay what comes after it. That leaves a hole in the middle of the history: a batch of
 * applied entries is lost, and later ones are kept. Therefore the stream is cut at the tear (`set-aside.ts`). The rest is a
 * prefix of the history, and the journal decides what follows (S2):
 *
 * - If it has all records after this prefix, they are written again, and entries are applied again.
 * - Otherwise the part that was cut off contained acknowledged entries. That is damage.
 *
 * A torn tail at which LevelDB itself stops without an error is not a tear: the last record of the last log is incomplete, or
 * the file ends in zeros. The journal replaces the lost records in that case too.
 */
import { LevelDbReader } from './coding.js';
import { scanLog } from './log-format.js';

export interface WriteAheadLog {
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface Tear {
  readonly file: string;
  /** Everything before this offset is intact. */
  readonly offset: number;
  readonly what: string;
}

/** Sequence u64, count u32. */
const BATCH_HEADER_BYTES = 12;

/** `logs`: in the order of their numbers. Returns undefined if the stream is intact up to its end. */
export function findTear(logs: readonly WriteAheadLog[]): Tear | undefined {
  let expected: number | undefined;
  for (const [position, { name, bytes }] of logs.entries()) {
    const { records, end } = scanLog(bytes);
    for (const { offset, payload } of records) {
      if (payload.length < BATCH_HEADER_BYTES)
        return { file: name, offset, what: 'a batch without its header' };
      const reader = new LevelDbReader(payload);
      const sequence = reader.u64();
      if (sequence !== expected && !(expected === undefined && position === 0)) {
        return {
          file: name,
          offset,
          what: `found batch ${sequence}, expected ${expected ?? 'an earlier one'}`,
        };
      }
      expected = sequence + reader.u32();
    }
    if (end.kind === 'bad') return { file: name, offset: end.offset, what: end.what };
    const another = logs.slice(position + 1).some((log) => log.bytes.length > 0);
    if (end.kind === 'incomplete' && another) return { file: name, offset: end.offset, what: end.what };
  }
  return undefined;
}
