/**
 * One streaming call of a simulated client. Requests reach the production handler in order, and its responses come back in
 * order. A cut, a dead process or a cancellation by either side ends the call for both. For the handler it looks like a server
 * call of grpc-js.
 */
import { EventEmitter } from 'node:events';
import type { Metadata } from '@grpc/grpc-js';
import type { CallStatus } from '../../src/rpc/status.js';
import type { Listener } from './client-transport.js';
import type { Network } from './network.js';

export interface StreamingCallDeps {
  readonly network: Network;
  /** The host of the client. */
  readonly host: string;
  readonly listener: Listener;
  readonly metadata: Metadata;
  /** Absent: headers are not sent. */
  readonly onHeader?: () => void;
  readonly onMessage: (response: unknown) => void;
  /** Called once: with the status of a refusal, at the normal end, or for a broken connection. */
  readonly onEnd: (how: CallStatus | 'ended' | 'broken') => void;
}

/** Delivers numbered messages in order over a network that may reorder them. */
class OrderedPipe {
  #sent = 0;
  #next = 0;
  readonly #early = new Map<number, () => void>();
  readonly #carry: (arrive: () => void) => void;

  constructor(carry: (arrive: () => void) => void) {
    this.#carry = carry;
  }

  send(deliver: () => void): void {
    const number = this.#sent++;
    this.#carry(() => {
      this.#early.set(number, deliver);
      for (let next = this.#early.get(this.#next); next !== undefined; next = this.#early.get(this.#next)) {
        this.#early.delete(this.#next++);
        next();
      }
    });
  }
}

/** Both ends of one call. */
export class StreamingCall {
  readonly server: ServerCall;
  readonly #deps: StreamingCallDeps;
  readonly #toServer: OrderedPipe;
  readonly #toClient: OrderedPipe;
  readonly #forget: () => void;
  #isOver = false;

  constructor(deps: StreamingCallDeps, request: unknown) {
    this.#deps = deps;
    const { network, host, listener } = deps;
    this.#toServer = new OrderedPipe((arrive) =>
      network.reliable(
        host,
        listener.host,
        () => listener.scope.enter(arrive),
        () => this.#break(),
      ),
    );
    this.#toClient = new OrderedPipe((arrive) =>
      network.reliable(listener.host, host, arrive, () => this.#break()),
    );
    this.#forget = listener.onDeath(() => this.#over('broken'));
    this.server = new ServerCall(deps.metadata, request, {
      // A paused process (SIGSTOP) sends its responses when it continues. A dead one sends nothing more.
      write: (response) => listener.scope.enter(() => this.#toClient.send(() => this.#hear(response))),
      header: () => {
        const { onHeader } = deps;
        if (onHeader === undefined) return;
        listener.scope.enter(() =>
          this.#toClient.send(() => {
            if (!this.#isOver) onHeader();
          }),
        );
      },
      end: (how) => listener.scope.enter(() => this.#toClient.send(() => this.#over(how))),
    });
  }

  /** Sends a request of the client. */
  send(request: unknown): void {
    if (!this.#isOver) this.#toServer.send(() => this.server.arrived(request));
  }

  /** The client will send no more requests. */
  halfClose(): void {
    if (!this.#isOver) this.#toServer.send(() => this.server.halfClosed());
  }

  /** The client cancels the call. */
  cancel(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#forget();
    this.#tellServer();
  }

  #hear(response: unknown): void {
    if (!this.#isOver) this.#deps.onMessage(response);
  }

  /** Both ends notice a broken connection. */
  #break(): void {
    if (this.#isOver) return;
    this.#over('broken');
    this.#tellServer();
  }

  #over(how: CallStatus | 'ended' | 'broken'): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#forget();
    this.#deps.onEnd(how);
  }

  #tellServer(): void {
    this.#deps.listener.scope.enter(() => this.server.cancel());
  }
}

interface ServerSide {
  readonly header: () => void;
  readonly write: (response: unknown) => void;
  readonly end: (how: CallStatus | 'ended') => void;
}

/** The parts of grpc-js's ServerWritableStream and ServerDuplexStream that the handlers use. */
class ServerCall extends EventEmitter {
  readonly metadata: Metadata;
  readonly request: unknown;
  cancelled = false;
  readonly #side: ServerSide;
  #paused = false;
  #waiting: (() => void)[] = [];

  constructor(metadata: Metadata, request: unknown, side: ServerSide) {
    super();
    this.metadata = metadata;
    this.request = { ok: true, request };
    this.#side = side;
  }

  sendMetadata(): void {
    this.#side.header();
  }

  getPeer(): string {
    return 'a client';
  }

  getDeadline(): number {
    return Infinity;
  }

  write(response: unknown): boolean {
    if (!this.cancelled) this.#side.write(response);
    return true;
  }

  end(): void {
    this.#side.end('ended');
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const event of waiting) this.#read(event);
  }

  arrived(request: unknown): void {
    this.#read(() => this.emit('data', { ok: true, request }));
  }

  halfClosed(): void {
    this.#read(() => this.emit('end'));
  }

  #read(event: () => void): void {
    if (this.#paused) this.#waiting.push(event);
    else event();
  }

  cancel(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    this.emit('cancelled');
  }

  /** A handler ends its call with a status by emitting an error event, as with grpc-js. */
  override emit(event: string, ...values: unknown[]): boolean {
    if (event !== 'error') return super.emit(event, ...values);
    this.#side.end(values[0] as CallStatus);
    return true;
  }
}
