/** The number of items at the start of a sorted list for which `isWithin` is true. Binary search. */
export function countUpTo<T>(sorted: readonly T[], isWithin: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isWithin(sorted[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
