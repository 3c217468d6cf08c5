/** Calls that gRPC has not seen yet. Setting a call up costs more than refusing it, so these work on the HTTP/2 stream. */
import { status } from '@grpc/grpc-js';
import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { type CallStatus, toCallStatus } from '../../../rpc/status.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import { type Lane, OVERLOAD_REFUSAL } from '../admission/call-admission.js';
import { ENCODINGS } from '../admission/inflater.js';
import { SERVED_METHODS } from '../methods.js';
import { isKnownEncoding } from './compressed-calls.js';

export type CallHandler = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;

export const GRPC_CONTENT_TYPE = 'application/grpc';
const TIMEOUT_HEADER = 'grpc-timeout';
/** As gRPC's protocol over HTTP/2 defines them. */
const TIMEOUT = /^(\d{1,8})([HMSmun])$/;
const UNIT_MS: Readonly<Record<string, number>> = {
  H: HOUR_MS,
  M: MINUTE_MS,
  S: 1000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};
const TIMEOUT_DIGITS_MAX = 99_999_999;

const LANE_OF_PATH: ReadonlyMap<unknown, Lane> = new Map(
  Object.values(SERVED_METHODS).map(({ definition, lane }) => [definition.path, lane]),
);

const ACCEPTED_ENCODINGS = ['identity', ...Object.keys(ENCODINGS)].join(',');
const UNKNOWN_ENCODING: OutgoingHttpHeaders = {
  ...endingWith(status.UNIMPLEMENTED, `grpc-encoding must be one of ${ACCEPTED_ENCODINGS}`),
  'grpc-accept-encoding': ACCEPTED_ENCODINGS,
};
const OVERLOADED = headersOf(toCallStatus(OVERLOAD_REFUSAL));

/** Health checks have no row in the table of methods, and must be answered under load. */
export function laneOf(headers: IncomingHttpHeaders): Lane {
  return LANE_OF_PATH.get(headers[':path']) ?? 'control';
}

/** Infinity: the call has no timeout, or one that is left to gRPC to judge. */
export function timeoutMsOf(headers: IncomingHttpHeaders): number {
  const [, count, unit = ''] = TIMEOUT.exec(String(headers[TIMEOUT_HEADER])) ?? [];
  return count === undefined ? Infinity : Number(count) * (UNIT_MS[unit] ?? Infinity);
}

/** gRPC counts the timeout from when it sees the call. A wait does not matter to a timeout of more than a day. */
export function shortenTimeout(headers: IncomingHttpHeaders, leftMs: number): void {
  if (leftMs <= TIMEOUT_DIGITS_MAX) headers[TIMEOUT_HEADER] = `${Math.max(1, Math.floor(leftMs))}m`;
}

export function isClosed(stream: ServerHttp2Stream): boolean {
  return stream.destroyed || stream.closed;
}

/** Refuses an unknown compression, and says which ones this node accepts. */
export function beginCall(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  handle: CallHandler,
): void {
  if (isClosed(stream)) return;
  const encoding = headers['grpc-encoding'] ?? 'identity';
  if (encoding === 'identity' || isKnownEncoding(encoding)) handle(stream, headers);
  else end(stream, UNKNOWN_ENCODING);
}

export function refuseOverload(stream: ServerHttp2Stream): void {
  end(stream, OVERLOADED);
}

export function endWith(stream: ServerHttp2Stream, ended: CallStatus): void {
  end(stream, headersOf(ended));
}

function headersOf({ code, details, metadata }: CallStatus): OutgoingHttpHeaders {
  // The detour through bytes replaces half of a surrogate pair, for which `encodeURI` would throw.
  const message = encodeURI(Buffer.from(details).toString());
  return { ...endingWith(code, message), ...metadata.toHttp2Headers() };
}

function end(stream: ServerHttp2Stream, headers: OutgoingHttpHeaders): void {
  if (!isClosed(stream)) stream.respond(headers, { endStream: true });
  stream.resume();
}

function endingWith(grpcStatus: status, message: string): OutgoingHttpHeaders {
  return { 'content-type': GRPC_CONTENT_TYPE, 'grpc-status': grpcStatus, 'grpc-message': message };
}
