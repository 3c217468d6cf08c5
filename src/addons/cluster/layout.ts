/** Where things are on a host. The scripts in `hosts/scripts.ts` and the steps in `on-host/` both use these paths. */

export const SERVICE_USER = 'sexton';
export const UNIT = 'sexton.service';
export const GRPC_PORT = 7401;

export const CONFIG_DIRECTORY = '/etc/sexton';
export const ENV_FILE = `${CONFIG_DIRECTORY}/sexton.env`;
export const DATA_ROOT = '/var/lib/sexton';
/** Each program has a folder that is named by its id, so that a running member never loses a file. */
export const PROGRAM_ROOT = '/usr/local/lib/sexton';
export const PROGRAM_LINK = '/usr/local/bin/sexton';
/** systemd prefers a unit in /etc, so one that was installed by hand keeps its edits. */
export const UNIT_FILE = `/usr/local/lib/systemd/system/${UNIT}`;
export const DROP_IN_FILE = `/etc/systemd/system/${UNIT}.d/cluster.conf`;
/** Outside the data root, which is itself the data directory of a member that was set up by hand. */
export const RESTORE_DIRECTORY = '/var/cache/sexton-restore';

/** The files in the configuration directory that a running member reads again, and the record of revoked tokens. */
export type SentFile = 'ca.crt' | 'tls.key' | 'tls.crt' | 'tokens.json' | 'access.json';

/** Every member gets a new directory, so that no command ever moves or removes one. */
export function dataDirectoryOf(clusterId: string, memberId: number): string {
  return `${DATA_ROOT}/${clusterId}.member-${memberId}`;
}

export function programDirectoryOf(programId: string): string {
  return `${PROGRAM_ROOT}/${programId}`;
}
