/**
 * Determines what a request asks of Parseable, from its method, target and headers, by the table in calls.ts. Pure.
 *
 * - The target is forwarded byte for byte, and the gateway must read it exactly as the node will. A path is
 *   therefore read as Parseable's router (actix-web) reads it: split at literal slashes, each segment percent-decoded
 *   once, compared case-sensitively.
 * - Some paths lead to an intercepted call only for a more lenient reader: decoded twice, with dot segments, double or
 *   trailing slashes, backslashes, other case, or matrix parameters. Such a path is AMBIGUOUS and is not forwarded,
 *   because a proxy or a later router between the gateway and the node may be such a reader.
 * - The stream of an event is the one that Parseable will use: the stream in the path, otherwise the header
 *   `X-P-Stream`. Amazon Firehose names it inside another header, which replaces the first one. Such an event counts
 *   for both names.
 * - A POST to an unknown path is an event if it names a stream. Later versions of Parseable add such paths, for example
 *   for Prometheus remote write. A query is never an event.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { parseJson } from '../node-answers.js';
import { callAt, CALLS, type Call } from './calls.js';
import type { StreamList } from './list-filter.js';
import type { QueryCall } from './query-filter.js';
import type { StreamKey } from '../stream-key.js';

export type Route =
  /** Events for these streams. Parseable itself refuses events without a name. `isJson`: the call takes plain JSON. */
  | { readonly kind: 'events'; readonly streams: readonly StreamKey[]; readonly isJson?: boolean }
  | { readonly kind: 'create'; readonly stream: StreamKey; readonly isUpdate: boolean }
  | { readonly kind: 'delete'; readonly stream: StreamKey }
  /** Calls between nodes. Clients do not make them. */
  | { readonly kind: 'internal' }
  /** Several streams, for the API or the console. */
  | { readonly kind: 'list'; readonly list: StreamList }
  /** A read of the streams that the body names. */
  | { readonly kind: 'query'; readonly call: QueryCall }
  /** Schema, statistics, retention and so on of one stream. */
  | {
      readonly kind: 'detail';
      readonly stream: StreamKey;
      readonly writes: boolean;
      readonly setsRetention?: true;
      readonly removesRetention?: true;
      readonly removesHotTier?: true;
    }
  /** Parseable's liveness and readiness pages, which load balancers ask. */
  | { readonly kind: 'health' }
  /** The gateway's own pages: the path below `/sexton`, '' for that itself. */
  | { readonly kind: 'own'; readonly path: string }
  | { readonly kind: 'ambiguous'; readonly why: string }
  | { readonly kind: 'other' };

export type RouteKind = Route['kind'];

export interface RequestHead {
  readonly method: string;
  /** As in the request line. */
  readonly target: string;
  readonly headers: IncomingHttpHeaders;
}

export const FIREHOSE_HEADER = 'x-amz-firehose-common-attributes';
/** A path with such a segment is a query, below whatever prefix. Prometheus's API accepts its reads by POST too. */
const QUERY_SEGMENT = /^(?:query(?:_\w+)?|\w+_query|series|labels?|metadata|read|search)$/;
const READS = new Set(['GET', 'HEAD', 'OPTIONS']);
/** `[]` with some white space. The shortest rule, `[["","delete","1d"]]`, has 20 bytes. */
const EMPTY_RETENTION_BYTES_MAX = 8;
/** Each round of decoding removes at least two characters. No honest client encodes three times. */
const DECODINGS_MAX = 5;

export function routeOf(head: RequestHead): Route {
  const { target } = head;
  if (!target.startsWith('/'))
    return ambiguous('the request target must be a path that begins with /, or a plain HTTP URL');
  if (/[#\s]/.test(target)) return ambiguous('the request target holds a # or a space');
  const query = target.indexOf('?');
  const path = query === -1 ? target : target.slice(0, query);
  const segments = path.slice(1).split('/').map(decodeOnce);
  const call = callAt(head.method, segments);
  const read = call && strictRoute(head, segments, call);
  // A browser sends the request itself, and can read its refusal, only if the preflight succeeds.
  if (head.method === 'OPTIONS' && read?.kind === 'detail') return OTHER;
  if (read !== undefined) return read;
  if (looksIntercepted(path))
    return ambiguous(
      'the path can be read in more than one way; write it as in the documentation of Parseable',
    );
  // A proxy behind the gateway may drop empty segments.
  const filled = segments.filter((segment) => segment !== '');
  const lenient = callAt(head.method, filled);
  if (lenient?.kind === 'query' || lenient?.kind === 'list') return lenient;
  const isForQueryNode = lenient !== undefined || filled.some((part) => QUERY_SEGMENT.test(part ?? ''));
  return head.headers['x-p-stream'] === undefined || isForQueryNode ? OTHER : eventsByHeader(head);
}

/** Undefined: to a strict reader, this is not an intercepted path. */
function strictRoute(
  head: RequestHead,
  segments: readonly (string | undefined)[],
  call: Call,
): Route | undefined {
  const nameAt = call.prefix.length;
  switch (call.kind) {
    case 'events':
      return eventsByHeader(head, call.isJson);
    case 'stream':
      return streamRoute(head, segments[nameAt]);
    case 'detail':
      return detailRoute(head, segments[nameAt], segments.slice(nameAt + 1));
    case 'own':
      return ownRoute(segments);
    case 'queryNode':
      return undefined;
    case 'list':
    case 'query':
    case 'health':
    case 'other':
      return call;
  }
}

const OTHER: Route = { kind: 'other' };

function ownRoute(segments: readonly (string | undefined)[]): Route {
  const rest = segments.slice(1);
  return rest.every((segment) => segment !== undefined)
    ? { kind: 'own', path: rest.map((segment) => `/${segment}`).join('') }
    : ambiguous('the path is not valid percent-encoded UTF-8');
}

function streamRoute(head: RequestHead, name: string | undefined): Route {
  if (name === undefined || !isPlain(name)) return badName();
  const stream = { tenant: tenantOf(head), name };
  switch (head.method) {
    case 'POST':
      return { kind: 'events', streams: [stream], isJson: true };
    case 'PUT':
      return { kind: 'create', stream, isUpdate: head.headers['x-p-update-stream'] === 'true' };
    case 'DELETE':
      return { kind: 'delete', stream };
    default:
      return { kind: 'detail', stream, writes: !READS.has(head.method) };
  }
}

function detailRoute(
  head: RequestHead,
  name: string | undefined,
  below: readonly (string | undefined)[],
): Route {
  if (name === undefined || !isPlain(name)) return badName();
  if (!below.every((segment) => segment !== undefined && isPlain(segment)))
    return ambiguous('the path below the stream can be read in more than one way');
  if (below[0]?.toLowerCase() === 'sync') return { kind: 'internal' };
  const writes = !READS.has(head.method);
  const route = { kind: 'detail', stream: { tenant: tenantOf(head), name }, writes } as const;
  if (head.method === 'DELETE' && below.join('/') === 'hottier') return { ...route, removesHotTier: true };
  const isRetention = below[0]?.trim().toLowerCase() === 'retention';
  if (!writes || !isRetention) return route;
  return head.method === 'PUT' && below.length === 1 && isTiny(head)
    ? { ...route, removesRetention: true }
    : { ...route, setsRetention: true };
}

/** A retention is removed by the body `[]`. The length shows this without a read of the body: no rule is that short. */
function isTiny({ headers }: RequestHead): boolean {
  const isPlainBody = headers['content-encoding'] === undefined && headers['transfer-encoding'] === undefined;
  return isPlainBody && Number(headers['content-length']) <= EMPTY_RETENTION_BYTES_MAX;
}

function eventsByHeader(head: RequestHead, isJson = false): Route {
  if (head.method !== 'POST') return OTHER;
  const tenant = tenantOf(head);
  const names = new Set<string>();
  const given = head.headers['x-p-stream'];
  if (typeof given === 'string') names.add(given);
  const firehose = head.headers[FIREHOSE_HEADER];
  if (firehose !== undefined) {
    const name = firehoseStream(String(firehose));
    if (name === undefined) return ambiguous(`the header ${FIREHOSE_HEADER} cannot be read`);
    names.add(name);
  }
  return { kind: 'events', streams: [...names].map((name) => ({ tenant, name })), isJson };
}

/**
 * A member that occurs twice can be read in two ways, and JSON.parse takes the last one. Each must therefore occur only
 * once.
 */
function firehoseStream(text: string): string | undefined {
  const parsed = parseJson(text);
  const attributes = (parsed as { readonly commonAttributes?: unknown } | null)?.commonAttributes;
  const name = (attributes as Readonly<Record<string, unknown>> | null | undefined)?.['X-P-Stream'];
  const isOnce = (member: string): boolean => text.split(`"${member}"`).length === 2;
  if (typeof name !== 'string' || text.includes('\\')) return undefined;
  return isOnce('commonAttributes') && isOnce('X-P-Stream') ? name : undefined;
}

function tenantOf({ headers }: RequestHead): string {
  const tenant = headers['x-p-tenant'];
  return typeof tenant === 'string' ? tenant : '';
}

// -------------------------------------------------------------------------------------------- readings

/**
 * Undefined: not valid. Node passes the target as latin1, one character per byte. The bytes are therefore decoded as
 * UTF-8 here.
 */
function decodeOnce(segment: string): string | undefined {
  // Nearly every segment is plain ASCII.
  if (/^[\w.-]*$/.test(segment)) return segment;
  if (/%(?![0-9a-f]{2})/i.test(segment)) return undefined;
  const bytes = Buffer.from(
    segment.replace(/%([0-9a-f]{2})/gi, (_match, hex: string) => String.fromCharCode(parseInt(hex, 16))),
    'latin1',
  );
  const text = bytes.toString('utf8');
  return Buffer.from(text, 'utf8').equals(bytes) ? text : undefined;
}

/** Contains no separator and no character that another reader might decode, cut or resolve again. */
function isPlain(segment: string): boolean {
  // oxlint-disable-next-line no-control-regex -- control characters are what is looked for.
  return segment !== '' && segment !== '.' && segment !== '..' && !/[/\\%;\u0000-\u001f\u007f]/.test(segment);
}

/**
 * Readers resolve unusual paths, such as `a/;x/..`, in different ways. An unusual path therefore counts as intercepted
 * if it contains an intercepted word anywhere. Any other path counts as intercepted if it leads to an intercepted path.
 */
function looksIntercepted(path: string): boolean {
  let text = path;
  for (let round = 0; round < DECODINGS_MAX; round++) {
    const decoded = text.replace(/%([0-9a-f]{2})/gi, (_match, hex: string) =>
      String.fromCharCode(parseInt(hex, 16)),
    );
    if (decoded === text) break;
    text = decoded;
  }
  const parts = text
    .slice(1)
    .toLowerCase()
    .split(/[/\\;?#]/)
    .map((part) => part.trim());
  const isOdd =
    /[\\;?#]/.test(text) || parts.some((part, at) => /^\.{1,2}$/.test(part) || isGap(part, at, parts));
  return (
    isIntercepted(parts.filter((part) => part !== '')) ||
    (isOdd && parts.some((part) => INTERCEPTED_WORDS.has(part)))
  );
}

/** An empty segment, except at the end. */
function isGap(part: string, at: number, parts: readonly string[]): boolean {
  return part === '' && at < parts.length - 1;
}

/** The paths at which a wrong reading could lose events or a stream. */
const INTERCEPTED_PREFIXES = CALLS.filter(({ kind }) =>
  ['events', 'stream', 'detail', 'own'].includes(kind),
).map(({ prefix }) => prefix);
const INTERCEPTED_WORDS = new Set(INTERCEPTED_PREFIXES.map((prefix) => prefix.at(-1)));

function isIntercepted(parts: readonly string[]): boolean {
  return INTERCEPTED_PREFIXES.some((prefix) => prefix.every((word, at) => word === parts[at]));
}

function ambiguous(why: string): Route {
  return { kind: 'ambiguous', why };
}

function badName(): Route {
  return ambiguous("the stream's name must be letters, digits, - and _, percent-encoded UTF-8 where needed");
}
