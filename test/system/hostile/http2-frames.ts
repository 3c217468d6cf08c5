/** HTTP/2 frames made by hand (RFC 9113 §4, RFC 7541 §6.2.2), because no library sends what an attacker sends. */

export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');

export const TYPE = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  continuation: 9,
} as const;
export const END_STREAM = 1;
export const END_HEADERS = 4;

export function frame(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const header = Buffer.alloc(9);
  header.writeUIntBE(payload.length, 0, 3);
  header[3] = type;
  header[4] = flags;
  header.writeUInt32BE(stream, 5);
  return Buffer.concat([header, payload]);
}

/** Client's first bytes: the preface and empty settings. */
export const OPENING = Buffer.concat([PREFACE, frame(TYPE.settings, 0, 0, new Uint8Array())]);

/** RFC 7541 §5.1, for up to 16 KiB. */
function stringLength(length: number): Buffer {
  const rest = length - 127;
  return rest < 0 ? Buffer.of(length) : Buffer.of(127, 0x80 | (rest & 0x7f), rest >> 7);
}

/** A header field without compression and without an entry in the table of the receiver. */
function field(name: string, value: string): Buffer {
  const text = (part: string): Buffer =>
    Buffer.concat([stringLength(part.length), Buffer.from(part, 'latin1')]);
  return Buffer.concat([Buffer.of(0), text(name), text(value)]);
}

/** The headers of a gRPC call. */
export function callHeaders(path: string): Buffer {
  return Buffer.concat([
    field(':method', 'POST'),
    field(':scheme', 'http'),
    field(':path', path),
    field(':authority', 'sexton'),
    field('content-type', 'application/grpc'),
    field('te', 'trailers'),
  ]);
}

export const GZIP = field('grpc-encoding', 'gzip');

/** One more header field, for a list that never ends. */
export const FILLER = field('x-filler', 'y'.repeat(100));

/** Nearly fills a frame. */
export const LARGE_FILLER = field('x-filler', 'y'.repeat(15 * 1024));
