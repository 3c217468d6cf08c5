/** The names of hosts. Only letters, digits and a few signs are accepted, so that a name is never an option of ssh or a path. */
import { isIPv6 } from 'node:net';
import { invalidArgument } from '../../shared/errors.js';
import { GRPC_PORT } from './layout.js';

export const HOSTS_MAX = 9;

const USER = /^\w[\w.-]{0,63}$/;
const DNS_NAME_OR_IPV4 =
  /^(?=.{1,253}$)[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$/i;

export interface Host {
  /** A DNS name or an IP address. ssh, the members and the clients all reach the host by it. */
  readonly name: string;
  /** Undefined: ssh chooses the user. */
  readonly user: string | undefined;
}

/** Accepts `HOST` and `USER@HOST`. Throws INVALID_ARGUMENT. */
export function parseHost(field: string, text: string): Host {
  const at = text.lastIndexOf('@');
  const user = at < 0 ? undefined : text.slice(0, at);
  const name = text.slice(at + 1).replace(/^\[(.*)\]$/, '$1');
  const isName = DNS_NAME_OR_IPV4.test(name) || (isIPv6(name) && !name.includes('%'));
  if (!isName || (user !== undefined && !USER.test(user)))
    throw invalidArgument(
      field,
      `'${text}' is not HOST or USER@HOST, with a DNS name or an IP address; a port for ssh belongs in ~/.ssh/config`,
    );
  return { name, user };
}

/** Commas or spaces separate the hosts. Throws INVALID_ARGUMENT. */
export function parseHosts(field: string, text: string): readonly Host[] {
  const hosts = text
    .split(/[\s,]+/)
    .filter((word) => word !== '')
    .map((word) => parseHost(field, word));
  if (hosts.length === 0 || hosts.length > HOSTS_MAX)
    throw invalidArgument(field, `must name 1 to ${HOSTS_MAX} hosts`);
  const names = hosts.map(({ name }) => name.toLowerCase());
  const repeated = names.find((name, at) => names.indexOf(name) !== at);
  if (repeated !== undefined) throw invalidArgument(field, `names ${repeated} twice`);
  return hosts;
}

export function hostText({ name, user }: Host): string {
  return user === undefined ? name : `${user}@${name}`;
}

/** The address of the member on a host. */
export function addressOf(name: string): string {
  return name.includes(':') ? `[${name}]:${GRPC_PORT}` : `${name}:${GRPC_PORT}`;
}
