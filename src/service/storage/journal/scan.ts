/**
 * Reads the journal at a start: every record that has an intact copy, in either layout. The record with the highest sequence
 * number is the last one. Records of earlier rounds may still lie behind it; they are older, and no less true.
 */
import { errorText } from '../../../shared/error-text.js';
import { FatalError, programTooOld } from '../../../shared/fatal.js';
import type { DurableFiles } from '../files/durable-file.js';
import { damageError, type DirectoryOwner } from '../files/rejoin-advice.js';
import { BLOCK_BYTES, JOURNAL_FILES, LAYOUT, locationsOf, type Location, type Place } from './layout.js';
import {
  blocksOfCopy,
  decodeHeader,
  intactPayload,
  type CopyHeader,
  type JournalRecord,
} from './record-copies.js';

export interface PlacedRecord extends JournalRecord {
  readonly place: Place;
}

/** What the files must have in common with the rest of the directory. */
export interface JournalIdentity {
  readonly directoryId: string;
  readonly fileBytes: number;
}

export interface UnreadableFile {
  readonly name: string;
  readonly error: Error;
}

/** The journal as it was found. */
export class ScannedJournal {
  readonly identity: JournalIdentity;
  /** Undefined: there has been none. */
  readonly last: PlacedRecord | undefined;
  /** A file that the disk cannot read. The other one has every record. */
  readonly unreadable: UnreadableFile | undefined;
  readonly #records = new Map<number, PlacedRecord>();
  readonly #foundTwice = new Set<number>();

  /** `records`: one for each intact copy. */
  constructor(identity: JournalIdentity, records: readonly PlacedRecord[], unreadable?: UnreadableFile) {
    this.identity = identity;
    this.unreadable = unreadable;
    for (const record of records) {
      if (this.#records.has(record.sequence)) this.#foundTwice.add(record.sequence);
      this.#records.set(record.sequence, record);
      if (record.sequence > this.lastSequence) this.last = record;
    }
  }

  /** 0: there has been no record. */
  get lastSequence(): number {
    return this.last?.sequence ?? 0;
  }

  /**
   * The records that have lost a copy, newest first. It looks only at the latest round of each segment: later records have
   * overwritten parts of earlier rounds.
   */
  withOneCopy(): readonly PlacedRecord[] {
    const found: PlacedRecord[] = [];
    let segmentsLeft = 2;
    let record = this.last;
    while (record !== undefined && record.place.layout === this.last?.place.layout && segmentsLeft > 0) {
      if (!this.#foundTwice.has(record.sequence)) found.push(record);
      const earlier = this.#records.get(record.sequence - 1);
      if (earlier?.place.segment !== record.place.segment) segmentsLeft--;
      record = earlier;
    }
    return found;
  }

  /**
   * All records after `sequence`, which the database has reached, in order. Throws what `damaged` makes if one is missing.
   *
   * The database may be one record ahead: a record whose sync failed can be read at the next start, and a power failure can
   * remove it afterwards. If the database is further ahead, the journal has lost its end, and nothing shows how long that was.
   */
  after(sequence: number, damaged: (what: string) => Error): readonly JournalRecord[] {
    if (sequence > this.lastSequence + 1) {
      throw damaged(
        `the log there has record ${sequence} of the journal, but ${JOURNAL_FILES.join(' and ')} end at record ${this.lastSequence}`,
      );
    }
    const wanted: JournalRecord[] = [];
    for (let next = sequence + 1; next <= this.lastSequence; next++) {
      const record = this.#records.get(next);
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

/** Throws FatalError: STORAGE_DAMAGED, WRONG_DATA_DIRECTORY for another directory's file, PROGRAM_TOO_OLD. */
export async function scanJournal(
  files: DurableFiles,
  identity: JournalIdentity,
  owner: DirectoryOwner,
): Promise<ScannedJournal> {
  const records: PlacedRecord[] = [];
  const newer: Location[] = [];
  const unreadable: UnreadableFile[] = [];
  const headerSequences = new Set<number>();
  for (const file of [0, 1] as const) {
    const bytes = await readChecked(files, file, identity, owner).catch((failure: unknown) => {
      const error = failure as NodeJS.ErrnoException;
      if (error.code !== 'EIO') throw error;
      unreadable.push({ name: JOURNAL_FILES[file], error });
      return new Uint8Array();
    });
    for (let block = 0; block < bytes.length / BLOCK_BYTES; block++) {
      const header = decodeHeader(bytes.subarray(block * BLOCK_BYTES));
      if (header?.directoryId !== identity.directoryId) continue;
      if (header.version > LAYOUT.mirrored) newer.push({ file, block });
      headerSequences.add(header.sequence);
      const record = recordAt(bytes, { file, block }, header);
      if (record === undefined) continue;
      records.push(record);
      block += blocksOfCopy(record.place.layout, record.payload.length) - 1;
    }
  }
  // One damaged bit can make one copy look newer, but not two. Payload can imitate a header, but never in the first block.
  const first = newer.find(({ block }) => block === 0);
  if (first !== undefined && newer.length > 1) {
    throw programTooOld(
      `${owner.directory}: a newer version of the program wrote the file ${JOURNAL_FILES[first.file]}: use that version`,
    );
  }
  const [lost] = unreadable;
  const journal = new ScannedJournal(identity, records, lost);
  // One file is enough only if it has a copy of every record. A broken copy behind the last record may be a torn write or the
  // damaged copy of an acknowledged record, and only the other file could show which.
  const isOneFileEnough =
    journal.last?.place.layout === LAYOUT.mirrored && !headerSequences.has(journal.lastSequence + 1);
  if (lost !== undefined && !isOneFileEnough) {
    const what = `the disk cannot read it: ${errorText(lost.error)}`;
    throw damageError(owner, { file: lost.name, what }, lost.error);
  }
  return journal;
}

async function readChecked(
  files: DurableFiles,
  file: 0 | 1,
  { directoryId, fileBytes }: JournalIdentity,
  owner: DirectoryOwner,
): Promise<Uint8Array> {
  const name = JOURNAL_FILES[file];
  const bytes = await files.read(name);
  if (bytes === undefined) throw damageError(owner, { file: name, what: 'the file is missing' });
  if (bytes.length !== fileBytes) {
    throw damageError(owner, {
      file: name,
      what: `the file has ${bytes.length} bytes instead of ${fileBytes}`,
    });
  }
  // Only the first block says whose file this is. Any other may begin with payload that imitates a record.
  const first = decodeHeader(bytes);
  const isForeign = first !== undefined && first.directoryId !== directoryId;
  if (isForeign && recordAt(bytes, { file, block: 0 }, first) !== undefined) {
    throw new FatalError(
      'WRONG_DATA_DIRECTORY',
      `${owner.directory}: the file ${name} belongs to data directory ${first.directoryId}, ` +
        `the identity file to ${directoryId}; files of two directories were mixed`,
    );
  }
  return bytes;
}

/** The record of which an intact copy begins at `at`. */
function recordAt(bytes: Uint8Array, at: Location, header: CopyHeader): PlacedRecord | undefined {
  const { version: layout, sequence, firstBlock, payloadBytes } = header;
  if (layout !== LAYOUT.adjacent && layout !== LAYOUT.mirrored) return undefined;
  const copyBlocks = blocksOfCopy(layout, payloadBytes);
  const place = ([0, 1] as const)
    .map((segment): Place => ({ layout, segment, block: firstBlock }))
    .find((candidate) =>
      locationsOf(candidate, copyBlocks, bytes.length / BLOCK_BYTES).some(
        ({ file, block }) => file === at.file && block === at.block,
      ),
    );
  // A copy that lies elsewhere than it says was put there by a fault of the disk.
  if (place === undefined) return undefined;
  const payload = intactPayload(bytes.subarray(at.block * BLOCK_BYTES), layout, payloadBytes);
  return payload === undefined ? undefined : { sequence, payload, place };
}
