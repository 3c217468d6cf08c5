/** One host of a test. The test reaches it as an operator does, through ssh. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  cpSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../runbooks/eventually.js';
import { removeCgroup } from './cgroups.js';
import { IMAGE } from './image.js';
import { newKey, type Operator } from './operator.js';
import { RUN } from './places.js';

const SYSTEM_PATH = '/usr/sbin:/usr/bin:/sbin:/bin';

function ip(line: string): void {
  execFileSync('ip', line.split(' '));
}

export class Host implements AsyncDisposable {
  readonly name: string;
  readonly #operator: Operator;
  readonly #directory: string;
  readonly #layer: string;
  readonly #cgroup: string;
  #isRunning = false;

  /** `number`: 1 to 5, as in network.sh. */
  constructor(number: number, operator: Operator) {
    const name = `sexton-${number}`;
    this.name = name;
    this.#operator = operator;
    this.#directory = join(operator.directory, name);
    this.#layer = join(RUN, 'memory', name);
    this.#cgroup = join(process.env['SEXTON_TEST_CGROUP']!, name);

    ip(`netns add ${name}`);
    ip(`link add ${name} type veth peer name eth0 address 02:00:00:00:01:1${number} netns ${name}`);
    ip(`link set ${name} master hosts up`);
    ip(`-netns ${name} address add 10.77.0.1${number}/24 dev eth0`);
    for (const device of ['lo', 'eth0']) ip(`-netns ${name} link set ${device} up`);

    const etc = join(this.#layer, 'changes', 'etc');
    mkdirSync(join(etc, 'ssh'), { recursive: true });
    mkdirSync(this.#directory);
    writeFileSync(join(etc, 'hostname'), `${name}\n`);
    writeFileSync(join(etc, 'machine-id'), `${randomBytes(16).toString('hex')}\n`);
    cpSync(operator.publicKey, join(etc, 'ssh', 'operator.pub'));
    const hostKey = newKey(join(etc, 'ssh', 'ssh_host_ed25519_key'));
    appendFileSync(operator.knownHosts, `${name} ${readFileSync(hostKey, 'utf8')}`);
  }

  async boot(): Promise<void> {
    mkdirSync(this.#cgroup);
    this.#isRunning = true;
    const log = openSync(join(this.#directory, 'boot.log'), 'a');
    const command = [
      ...['-c', 'echo 0 >"$0/cgroup.procs" && exec "$@"', this.#cgroup],
      ...['nsenter', `--net=/run/netns/${this.name}`],
      ...['unshare', '--cgroup', '--ipc', '--mount', '--pid', '--uts', '--fork'],
      ...['sh', join(import.meta.dirname, 'boot.sh'), this.name, IMAGE, this.#layer, this.#directory],
    ];
    spawn('sh', command, { detached: true, stdio: ['ignore', log, log], env: { PATH: SYSTEM_PATH } });
    closeSync(log);
    await eventually(() => this.run('systemctl is-active multi-user.target'), 60_000);
  }

  /** Kills all of its processes at once. The page cache stays, so this is no power cut. */
  async stop(): Promise<void> {
    if (this.#isRunning) await removeCgroup(this.#cgroup);
    this.#isRunning = false;
  }

  /** The host boots with an empty disk at /var/lib/sexton. */
  async loseDisk(): Promise<void> {
    await this.stop();
    rmSync(join(this.#directory, 'disk'), { recursive: true });
    await this.boot();
  }

  /** Runs a script as root, and returns its output. Throws if a command of it fails. */
  async run(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.#operator.start('ssh', [this.name, `set -e\n${script}`]).ran;
    assert.equal(code, 0, `${this.name}: ${script}\n${stdout}${stderr}`);
    return stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    ip(`link delete ${this.name}`);
    ip(`netns delete ${this.name}`);
    rmSync(this.#layer, { recursive: true });
  }
}
