/**
 * Stands before the real server, and gives a scenario control over time. It can hold requests back, and make listed objects look older:
 * an audit and an adoption leave alone what was written within the hour, and a real server's objects are always new.
 *
 * Changes nothing but the times in listings, so that signatures, conditions and errors stay the server's own. Host
 * headers pass through: a server that looks for the bucket's name there must be asked directly.
 */
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { AddressInfo } from 'node:net';

const ITEMS = /<(Contents|Version|DeleteMarker|Upload|Blob)>.*?<\/\1>/gs;
const TIMES = /(<(?:LastModified|Last-Modified|Initiated)>)([^<]+)(<)/g;

export class StoreProxy {
  readonly url: string;
  readonly #close: () => Promise<void>;
  /** How much older things look, from now on. */
  agedMs = 0;
  /** Keys that begin so keep their times. */
  exceptPrefix = '';
  /** Each request waits for it, and fails with it. */
  beforeRequest: (path: string) => Promise<unknown> = () => Promise.resolve();

  private constructor(url: string, close: () => Promise<void>) {
    this.url = url;
    this.#close = close;
  }

  static async start(endpoint: string): Promise<StoreProxy> {
    const server = createServer((incoming, outgoing) => {
      proxy.beforeRequest(decodeURIComponent(incoming.url ?? '')).then(
        () => proxy.#forward(endpoint, incoming, outgoing),
        () => outgoing.destroy(),
      );
    });
    // On a busy machine, closing an idle connection would race with its next request.
    server.keepAliveTimeout = 0;
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const proxy = new StoreProxy(
      `http://127.0.0.1:${port}${new URL(endpoint).pathname.replace(/\/$/, '')}`,
      () =>
        new Promise((resolve) => {
          server.close(() => resolve());
          server.closeAllConnections();
        }),
    );
    return proxy;
  }

  close(): Promise<void> {
    return this.#close();
  }

  #forward(endpoint: string, incoming: IncomingMessage, outgoing: ServerResponse): void {
    // The caller may have died while its request was held. Half a request would keep this process alive.
    if (incoming.socket.destroyed) return;
    const url = new URL(endpoint);
    const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
    const { method = 'GET', url: path = '/', headers } = incoming;
    const ask = send({ host: url.hostname, port: url.port, method, path, headers }, (answer) => {
      const isXml = answer.headers['content-type']?.includes('xml') === true;
      if (method !== 'GET' || !isXml || this.agedMs === 0) {
        outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
        answer.pipe(outgoing);
        return;
      }
      const chunks: Buffer[] = [];
      answer.on('data', (chunk: Buffer) => chunks.push(chunk));
      answer.on('end', () => {
        const body = Buffer.from(this.#aged(Buffer.concat(chunks).toString()));
        const rest = { ...answer.headers, 'content-length': String(body.length) };
        delete rest['transfer-encoding'];
        outgoing.writeHead(answer.statusCode ?? 502, rest);
        outgoing.end(body);
      });
      answer.on('error', () => outgoing.destroy());
    });
    ask.on('error', () => outgoing.destroy());
    outgoing.on('close', () => ask.destroy());
    incoming.pipe(ask);
  }

  #aged(xml: string): string {
    return xml.replace(ITEMS, (item) => {
      const key = decodeURIComponent(/<(?:Key|Name)>([^<]*)</.exec(item)?.[1] ?? '');
      if (this.exceptPrefix !== '' && key.startsWith(this.exceptPrefix)) return item;
      return item.replace(TIMES, (_, open: string, time: string, close: string) => {
        const aged = new Date(Date.parse(time) - this.agedMs);
        return `${open}${time.endsWith('GMT') ? aged.toUTCString() : aged.toISOString()}${close}`;
      });
    });
  }
}
