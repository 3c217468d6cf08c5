/** The functions of `node:fs/promises` for a directory that may hang. Every call stays within one share of the threads. */
import * as fs from 'node:fs/promises';
import * as frequent from './frequent-file-calls.js';
import type { ThreadShare } from '../../shared/thread-share.js';

const PATH_CALLS = [
  'chmod',
  'chown',
  'link',
  'lstat',
  'mkdir',
  'readdir',
  'readFile',
  'readlink',
  'realpath',
  'rename',
  'rm',
  'rmdir',
  'stat',
  'unlink',
  'writeFile',
] as const;
const HANDLE_CALLS = ['close', 'read', 'readFile', 'stat', 'sync', 'writeFile'] as const;

type OpenFile = Pick<fs.FileHandle, (typeof HANDLE_CALLS)[number]>;

/** Do not use `recursive` with `rm` or `readdir`, because Node then makes many calls at once. */
export interface FileCalls extends Pick<typeof fs, (typeof PATH_CALLS)[number]> {
  readonly open: (...args: Parameters<typeof fs.open>) => Promise<OpenFile>;
}

export function fileCalls(share: Pick<ThreadShare, 'run'>): FileCalls {
  function within<Name extends string, Target extends Record<Name, (...args: never[]) => Promise<unknown>>>(
    target: Target,
    names: readonly Name[],
  ): Pick<Target, Name> {
    const calls = names.map((name) => [name, (...args: never[]) => share.run(() => target[name](...args))]);
    return Object.fromEntries(calls) as Pick<Target, Name>;
  }

  return {
    ...within({ ...fs, ...frequent }, PATH_CALLS),
    open: async (...args) => within(await share.run(() => fs.open(...args)), HANDLE_CALLS),
  };
}
