/** Attacks on a port. Each of them continues until its process ends, and replaces the connections that the node closes. */
import { randomBytes, randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import {
  callHeaders,
  END_HEADERS,
  END_STREAM,
  FILLER,
  frame,
  GZIP,
  LARGE_FILLER,
  OPENING,
  TYPE,
} from './http2-frames.js';

export interface Attack {
  readonly name: string;
  readonly port: 'grpc' | 'http';
  /** It attacks TLS itself, on a bare TCP connection. */
  readonly isBelowTls?: boolean;
  /** Never resolves. */
  run(connect: () => Socket): Promise<void>;
}

const LIST = '/sexton.v1.StreamService/ListStreams';
const FRAMES_AT_ONCE = 500;

/** Keeps `count` connections open. A connection that the node closes is opened again. */
function connections(count: number, use: (socket: Socket) => Promise<void>): Attack['run'] {
  return async (connect) => {
    const one = async (): Promise<void> => {
      for (;;) {
        const socket = connect();
        const closed = new Promise<void>((resolve) => {
          socket.once('close', () => resolve());
        });
        // The node may refuse it or break it off. That is its right.
        socket.on('error', () => undefined);
        await Promise.race([use(socket), closed]);
        socket.destroy();
        await closed;
        await sleep(10);
      }
    };
    await Promise.all(Array.from({ length: count }, one));
  };
}

/** Sends pieces as fast as the node reads them, until one side ends it. */
function flood(opening: Buffer, next: (at: number) => Buffer) {
  return async (socket: Socket): Promise<void> => {
    socket.resume();
    socket.write(opening);
    for (let at = 0; !socket.destroyed; at++) {
      if (socket.write(next(at))) await new Promise((resolve) => setImmediate(resolve));
      else
        await new Promise<void>((resolve) => {
          socket.once('drain', resolve);
          socket.once('close', () => resolve());
        });
    }
  };
}

/** Sends one piece, and then a byte now and then, or nothing. */
function hold(first: Buffer, everyMs?: number) {
  return async (socket: Socket): Promise<void> => {
    socket.resume();
    if (first.length > 0) socket.write(first);
    while (!socket.destroyed) {
      await sleep(everyMs ?? 200);
      if (everyMs !== undefined) socket.write('a');
    }
  };
}

/** Sends one piece, and then neither reads nor closes: the node sees a peer that has vanished, also after it has closed its own side. */
function halfOpen(first: Buffer) {
  return async (socket: Socket): Promise<void> => {
    socket.allowHalfOpen = true;
    socket.pause();
    socket.write(first);
    while (!socket.destroyed) await sleep(200);
  };
}

/** A call that never ends, with 60 KiB of metadata: just below the limit. */
function callWithMetadata(stream: number): Buffer {
  return Buffer.concat([
    frame(TYPE.headers, 0, stream, callHeaders(LIST)),
    ...[0, 0, 0, END_HEADERS].map((flags) => frame(TYPE.continuation, flags, stream, LARGE_FILLER)),
  ]);
}

function callWithData(stream: number): Buffer {
  return Buffer.concat([
    frame(TYPE.headers, END_HEADERS, stream, callHeaders(LIST)),
    frame(TYPE.data, END_STREAM, stream, Buffer.alloc(5)),
  ]);
}

/** A call with `count` small messages that each expand to `bytes`. */
function compressedCalls(path: string, bytes: number, count: number): (stream: number) => Buffer {
  const compressed = gzipSync(Buffer.alloc(bytes));
  const header = Buffer.of(1, 0, 0, 0, 0);
  header.writeUInt32BE(compressed.length, 1);
  const messages = Buffer.concat(Array.from({ length: count }, () => [header, compressed]).flat());
  return (stream) =>
    Buffer.concat([
      frame(TYPE.headers, END_HEADERS, stream, Buffer.concat([callHeaders(path), GZIP])),
      frame(TYPE.data, 0, stream, messages),
    ]);
}

const largeWhenExpanded = compressedCalls(LIST, 4_000_000, 1);
const pipelineWhenExpanded = compressedCalls('/sexton.v1.StreamService/MutateStreams', 1_000_000, 15);

const many = (make: (at: number) => Buffer): Buffer =>
  Buffer.concat(Array.from({ length: FRAMES_AT_ONCE }, (_, at) => make(at)));

/** Odd, and each used once. */
const streamId = (batch: number, at: number): number => (2 * (batch * FRAMES_AT_ONCE + at) + 1) % 2 ** 31;

const settings = many(() => frame(TYPE.settings, 0, 0, Buffer.from([0, 3, 0, 0, 0, 100])));
const pings = many(() => frame(TYPE.ping, 0, 0, Buffer.alloc(8)));
const continuation = many(() => frame(TYPE.continuation, 0, 1, Buffer.concat(Array(20).fill(FILLER))));
/** A message that claims four gigabytes. */
const HUGE = Buffer.from([0, 0xff, 0xff, 0xff, 0xff]);

export const ATTACKS: readonly Attack[] = [
  {
    name: 'random bytes',
    port: 'grpc',
    run: connections(
      50,
      flood(Buffer.alloc(0), () => randomBytes(16_384)),
    ),
  },
  {
    name: 'calls that are reset at once',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, (batch) =>
        many((at) =>
          Buffer.concat([
            frame(TYPE.headers, END_HEADERS, streamId(batch, at), callHeaders(LIST)),
            frame(TYPE.reset, 0, streamId(batch, at), Buffer.from([0, 0, 0, 8])),
          ]),
        ),
      ),
    ),
  },
  {
    name: 'settings without end',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, () => settings),
    ),
  },
  {
    name: 'pings without end',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, () => pings),
    ),
  },
  {
    name: 'headers without end',
    port: 'grpc',
    run: connections(
      4,
      flood(
        Buffer.concat([OPENING, frame(TYPE.headers, END_STREAM, 1, callHeaders(LIST))]),
        () => continuation,
      ),
    ),
  },
  {
    name: 'a message of four gigabytes',
    port: 'grpc',
    run: connections(
      4,
      flood(
        Buffer.concat([
          OPENING,
          frame(TYPE.headers, END_HEADERS, 1, callHeaders(LIST)),
          frame(TYPE.data, 0, 1, HUGE),
        ]),
        () => frame(TYPE.data, 0, 1, Buffer.alloc(16_384)),
      ),
    ),
  },
  {
    name: 'calls that never send their message',
    port: 'grpc',
    run: connections(
      20,
      hold(
        Buffer.concat([
          OPENING,
          many((at) => frame(TYPE.headers, END_HEADERS, streamId(0, at), callHeaders(LIST))),
        ]),
      ),
    ),
  },
  {
    name: 'huge metadata',
    port: 'grpc',
    run: connections(
      20,
      flood(OPENING, (at) => callWithMetadata(streamId(0, at))),
    ),
  },
  {
    name: 'ever more calls with little metadata',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, (batch) =>
        many((at) => frame(TYPE.headers, END_HEADERS, streamId(batch, at), callHeaders(LIST))),
      ),
    ),
  },
  {
    name: 'ever more calls with data',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, (batch) => many((at) => callWithData(streamId(batch, at)))),
    ),
  },
  {
    name: 'compressed calls',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, (at) => largeWhenExpanded(streamId(0, at))),
    ),
  },
  {
    name: 'compressed pipelines',
    port: 'grpc',
    run: connections(
      4,
      flood(OPENING, (at) => pipelineWhenExpanded(streamId(0, at))),
    ),
  },
  {
    name: 'calls after a GOAWAY',
    port: 'grpc',
    run: connections(4, (socket) => {
      // Node treats a GOAWAY with an error code differently from one without.
      const goAway = frame(TYPE.goAway, 0, 0, Buffer.of(0, 0, 0, 0, 0, 0, 0, randomInt(2)));
      const before = randomInt(2) === 0 ? [] : [callWithData(1)];
      return hold(Buffer.concat([OPENING, ...before, goAway, callWithData(3)]))(socket);
    }),
  },
  { name: 'half-open connections', port: 'grpc', run: connections(2_000, halfOpen(OPENING)) },
  { name: '10,000 idle connections', port: 'grpc', run: connections(10_000, hold(Buffer.alloc(0))) },
  {
    name: 'random bytes',
    port: 'http',
    run: connections(
      50,
      flood(Buffer.alloc(0), () => randomBytes(16_384)),
    ),
  },
  {
    name: 'headers without end',
    port: 'http',
    run: connections(
      50,
      flood(Buffer.from('GET / HTTP/1.1\r\n'), (at) =>
        Buffer.from(`x-filler-${at}: ${'y'.repeat(1_000)}\r\n`),
      ),
    ),
  },
  {
    name: 'a header byte each second',
    port: 'http',
    run: connections(500, hold(Buffer.from('GET / HTTP/1.1\r\nx: '), 1_000)),
  },
  {
    name: 'a body without end',
    port: 'http',
    run: connections(
      20,
      flood(Buffer.from('POST /metrics HTTP/1.1\r\nhost: a\r\ncontent-length: 99999999999\r\n\r\n'), () =>
        Buffer.alloc(16_384),
      ),
    ),
  },
  {
    name: 'half-open connections',
    port: 'http',
    run: connections(2_000, halfOpen(Buffer.from('GET / HTTP/1.1\r\nHost: sexton\r\n\r\n'))),
  },
  { name: '10,000 idle connections', port: 'http', run: connections(10_000, hold(Buffer.alloc(0))) },
];

/** The header of a TLS record with a handshake message of 16,000 bytes. */
const HANDSHAKE_RECORD = Buffer.from([0x16, 3, 1, 0x3e, 0x80]);

/** For ports with TLS, in addition to {@link ATTACKS}, which then run inside TLS. */
export const TLS_ATTACKS = (['grpc', 'http'] as const).flatMap((port): Attack[] => [
  {
    name: 'random bytes as a handshake',
    port,
    isBelowTls: true,
    run: connections(
      50,
      flood(HANDSHAKE_RECORD, () => randomBytes(16_384)),
    ),
  },
  {
    name: 'a handshake byte each second',
    port,
    isBelowTls: true,
    run: connections(500, hold(HANDSHAKE_RECORD, 1_000)),
  },
  {
    name: '10,000 that begin no handshake',
    port,
    isBelowTls: true,
    run: connections(10_000, hold(Buffer.alloc(0))),
  },
  {
    name: 'handshakes without end',
    port,
    run: connections(50, (socket) => new Promise((resolve) => void socket.once('secureConnect', resolve))),
  },
]);
