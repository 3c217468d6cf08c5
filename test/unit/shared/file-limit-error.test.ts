import { describe, expect, it } from 'vitest';
import { fileLimitAdvice } from '../../../src/shared/file-limit-error.js';
import { writeFailed } from '../../../src/service/storage/write-latch.js';

/** The error that classic-level throws. */
function levelError(words: string): Error {
  const cause = Object.assign(new Error(`IO error: /data/db/000012.log: ${words}`), {
    code: 'LEVEL_IO_ERROR',
  });
  return new Error('Database is not open', { cause });
}

describe('running out of file descriptors', () => {
  it.each([
    [Object.assign(new Error('EMFILE: too many open files, open'), { code: 'EMFILE' }), /ulimit -n/],
    [levelError('Too many open files'), /ulimit -n/],
    [Object.assign(new Error('ENFILE: file table overflow'), { code: 'ENFILE' }), /fs\.file-max/],
    [levelError('Too many open files in system'), /fs\.file-max/],
  ])('is named, with advice: %s', (error, advice) => {
    expect(fileLimitAdvice(error)).toMatch(advice);
  });

  it('is not reported as a disk failure when a write fails because of it', () => {
    const { message } = writeFailed('/data', 'writing the log', levelError('Too many open files'));
    expect(message).toContain('the disk is not at fault');
    expect(message).not.toContain('check the disk');
  });

  it('is not confused with other errors', () => {
    expect(fileLimitAdvice(levelError('No space left on device'))).toBeUndefined();
    expect(fileLimitAdvice('EMFILE')).toBeUndefined();
    expect(writeFailed('/data', 'writing', new Error('EIO')).message).toContain('check the disk');
  });
});
