/** A client of etcd that finds out when a cluster writes again. */
import { CALL_TIMEOUT_MS, type BenchClient } from './bench-client.js';
import { EtcdApi } from './etcd-api.js';

const nameKey = (name: string): Buffer => Buffer.from(`/streams/${name}`);

export class EtcdBenchClient implements BenchClient {
  readonly #api: EtcdApi;

  constructor(endpoints: readonly string[]) {
    this.#api = new EtcdApi(endpoints);
  }

  async write(key: string, valueBytes: number, timeoutMs = CALL_TIMEOUT_MS): Promise<void> {
    await this.#api.call('Put', { key: nameKey(key), value: Buffer.alloc(valueBytes, 'x') }, timeoutMs);
  }

  close(): void {
    this.#api.close();
  }
}
