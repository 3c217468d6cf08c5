/** The machines and the object store, on a network that has no route to anywhere else. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { eventually } from './eventually.js';
import { Machine } from './machine.js';
import type { Replacements } from './page.js';

/** Reserved for documentation. */
const SUBNET = '192.0.2';

export type Version = 'current' | 'previous';
/** Built checkouts. */
export type Programs = Readonly<Record<Version, string>>;

function ip(command: string): void {
  execFileSync('ip', command.split(' '));
}

export class Site {
  readonly store: S3Endpoint;
  readonly programs: Programs;
  /** All that were ever booted. */
  readonly machines: Machine[] = [];
  readonly #directory: string;
  #addressCount = 1;
  #hostCount = 0;

  private constructor(directory: string, programs: Programs, store: S3Endpoint) {
    this.#directory = directory;
    this.programs = programs;
    this.store = store;
  }

  static async create(directory: string, programs: Programs): Promise<Site> {
    assert.equal(process.ppid, 1, 'this must run in the namespaces that main.ts creates');
    // Without a fixed hardware address, a bridge changes it as machines are added.
    ip('link add name switch address 02:00:00:00:00:01 up type bridge');
    ip(`address add ${SUBNET}.1/24 dev switch`);
    appendFileSync(join(directory, 'hosts'), '127.0.0.1 localhost\n');
    // This makes the store round its times down. Otherwise releases before 1.4.0 would raise CLOCK_OFFSET.
    const now = () => Date.now() - 999;
    return new Site(directory, programs, await S3Endpoint.start({ host: `${SUBNET}.1`, now }));
  }

  get storeReplacements(): Replacements {
    const { accessKeyId, secretAccessKey } = this.store.credentials;
    return {
      'https://s3.example.com': this.store.url,
      'KEY_ID=...': `KEY_ID=${accessKeyId}`,
      'ACCESS_KEY=...': `ACCESS_KEY=${secretAccessKey}`,
    };
  }

  newHost(): string {
    return `sexton-${++this.#hostCount}`;
  }

  async boot(host: string): Promise<Machine> {
    const root = join(this.#directory, host);
    const shared = [join(this.#directory, 'hosts'), process.execPath, ...Object.values(this.programs).sort()];
    const boot = ['bash', join(import.meta.dirname, 'boot.sh'), root, ...shared];
    const child = spawn('unshare', ['--net', '--mount', '--uts', ...boot], { stdio: 'inherit' });
    assert(child.pid !== undefined);
    const machine = new Machine(child.pid, root, join(this.#directory, 'transcript'));
    // Until this file exists, a command would run in the real root directory.
    await eventually(() => assert(existsSync(machine.path('/run/booted')), `${host} has not booted`));
    await this.#markPrevious(machine);
    ip(`link add name port${child.pid} master switch up type veth peer name eth0 netns ${child.pid}`);
    await this.move(machine, host);
    this.machines.push(machine);
    return machine;
  }

  /** Between releases, both programs have the same version number. The mount exists only on this machine. */
  async #markPrevious(machine: Machine): Promise<void> {
    const path = join(this.programs.previous, 'package.json');
    const marked = readFileSync(path, 'utf8').replace(/(?<="version": ")[^"]+/, '$&+previous');
    writeFileSync(machine.path('/opt/previous.json'), marked);
    await machine.run(`mount --no-mtab --bind /opt/previous.json '${path}'`);
  }

  /** Gives the machine a new name and a new IP address. Nothing answers at the old ones. */
  async move(machine: Machine, host: string): Promise<void> {
    const address = `${SUBNET}.${++this.#addressCount}`;
    machine.host = host;
    await machine.run(
      `hostname ${host}; ip address flush dev eth0; ip address add ${address}/24 dev eth0; ip link set eth0 up`,
    );
    appendFileSync(join(this.#directory, 'hosts'), `${address} ${host} # ${machine.pid}\n`);
  }
}
