/**
 * The name of a Parseable node: the URL of its HTTP port, such as `http://ingest-1:8000`. The same text is the node id
 * of its session. `sexton session list` and `sexton parseable release` therefore use the same name.
 */
import { invalidArgument } from '../../shared/errors.js';

/** The limit for the node id of a session. */
const NODE_ID_BYTES_MAX = 255;

/**
 * Accepts `http://host:port`, `https://host/path`, and `host:port` as in Parseable's own settings, which means http.
 * Returns the normalised URL. `field` is the name in the error.
 */
export function parseNodeUrl(text: string, field: string): string {
  const spelt = /^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `http://${text}`;
  const url = URL.canParse(spelt) ? new URL(spelt) : undefined;
  if (url === undefined || url.hostname === '' || !['http:', 'https:'].includes(url.protocol)) {
    throw invalidArgument(field, `is not the URL of a node, for example http://ingest-1:8000`);
  }
  if (url.username !== '' || url.password !== '') {
    throw invalidArgument(field, 'contains credentials; set P_USERNAME and P_PASSWORD instead');
  }
  if (url.search !== '' || url.hash !== '') {
    throw invalidArgument(field, `must have only a host, a port and a path: ${url.host}${url.pathname}`);
  }
  const node = `${url.protocol}//${url.host}${url.pathname.replace(/\/+$/, '')}`;
  if (Buffer.byteLength(node) > NODE_ID_BYTES_MAX) {
    throw invalidArgument(field, `is longer than ${NODE_ID_BYTES_MAX} bytes`);
  }
  return node;
}

/** `listed`: any text from Parseable's list of nodes. `url`: from {@link parseNodeUrl}. */
export function isSameNodeUrl(listed: string, url: string): boolean {
  return URL.canParse(listed) && new URL(listed).href.replace(/\/+$/, '') === url;
}

/** A server listens on such an address, but it names no machine. */
export function isWildcardUrl(url: string): boolean {
  return ['0.0.0.0', '[::]'].includes(new URL(url).hostname);
}

export function isLoopbackUrl(url: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);
}

/** The IP addresses of a host. It has none if the lookup fails. */
export type LookUp = (host: string) => Promise<readonly string[]>;

/** Two URLs lead to the same node if they have one of these texts in common. */
export async function targetsOf(url: string, lookUp: LookUp): Promise<readonly string[]> {
  const { protocol, hostname, port, pathname } = new URL(url);
  const addresses = new Set(await lookUp(hostname.replace(/^\[|\]$/g, '')));
  return [...addresses].map((address) => [protocol, address, port, pathname].join(' '));
}
