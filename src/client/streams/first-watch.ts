/**
 * Whether a node has accepted the watch of a session or a view. Neither is handed to its caller before that. With a listing
 * alone it would look healthy and never see a change, for example on a node that has too many watches.
 */
import type { WatchOptions } from './watch.js';

export class FirstWatch {
  readonly #onAccepted: () => void;
  #isAccepted = false;
  #failure: Error | undefined;

  constructor(onAccepted: () => void) {
    this.#onAccepted = onAccepted;
  }

  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** Why no node has accepted the watch. Undefined: one has, or none has failed yet. */
  get failure(): Error | undefined {
    return this.#isAccepted ? undefined : this.#failure;
  }

  /** Adds the callbacks through which this object learns about the watch. */
  observing(options: WatchOptions): WatchOptions {
    const onConnect = (): void => {
      this.#isAccepted = true;
      this.#onAccepted();
    };
    return { ...options, onConnect, onDisconnect: (error) => (this.#failure = error) };
  }
}
