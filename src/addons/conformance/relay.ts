/**
 * The public port of a scripted node. It relays bytes to the gRPC server, so that a scenario can freeze the node completely. The server
 * itself would still answer HTTP/2 pings, and a client that relies on them would fail unfairly.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

export class Relay {
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;
  #port = 0;
  #isFrozen = false;

  get address(): string {
    return `127.0.0.1:${this.#port}`;
  }

  /** After a stop the relay has the same port again. */
  async start(targetPort: number): Promise<void> {
    this.#server = createServer({ noDelay: true }, (client) => {
      const target = connect({ host: '127.0.0.1', port: targetPort, noDelay: true });
      this.#forward(client, target);
      this.#forward(target, client);
    });
    await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
  }

  /** Connections stay open and new ones are accepted, but no byte passes any more. */
  freeze(): void {
    this.#isFrozen = true;
    for (const socket of this.#sockets) socket.unpipe();
  }

  stop(): void {
    this.#server?.close();
    this.#server = undefined;
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on('error', () => to.destroy());
    from.on('close', () => this.#sockets.delete(from));
    if (!this.#isFrozen) from.pipe(to);
  }
}
