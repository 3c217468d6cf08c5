/**
 * The file `mark` in directories of versions without a journal. It contains the last acknowledged term, vote and end of the
 * log (S2). It is read once, compared with the database, and replaced by a journal (`open-node-storage.ts`).
 *
 * The file has two slots of 4 KiB, which were written alternately. Each has a sequence number and a checksum. A crash can
 * tear only the slot that was being written, and that one was not acknowledged yet. Two bad slots are therefore damage.
 */
import { crc32c } from 'node:zlib';
import type { LogIndex, MemberId, Term } from '../../raft/types.js';
import { BinaryReader, DecodeError } from '../../../shared/binary.js';
import { errorText } from '../../../shared/error-text.js';
import { FatalError } from '../../../shared/fatal.js';
import { asLogIndex, asTerm } from '../../../shared/ids.js';
import type { Chain } from '../log/chain.js';
import type { DurableFiles } from '../files/durable-file.js';
import { damageError } from '../files/rejoin-advice.js';
import type { DirectoryOwner } from '../files/rejoin-advice.js';

export interface Mark {
  readonly term: Term;
  /** As in the file: 0 if the member had not voted. */
  readonly votedFor: MemberId;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** The chained checksum (S1) of the entry at `lastIndex`. */
  readonly chain: Chain;
}

export const MARK_FILE = 'mark';
const SLOT_BYTES = 4096;
const SLOT_COUNT = 2;
const MAGIC = 0x53_58_4d_4b; // 'SXMK'
const VERSION = 1;

interface Slot {
  readonly sequence: number;
  readonly directoryId: string;
  readonly mark: Mark;
}

/** Throws FatalError STORAGE_DAMAGED, or WRONG_DATA_DIRECTORY if the file belongs to another directory. */
export async function readMark(
  files: DurableFiles,
  directoryId: string,
  owner: DirectoryOwner,
): Promise<Mark> {
  const bytes = await files.read(MARK_FILE);
  if (bytes === undefined) throw damageError(owner, { file: MARK_FILE, what: 'the file is missing' });
  if (bytes.length !== SLOT_BYTES * SLOT_COUNT) {
    const what = `the file has ${bytes.length} bytes instead of ${SLOT_BYTES * SLOT_COUNT}`;
    throw damageError(owner, { file: MARK_FILE, what });
  }
  const newest = newestSlot(bytes, owner);
  if (newest.directoryId !== directoryId) {
    throw new FatalError(
      'WRONG_DATA_DIRECTORY',
      `${owner.directory}: the file ${MARK_FILE} belongs to data directory ${newest.directoryId}, ` +
        `but the identity file to ${directoryId}; the files of two directories were mixed`,
    );
  }
  return newest.mark;
}

function decodeSlot(bytes: Uint8Array): Slot {
  const reader = new BinaryReader(bytes);
  if (reader.u32() !== MAGIC) throw new DecodeError('not a mark');
  const version = reader.u8();
  if (version !== VERSION) throw new DecodeError(`mark version ${version}, known is ${VERSION}`);
  const sequence = reader.u64();
  const directoryId = reader.string();
  const mark = {
    term: asTerm(reader.u64()),
    votedFor: reader.u64(),
    lastIndex: asLogIndex(reader.u64()),
    lastTerm: asTerm(reader.u64()),
    chain: reader.u32(),
  };
  const length = bytes.length - reader.remaining;
  if (reader.u32() !== crc32c(bytes.subarray(0, length))) throw new DecodeError('checksum does not match');
  return { sequence, directoryId, mark };
}

function newestSlot(bytes: Uint8Array, owner: DirectoryOwner): Slot {
  let newest: Slot | undefined;
  let failure: unknown;
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    try {
      const decoded = decodeSlot(bytes.subarray(slot * SLOT_BYTES, (slot + 1) * SLOT_BYTES));
      if (newest === undefined || decoded.sequence > newest.sequence) newest = decoded;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      failure = error;
    }
  }
  if (newest === undefined) {
    const what = `no slot is readable (${errorText(failure)}), but a crash can tear only one`;
    throw damageError(owner, { file: MARK_FILE, what }, failure);
  }
  return newest;
}
