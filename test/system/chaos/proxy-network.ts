/**
 * A network of relays in this process, one from each party to each node. A node advertises the relay of the clients, and the
 * other nodes are sent through their own relays instead. The port of a connection therefore identifies its link.
 */
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import { assert, assertDefined } from '../../../src/shared/assert.js';
import { detourArgument } from '../../support/relay/detour.js';
import { OPEN, type LinkRule } from '../../support/relay/link-rule.js';
import { Relay } from '../../support/relay/relay.js';
import { CLIENTS, type Network, type Party } from './network.js';

const HOST = '127.0.0.1';

interface Link {
  readonly from: Party;
  readonly to: Party;
  readonly relay: Relay;
}

export class ProxyNetwork implements Network {
  readonly kind = 'proxies';
  readonly description = 'proxies on loopback';
  readonly #links: readonly Link[];

  private constructor(links: readonly Link[]) {
    this.#links = links;
  }

  static async create(slots: number): Promise<ProxyNetwork> {
    const links: Link[] = [];
    for (const [at, port] of (await freePorts(HOST, slots)).entries()) {
      for (let from = CLIENTS; from <= slots; from++)
        links.push({ from, to: at + 1, relay: await Relay.start(port) });
    }
    return new ProxyNetwork(links);
  }

  addressOf(slot: Party): string {
    return `${HOST}:${this.#relay(CLIENTS, slot).port}`;
  }

  listenAddressOf(slot: Party): string {
    return `${HOST}:${this.#relay(CLIENTS, slot).targetPort}`;
  }

  commandOf(slot: Party, [node = '', ...args]: readonly string[]): readonly string[] {
    const own = this.#links.filter(({ from }) => from === slot);
    return [
      node,
      detourArgument(own.map(({ to, relay }) => [this.#relay(CLIENTS, to).port, relay.port])),
      ...args,
    ];
  }

  setLink(from: Party, to: Party, rule: LinkRule): Promise<void> {
    // Otherwise the faults between members would have no effect, and the run would pass.
    assert(
      this.#links.some((link) => link.from !== CLIENTS && link.relay.wasUsed),
      'the members connect through their own relays',
    );
    this.#relay(from, to).setRule(rule);
    return Promise.resolve();
  }

  heal(): Promise<void> {
    for (const { relay } of this.#links) relay.setRule(OPEN);
    return Promise.resolve();
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.map(({ relay }) => relay.close()));
  }

  closeNow(): void {
    // Sockets end with the process.
  }

  #relay(from: Party, to: Party): Relay {
    const found = this.#links.find((link) => link.from === from && link.to === to);
    return assertDefined(found, `there is a link from ${from} to ${to}`).relay;
  }
}
