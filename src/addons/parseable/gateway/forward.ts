/**
 * Forwards one request, and tries another node when one cannot be reached.
 *
 * - A node is chosen only when the body has begun. undici sends the head together with the first chunk, and Parseable closes
 *   a connection on which no head arrives for 5 s.
 * - Until a connection is established, the request can go to another node.
 *   Afterwards it never does, because the first node may have acted on it.
 * - Each request is settled once, as early as possible. ANSWERED: the head of the answer has arrived, or nothing was
 *   sent. BROKEN: a node may have received a part of the request and has not answered.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { Attempt, type AttemptOptions, type AttemptSettings, type Forwarded } from './attempt.js';
import { bodyBytesOf } from './headers.js';
import { lateBodyRefusal, ONLY_RELEASED, type Refusal, UNREACHABLE } from './refusal.js';
import { RequestBody } from './request-body.js';
import type { Upstream, UpstreamPool } from './upstreams.js';

export interface ForwarderSettings extends AttemptSettings {
  readonly onUnreachable: (node: string) => void;
}

export interface ForwardOptions extends AttemptOptions {
  readonly pool: UpstreamPool;
  /** The client sends its body only after `100 Continue`. */
  readonly expectsContinue: boolean;
  /** Sent instead of the client's body, without an encoding. */
  readonly body?: Buffer | undefined;
  /** The client's body, if the gateway has read its beginning. */
  readonly begun?: RequestBody | undefined;
}

/** `whole`: the body, if it has ended before the reader had enough. */
interface ReadAhead {
  readonly begun: RequestBody;
  readonly whole: Buffer | undefined;
}

const FIRST_LOOKUP_MS_MAX = 15_000;

export class Forwarder {
  readonly #settings: ForwarderSettings;

  constructor(settings: ForwarderSettings) {
    this.#settings = settings;
  }

  async forward(req: IncomingMessage, res: ServerResponse, options: ForwardOptions): Promise<Forwarded> {
    const settings = this.#settings;
    const { pool } = options;
    const startMs = settings.clock.monotonicMs();
    const body = bodyOf(req, options);
    if (options.expectsContinue) res.writeContinue();
    // Node first parses what has arrived together with the head. Most requests then need no timer.
    await Promise.resolve();
    const isFromClient = body !== undefined && options.body === undefined && options.begun === undefined;
    const mustWait = isFromClient && req.readableLength === 0 && !res.destroyed;
    const late = mustWait ? await this.#waitForBody(res, options, (end) => body.start(end)) : undefined;
    // The time limit for a connection is too short for a slow first lookup. The node keeps half of the time that is left.
    if (late === undefined && pool.isCold) {
      const leftMs = startMs + (options.totalTimeoutMs ?? Infinity) - settings.clock.monotonicMs();
      await pool.lookUp(Math.min(FIRST_LOOKUP_MS_MAX, leftMs / 2));
    }
    const tried: Upstream[] = [];
    while (late === undefined) {
      const upstream = pool.next(settings.clock.monotonicMs(), tried);
      // The client may have left while the gateway asked the catalog or a node.
      if (upstream === undefined || res.destroyed) break;
      const result = await new Attempt(req, res, body, upstream, startMs, options, settings).result;
      if (result !== 'unreachable') return result;
      settings.onUnreachable(upstream.url);
      tried.push(upstream);
    }
    body?.discard();
    options.onSettled?.('answered');
    if (res.destroyed) return { kind: 'aborted' };
    const hasReleased = pool.upstreams.some(({ isReleased }) => isReleased);
    return { kind: 'failed', refusal: late ?? (hasReleased ? ONLY_RELEASED : UNREACHABLE) };
  }

  /** Reads the beginning of a body for a later {@link forward}. Also resolves when the client is gone. */
  async readAhead(
    req: IncomingMessage,
    res: ServerResponse,
    options: Pick<ForwardOptions, 'expectsContinue' | 'totalTimeoutMs'>,
    wantsMore: (chunk: Buffer, bytes: number) => boolean,
  ): Promise<ReadAhead | Refusal> {
    const begun = new RequestBody(req);
    let whole: Buffer | undefined;
    const read = (end: () => void): void =>
      begun.readAhead(wantsMore, (body) => {
        whole = body;
        end();
      });
    // Node skips the rest of a body by itself only if nobody has begun to read it.
    res.on('close', () => begun.discard());
    if (options.expectsContinue) res.writeContinue();
    return (await this.#waitForBody(res, options, read)) ?? { begun, whole };
  }

  /** Undefined: `read` has called its argument, or the client is gone. */
  #waitForBody(
    res: ServerResponse,
    { totalTimeoutMs = Infinity }: Pick<ForwardOptions, 'totalTimeoutMs'>,
    read: (end: () => void) => void,
  ): Promise<Refusal | undefined> {
    const { clock, idleTimeoutMs } = this.#settings;
    const waitMs = Math.min(idleTimeoutMs, totalTimeoutMs);
    return new Promise((resolve) => {
      const timer = clock.setTimer(waitMs, () => resolve(lateBodyRefusal(`no byte for ${waitMs} ms`, 503)));
      const end = (): void => {
        timer.cancel();
        resolve(undefined);
      };
      res.on('close', end);
      read(end);
    });
  }
}

/** Changes the headers so that they describe a replacement. */
function bodyOf(req: IncomingMessage, { body: replacement, begun }: ForwardOptions): RequestBody | undefined {
  const { headers } = req;
  if (replacement !== undefined) {
    delete headers['transfer-encoding'];
    delete headers['content-encoding'];
    headers['content-length'] = String(replacement.length);
  }
  if ((bodyBytesOf(headers) ?? 0) === 0) return undefined;
  if (replacement !== undefined) return new RequestBody(Readable.from([replacement]));
  return begun ?? new RequestBody(req);
}
