/** Sexton's client library, as the benchmarks use it. */
import { SextonClient, type CreateStreamInput, type Mutation } from '../../../src/client/index.js';
import { CALL_TIMEOUT_MS, type BenchClient } from './bench-client.js';

/** A label has at most 255 bytes, and a stream 64 labels. */
const LABEL_BYTES = 250;

export class SextonBenchClient implements BenchClient {
  readonly #client: SextonClient;

  constructor(endpoints: readonly string[]) {
    this.#client = new SextonClient({ endpoints: [...endpoints], requestTimeoutMs: CALL_TIMEOUT_MS });
  }

  async write(key: string, valueBytes: number, timeoutMs = CALL_TIMEOUT_MS): Promise<void> {
    await this.#client.createStream(streamOf(key, valueBytes), { timeoutMs });
  }

  /** A linearizable read. Rejects if the record does not exist. */
  async read(key: string, timeoutMs = CALL_TIMEOUT_MS): Promise<void> {
    await this.#client.getStream({ name: key }, { timeoutMs });
  }

  /** Creates all records in a pipeline. Calls `acknowledged` with the number of records that each answer confirms. */
  async writeAll(
    keys: Iterable<string>,
    valueBytes: number,
    acknowledged: (count: number) => void,
  ): Promise<void> {
    function* mutations(): Generator<Mutation> {
      for (const key of keys) yield { kind: 'create', ...streamOf(key, valueBytes) };
    }
    for await (const result of this.#client.mutateStreams(mutations())) {
      if (!result.ok) throw result.error;
      acknowledged(1);
    }
  }

  /** Reads all records and returns their number. */
  async list(): Promise<number> {
    let count = 0;
    for await (const _ of this.#client.listStreams()) count++;
    return count;
  }

  close(): void {
    this.#client.close();
  }
}

function streamOf(name: string, valueBytes: number): CreateStreamInput {
  const labels: Record<string, string> = {};
  for (let left = valueBytes, nth = 0; left > 0; left -= LABEL_BYTES, nth++)
    labels[`l${nth}`] = 'x'.repeat(Math.min(left, LABEL_BYTES));
  return { name, labels };
}
