/** A reverse proxy in this process that holds back every request, as a distant server would. */
import { Agent, createServer, request as httpRequest, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

/** The times are those of `performance.now()`. */
export interface TimedRequest {
  readonly text: string;
  readonly startMs: number;
  readonly endMs: number;
}

export class DelayingProxy {
  /** In the order of their ends. The reader empties it. */
  readonly requests: TimedRequest[];
  readonly #server: Server;
  readonly #agent: Agent;

  private constructor(server: Server, agent: Agent, requests: TimedRequest[]) {
    this.requests = requests;
    this.#server = server;
    this.#agent = agent;
  }

  /** `target`: an http URL without a path. Headers are passed on unchanged, because signatures cover them. */
  static async start(target: string, delayMs: number): Promise<DelayingProxy> {
    const { hostname, port } = new URL(target);
    const agent = new Agent({ keepAlive: true });
    const requests: TimedRequest[] = [];
    const server = createServer((incoming, outgoing) => {
      const startMs = performance.now();
      const text = `${incoming.method} ${incoming.url?.replaceAll(/X-Amz-[^&]*&?/g, '')}`;
      outgoing.on('finish', () => requests.push({ text, startMs, endMs: performance.now() }));
      void sleep(delayMs).then(() => {
        // A program that was stopped has closed its connections.
        if (outgoing.destroyed) return;
        const { method, url: path, headers } = incoming;
        const passedOn = httpRequest({ hostname, port, method, path, headers, agent }, (answer) => {
          if (outgoing.destroyed) return void answer.resume();
          outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
          pipeline(answer, outgoing, () => undefined);
        });
        passedOn.on('error', () => outgoing.destroy());
        pipeline(incoming, passedOn, () => undefined);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return new DelayingProxy(server, agent, requests);
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#agent.destroy();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** The longest chain of requests in which each began after the one before had ended. `requests`: in the order of their ends. */
export function roundTripsOf(requests: readonly TimedRequest[]): number {
  let count = 0;
  let lastEndMs = -Infinity;
  for (const { startMs, endMs } of requests) {
    if (startMs < lastEndMs) continue;
    count++;
    lastEndMs = endMs;
  }
  return count;
}
