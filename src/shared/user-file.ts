/**
 * Reads the small files that users write: access rules, tokens, secrets, passwords, certificates and keys. No read goes
 * beyond the size limit, and text is accepted as editors and shells save it. No message quotes a file, because it may hold a secret.
 *
 * The formats are in `service/access/json-file.ts` and `pem-file.ts`. `watched-files.ts` reads a file again while the process runs.
 */
import { closeSync, createReadStream, lstatSync, openSync, readSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { errorText } from './error-text.js';
import { invalidArgument } from './errors.js';
import { threadShares } from './thread-share.js';
import { tryDecode } from './try-decode.js';

const MIB = 1024 * 1024;
/** The largest ordinary file is a system's bundle of certificate authorities, with less than 1 MiB. */
export const FILE_BYTES_MAX = 4 * MIB;
/** Room for the largest number of principals, each with limits and several tokens. */
export const ACCESS_FILE_BYTES_MAX = 16 * MIB;

/** What is wrong with a file. The message continues a sentence that begins with the path: "is empty". */
export class FileProblem extends Error {
  override readonly name = 'FileProblem';
}

export interface UserFile {
  /** The flag or option that names the file, for messages. */
  readonly field: string;
  readonly path: string;
  /** Default {@link FILE_BYTES_MAX}. */
  readonly bytesMax?: number;
  /** A sentence of advice for a file that does not exist, if a wrong path is not the only cause. */
  readonly ifMissing?: string;
}

/**
 * Reads and parses a file, only at the start: it blocks the event loop. `parse` throws {@link FileProblem}. Throws INVALID_ARGUMENT, which
 * names the field, the path and the cause.
 */
export function readUserFile<T>(file: UserFile, parse: (bytes: Buffer) => T): T {
  return aboutFile(file, () => parse(readBytes(file)));
}

/** Turns a {@link FileProblem} that `work` throws into INVALID_ARGUMENT, which names the field and the path. */
export function aboutFile<T>(file: UserFile, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw named(file, error);
  }
}

/** For a path that a new file will be renamed to. That would destroy a link, a pipe or a device, and their reader would get nothing. */
export function requireReplaceable(field: string, path: string, advice: string): void {
  // If the path cannot be examined, its first use reports why.
  if (tryDecode(() => lstatSync(path))?.isFile() === false)
    throw invalidArgument(field, `${path} is a link, a pipe, a device or a directory; ${advice}`);
}

/** The bytes of the file, without blocking the event loop. Rejects as {@link readUserFile} throws. */
export function readUserFileAsync(file: UserFile): Promise<Buffer> {
  return threadShares.watchedFiles.run(() => readBytesAsync(file));
}

async function readBytesAsync(file: UserFile): Promise<Buffer> {
  const { path, bytesMax = FILE_BYTES_MAX } = file;
  try {
    // `end` is inclusive. The one byte more shows that the file is too large.
    return withinLimit(await buffer(createReadStream(path, { end: bytesMax })), bytesMax);
  } catch (error) {
    throw named(file, unreadable(file, error));
  }
}

/** `readFileSync` has no limit, and a pipe or a device reports no size. */
function readBytes(file: UserFile): Buffer {
  const { path, bytesMax = FILE_BYTES_MAX } = file;
  let fd: number | undefined;
  try {
    fd = openSync(path, 'r');
    const room = Buffer.allocUnsafe(bytesMax + 1);
    let length = 0;
    // A pipe delivers its bytes in parts.
    for (let bytesRead = -1; bytesRead !== 0; length += bytesRead)
      bytesRead = readSync(fd, room, length, room.length - length, null);
    return Buffer.from(withinLimit(room.subarray(0, length), bytesMax));
  } catch (error) {
    throw unreadable(file, error);
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function withinLimit(bytes: Buffer, bytesMax: number): Buffer {
  if (bytes.length <= bytesMax) return bytes;
  const limit = bytesMax % MIB === 0 ? `${bytesMax / MIB} MiB` : `${bytesMax} bytes`;
  throw new FileProblem(`is too large: the limit is ${limit}`);
}

function unreadable({ ifMissing }: UserFile, error: unknown): FileProblem {
  if (error instanceof FileProblem) return error;
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'EISDIR') return new FileProblem('is a directory; name a file in it');
  if (code === 'ENOENT' && ifMissing !== undefined) return new FileProblem(`does not exist. ${ifMissing}`);
  return new FileProblem(`cannot be read: ${errorText(error)}; correct the path or its permissions`, {
    cause: error,
  });
}

function named({ field, path }: UserFile, error: unknown): unknown {
  return error instanceof FileProblem ? invalidArgument(field, `${path} ${error.message}`, error) : error;
}

/**
 * The text of a file in UTF-8, or in UTF-16 with a byte order mark. It has `\n` for every line end. Bytes that are not valid
 * become U+FFFD, because they do no harm in a comment. Use {@link requireUnicode} where they matter.
 */
export function decodeText(bytes: Buffer): string {
  const text = legacyHookDecode(bytes);
  if (text.includes('\0'))
    throw new FileProblem(
      'has zero bytes: it is binary, UTF-32, or UTF-16 without a byte order mark; save it as text in UTF-8',
    );
  // A lone CR ends a line only in a file without LF. Elsewhere it may be a part of a secret.
  return text.replace(text.includes('\n') ? /\r\n/g : /\r/g, '\n');
}

/** Throws {@link FileProblem} if {@link decodeText} could not decode a part of `text`, which begins at `firstLine`. */
export function requireUnicode(text: string, firstLine = 1): void {
  const at = text.indexOf('\ufffd');
  if (at < 0) return;
  const line = firstLine - 1 + text.slice(0, at).split('\n').length;
  throw new FileProblem(`has a character in line ${line} that is not valid UTF-8; save the file as UTF-8`);
}

export interface Line {
  /** The first line is 1. */
  readonly number: number;
  /** The text of the line, without the white space around it. */
  readonly text: string;
}

/** The lines that are not blank. */
export function linesOf(bytes: Buffer): readonly Line[] {
  return decodeText(bytes)
    .split('\n')
    .map((text, at) => ({ number: at + 1, text: text.trim() }))
    .filter(({ text }) => text !== '');
}

/** The one bearer token in a file. It may stand in quotes, as `echo` on Windows and `jq` without `-r` write it. */
export function parseTokenFile(bytes: Buffer): string {
  const [first, second] = linesOf(bytes);
  const advice = 'it must have one token and nothing else';
  if (first === undefined) throw new FileProblem(`is empty; ${advice}`);
  if (second !== undefined) throw new FileProblem(`has more text in line ${second.number}; ${advice}`);
  const token = first.text.replace(/^(["'])(.+)\1$/, '$2').replace(/^Bearer +/i, '');
  const at = token.search(/[^!-~]/);
  if (at < 0) return token;
  const found = /\s/.test(token.charAt(at)) ? 'a space' : 'a character that is not allowed in a token';
  throw new FileProblem(`has ${found} in line ${first.number}; ${advice}`);
}
