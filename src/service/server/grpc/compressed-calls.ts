/**
 * Replaces the decompression of grpc-js, which expands any number of messages at once and has no setting for that. This uses two
 * private members of its calls. `test/unit/service/server/grpc/compressed-calls.test.ts` fails if a new version of the library renames them.
 */
import type { ServerHttp2Stream } from 'node:http2';
import { type ServerInterceptingCall, type ServerInterceptor, status } from '@grpc/grpc-js';
import { type CompressedMessage, ENCODINGS } from '../admission/inflater.js';

/** The flag and the length before each message. */
export const MESSAGE_HEADER_BYTES = 5;

export interface LibraryCall {
  readonly stream: ServerHttp2Stream;
  /** A rejection ends the call with that status. */
  decompressMessage(message: Buffer, encoding: string): Buffer | Promise<Buffer>;
}

export type Expand = (message: CompressedMessage) => void;

export function isKnownEncoding(encoding: unknown): encoding is keyof typeof ENCODINGS {
  return typeof encoding === 'string' && Object.hasOwn(ENCODINGS, encoding);
}

/** `expanders` has the calls that announced a known encoding. */
export function decompression(
  expanders: WeakMap<ServerHttp2Stream, Expand>,
  expandedBytesMax: number,
): ServerInterceptor {
  const refusals = {
    tooLarge: {
      code: status.RESOURCE_EXHAUSTED,
      details: `the message expands to more than ${expandedBytesMax} bytes`,
    },
    damaged: { code: status.INTERNAL, details: 'the message is not compressed as grpc-encoding says' },
  };
  return (_method, intercepted) => {
    const call = intercepted as unknown as LibraryCall;
    const { stream } = call;
    const expand = expanders.get(stream);
    if (expand !== undefined) {
      const isWanted = (): boolean => !stream.closed && !stream.destroyed && !stream.writableEnded;
      call.decompressMessage = (message, encoding) => {
        const bytes = message.subarray(MESSAGE_HEADER_BYTES);
        // Each message says itself whether it is compressed.
        if (!isKnownEncoding(encoding)) return bytes;
        return new Promise((resolve, reject) => {
          const done: CompressedMessage['done'] = (result) =>
            typeof result === 'string'
              ? reject(Object.assign(new Error(result), refusals[result]))
              : resolve(result);
          expand({ encoding, bytes, isWanted, done });
        });
      };
    }
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- grpc-js uses only the interface, and a wrapper would slow down every call
    return intercepted as ServerInterceptingCall;
  };
}
