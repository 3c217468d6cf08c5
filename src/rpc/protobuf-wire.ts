/**
 * The protobuf wire format, written by hand for the messages that contain many calls (`multiplexed-calls.ts`), for streams
 * (`stream-responses.ts`) and for consensus messages. A reflection-based library creates an object per field and a Long per 64-bit
 * number. Here a number is a number, and `bytes` fields are views into the frame.
 *
 * The reader is total. For any input it returns a value or throws {@link WireError}, and it reads nothing
 * outside its bounds. It always terminates, because every step consumes at least one byte. It does not
 * support groups (proto3 has none). Numbers of 2^53 and more are errors and are never rounded.
 */
import { assert } from '../shared/assert.js';

/** The frame does not follow its schema. Whoever reads a frame converts this to an error of its own. */
export class WireError extends Error {
  override readonly name = 'WireError';
}

const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED32 = 5;

const TWO_32 = 0x1_0000_0000;

/** In characters. */
const SHORT_TEXT = 32;

/**
 * Writes a message from its last byte to its first. A nested message is then complete before its length is
 * written, so one pass is enough: there is no separate pass for sizes and no copy of nested bodies. Fields,
 * and the items of a repeated field, must therefore be written in reverse order. As in proto3, zeros are not written.
 */
export class ReverseProtoWriter {
  #bytes: Buffer;
  /** The written bytes are [at, end). */
  #at: number;

  /** `capacityBytes` is an estimate that avoids copies, not a limit. */
  constructor(capacityBytes: number) {
    this.#bytes = Buffer.allocUnsafe(Math.max(capacityBytes, 64));
    this.#at = this.#bytes.length;
  }

  /** The number of bytes written so far. Pass it to {@link endMessage} as the mark. */
  get length(): number {
    return this.#bytes.length - this.#at;
  }

  #reserve(count: number): number {
    if (count > this.#at) {
      const written = this.length;
      const grown = Buffer.allocUnsafe(Math.max(written + count, this.#bytes.length * 2));
      this.#bytes.copy(grown, grown.length - written, this.#at);
      this.#bytes = grown;
      this.#at = grown.length - written;
    }
    this.#at -= count;
    return this.#at;
  }

  #tag(field: number, wireType: number): void {
    this.#varint((field << 3) | wireType);
  }

  #varint(value: number): void {
    if (value < 0x80) {
      const only = this.#reserve(1);
      this.#bytes[only] = value;
      return;
    }
    let size = 1;
    for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) size++;
    let at = this.#reserve(size);
    let rest = value;
    for (; rest >= TWO_32; rest = Math.floor(rest / 0x80)) this.#bytes[at++] = (rest % 0x80) | 0x80;
    for (; rest >= 0x80; rest >>>= 7) this.#bytes[at++] = (rest & 0x7f) | 0x80;
    this.#bytes[at] = rest;
  }

  /** For uint32, uint64 and enum fields: a safe integer >= 0. */
  uint(field: number, value: number): void {
    assert(Number.isSafeInteger(value) && value >= 0, () => `field ${field} out of range: ${value}`);
    if (value === 0) return;
    this.#varint(value);
    this.#tag(field, VARINT);
  }

  bool(field: number, value: boolean): void {
    if (value) this.uint(field, 1);
  }

  fixed32(field: number, value: number): void {
    if (value === 0) return;
    const at = this.#reserve(4);
    this.#bytes.writeUInt32LE(value, at);
    this.#tag(field, FIXED32);
  }

  bytes(field: number, value: Uint8Array): void {
    if (value.length === 0) return;
    this.fields(value);
    this.#varint(value.length);
    this.#tag(field, LENGTH_DELIMITED);
  }

  /** Fields that are encoded already. */
  fields(encoded: Uint8Array): void {
    const at = this.#reserve(encoded.length);
    this.#bytes.set(encoded, at);
  }

  string(field: number, value: string): void {
    const { length } = value;
    if (length === 0) return;
    if (length > SHORT_TEXT) {
      const size = Buffer.byteLength(value, 'utf8');
      const at = this.#reserve(size);
      this.#bytes.write(value, at, size, 'utf8');
      this.#varint(size);
    } else {
      // Nearly all texts are short ASCII, and a call out of JavaScript costs more than the loop.
      const at = this.#reserve(length);
      for (let offset = 0; offset < length; offset++) {
        const unit = value.charCodeAt(offset);
        if (unit >= 0x80) {
          this.#at = at + length;
          this.bytes(field, Buffer.from(value, 'utf8'));
          return;
        }
        this.#bytes[at + offset] = unit;
      }
      this.#varint(length);
    }
    this.#tag(field, LENGTH_DELIMITED);
  }

  /** A message that is encoded already. An empty one is written too, because its presence can mean something. */
  message(field: number, body: Uint8Array): void {
    if (body.length === 0) this.endMessage(field, this.length);
    else this.bytes(field, body);
  }

  /** Writes the header of a message. Its body is everything written since `length` was `mark`. */
  endMessage(field: number, mark: number): void {
    this.#varint(this.length - mark);
    this.#tag(field, LENGTH_DELIMITED);
  }

  finish(): Buffer {
    return this.#bytes.subarray(this.#at);
  }
}

/**
 * Reads one message, and nested ones in place:
 *
 *     while (reader.next()) switch (reader.field) { case 1: x = reader.uint(); break; default: reader.skip(); }
 *
 * If a known field has another wire type, that is an error, because no later schema may change the type.
 */
export class ProtoReader {
  readonly #bytes: Buffer;
  #at = 0;
  #end: number;
  #wireType = 0;
  field = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#end = bytes.length;
  }

  /** The offset of the next byte to read. */
  get position(): number {
    return this.#at;
  }

  /** Moves to the next field; false at the end of the message. */
  next(): boolean {
    if (this.#at >= this.#end) return false;
    const tag = this.#varint();
    if (tag > 0xffff_ffff || tag < 8) throw new WireError(`bad tag ${tag} at byte ${this.#at}`);
    this.#wireType = tag & 7;
    this.field = tag >>> 3;
    return true;
  }

  #varint(): number {
    const bytes = this.#bytes;
    let value = 0;
    let scale = 1;
    for (let count = 0; count < 10; count++) {
      if (this.#at >= this.#end) throw new WireError(`truncated number at byte ${this.#at}`);
      const byte = bytes[this.#at++] as number;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 0x80;
    }
    throw new WireError(`number longer than ten bytes at byte ${this.#at}`);
  }

  #expect(wireType: number): void {
    if (this.#wireType !== wireType) {
      throw new WireError(`field ${this.field} has wire type ${this.#wireType} instead of ${wireType}`);
    }
  }

  #take(count: number): number {
    if (count > this.#end - this.#at) {
      throw new WireError(
        `field ${this.field} needs ${count} bytes, but only ${this.#end - this.#at} are left`,
      );
    }
    const at = this.#at;
    this.#at += count;
    return at;
  }

  /** A uint64 below 2^53. */
  uint(): number {
    this.#expect(VARINT);
    const value = this.#varint();
    if (!Number.isSafeInteger(value)) throw new WireError(`field ${this.field} is 2^53 or more`);
    return value;
  }

  uint32(): number {
    const value = this.uint();
    if (value > 0xffff_ffff) throw new WireError(`field ${this.field} is 2^32 or more`);
    return value;
  }

  bool(): boolean {
    return this.uint() !== 0;
  }

  fixed32(): number {
    this.#expect(FIXED32);
    return this.#bytes.readUInt32LE(this.#take(4));
  }

  /** A view into the frame, valid as long as the frame. */
  bytes(): Buffer {
    this.#expect(LENGTH_DELIMITED);
    const length = this.#varint();
    const at = this.#take(length);
    return this.#bytes.subarray(at, at + length);
  }

  string(): string {
    this.#expect(LENGTH_DELIMITED);
    const length = this.#varint();
    const at = this.#take(length);
    return this.#bytes.toString('utf8', at, at + length);
  }

  /** Reads a nested message with `read`, which must call {@link next} until it returns false. */
  message<T>(read: (reader: ProtoReader) => T): T {
    this.#expect(LENGTH_DELIMITED);
    const length = this.#varint();
    const outerField = this.field;
    const outerEnd = this.#end;
    const end = this.#take(length) + length;
    this.#at = end - length;
    this.#end = end;
    const value = read(this);
    this.#at = end;
    this.#end = outerEnd;
    this.field = outerField;
    return value;
  }

  /** Skips a field of varints, which may be packed. Returns how many it has. */
  skipNumbers(): number {
    if (this.#wireType !== LENGTH_DELIMITED) {
      this.skip();
      return 1;
    }
    const bytes = this.#bytes;
    let count = 0;
    for (let at = this.#take(this.#varint()); at < this.#at; at++) if ((bytes[at] as number) < 0x80) count++;
    return count;
  }

  /** Skips an unknown field. */
  skip(): void {
    switch (this.#wireType) {
      case VARINT:
        this.#varint();
        return;
      case FIXED64:
        this.#take(8);
        return;
      case LENGTH_DELIMITED:
        this.#take(this.#varint());
        return;
      case FIXED32:
        this.#take(4);
        return;
      default:
        throw new WireError(`field ${this.field} has unknown wire type ${this.#wireType}`);
    }
  }
}
