/**
 * Who changed what, and who was refused: one JSON line for each such call, apart from the log of the process. Reads that
 * succeed are not in it.
 *
 *     {"time":"2026-01-31T12:00:00.000Z","principal":"alice","role":"operator","peer":"10.0.0.7:51234",
 *      "method":"StreamService/DeleteStream","name":"web","requestId":"…","result":"OK"}
 *
 * Anybody can make a call that is refused. Such calls must not push the other lines out of the log, so their lines have nothing from
 * the request, and only a few are written. A line with `omitted` counts the rest.
 */
import type { Principal } from '../../access/roles.js';
import type { ProcessAlarm } from '../../node/api/alarm.js';
import type { Clock, Timer } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { LogEvent } from '../../shared/log-events.js';
import { printableJson } from '../../shared/text.js';
import { METHOD_PERMISSION } from '../methods.js';
import type { AccessSubject } from './access-subject.js';
import { LineOutput, type LineOutputOptions } from './line-output.js';

/** No valid value is longer. */
const VALUE_LENGTH_MAX = 1_024;
const METHOD_LENGTH_MAX = 100;
/** Unauthenticated callers get this many lines at once, and then one each minute: less than 1 MiB a day. */
const ANONYMOUS_LINES_MAX = 100;
const ANONYMOUS_LINE_EVERY_MS = 60_000;

/** On the line of a refused call. */
const DENIED: { readonly event: LogEvent } = { event: 'access.denied' };

export interface AccessLogOptions extends LineOutputOptions {
  /** True: a caller without a name has not been authenticated. Otherwise no caller has one. */
  readonly hasAccessControl?: boolean;
}

export class AccessLog {
  readonly #clock: Clock;
  readonly #hasAccessControl: boolean;
  readonly #output: LineOutput;
  #anonymousLinesLeft = ANONYMOUS_LINES_MAX;
  #omitted = 0;
  #timer: Timer | undefined;

  constructor(options: AccessLogOptions) {
    this.#clock = options.clock;
    this.#hasAccessControl = options.hasAccessControl ?? false;
    this.#output = new LineOutput(options);
  }

  /** `error` undefined: the call succeeded. */
  record(
    method: string,
    peer: string,
    principal: Principal,
    subject: AccessSubject | undefined,
    error?: unknown,
  ): void {
    if (!isRefusal(error) && METHOD_PERMISSION.get(method) === 'read') return;
    const result = error === undefined ? 'OK' : error instanceof SextonError ? error.reason : 'INTERNAL';
    const refused = result === 'PERMISSION_DENIED' ? (error as SextonError).metadata : undefined;
    const event = isRefusal(error) ? DENIED : {};
    const call = { peer, method: shortened(method, METHOD_LENGTH_MAX) };
    const hasFailedUnnamed = error !== undefined && refused === undefined && principal.name === undefined;
    if (result === 'UNAUTHENTICATED' || (this.#hasAccessControl && hasFailedUnnamed)) {
      this.#writeAnonymous({ ...event, ...call, result });
      return;
    }
    const caller = refused ?? { principal: principal.name ?? '', role: principal.role };
    this.#write({ ...event, ...caller, ...call, ...subject, result });
  }

  alarms(): readonly ProcessAlarm[] {
    const { problem: message } = this.#output;
    return message === undefined ? [] : [{ kind: 'ACCESS_LOG_FAILED', message }];
  }

  /** Resolves when everything recorded so far is written or given up. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#writeOmitted();
    await this.#output.close();
  }

  #writeAnonymous(fields: object): void {
    if (this.#anonymousLinesLeft === 0) this.#omitted++;
    else {
      this.#anonymousLinesLeft--;
      this.#write(fields);
    }
    this.#timer ??= this.#allowMoreLater();
  }

  #allowMoreLater(): Timer {
    return this.#clock.setTimer(ANONYMOUS_LINE_EVERY_MS, () => {
      this.#writeOmitted();
      this.#timer = ++this.#anonymousLinesLeft < ANONYMOUS_LINES_MAX ? this.#allowMoreLater() : undefined;
    });
  }

  #writeOmitted(): void {
    if (this.#omitted > 0) this.#write({ ...DENIED, omitted: this.#omitted, result: 'UNAUTHENTICATED' });
    this.#omitted = 0;
  }

  #write(fields: object): void {
    const line = JSON.stringify(
      { time: new Date(this.#clock.wallMs()).toISOString(), ...fields },
      (_name, value: unknown) => (typeof value === 'string' ? shortened(value, VALUE_LENGTH_MAX) : value),
    );
    this.#output.write(`${printableJson(line)}\n`);
  }
}

/** Whether access control has refused the caller. */
export function isRefusal(error: unknown): boolean {
  return (
    error instanceof SextonError &&
    (error.reason === 'UNAUTHENTICATED' || error.reason === 'PERMISSION_DENIED')
  );
}

function shortened(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax)}… (${text.length} characters)`;
}
