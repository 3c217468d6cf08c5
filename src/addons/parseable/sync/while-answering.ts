/** Tells a slow query node from a frozen one. Its requests have a long time limit, but it identifies itself quickly. */
import { onAbort } from '../../../shared/abort.js';
import { type Clock, delay } from '../../../shared/clock.js';
import type { ParseableNode } from '../parseable-node.js';

const ASK_EVERY_MS = 10_000;

/** Runs `work`, and aborts it with a NodeProblem as soon as the node fails to identify itself. */
export async function whileAnswering<T>(
  { node, clock }: { readonly node: ParseableNode; readonly clock: Clock },
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (node.kind !== 'query') return work(signal);
  const scope = new AbortController();
  const forget = onAbort(signal, () => scope.abort(signal.reason));
  const keepAsking = async (): Promise<never> => {
    for (;;) {
      await delay(clock, ASK_EVERY_MS, scope.signal);
      await node.identify(scope.signal);
    }
  };
  const asking = keepAsking().catch((error: unknown) => scope.abort(error));
  try {
    return await work(scope.signal);
  } catch (error) {
    scope.signal.throwIfAborted();
    throw error;
  } finally {
    forget();
    scope.abort();
    await asking;
  }
}
