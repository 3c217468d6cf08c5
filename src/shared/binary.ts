/**
 * The byte format of everything that Sexton stores or replicates: varints, length-prefixed strings and bytes, and big-endian integers
 * where keys must sort. Pure: it imports only `assert`.
 *
 * Integers are JavaScript safe integers (< 2^53). The reader is total: truncated, oversized or non-canonical input throws
 * {@link DecodeError}, and a partly read value is never returned.
 */
import { AssertionError } from './assert.js';

/** The bytes cannot be decoded. For stored bytes this means damage (S4). For bytes from a peer: refuse the message. */
export class DecodeError extends Error {
  override readonly name: string = 'DecodeError';
}

/** The bytes are intact, but only a newer version of the program can read them. The message says so. */
export class NewerVersionError extends DecodeError {
  override readonly name = 'NewerVersionError';
}

/** Up to these lengths it pays to check whether a text is ASCII: when it is read, and when it is written. */
const SHORT_TEXT = 64;
const SHORT_WRITTEN_TEXT = 512;
/** Up to this length a loop copies faster than a view can be made. */
const SHORT_COPY = 64;
/** V8 keeps a longer joined text as a tree of its parts, which takes memory. */
const JOINED_TEXT = 12;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const SLAB_BYTES = 16 * 1024;
const POOLED_BYTES_MAX = 2 * 1024;

/**
 * Hands out short byte arrays as views of a slab, like Node's Buffer pool. An array of its own costs an allocation outside the heap
 * and work for the garbage collector: at once if it has more than 64 bytes, and otherwise when native code first reads it.
 *
 * A view keeps its whole slab alive. Bytes that are kept for long therefore need a pool of their own.
 */
export class BytePool {
  #slab = new ArrayBuffer(SLAB_BYTES);
  #usedBytes = 0;

  /** Zeroed bytes that belong to the caller. Their `buffer` may hold the bytes of others too. */
  allocate(length: number): Uint8Array {
    if (length > POOLED_BYTES_MAX) return new Uint8Array(length);
    if (this.#usedBytes + length > SLAB_BYTES) {
      this.#slab = new ArrayBuffer(SLAB_BYTES);
      this.#usedBytes = 0;
    }
    const bytes = new Uint8Array(this.#slab, this.#usedBytes, length);
    this.#usedBytes += length;
    return bytes;
  }
}

const shortLived = new BytePool();

/** Zeroed bytes that the caller does not keep for long: see {@link BytePool}. */
export function allocateBytes(length: number): Uint8Array {
  return shortLived.allocate(length);
}

/** Small writers share one scratch buffer, one writer at a time. */
const SCRATCH_BYTES = 4096;
let scratch: Uint8Array | undefined;

/** Appends fields to a growing buffer. */
export class BinaryWriter {
  #bytes: Uint8Array;
  #length = 0;

  constructor(capacityBytes = 64) {
    if (capacityBytes > SCRATCH_BYTES) {
      this.#bytes = new Uint8Array(capacityBytes);
    } else {
      // Reserved until `finish` returns it. A writer that is created in between gets its own buffer.
      this.#bytes = scratch ?? new Uint8Array(SCRATCH_BYTES);
      scratch = undefined;
    }
  }

  #reserve(count: number): number {
    const at = this.#length;
    if (at + count > this.#bytes.length) this.#grow(at + count);
    this.#length = at + count;
    return at;
  }

  #grow(neededBytes: number): void {
    const grown = new Uint8Array(Math.max(neededBytes, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }

  u8(value: number): this {
    if ((value & 0xff) !== value) throw outOfRange('u8', value);
    const at = this.#reserve(1);
    this.#bytes[at] = value;
    return this;
  }

  u32(value: number): this {
    if (value >>> 0 !== value) throw outOfRange('u32', value);
    this.#putU32(this.#reserve(4), value);
    return this;
  }

  /** Eight bytes, big-endian, so that encoded keys sort as the numbers do. */
  u64(value: number): this {
    if (!Number.isSafeInteger(value) || value < 0) throw outOfRange('u64', value);
    const at = this.#reserve(8);
    this.#putU32(at, Math.floor(value / 0x1_0000_0000));
    this.#putU32(at + 4, value % 0x1_0000_0000);
    return this;
  }

  // Written by hand, because a DataView for each integer costs more than the four stores.
  #putU32(at: number, value: number): void {
    this.#bytes[at] = value >>> 24;
    this.#bytes[at + 1] = value >>> 16;
    this.#bytes[at + 2] = value >>> 8;
    this.#bytes[at + 3] = value;
  }

  /** LEB128, at most eight bytes. */
  varint(value: number): this {
    // Most numbers of a record are zero or small. This part is short enough to be inlined.
    if ((value & 0x7f) !== value || this.#length === this.#bytes.length) return this.#longVarint(value);
    this.#bytes[this.#length++] = value;
    return this;
  }

  #longVarint(value: number): this {
    if (!Number.isSafeInteger(value) || value < 0) throw outOfRange('varint', value);
    if (this.#length + 8 > this.#bytes.length) this.#grow(this.#length + 8);
    const bytes = this.#bytes;
    let at = this.#length;
    let rest = value;
    // `&` keeps the low bits of any safe integer, and is much faster than `%` on a floating-point number.
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[at++] = (rest & 0x7f) | 0x80;
    bytes[at] = rest;
    this.#length = at + 1;
    return this;
  }

  bool(value: boolean): this {
    return this.u8(value ? 1 : 0);
  }

  /** The bytes unchanged, without a length: for the last field of a key, or a nested encoding. */
  raw(value: Uint8Array): this {
    const at = this.#reserve(value.length);
    this.#bytes.set(value, at);
    return this;
  }

  bytes(value: Uint8Array): this {
    return this.varint(value.length).raw(value);
  }

  string(value: string): this {
    // Nearly all texts are short ASCII, and TextEncoder costs as much as the rest of a small record.
    if (value === '') return this.u8(0);
    if (value.length > SHORT_WRITTEN_TEXT || !this.#tryAscii(value)) this.bytes(encoder.encode(value));
    return this;
  }

  /** Writes length and text. Writes nothing if the text is not ASCII. */
  #tryAscii(value: string): boolean {
    const start = this.#length;
    this.varint(value.length);
    const at = this.#reserve(value.length);
    const bytes = this.#bytes;
    for (let offset = 0; offset < value.length; offset++) {
      const unit = value.charCodeAt(offset);
      if (unit >= 0x80) {
        this.#length = start;
        return false;
      }
      bytes[at + offset] = unit;
    }
    return true;
  }

  /** Returns exactly the written bytes. Further writes do not change them. */
  finish(pool = shortLived): Uint8Array {
    // A completely full buffer is returned without a copy: the next write must allocate a new one.
    if (this.#length === this.#bytes.length) return this.#bytes;
    const bytes = this.#bytes;
    const finished = pool.allocate(this.#length);
    if (finished.length > SHORT_COPY) finished.set(bytes.subarray(0, finished.length));
    else for (let at = 0; at < finished.length; at++) finished[at] = bytes[at] as number;
    if (this.#bytes.length === SCRATCH_BYTES) {
      scratch = this.#bytes;
      this.#bytes = finished;
    }
    return finished;
  }
}

/** Not `assert`: a function that builds the message would be allocated for every number. */
function outOfRange(type: string, value: number): AssertionError {
  return new AssertionError(`${type} out of range: ${value}`);
}

/** Reads what {@link BinaryWriter} wrote. `bytes` fields are views into the input, not copies. */
export class BinaryReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  #take(count: number): number {
    if (count > this.remaining) {
      throw new DecodeError(`truncated: wanted ${count} bytes at ${this.#at}, ${this.remaining} left`);
    }
    const at = this.#at;
    this.#at += count;
    return at;
  }

  u8(): number {
    return this.#bytes[this.#take(1)] ?? 0;
  }

  u32(): number {
    return this.#getU32(this.#take(4));
  }

  u64(): number {
    const at = this.#take(8);
    const value = this.#getU32(at) * 0x1_0000_0000 + this.#getU32(at + 4);
    if (!Number.isSafeInteger(value)) throw new DecodeError(`integer beyond 2^53 at ${at}`);
    return value;
  }

  #getU32(at: number): number {
    const bytes = this.#bytes;
    return (
      (bytes[at] ?? 0) * 0x100_0000 +
      (((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0))
    );
  }

  varint(): number {
    // Most numbers of a record are zero or small.
    const first = this.#bytes[this.#at];
    if (first !== undefined && first < 0x80) {
      this.#at++;
      return first;
    }
    let value = 0;
    let scale = 1;
    for (let count = 0; count < 8; count++) {
      const byte = this.u8();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (byte === 0 && count > 0) throw new DecodeError(`varint with a needless zero at ${this.#at}`);
        if (!Number.isSafeInteger(value)) throw new DecodeError(`varint beyond 2^53 at ${this.#at}`);
        return value;
      }
      scale *= 0x80;
    }
    throw new DecodeError(`varint longer than eight bytes at ${this.#at}`);
  }

  bool(): boolean {
    const value = this.u8();
    if (value > 1) throw new DecodeError(`not a boolean: ${value}`);
    return value === 1;
  }

  raw(count: number): Uint8Array {
    const at = this.#take(count);
    return this.#bytes.subarray(at, at + count);
  }

  bytes(): Uint8Array {
    return this.raw(this.varint());
  }

  string(): string {
    const length = this.varint();
    if (length === 0) return '';
    const at = this.#take(length);
    if (length <= SHORT_TEXT) {
      const text = this.#ascii(at, at + length);
      if (text !== undefined) return text;
    }
    try {
      return decoder.decode(this.#bytes.subarray(at, at + length));
    } catch (cause) {
      throw new DecodeError(`not UTF-8 before ${this.#at}`, { cause });
    }
  }

  /** Undefined if the text is not ASCII. */
  #ascii(from: number, to: number): string | undefined {
    const bytes = this.#bytes;
    for (let at = from; at < to; at++) if ((bytes[at] as number) >= 0x80) return undefined;
    // A view of the bytes costs more than a short text.
    if (to - from > JOINED_TEXT)
      return String.fromCharCode.apply(null, bytes.subarray(from, to) as unknown as number[]);
    let text = '';
    for (let at = from; at < to; at++) text += String.fromCharCode(bytes[at] as number);
    return text;
  }

  /** All bytes that have not been read. */
  rest(): Uint8Array {
    return this.raw(this.remaining);
  }

  /** Rejects trailing bytes: a record that is longer than expected is newer or damaged. */
  end(): void {
    if (this.remaining > 0) throw new DecodeError(`${this.remaining} bytes left over at ${this.#at}`);
  }
}

/** Reads the version byte that an encoding begins with: 1 to `newest`. Throws DecodeError, or NewerVersionError for a higher one. */
export function readVersion(reader: BinaryReader, newest: number, what: string): number {
  return checkVersion(reader.u8(), newest, what);
}

/** Like {@link readVersion}, for a version that was read already. */
export function checkVersion(version: number, newest: number, what: string): number {
  if (version > newest) {
    throw new NewerVersionError(
      `${what} has format version ${version}, but this program knows only versions up to ${newest}: use a newer version`,
    );
  }
  if (version < 1) throw new DecodeError(`${what} has format version ${version}`);
  return version;
}

/** 32 bits for tables in memory: FNV-1a, with the high bits folded into the low ones. Never stored, and no defence against forgery. */
export function hashBytes(bytes: Uint8Array): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < bytes.length; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return hash ^ (hash >>> 15);
}
