/**
 * The state of a pipeline: which mutations are unanswered, which ones are sent next, and which ones are given up. It is
 * pure, so that its rules can be tested without a network. `mutations.ts` sends the frames.
 *
 * - Every mutation is answered exactly once.
 * - Each stream has at most one unanswered mutation. The next one for the same stream waits, and all mutations after
 *   it wait too. A repetition after a broken call can therefore never overtake a later change.
 * - After a broken call, all unanswered mutations are sent again in their original order and with the same request
 *   ids (AIP-155), before any new mutation.
 * - At most `maxInFlight` mutations are unanswered. This limits the memory, however many the source offers.
 * - A proxy may limit the bytes of one call: nginx ends it after 1 MiB. After a large call has broken, each later call
 *   therefore carries at most half as much.
 */
import { assertDefined } from '../../shared/assert.js';
import type { StreamMutation as WireMutation } from '../../generated/sexton/v1/StreamMutation.js';

/** The server accepts 1,000. It handles a frame in one turn of its event loop, and other callers wait meanwhile. */
export const FRAME_MUTATIONS_MAX = 256;
/** The server's limit, with a margin because sizes are estimated. */
export const FRAME_BYTES_MAX = 1_000_000;

/** A smaller call has broken for another reason than its size. */
const CALL_BYTES_MIN = 256 * 1024;

export interface PendingMutation {
  /** The position in the source, from 0. */
  readonly index: number;
  /** The message without its sequence number, which differs from call to call. */
  readonly wire: WireMutation;
  /** Identifies the stream that it changes. */
  readonly key: string;
  readonly bytes: number;
  /** When the mutation is given up, by the monotonic clock. */
  readonly deadlineMs: number;
  /** It was sent in a call that did not answer it. It may have taken effect. */
  uncertain: boolean;
}

export class MutationWindow {
  readonly #maxInFlight: number;
  /** Mutations that were not sent in the current call yet, in order. */
  #waiting: PendingMutation[] = [];
  /** Mutations that were sent in the current call, by sequence number. */
  readonly #sent = new Map<number, PendingMutation>();
  readonly #keys = new Set<string>();
  #sequence = 0;
  /** The bytes that the current call has carried, and their limit. */
  #callBytes = 0;
  #callBytesMax = Infinity;

  constructor(maxInFlight: number) {
    this.#maxInFlight = maxInFlight;
  }

  get size(): number {
    return this.#waiting.length + this.#sent.size;
  }

  get unanswered(): number {
    return this.#sent.size;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** That of the mutation that is sent next. */
  get nextDeadlineMs(): number {
    return this.#waiting[0]?.deadlineMs ?? Infinity;
  }

  /** The next mutation needs a new call. */
  get callIsFull(): boolean {
    const [next] = this.#waiting;
    return next !== undefined && !this.#fitsCall(next);
  }

  /** Returns false if the window is full, or if the same stream has an unanswered mutation. */
  hasRoomFor(key: string): boolean {
    return this.size < this.#maxInFlight && !this.#keys.has(key);
  }

  add(mutation: PendingMutation): void {
    this.#keys.add(mutation.key);
    this.#waiting.push(mutation);
  }

  /** Returns the next frame of the current call, or undefined if there is nothing to send. */
  nextFrame(): WireMutation[] | undefined {
    const frame: WireMutation[] = [];
    let bytes = 0;
    for (const mutation of this.#waiting) {
      if (
        frame.length === FRAME_MUTATIONS_MAX ||
        (frame.length > 0 && bytes + mutation.bytes > FRAME_BYTES_MAX)
      )
        break;
      if (!this.#fitsCall(mutation)) break;
      bytes += mutation.bytes;
      this.#callBytes += mutation.bytes;
      this.#sequence += 1;
      this.#sent.set(this.#sequence, mutation);
      frame.push({ ...mutation.wire, sequence: this.#sequence });
    }
    this.#waiting = this.#waiting.slice(frame.length);
    return frame.length === 0 ? undefined : frame;
  }

  /** Returns the mutation that an answer belongs to, or undefined if it was already answered or given up. */
  find(sequence: number): PendingMutation | undefined {
    return this.#sent.get(sequence);
  }

  /** Removes an answered mutation. */
  settle(sequence: number): void {
    const mutation = assertDefined(this.#sent.get(sequence), `mutation ${sequence} is not unanswered`);
    this.#sent.delete(sequence);
    this.#keys.delete(mutation.key);
  }

  /** Puts a mutation that certainly did not take effect back into its old place, to send it again. */
  returnToQueue(sequence: number): void {
    const mutation = assertDefined(this.#sent.get(sequence), `mutation ${sequence} is not unanswered`);
    this.#sent.delete(sequence);
    this.#waiting.push(mutation);
    this.#sortWaiting();
  }

  /** The connection broke the current call, perhaps because of its size. Call this before {@link callEnded}. */
  shortenCalls(): void {
    if (this.#callBytes > CALL_BYTES_MIN) this.#callBytesMax = Math.max(CALL_BYTES_MIN, this.#callBytes / 2);
  }

  /**
   * The call has ended. Its unanswered mutations are sent first in the next call. `mayHaveTakenEffect` is false
   * only if the call was never sent.
   */
  callEnded(mayHaveTakenEffect: boolean): void {
    for (const mutation of this.#sent.values()) {
      mutation.uncertain ||= mayHaveTakenEffect;
      this.#waiting.push(mutation);
    }
    this.#sent.clear();
    this.#sequence = 0;
    this.#callBytes = 0;
    this.#sortWaiting();
  }

  /**
   * Removes and returns the mutations that get their final answer now, in order. Those that were sent may still
   * take effect.
   */
  giveUp(isOver: (mutation: PendingMutation) => boolean): PendingMutation[] {
    const over = this.#waiting.filter(isOver);
    if (over.length > 0) this.#waiting = this.#waiting.filter((mutation) => !isOver(mutation));
    for (const [sequence, mutation] of this.#sent) {
      if (!isOver(mutation)) continue;
      mutation.uncertain = true;
      over.push(mutation);
      this.#sent.delete(sequence);
    }
    for (const { key } of over) this.#keys.delete(key);
    return over.sort((a, b) => a.index - b.index);
  }

  #fitsCall({ bytes }: PendingMutation): boolean {
    return this.#callBytes === 0 || this.#callBytes + bytes <= this.#callBytesMax;
  }

  #sortWaiting(): void {
    this.#waiting.sort((a, b) => a.index - b.index);
  }
}
