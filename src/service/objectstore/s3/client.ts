/**
 * The calls for single objects, unfinished uploads and the versioning state. Except for the read of an object, the AWS SDK's
 * client builds these requests and reads their responses. `transport.ts` signs and sends them, so that they have the same clock,
 * sockets, deadline, limits and error messages as all other requests, and no retries of their own (P6).
 *
 * Every failure is an ObjectStoreError with the server's error code.
 */
import { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetBucketLifecycleConfigurationCommand,
  GetBucketVersioningCommand,
  PutObjectCommand,
  S3Client,
  type GetBucketVersioningOutput,
  type LifecycleRule,
} from '@aws-sdk/client-s3';
import type { NodeHttpHandler } from '@smithy/node-http-handler';
import { HttpResponse, type HttpRequest } from '@smithy/protocol-http';
import { OBJECT_BYTES_MAX } from '../limits.js';
import {
  isStoreError,
  ObjectStoreError,
  type ExpiryRule,
  type ListedObject,
  type ReadOptions,
  type UploadInfo,
} from '../object-store.js';
import { addressOf } from './account.js';
import type { Encryption, S3Config } from './config.js';
import { isGone } from './errors.js';
import type { S3Transport } from './transport.js';
import { commandToShow } from './vendor-commands.js';
import { addChecksums, customerKeyHeaders, customerKeyInput, encryptionInput } from './write-headers.js';

/** Markers are smaller. */
const SMALL_BYTES = 1_024;
const WRONG_MD5 = Buffer.alloc(16, 1).toString('base64');

type SendOptions = NonNullable<Parameters<NodeHttpHandler['handle']>[1]>;

/** The SDK passes the options of `send` to the request handler. */
interface Exchange extends SendOptions {
  readonly doing: string;
  readonly call: ReadOptions;
}

interface StoredObject {
  readonly body: Uint8Array;
  readonly cacheControl: string | undefined;
  /** It was read with the key of SSE-C. Servers refuse that key for an object that was written without one. */
  readonly hasCustomerKey: boolean;
}

export class S3Calls {
  /** How objects are written. The probe may find that the bucket demands an encryption that the settings do not name. */
  sse: Encryption | undefined;
  readonly #config: S3Config;
  readonly #transport: S3Transport;
  readonly #bucket: string;
  readonly #client: S3Client;

  constructor(config: S3Config, transport: S3Transport) {
    this.sse = config.sse;
    this.#config = config;
    this.#transport = transport;
    this.#bucket = config.bucket;
    this.#client = new S3Client({
      ...addressOf(config),
      disableS3ExpressSessionAuth: true,
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      // The transport signs, by the store's time (P11) and with the credentials of that moment.
      credentials: { accessKeyId: 'unused', secretAccessKey: 'unused' },
      signer: { sign: (request) => Promise.resolve(request) },
      requestHandler: {
        metadata: { handlerProtocol: 'http/1.1' },
        handle: (request: HttpRequest, exchange: Exchange) => this.#handle(request, exchange),
      },
    });
    // The SDK's own step would retry, and it changes the errors that pass through it: an abort must end with the signal's own
    // reason. The name has to stay, because the signing step is placed relative to it.
    this.#client.middlewareStack.add((next) => next, {
      name: 'retryMiddleware',
      step: 'finalizeRequest',
      priority: 'high',
      override: true,
    });
    addChecksums(this.#client);
  }

  /** `createOnly`: throws PRECONDITION_FAILED if the object exists and the server honours the condition. */
  async put(
    key: string,
    body: Uint8Array,
    options: {
      readonly createOnly: boolean;
      readonly ifMatch?: string;
      readonly sse?: Encryption | undefined;
    },
    exchange: Exchange,
  ): Promise<void> {
    const condition = options.createOnly ? { IfNoneMatch: '*' } : { IfMatch: options.ifMatch };
    const input = {
      Bucket: this.#bucket,
      Key: key,
      Body: body,
      ...condition,
      ...encryptionInput(this.#config, options.sse ?? this.sse),
    };
    await this.#client.send(new PutObjectCommand(input), exchange);
  }

  /**
   * Writes the file of another program in the form that it has now, so that the program can still read it. Sexton's own encryption
   * does not apply, because the program may have no access to that key. Throws PRECONDITION_FAILED if the object has changed.
   */
  async replace({ key, etag }: ListedObject, body: Uint8Array, exchange: Exchange): Promise<void> {
    const stored = await this.#read(key, exchange);
    if (stored === undefined) {
      const message = `${exchange.doing} at ${this.#transport.where}: it no longer exists`;
      throw new ObjectStoreError('PRECONDITION_FAILED', 'PreconditionFailed', message);
    }
    const input = {
      Bucket: this.#bucket,
      Key: key,
      Body: body,
      IfMatch: etag,
      // Without it, a cache in front of the bucket could keep this content after the program's next write.
      CacheControl: stored.cacheControl,
      ...(stored.hasCustomerKey && customerKeyInput(this.#config)),
    };
    await this.#client.send(new PutObjectCommand(input), exchange);
  }

  /** Throws what a write would throw, but stores nothing: the server checks the permission first, and then the wrong checksum. */
  async tryPut(key: string, sse: Encryption | undefined, exchange: Exchange): Promise<void> {
    const input = { Bucket: this.#bucket, Key: key, Body: Buffer.from('x'), ContentMD5: WRONG_MD5 };
    try {
      await this.#client.send(
        new PutObjectCommand({ ...input, ...encryptionInput(this.#config, sse ?? this.sse) }),
        exchange,
      );
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || !error.code?.endsWith('Digest')) throw error;
    }
  }

  /** Undefined: no such object. Throws INVALID if it is larger than the limit of the call. */
  async get(key: string, exchange: Exchange): Promise<Uint8Array | undefined> {
    return (await this.#read(key, exchange))?.body;
  }

  async #read(key: string, exchange: Exchange): Promise<StoredObject | undefined> {
    try {
      return await this.#get(key, this.#config.customerKey !== undefined, exchange);
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || this.#config.customerKey === undefined) throw error;
      if (error.kind === 'ACCESS_DENIED') {
        // MinIO answers a wrong key like a missing permission.
        const remedy =
          "allow s3:GetObject to Sexton's identity, and check that P_S3_SSEC_ENCRYPTION_KEY is Parseable's key";
        const { kind, code, problem, permission } = error;
        throw new ObjectStoreError(kind, code, problem, { cause: error, remedy, permission });
      }
      if (error.kind !== 'INVALID' || error.code === 'EntityTooLarge') throw error;
      // The server refuses a key for an object that was written without one. If the object needs a key, ours is the problem.
      return this.#get(key, false, exchange).catch((second: unknown) => {
        const needsKey = isStoreError(second, 'INVALID') && second.code !== 'EntityTooLarge';
        throw needsKey ? error : second;
      });
    }
  }

  /** Without the SDK's client, which costs several times as much: a purge and a scan read many small objects. */
  async #get(
    key: string,
    hasCustomerKey: boolean,
    { doing, call: { signal, maxBytes = OBJECT_BYTES_MAX } }: Exchange,
  ): Promise<StoredObject | undefined> {
    const headers = hasCustomerKey ? customerKeyHeaders(this.#config) : {};
    const response = await this.#transport.tryCall({ method: 'GET', key, headers }, doing, {
      signal,
      maxBytes,
    });
    // An object may contain any text, even `<Error>`. Therefore only the status counts.
    if (response.status >= 300) {
      if (this.#transport.failureOf(response)?.code === 'NoSuchKey') return undefined;
      this.#transport.throwIfFailed(response, doing);
    }
    const body = new Uint8Array(response.body.buffer, response.body.byteOffset, response.body.length);
    return { body, cacheControl: response.headers['cache-control'], hasCustomerKey };
  }

  /** Succeeds if the object or version is already gone. */
  async delete(key: string, versionId: string | undefined, exchange: Exchange): Promise<void> {
    const version = versionId === undefined ? {} : { VersionId: versionId };
    const input = { Bucket: this.#bucket, Key: key, ...version };
    await unlessGone(this.#client.send(new DeleteObjectCommand(input), exchange));
  }

  /** Returns the id of the upload. */
  async beginUpload(key: string, exchange: Exchange): Promise<string> {
    const command = new CreateMultipartUploadCommand({
      Bucket: this.#bucket,
      Key: key,
      ...encryptionInput(this.#config, this.sse),
    });
    const { UploadId } = await this.#client.send(command, exchange);
    if (UploadId !== undefined) return UploadId;
    const message = `${exchange.doing} at ${this.#transport.where}: the response has no upload id`;
    throw new ObjectStoreError('INVALID', 'MalformedAnswer', message);
  }

  /** Succeeds if the upload is already gone. */
  async abortUpload(
    { key, uploadId }: Pick<UploadInfo, 'key' | 'uploadId'>,
    exchange: Exchange,
  ): Promise<void> {
    const input = { Bucket: this.#bucket, Key: key, UploadId: uploadId };
    await unlessGone(this.#client.send(new AbortMultipartUploadCommand(input), exchange));
  }

  /** `Status` is undefined if versioning was never enabled. */
  versioning(exchange: Exchange): Promise<Pick<GetBucketVersioningOutput, 'Status' | 'MFADelete'>> {
    const command = new GetBucketVersioningCommand({ Bucket: this.#bucket });
    return this.#client.send(command, exchange);
  }

  async expiryRules(exchange: Exchange): Promise<readonly ExpiryRule[]> {
    const command = new GetBucketLifecycleConfigurationCommand({ Bucket: this.#bucket });
    try {
      const { Rules = [] } = await this.#client.send(command, exchange);
      // Google's rules have an action and a condition, which the SDK drops.
      if (Rules.some(({ Status }) => Status !== 'Enabled' && Status !== 'Disabled'))
        throw new ObjectStoreError(
          'UNSUPPORTED',
          undefined,
          'the bucket has a rule in a form that Sexton cannot read',
          {
            command: commandToShow(this.#config, 'lifecycle'),
          },
        );
      return Rules.filter(expiresSmallObjects).map((rule) => ({
        id: rule.ID ?? '',
        // oxlint-disable-next-line typescript/no-deprecated -- older rules have the prefix outside the filter
        prefix: rule.Filter?.Prefix ?? rule.Filter?.And?.Prefix ?? rule.Prefix ?? '',
      }));
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      // Garage answers 404 without a code. A missing bucket has one.
      const isBare404 = error.kind === 'NO_SUCH_BUCKET' && error.code === undefined;
      if (isBare404 || error.code === 'NoSuchLifecycleConfiguration') return [];
      throw error;
    }
  }

  async #handle(request: HttpRequest, { doing, call }: Exchange): Promise<{ response: HttpResponse }> {
    const response = await this.#transport.exchange(request, doing, call);
    const { status, headers, body } = response;
    this.#transport.throwIfFailed(response, doing);
    return { response: new HttpResponse({ statusCode: status, headers, body: Readable.from([body]) }) };
  }
}

/** Whether the rule removes current objects that are small and have no tag, as markers are. */
function expiresSmallObjects({ Status, Expiration, Filter }: LifecycleRule): boolean {
  if (Status !== 'Enabled' || (Expiration?.Days ?? Expiration?.Date) === undefined) return false;
  const largerThan = Filter?.ObjectSizeGreaterThan ?? Filter?.And?.ObjectSizeGreaterThan ?? 0;
  const tags = Filter?.Tag === undefined ? (Filter?.And?.Tags ?? []) : [Filter.Tag];
  return tags.length === 0 && largerThan < SMALL_BYTES;
}

async function unlessGone(request: Promise<unknown>): Promise<void> {
  try {
    await request;
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || !isGone(error.code)) throw error;
  }
}
