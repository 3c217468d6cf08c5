/** Maps errors of the file system to the error kinds of the object store port. */
import { ObjectStoreError, type StoreErrorKind } from '../object-store.js';
import { errorText } from '../../../shared/error-text.js';
import { volumeAdvice } from '../../../shared/volume.js';

const KIND_BY_CODE: Readonly<Record<string, StoreErrorKind>> = {
  EACCES: 'ACCESS_DENIED',
  EPERM: 'ACCESS_DENIED',
  EROFS: 'ACCESS_DENIED',
  ENAMETOOLONG: 'INVALID',
  EINVAL: 'INVALID',
  // The path of the bucket is not a directory, or leads through something that is not a directory.
  EEXIST: 'INVALID',
  ENOTDIR: 'INVALID',
  ENOTSUP: 'UNSUPPORTED',
  ENOSYS: 'UNSUPPORTED',
  EXDEV: 'UNSUPPORTED',
};

export const MOUNT_REMEDY =
  'if its volume is not mounted, mount it; no restart is needed. If the directory or its marker was removed or replaced, see docs/reference/object-stores.md#the-owner-of-the-bucket';

export function errnoOf(error: unknown): string {
  const code = error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
  return typeof code === 'string' ? code : '';
}

/** The object does not exist. This includes a path with a file in the place of a directory. */
export function isAbsent(error: unknown): boolean {
  const code = errnoOf(error);
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** No bytes or no inodes are left. */
export function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT'].includes(errnoOf(error));
}

/** For `catch`: undefined if the object does not exist. */
export function ignoreAbsent(error: unknown): undefined {
  if (!isAbsent(error)) throw error;
  return undefined;
}

/** Node decodes such a name with replacement characters, and then cannot find the file by it. */
export function nameIsNotUtf8(path: string): ObjectStoreError {
  return new ObjectStoreError('UNSUPPORTED', undefined, `the name of ${path} is not UTF-8`, {
    remedy: 'rename or remove it',
  });
}

/** Wraps errors of the operating system. Returns all others unchanged, for example bugs and aborts. */
export function localError(error: unknown, doing: string): unknown {
  const code = errnoOf(error);
  if (error instanceof ObjectStoreError || !/^E[A-Z0-9]+$/.test(code)) return error;
  const kind = KIND_BY_CODE[code] ?? 'TRANSIENT';
  const remedy = remedyFor(error, kind);
  return new ObjectStoreError(kind, code, `${doing}: ${errorText(error)}`, { cause: error, remedy });
}

function remedyFor(error: unknown, kind: StoreErrorKind): string | undefined {
  if (isDiskFull(error)) return 'the volume is full: free 1 MiB and 20 inodes on it';
  if (errnoOf(error) === 'EROFS') return volumeAdvice(error);
  if (errnoOf(error) === 'EXDEV')
    return 'the folder is on another file system or subvolume than the store: remove its files yourself';
  if ((error as NodeJS.ErrnoException).syscall === 'link' && /EPERM|ENOTSUP|ENOSYS/.test(errnoOf(error)))
    return 'check that the file system supports hard links, and that the user of this node owns the file';
  if (errnoOf(error) === 'EPERM') return "check that Sexton's user owns the files, and none is immutable";
  return kind === 'ACCESS_DENIED'
    ? "run Sexton as the owner of the directory, or allow Sexton's user to read and write it"
    : undefined;
}
