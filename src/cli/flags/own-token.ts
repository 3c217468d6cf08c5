/**
 * A command without credentials uses the token that `sexton parseable run` has made, if its user can read that. The places are fixed,
 * and no server has a say in them. The token goes only to the address that is recorded beside it, because any user of the machine
 * can listen at the other default endpoints.
 */
import { accessSync, constants, lstatSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import {
  ADDRESS_FILE,
  DEFAULT_DIRECTORY,
  SERVICE_DIRECTORY,
  tokenFileOf,
} from '../../addons/parseable/run/own-tokens.js';
import { pathOf } from './target-variables.js';

/** The cluster refuses these commands to the principal that has deleted the stream. */
const NEED_SECOND_ADMIN: ReadonlySet<string> = new Set(['purge now', 'purge approve']);

interface Installation {
  readonly tokenFile: string;
  readonly address: string;
  readonly startedMs: number;
}

/** Call it after the variables are applied. */
export function applyOwnToken(command: Command, env: NodeJS.ProcessEnv): void {
  const { endpoints, tokenFile, tlsCertFile } = command.opts<Record<string, string | undefined>>();
  const takesToken = command.options.some(({ long }) => long === '--token-file');
  if (!takesToken || endpoints === undefined || (tokenFile ?? tlsCertFile) !== undefined) return;
  const isDefault = command.getOptionValueSource('endpoints') === 'default';
  const allowed = isDefault
    ? endpoints.split(',')
    : [endpoints, endpoints.replace(/^localhost:/, '127.0.0.1:')];
  const principal = NEED_SECOND_ADMIN.has(pathOf(command)) ? 'approver' : 'admin';
  // Of a trial and a service at one address, only the one that has started last can be running.
  const [found] = directories(env)
    .flatMap((directory) => installationIn(directory, tokenFileOf(directory, principal)) ?? [])
    .filter(({ address }) => allowed.includes(address))
    .sort((a, b) => b.startedMs - a.startedMs);
  if (found === undefined) return;
  command.setOptionValueWithSource('tokenFile', found.tokenFile, 'implied');
  if (isDefault) command.setOptionValueWithSource('endpoints', found.address, 'default');
}

function directories({ SEXTON_DATA_DIR: named }: NodeJS.ProcessEnv): readonly string[] {
  if (named) return [named];
  // In a shared working directory, another user could link to a token and name an address of their own.
  const isOwn = ifReadable(() => lstatSync(DEFAULT_DIRECTORY).uid === process.getuid?.()) === true;
  return isOwn ? [SERVICE_DIRECTORY, DEFAULT_DIRECTORY] : [SERVICE_DIRECTORY];
}

function installationIn(directory: string, tokenFile: string): Installation | undefined {
  const path = join(directory, ADDRESS_FILE);
  return ifReadable(() => {
    accessSync(tokenFile, constants.R_OK);
    return { tokenFile, address: readFileSync(path, 'utf8').trim(), startedMs: statSync(path).mtimeMs };
  });
}

/** Most machines have no such directory, and other users cannot read it. Their commands go without a token. */
function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM'].includes(code)) return undefined;
    throw error;
  }
}
