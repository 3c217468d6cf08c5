/** A Parseable node for the tests of the helper and the gateway: parseable-model.ts on a loopback port or in memory, with faults. */
import http from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import {
  HttpFailure,
  type HttpAnswer,
  type HttpPort,
  type HttpRequest,
} from '../../../src/addons/parseable/http-call.js';
import { IMPOSSIBLE_NAME } from '../../../src/addons/parseable/node-answers.js';
import type { Clock } from '../../../src/shared/clock.js';
import { ParseableModel, type Mode, type NodeAnswer, type NodeRequest } from './parseable-model.js';

/** What happens to the next calls. */
export type Fault =
  | { readonly kind: 'none' }
  | { readonly kind: 'status'; readonly status: number; readonly body?: string; readonly location?: string }
  /** The call takes effect, and the connection breaks before the answer. */
  | { readonly kind: 'reset-after-effect' }
  /** The call takes effect, and half of the answer arrives. */
  | { readonly kind: 'half-answer' }
  /** The call is read and never answered. */
  | { readonly kind: 'hang' }
  /** An answer that does not end. */
  | { readonly kind: 'flood' };

export const NONE: Fault = { kind: 'none' };

export class FakeParseable extends ParseableModel {
  readonly requests: NodeRequest[] = [];
  readonly sockets = new Set<Socket>();
  /** For deletes; {@link aboutFault} for the rest. */
  fault: Fault = NONE;
  aboutFault: Fault = NONE;
  /** Only for the list of streams. */
  listFault: Fault | undefined;
  /** Only for the check of the permission to delete. */
  probeFault: Fault = NONE;
  /** Sees each request on the port before its body is read. True: it has taken over the request. */
  handler: (request: http.IncomingMessage, response: http.ServerResponse) => boolean = () => false;
  onUpgrade: (socket: Socket, head: Buffer) => void = (socket) => socket.destroy();
  #server: http.Server | undefined;
  #port = 0;

  static async start(mode: Mode = 'Distributed (Ingest)'): Promise<FakeParseable> {
    const node = new FakeParseable(mode);
    await node.listen();
    return node;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  protected get id(): string {
    return String(this.#port);
  }

  /** The requests with these methods, or all of them, as `METHOD target`. */
  calls(...methods: readonly string[]): readonly string[] {
    return this.requests
      .filter(({ method }) => methods.length === 0 || methods.includes(method))
      .map(({ method, target }) => `${method} ${target}`);
  }

  /** Without the checks of the permission. */
  get deletes(): readonly string[] {
    return this.requests
      .filter(({ method, path }) => method === 'DELETE' && !path.includes(IMPOSSIBLE_NAME))
      .map(({ path }) => path);
  }

  /** How often the node was asked whether it holds a stream. */
  get infoRequests(): number {
    return this.requests.filter(({ path }) => path.endsWith('/info') && path.includes('/logstream/')).length;
  }

  /** On the same port as before, when there was one. */
  async listen(): Promise<void> {
    const server = http.createServer((request, response) => {
      if (this.handler(request, response)) return;
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => this.#serve(request, Buffer.concat(chunks).toString('utf8'), response));
    });
    server.on('connection', (socket) => {
      this.sockets.add(socket);
      socket.once('close', () => this.sockets.delete(socket));
    });
    server.on('upgrade', (_request, socket: Socket, head: Buffer) => {
      socket.on('error', () => undefined);
      this.onUpgrade(socket, head);
    });
    this.#server = server;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(this.#port, '127.0.0.1', resolve);
    });
    this.#port = (server.address() as AddressInfo).port;
  }

  /** As a killed process: connections break, and the port refuses. */
  async stop(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    this.#server = undefined;
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
      for (const socket of this.sockets) socket.destroy();
    });
  }

  #serve(request: http.IncomingMessage, body: string, response: http.ServerResponse): void {
    const { method = '', url: target = '', headers } = request;
    const { answer, fault } = this.#take({ method, target, headers: { ...headers }, body });
    switch (fault.kind) {
      case 'none':
      case 'status': {
        const type = answer.isJson ? 'application/json' : 'text/plain; charset=utf-8';
        if (fault.kind === 'status' && fault.location !== undefined)
          response.setHeader('location', fault.location);
        response.writeHead(answer.status, { 'content-type': type, 'x-served-by': this.url }).end(answer.body);
        return;
      }
      case 'hang':
        return;
      case 'reset-after-effect':
        request.socket.resetAndDestroy();
        return;
      case 'half-answer':
        response.writeHead(answer.status, { 'content-length': 1_000 });
        response.write('half', () => request.socket.destroy());
        return;
      case 'flood': {
        response.writeHead(200);
        const pour = (): void => {
          while (!response.destroyed && response.write('x'.repeat(65_536)));
          if (!response.destroyed) response.once('drain', pour);
        };
        pour();
      }
    }
  }

  /** The same node without a network: what it answers, it answers in the same turn of virtual time. */
  answerTo({ method, url, headers }: HttpRequest): HttpAnswer | undefined {
    if (this.#server === undefined) throw new HttpFailure('connect ECONNREFUSED');
    const { answer, fault } = this.#take({ method, target: new URL(url).pathname, headers, body: '' });
    const { status, body } = answer;
    switch (fault.kind) {
      case 'none':
        return { status, body, location: undefined };
      case 'status':
        return { status, body, location: fault.location };
      case 'hang':
        return undefined;
      default:
        throw new HttpFailure(`as ordered: ${fault.kind}`);
    }
  }

  /** Remembers a request, and executes it unless the fault replaces or withholds its answer. */
  #take(received: Omit<NodeRequest, 'path'>): { readonly answer: NodeAnswer; readonly fault: Fault } {
    const request = { ...received, path: new URL(received.target, this.url).pathname };
    this.requests.push(request);
    const listFault = request.path === '/api/v1/logstream' ? this.listFault : undefined;
    const deleteFault = request.path.includes(IMPOSSIBLE_NAME) ? this.probeFault : this.fault;
    const fault = listFault ?? (request.method === 'DELETE' ? deleteFault : this.aboutFault);
    if (fault.kind === 'status')
      return { answer: { status: fault.status, body: fault.body ?? 'as ordered' }, fault };
    return { answer: fault.kind === 'hang' ? { status: 0, body: '' } : this.execute(request), fault };
  }
}

/** Calls to these nodes without a network, on the test's clock. */
export function memoryHttp(fakes: readonly FakeParseable[], clock: Clock): HttpPort {
  return {
    call: (request, signal) =>
      new Promise((resolve, reject) => {
        const { origin } = new URL(request.url);
        const fake = fakes.find(({ url }) => url === origin);
        const answer = fake?.answerTo(request);
        if (answer !== undefined) {
          resolve(answer);
          return;
        }
        const late = new HttpFailure(`no answer in ${request.timeoutMs} ms`);
        const timer = clock.setTimer(request.timeoutMs, () => reject(late));
        signal.addEventListener(
          'abort',
          () => {
            timer.cancel();
            reject(signal.reason as Error);
          },
          { once: true },
        );
      }),
    close: () => undefined,
  };
}
