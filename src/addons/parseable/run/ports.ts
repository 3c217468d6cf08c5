/** Checks the addresses of the parts. Another program on one of them would answer in place of a part. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, isIPv4 } from 'node:net';
import type { SextonClient } from '../../../client/index.js';
import { bindError, isAddressMissing } from '../../../shared/bind-error.js';
import { delay, systemClock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { FatalError } from '../../../shared/fatal.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { parseListen } from '../gateway/options.js';

const ASK_TIMEOUT_MS = 2 * SECOND_MS;
const FIRST_OPEN_PORT_FILE = '/proc/sys/net/ipv4/ip_unprivileged_port_start';
const CAP_NET_BIND_SERVICE = 1n << 10n;

/** Returns the reason why nothing can listen at `address` now, or undefined. */
export async function listenError(address: string): Promise<NodeJS.ErrnoException | undefined> {
  const server = createServer().listen(parseListen(address));
  try {
    await once(server, 'listening');
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
  await new Promise((resolve) => server.close(resolve));
  return undefined;
}

/** Throws FatalError PORT_IN_USE, also for an address that may still appear, or INVALID_ARGUMENT for one that cannot be used. */
export async function requireFree(flag: string, address: string): Promise<void> {
  const error = address === 'off' ? undefined : await listenError(address);
  if (error === undefined) return;
  if (isAddressMissing(error)) throw bindError('connections', flag, address, error);
  if (error.code !== 'EADDRINUSE') throw invalidArgument(flag, `cannot be used: ${errorText(error)}`);
  throw new FatalError(
    'PORT_IN_USE',
    `another program uses ${address}. It may be Parseable or another Sexton. Stop it, or choose another address with ${flag}`,
  );
}

/** For `--dry-run`. It leaves the port alone, because the running service has it. Throws INVALID_ARGUMENT. */
export async function requireOwnHost(flag: string, address: string): Promise<void> {
  if (address === 'off') return;
  const error = await listenError(address.replace(/:\d+$/, ':0'));
  if (error !== undefined) throw invalidArgument(flag, `cannot be used: ${errorText(error)}`);
  const { port } = parseListen(address);
  const portMin = lowestAllowedPort();
  if (port !== 0 && port < portMin)
    throw invalidArgument(flag, `cannot be used: this user may not listen on a port below ${portMin}`);
}

/** Returns 0 if the system does not show its rule, as Linux does. */
function lowestAllowedPort(): number {
  if (!existsSync(FIRST_OPEN_PORT_FILE)) return 0;
  const capabilities = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1];
  if (capabilities === undefined || (BigInt(`0x${capabilities}`) & CAP_NET_BIND_SERVICE) !== 0n) return 0;
  return Number(readFileSync(FIRST_OPEN_PORT_FILE, 'utf8'));
}

/**
 * Throws INVALID_ARGUMENT if a listener needs the port of another one, or of a node of Parseable on loopback.
 * `listeners`: addresses that have passed {@link requireOwnHost}, by flag.
 */
export async function requireDistinct(
  listeners: Readonly<Record<string, string>>,
  nodeUrls: readonly string[],
): Promise<void> {
  const nodes = nodeUrls
    .map((url) => new URL(url))
    .filter(({ hostname }) => /^(127\.[\d.]+|\[::1\]|localhost)$/.test(hostname))
    .map(
      ({ hostname, port, protocol }) =>
        ['Parseable', `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`] as const,
    );
  const taken: { readonly user: string; readonly ip: string; readonly port: number }[] = [];
  for (const [user, address] of [...nodes, ...Object.entries(listeners)]) {
    if (address === 'off') continue;
    const { host, port } = parseListen(address);
    const { address: ip } = await lookup(host);
    const other = taken.find(
      (each) => each.user !== user && each.port === port && (covers(each.ip, ip) || covers(ip, each.ip)),
    );
    if (other !== undefined)
      throw invalidArgument(user, `is ${address}, but ${other.user} uses that port; choose another one`);
    taken.push({ user, ip, port });
  }
}

/** A listener on `::` takes the IPv4 addresses too. */
function covers(ip: string, other: string): boolean {
  return ip === other || ip === '::' || (ip === '0.0.0.0' && isIPv4(other));
}

export async function awaitFree(address: string, signal: AbortSignal): Promise<void> {
  while ((await listenError(address)) !== undefined) await delay(systemClock, SECOND_MS, signal);
}

/** Returns the cluster of the node that answers at `endpoint`. Undefined: the program there is not a Sexton that this client can use. */
export async function clusterAt(
  client: SextonClient,
  endpoint: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    return (await client.nodeStatus(endpoint, { signal, timeoutMs: ASK_TIMEOUT_MS })).clusterId;
  } catch (error) {
    if (signal.aborted || !(error instanceof SextonError)) throw error;
    return undefined;
  }
}
