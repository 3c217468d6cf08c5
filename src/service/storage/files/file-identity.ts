/**
 * Tells an open file from another one with the same name, such as a copy that was put back. Writes still go to the open one.
 *
 * Compare identities only of a file that this process holds open for writing. No other file can get its inode then, and an overlay file
 * system has already copied it to the upper layer. Always ask by name, because `fstat` may report other numbers there.
 */
import { stat } from 'node:fs/promises';
import { ignoreMissing } from '../../../shared/volume.js';

/** Undefined: there is no such file. */
export async function fileIdentity(path: string): Promise<string | undefined> {
  const file = await stat(path, { bigint: true }).catch(ignoreMissing);
  return file && `${file.dev}:${file.ino}`;
}
