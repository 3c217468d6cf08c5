/**
 * Appends the cost of each test file to the file that `SEXTON_TEST_COSTS` names: seconds of processor time, seconds of waiting, and
 * the path. The time that vitest shows says little, because the workers compete for the cores.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { afterAll, expect } from 'vitest';

const TICKS_PER_SECOND = 100;

/** Only Linux adds the time of child processes that have ended. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const ownSeconds = (user + system) / 1e6;
  if (process.platform !== 'linux') return ownSeconds;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [cutime, cstime] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14);
  return ownSeconds + (Number(cutime) + Number(cstime)) / TICKS_PER_SECOND;
}

const report = process.env['SEXTON_TEST_COSTS'];
if (report) {
  const cpuSecondsBefore = cpuSeconds();
  const loopBefore = performance.eventLoopUtilization();
  afterAll(() => {
    const seconds = [
      cpuSeconds() - cpuSecondsBefore,
      performance.eventLoopUtilization(loopBefore).idle / 1_000,
    ];
    const file = relative('.', expect.getState().testPath ?? '');
    appendFileSync(report, `${seconds.map((each) => each.toFixed(2)).join('\t')}\t${file}\n`);
  });
}
