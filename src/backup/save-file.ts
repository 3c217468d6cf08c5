/**
 * Writes a file that is either complete or not there. The bytes go to a temporary file beside it, which is synced and then renamed.
 */
import { open, rename, rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { syncDirectory } from '../storage/files/local-durable-files.js';

/** Replaces an existing file. If `source` throws, an existing file stays as it is. */
export async function saveFile(path: string, source: AsyncIterable<Uint8Array>): Promise<void> {
  const temporary = `${path}.partial-${process.pid}`;
  // Only its owner may read it, because it contains the names of all streams.
  const file = await open(temporary, 'w', 0o600);
  try {
    try {
      // Unlike `write`, this continues after a short write.
      for await (const bytes of source) await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncDirectory(dirname(resolve(path)));
}
