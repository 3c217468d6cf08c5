/**
 * Spans, as the code makes them. The package `@opentelemetry/api` comes in as an argument, described here by the few members that
 * are used. Therefore nothing below imports it: not the client library, which stays without that dependency, and not a
 * node without tracing, which never loads it.
 *
 * Where tracing is off, there is no {@link Tracer} and no {@link Span}. The code then pays for a comparison with undefined.
 *
 * Parents are arguments too, not taken from an asynchronous context: group commits, shared rounds and queues mix the work of
 * many callers in one turn of the event loop. Only the client looks up the active span, because that belongs to its caller.
 *
 * An attribute never contains a credential, the key of an object, or the text of an error, which may quote a key.
 */
export type SpanAttributes = Readonly<Record<string, string | number | boolean>>;

/** The module `@opentelemetry/api`, version 1: pass it as it is. */
export interface OpenTelemetryApi {
  readonly context: { active(): unknown };
  readonly trace: {
    getTracer(name: string): ApiTracer;
    setSpan(context: unknown, span: unknown): unknown;
    setSpanContext(context: unknown, spanContext: SpanContext): unknown;
  };
}

interface ApiTracer {
  startSpan(name: string, options: object, context: unknown): ApiSpan;
}

interface ApiSpan {
  spanContext(): SpanContext;
  setAttributes(attributes: SpanAttributes): unknown;
  addEvent(name: string, attributes?: SpanAttributes): unknown;
  setStatus(status: { readonly code: number }): unknown;
  end(): void;
}

interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
}

/** The numbers of OpenTelemetry. */
const KIND = { internal: 0, server: 1, client: 2 } as const;
const STATUS_ERROR = 2;

export interface SpanOptions {
  /** Default: internal. */
  readonly kind?: keyof typeof KIND;
  readonly attributes?: SpanAttributes;
}

export class Tracer {
  readonly #api: OpenTelemetryApi;
  readonly #tracer: ApiTracer;

  constructor(api: OpenTelemetryApi) {
    this.#api = api;
    this.#tracer = api.trace.getTracer('sexton');
  }

  /** Begins a span below the active span of the calling code. Without one it begins a trace. */
  startInContext(name: string, options: SpanOptions): Span {
    return this.#start(name, options, this.#api.context.active());
  }

  /** Begins a span below a span of another process. Without a valid `traceparent` it begins a trace. */
  start(name: string, options: SpanOptions, traceparent?: string): Span {
    const context = this.#api.context.active();
    const parent = traceparent === undefined ? undefined : parseTraceparent(traceparent);
    if (parent === undefined) return this.#start(name, options, context, true);
    return this.#start(name, options, this.#api.trace.setSpanContext(context, parent));
  }

  #start(name: string, { kind = 'internal', attributes }: SpanOptions, context: unknown, root = false): Span {
    const span = this.#tracer.startSpan(name, { kind: KIND[kind], attributes, root }, context);
    return new Span(span, (child, settings) =>
      this.#start(child, settings, this.#api.trace.setSpan(this.#api.context.active(), span)),
    );
  }
}

export class Span {
  readonly #span: ApiSpan;
  /** Begins a span below this one. */
  readonly child: (name: string, options: SpanOptions) => Span;

  constructor(span: ApiSpan, child: (name: string, options: SpanOptions) => Span) {
    this.#span = span;
    this.child = child;
  }

  /** Names this span in a message to another process, as W3C Trace Context defines it. Undefined: no SDK is registered. */
  get traceparent(): string | undefined {
    const { traceId, spanId, traceFlags } = this.#span.spanContext();
    if (/^0*$/.test(traceId)) return undefined;
    return `00-${traceId}-${spanId}-${(traceFlags & 0xff).toString(16).padStart(2, '0')}`;
  }

  set(attributes: SpanAttributes): void {
    this.#span.setAttributes(attributes);
  }

  event(name: string, attributes?: SpanAttributes): void {
    this.#span.addEvent(name, attributes);
  }

  /** Must be called once. `failure`: the kind of the error with which the work ended, see {@link failureName}. */
  end(failure?: string): void {
    if (failure !== undefined) {
      this.#span.setAttributes({ 'error.type': failure });
      this.#span.setStatus({ code: STATUS_ERROR });
    }
    this.#span.end();
  }
}

/** Runs `work` and ends `span` with it. */
export async function spanning<T>(span: Span, work: () => Promise<T>): Promise<T> {
  let failure: string | undefined;
  try {
    return await work();
  } catch (error) {
    failure = failureName(error);
    throw error;
  } finally {
    span.end(failure);
  }
}

/** What an error is, without its text: the reason or kind of our own errors, otherwise the name of the class. */
export function failureName(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  const { reason, kind } = error as { readonly reason?: unknown; readonly kind?: unknown };
  return [reason, kind].find((value) => typeof value === 'string') ?? error.name;
}

/** The length of {@link Span.traceparent}. */
export const TRACEPARENT_LENGTH = 55;

/** Whether the text names a span that is recorded. */
export function isSampled(traceparent: string): boolean {
  return ((parseTraceparent(traceparent)?.traceFlags ?? 0) & 1) === 1;
}

function parseTraceparent(text: string): (SpanContext & { readonly isRemote: true }) | undefined {
  const match = /^(?!ff)[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(?:$|-)/.exec(text);
  if (match === null) return undefined;
  const [, traceId = '', spanId = '', flags = ''] = match;
  return { traceId, spanId, traceFlags: Number.parseInt(flags, 16), isRemote: true };
}
