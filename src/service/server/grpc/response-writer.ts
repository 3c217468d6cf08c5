/**
 * Writes the answers of a streaming call no faster than the receiver reads them. gRPC itself would buffer
 * without limit. Here a write waits for space in the buffer. If the receiver reads nothing for too long, the
 * call ends with an error that asks it to resume, so that this node's memory is free again.
 */
import { abortable } from '../../../shared/abort.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';

/** The writing side of a streaming call. */
export interface Sink<Response> {
  /** The number of buffered responses. */
  readonly writableLength: number;
  /** False: the response is buffered, and 'drain' is emitted when there is space again. */
  write(response: Response): boolean;
  on(event: 'drain', listener: () => void): unknown;
  removeListener(event: 'drain', listener: () => void): unknown;
}

export interface WriterOptions {
  readonly clock: Clock;
  readonly stalledReceiverMs: number;
  /** Fires when the caller is gone: ends waiting writes with its reason. */
  readonly signal: AbortSignal;
}

export class ResponseWriter<Response> {
  readonly #stream: Sink<Response>;
  readonly #options: WriterOptions;

  constructor(stream: Sink<Response>, options: WriterOptions) {
    this.#stream = stream;
    this.#options = options;
  }

  /**
   * Resolves when there is space for another response. Rejects with TOO_MANY_REQUESTS after too long a wait.
   * `signal` can end the wait for other reasons than a caller that is gone.
   */
  async write(response: Response, signal = this.#options.signal): Promise<void> {
    signal.throwIfAborted();
    if (this.#stream.write(response)) return;
    await this.#drained(signal);
  }

  async #drained(signal: AbortSignal): Promise<void> {
    const { clock, stalledReceiverMs } = this.#options;
    const text = `the receiver has read nothing for ${stalledReceiverMs} ms; reconnect and continue after the last answer received`;
    const drained = Promise.withResolvers<void>();
    // The event comes only when the whole buffer has left, which can take minutes on a slow link.
    const watch = (buffered: number): Timer =>
      clock.setTimer(stalledReceiverMs, () => {
        if (this.#stream.writableLength < buffered) timer = watch(this.#stream.writableLength);
        else drained.reject(new SextonError('TOO_MANY_REQUESTS', text, { retryAfterMs: 1000 }));
      });
    let timer = watch(this.#stream.writableLength);
    this.#stream.on('drain', drained.resolve);
    try {
      await abortable(drained.promise, signal);
    } finally {
      timer.cancel();
      this.#stream.removeListener('drain', drained.resolve);
    }
  }
}
