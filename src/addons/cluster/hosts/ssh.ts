/**
 * Runs scripts on hosts through the user's own `ssh`, with that user's configuration, keys and check of host keys. The first connection
 * to a host holds a lock there, and carries all later scripts.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { errorText } from '../../../shared/error-text.js';
import { quoted } from '../../../shared/text.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import { ClusterFailure, refusal } from '../failure.js';
import { type Host, hostText } from '../host.js';
import { HOLD_LOCK, LINE_MARK } from './scripts.js';

const HEARTBEAT_MS = 10 * SECOND_MS;
/** Long enough to type a passphrase. */
const LOGIN_MS_MAX = 2 * MINUTE_MS;
/** Long enough to send the program over a thin link. */
const SCRIPT_MS_MAX = 30 * MINUTE_MS;
const ERROR_CHARACTERS_MAX = 2_000;
/** The exit status of ssh for its own failures. */
const SSH_FAILED = 255;

const AS_ROOT = 'exec $([ "$(id -u)" = 0 ] || echo sudo -n) sh -c "$0" sh "$@"';
const OPTIONS = [
  'ConnectTimeout=10',
  'ServerAliveInterval=5',
  'ServerAliveCountMax=4',
  'ControlPersist=no',
  'RemoteCommand=none',
];

export interface Script {
  readonly text: string;
  readonly argument?: string;
  readonly input?: string | Readable;
  /** Gets the marked lines of the output, without their mark. */
  readonly onLine?: (line: string) => void;
}

export interface SshOptions {
  readonly env: NodeJS.ProcessEnv;
  /** Somebody can answer the questions of ssh, such as the one about a new host key. */
  readonly isInteractive: boolean;
  readonly signal: AbortSignal;
}

interface Connection {
  readonly host: Host;
  readonly socket: string;
  readonly master: ChildProcessWithoutNullStreams;
}

export class Ssh implements Disposable {
  readonly #options: SshOptions;
  readonly #sockets = mkdtempSync(join(tmpdir(), 'sexton-'));
  readonly #connections = new Map<string, Connection>();
  readonly #failures = new Map<string, string>();
  #socketCount = 0;

  constructor(options: SshOptions) {
    this.#options = options;
  }

  /** Tries each host once. Throws ClusterFailure if another command has the lock of one. */
  async connect(hosts: readonly Host[]): Promise<void> {
    const untried = hosts.filter(({ name }) => !this.#connections.has(name) && !this.#failures.has(name));
    // Several questions at once would share one terminal.
    if (this.#options.isInteractive) for (const host of untried) await this.#connect(host);
    else await Promise.all(untried.map((host) => this.#connect(host)));
  }

  /** Why {@link connect} has failed. Undefined: it has not. */
  failureOf(host: string): string | undefined {
    return this.#failures.get(host);
  }

  /** Throws ClusterFailure. */
  async run(name: string, { text, argument, input = '', onLine }: Script): Promise<void> {
    const connection = this.#connections.get(name);
    // ssh would connect again, and run the script without the lock.
    if (
      connection === undefined ||
      connection.master.exitCode !== null ||
      connection.master.signalCode !== null
    )
      throw new ClusterFailure(`${name}: the ssh connection was lost`);
    const words = argument === undefined ? [text] : [text, argument];
    const child = this.#spawn(connection.host, ['-o', 'ControlMaster=no', '-S', connection.socket], words);
    const source = typeof input === 'string' ? Readable.from([input]) : input;
    const sent = pipeline(source, child.stdin).then(() => undefined, errorText);
    const limit = setTimeout(() => child.kill(), SCRIPT_MS_MAX);
    const { status, error } = await this.#ending(child, onLine).finally(() => clearTimeout(limit));
    if (status === 0) return;
    const lost = status === SSH_FAILED ? 'the ssh connection was lost' : undefined;
    const slow = status === null ? `no answer within ${SCRIPT_MS_MAX / MINUTE_MS} minutes` : undefined;
    throw new ClusterFailure(
      `${name}: ${error || (lost ?? slow ?? (await sent) ?? `a script ended with status ${status}`)}`,
    );
  }

  [Symbol.dispose](): void {
    for (const { master } of this.#connections.values()) master.stdin.end();
    rmSync(this.#sockets, { recursive: true, force: true });
  }

  async #connect(host: Host): Promise<void> {
    const socket = join(this.#sockets, String(this.#socketCount++));
    const master = this.#spawn(host, ['-o', 'ControlMaster=yes', '-S', socket], [HOLD_LOCK]);
    // A write after the end of ssh fails, and the next script reports that end.
    master.stdin.on('error', () => undefined);
    const heartbeats = setInterval(
      () => master.stdin.writable && master.stdin.write('.'),
      HEARTBEAT_MS,
    ).unref();
    const limit = setTimeout(() => master.kill(), LOGIN_MS_MAX);
    const answer = Promise.withResolvers<string>();
    const ending = this.#ending(master, answer.resolve).finally(() => clearInterval(heartbeats));
    const first = await Promise.race([answer.promise, ending]).finally(() => clearTimeout(limit));
    if (first === 'held') this.#connections.set(host.name, { host, socket, master });
    else if (typeof first !== 'string') this.#failures.set(host.name, first.error || 'no answer');
    else
      throw refusal(
        `${host.name}: another 'sexton cluster' is at work on this host, or two names in HOSTS are the same machine`,
      );
  }

  #spawn(host: Host, options: readonly string[], words: readonly string[]): ChildProcessWithoutNullStreams {
    const { env, isInteractive, signal } = this.#options;
    signal.throwIfAborted();
    const settings = [...OPTIONS, ...(isInteractive ? [] : ['BatchMode=yes'])].flatMap((each) => [
      '-o',
      each,
    ]);
    const command = ['sh', '-c', ...[AS_ROOT, ...words].map(quoted)].join(' ');
    return spawn('ssh', ['-T', ...settings, ...options, '--', hostText(host), command], { env, signal });
  }

  /** `status` null: a time limit has ended ssh. */
  #ending(
    child: ChildProcessWithoutNullStreams,
    onLine: Script['onLine'],
  ): Promise<{ readonly status: number | null; readonly error: string }> {
    let error = '';
    child.stderr
      .setEncoding('utf8')
      .on('data', (part: string) => (error = (error + part).slice(-ERROR_CHARACTERS_MAX)));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const at = line.indexOf(LINE_MARK);
      if (at >= 0) onLine?.(line.slice(at + LINE_MARK.length));
    });
    return new Promise((resolve, reject) => {
      child.once('error', (cause) => reject(new ClusterFailure(`ssh cannot be run: ${errorText(cause)}`)));
      // ssh ends with its own status after a signal.
      child.once('close', (status) =>
        resolve({ status: child.killed ? null : status, error: error.replaceAll('\r', '').trim() }),
      );
    });
  }
}
