/** A TCP relay on loopback that can delay, lose or refuse its traffic. It needs no root, and no support from the kernel. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { OPEN, REFUSED, type LinkRule } from './link-rule.js';
import { RelayedConnection } from './relayed-connection.js';

const HOST = '127.0.0.1';

export class Relay {
  /** A change applies only to new connections, as with a load balancer. */
  targetPort: number;
  readonly #server = createServer((caller) => this.#accept(caller));
  readonly #connections = new Set<RelayedConnection>();
  /** These have called while the link was lost, and are never forwarded. */
  readonly #lostCallers = new Set<Socket>();
  #rule = OPEN;
  #wasUsed = false;

  private constructor(targetPort: number) {
    this.targetPort = targetPort;
  }

  static async start(targetPort: number): Promise<Relay> {
    const relay = new Relay(targetPort);
    await once(relay.#server.listen(0, HOST), 'listening');
    return relay;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get wasUsed(): boolean {
    return this.#wasUsed;
  }

  /** The rule applies to open connections and to new ones. */
  setRule(rule: LinkRule): void {
    this.#rule = rule;
    for (const connection of this.#connections) connection.apply(rule);
    if (rule.kind !== 'lost') for (const caller of this.#lostCallers) caller.destroy();
  }

  async close(): Promise<void> {
    this.setRule(REFUSED);
    await once(this.#server.close(), 'close');
  }

  #accept(caller: Socket): void {
    this.#wasUsed = true;
    if (this.#rule.kind === 'refused') {
      caller.destroy();
    } else if (this.#rule.kind === 'lost') {
      this.#lostCallers.add(caller);
      for (const event of ['error', 'close']) caller.on(event, () => this.#lostCallers.delete(caller));
    } else {
      this.#forward(caller);
    }
  }

  #forward(caller: Socket): void {
    const target = connect(this.targetPort, HOST);
    const connection = new RelayedConnection(caller, target, this.#rule);
    this.#connections.add(connection);
    for (const socket of [caller, target]) {
      socket.once('close', () => {
        if (caller.destroyed && target.destroyed) this.#connections.delete(connection);
      });
    }
  }
}
