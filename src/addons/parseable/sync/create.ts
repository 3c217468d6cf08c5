/** Creates the helper for the program, with the system clock, the public client and real connections. */
import type { SextonClient } from '../../../client/index.js';
import { systemClock } from '../../../shared/clock.js';
import { systemRandom } from '../../../shared/random.js';
import { hostOf } from '../../../shared/host-port.js';
import { ipAddressesOf, nameLookups } from '../../../shared/name-lookups.js';
import { ClientSessions } from './client-sessions.js';
import { type Authorities, HttpCaller } from '../http-call.js';
import { loggerOf, type Log } from '../log.js';
import type { ParseableSyncSettings } from './options.js';
import { ParseableSync } from './parseable-sync.js';

/** The leader never lets a helper's session expire, but every session needs a TTL. This is the longest. */
const SESSION_TTL_MS = 3_600_000;

export interface ProgramSettings extends ParseableSyncSettings {
  /** PEM certificates to trust for https. */
  readonly ca?: Authorities;
}

/** Throws INVALID_ARGUMENT that names the flag. The caller must close the client. */
export function createParseableSync(
  client: SextonClient,
  settings: ProgramSettings,
  log: Log,
): ParseableSync {
  const { uploadDeadlineMs, ca } = settings;
  const logger = loggerOf(log);
  nameLookups.logger = logger;
  // The addresses of all members must be known before a name server fails.
  void nameLookups.prepare(client.endpoints.map(hostOf), 0);
  return new ParseableSync(settings, {
    client,
    retentionClient: client,
    sessions: new ClientSessions(client, { ttlMs: SESSION_TTL_MS, uploadDeadlineMs }),
    // Slow requests to a query node must leave a connection for its identification.
    openHttp: () => new HttpCaller({ clock: systemClock, ca, connectionsMax: 8 }),
    lookUp: ipAddressesOf,
    clock: systemClock,
    random: systemRandom,
    logger,
  });
}
