/** The file that all shippers read. Each line has its number at both ends, so that a piece of a line does not count as the line. */
import { appendFileSync, readdirSync, readFileSync, readlinkSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Wrong } from '../parseable/waiting.js';
import { EVENTS_PER_SECOND } from './verdict.js';

/** A setting that replaces bad bytes must leave these characters alone. */
const NOT_ASCII = 'Jürgen 東京';
const WHOLE_LINE = new RegExp(`event (\\d+) ${NOT_ASCII} .* end \\1\\b`, 's');
/** The quotes make a request larger than its lines. */
const FILLING = '{"path":"/shop/item","status":200} ';
const BACKLOG = { lines: 20_000, bytesEach: 500 };
/** Any 100 of them are more than Parseable takes in one request. */
const LONG_LINES = { lines: 200, bytesEach: 100_000 };
/** Latin-1, half a character, a surrogate, an overlong form, a number beyond Unicode, bytes that UTF-8 never has, and a colour. */
const BAD_BYTES = ['fc', 'e69d', 'eda080', 'c0af', 'f4908080', 'fffe', '1b5b306d'];

/** The numbers of the whole lines among these rows. */
export function numbersOf(rows: readonly string[]): readonly number[] {
  return rows.flatMap((row) => {
    if (!/(event|end) \d/.test(row)) throw new Wrong(`nobody has sent the event ${row.slice(0, 200)}`);
    const number = WHOLE_LINE.exec(row)?.[1];
    return number === undefined ? [] : [Number(number)];
  });
}

export class LogFile {
  readonly path: string;
  written = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(path: string) {
    this.path = path;
  }

  write(middle = Buffer.alloc(0), ending = Buffer.alloc(0)): void {
    const number = ++this.written;
    const parts = [`event ${number} ${NOT_ASCII} `, middle, ` end ${number}`, ending, '\n'];
    appendFileSync(this.path, Buffer.concat(parts.map((part) => Buffer.from(part))));
  }

  /** 30 MB, with long lines and with bytes that are not UTF-8. */
  writeBacklog(): void {
    for (const { lines, bytesEach } of [BACKLOG, LONG_LINES])
      for (let line = 0; line < lines; line++) this.write(Buffer.alloc(bytesEach, FILLING));
    for (const bytes of BAD_BYTES.map((hex) => Buffer.from(hex, 'hex'))) this.write(bytes, bytes);
  }

  startTrickle(): void {
    this.#timer ??= setInterval(() => this.write(), 1_000 / EVENTS_PER_SECOND);
  }

  stopTrickle(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  rotate(): void {
    renameSync(this.path, `${this.path}.1`);
    writeFileSync(this.path, '');
  }

  /** Resolves when no shipper advances in the file any more, whether it has reached the end or has stopped reading. */
  async untilReadersRest(quietMs: number): Promise<void> {
    const seen = new Set<string>();
    let advancedMs = performance.now();
    while (performance.now() - advancedMs < quietMs) {
      await sleep(1_000);
      const before = seen.size;
      for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
        for (const position of this.#positionsOf(pid)) seen.add(`${pid} ${position}`);
      if (seen.size > before) advancedMs = performance.now();
    }
  }

  #positionsOf(pid: string): readonly string[] {
    try {
      return readdirSync(`/proc/${pid}/fd`)
        .filter((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`) === this.path)
        .flatMap((fd) => readFileSync(`/proc/${pid}/fdinfo/${fd}`, 'utf8').split('\n', 1));
    } catch (error) {
      // The process has ended or closed a file meanwhile. The next round looks again.
      if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
      throw error;
    }
  }
}
