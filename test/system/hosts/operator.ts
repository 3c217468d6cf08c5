/** The operator's machine: a home directory, and an ssh that knows only the hosts of one test. */
import { type ChildProcess, execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { quoted } from '../../../src/shared/text.js';
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import { type Ran, startProcess } from '../../support/run-process.js';

const COMMAND_MS_MAX = 10 * MINUTE_MS;

export const STORE_KEYS = { AWS_ACCESS_KEY_ID: 'hosts-access', AWS_SECRET_ACCESS_KEY: 'hosts-secret' };

/** Returns the path of the public key. */
export function newKey(path: string): string {
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', path]);
  return `${path}.pub`;
}

export class Operator {
  readonly directory: string;
  readonly publicKey: string;
  readonly knownHosts: string;
  /** Only the PATH is inherited, so that no command finds the credentials or the cluster of the person who runs the test. */
  readonly #env: NodeJS.ProcessEnv;

  constructor(directory: string) {
    this.directory = directory;
    this.knownHosts = join(directory, 'known_hosts');
    const [bin, key, config] = [
      join(directory, 'bin'),
      join(directory, 'key'),
      join(directory, 'ssh_config'),
    ];
    mkdirSync(bin);
    this.publicKey = newKey(key);
    const settings = [
      `IdentityFile "${key}"`,
      `UserKnownHostsFile "${this.knownHosts}"`,
      'IdentityAgent none',
      'StrictHostKeyChecking yes',
      'User root',
    ];
    writeFileSync(config, `${settings.join('\n')}\n`);
    // ssh ignores HOME.
    const ssh = execFileSync('sh', ['-c', 'command -v ssh'], { encoding: 'utf8' }).trim();
    writeFileSync(join(bin, 'ssh'), `#!/bin/sh\nexec ${quoted(ssh)} -F ${quoted(config)} "$@"\n`, {
      mode: 0o755,
    });
    this.#env = {
      ...STORE_KEYS,
      AWS_EC2_METADATA_DISABLED: 'true',
      HOME: directory,
      PATH: `${bin}:${process.env['PATH']}`,
    };
  }

  /** The command and its output go to the file `transcript`. */
  start(
    program: string,
    args: readonly string[],
    env: NodeJS.ProcessEnv = {},
  ): { readonly child: ChildProcess; readonly ran: Promise<Ran> } {
    const note = (text: string): void => appendFileSync(join(this.directory, 'transcript'), text);
    note(`\n${new Date().toISOString()} $ ${[program, ...args].join(' ')}\n`);
    const started = startProcess(program, args, COMMAND_MS_MAX, { ...this.#env, ...env });
    for (const output of [started.child.stdout, started.child.stderr]) output?.on('data', note);
    return started;
  }
}
