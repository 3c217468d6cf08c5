/** The SDK's clients for one container, and what every request of the store shares: a deadline, the store's time, and errors. */
import type {
  BlobServiceClient,
  BlockBlobClient,
  ContainerClient,
  StoragePipelineOptions,
} from '@azure/storage-blob';
import { abortable, onAbort } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import { nameLookups } from '../../../shared/name-lookups.js';
import { checkKey } from '../limits.js';
import { ObjectStoreError, type CallOptions } from '../object-store.js';
import { LoopTurns } from '../pacing/loop-turns.js';
import { StoreTime } from '../store-time.js';
import type { AzureConfig } from './config.js';
import type { AzureConnection } from './connection.js';
import { azureError } from './errors.js';
import { proxyRemedy } from './proxy.js';

const DEADLINE_MS = 60_000;
/** A server may close a kept connection without notice. A request that fails so soon for that reason is sent once more. */
const RESEND_WITHIN_MS = 1_000;

/** No request of the store is repeated by the SDK: the purger paces and retries. */
export const ONE_TRY: StoragePipelineOptions = { retryOptions: { maxTries: 1 } };

interface RawResponse {
  readonly headers: { get(name: string): string | undefined };
}

/** Throws INVALID for a key that a URL cannot carry: `a/../b` would address the blob `b`, and `a\b` the blob `a/b`. */
export function blobOf(container: ContainerClient, key: string): BlockBlobClient {
  checkKey(key);
  if (/(^|\/)\.\.?(\/|$)|\\/.test(key))
    throw new ObjectStoreError(
      'INVALID',
      undefined,
      `the name ${JSON.stringify(key)} has a backslash, or a segment . or ..`,
    );
  return container.getBlockBlobClient(key);
}

export function describe({ container, endpoint }: AzureConfig): string {
  return `azure://${container} at ${endpoint}`;
}

export class AzureAccount {
  readonly config: AzureConfig;
  readonly connection: AzureConnection;
  readonly clock: Clock;
  readonly time: StoreTime;
  readonly turns: LoopTurns;

  constructor(
    config: AzureConfig,
    connection: AzureConnection,
    clock: Clock,
    areWritesWaiting?: () => boolean,
  ) {
    this.config = config;
    this.connection = connection;
    this.clock = clock;
    this.time = new StoreTime(clock);
    this.turns = new LoopTurns(clock, areWritesWaiting);
  }

  get service(): BlobServiceClient {
    return this.connection.service;
  }

  get container(): ContainerClient {
    return this.connection.container;
  }

  /** For messages. */
  what(doing: string): string {
    return `${doing} at ${this.config.endpoint}/${this.config.container}`;
  }

  /** Runs one request of the SDK. Rejects with the reason of the caller's signal, or with an ObjectStoreError. */
  async request<T extends { readonly _response: RawResponse }>(
    doing: string,
    { signal }: CallOptions,
    send: (options: { readonly abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted();
    const stop = new AbortController();
    const forget = onAbort(signal, () => stop.abort(signal.reason));
    const timer = this.clock.setTimer(DEADLINE_MS, () =>
      stop.abort(this.connection.failed(this.#timeout(doing))),
    );
    const sentMs = this.clock.monotonicMs();
    try {
      const sendOnce = (): Promise<T> => abortable(send({ abortSignal: stop.signal }), stop.signal);
      const result = await sendOnce().catch((error: unknown) => {
        stop.signal.throwIfAborted();
        const isClosed = ['ECONNRESET', 'EPIPE'].includes((error as NodeJS.ErrnoException).code ?? '');
        if (!isClosed || this.clock.monotonicMs() - sentMs >= RESEND_WITHIN_MS) throw error;
        return sendOnce();
      });
      const { _response: response } = result;
      this.time.answered(response.headers.get('date'), sentMs);
      return result;
    } catch (error) {
      stop.signal.throwIfAborted();
      const { response } = error as { readonly response?: RawResponse };
      if (response !== undefined) this.time.answered(response.headers.get('date'), sentMs);
      throw this.connection.failed(azureError(error, this.what(doing), proxyRemedy(this.config.endpoint)));
    } finally {
      timer.cancel();
      forget();
    }
  }

  #timeout(doing: string): ObjectStoreError {
    const { endpoint } = this.config;
    const problem = nameLookups.delayOf(new URL(endpoint).hostname) ?? `no answer within ${DEADLINE_MS} ms`;
    return new ObjectStoreError('TRANSIENT', 'Timeout', `${this.what(doing)}: ${problem}`, {
      remedy: proxyRemedy(endpoint),
    });
  }
}
