/**
 * The body of a client's request, for undici, with back-pressure. It is an iterator and not a stream for two reasons. undici destroys
 * the stream of a request that fails, and the client must still get an answer. And with a stream, every request stays in memory until
 * the next full garbage collection, which doubles the gateway's memory.
 */
import type { Readable } from 'node:stream';

type Step = IteratorResult<Buffer, undefined>;

export class RequestBody implements AsyncIterableIterator<Buffer> {
  /** undici has taken the end of the body. */
  isSent = false;
  readonly #req: Readable;
  /** At most one chunk and the end, because the request is paused meanwhile. Only {@link readAhead} keeps more. */
  readonly #steps: Step[] = [];
  #take: ((step: Step) => void) | undefined;
  #isDiscarded = false;
  #onProgress: (() => void) | undefined;
  #wantsMore: ((step: Step) => boolean) | undefined;

  constructor(req: Readable) {
    this.#req = req;
  }

  /** The node does not take the chunks as fast as the client sends them. */
  get waitsForNode(): boolean {
    return this.#steps.length > 0;
  }

  /** Nothing is read before the first call. `onProgress` runs for each chunk and for the end, until a later call replaces it. */
  start(onProgress: () => void): void {
    if (this.#onProgress === undefined) {
      this.#req
        .on('data', (value: Buffer) => this.#receive({ done: false, value }))
        .on('end', () => this.#receive({ done: true, value: undefined }));
    }
    this.#onProgress = onProgress;
  }

  /**
   * Reads before a node is chosen, while `wantsMore` holds for each chunk and the bytes so far. undici later gets the same chunks.
   * `onDone` gets the whole body, or undefined if `wantsMore` has failed before the end.
   */
  readAhead(wantsMore: (chunk: Buffer, bytes: number) => boolean, onDone: (whole?: Buffer) => void): void {
    let bytes = 0;
    this.#wantsMore = ({ done, value }) => {
      if (done !== true && wantsMore(value, (bytes += value.length))) return true;
      this.#wantsMore = undefined;
      onDone(done === true ? Buffer.concat(this.#steps.flatMap((step) => step.value ?? [])) : undefined);
      return false;
    };
    this.start(() => undefined);
  }

  /** Some clients read the answer only after they have sent everything. */
  discard(): void {
    this.#isDiscarded = true;
    this.#req.resume();
  }

  next(): Promise<Step> {
    return new Promise((resolve) => {
      this.#take = resolve;
      const step = this.#steps.shift();
      if (step === undefined) this.#req.resume();
      else this.#offer(step);
    });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #receive(step: Step): void {
    this.#onProgress?.();
    this.#offer(step);
  }

  #offer(step: Step): void {
    if (this.#isDiscarded) return;
    const take = this.#take;
    this.#take = undefined;
    if (take === undefined) {
      this.#steps.push(step);
      if (this.#wantsMore?.(step) !== true) this.#req.pause();
      return;
    }
    this.isSent = step.done === true;
    take(step);
  }
}
