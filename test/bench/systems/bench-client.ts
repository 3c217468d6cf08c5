/** The calls that benchmarks make from Node. Rates of Sexton and etcd are not compared with them: see `go-load/`. */

/** Can be sent to another process. */
export interface Target {
  readonly system: 'sexton' | 'etcd';
  readonly endpoints: readonly string[];
}

export const CALL_TIMEOUT_MS = 120_000;

export interface BenchClient {
  /** Creates a record with so many bytes of contents. The default timeout is so long that a busy machine is only slow. */
  write(key: string, valueBytes: number, timeoutMs?: number): Promise<void>;
  close(): void;
}
