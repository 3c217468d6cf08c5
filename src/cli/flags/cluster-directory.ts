/**
 * After `sexton cluster init`, a command takes the hosts, the certificate authority and the token from the cluster directory. Whatever
 * the user says about another cluster wins, and the command then takes nothing. A token therefore goes only to its own cluster.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import {
  ACCESS_FILE,
  ADMIN_TOKEN_FILE,
  APPLIED_FILE,
  AUTHORITY_FILE,
  clusterDirectoryPath,
  endpointsIn,
  isClusterDirectory,
} from '../../addons/cluster/directory/location.js';
import { invalidArgument } from '../../shared/errors.js';
import { parseTokenFile, readUserFile } from '../../shared/user-file.js';
import { flag } from './flag.js';

export const CLUSTER = flag(
  '--cluster <directory>',
  "the directory that 'sexton cluster init' has made; default: ~/.config/sexton/cluster",
);

/** Undefined: the user has no such directory. Throws INVALID_ARGUMENT if the named one is not a cluster directory. */
export function findClusterDirectory(named: string | undefined, env: NodeJS.ProcessEnv): string | undefined {
  const path = clusterDirectoryPath(named, env);
  if (path !== undefined && isClusterDirectory(path)) return path;
  if (named === undefined) return undefined;
  throw invalidArgument('--cluster', `${named} is not a cluster directory; 'sexton cluster init' makes one`);
}

/** The access file of the cluster directory, unless the user works with another cluster. */
export function defaultAccessFile(named: string | undefined, env: NodeJS.ProcessEnv): string | undefined {
  const directory = findClusterDirectory(named, env);
  if (directory === undefined) return undefined;
  const endpoints = named === undefined ? env['SEXTON_ENDPOINTS'] : undefined;
  // The shell of a cluster that was taken over still has the variable.
  const isOwn = (endpoint: string): boolean => endpointsIn(directory).split(',').includes(endpoint.trim());
  return !endpoints || endpoints.split(',').some(isOwn) ? join(directory, ACCESS_FILE) : undefined;
}

/** Call it after the variables are applied. */
export function applyClusterDirectory(command: Command, env: NodeJS.ProcessEnv): void {
  const { cluster, tokenFile, tls, tlsCaFile, tlsCertFile } =
    command.opts<Record<string, string | undefined>>();
  const has = (flag: string): boolean => command.options.some(({ long }) => long === flag);
  if (!has('--cluster') || !has('--endpoints')) return;
  const source = command.getOptionValueSource('endpoints');
  // A flag says more than a variable that was exported long ago.
  if (source === 'env' && command.getOptionValueSource('cluster') === 'cli')
    throw invalidArgument('--cluster', 'and SEXTON_ENDPOINTS both name a cluster; unset the variable');
  if (source !== 'default') return;
  const directory = findClusterDirectory(cluster, env);
  if (directory === undefined) return;
  const isForOther =
    Boolean(tls || tlsCaFile || tlsCertFile || env['SEXTON_DATA_DIR']) ||
    (tokenFile !== undefined && !isTokenOf(directory, tokenFile));
  if (cluster === undefined && isForOther) return;
  const imply = (key: string, value: string): void =>
    void command.setOptionValueWithSource(key, value, 'implied');
  imply('endpoints', endpointsIn(directory));
  if (tlsCaFile === undefined) imply('tlsCaFile', join(directory, AUTHORITY_FILE));
  if ((tokenFile ?? tlsCertFile) === undefined) imply('tokenFile', join(directory, ADMIN_TOKEN_FILE));
}

/** A revoked token counts too, so that its user gets the cluster's refusal. A pipe can be read only once, so it does not. */
function isTokenOf(directory: string, path: string): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return false;
  const id = /^sexton_([0-9a-f]{16})_/.exec(
    readUserFile({ field: '--token-file', path }, parseTokenFile),
  )?.[1];
  const files = [ACCESS_FILE, APPLIED_FILE]
    .map((name) => join(directory, name))
    .filter((file) => existsSync(file));
  return id !== undefined && files.some((file) => readFileSync(file, 'utf8').includes(id));
}
