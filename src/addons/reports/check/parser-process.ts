/**
 * Parses the files of other programs in a child process, one at a time, with limits on memory and time. The process starts
 * with the first file, ends when it is idle, and is replaced after any failure.
 *
 * A worker thread would save a copy, but V8 ends the whole process if a single allocation exceeds a thread's limit.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { UnreadableFile } from '../../../service/bucket-layout/live-format.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { packagePath } from '../../../shared/package-path.js';
import { WeightedSemaphore } from '../../../shared/semaphore.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import type { MetadataParser, ParseAnswer, ParseRequest } from './parse-file.js';
import type { FromParser, ToParser } from './parser-main.js';

export interface ParserLimits {
  readonly heapMibMax: number;
  readonly fileMsMax: number;
  readonly idleMs: number;
}

export const PARSER_LIMITS: ParserLimits = { heapMibMax: 256, fileMsMax: 120_000, idleMs: 60_000 };

const PIECE_BYTES = 256 * 1024;

export class ParserProcess implements MetadataParser {
  readonly #clock: Clock;
  readonly #limits: ParserLimits;
  readonly #turn = new WeightedSemaphore(1);
  #child: Child | undefined;
  #idle: Timer | undefined;

  constructor(clock: Clock, limits: ParserLimits = PARSER_LIMITS) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Undefined: no process runs. */
  get pid(): number | undefined {
    return this.#child?.isAlive === true ? this.#child.pid : undefined;
  }

  parse(request: ParseRequest, bytes: Uint8Array, signal: AbortSignal): Promise<ParseAnswer> {
    const { heapMibMax, fileMsMax, idleMs } = this.#limits;
    const error = (): Error =>
      new UnreadableFile('oversized', `takes more than ${fileMsMax / 1_000} s to read`);
    return this.#turn.run(1, signal, async () => {
      this.#idle?.cancel();
      const child = this.#child?.isAlive === true ? this.#child : (this.#child = new Child(heapMibMax));
      try {
        const limit = { clock: this.#clock, limitMs: fileMsMax, error, signal };
        const answer = await withTimeLimit(limit, () => child.parse(request, bytes));
        this.#idle = this.#clock.setTimer(idleMs, () => this.stop());
        return answer;
      } catch (failure) {
        this.stop();
        if (!(failure instanceof UnreadableFile)) throw failure;
        return { kind: 'unreadable', fault: failure.fault, message: failure.message };
      }
    });
  }

  /** Ends the process. Another file starts a new one. */
  stop(): void {
    this.#idle?.cancel();
    this.#child?.kill();
    this.#child = undefined;
  }
}

/** Two processes, for a caller whose speed depends on parsing. The second starts only when the first is busy. */
export class ParserPair implements MetadataParser {
  readonly #parsers: readonly [Loaded, Loaded];

  constructor(clock: Clock) {
    const idle = (): Loaded => ({ process: new ParserProcess(clock), files: 0 });
    this.#parsers = [idle(), idle()];
  }

  parse(request: ParseRequest, bytes: Uint8Array, signal: AbortSignal): Promise<ParseAnswer> {
    const [first, second] = this.#parsers;
    const parser = first.files <= second.files ? first : second;
    parser.files++;
    return parser.process.parse(request, bytes, signal).finally(() => parser.files--);
  }

  stop(): void {
    for (const parser of this.#parsers) parser.process.stop();
  }
}

interface Loaded {
  readonly process: ParserProcess;
  /** Those that it parses or that wait for it. */
  files: number;
}

class Child {
  isAlive = true;
  readonly #process: ChildProcess;
  #file: { parts: Uint8Array[]; resolve(answer: ParseAnswer): void; reject(error: Error): void } | undefined;

  constructor(heapMibMax: number) {
    // Tests and tools run the sources.
    const isSource = import.meta.url.endsWith('.ts');
    const loader = isSource
      ? ['--import', pathToFileURL(packagePath('node_modules/tsx/dist/loader.mjs')).href]
      : [];
    this.#process = fork(
      packagePath(
        isSource ? 'src/addons/reports/check/parser-main.ts' : 'dist/addons/reports/check/parser-main.js',
      ),
      {
        execArgv: [`--max-old-space-size=${heapMibMax}`, '--max-semi-space-size=8', ...loader],
        // It gets no credentials, and no NODE_OPTIONS. A loader may need the library path.
        env: { LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'] },
        serialization: 'advanced',
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      },
    );
    let output = '';
    this.#process
      .on('message', (message: FromParser) => this.#receive(message))
      .on('error', (error) => this.#end(new Error(`the parser process cannot run: ${error.message}`)))
      .on('close', (status, signal) => {
        const cause = /^\w*Error.*/m.exec(output)?.[0];
        this.#end(
          output.includes('heap out of memory')
            ? new UnreadableFile('oversized', `needs more than ${heapMibMax} MiB of memory to read`)
            : new Error(
                `the parser process ended with ${signal ?? `status ${status}`}${cause === undefined ? '' : `: ${cause}`}`,
              ),
        );
      });
    this.#process.stderr?.on(
      'data',
      (text: Buffer) => (output = (output + text.toString()).slice(0, 16_384)),
    );
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  parse(request: ParseRequest, bytes: Uint8Array): Promise<ParseAnswer> {
    return new Promise((resolve, reject) => {
      this.#file = { parts: [], resolve, reject };
      this.#sendFile(request, bytes).catch(reject);
    });
  }

  kill(): void {
    // A process that could not start has no id, and Node would then signal the whole process group.
    if (this.pid !== undefined) this.#process.kill('SIGKILL');
  }

  /** Each piece waits for the one before, so the file is not copied as a whole. */
  async #sendFile(request: ParseRequest, bytes: Uint8Array): Promise<void> {
    await this.#send({ kind: 'begin', sizeBytes: bytes.length });
    for (let at = 0; at < bytes.length && this.isAlive; at += PIECE_BYTES) {
      await this.#send({ kind: 'piece', bytes: bytes.subarray(at, at + PIECE_BYTES) });
      // A write that the pipe accepts at once does not return to the event loop.
      if (at > 0) await nextTurn();
    }
    await this.#send({ kind: 'parse', request });
  }

  /** If the write fails, the process has ended, and its events have the cause. */
  #send(message: ToParser): Promise<void> {
    return new Promise((resolve) => {
      if (this.#process.connected) this.#process.send(message, () => resolve());
      else resolve();
    });
  }

  #receive(message: FromParser): void {
    const file = this.#file;
    if (message.kind === 'part') {
      file?.parts.push(message.bytes);
      return;
    }
    this.#file = undefined;
    if (message.kind === 'failed') file?.reject(new Error(`the parser failed: ${message.cause}`));
    else file?.resolve(message.kind === 'parsed' ? { ...message, parts: file.parts } : message);
  }

  #end(error: Error): void {
    this.isAlive = false;
    this.#file?.reject(error);
  }
}
