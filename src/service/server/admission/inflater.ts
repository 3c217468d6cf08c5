/**
 * Expands the compressed messages of calls. Four kilobytes on the wire can expand to four megabytes, and that happens before a
 * handler has seen any credentials. The size of each message and the bytes per second are therefore limited, and connections take
 * turns. The work is synchronous, because the threads that zlib would use also write the log.
 */
import { gunzipSync, inflateSync } from 'node:zlib';
import type { Clock, Timer } from '../../../shared/clock.js';

export const ENCODINGS = { gzip: gunzipSync, deflate: inflateSync } as const;

export interface CompressedMessage {
  readonly encoding: keyof typeof ENCODINGS;
  readonly bytes: Buffer;
  /** False once its call has ended. The message is then dropped without an answer. */
  isWanted(): boolean;
  done(result: Buffer | 'tooLarge' | 'damaged'): void;
}

/** About 8 MB a second. Decoding the result costs more than expanding it. */
const BYTES_PER_MS = 8 * 1024;
/** What a quiet node expands at once. */
const BURST_BYTES = 1024 * 1024;
/** What a message counts at least, for setting zlib up. */
const MESSAGE_BYTES_MIN = 1_024;

export class Inflater<Connection> {
  readonly #clock: Clock;
  readonly #expandedBytesMax: number;
  /** In the order of their turns. A call stops reading while it has a message here. */
  readonly #waiting = new Map<Connection, CompressedMessage[]>();
  /** The bytes counted so far are paid for at this time. */
  #paidMs = -Infinity;
  #timer: Timer | undefined;

  constructor(clock: Clock, expandedBytesMax: number) {
    this.#clock = clock;
    this.#expandedBytesMax = expandedBytesMax;
  }

  add(connection: Connection, message: CompressedMessage): void {
    const messages = this.#waiting.get(connection);
    if (messages === undefined) this.#waiting.set(connection, [message]);
    else messages.push(message);
    if (this.#timer === undefined) this.#work();
  }

  closed(connection: Connection): void {
    this.#waiting.delete(connection);
  }

  stop(): void {
    this.#waiting.clear();
    this.#timer?.cancel();
  }

  #work(): void {
    this.#timer = undefined;
    const nowMs = this.#clock.monotonicMs();
    this.#paidMs = Math.max(this.#paidMs, nowMs - BURST_BYTES / BYTES_PER_MS);
    // A connection that is added again comes last, and this loop reaches it again.
    for (const [connection, messages] of this.#waiting) {
      if (this.#paidMs > nowMs) {
        this.#timer = this.#clock.setTimer(Math.ceil(this.#paidMs - nowMs), () => this.#work());
        return;
      }
      const message = messages.shift();
      this.#waiting.delete(connection);
      if (messages.length > 0) this.#waiting.set(connection, messages);
      if (message?.isWanted() !== true) continue;
      const result = this.#expand(message);
      // A damaged message may have expanded up to the limit before that showed.
      const bytes = typeof result === 'string' ? this.#expandedBytesMax : result.length;
      this.#paidMs += Math.max(bytes, MESSAGE_BYTES_MIN) / BYTES_PER_MS;
      message.done(result);
    }
  }

  #expand({ encoding, bytes }: CompressedMessage): Buffer | 'tooLarge' | 'damaged' {
    try {
      return ENCODINGS[encoding](bytes, { maxOutputLength: this.#expandedBytesMax });
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' ? 'tooLarge' : 'damaged';
    }
  }
}
