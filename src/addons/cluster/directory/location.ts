/**
 * Finds the cluster directory, and what a command needs from it to call the cluster. Every command loads this file, so it imports little.
 */
import { existsSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { parseVariables } from '../../../shared/env-file.js';
import { decodeText, readUserFile } from '../../../shared/user-file.js';
import { addressOf, parseHosts } from '../host.js';

export const SETTINGS_FILE = 'settings.env';
export const AUTHORITY_FILE = 'ca.crt';
export const AUTHORITY_KEY_FILE = 'ca.key';
export const ACCESS_FILE = 'access.json';
export const ADMIN_TOKEN_FILE = 'admin.token';
export const APPLIED_FILE = 'applied.json';
export const MEMBERS_FILE = 'members.txt';
export const BACKUPS_FOLDER = 'backups';

/** `named`: the value of --cluster. Undefined: none is named, and the user has no home. */
export function clusterDirectoryPath(named: string | undefined, env: NodeJS.ProcessEnv): string | undefined {
  if (named !== undefined) return resolve(named);
  const { XDG_CONFIG_HOME: config = '', HOME: home = '' } = env;
  if (isAbsolute(config)) return join(config, 'sexton', 'cluster');
  return isAbsolute(home) ? join(home, '.config', 'sexton', 'cluster') : undefined;
}

export function isClusterDirectory(path: string): boolean {
  return existsSync(join(path, SETTINGS_FILE));
}

/**
 * A host that is new in HOSTS may still run a member of a replaced cluster, which would acknowledge changes. It is therefore left out
 * until a run has made it a member. A mistake in another setting must not keep anybody from calling the cluster. Throws INVALID_ARGUMENT.
 */
export function endpointsIn(directory: string): string {
  const path = join(directory, SETTINGS_FILE);
  const { HOSTS = '' } = readUserFile({ field: '--cluster', path }, (bytes) =>
    parseVariables(decodeText(bytes), (name) => name === 'HOSTS'),
  );
  const hosts = parseHosts(`HOSTS in ${path}`, HOSTS).map(({ name }) => name);
  const members = new Set(membersIn(directory));
  const known = hosts.filter((name) => members.has(name));
  return (known.length > 0 ? known : hosts).map(addressOf).join(',');
}

/** Empty: no run has ended yet. */
function membersIn(directory: string): readonly string[] {
  const path = join(directory, MEMBERS_FILE);
  return existsSync(path) ? readUserFile({ field: '--cluster', path }, decodeText).split(/\s+/) : [];
}
