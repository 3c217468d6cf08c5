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
import type { Duration__Output } from '../../../generated/google/protobuf/Duration.js';
import type { Policy__Output } from '../../../generated/sexton/v1/Policy.js';
import type { Stream__Output } from '../../../generated/sexton/v1/Stream.js';
import type { ProcessAlarm } from '../../node/api/alarm.js';
import { durationMs } from '../../../rpc/plain-values.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { LogEvent } from '../../../shared/log-events.js';
import { printableJson } from '../../../shared/text.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { fromTimestamp } from '../convert/time.js';
import { METHOD_PERMISSION } from '../methods.js';
import { LineOutput, type LineOutputOptions } from './line-output.js';

/** No valid value is longer. */
const VALUE_LENGTH_MAX = 1_024;
const METHOD_LENGTH_MAX = 100;
/** Unauthenticated callers get this many lines at once, and then one each minute: less than 1 MiB a day. */
const ANONYMOUS_LINES_MAX = 100;
const ANONYMOUS_LINE_EVERY_MS = MINUTE_MS;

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

/** What a line says about a call: what was asked for, and what a change made of it. None of it is a secret. */
type AccessSubject = Readonly<Record<string, string | number | boolean>>;

/** Copied from the request, unless they are empty, 0 or false. */
const PLAIN_FIELDS = [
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
  'allowMissing',
  'adoptAs',
  'force',
  'execute',
  'discardNewWrites',
  'settled',
  'reason',
  'note',
  'remove',
  'removeThrowawayPrefixes',
] as const;

type Request = Partial<Readonly<Record<(typeof PLAIN_FIELDS)[number], string | number | boolean>>> & {
  readonly target?: object | null;
  readonly ignore?: readonly string[];
  readonly gracePeriod?: Duration__Output | null;
  readonly policy?: Policy__Output | null;
};

/** `response` undefined: the call failed. */
export function accessSubject(request: unknown, response: unknown): AccessSubject {
  const { target, gracePeriod, policy, ignore, ...asked } = (request ?? {}) as Request;
  const { stream, finished } = (response ?? {}) as {
    readonly stream?: Stream__Output | null;
    readonly finished?: boolean;
  };
  // A request may leave these to the catalog. The line says which incarnation and which data were meant.
  const found = stream ? { incarnation: stream.incarnation, prefix: stream.prefix } : {};
  const fields: Request = { ...asked, ...target, ...found };
  const all = {
    ...Object.fromEntries(PLAIN_FIELDS.map((field) => [field, fields[field] || undefined])),
    ignore: ignore?.join(' ') || undefined,
    finished,
    requestedGracePeriodMs: durationMs(gracePeriod),
    gracePeriodMs: gracePeriodMsOf(stream),
    awaitsApproval: stream?.purge?.awaitsApproval === true || undefined,
    defaultGracePeriodMs: durationMs(policy?.defaultGracePeriod),
    minGracePeriodMs: durationMs(policy?.minGracePeriod),
    purgesPerHourMax: policy?.purgesPerHourMax,
    receiptRetentionMs: durationMs(policy?.receiptRetention),
    throwawayPrefixes: policy?.throwawayPrefixes.join(' ') || undefined,
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as AccessSubject;
}

function gracePeriodMsOf(stream: Stream__Output | null | undefined): number | undefined {
  const deleteTimeMs = fromTimestamp(stream?.deleteTime ?? null);
  const purgeAfterMs = fromTimestamp(stream?.purgeAfter ?? null);
  return deleteTimeMs === undefined || purgeAfterMs === undefined ? undefined : purgeAfterMs - deleteTimeMs;
}
