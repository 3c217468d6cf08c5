/** A log with a full disk, or with a reader that is gone or has stopped reading. */
import { describe, expect, it } from 'vitest';
import { createMetrics } from '../../../../src/service/server/metrics.js';
import {
  createProcessLogger,
  type LogFormat,
} from '../../../../src/service/server/process/process-logger.js';

class Disk {
  text = '';
  isFull = false;
  code = 'ENOSPC';

  readonly write = (text: string, done: (error?: Error) => void): void => {
    if (!this.isFull) this.text += text;
    done(this.isFull ? Object.assign(new Error(this.code), { code: this.code }) : undefined);
  };

  get lines(): { readonly msg: string; readonly count?: number; readonly code?: string }[] {
    return this.text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { msg: string });
  }
}

const loggerTo = (disk: Disk, format: LogFormat = 'json') =>
  createProcessLogger({ level: 'info', format, fields: { member: 1 }, write: disk.write });

describe('a log that cannot be written', () => {
  it.each(['ENOSPC', 'EIO', 'EPIPE', 'EAGAIN'])(
    'drops and counts lines at %s, and reports their number when it resumes',
    (code) => {
      const disk = new Disk();
      disk.code = code;
      const logger = loggerTo(disk);
      logger.info({}, 'before');
      disk.isFull = true;
      logger.info({}, 'lost');
      logger.child({ component: 'grpc' }).warn({}, 'lost as well');
      expect(logger.droppedLines()).toBe(2);
      disk.isFull = false;
      logger.info({}, 'after');
      logger.info({}, 'later');
      expect(disk.lines.map(({ msg }) => msg)).toEqual([
        'before',
        `log lines before this one that could not be written: 2 (${code})`,
        'after',
        'later',
      ]);
      expect(disk.lines[1]).toMatchObject({ count: 2, code, member: 1, level: 40 });
      expect(logger.droppedLines()).toBe(2);
    },
  );

  it('does the same with readable lines', () => {
    const disk = new Disk();
    disk.isFull = true;
    const logger = loggerTo(disk, 'pretty');
    logger.info({}, 'lost');
    disk.isFull = false;
    logger.info({}, 'after');
    expect(disk.text).toMatch(/WARN.*log lines before this one that could not be written: 1[^]*INFO.*after/);
  });

  it('shows the number of lost lines as a metric', async () => {
    const disk = new Disk();
    disk.isFull = true;
    const logger = loggerTo(disk);
    const metrics = createMetrics({
      version: '1',
      processMetrics: false,
      droppedLogLines: logger.droppedLines,
    });
    logger.info({}, 'lost');
    await metrics.render();
    expect(await metrics.render()).toContain('\nsexton_log_lines_dropped_total 1\n');
  });
});
