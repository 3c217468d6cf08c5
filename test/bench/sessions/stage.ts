/** What one cluster and its fleet share: a directory, and an end. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cleanup } from '../suite/cleanup.js';

const POLL_MS = 200;

export class Stage {
  readonly directory: string;
  readonly say: (text: string) => void;
  readonly cleanup = new Cleanup();
  readonly #ended = new AbortController();

  constructor(directory: string, say: (text: string) => void) {
    this.directory = directory;
    this.say = say;
    setMaxListeners(0, this.#ended.signal);
  }

  /** Makes every wait fail with this error. Only the first error counts, because the later ones follow from it. */
  fail(error: unknown): void {
    this.#ended.abort(error);
  }

  inBackground(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.fail(error));
  }

  /** A scene that was cut off must not continue, or it would start processes that nobody ends. */
  throwIfEnded(): void {
    this.#ended.signal.throwIfAborted();
  }

  async sleep(durationMs: number): Promise<void> {
    try {
      await sleep(Math.max(0, durationMs), undefined, { signal: this.#ended.signal });
    } finally {
      this.throwIfEnded();
    }
  }

  /** Returns false if the time has run out. */
  async until(isDone: () => boolean | Promise<boolean>, limitMs = Infinity): Promise<boolean> {
    const endMs = performance.now() + limitMs;
    while (!(await isDone())) {
      if (performance.now() >= endMs) return false;
      await this.sleep(POLL_MS);
    }
    this.throwIfEnded();
    return true;
  }

  async close(): Promise<void> {
    this.fail(new Error('the cluster was stopped'));
    await this.cleanup.run();
  }
}
