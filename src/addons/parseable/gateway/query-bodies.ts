/** Reads the bodies of queries into memory, within limits on the size and the time of each one, and on the size of all. */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { decompress, encodingOf, isCompressed } from './content-encoding.js';
import { bodyBytesOf } from './headers.js';
import { lateBodyRefusal, retryLater, type Refusal } from './refusal.js';

/** Parseable's own limit for a query, after decompression. */
const BODY_BYTES_MAX = 2 * 1_048_576;
/** The bodies of all queries that are not answered yet. */
const HELD_BYTES_MAX = 256 * 1_048_576;
/** The gateway examines such a body within a few milliseconds. */
const SMALL_BODY_BYTES_MAX = 16_384;

const TOO_LARGE: Refusal = {
  status: 413,
  reason: 'INVALID_ARGUMENT',
  error: `the query is larger than ${BODY_BYTES_MAX} bytes`,
};

/** Whether the head shows that the body is cheap to examine. */
export function hasSmallBody({ headers }: IncomingMessage): boolean {
  return (bodyBytesOf(headers) ?? 0) <= SMALL_BODY_BYTES_MAX && !isCompressed(headers);
}

export class QueryBodies {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #heldBytes = 0;

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** The body after decompression. It counts as held until `res` closes. Undefined: the client is gone. */
  read(req: IncomingMessage, res: ServerResponse): Promise<Buffer | Refusal | undefined> {
    if (res.destroyed) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      const end = (result: Buffer | Refusal | undefined): void => {
        timer.cancel();
        chunks.length = 0;
        req.off('data', onData).off('end', onEnd);
        resolve(result);
      };
      const hold = (more: number): Refusal | undefined => {
        bytes += more;
        this.#heldBytes += more;
        if (bytes > BODY_BYTES_MAX) return TOO_LARGE;
        if (this.#heldBytes <= HELD_BYTES_MAX) return undefined;
        return retryLater('TOO_MANY_REQUESTS', `queries of ${HELD_BYTES_MAX} bytes are in flight`);
      };
      const onData = (chunk: Buffer): void => {
        chunks.push(chunk);
        const refusal = hold(chunk.length);
        if (refusal !== undefined) end(refusal);
      };
      const onEnd = (): void => {
        const body = decoded(Buffer.concat(chunks), req.headers);
        end(Buffer.isBuffer(body) ? (hold(body.length - bytes) ?? body) : body);
      };
      const timer = this.#clock.setTimer(this.#timeoutMs, () =>
        end(lateBodyRefusal(`no end within ${this.#timeoutMs} ms`, 408)),
      );
      res.once('close', () => {
        this.#heldBytes -= bytes;
        end(undefined);
      });
      req.on('data', onData).on('end', onEnd);
    });
  }
}

function decoded(sent: Buffer, headers: IncomingHttpHeaders): Buffer | Refusal {
  const body = decompress(sent, headers, { bytesMax: BODY_BYTES_MAX });
  if (Buffer.isBuffer(body)) return body;
  if (body instanceof RangeError) return TOO_LARGE;
  const error = `the query is not valid ${encodingOf(headers)}: ${errorText(body)}`;
  return { status: 400, reason: 'INVALID_ARGUMENT', error };
}
