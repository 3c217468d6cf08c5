/** Debian and Ubuntu map a machine's own name to 127.0.1.1. A listener on that name is then closed to all other machines. */
import { isIP } from 'node:net';
import { hostOf } from '../../../shared/host-port.js';
import type { Logger } from '../../../shared/logger.js';
import { type NameLookups, nameLookups } from '../../../shared/name-lookups.js';

/** Only a warning, because listening on more addresses than the operator has named could expose the node. Never rejects. */
export async function warnIfNameIsLoopback(
  flag: string,
  listen: string,
  logger: Logger,
  lookups: Pick<NameLookups, 'addressesOf'> = nameLookups,
): Promise<void> {
  const host = hostOf(listen);
  if (host === '' || isIP(host) !== 0 || /(^|\.)localhost$/i.test(host)) return;
  // The listener reports a name that cannot be looked up.
  const addresses = (await lookups.addressesOf(host).catch(() => [])).map(({ address }) => address);
  if (addresses.length === 0 || !addresses.every((each) => each === '::1' || each.startsWith('127.'))) return;
  logger.warn(
    { listen, addresses },
    `other machines cannot reach this node: the name in ${flag} ${listen} means the loopback address ${addresses.join(' and ')} here. ` +
      `Use ${flag} 0.0.0.0${listen.slice(listen.lastIndexOf(':'))} or the machine's network address, or correct /etc/hosts`,
  );
}
