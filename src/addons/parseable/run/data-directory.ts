/** The `--data-dir` of `sexton parseable run`: its files, and what to do if the catalog is not in it. */
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { readFile, realpath, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument } from '../../../shared/errors.js';
import { quoted } from '../../../shared/text.js';
import { makeOwnDirectory } from '../../../service/storage/directory/own-directory.js';
import { DEFAULT_DIRECTORY, SERVICE_DIRECTORY } from './own-tokens.js';
import { IDENTITY_FILE, isHarmlessLeftover, pathExists, volumeAdvice } from '../../../shared/volume.js';

const CLUSTER_ID_FILE = 'parseable-cluster-id';
/** It exists once the first start is complete. */
const SET_UP_FILE = 'set-up';

export interface MemberAddress {
  readonly id: number;
  readonly address: string;
}

/** `sexton restore` may have been given this command's own `--data-dir`. An empty catalog must not begin beside the restored one. */
export function memberDirectoryIn(directory: string): string {
  const member = join(directory, 'member');
  return !existsSync(member) && existsSync(join(directory, IDENTITY_FILE)) ? directory : member;
}

export function isSetUp(directory: string): boolean {
  return existsSync(join(directory, SET_UP_FILE));
}

/** A first start writes the cluster's id before the member starts. A catalog without that file was therefore restored into a new directory. */
export function isRestored(directory: string): boolean {
  const isNew = !isSetUp(directory) && !existsSync(join(directory, CLUSTER_ID_FILE));
  return isNew && existsSync(memberDirectoryIn(directory)) && !lacksCatalog(directory);
}

/** Throws INVALID_ARGUMENT. */
export function markSetUp(directory: string): Promise<void> {
  return using(() => writeFile(join(directory, SET_UP_FILE), '', { flush: true }));
}

/** Throws INVALID_ARGUMENT. */
export async function createDataDirectory(directory: string): Promise<void> {
  await using(() => makeOwnDirectory(directory, 0o700));
}

/** A directory that cannot be read is left to the member, which names the cause. */
export function lacksCatalog(directory: string): boolean {
  try {
    return readdirSync(memberDirectoryIn(directory)).every(isHarmlessLeftover);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** Undefined: no start has chosen one yet. Throws INVALID_ARGUMENT. */
export async function storedClusterId(directory: string): Promise<string | undefined> {
  const file = join(directory, CLUSTER_ID_FILE);
  return existsSync(file) ? (await using(() => readFile(file, 'utf8'))).trim() || undefined : undefined;
}

/**
 * A new id is random, so that a second installation does not take the bucket's ownership marker for its own. Throws
 * INVALID_ARGUMENT.
 */
export async function clusterIdOf(directory: string, given: string | undefined): Promise<string> {
  const stored = await storedClusterId(directory);
  // The member refuses an id that differs from that of its directory.
  if (stored !== undefined) return given ?? stored;
  const id = given ?? `parseable-${randomUUID().slice(0, 8)}`;
  await createDataDirectory(directory);
  await using(() => writeFile(join(directory, CLUSTER_ID_FILE), `${id}\n`, { flush: true }));
  return id;
}

/** Whether `path` is the directory of a `local-store`, or lies inside it. Neither needs to exist. */
export async function isInStore(path: string, storeDirectory: string): Promise<boolean> {
  return `${await withoutLinks(path)}/`.startsWith(`${await withoutLinks(storeDirectory)}/`);
}

async function withoutLinks(path: string): Promise<string> {
  return (await pathExists(path)) ? realpath(path) : join(await withoutLinks(dirname(path)), basename(path));
}

/** The first advice for a missing catalog. Usually nothing is lost, and a restore would discard the latest holds and deletes. */
export async function moveAdvice(
  directory: string,
  clusterId: string,
  candidates: readonly string[] = [SERVICE_DIRECTORY, resolve(DEFAULT_DIRECTORY)],
): Promise<string> {
  let found: string | undefined;
  for (const candidate of candidates) {
    // Another user's directory cannot be read. The general advice then applies.
    const id = await readFile(join(candidate, CLUSTER_ID_FILE), 'utf8').catch(() => '');
    if (id.trim() === clusterId && !lacksCatalog(candidate)) found ??= candidate;
  }
  const old = found === undefined ? 'OLD' : quoted(found);
  const where =
    found === undefined
      ? 'Check that the volume of this directory is mounted. Otherwise look for the catalog in the directory of an earlier start: its --data-dir, or sexton-data in its working directory.'
      : `The catalog is in ${found}.`;
  return `${where}
Start this command with --data-dir ${old}. Or move the catalog while the command is not running:
  mkdir -p ${quoted(directory)} && mv ${old}/* ${quoted(directory)}/
The files must belong to the user that runs this command.`;
}

export function restoreAdvice({ id, address }: MemberAddress, directory: string, clusterId: string): string {
  const member = memberDirectoryIn(directory);
  return `No other member has a copy of the catalog. Only if it is lost, restore a backup under a new name (docs/operating/backup.md).
'sexton backup list' names the right one. Give it, and the restore, each env file of this command as --member-env FILE.
  1. Move ${member} away, if it exists.
  2. Run: sexton restore BACKUP --cluster-id NEW --member-id ${id} --members ${id}=${address} --data-dir ${quoted(member)}
     Run it as the user of this command. If you run it as root, give the files to that user afterwards: chown -R USER: ${quoted(directory)}
  3. Restart this command, from now on with SEXTON_CLUSTER_ID=NEW and SEXTON_TAKE_OVER_BUCKET_FROM=${clusterId}
Without a backup, do only step 3, with an empty --data-dir. That loses the holds and deletes, and adopts every complete stream again.`;
}

/** Turns an error of the file system into INVALID_ARGUMENT. */
export async function using<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const advice = volumeAdvice(error) ?? 'it must be a directory that this user can read and write';
    throw invalidArgument('--data-dir', `cannot be used: ${errorText(error)}; ${advice}`, error);
  }
}
