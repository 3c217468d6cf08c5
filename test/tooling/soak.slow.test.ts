/** The runner of `.ci/soak`, with stand-in jobs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { bash, checkout, commit, IS_LINUX, read, useScratchCheckout } from './scratch-checkout.js';

useScratchCheckout();

function define(jobs: string): void {
  writeFileSync(
    join(checkout, '.ci/soak'),
    `#!/usr/bin/env bash\nset -euo pipefail\nsource .ci/run-jobs.sh\n${jobs}\nrun_jobs "$@"\n`,
  );
}
const soak = (...args: string[]) => bash('.ci/soak', ...args);
const seeds = () => read('seeds.log').trim().split('\n');
const NOTE_SEED = 'echo $SEXTON_TEST_SEED >>seeds.log';

describe.runIf(IS_LINUX)('the soak', () => {
  it('takes a new seed for each run', () => {
    define(`job one foreground '${NOTE_SEED}'`);
    expect([soak('--once').status, soak('--once').status]).toEqual([0, 0]);
    expect(new Set(seeds()).size).toBe(2);
  });

  it('takes a new seed for each round, and prints the command that repeats a failure', () => {
    define(`job one background '${NOTE_SEED}; test $(wc -l <seeds.log) -lt 3'`);
    const { status, output } = soak();
    expect([status, new Set(seeds()).size]).toEqual([1, 3]);
    expect(bash('-c', /To repeat it: (.*)/.exec(output)![1]!).status).toBe(1);
    expect(seeds().slice(3)).toEqual([seeds()[2]]);
  });

  it('repeats a failure with its own seed, and nothing else', () => {
    define(`job good alone true; job bad foreground 'test -f mended'`);
    expect(soak('--once')).toMatchObject({ status: 1, ran: ['good', 'bad'] });
    commit({ mended: '' });
    expect(soak('--once').output).toContain('FAILED: bad');
    expect(soak('--failed')).toMatchObject({ ran: ['bad'], output: expect.stringContaining('FLAKY: bad') });
  });

  describe('with a job that fails only once', () => {
    const failure = () => `one.${seeds()[0]}`;
    const FLAKY = { status: 1, output: expect.stringContaining('FLAKY: one') };

    beforeEach(() => {
      define(`minutes_for_release=0
        job one foreground 'test -f seeds.log || { ${NOTE_SEED}; echo no leader; false; }'`);
      soak('--once');
    });

    it('blocks the release after a repeat, whether or not the code has changed', () => {
      expect(soak('--failed')).toMatchObject(FLAKY);
      commit({ 'unrelated.ts': '' });
      expect(soak('--failed')).toMatchObject(FLAKY);
      expect(soak('--status')).toMatchObject(FLAKY);
    });

    it('accepts no cause if the latest repeat has failed', () => {
      soak('--failed');
      define('job one foreground false');
      soak('--failed');
      expect(soak('--explain', failure(), 'a full disk').status).toBe(2);
    });

    it('accepts a cause only after the job has passed, and shows it from then on', () => {
      expect(soak('--explain', failure(), 'a full disk').status).toBe(2);
      soak('--failed');
      for (const cause of [' ', 'THE CAUSE']) expect(soak('--explain', failure(), cause).status).toBe(2);
      expect(soak('--explain', failure(), 'a full disk').status).toBe(0);
      expect(soak('--status')).toMatchObject({ status: 0, output: expect.stringContaining('a full disk') });
      expect(read(`.tmp/soak/closed/${failure()}`)).toBe('no leader\n');
    });
  });

  it('fails a job that hangs, or that has tested nothing', () => {
    define(`job_s_max=1; job hangs foreground 'sleep 100'; job idles background 'echo NOT TESTED'`);
    const { output } = soak();
    expect(output).toContain('FAILED: hangs');
    expect(output).toContain('FAILED: idles');
  });

  it('stops a later round at the time limit, and counts it as neither passed nor failed', () => {
    define(`job long foreground 'if test -f seeds.log; then sleep 100; fi; ${NOTE_SEED}'
      run_rounds() { end_s=$((SECONDS + 3)) && run_lane foreground 9; }`);
    expect(soak()).toMatchObject({ status: 0, output: expect.stringMatching(/^long +1$/m) });
  });

  it('finishes the first round even if its time is over', () => {
    define(`job one foreground true; job two foreground true
      run_rounds() { end_s=$SECONDS && run_lane foreground 9; }`);
    expect(soak()).toMatchObject({ status: 0, ran: ['one', 'two'] });
  });

  it('adds up the runs of all jobs across fixes, until the next release', () => {
    define(`job one foreground true; job two foreground true
      run_rounds() { run_lane foreground 1 && SECONDS=$((SECONDS + 1800)); }`);
    soak();
    soak('one');
    expect(soak('--status').status).toBe(1);
    commit({ fix: '' });
    soak();
    expect(soak('--status').status).toBe(0);
    commit({ 'test/released/releases.ts': '\n' });
    expect(soak('--status').status).toBe(1);
  });

  it.each([['--minutes', '1h'], ['--minutes'], ['other'], ['needy']])(
    'refuses %s %s before it runs a job',
    (...args) => {
      define('job needy alone true no-such-tool');
      expect(soak(...args)).toMatchObject({ status: 2, ran: [], output: expect.stringContaining(args[0]) });
    },
  );
});
