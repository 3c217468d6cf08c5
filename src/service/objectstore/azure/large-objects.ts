/** Blobs of any size, as streams. These requests have no condition and no fence, so the SDK sends them with its own retries. */
import type { Readable } from 'node:stream';
import { abortable, onAbort } from '../../../shared/abort.js';
import { type Clock, systemClock } from '../../../shared/clock.js';
import { quoted } from '../../../shared/text.js';
import { uploadContent, type LargeObjects, type OnOpen } from '../large-objects.js';
import { ObjectStoreError } from '../object-store.js';
import { blobOf, describe } from './account.js';
import type { AzureConfig } from './config.js';
import { AzureConnection } from './connection.js';
import { azureError, isBlobAbsent } from './errors.js';
import { proxyRemedy } from './proxy.js';

/** A blob has at most 50,000 blocks, and therefore 390 GiB. */
const BLOCK_BYTES = 8 * 1024 * 1024;
/** Blocks in memory. */
const BLOCKS_AT_ONCE = 2;
/** The SDK has no limit on the time of a request. This one is for a block in either direction, with its retries. */
const SILENCE_MS_MAX = 300_000;

export class AzureLargeObjects implements LargeObjects {
  readonly #connection: AzureConnection;
  readonly #where: string;
  readonly #proxyRemedy: string | undefined;

  private constructor(connection: AzureConnection, config: AzureConfig) {
    this.#connection = connection;
    this.#where = describe(config);
    this.#proxyRemedy = proxyRemedy(config.endpoint);
  }

  static async open(config: AzureConfig, clock: Clock = systemClock): Promise<AzureLargeObjects> {
    const options = { retryOptions: { maxTries: 3, retryDelayInMs: 500 } };
    return new AzureLargeObjects(await AzureConnection.open(config, options, clock), config);
  }

  /** Blocks become a blob only when the last request commits their list. */
  put(key: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const watch = new Watchdog();
    return uploadContent(content, signal, {
      send: async (body) => {
        const forget = signal && onAbort(signal, () => watch.abort());
        try {
          const blob = blobOf(this.#connection.container, key);
          const options = { abortSignal: watch.signal };
          await abortable(blob.uploadStream(body, BLOCK_BYTES, BLOCKS_AT_ONCE, options), watch.signal);
        } finally {
          forget?.();
          watch.abort();
        }
      },
      toStoreError: (error) => this.#failure(error, `writing ${key} to ${this.#where}`),
      onProgress: () => watch.progress(),
    });
  }

  async *read(key: string, onOpen?: OnOpen): AsyncGenerator<Buffer, void, undefined> {
    const watch = new Watchdog();
    try {
      const download = await blobOf(this.#connection.container, key).download(0, undefined, {
        abortSignal: watch.signal,
      });
      if (download.contentLength !== undefined)
        onOpen?.(download.contentLength, download.immutabilityPolicyExpiresOn !== undefined);
      for await (const bytes of download.readableStreamBody as Readable) {
        watch.progress();
        yield bytes as Buffer;
      }
    } catch (cause) {
      const error = this.#failure(cause, `reading ${key} from ${this.#where}`);
      if (!isBlobAbsent(error)) throw error;
      const { accountName, containerName } = this.#connection.container;
      const prefix = quoted(key.slice(0, key.lastIndexOf('/') + 1));
      const command =
        `az storage blob list --account-name ${accountName} --container-name ${containerName} --prefix ${prefix}` as const;
      throw new ObjectStoreError('INVALID', 'NoSuchKey', error.problem, { command });
    } finally {
      watch.abort();
    }
  }

  async delete(key: string): Promise<void> {
    try {
      const abortSignal = AbortSignal.timeout(SILENCE_MS_MAX);
      await blobOf(this.#connection.container, key).deleteIfExists({
        deleteSnapshots: 'include',
        abortSignal,
      });
    } catch (error) {
      throw this.#failure(error, `deleting ${key} from ${this.#where}`);
    }
  }

  close(): void {
    this.#connection.close();
  }

  #failure(error: unknown, what: string): ObjectStoreError {
    return this.#connection.failed(azureError(error, what, this.#proxyRemedy));
  }
}

/** Aborts a transfer that makes no progress. */
class Watchdog {
  readonly #stop = new AbortController();
  readonly signal = this.#stop.signal;
  readonly #timer = setTimeout(
    () => this.#stop.abort(new Error(`no progress for ${SILENCE_MS_MAX} ms`)),
    SILENCE_MS_MAX,
  ).unref();

  progress(): void {
    this.#timer.refresh();
  }

  abort(): void {
    clearTimeout(this.#timer);
    this.#stop.abort();
  }
}
