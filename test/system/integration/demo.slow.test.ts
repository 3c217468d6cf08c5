import { readdir, rm } from 'node:fs/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { startProcess } from '../../support/run-process.js';
import { PROCESS_TIMEOUT_MS } from '../../support/suite/patience.js';
import { PROGRAM, scratchDirectory } from './processes.js';

describe('the demo', () => {
  let directory: string;

  beforeEach(async () => {
    directory = await scratchDirectory();
  });

  afterEach(() => rm(directory, { recursive: true, force: true }));

  function startDemo(...flags: string[]) {
    const env = { ...process.env, TMPDIR: directory };
    return startProcess(process.execPath, [PROGRAM, 'demo', ...flags], PROCESS_TIMEOUT_MS, env);
  }

  it('purges one stream across a killed leader and leaves every other object', async () => {
    const ran = await startDemo('--objects=8000', '--streams=3').ran;
    expect(ran.stderr).toBe('');
    expect(ran.stdout).toMatch(/Kill the leader, node \d/);
    const counts = [...ran.stdout.matchAll(/reports ([\d,]+) of/g)].map(([, text]) =>
      Number(text!.replaceAll(',', '')),
    );
    expect(counts).not.toEqual([]);
    expect(counts).toEqual(counts.toSorted((a, b) => a - b));
    expect(ran.stdout).toMatch(/audit +deleted +0 objects/);
    expect(ran.stdout).toMatch(/Nothing deleted too early, nothing left behind\./);
    expect(ran.code).toBe(0);
  });

  it('stops writing when it is interrupted, and removes its directory', async () => {
    const { child, ran } = startDemo('--objects=1000000');
    child.stdout?.on('data', (text: string) => {
      if (text.includes('objects written') && !child.killed) child.kill('SIGINT');
    });
    expect(await ran).toMatchObject({ code: EXIT_STATUS.INTERRUPTED, stderr: '' });
    expect(await readdir(directory)).toEqual([]);
  });
});
