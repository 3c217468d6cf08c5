/** A stand-in for Parseable, the gateway and a proxy. While it fails, each stream gets its own answer. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { type Answer, ANSWERS } from './table.js';

export interface Stream {
  readonly name: string;
  readonly answer: Answer;
  /** The numbers of the stored lines. */
  stored: number[];
  failedRequests: number;
  hasFollowedRedirect: boolean;
}

const MOVED = '/moved';

function numbersIn({ headers }: IncomingMessage, body: Buffer): number[] {
  const text = String(headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body);
  assert.equal(typeof JSON.parse(text), 'object');
  return [...text.matchAll(/event (\d+) /g)].map(([, number]) => Number(number));
}

export class Receiver {
  readonly streams: readonly Stream[] = ANSWERS.map((answer) => ({
    name: `after_${answer}`,
    answer,
    stored: [],
    failedRequests: 0,
    hasFollowedRedirect: false,
  }));
  isFailing = false;
  // Idle connections stay open, so that only the chosen streams meet a closed one.
  readonly #server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      // A client that follows 301 or 302 turns its request into a GET.
      if (request.method === 'POST')
        this.#answer(request, numbersIn(request, Buffer.concat(parts)), response);
      else response.writeHead(405).end();
    });
  });

  async listen(): Promise<URL> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return new URL(`http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`);
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  #answer(request: IncomingMessage, numbers: readonly number[], response: ServerResponse): void {
    const stream = this.streams.find(({ name }) => name === request.headers['x-p-stream']);
    assert(stream !== undefined, 'a request names no known stream');
    if (request.url === MOVED) stream.hasFollowedRedirect = true;
    // A second hang would take five more minutes, and each further loss of an answer would add a copy.
    const isOver = (stream.answer === 'hang' || stream.answer === 'unanswered') && stream.failedRequests > 0;
    const answer = this.isFailing && !isOver && request.url !== MOVED ? stream.answer : 200;
    if (answer === 200 || answer === 'unanswered') stream.stored.push(...numbers);
    if (answer !== 200) stream.failedRequests++;
    if (answer === 'reset') request.socket.resetAndDestroy();
    else if (answer === 'unanswered') request.socket.destroy();
    else if (answer !== 'hang') {
      response.statusCode = answer;
      if (answer >= 300 && answer < 400) response.setHeader('location', MOVED);
      response.end(answer === 200 ? '' : 'refused');
    }
  }
}
