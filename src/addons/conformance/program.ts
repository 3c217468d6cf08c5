/**
 * The program under test. It is started again when it ends, as a supervisor would do, because a client may end itself instead of
 * starting over. It has a process group of its own, so that what it starts ends with it (`npx`, `go run`).
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import { ScenarioFailure } from './scenario-failure.js';

const OUTPUT_CHARACTERS_MAX = 4_000;
const RESTARTS_MAX = 5;

export interface ProgramOptions {
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** Called before each start. */
  readonly env: () => NodeJS.ProcessEnv;
  readonly onStart: () => void;
  /** The program cannot be started, or ends again and again. */
  readonly onFailed: (error: Error) => void;
}

export class Program {
  readonly #options: ProgramOptions;
  #child: ChildProcess | undefined;
  #starts = 0;
  #isStopping = false;
  #output = '';

  constructor(options: ProgramOptions) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** The last part of what the program has printed. */
  get output(): string {
    return this.#output;
  }

  start(): void {
    const [file = '', ...args] = this.#options.command;
    const { env, onStart, onFailed } = this.#options;
    onStart();
    const child = spawn(file, args, { env: env(), detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    this.#starts += 1;
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (bytes: Buffer) => {
        this.#output = (this.#output + bytes.toString()).slice(-OUTPUT_CHARACTERS_MAX);
      });
    child.once('error', (error) => {
      this.#child = undefined;
      onFailed(new SextonError('INVALID_ARGUMENT', `cannot start the program: ${errorText(error)}`));
    });
    child.once('exit', (code, signal) => {
      this.#child = undefined;
      if (this.#isStopping) return;
      if (this.#starts > RESTARTS_MAX)
        onFailed(
          new ScenarioFailure(
            `the program ended ${this.#starts} times, the last time with ${signal ?? code}`,
          ),
        );
      else this.start();
    });
  }

  /** Asks the program to end, and does not start it again. */
  stop(): void {
    this.#isStopping = true;
    this.#signal('SIGTERM');
  }

  kill(): void {
    this.#isStopping = true;
    this.#signal('SIGKILL');
  }

  #signal(signal: NodeJS.Signals): void {
    const pid = this.#child?.pid;
    if (pid === undefined) return;
    try {
      process.kill(-pid, signal);
    } catch {
      // It has just ended.
    }
  }
}
