/**
 * A transport for tests of sessions. The same simulated node answers at every endpoint, and the test controls it. Calls
 * and answers are plain data, and the test controls the time.
 */
import { TransportError, type ClientTransport } from '../../../src/client/index.js';
import type {
  KeepAliveCall,
  KeepAliveHandlers,
  MutationCall,
  TrySettings,
  UnaryCalls,
  UnaryMethod,
} from '../../../src/client/transport/transport.js';
import type { KeepAliveRequest } from '../../../src/generated/sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse__Output } from '../../../src/generated/sexton/v1/KeepAliveResponse.js';
import type { Stream as WireStream } from '../../../src/generated/sexton/v1/Stream.js';
import type { WatchStreamsRequest } from '../../../src/generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse__Output } from '../../../src/generated/sexton/v1/WatchStreamsResponse.js';
import { SextonError } from '../../../src/shared/errors.js';
import { Condition } from '../../../src/shared/condition.js';

const EVENT_OF = [
  ['STREAM_STATE_ACTIVE', 'CREATED'],
  ['STREAM_STATE_DELETED', 'DELETED'],
  ['STREAM_STATE_PURGING', 'PURGE_STARTED'],
  ['STREAM_STATE_PURGED', 'PURGED'],
] as const;

export interface SentFrame extends KeepAliveRequest {
  readonly endpoint: string;
  readonly atMs: number;
}

export class FakeLink {
  readonly endpoint: string;
  readonly handlers: KeepAliveHandlers;
  closed = false;
  readonly #s3Bucket: () => string;

  constructor(endpoint: string, handlers: KeepAliveHandlers, s3Bucket: () => string) {
    this.#s3Bucket = s3Bucket;
    this.endpoint = endpoint;
    this.handlers = handlers;
  }

  answer(fields: Partial<KeepAliveResponse__Output>): void {
    if (this.closed) return;
    this.handlers.onAnswer({
      sequence: 0,
      leaseRemaining: { seconds: 30, nanos: 0 },
      drainedRevision: 0,
      awaitedRevision: 0,
      revision: 0,
      inheritedRevision: 0,
      s3Bucket: this.#s3Bucket(),
      ...fields,
    });
  }

  end(error: SextonError | TransportError): void {
    if (this.closed) return;
    this.closed = true;
    this.handlers.onEnd(error);
  }

  break(): void {
    this.end(new TransportError('broken', this.endpoint, 'connection reset'));
  }
}

type WatchMessage = WatchStreamsResponse__Output | Error;

export class FakeIngestTransport implements ClientTransport {
  readonly frames: SentFrame[] = [];
  readonly links: FakeLink[] = [];
  readonly unaries: { readonly method: string; readonly request: Readonly<Record<string, unknown>> }[] = [];
  /** The streams of the cluster, for listings and reads. A create or undelete answers with the last one of its name. */
  streams: readonly Partial<WireStream>[] = [];
  revision = 10;
  openedRevision = 10;
  clusterId = 'c1';
  ttlSeconds = 30;
  uploadDeadlineSeconds = 60;
  s3Bucket = 'logs';
  openDelay: Promise<void> = Promise.resolve();
  /** Called for each frame. The default answers at once and renews the whole lease. */
  onFrame: (link: FakeLink, frame: KeepAliveRequest) => void = (link, { sequence = 0 }) => {
    queueMicrotask(() => link.answer({ sequence: Number(sequence) }));
  };
  /** A listing waits for this promise. */
  listingMayBegin: Promise<void> = Promise.resolve();
  /** While it is set, every new watch is refused with it. */
  watchRefusal: SextonError | undefined;
  /** By the method, for calls about one stream. */
  readonly refusals = new Map<string, SextonError>();
  readonly #now: () => number;
  #messages: WatchMessage[] = [];
  readonly #wakeUp = new Condition();

  constructor(now: () => number) {
    this.#now = now;
  }

  get link(): FakeLink {
    return this.links.at(-1)!;
  }

  requests(method: string): readonly Readonly<Record<string, unknown>>[] {
    return this.unaries.filter((call) => call.method === method).map(({ request }) => request);
  }

  /** Ends the watch with an error. */
  breakWatch(error: Error): void {
    this.#push(error);
  }

  /** Tells the watch that it has missed nothing up to the present revision. */
  progress(): void {
    this.#push({ revision: this.revision, content: 'progress' } as WatchStreamsResponse__Output);
  }

  /** Sends an event and its progress item in the watch. */
  event(stream: Partial<WireStream>, revision = this.revision + 1): void {
    this.revision = revision;
    const others = this.streams.filter(({ incarnation }) => incarnation !== stream.incarnation);
    this.streams = [...others, { ...stream, revision }];
    const type = EVENT_OF.find(([state]) => state === stream.state)?.[1] ?? 'FORGOTTEN';
    const events = [{ type: `STREAM_EVENT_TYPE_${type}`, revision, stream: { ...stream, revision } }];
    this.#push({
      revision,
      content: 'events',
      events: { events },
    } as unknown as WatchStreamsResponse__Output);
  }

  async unary<Method extends UnaryMethod>(
    _endpoint: string,
    method: Method,
    request: UnaryCalls[Method]['request'],
    _settings: TrySettings,
  ): Promise<UnaryCalls[Method]['response']> {
    this.unaries.push({ method, request: request as Record<string, unknown> });
    return (await this.#answer(method, request as { name?: string })) as UnaryCalls[Method]['response'];
  }

  async *watchStreams(
    endpoint: string,
    request: WatchStreamsRequest,
    signal: AbortSignal,
  ): AsyncGenerator<WatchStreamsResponse__Output, void, undefined> {
    if (this.watchRefusal !== undefined) throw this.watchRefusal;
    const { clusterId } = this;
    const revision = Number(request.startRevision ?? this.revision);
    signal.addEventListener('abort', () => this.#wakeUp.notify(), { once: true });
    yield {
      revision,
      content: 'header',
      header: { clusterId, memberId: 1 },
    } as unknown as WatchStreamsResponse__Output;
    while (!signal.aborted) {
      const message = this.#messages.shift();
      if (message instanceof Error) throw message;
      if (message !== undefined) yield message;
      else await this.#wakeUp.wait();
    }
    throw new TransportError('cancelled', endpoint, 'given up');
  }

  mutateStreams(endpoint: string): MutationCall {
    throw new TransportError('unreachable', endpoint, 'no mutations here');
  }

  openKeepAlive(endpoint: string, handlers: KeepAliveHandlers): KeepAliveCall {
    const link = new FakeLink(endpoint, handlers, () => this.s3Bucket);
    this.links.push(link);
    return {
      send: (frame) => {
        this.frames.push({ ...frame, endpoint, atMs: this.#now() });
        this.onFrame(link, frame);
      },
      close: () => {
        link.closed = true;
      },
    };
  }

  close(): void {
    for (const link of this.links) link.closed = true;
  }

  async #answer(method: string, { name }: { readonly name?: string }): Promise<unknown> {
    const { revision } = this;
    switch (method) {
      case 'OpenSession':
        await this.openDelay;
        return {
          s3Bucket: this.s3Bucket,
          session: {
            sessionId: '9',
            nodeId: 'ingest-1',
            state: 'SESSION_STATE_OPEN',
            ttl: { seconds: this.ttlSeconds, nanos: 0 },
            uploadDeadline: { seconds: this.uploadDeadlineSeconds, nanos: 0 },
            openedRevision: this.openedRevision,
            leaseRemaining: { seconds: this.ttlSeconds, nanos: 0 },
          },
        };
      case 'ListStreams':
        await this.listingMayBegin;
        return { streams: this.streams, nextPageToken: '', revision };
      case 'GetStream':
      case 'CreateStream':
      case 'UndeleteStream': {
        const refusal = this.refusals.get(method);
        if (refusal !== undefined) throw refusal;
        const stream = this.streams.findLast((each) => each.name === name);
        if (stream === undefined) throw new SextonError('STREAM_NOT_FOUND', `there is no stream '${name}'`);
        return { stream, revision, note: '' };
      }
      case 'CloseSession':
        return {};
      default:
        throw new SextonError('UNIMPLEMENTED', `the fake has no ${method}`);
    }
  }

  #push(message: WatchMessage): void {
    this.#messages.push(message);
    this.#wakeUp.notify();
  }
}
