/** WebSockets. Node hands their connections over without an answer, a time limit or a listener for errors. */
import { ServerResponse, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { UpgradedAnswer } from './attempt.js';

/** The answer to a request for a WebSocket. Like any other, it closes when it is complete or when the client is gone. */
export function answerOn(req: IncomingMessage, socket: Socket, timeoutMs: number): ServerResponse {
  const res = new ServerResponse(req);
  res.shouldKeepAlive = false;
  res.assignSocket(socket);
  res.once('finish', () => socket.destroySoon());
  socket.setTimeout(timeoutMs, () => socket.destroy());
  return res;
}

/** Passes on the node's consent, and then all bytes, until either side closes or both are silent for `idleTimeoutMs`. */
export function tunnel(
  client: Socket,
  { headers, socket: node }: UpgradedAnswer,
  idleTimeoutMs: number,
): void {
  if (client.destroyed || node.destroyed) {
    client.destroy();
    node.destroy();
    return;
  }
  const lines = Object.entries(headers).flatMap(([name, value = []]) =>
    [value].flat().map((each) => `${name}: ${each}\r\n`),
  );
  client.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1');
  client.setTimeout(idleTimeoutMs);
  client.once('close', () => node.destroy());
  node.once('close', () => client.destroySoon());
  client.pipe(node).pipe(client);
}
