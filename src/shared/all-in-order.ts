/**
 * Like `Promise.all`, but every promise has settled when it throws, and the error is that of the first in the list that failed. Steps that
 * run in parallel therefore fail like steps in sequence, and none outlives the call.
 */
export async function allInOrder<T extends readonly unknown[] | []>(
  promises: T,
): Promise<{ -readonly [At in keyof T]: Awaited<T[At]> }> {
  for (const result of await Promise.allSettled<readonly unknown[]>(promises))
    if (result.status === 'rejected') throw result.reason;
  return Promise.all(promises);
}
