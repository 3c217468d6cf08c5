/**
 * Objects of any size, as streams. Unlike the requests of a purge, these have no condition, no fence and no shared limits. Therefore
 * the AWS SDK sends them by itself, with its own retries.
 *
 * Every failure is an ObjectStoreError with the server's error code.
 */
import type { Readable } from 'node:stream';
import { DeleteObjectCommand, GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { GetObjectCommandOutput, S3ServiceException } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { onAbort } from '../../../shared/abort.js';
import { type Clock, systemClock } from '../../../shared/clock.js';
import { uploadContent, type LargeObjects, type OnOpen } from '../large-objects.js';
import { ObjectStoreError } from '../object-store.js';
import { addressOf, openS3Account, type S3Account } from './account.js';
import type { Encryption, S3Config } from './config.js';
import { networkError, s3Error } from './errors.js';
import { commandToList } from './vendor-commands.js';
import { addChecksums, customerKeyInput, encryptionInput } from './write-headers.js';

/** The smallest that S3 allows, because hashing a part blocks the event loop. With 10,000 parts, an object may have 48 GiB. */
const PART_BYTES = 5 * 1024 * 1024;
/** Parts in memory. */
const PARTS_AT_ONCE = 2;
const CONNECT_MS_MAX = 10_000;
const SILENCE_MS_MAX = 60_000;

type SdkError = Partial<S3ServiceException> & { readonly Region?: string; readonly Details?: string };

export class S3LargeObjects implements LargeObjects {
  readonly #config: S3Config;
  readonly #account: S3Account;
  readonly #bucket: string;
  readonly #client: S3Client;
  readonly #where: string;
  /** The host to which connections are opened. */
  readonly #firstHost: string;
  readonly #encryption: () => Encryption | undefined;

  constructor(
    config: S3Config,
    clock: Clock = systemClock,
    encryption: () => Encryption | undefined = () => config.sse,
  ) {
    this.#encryption = encryption;
    const { bucket, endpoint } = config;
    this.#account = openS3Account(config, clock);
    const { credentials, connections, bucketUrl } = this.#account;
    this.#firstHost = new URL(config.proxy ?? bucketUrl).hostname;
    const { http: httpAgent, https: httpsAgent } = connections;
    this.#config = config;
    this.#bucket = bucket;
    this.#where = endpoint === undefined ? `AWS ${config.region}, bucket ${bucket}` : `${endpoint}/${bucket}`;
    this.#client = new S3Client({
      ...addressOf(config),
      // Many servers do not know the checksums that the SDK adds otherwise. A backup has its own.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: {
        connectionTimeout: CONNECT_MS_MAX,
        socketTimeout: SILENCE_MS_MAX,
        httpAgent,
        httpsAgent,
      },
      // Without a time that has passed, the SDK would keep the first credentials for ever.
      credentials: async () => ({ ...(await credentials.current()), expiration: new Date(0) }),
    });
    this.#resendWithNewCredentials();
    addChecksums(this.#client);
  }

  put(key: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const encryption = encryptionInput(this.#config, this.#encryption());
    return uploadContent(content, signal, {
      send: async (body) => {
        const upload = new Upload({
          client: this.#client,
          params: { Bucket: this.#bucket, Key: key, Body: body, ...encryption },
          partSize: PART_BYTES,
          queueSize: PARTS_AT_ONCE,
        });
        const forget = signal && onAbort(signal, () => void upload.abort());
        await upload.done().finally(forget);
      },
      toStoreError: (error) => this.#failure(error, `writing ${key}`, 's3:PutObject'),
    });
  }

  async *read(key: string, onOpen?: OnOpen): AsyncGenerator<Buffer, void, undefined> {
    const doing = `reading ${key}`;
    try {
      const { Body, ContentLength, ObjectLockMode } = await this.#get(key);
      if (ContentLength !== undefined) onOpen?.(ContentLength, ObjectLockMode !== undefined);
      // On Node the SDK returns its own kind of Readable.
      yield* Body as Readable;
    } catch (cause) {
      const error = this.#failure(cause, doing, 's3:GetObject');
      if (error.code !== 'NoSuchKey') throw error;
      const command = commandToList(this.#config, key.slice(0, key.lastIndexOf('/') + 1));
      throw new ObjectStoreError(error.kind, error.code, error.problem, { command });
    }
  }

  async delete(key: string): Promise<void> {
    try {
      await this.#client.send(new DeleteObjectCommand({ Bucket: this.#bucket, Key: key }));
    } catch (error) {
      throw this.#failure(error, `deleting ${key}`, 's3:DeleteObject');
    }
  }

  close(): void {
    this.#client.destroy();
  }

  /** A leader also writes with the customer's key if its probe finds that the bucket demands it. A reader may have run no probe. */
  async #get(key: string): Promise<GetObjectCommandOutput> {
    const get = (withKey: boolean): Promise<GetObjectCommandOutput> =>
      this.#client.send(
        new GetObjectCommand({
          Bucket: this.#bucket,
          Key: key,
          ...(withKey && customerKeyInput(this.#config)),
        }),
      );
    if (this.#encryption() === 'customer') return get(true);
    return get(false).catch((error: unknown) => {
      const mayNeedKey = (error as SdkError).$metadata?.httpStatusCode === 400;
      if (mayNeedKey && this.#config.customerKey !== undefined) return get(true);
      throw error;
    });
  }

  /** As for the bucket of the logs, a refused request is sent once more if the source of the credentials has new ones. */
  #resendWithNewCredentials(): void {
    const { credentials } = this.#account;
    this.#client.middlewareStack.add(
      (next) => async (args) => {
        await credentials.current();
        const signedWith = credentials.generation;
        try {
          return await next(args);
        } catch (error) {
          const { kind } = this.#failure(error, 'a request', '');
          if (await credentials.areReplaced(signedWith, kind)) return next(args);
          throw error;
        }
      },
      { step: 'initialize', name: 'sextonRenewal' },
    );
  }

  #failure(error: unknown, doing: string, permission: string): ObjectStoreError {
    const failure = this.#toStoreError(error, doing, permission);
    this.#account.failed(failure);
    return failure;
  }

  #toStoreError(error: unknown, doing: string, permission: string): ObjectStoreError {
    if (error instanceof ObjectStoreError) return error;
    const {
      name: code = '',
      message = '',
      $metadata,
      $response,
      Region,
      Details: details,
    } = error as SdkError;
    const { httpStatusCode: status = 0, requestId = '' } = $metadata ?? {};
    if (status === 0) return networkError(error, doing, this.#where, this.#firstHost, this.#config.ignored);
    const region = $response?.headers['x-amz-bucket-region'] ?? Region;
    return s3Error({ status, code, message, details, requestId, region, permission }, doing, this.#where);
  }
}
