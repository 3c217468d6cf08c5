import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runProcess, startProcess } from './run-process.js';
import { PROCESS_TIMEOUT_MS } from './suite/patience.js';

it('says that it has killed a process that does not end, and how far that came', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const script = 'console.log("step 1"); setInterval(() => {}, 1000)';
  const { child, ran } = startProcess(process.execPath, ['-e', script], 500, {});
  await once(child.stdout ?? child, 'data');
  vi.advanceTimersByTime(500);
  expect(await ran).toMatchObject({
    code: null,
    stderr: '\nThe test has killed this process after 500 ms. The end of its output:\nstep 1\n',
  });
});

it('does not take another kill for its own', async () => {
  const script = 'process.kill(process.pid, "SIGKILL")';
  const ran = await runProcess(process.execPath, ['-e', script], PROCESS_TIMEOUT_MS);
  expect(ran).toMatchObject({ code: null, stderr: '' });
});
