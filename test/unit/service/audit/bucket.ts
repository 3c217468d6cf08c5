/** A bucket for audits, with a hook before every request. The code under test must not change it: see `refused`. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Capabilities, ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { DAY_MS } from '../../../../src/shared/time-units.js';
import { MemoryBucket } from '../../../support/memory-bucket.js';

export const NOW_MS = Date.UTC(2026, 5, 1, 12);
/** Long enough ago for anything. The default time of an object. */
export const OLD_MS = NOW_MS - 30 * DAY_MS;

export interface BucketRequest {
  readonly kind: 'listObjects' | 'listVersions' | 'listUploads' | 'getObject';
  readonly prefix: string;
  readonly page: string | undefined;
}

export class Bucket extends MemoryBucket {
  readonly requests: BucketRequest[] = [];
  /** Off for benches: a million requests need not be remembered. */
  remember = true;
  /** Before a request is answered; what it throws is the answer. */
  onRequest: (request: BucketRequest) => void | Promise<void> = () => undefined;

  readonly store: ObjectStore = {
    ...this.port(async (request, { signal }, serve) => {
      if ('prefix' in request) await this.#begin(request, signal);
      if ('key' in request)
        await this.#begin({ kind: 'getObject', prefix: request.key, page: undefined }, signal);
      return serve();
    }),
    description: 'test bucket',
    putObject: () => this.refuse('putObject'),
  };

  constructor(capabilities: Partial<Capabilities> = {}) {
    super(() => OLD_MS, capabilities);
  }

  async #begin(request: BucketRequest, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.remember) this.requests.push(request);
    // A real store takes its time: others run meanwhile.
    await nextTurn();
    signal.throwIfAborted();
    await this.onRequest(request);
  }
}
