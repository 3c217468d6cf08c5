/**
 * The journal: where what this node promises becomes durable, with one write and one sync. LevelDB gets the same later,
 * in larger batches, and is synced before the journal forgets it.
 *
 *   journal-0   | 7 7 | 8 8 | 9 9 | . . . . |        two segments of fixed size, written by turns;
 *   journal-1   | 4 4 | 5 5 | 6 6 6 6 | . . |        each record lies there twice (record-copies.ts)
 *
 * Records have consecutive sequence numbers. One is written at a time, and the next one only when it is durable. After a
 * crash the journal is therefore a run of records, of which only the last can be torn, and that one was never
 * acknowledged. Anything else that is missing is damage (S2, S4).
 *
 * The files are written in full when they are created. Later writes change no size and allocate no block: there is
 * nothing else to sync, and a file that has another size was damaged.
 *
 * A segment is written again only when everything in it is durable in LevelDB, which {@link JournalDeps.release} makes
 * sure of. It is asked for when the other segment begins, so that it has been done long before it is needed.
 */
import { assert } from '../../shared/assert.js';
import { FatalError, programTooOld } from '../../shared/fatal.js';
import type { DurableFiles, SlotFile } from '../files/durable-file.js';
import { damageError, type DirectoryOwner } from '../files/rejoin-advice.js';
import {
  BLOCK_BYTES,
  decodeCopy,
  encodeCopies,
  isNewerCopy,
  recordBytes,
  type JournalRecord,
  type PlacedRecord,
} from './record-copies.js';

export const SEGMENTS = ['journal-0', 'journal-1'] as const;
/** Of one segment: some seconds of bulk writes. */
export const SEGMENT_BYTES = 8 * 1024 * 1024;
/** A record may take this part of a segment. */
const RECORDS_PER_SEGMENT_MIN = 2;

/** Where the journal ends. */
interface Position {
  readonly segment: 0 | 1;
  readonly block: number;
  /** Of the last record. */
  readonly sequence: number;
}

interface Scanned {
  readonly bytes: Uint8Array;
  readonly records: readonly PlacedRecord[];
}

/** What an opened journal holds. */
export interface JournalContents {
  readonly segmentBytes: number;
  /** Of the last record; 0 = there has been none. */
  readonly lastSequence: number;
  /**
   * The records after `sequence`, all of them, in order. Throws what `damaged` makes when one is missing. None where the database is
   * ahead: the last record before a crash may be readable at the next start, reach the database, and be lost from the journal by a
   * power failure then. It was never acknowledged from the journal.
   */
  after(sequence: number, damaged: (what: string) => Error): readonly JournalRecord[];
}

export interface JournalDeps {
  /** Resolves when every record up to `sequence` is durable in the database. */
  readonly release: (sequence: number) => Promise<void>;
}

export class Journal {
  readonly #directoryId: string;
  readonly #segmentBytes: number;
  readonly #files: readonly [SlotFile, SlotFile];
  readonly #deps: JournalDeps;
  #at: Position;
  /** The last record of the segment that is not being written. */
  #otherLast: number;
  #releasing: Promise<void> | undefined;

  private constructor(
    files: readonly [SlotFile, SlotFile],
    contents: ScannedJournal,
    lastSequence: number,
    directoryId: string,
    deps: JournalDeps,
  ) {
    this.#files = files;
    this.#directoryId = directoryId;
    this.#segmentBytes = contents.segmentBytes;
    this.#deps = deps;
    this.#at = { ...contents.end, sequence: lastSequence };
    this.#otherLast = contents.lastOf(other(contents.end.segment));
  }

  /** Writes new, empty segments over whatever there is. */
  static async create(files: DurableFiles, segmentBytes = SEGMENT_BYTES): Promise<void> {
    assert(segmentBytes % BLOCK_BYTES === 0, 'a segment consists of whole blocks');
    for (const name of SEGMENTS) await files.replace(name, new Uint8Array(segmentBytes));
  }

  static async exists(files: DurableFiles): Promise<boolean> {
    for (const name of SEGMENTS) if ((await files.read(name)) !== undefined) return true;
    return false;
  }

  /** Throws FatalError: STORAGE_DAMAGED, WRONG_DATA_DIRECTORY for another directory's file, PROGRAM_TOO_OLD. */
  static async read(
    files: DurableFiles,
    directoryId: string,
    owner: DirectoryOwner,
  ): Promise<ScannedJournal> {
    const segments: Scanned[] = [];
    for (const name of SEGMENTS) {
      const bytes = await files.read(name);
      if (bytes === undefined) throw damageError(owner, { file: name, what: 'the file is missing' });
      segments.push(scan(bytes, name, directoryId, owner));
    }
    const [first, second] = segments as [Scanned, Scanned];
    if (first.bytes.length !== second.bytes.length || first.bytes.length % BLOCK_BYTES !== 0) {
      const what = `the files have ${first.bytes.length} and ${second.bytes.length} bytes, but both were written in full`;
      throw damageError(owner, { file: SEGMENTS.join(', '), what });
    }
    return new ScannedJournal([first, second]);
  }

  /**
   * Writes the last record again, before anything relies on it. Its sync may have failed: the page cache then still has the record,
   * and another sync would succeed without writing it (https://wiki.postgresql.org/wiki/Fsync_Errors). All earlier records are
   * durable.
   */
  static async rewriteLast(files: DurableFiles, { end: { segment }, last }: ScannedJournal): Promise<void> {
    if (last === undefined) return;
    const file = await files.openSlots(SEGMENTS[segment]);
    try {
      const { firstBlock, directoryId } = last;
      await file.write(firstBlock * BLOCK_BYTES, encodeCopies(last, directoryId, firstBlock));
    } finally {
      await file.close();
    }
  }

  /** To write after what was read. `lastSequence`: of the last record that the journal or the database has. */
  static async open(
    files: DurableFiles,
    contents: ScannedJournal,
    lastSequence: number,
    directoryId: string,
    deps: JournalDeps,
  ): Promise<Journal> {
    const slots = [await files.openSlots(SEGMENTS[0]), await files.openSlots(SEGMENTS[1])] as const;
    return new Journal(slots, contents, lastSequence, directoryId, deps);
  }

  get lastSequence(): number {
    return this.#at.sequence;
  }

  /** The largest payload that one record can carry. */
  get payloadBytesMax(): number {
    return this.#segmentBytes / RECORDS_PER_SEGMENT_MIN / 2 - BLOCK_BYTES;
  }

  /** Resolves when the record is durable, with its sequence number. One call at a time. */
  async append(payload: Uint8Array): Promise<number> {
    assert(
      payload.length <= this.payloadBytesMax,
      () => `a journal record of ${payload.length} bytes, at most ${this.payloadBytesMax}`,
    );
    const sizeBytes = recordBytes(payload.length);
    if (this.#at.block * BLOCK_BYTES + sizeBytes > this.#segmentBytes) await this.#turn();
    const { segment, block } = this.#at;
    const sequence = this.#at.sequence + 1;
    const copies = encodeCopies({ sequence, payload }, this.#directoryId, block);
    await this.#files[segment].write(block * BLOCK_BYTES, copies);
    this.#at = { segment, block: block + sizeBytes / BLOCK_BYTES, sequence };
    return sequence;
  }

  /** Goes to the other segment, once nobody needs it, and has the one that is full released meanwhile. */
  async #turn(): Promise<void> {
    await this.#releasing;
    if (this.#otherLast > 0) await this.#deps.release(this.#otherLast);
    const { segment, sequence } = this.#at;
    this.#otherLast = sequence;
    this.#at = { segment: other(segment), block: 0, sequence };
    this.#releasing = this.#deps.release(sequence);
    // Whoever writes next waits for it, and meets its failure.
    this.#releasing.catch(() => undefined);
  }

  async close(): Promise<void> {
    for (const file of this.#files) await file.close();
  }
}

/** The journal as it was found. */
export class ScannedJournal implements JournalContents {
  readonly segmentBytes: number;
  readonly end: Position;
  /** Undefined: there has been none. */
  readonly last: PlacedRecord | undefined;
  readonly #segments: readonly [Scanned, Scanned];

  constructor(segments: readonly [Scanned, Scanned]) {
    this.#segments = segments;
    this.segmentBytes = segments[0].bytes.length;
    const segment = this.lastOf(1) > this.lastOf(0) ? 1 : 0;
    const last = segments[segment].records.at(-1);
    this.end = { segment, block: last?.endBlock ?? 0, sequence: last?.sequence ?? 0 };
    this.last = last;
  }

  get lastSequence(): number {
    return this.end.sequence;
  }

  /** The newest sequence number of a segment; 0 = it is empty. */
  lastOf(segment: 0 | 1): number {
    return this.#segments[segment].records.at(-1)?.sequence ?? 0;
  }

  after(sequence: number, damaged: (what: string) => Error): readonly JournalRecord[] {
    const found = new Map<number, JournalRecord>();
    for (const { records } of this.#segments)
      for (const record of records) found.set(record.sequence, record);
    const wanted: JournalRecord[] = [];
    for (let next = sequence + 1; next <= this.lastSequence; next++) {
      const record = found.get(next);
      if (record === undefined) {
        throw damaged(
          `the log there ends at record ${sequence} of the journal; record ${next} was acknowledged and is gone`,
        );
      }
      wanted.push(record);
    }
    return wanted;
  }
}

/** Every record with an intact copy, ascending. What an earlier use of the segment left behind the last one is older. */
function scan(bytes: Uint8Array, name: string, directoryId: string, owner: DirectoryOwner): Scanned {
  const records: PlacedRecord[] = [];
  const blocks = Math.floor(bytes.length / BLOCK_BYTES);
  let newerCopies = 0;
  for (let block = 0; block < blocks; block++) {
    const record = decodeCopy(bytes, block);
    if (record === undefined) {
      if (isNewerCopy(bytes, block) && ++newerCopies === 2) {
        throw programTooOld(
          `${owner.directory}: a newer version of the program wrote the file ${name}: use that version`,
        );
      }
      continue;
    }
    if (record.directoryId !== directoryId) {
      throw new FatalError(
        'WRONG_DATA_DIRECTORY',
        `${owner.directory}: the file ${name} belongs to data directory ${record.directoryId}, ` +
          `the identity file to ${directoryId}; files of two directories were mixed`,
      );
    }
    const last = records.at(-1);
    if (last !== undefined && record.sequence < last.sequence) break;
    if (last?.sequence !== record.sequence) records.push(record);
    block = Math.max(block, record.endBlock - 1);
  }
  return { bytes, records };
}

function other(segment: 0 | 1): 0 | 1 {
  return segment === 0 ? 1 : 0;
}
