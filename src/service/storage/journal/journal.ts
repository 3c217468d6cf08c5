/**
 * Writes the journal. Entries, truncations, terms and votes become durable here, with one wait for the disk. LevelDB gets the same
 * later, in larger batches, and is synced before the journal overwrites them.
 *
 * Records have consecutive sequence numbers. One is written at a time, and the next one only when both its copies are durable.
 * After a crash the journal is therefore a run of records, of which only the last can be torn, and that one was never
 * acknowledged. Anything else that is missing is damage (`scan.ts`).
 *
 * The files are written in full when they are created. Later writes change no size and allocate no block: there is
 * nothing else to sync, and a file that has another size was damaged.
 *
 * A segment is written again only when everything in it is durable in LevelDB, which {@link JournalDeps.release} makes
 * sure of. It is asked for when the other segment begins, so that it has been done long before it is needed.
 */
import { assert } from '../../../shared/assert.js';
import type { DurableFiles, SlotFile } from '../files/durable-file.js';
import {
  BLOCK_BYTES,
  fits,
  JOURNAL_FILES,
  LAYOUT,
  locationsOf,
  other,
  placeAfter,
  type Location,
  type Place,
} from './layout.js';
import { blocksOfCopy, encodeCopy } from './record-copies.js';
import type { JournalIdentity, PlacedRecord, ScannedJournal } from './scan.js';

/** A record may take this part of a segment. */
const RECORDS_PER_SEGMENT_MIN = 2;
const FIRST_PLACE: Place = { layout: LAYOUT.adjacent, segment: 0, block: 0 };
/** In the segment that begins `journal-1`. Both files then begin with a record, which names their directory. */
const FIRST_MIRRORED_PLACE: Place = { layout: LAYOUT.mirrored, segment: 1, block: 0 };

type SlotFiles = readonly [SlotFile, SlotFile];

export interface JournalDeps {
  /** Resolves when every record up to `sequence` is durable in the database. */
  readonly release: (sequence: number) => Promise<void>;
}

export class Journal {
  readonly #files: SlotFiles;
  readonly #identity: JournalIdentity;
  readonly #deps: JournalDeps;
  /** Behind the last record. */
  #next: Place;
  #lastSequence: number;
  /** Resolves when the segment that is not being written may be overwritten. */
  #releasing: Promise<void> | undefined;

  private constructor(
    files: SlotFiles,
    { identity, last }: ScannedJournal,
    lastSequence: number,
    deps: JournalDeps,
  ) {
    this.#files = files;
    this.#identity = identity;
    this.#deps = deps;
    this.#next =
      last === undefined
        ? FIRST_PLACE
        : placeAfter(last.place, blocksOfCopy(last.place.layout, last.payload.length));
    this.#lastSequence = lastSequence;
  }

  /** Writes new, empty files over whatever there is. */
  static async create(files: DurableFiles, fileBytes: number): Promise<void> {
    assert(fileBytes % (2 * BLOCK_BYTES) === 0, 'each half of a file consists of whole blocks');
    for (const name of JOURNAL_FILES) await files.replace(name, new Uint8Array(fileBytes));
  }

  static async exists(files: DurableFiles): Promise<boolean> {
    for (const name of JOURNAL_FILES) if ((await files.read(name)) !== undefined) return true;
    return false;
  }

  /**
   * Writes the last record again, before anything relies on it. A crash may have left only one copy, or its sync may have failed.
   * The page cache then still has the record, and another sync would succeed without writing it
   * (https://wiki.postgresql.org/wiki/Fsync_Errors). All earlier records are durable.
   */
  static async rewriteLast(files: DurableFiles, { identity, last }: ScannedJournal): Promise<void> {
    await rewrite(files, last === undefined ? [] : [last], identity);
  }

  /** Gives the records before the last one their second copy back. An unreadable file is replaced, and therefore gets new blocks. */
  static async heal(files: DurableFiles, found: ScannedJournal): Promise<void> {
    const { identity, unreadable, last } = found;
    if (unreadable !== undefined) await files.replace(unreadable.name, new Uint8Array(identity.fileBytes));
    const records = found.withOneCopy().filter((record) => record !== last);
    await rewrite(files, records, identity);
  }

  /** Continues after what was found. The database must have all of that durably, up to the record `lastSequence`. */
  static async open(
    files: DurableFiles,
    found: ScannedJournal,
    lastSequence: number,
    deps: JournalDeps,
  ): Promise<Journal> {
    return new Journal(await openSlots(files), found, lastSequence, deps);
  }

  get lastSequence(): number {
    return this.#lastSequence;
  }

  get isMirrored(): boolean {
    return this.#next.layout === LAYOUT.mirrored;
  }

  /** The largest payload that one record can carry, in either layout. */
  get payloadBytesMax(): number {
    return this.#identity.fileBytes / RECORDS_PER_SEGMENT_MIN / 2 - BLOCK_BYTES;
  }

  /** Resolves when the record is durable, with its sequence number. One call at a time. */
  async append(payload: Uint8Array): Promise<number> {
    assert(
      payload.length <= this.payloadBytesMax,
      () => `a journal record of ${payload.length} bytes, at most ${this.payloadBytesMax}`,
    );
    const copyBlocks = blocksOfCopy(this.#next.layout, payload.length);
    if (!fits(this.#next, copyBlocks, this.#identity.fileBytes / BLOCK_BYTES)) await this.#turn();
    const record = { sequence: this.#lastSequence + 1, payload, place: this.#next };
    await writeCopies(this.#files, record, this.#identity);
    this.#next = placeAfter(record.place, copyBlocks);
    this.#lastSequence = record.sequence;
    return record.sequence;
  }

  /**
   * Later records are mirrored. They overwrite both adjacent segments, so the database must have everything first. The first of them
   * must be small: a torn write of one block cannot destroy both copies of the last adjacent record. Not during an append.
   */
  async beginMirroring(): Promise<void> {
    await this.#deps.release(this.#lastSequence);
    this.#next = FIRST_MIRRORED_PLACE;
  }

  /** Goes to the other segment, once nobody needs it, and has the one that is full released meanwhile. */
  async #turn(): Promise<void> {
    await this.#releasing;
    this.#next = { ...this.#next, segment: other(this.#next.segment), block: 0 };
    this.#releasing = this.#deps.release(this.#lastSequence);
    // The next turn waits for it, and meets its failure.
    this.#releasing.catch(() => undefined);
  }

  async close(): Promise<void> {
    for (const file of this.#files) await file.close();
  }
}

async function openSlots(files: DurableFiles): Promise<SlotFiles> {
  return [await files.openSlots(JOURNAL_FILES[0]), await files.openSlots(JOURNAL_FILES[1])];
}

/** An intact copy gets the bytes that it has, so a crash cannot tear it. */
async function rewrite(
  files: DurableFiles,
  records: readonly PlacedRecord[],
  identity: JournalIdentity,
): Promise<void> {
  if (records.length === 0) return;
  const slots = await openSlots(files);
  try {
    for (const record of records) await writeCopies(slots, record, identity);
  } finally {
    for (const file of slots) await file.close();
  }
}

/** Adjacent copies take one write. Mirrored ones take two, at the same time. */
async function writeCopies(
  files: SlotFiles,
  record: PlacedRecord,
  { directoryId, fileBytes }: JournalIdentity,
): Promise<void> {
  const { place } = record;
  const copy = encodeCopy(record, directoryId, place);
  const [first, second] = locationsOf(place, copy.length / BLOCK_BYTES, fileBytes / BLOCK_BYTES);
  const write = ({ file, block }: Location, bytes: Uint8Array): Promise<void> =>
    files[file].write(block * BLOCK_BYTES, bytes);
  if (place.layout === LAYOUT.adjacent) await write(first, Buffer.concat([copy, copy]));
  else await Promise.all([write(first, copy), write(second, copy)]);
}
