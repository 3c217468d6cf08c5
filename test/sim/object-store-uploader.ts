/**
 * The uploads of a simulated ingest node. The bucket enforces the expiry of each upload: it never appears later, however late
 * its data arrives. To abandon a multipart upload, the node does nothing more with it.
 */
import type { UploadInfo } from '../../src/service/objectstore/object-store.js';
import type { SimulatedBucket } from './object-store.js';
import { failure } from './object-store-wire.js';
import type { Caller } from './object-store-wire.js';

export interface UploadOptions {
  readonly signal?: AbortSignal;
  /** Time until the expiry, in true time from the call on. Default 60,000. Infinity: the upload never expires. */
  readonly expiresInMs?: number;
  /** The time that the transfer of the body takes. Default 0. */
  readonly takesMs?: number;
}

export interface Uploader {
  /** Rejects with the signal's reason or an ObjectStoreError. Only EXPIRED and refusals mean that nothing was stored. */
  put(key: string, body: Uint8Array, options?: UploadOptions): Promise<void>;
  startMultipart(key: string, options?: UploadOptions): Promise<UploadInfo>;
  /** Rejects with INVALID (NoSuchUpload) if the upload was aborted before. */
  completeMultipart(upload: UploadInfo, body: Uint8Array, options?: UploadOptions): Promise<void>;
}

const EXPIRES_IN_MS = 60_000;

export class BucketUploader implements Uploader {
  readonly #bucket: SimulatedBucket;
  readonly #caller: Caller;

  constructor(bucket: SimulatedBucket, caller: Caller) {
    this.#bucket = bucket;
    this.#caller = caller;
  }

  put(key: string, body: Uint8Array, options: UploadOptions = {}): Promise<void> {
    return this.#bucket.upload(this.#caller, { kind: 'put', key, body, ...this.#bounded(options) });
  }

  startMultipart(key: string, options: UploadOptions = {}): Promise<UploadInfo> {
    const { expiresMs } = this.#bounded(options);
    return this.#bucket.wire.call({
      caller: this.#caller,
      signal: options.signal,
      doing: `starting an upload of ${key}`,
      isMutation: true,
      serve: () => {
        if (this.#bucket.nowMs >= expiresMs)
          throw failure('EXPIRED', 'AccessDenied', `starting an upload of ${key}: the request has expired`);
        const { uploadId, initiatedMs } = this.#bucket.beginUpload(key);
        return { key, uploadId, initiatedMs };
      },
    });
  }

  completeMultipart(upload: UploadInfo, body: Uint8Array, options: UploadOptions = {}): Promise<void> {
    const { key, uploadId } = upload;
    return this.#bucket.upload(this.#caller, {
      kind: 'multipart',
      key,
      body,
      uploadId,
      ...this.#bounded(options),
    });
  }

  #bounded({ signal, expiresInMs = EXPIRES_IN_MS, takesMs = 0 }: UploadOptions): {
    signal?: AbortSignal;
    expiresMs: number;
    takesMs: number;
  } {
    const expiresMs = this.#bucket.nowMs + expiresInMs;
    return signal === undefined ? { expiresMs, takesMs } : { signal, expiresMs, takesMs };
  }
}
