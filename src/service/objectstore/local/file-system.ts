/** The only way from this folder to the file system, so that a mount that hangs holds no more than the bucket's share of the threads. */
import { fileCalls } from '../file-calls.js';
import { threadShares } from '../../../shared/thread-share.js';
import { makeDirectories as makeAll } from '../../../shared/volume.js';
import { ignoreAbsent } from './errors.js';

export const {
  chmod,
  chown,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  readFile,
  readlink,
  realpath,
  rename,
  rmdir,
  stat,
  unlink,
  writeFile,
} = fileCalls(threadShares.bucket);

export async function makeDirectories(path: string): Promise<void> {
  await threadShares.bucket.run(() => makeAll(path));
}

export async function exists(path: string): Promise<boolean> {
  return (await lstat(path).catch(ignoreAbsent)) !== undefined;
}
