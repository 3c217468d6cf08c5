/**
 * The file of a backup:
 *
 *   file   =  'SEXTON-BACKUP 1\n' | frame*
 *   frame  =  length u32 | crc32c u32 | BackupResponse as protobuf
 *
 * The checksum covers the length and the message. Every byte of the file is therefore checked, and the file ends with its
 * trailer. Reading and writing need memory for one frame.
 */
import { crc32c } from 'node:zlib';
import type { BackupHeader__Output } from '../../generated/sexton/v1/BackupHeader.js';
import type { BackupResponse, BackupResponse__Output } from '../../generated/sexton/v1/BackupResponse.js';
import { clusterServiceDefinition } from '../../rpc/proto.js';
import { BinaryReader, BinaryWriter, DecodeError, NewerVersionError } from '../../shared/binary.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';
import { BackupVerifier } from './backup-verifier.js';

/** The digit is the version of the frames. What they contain has versions of its own. */
const MAGIC = Buffer.from('SEXTON-BACKUP 1\n', 'latin1');
const PREFIX_BYTES = 8;
/** Above the 1 MiB that a chunk may have. */
const FRAME_BYTES_MAX = 2 * 1024 * 1024;

/** Yields the bytes of the file. Throws DecodeError unless the frames are a complete backup. */
export async function* encodeBackup(
  frames: AsyncIterable<BackupResponse | BackupResponse__Output>,
  verifier = new BackupVerifier(),
): AsyncGenerator<Uint8Array, void, undefined> {
  const { responseSerialize, responseDeserialize } = clusterServiceDefinition.Backup;
  yield MAGIC;
  for await (const frame of frames) {
    const message = responseSerialize(frame);
    // As it will be read: a backup that cannot be restored must not be saved.
    verifier.accept(responseDeserialize(message));
    const length = new BinaryWriter(4).u32(message.length).finish();
    yield Buffer.concat([length, new BinaryWriter(4).u32(crc32c(message, crc32c(length))).finish(), message]);
  }
  verifier.assertComplete();
}

/** Yields the records of each chunk. Throws DecodeError with the position of the damage. After the end, `verifier` has the summary. */
export async function* decodeBackup(
  source: AsyncIterable<Buffer>,
  name: string,
  verifier: BackupVerifier,
): AsyncGenerator<readonly CatalogRecord[], void, undefined> {
  const bytes = new ByteSource(source);
  let frameAt = 0;
  try {
    checkMagic(await bytes.take(MAGIC.length));
    for (;;) {
      frameAt = bytes.position;
      const message = await readFrame(bytes);
      if (message === undefined) break;
      const records = verifier.accept(message);
      if (records.length > 0) yield records;
    }
    verifier.assertComplete();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (error instanceof NewerVersionError)
      throw new NewerVersionError(`${name}: ${error.message}`, { cause: error });
    throw new DecodeError(`${name} is damaged at byte ${frameAt}: ${error.message}`, { cause: error });
  } finally {
    await bytes.close();
  }
}

/** Reads only the beginning of the file. Throws DecodeError. */
export async function readBackupHeader(source: AsyncIterable<Buffer>): Promise<BackupHeader__Output> {
  const bytes = new ByteSource(source);
  try {
    checkMagic(await bytes.take(MAGIC.length));
    const header = (await readFrame(bytes))?.header;
    if (!header) throw new DecodeError('the backup does not begin with its header');
    return header;
  } finally {
    await bytes.close();
  }
}

function checkMagic(found: Buffer | undefined): void {
  if (found?.equals(MAGIC) === true) return;
  const line = found?.toString('latin1') ?? '';
  if (/^SEXTON-BACKUP \d\r$/.test(line))
    throw new DecodeError('a terminal or a transfer as text has changed its line ends');
  if (/^SEXTON-BACKUP ([2-9]\n|[1-9]\d)$/.test(line)) {
    throw new NewerVersionError('a newer version of the program wrote this backup: use that version');
  }
  throw new DecodeError('this is not a backup of Sexton');
}

async function readFrame(bytes: ByteSource): Promise<BackupResponse__Output | undefined> {
  const prefix = await bytes.take(PREFIX_BYTES);
  if (prefix === undefined) return undefined;
  const reader = new BinaryReader(prefix);
  const length = reader.u32();
  const checksum = reader.u32();
  // A damaged length must not make this read, or allocate, gigabytes.
  const message = length > FRAME_BYTES_MAX ? undefined : await bytes.take(length);
  if (message === undefined || crc32c(message, crc32c(prefix.subarray(0, 4))) !== checksum)
    throw new DecodeError('a checksum does not match');
  return clusterServiceDefinition.Backup.responseDeserialize(message);
}

/** Takes pieces of exact sizes from a stream. */
class ByteSource {
  readonly #chunks: AsyncIterator<Buffer>;
  #rest: Buffer = Buffer.alloc(0);
  #position = 0;

  constructor(stream: AsyncIterable<Buffer>) {
    this.#chunks = stream[Symbol.asyncIterator]();
  }

  get position(): number {
    return this.#position;
  }

  /** Releases the file or the connection, also before the end of the stream. */
  async close(): Promise<void> {
    await this.#chunks.return?.();
  }

  /** Undefined: the stream has ended before. Throws DecodeError if it ends within the piece. */
  async take(length: number): Promise<Buffer | undefined> {
    const parts = [this.#rest];
    let available = this.#rest.length;
    while (available < length) {
      const next = await this.#chunks.next();
      if (next.done === true) {
        if (available === 0) return undefined;
        throw new DecodeError('the file ends too early');
      }
      parts.push(next.value);
      available += next.value.length;
    }
    const all = parts.length === 1 ? this.#rest : Buffer.concat(parts);
    this.#rest = all.subarray(length);
    this.#position += length;
    return all.subarray(0, length);
  }
}
