/**
 * Sends one signed request and reads one bounded response. All traffic to the server uses this file: signing, the deadline,
 * abort, the limits on sockets and responses, and the conversion of failures into errors.
 *
 * The AWS SDK builds most requests for single objects (`client.ts`). Listings and purge deletes are built and read by
 * `listing.ts` and `delete.ts`, for three reasons:
 *
 * - They run in the process that must answer heartbeats. The processor time for 1,000 keys is 11 ms here and 34 ms with the SDK
 *   for a listing page, and 6 ms and 18 ms for a delete (`test/bench/s3-client-cost.ts`).
 * - The SDK reads an empty 200 as a listing without objects, which would prove a purge complete (P4).
 * - A prepared delete must send exactly the bytes that were signed. Its date must never be later than the server's (P11,
 *   `store-time.ts`), and the SDK signs by this machine's clock as long as that is less than five minutes off.
 *
 * There are no retries here, because the purger is responsible for pacing (P6), with two exceptions. A request that was refused only
 * for its date or its credentials is sent once more if there are new ones. Such a request was not applied. A request on a kept
 * connection that the server had closed is sent again at once, over another one (`kept-connections.ts`).
 */
import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { Readable } from 'node:stream';
import { Sha256 } from '@smithy/core/checksum';
import { NodeHttpHandler } from '@smithy/node-http-handler';
import { HttpRequest } from '@smithy/protocol-http';
import { SignatureV4 } from '@smithy/signature-v4';
import type { Clock } from '../../../shared/clock.js';
import { ObjectStoreError, type CallOptions, type ReadOptions } from '../object-store.js';
import { readBody } from '../read-body.js';
import { LoopTurns } from '../pacing/loop-turns.js';
import { openS3Account, type Failure, type S3Account } from './account.js';
import type { S3Config } from './config.js';
import {
  classifyS3Error,
  findErrorElement,
  isWrongDate,
  networkError,
  readErrorElement,
  s3Error,
  type S3Failure,
} from './errors.js';
import { proxyHint, type IgnoredVariables } from './ignored-variables.js';
import { permissionFor } from './permissions.js';
import { textOf } from './xml.js';
import { StoreTime } from '../store-time.js';
import { onAbort } from '../../../shared/abort.js';

const CONNECT_TIMEOUT_MS = 10_000;
/**
 * After the server has closed a kept connection, the request is sent again only within this time. The purger has confirmed just before
 * that its node leads (P2), and a process that was paused meanwhile must not rely on it.
 */
const RESEND_WITHIN_MS = 1_000;
/** From the first byte sent to the last byte read. A busy server may need long for 1,000 deletes. */
const DEADLINE_MS = 60_000;
/** A page of 1,000 versions with keys of 1,024 bytes, each byte escaped, is 5 MiB. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024;
/** Most requests have no body. */
const EMPTY_SHA256 = createHash('sha256').digest('hex');

export interface S3Request {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** Absent: the bucket itself. */
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

/** As the smithy packages take it: what they export has no name for it. */
type SignedRequest = Parameters<NodeHttpHandler['handle']>[0];

export interface S3Response {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** What the request needs, for the message of a refusal. */
  readonly permission: string;
}

export interface ListingDialect {
  /** Google Cloud Storage lists versions in its own format unless a header asks for that of S3. */
  needsInteropHeader: boolean;
  /** What a plus sign in an encoded key stands for. Undefined: none was seen since the last probe. */
  plusMeans: ' ' | '+' | undefined;
}

export interface S3TransportDeps {
  readonly clock: Clock;
  /** Tests use a shorter one. */
  readonly deadlineMs?: number;
  /** Sent as `user-agent`, so that the server's log shows which node deleted. Default `sexton`. */
  readonly userAgent?: string;
  /** Whether callers wait for writes on this node. The work on large requests then gives way to them. Default: never. */
  readonly areWritesWaiting?: () => boolean;
}

export class S3Transport {
  /** For messages: the endpoint and the bucket, never a credential. */
  readonly where: string;
  /** The server's own time, used for signing. */
  readonly time: StoreTime;
  /** For all steps that take milliseconds of processor time. */
  readonly turns: LoopTurns;
  /** How this server deviates in listings. `listing.ts` learns it from the responses. */
  readonly listings: ListingDialect = { needsInteropHeader: false, plusMeans: undefined };
  readonly #clock: Clock;
  readonly #deadlineMs: number;
  readonly #userAgent: string;
  readonly #handler: NodeHttpHandler;
  readonly #signer: SignatureV4;
  readonly #account: S3Account;
  readonly #bucketUrl: URL;
  /** The host to which connections are opened. */
  readonly #firstHost: string;
  readonly #ignored: IgnoredVariables | undefined;

  constructor(config: S3Config, deps: S3TransportDeps) {
    this.#account = openS3Account(config, deps.clock);
    this.#bucketUrl = new URL(this.#account.bucketUrl);
    this.#firstHost = new URL(config.proxy ?? this.#bucketUrl).hostname;
    this.#ignored = config.ignored;
    this.#clock = deps.clock;
    this.time = new StoreTime(deps.clock);
    this.turns = new LoopTurns(deps.clock, deps.areWritesWaiting);
    this.#deadlineMs = deps.deadlineMs ?? DEADLINE_MS;
    this.#userAgent = deps.userAgent ?? 'sexton';
    this.where = `${config.endpoint ?? `AWS ${config.region}`}, bucket ${config.bucket}`;
    this.#handler = new NodeHttpHandler({
      connectionTimeout: CONNECT_TIMEOUT_MS,
      httpAgent: this.#account.connections.http,
      httpsAgent: this.#account.connections.https,
    });
    this.#signer = new SignatureV4({
      service: 's3',
      region: config.region,
      credentials: () =>
        this.#account.credentials.current().catch((error: unknown) => {
          if (error instanceof ObjectStoreError) this.failed(error);
          throw error;
        }),
      sha256: Sha256,
      uriEscapePath: false,
      applyChecksum: false,
    });
  }

  /** Signs with a header, by the store's time, and sends. Throws unless the response is a 2xx without an `<Error>` body. */
  async call(request: S3Request, doing: string, call: CallOptions): Promise<S3Response> {
    const response = await this.tryCall(request, doing, call);
    this.throwIfFailed(response, doing);
    return response;
  }

  /** Like {@link call}, but returns any response of the server. */
  async tryCall(request: S3Request, doing: string, call: ReadOptions): Promise<S3Response> {
    return this.exchange(this.#build(request), doing, call);
  }

  /** Signs the complete request with a header, by the store's time, and sends it. Returns any response of the server. */
  async exchange(request: HttpRequest, doing: string, call: ReadOptions): Promise<S3Response> {
    const body = (request.body ?? '') as Uint8Array | string;
    const unsigned = HttpRequest.clone(request);
    unsigned.headers['user-agent'] = this.#userAgent;
    unsigned.headers['x-amz-content-sha256'] = sha256(body);
    let signedWith = 0;
    const sendSigned = async (): Promise<S3Response> => {
      const signed = await this.#signer.sign(unsigned, { signingDate: new Date(this.time.nowMs()) });
      signedWith = this.credentialsGeneration;
      return this.send(new HttpRequest(signed), doing, call);
    };
    const response = await sendSigned();
    const failure = response.status < 400 ? undefined : this.failureOf(response);
    if (failure === undefined) return response;
    // The very first request is signed by our own clock. After a suspension of the machine, later requests have a wrong time too.
    if (isWrongDate(failure.code)) return this.time.isReported ? sendSigned() : response;
    return (await this.hasNewCredentials(failure, signedWith)) ? sendSigned() : response;
  }

  /** Read it after signing, for {@link hasNewCredentials}. */
  get credentialsGeneration(): number {
    return this.#account.credentials.generation;
  }

  /** Whether a request was refused for its credentials and there are new ones now. It may then succeed if it is signed again. */
  async hasNewCredentials({ status, code, message }: S3Failure, signedWith: number): Promise<boolean> {
    return this.#account.credentials.areReplaced(signedWith, classifyS3Error(status, code, message));
  }

  /** Renews the credentials and the connections. Callers report the failures that they find inside a successful response. */
  failed(failure: Failure): void {
    this.#account.failed(failure);
  }

  /**
   * Signs in the query string: the server refuses the request `expiresInS` after `signedAtMs` (P11). The signature does not
   * cover the body, but it covers the body's checksum header and length.
   */
  async presign(request: S3Request, signedAtMs: number, expiresInS: number): Promise<HttpRequest> {
    const unsigned = this.#build({
      ...request,
      headers: { ...request.headers, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' },
    });
    const signed = await this.#signer.presign(unsigned, {
      signingDate: new Date(signedAtMs),
      expiresIn: expiresInS,
      unhoistableHeaders: new Set(Object.keys(request.headers ?? {})),
    });
    return new HttpRequest(signed);
  }

  /** Like {@link presign}, with a header. The server then accepts the request for as long as it tolerates a wrong clock. */
  async sign(request: S3Request, signedAtMs: number): Promise<HttpRequest> {
    const unsigned = this.#build({
      ...request,
      headers: { ...request.headers, 'x-amz-content-sha256': sha256(request.body ?? '') },
    });
    return new HttpRequest(await this.#signer.sign(unsigned, { signingDate: new Date(signedAtMs) }));
  }

  /** Sends the request unchanged. Throws TRANSIENT on network errors and at the deadline, and the signal's reason on abort. */
  async send(request: SignedRequest, doing: string, call: ReadOptions): Promise<S3Response> {
    try {
      const response = await this.#send(request, doing, call);
      const failure = response.status < 300 ? undefined : this.failureOf(response);
      if (failure !== undefined) {
        const { status, code, message } = failure;
        this.failed({ kind: classifyS3Error(status, code, message), code });
      }
      return response;
    } catch (error) {
      if (error instanceof ObjectStoreError) this.failed(error);
      throw error;
    }
  }

  async #send(request: SignedRequest, doing: string, call: ReadOptions): Promise<S3Response> {
    call.signal.throwIfAborted();
    // One controller for each request instead of AbortSignal.any, because the caller's signal lives for a whole term.
    const controller = new AbortController();
    const end = (): void => controller.abort();
    // Many requests share one signal on purpose. Each removes its listener when it ends.
    setMaxListeners(0, call.signal);
    const forget = onAbort(call.signal, end);
    const deadline = this.#clock.setTimer(this.#deadlineMs, end);
    const sentMs = this.#clock.monotonicMs();
    try {
      const { response } = await this.#handle(request, controller.signal);
      const { headers } = response; // Node gives their names in lower case.
      this.time.answered(headers['date'], sentMs);
      // The caller's limit is for the object, not for the text of an error.
      const objectBytesMax = response.statusCode < 300 ? call.maxBytes : undefined;
      const body = await readAnswer(
        response.body as Readable,
        objectBytesMax ?? ANSWER_BYTES_MAX,
        Number(headers['content-length']),
        controller.signal,
      );
      if (body === undefined) throw tooLong(`${doing} at ${this.where}`, objectBytesMax);
      return {
        status: response.statusCode,
        headers,
        body,
        permission: permissionFor(request.method, request.query),
      };
    } catch (error) {
      call.signal.throwIfAborted();
      if (error instanceof ObjectStoreError) throw error;
      if (controller.signal.aborted) {
        throw new ObjectStoreError(
          'TRANSIENT',
          'DeadlineExceeded',
          `${doing} at ${this.where}: no response within ${this.#deadlineMs} ms`,
          { cause: error, remedy: proxyHint(this.#ignored) },
        );
      }
      throw networkError(error, doing, this.where, this.#firstHost, this.#ignored);
    } finally {
      deadline.cancel();
      forget();
    }
  }

  async #handle(request: SignedRequest, abortSignal: AbortSignal): ReturnType<NodeHttpHandler['handle']> {
    const resendUntilMs = this.#clock.monotonicMs() + RESEND_WITHIN_MS;
    for (;;) {
      try {
        return await this.#handler.handle(request, { abortSignal });
      } catch (error) {
        const isClosed = this.#account.connections.wasClosed(error) && !abortSignal.aborted;
        if (!isClosed || this.#clock.monotonicMs() > resendUntilMs) throw error;
      }
    }
  }

  /** The failure of a response: an error status, or an `<Error>` inside a 200, which is how SlowDown can arrive. */
  failureOf(response: S3Response): S3Failure | undefined {
    const { status, headers, permission } = response;
    const element =
      status >= 300 || beginsWithError(response) ? findErrorElement(textOf(response)) : undefined;
    if (status < 300 && element === undefined) return undefined;
    const said = element === undefined ? { code: '', message: '', requestId: '' } : readErrorElement(element);
    const requestId = said.requestId || headers['x-amz-request-id'] || '';
    return { status, ...said, permission, requestId, region: headers['x-amz-bucket-region'] ?? said.region };
  }

  throwIfFailed(response: S3Response, doing: string): void {
    const failure = this.failureOf(response);
    if (failure !== undefined) throw s3Error(failure, doing, this.where);
  }

  close(): void {
    this.#handler.destroy();
  }

  #build(request: S3Request): HttpRequest {
    const base = this.#bucketUrl;
    const path = base.pathname === '/' ? '' : base.pathname;
    return new HttpRequest({
      method: request.method,
      protocol: base.protocol,
      hostname: base.hostname.replace(/^\[|\]$/g, ''),
      ...(base.port === '' ? {} : { port: Number(base.port) }),
      path: request.key === undefined ? path || '/' : `${path}/${encodeKey(request.key)}`,
      query: { ...request.query },
      headers: {
        host: base.host,
        'user-agent': this.#userAgent,
        ...(request.body === undefined ? {} : { 'content-length': String(request.body.length) }),
        ...request.headers,
      },
      ...(request.body === undefined ? {} : { body: request.body }),
    });
  }
}

function sha256(body: Uint8Array | string): string {
  return body.length === 0 ? EMPTY_SHA256 : createHash('sha256').update(body).digest('hex');
}

/** RFC 3986, with slashes kept. This is SigV4's canonical path, and nothing more is escaped. */
export function encodeKey(key: string): string {
  return encodeURIComponent(key)
    .replace(/%2F/g, '/')
    .replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Whether the root element is `<Error>`. An `<Error>` below a `<DeleteResult>` concerns a single key. */
function beginsWithError(response: S3Response): boolean {
  const head = Buffer.from(
    response.body.buffer,
    response.body.byteOffset,
    Math.min(response.body.byteLength, 256),
  ).toString('latin1');
  return /^\s*(?:<\?xml[^>]*>\s*)?<Error[\s>]/.test(head);
}

function tooLong(doing: string, objectBytesMax: number | undefined): ObjectStoreError {
  return objectBytesMax === undefined
    ? new ObjectStoreError(
        'INVALID',
        undefined,
        `the server's response is longer than ${ANSWER_BYTES_MAX} bytes`,
      )
    : new ObjectStoreError('INVALID', 'EntityTooLarge', `${doing}: it has more than ${objectBytesMax} bytes`);
}

/** Undefined: it is longer than `maxBytes`. */
async function readAnswer(
  stream: Readable,
  maxBytes: number,
  declaredBytes: number,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  // Aborting only the request would end the stream without an error, with half a response.
  const forget = onAbort(signal, () => stream.destroy(new Error('aborted')));
  try {
    return await readBody(stream, maxBytes, declaredBytes);
  } finally {
    forget();
  }
}
