import { expect, it } from 'vitest';
import { runProcess } from './run-process.js';
import { PROCESS_TIMEOUT_MS } from './suite/patience.js';

it('says that it has killed a process that does not end', async () => {
  const ran = await runProcess(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], 1);
  expect(ran).toMatchObject({ code: null, stderr: '\nThe test has killed this process after 1 ms.\n' });
});

it('does not take another kill for its own', async () => {
  const script = 'process.kill(process.pid, "SIGKILL")';
  const ran = await runProcess(process.execPath, ['-e', script], PROCESS_TIMEOUT_MS);
  expect(ran).toMatchObject({ code: null, stderr: '' });
});
