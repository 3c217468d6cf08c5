/** For `--dry-run`, which also works while the service runs: a port may be in use, but only by the part that is to listen there. */
import type { SextonClient } from '../../../client/index.js';
import { systemClock } from '../../../shared/clock.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { HttpCaller, HttpFailure } from '../http-call.js';
import { parseListen } from '../gateway/options.js';
import { clusterAt, listenError, requireFree } from './ports.js';
import type { RunSettings } from './run.js';
import { onThisMachine } from './settings.js';

const ASK = { method: 'GET', headers: {}, timeoutMs: 5 * SECOND_MS, bodyBytesMax: 4_096 } as const;

/** Throws as {@link requireFree} does. */
export function requireFreeOrGateway(flag: string, address: string, signal: AbortSignal): Promise<void> {
  return requireFreeOr(flag, address, () => isLive(address, '/sexton/livez', signal));
}

/** Throws as {@link requireFree} does. Returns warnings. */
export async function requireFreeOrParts(
  { listeners, member, env }: RunSettings,
  clusterId: string,
  client: SextonClient,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { '--gateway-listen': gateway, '--listen': listen, '--http-listen': page } = listeners;
  await requireFreeOrGateway('--gateway-listen', gateway, signal);
  // The member's certificate has the name in its address.
  const isAtAddress = member.address.endsWith(`:${parseListen(listen).port}`);
  const endpoint = isAtAddress ? member.address : onThisMachine(listen);
  await requireFreeOr(
    '--listen',
    listen,
    async () => (await clusterAt(client, endpoint, signal)) === clusterId,
  );
  if (env['SEXTON_TLS_CERT_FILE'] && (await isInUse(page)))
    return [`${page} (--http-listen) is in use; with TLS, this check cannot tell whether the member has it`];
  await requireFreeOr('--http-listen', page, () => isLive(page, '/livez', signal));
  return [];
}

async function requireFreeOr(flag: string, address: string, isOwn: () => Promise<boolean>): Promise<void> {
  if ((await isInUse(address)) && !(await isOwn())) await requireFree(flag, address);
}

async function isInUse(address: string): Promise<boolean> {
  return address !== 'off' && (await listenError(address))?.code === 'EADDRINUSE';
}

/** Many programs answer every path with a page, so the status alone proves nothing. */
async function isLive(address: string, path: string, signal: AbortSignal): Promise<boolean> {
  const caller = new HttpCaller({ clock: systemClock });
  try {
    const { status, body } = await caller.call(
      { ...ASK, url: `http://${onThisMachine(address)}${path}` },
      signal,
    );
    return status === 200 && body === 'ok\n';
  } catch (error) {
    if (error instanceof HttpFailure) return false;
    throw error;
  } finally {
    caller.close();
  }
}
