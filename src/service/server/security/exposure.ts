/** Where a node listens, and what anybody who reaches it there can do. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificatePaths } from '../../../rpc/certificate-files.js';
import { IDENTITY_FILE } from '../../storage/files/identity-file.js';

export interface Protection {
  /** Undefined: plain text. */
  readonly tls: CertificatePaths | undefined;
  readonly clusterSecretFile: string | undefined;
  readonly accessFile: string | undefined;
}

export interface Listeners {
  /** `host:port` of the gRPC listener. */
  readonly listen: string;
  /** `host:port`; undefined = no HTTP listener. */
  readonly httpListen: string | undefined;
}

export function hasPeerProof({ tls, clusterSecretFile }: Protection): boolean {
  return clusterSecretFile !== undefined || tls?.caFile !== undefined;
}

/** What anybody on the network could do. */
function gapsOf(protection: Protection): readonly string[] {
  return [
    ...(protection.tls === undefined ? ['can read and change all traffic'] : []),
    // TLS alone refuses nobody: a client certificate is optional, because a caller may have a token instead.
    ...(protection.accessFile === undefined ? ['can delete every stream'] : []),
    ...(hasPeerProof(protection) ? [] : ['can take part as a member']),
  ];
}

export function isProtected(protection: Protection): boolean {
  return gapsOf(protection).length === 0;
}

/** As a sentence. Undefined: the listeners are protected, or on loopback. */
export function insecurityOf(protection: Protection, listeners: readonly string[]): string | undefined {
  const open = listeners.filter((address) => !isLoopback(hostOf(address)));
  if (open.length === 0 || isProtected(protection)) return undefined;
  return `whoever reaches ${open.join(' or ')} ${gapsOf(protection).join(', and ')}`;
}

/**
 * For a node that must not listen on a network. If all members are on loopback, the listeners that no flag has set move there.
 * `own`: this node's address.
 */
export function onLoopback(
  { listen, httpListen }: Listeners,
  defaults: readonly (keyof Listeners)[],
  own: string,
  members: readonly string[],
): Listeners {
  if (![own, ...members].every((address) => isLoopback(hostOf(address)))) return { listen, httpListen };
  // `localhost` may resolve to ::1 alone, and the command line calls 127.0.0.1.
  const host = hostOf(own) === 'localhost' ? '127.0.0.1' : own.slice(0, own.lastIndexOf(':'));
  const moved = (name: keyof Listeners, address: string): string =>
    defaults.includes(name) ? host + address.slice(address.lastIndexOf(':')) : address;
  return {
    listen: moved('listen', listen),
    httpListen: httpListen === undefined ? undefined : moved('httpListen', httpListen),
  };
}

/**
 * Returns a warning if the node listens on the default port, but its address `own` has another port. This is not an error, because
 * a container or a proxy may map one port to the other.
 */
export function portMismatch(
  listen: string,
  defaults: readonly (keyof Listeners)[],
  own: string,
): string | undefined {
  const port = Number(own.slice(own.lastIndexOf(':') + 1));
  if (!defaults.includes('listen') || listen.endsWith(`:${port}`)) return undefined;
  const wanted = `${listen.slice(0, listen.lastIndexOf(':'))}:${port}`;
  return (
    `this node listens on ${listen}, the default of --listen, but members and clients will call it at ${own}. ` +
    `Unless that port is forwarded to this node, start it with --listen ${wanted}`
  );
}

export function isNewDirectory(directory: string): boolean {
  return !existsSync(join(directory, IDENTITY_FILE));
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/** Without the port and the brackets of IPv6. '' = all addresses. */
export function hostOf(address: string): string {
  return address
    .slice(0, address.lastIndexOf(':'))
    .replace(/^\[|\]$/g, '')
    .toLowerCase();
}
