/** A bridge without a way out, and hosts on it. Each host is a network namespace, and has a name in the run's own `/etc/hosts`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertDefined } from '../../../../src/shared/assert.js';
import { mustRun } from '../../chaos/run-command.js';

/** Where the hosts reach the servers of the run itself. */
export const BRIDGE_ADDRESS = '10.0.0.1';

export class Network {
  readonly #hostsFile: string;
  readonly #addresses = new Map([['localhost', '127.0.0.1']]);
  #links = 0;
  #lastAddress = 1;

  private constructor(hostsFile: string) {
    this.#hostsFile = hostsFile;
  }

  /** The caller must have network and mount namespaces of its own. */
  static async create(directory: string): Promise<Network> {
    const hostsFile = join(directory, 'hosts');
    writeFileSync(hostsFile, '');
    await mustRun('mount', ['--no-mtab', '--bind', hostsFile, '/etc/hosts']);
    // `ip netns` keeps its files there.
    await mustRun('mount', ['--no-mtab', '-t', 'tmpfs', 'tmpfs', '/run']);
    await ip('link set lo up');
    // Without a hardware address of its own, a bridge changes it when hosts are added.
    await ip('link add name bridge0 address 02:00:00:00:00:01 up type bridge');
    await ip(`address add ${BRIDGE_ADDRESS}/16 dev bridge0`);
    return new Network(hostsFile);
  }

  async add(host: string): Promise<void> {
    await ip(`netns add ${host}`);
    await ip(`link add name veth${++this.#links} master bridge0 up type veth peer name eth0 netns ${host}`);
    await ip(`-n ${host} link set lo up`);
    await ip(`-n ${host} link set eth0 up`);
    await this.giveNewAddress(host);
  }

  /** Nothing answers at the earlier address any more. */
  async giveNewAddress(host: string): Promise<void> {
    const number = ++this.#lastAddress;
    const address = `10.0.${Math.floor(number / 256)}.${number % 256}`;
    await ip(`-n ${host} -4 address flush dev eth0`);
    await ip(`-n ${host} address add ${address}/16 dev eth0`);
    this.#addresses.set(host, address);
    // Other deployments read the file meanwhile, so it is never emptied and its lines keep their places.
    const lines = [...this.#addresses].map(([name, each]) => `${each.padEnd(15)} ${name}\n`);
    writeFileSync(this.#hostsFile, lines.join(''), { flag: 'r+' });
  }

  addressOf(host: string): string {
    return assertDefined(this.#addresses.get(host), `an address of ${host}`);
  }
}

async function ip(command: string): Promise<void> {
  await mustRun('ip', command.split(' '));
}
