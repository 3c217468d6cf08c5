/**
 * Who changed what, and who was refused: one JSON line for each such call, apart from the log of the process. Reads that
 * succeed are not in it.
 *
 *     {"time":"2026-01-31T12:00:00.000Z","principal":"alice","role":"operator","peer":"10.0.0.7:51234",
 *      "method":"StreamService/DeleteStream","name":"web","requestId":"…","result":"OK"}
 *
 * Lines are written in the background. If the disk does not keep up, lines are dropped, and the log of the process says how many.
 */
import { appendFile, rename, stat } from 'node:fs/promises';
import { METHOD_PERMISSION, type Principal } from '../../access/roles.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import type { LogEvent } from '../../shared/log-events.js';
import type { Logger } from '../../shared/logger.js';

const QUEUE_LENGTH_MAX = 16 * 1024 * 1024;
const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** `path.1` is the newest. */
const OLD_FILES = 5;

/** The fields of requests that say what a call was about. None is a secret. */
const SUBJECT_FIELDS = [
  'tenant',
  'name',
  'incarnation',
  'prefix',
  'nodeId',
  'sessionId',
  'memberId',
  'targetMemberId',
  'address',
  'requestId',
  'validateOnly',
] as const;

/** On the line of a refused call. */
const DENIED: { readonly event: LogEvent } = { event: 'access.denied' };

export interface AccessLogOptions {
  /** '-' = stdout. */
  readonly path: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default 64 MiB. Then the file is renamed, and the five newest ones are kept. */
  readonly fileBytesMax?: number;
}

export class AccessLog {
  readonly #options: AccessLogOptions;
  #lines: string[] = [];
  #queued = 0;
  #dropped = 0;
  #writing: Promise<void> | undefined;

  constructor(options: AccessLogOptions) {
    this.#options = options;
  }

  /** `error` undefined: the call succeeded. */
  record(method: string, peer: string, principal: Principal, request: unknown, error?: unknown): void {
    const result = error === undefined ? 'OK' : error instanceof SextonError ? error.reason : 'INTERNAL';
    const refused = result === 'PERMISSION_DENIED' ? (error as SextonError).metadata : undefined;
    const known = result === 'UNAUTHENTICATED' ? undefined : principal;
    if (!isRefusal(error) && METHOD_PERMISSION.get(method) === 'read') return;
    const line = `${JSON.stringify({
      time: new Date(this.#options.clock.wallMs()).toISOString(),
      ...(isRefusal(error) ? DENIED : {}),
      ...(refused ?? (known === undefined ? {} : { principal: known.name ?? '', role: known.role })),
      peer,
      method,
      ...subjectOf(request),
      result,
    })}\n`;
    if (this.#queued + line.length > QUEUE_LENGTH_MAX) {
      this.#dropped++;
      return;
    }
    this.#lines.push(line);
    this.#queued += line.length;
    this.#writing ??= this.#write();
  }

  /** Resolves when everything recorded so far is written or given up. */
  async close(): Promise<void> {
    await this.#writing;
  }

  async #write(): Promise<void> {
    const { path, logger } = this.#options;
    // Lines of one turn of the event loop are written together.
    await new Promise((resolve) => setImmediate(resolve));
    while (this.#lines.length > 0) {
      const lines = this.#lines;
      this.#lines = [];
      this.#queued = 0;
      try {
        const text = lines.join('');
        if (path === '-') await print(text);
        else await this.#append(text);
      } catch (error) {
        this.#dropped += lines.length;
        logger.error(
          { event: 'access_log.failed', path, cause: errorText(error) },
          'the access log cannot be written',
        );
      }
      if (this.#dropped > 0)
        logger.error(
          { event: 'access_log.failed', path, lines: this.#dropped },
          'lines of the access log are lost',
        );
      this.#dropped = 0;
    }
    this.#writing = undefined;
  }

  async #append(text: string): Promise<void> {
    const { path, fileBytesMax = FILE_BYTES_MAX } = this.#options;
    await appendFile(path, text, { mode: 0o640 });
    if ((await stat(path)).size < fileBytesMax) return;
    for (let at = OLD_FILES - 1; at >= 1; at--)
      await rename(`${path}.${at}`, `${path}.${at + 1}`).catch(unlessMissing);
    await rename(path, `${path}.1`);
  }
}

/** Whether access control has refused the caller. */
export function isRefusal(error: unknown): boolean {
  return (
    error instanceof SextonError &&
    (error.reason === 'UNAUTHENTICATED' || error.reason === 'PERMISSION_DENIED')
  );
}

function print(text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => {
      if (error) reject(error);
      else resolve();
    });
  });
}

function subjectOf(request: unknown): object {
  if (typeof request !== 'object' || request === null) return {};
  const fields = request as Readonly<Record<string, unknown>>;
  return Object.fromEntries(
    SUBJECT_FIELDS.filter((field) => Boolean(fields[field])).map((field) => [field, fields[field]]),
  );
}

function unlessMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}
