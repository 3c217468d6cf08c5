/** The span of a call, in the client and in the server, with the attributes of OpenTelemetry's conventions for gRPC. */
import { status } from '@grpc/grpc-js';
import { SextonError } from '../shared/errors.js';
import { failureName, type Span, type SpanAttributes, type SpanOptions } from '../shared/tracing.js';
import { STATUS_CODE } from './status.js';

/** The header, and in MultiplexCalls the field, that names the caller's span: https://www.w3.org/TR/trace-context/ */
export const TRACEPARENT_HEADER = 'traceparent';

/** For a server these are faults. All other codes answer a request that cannot succeed. */
const FAULTS: ReadonlySet<status> = new Set([
  status.UNKNOWN,
  status.DEADLINE_EXCEEDED,
  status.UNIMPLEMENTED,
  status.INTERNAL,
  status.UNAVAILABLE,
  status.DATA_LOSS,
]);

/** `method`: `package.Service/Method`, which is also the name of the span. */
export function callSpanOptions(kind: 'client' | 'server', method: string): SpanOptions {
  return { kind, attributes: { 'rpc.system.name': 'grpc', 'rpc.method': method } };
}

/** `error` undefined: the call succeeded. */
export function endCallSpan(span: Span, kind: 'client' | 'server', error?: unknown): void {
  const code = error === undefined ? status.OK : codeOf(kind, error);
  span.set({ 'rpc.response.status_code': status[code] });
  const isFault = kind === 'client' ? code !== status.OK : FAULTS.has(code);
  span.end(isFault ? failureName(error) : undefined);
}

/** Ends the client's span of a streaming call. Cancelling is the ordinary way to end one, and therefore no error. */
export function endStreamSpan(span: Span, code: status): void {
  span.set({ 'rpc.response.status_code': status[code] });
  span.end(code === status.OK || code === status.CANCELLED ? undefined : status[code]);
}

/** `endpoint`: `host:port`. */
export function serverAttributes(endpoint: string): SpanAttributes {
  const [, address = endpoint, port = ''] = /^(.*):(\d+)$/.exec(endpoint) ?? [];
  return { 'server.address': address, 'server.port': Number(port) };
}

/** An error that is not ours is a bug of the server, and in the client the caller's own reason to abort the call. */
function codeOf(kind: 'client' | 'server', error: unknown): status {
  if (error instanceof SextonError) return STATUS_CODE[error.reason];
  return kind === 'server' ? status.INTERNAL : status.CANCELLED;
}
