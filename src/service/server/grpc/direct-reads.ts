/**
 * Answers an ordinary GetStream on its HTTP/2 stream. Every upload of the simple form makes this call, and the layers of grpc-js cost
 * more than its handler. The handler is the same, and so is everything that it checks.
 *
 * Only a request that arrives as one uncompressed message in one piece is answered here. grpc-js gets every other.
 */
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { type handleUnaryCall, Metadata, type ServerUnaryCall, status } from '@grpc/grpc-js';
import type { CallStatus } from '../../../rpc/status.js';
import type { Clock } from '../../../shared/clock.js';
import type { ConnectedCall } from '../../transport/member-authenticator.js';
import { SERVED_METHODS } from '../methods.js';
import type { SurfaceCall } from './call-scope.js';
import { MESSAGE_HEADER_BYTES } from './compressed-calls.js';
import { receive, type Received } from './tolerant-definition.js';
import { type CallHandler, endWith, GRPC_CONTENT_TYPE, isClosed, timeoutMsOf } from './unbegun-calls.js';

export type ReadHandler = handleUnaryCall<Received<unknown>, unknown>;

export interface DirectReadDeps {
  readonly clock: Clock;
  readonly read: ReadHandler;
}

const { path, responseSerialize } = SERVED_METHODS.GetStream.definition;
const OK_TRAILERS = { 'grpc-status': status.OK };

/** The handler for all calls of one connection. `library`: that of grpc-js. */
export function withDirectReads(
  { clock, read }: DirectReadDeps,
  caller: ConnectedCall,
  library: CallHandler,
): CallHandler {
  return (stream, headers) => {
    if (headers[':path'] !== path || !headers['content-type']?.startsWith(GRPC_CONTENT_TYPE)) {
      library(stream, headers);
      return;
    }
    const deadlineMs = clock.monotonicMs() + timeoutMsOf(headers);
    const begin = (): void => {
      stream.off('readable', begin).off('end', begin);
      if (isClosed(stream)) return;
      const bytes = stream.read() as Buffer | null;
      if (bytes === null || !isOnePlainMessage(bytes)) {
        if (bytes !== null) stream.unshift(bytes);
        library(stream, headers);
        return;
      }
      const request = receive(SERVED_METHODS.GetStream, bytes.subarray(MESSAGE_HEADER_BYTES));
      const call = new DirectRead(stream, headers, caller, request, () => deadlineMs - clock.monotonicMs());
      read(call as unknown as ServerUnaryCall<Received<unknown>, unknown>, (error, response) =>
        error === null ? call.answer(response) : endWith(stream, error as CallStatus),
      );
    };
    if (stream.readableLength > 0 || stream.readableEnded) begin();
    else stream.on('readable', begin).on('end', begin);
  };
}

function isOnePlainMessage(bytes: Buffer): boolean {
  const messageBytes = bytes.length - MESSAGE_HEADER_BYTES;
  return messageBytes >= 0 && bytes[0] === 0 && bytes.readUInt32BE(1) === messageBytes;
}

/** To the handler it looks like a call of grpc-js. */
class DirectRead implements SurfaceCall {
  readonly metadata: Metadata;
  readonly request: Received<unknown>;
  readonly remainingMs: () => number;
  readonly #stream: ServerHttp2Stream;
  readonly #caller: ConnectedCall;
  #header: Metadata | undefined;

  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    caller: ConnectedCall,
    request: Received<unknown>,
    remainingMs: () => number,
  ) {
    this.metadata = Metadata.fromHttp2Headers(headers);
    this.request = request;
    this.remainingMs = remainingMs;
    this.#stream = stream;
    this.#caller = caller;
  }

  get cancelled(): boolean {
    return isClosed(this.#stream);
  }

  getPeer(): string {
    return this.#caller.getPeer();
  }

  getAuthContext(): ReturnType<ConnectedCall['getAuthContext']> {
    return this.#caller.getAuthContext();
  }

  getDeadline(): number {
    return Infinity;
  }

  on(_event: 'cancelled', listener: () => void): void {
    this.#stream.on('close', listener);
  }

  sendMetadata(header: Metadata): void {
    this.#header = header;
  }

  answer(response: unknown): void {
    const stream = this.#stream;
    // A stream is released only when it has been read to its end.
    stream.resume();
    if (isClosed(stream)) return;
    const message = responseSerialize(response);
    const framed = Buffer.allocUnsafe(MESSAGE_HEADER_BYTES + message.length);
    framed.writeUInt32BE(message.length, framed.writeUInt8(0));
    message.copy(framed, MESSAGE_HEADER_BYTES);
    stream.respond(
      { 'content-type': GRPC_CONTENT_TYPE, ...this.#header?.toHttp2Headers() },
      { waitForTrailers: true },
    );
    stream.on('wantTrailers', () => stream.sendTrailers(OK_TRAILERS));
    stream.end(framed);
  }
}
