/** Maps errors of the file system to the error kinds of the object store port. */
import { ObjectStoreError, type StoreErrorKind } from '../object-store.js';
import { errorText } from '../../shared/error-text.js';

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
};

export function errnoOf(error: unknown): string {
  const code = error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
  return typeof code === 'string' ? code : '';
}

/** The object does not exist. This includes a path with a file in the place of a directory. */
export function isAbsent(error: unknown): boolean {
  const code = errnoOf(error);
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** For `catch`: undefined if the object does not exist. */
export function ignoreAbsent(error: unknown): undefined {
  if (!isAbsent(error)) throw error;
  return undefined;
}

/** Wraps errors of the operating system. Returns all others unchanged, for example bugs and aborts. */
export function localError(error: unknown, doing: string): unknown {
  const code = errnoOf(error);
  if (error instanceof ObjectStoreError || !/^E[A-Z0-9]+$/.test(code)) return error;
  const kind = KIND_BY_CODE[code] ?? 'TRANSIENT';
  const remedy = kind === 'ACCESS_DENIED' ? "allow Sexton's user to read and write the directory" : undefined;
  return new ObjectStoreError(kind, code, `${doing}: ${errorText(error)}`, { cause: error, remedy });
}
