/** A bucket that answers at once. A test makes time pass, changes the bucket or fails a request in {@link LiveBucket.around}. */
import type { Capabilities } from '../../../src/service/objectstore/object-store.js';
import { MemoryBucket } from '../../support/memory-bucket.js';

export type Request = `${'list' | 'get' | 'put' | 'uploads'} ${string}`;

export class LiveBucket extends MemoryBucket {
  /** Must call `serve` to answer the request. */
  around: <T>(request: Request, serve: () => T) => T = (_, serve) => serve();

  readonly store = this.port((request, _, serve) =>
    Promise.resolve().then(() => {
      if ('key' in request) return this.around(`${request.kind} ${request.key}`, serve);
      if (!('prefix' in request)) return serve();
      return this.around(`${request.kind === 'listUploads' ? 'uploads' : 'list'} ${request.prefix}`, serve);
    }),
  );

  constructor(nowMs: () => number, versioning: Capabilities['versioning'] = 'never') {
    super(nowMs, { versioning });
  }
}
