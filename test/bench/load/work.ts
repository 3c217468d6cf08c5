/** What the load process can be asked to do, and what it answers. All of it can be sent between processes. */

export type Work =
  /** Single writes of new records, a fixed number at a time. */
  | {
      readonly kind: 'write';
      readonly inFlight: number;
      readonly valueBytes: number;
      readonly prefix: string;
    }
  /** New records in a pipeline. Only for Sexton. */
  | {
      readonly kind: 'bulk';
      readonly valueBytes: number;
      readonly prefix: string;
      readonly count: number;
    }
  /** Reads the whole list once. Only for Sexton. */
  | { readonly kind: 'list' }
  /** Starts writes at short intervals until one is acknowledged. */
  | { readonly kind: 'first-write'; readonly prefix: string }
  /** Starts reads of one record at short intervals until one is answered. Only for Sexton. */
  | { readonly kind: 'first-read'; readonly key: string };

export interface LoadRequest {
  readonly work: Work;
  /** Undefined: until it is stopped, or until the work is done. */
  readonly seconds: number | undefined;
  /** Not counted in the rate and the latencies. */
  readonly warmUpSeconds: number;
}

export interface LoadResult {
  /** Everything that was acknowledged, the warm-up included. */
  readonly done: number;
  /** Per second, after the warm-up. */
  readonly rate: number;
  /** Of single calls after the warm-up. Undefined if there were none. */
  readonly p50Ms: number | undefined;
  readonly p99Ms: number | undefined;
  /** CPU time of the load process, the warm-up included. */
  readonly cpuSeconds: number;
}

/** What the load program in Go reports too. */
export type LoadSummary = Pick<LoadResult, 'done' | 'rate' | 'p50Ms' | 'p99Ms' | 'cpuSeconds'>;

export type LoadMessage = { readonly run: LoadRequest } | { readonly stop: true };
export type LoadAnswer =
  | { readonly ready: true }
  | { readonly result: LoadResult }
  | { readonly error: string };

export function keyOf(prefix: string, nth: number): string {
  return `${prefix}-${nth}`;
}
