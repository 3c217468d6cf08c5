/** Where `sexton parseable run` keeps the tokens that it makes, and where the command line looks for them. */
import { join } from 'node:path';

/** Where the README's command and the systemd unit keep the catalog. */
export const SERVICE_DIRECTORY = '/var/lib/sexton-parseable';
/** The default of `--data-dir`, below the working directory. */
export const DEFAULT_DIRECTORY = 'sexton-data';
/** It has the member's `host:port`, and is removed when the member stops. */
export const ADDRESS_FILE = 'member-address';

/**
 * `admin` is the owner of the directory. So is `approver`, because no admin may approve or hasten the purge of their own delete.
 * `parseable` is the helper and the gateway. `prometheus` may only read, and also opens the status page.
 */
export type OwnPrincipal = 'admin' | 'approver' | 'parseable' | 'prometheus';

export function tokenFileOf(directory: string, principal: OwnPrincipal): string {
  return join(directory, `${principal}.token`);
}
