/**
 * Prepares headers for the next hop: removes those that belong to one connection, and adds where a request came from.
 * This happens before the gateway reads the headers of a request. The gateway therefore decides on exactly what the node
 * receives.
 */
import type { IncomingMessage } from 'node:http';

/** By name in lower case. A header that is repeated may have a list of values. */
export type HeaderValues = Record<string, string | string[] | undefined>;

const HOP_BY_HOP = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'proxy-authenticate',
  'proxy-authorization',
  'te',
  'trailer',
  'upgrade',
  'http2-settings',
  // The gateway answers it, when it has decided to forward the request.
  'expect',
]);

/** `transfer-encoding` and `content-length` frame the body. `Connection` cannot remove them, nor `host`. */
const FRAMING = new Set(['transfer-encoding', 'content-length', 'host']);

/** The headers with which a request offers another protocol. */
const OFFER = new Set(['upgrade', 'http2-settings', 'connection']);

/** Only a plain host and port. Readers disagree about where any other authority ends. */
const ABSOLUTE_TARGET = /^https?:\/\/([\w.:[\]-]+)(?:\/|(?=\?)|$)/i;
/** Parseable reads one value of each of these headers. */
const SINGLE_VALUED = /^x-(?:p-|api-key$|amz-firehose-)/;

/** Changes the request. An absolute URL becomes a path and a `Host`, and a header that is repeated with one value counts once. */
export function normalizeHead(req: IncomingMessage): void {
  const { url = '', headers } = req;
  const absolute = url.startsWith('/') ? null : ABSOLUTE_TARGET.exec(url);
  if (absolute !== null) {
    req.url = `/${url.slice(absolute[0].length)}`;
    headers.host = absolute[1];
  }
  for (const name in headers) {
    // Node joins repeated headers with commas.
    if (!headers[name]?.includes(',') || !SINGLE_VALUED.test(name)) continue;
    const [first, ...others] = req.headersDistinct[name] ?? [];
    if (others.every((other) => other === first)) headers[name] = first;
  }
}

/** Changes the headers. Values of earlier proxies are kept and extended. */
export function addForwarded({ headers, socket: { remoteAddress } }: IncomingMessage): void {
  const before = headers['x-forwarded-for'];
  if (remoteAddress !== undefined) {
    const trail = typeof before === 'string' && before !== '' ? `${before}, ` : '';
    headers['x-forwarded-for'] = `${trail}${remoteAddress}`;
  }
  headers['x-forwarded-proto'] ??= 'http';
  if (headers.host !== undefined) headers['x-forwarded-host'] ??= headers.host;
}

/** Changes `headers`. Also removes the headers that `Connection` names. */
export function removeHopByHop(headers: HeaderValues): void {
  const named =
    headers['connection']
      ?.toString()
      .split(',')
      .map((token) => token.trim().toLowerCase()) ?? [];
  for (const name in headers) {
    const isHopByHop = HOP_BY_HOP.has(name) || (named.includes(name) && !FRAMING.has(name));
    if (isHopByHop) Reflect.deleteProperty(headers, name);
  }
}

/** The length of a body. Infinity: it comes in chunks. Undefined: the headers do not say. */
export function bodyBytesOf(headers: HeaderValues): number | undefined {
  if (headers['transfer-encoding'] !== undefined) return Infinity;
  const length = headers['content-length'];
  return length === undefined ? undefined : Number(length);
}

/** Names and values in turn. undici frames the body anew. */
export function headersForNode({ headers }: IncomingMessage): string[] {
  const list: string[] = [];
  for (const name in headers) {
    const value = headers[name] ?? [];
    // undici refuses any other encoding.
    if (name === 'transfer-encoding' && String(value).toLowerCase() === 'chunked') continue;
    if (typeof value === 'string') list.push(name, value);
    else for (const each of value) list.push(name, each);
  }
  return list;
}

/** Changes the headers of the answer. Node frames the body anew, in a way that the client understands. */
export function headersForClient(headers: HeaderValues): HeaderValues {
  removeHopByHop(headers);
  if (headers['transfer-encoding'] === 'chunked') delete headers['transfer-encoding'];
  return headers;
}

/**
 * Only WebSockets are forwarded. Any other offer of a protocol is ignored, as the standard allows. An example is h2c, with which
 * some clients begin every plain connection.
 */
export function isWebSocket({ method, headers }: IncomingMessage): boolean {
  const hasBody = (bodyBytesOf(headers) ?? 0) > 0;
  return method === 'GET' && !hasBody && headers.upgrade?.toLowerCase() === 'websocket';
}

/** The head of a request without its offer of another protocol, as bytes on the wire. */
export function headWithoutOffer(req: IncomingMessage): Buffer {
  const { method = '', url = '', httpVersion, rawHeaders, headers } = req;
  const kept = (headers.connection ?? '')
    .split(',')
    .map((token) => token.trim())
    .filter((token) => token !== '' && !OFFER.has(token.toLowerCase()));
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] ?? '';
    if (!OFFER.has(name.toLowerCase())) lines.push(`${name}: ${rawHeaders[at + 1] ?? ''}`);
  }
  if (kept.length > 0) lines.push(`connection: ${kept.join(', ')}`);
  // latin1 preserves the original bytes of the headers.
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
}
