/**
 * Reactions to an AbortSignal that leave no listener behind. Many signals here live as long as a term or as the process, and a
 * listener for each call would be a leak.
 *
 * Node has similar functions, which do not fit: its addAbortListener calls back later, in a microtask, if the signal is already
 * aborted. `AbortSignal.any` takes four times as long, and a result that has a listener stays in memory while one of its sources lives.
 */

/**
 * Calls `react` once when `signal` aborts, or at once if it is already aborted. Returns a function that removes the listener. It must
 * be called when the reaction is no longer needed, and may be called more than once.
 */
export function onAbort(signal: AbortSignal, react: () => void): () => void {
  if (signal.aborted) {
    react();
    return () => undefined;
  }
  // A listener of its own for each call: the signal would merge two listeners that are the same function.
  const listener = (): void => react();
  signal.addEventListener('abort', listener, { once: true });
  return () => signal.removeEventListener('abort', listener);
}

/**
 * Settles like `promise`, or rejects with the signal's reason as soon as the signal aborts. The work behind the promise continues, and
 * its late result or error is ignored. Use it for work that may settle late or never after an abort.
 */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const forget = onAbort(signal, () => reject(signal.reason as Error));
    void promise.then(resolve, reject).finally(forget);
  });
}

/**
 * Resolves when one of the signals aborts. Only for the signals of a program or a test: the listeners remain until then.
 */
export function aborted(...signals: readonly AbortSignal[]): Promise<undefined> {
  return new Promise((resolve) => {
    for (const signal of signals) onAbort(signal, () => resolve(undefined));
  });
}
