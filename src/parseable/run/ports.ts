/** Checks the addresses of the parts. Another program on one of them would answer in place of a part. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { SextonClient } from '../../client/index.js';
import { delay, systemClock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { FatalError } from '../../shared/fatal.js';
import { SECOND_MS } from '../../shared/time-units.js';
import { parseListen } from '../gateway/options.js';

const ASK_TIMEOUT_MS = 2 * SECOND_MS;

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

/** Throws FatalError PORT_IN_USE, or INVALID_ARGUMENT for an address that this machine cannot use. */
export async function requireFree(flag: string, address: string): Promise<void> {
  const error = address === 'off' ? undefined : await listenError(address);
  if (error === undefined) return;
  if (error.code !== 'EADDRINUSE') throw invalidArgument(flag, `cannot be used: ${errorText(error)}`);
  throw new FatalError(
    'PORT_IN_USE',
    `another program uses ${address}. It may be Parseable or another Sexton. Stop it, or choose another address with ${flag}`,
  );
}

/** Like {@link requireFree}, but leaves the port alone, because the running service has it. */
export function requireOwnHost(flag: string, address: string): Promise<void> {
  return requireFree(flag, address.replace(/:\d+$/, ':0'));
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
