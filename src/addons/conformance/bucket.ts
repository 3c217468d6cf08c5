/**
 * The bucket to which the client under test uploads: an HTTP server that accepts `PUT /KEY`. It stores nothing. The judge sees the
 * begin and the end of each upload. With `DELETE /NAME` the client reports that it has discarded data of a stream.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Judge } from './judge.js';

/**
 * `store`: answers with 200. `hold`: answers never, until the client gives up. `break`: reads the object, then breaks the
 * connection, so that the client does not know whether the object was stored. `fail`: answers with 503, which says no more.
 */
export type BucketBehaviour = 'store' | 'hold' | 'break' | 'fail';

export class Bucket {
  behaviour: BucketBehaviour = 'store';
  readonly #judge: Judge;
  readonly #server: Server = createServer((request, response) => this.#take(request, response));

  constructor(judge: Judge) {
    this.#judge = judge;
  }

  /** Ends in `/`. */
  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  async start(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #take(request: IncomingMessage, response: ServerResponse): void {
    const key = decodeURIComponent((request.url ?? '').slice(1));
    if (request.method === 'DELETE') {
      this.#judge.discarded(key);
      response.end();
      return;
    }
    if (request.method !== 'PUT' || key === '') {
      response.writeHead(405).end('upload objects with PUT, to SEXTON_UPLOAD_URL followed by the key\n');
      return;
    }
    const upload = this.#judge.uploadBegan(key);
    const { behaviour } = this;
    let isAnswered = false;
    response.on('close', () => this.#judge.uploadEnded(upload, isAnswered));
    request.on('end', () => {
      if (behaviour === 'hold') return;
      isAnswered = behaviour === 'store';
      if (isAnswered) response.end();
      else if (behaviour === 'fail') response.writeHead(503).end();
      else request.socket.destroy();
    });
    request.resume();
  }
}
