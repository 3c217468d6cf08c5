/**
 * Writes text to a file descriptor synchronously and completely. A nearly full file system writes a part and reports no error, and so
 * does a pipe. The cause appears only in the next write.
 */
import { writeSync } from 'node:fs';

/** Returns the error, or undefined if everything was written. */
export function writeFully(fd: number, bytes: Uint8Array): NodeJS.ErrnoException | undefined {
  let writtenBytes = 0;
  try {
    while (writtenBytes < bytes.length) {
      const count = writeSync(fd, bytes, writtenBytes);
      if (count === 0) throw Object.assign(new Error('nothing could be written'), { code: 'EIO' });
      writtenBytes += count;
    }
    return undefined;
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}
