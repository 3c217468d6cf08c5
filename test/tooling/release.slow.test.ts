/** The runner of `.ci/release` with stand-in steps, what the real steps depend on, and `.ci/set-version`. Needs bash and git. */
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readText, readYaml, root } from './deploy/deploy-files.js';
import { bash, checkout, commit, copy, git, IS_LINUX, read, useScratchCheckout } from './scratch-checkout.js';

useScratchCheckout();

describe.runIf(IS_LINUX)('the runner', () => {
  const run = (steps: string, ...args: string[]) =>
    bash('-euo', 'pipefail', '-c', `source .ci/run-steps.sh\n${steps}\nrun_steps "$@"`, 'release', ...args);

  it('names all that is missing before it runs a step', () => {
    const { status, ran, output } = run(`has_luck() { false; }
      step first true --files . --needs git
      step last true --files . --needs 'no-such-tool HOME NO_SUCH_VARIABLE luck'`);
    expect({ status, ran }).toEqual({ status: 2, ran: [] });
    expect(output).toContain('last needs: no-such-tool NO_SUCH_VARIABLE luck\n');
  });

  // These lines must not be in the title, which the real runner may see.
  it.each(['SKIPPED: no minio', 'NOT TESTED: no history', '3 passed | 12 skipped'])(
    'fails a step that reports a skip, in form %#',
    (line) => {
      const { status, output } = run(`step one 'echo "${line}" >&2' --files . --may-skip versions`);
      expect(status).toBe(1);
      expect(output).toContain(`it has skipped something:\n${line}`);
    },
  );

  it('accepts a skip that the step allows', () => {
    const steps = `step one 'echo "SKIPPED: no versions"; echo 0 skipped' --files . --may-skip versions`;
    expect(run(steps).status).toBe(0);
  });

  it('continues after a failure, and allows the release only when all steps and the soak have passed', () => {
    writeFileSync(join(checkout, '.ci/soak'), 'test -f soaked.log\n');
    commit();
    const steps = `step a true --files .ci; step b 'test -f mended' --files .; step c true --files .ci`;
    const failed = run(steps);
    expect(failed).toMatchObject({ status: 1, ran: ['a', 'b', 'c'] });
    expect(failed.output).toMatch(/^a +last +passed +\d+:\d\d +\d+:\d\d\nb +last +FAILED\nc +last +passed/m);
    commit({ mended: '' });
    expect(run(steps, '--status')).toMatchObject({ status: 1, ran: [] });
    expect(run(steps, 'c')).toMatchObject({
      status: 0,
      output: expect.stringContaining('may not be released yet'),
    });
    expect(run(steps).ran).toEqual(['b']);
    expect(run(steps, '--explain', 'b', 'a missing file')).toMatchObject({
      status: 0,
      output: expect.stringContaining('also needs the soak'),
    });
    writeFileSync(join(checkout, 'soaked.log'), '');
    expect(run(steps).output).toContain('may be released.');
  });

  it('wants an explanation for a step that fails, and then passes unchanged', () => {
    const steps = `step one 'test -f again.log || ! touch again.log' --files .`;
    expect(run(steps).status).toBe(1);
    expect(run(steps, '--explain', 'one', 'too early').status).toBe(2);
    expect(run(steps)).toMatchObject({ status: 1, ran: ['one'], output: expect.stringContaining('FLAKY') });
    for (const cause of [' ', 'THE CAUSE']) expect(run(steps, '--explain', 'one', cause).status).toBe(2);
    expect(run(steps, '--explain', 'one', 'a full disk').status).toBe(0);
    expect(run(steps).output).toContain('one has failed before: a full disk');
  });

  describe('a failure', () => {
    const steps = `step one 'test ! -f unlucky.log' --files .`;
    const blocked = { status: 1, output: expect.stringContaining('may not be released yet') };
    const failOnce = () => {
      writeFileSync(join(checkout, 'unlucky.log'), '');
      expect(run(steps)).toMatchObject(blocked);
      rmSync(join(checkout, 'unlucky.log'));
    };

    it('stays open after an edit and a repeat that passes', () => {
      failOnce();
      commit({ 'README.md': 'more\n' });
      expect(run(steps)).toMatchObject({ ...blocked, ran: ['one'] });
      expect(run(steps)).toMatchObject({ ran: [], output: expect.stringContaining('FLAKY: one') });
    });

    it('is repeated after its edit has been taken back', () => {
      run(steps);
      commit({ 'README.md': 'more\n' });
      failOnce();
      git('reset', '--hard', 'HEAD~');
      expect(run(steps)).toMatchObject({ ...blocked, ran: ['one'] });
    });

    it('needs its explanation after its step has been renamed', () => {
      failOnce();
      const renamed = steps.replace('one', 'two');
      expect(run(renamed).output).toContain('a failure has no explanation');
      expect(run(renamed, '--explain', 'one', 'bad luck').output).toContain('has passed all steps');
    });

    it('counts even if files have changed while the step ran', () => {
      expect(run(`step one 'touch new && false' --files .`).output).toContain('FAILED: one');
    });
  });

  it('runs the other lanes side by side before the last, and the background all the time', () => {
    const { status, output } = run(`
      meet() { touch $1.log && timeout 60 sh -c "until test -f $2.log; do sleep 0.05; done"; }
      step left 'meet left right && meet left idle && touch ended.log' --files . --lane left
      step right 'meet right left' --files . --lane right
      step busy 'test -f ended.log && meet busy idle' --files .
      step idle 'meet idle busy && test $(nice) = 19' --files . --lane background`);
    expect(status, output).toBe(0);
  });

  it('ends its steps when it is interrupted, and does not take that for a failure', () => {
    // The descriptor keeps the output open for as long as the step lives.
    const steps = `exec 3>&1; step one 'kill $$; sleep 60; echo $((6 * 7)) survived >&3' --files .`;
    expect(run(steps)).toMatchObject({ status: 130, output: expect.not.stringContaining('42 survived') });
    expect(run(steps, '--status').output).toMatch(/^one +last +to do$/m);
  });

  it('hides the settings that would narrow a step', () => {
    const script = 'source .ci/common.sh; env | grep -E "^(SEXTON|P)_"';
    const { output } = bash(
      '-c',
      `SEXTON_TEST_CASES=0.1 SEXTON_TEST_SEED=3 P_MODE=all SEXTON_TEST_PARSEABLE=p bash -c '${script}'`,
    );
    expect(output).toBe('SEXTON_TEST_PARSEABLE=p\n');
  });

  it.each(['PARSEABLE', 'PARSEABLE_2', 'CHROMIUM', 'SYSLOG_NG', 'FLUENTD', 'OTELCOL', 'FLUENT_BIT'])(
    'passes on the path in SEXTON_TEST_%s',
    (program) => {
      const name = `SEXTON_TEST_${program}`;
      expect(bash('-c', `${name}=p bash -c 'source .ci/common.sh; printenv ${name}'`).output).toBe('p\n');
    },
  );

  it('chooses steps by name or by group, and repeats one whose command has changed', () => {
    const steps = 'step a-1 true --files .; step a-2 true --files .; step ab true --files .';
    expect(run(steps, 'a').ran).toEqual(['a-1', 'a-2']);
    expect(run(steps.replace('true', ':')).ran).toEqual(['a-1', 'ab']);
    expect(run(steps, 'b')).toMatchObject({ status: 2, ran: [] });
  });

  it('excludes only what a pattern names, also if all paths begin with the same folder', () => {
    const steps = `step one true --files 'test/sim :!*.test.ts'`;
    run(steps);
    commit({ 'test/sim/bucket.test.ts': '' });
    expect(run(steps).ran).toEqual([]);
    commit({ 'test/sim/bucket.ts': '' });
    expect(run(steps).ran).toEqual(['one']);
  });

  it('judges only committed files', () => {
    git('config', 'status.showUntrackedFiles', 'no');
    const steps = `step one 'touch new' --files .`;
    expect(run(steps).output).toContain('its files have changed while it ran');
    expect(run(steps)).toMatchObject({ status: 2, ran: [] });
  });
});

it.runIf(IS_LINUX)('the real steps repeat after a change only if they depend on it', () => {
  copy('docs/parseable');
  writeFileSync(join(checkout, '.ci/imports'), 'echo src/shared/assert.ts\n');
  // All tools are present, and every step passes.
  commit({ '.ci/run-steps.sh': 'print_missing() { :; }\neval() { :; }\n' });
  const [workflow] = readYaml('.github/workflows/soak.yaml') as [
    { jobs: { check: { strategy: { matrix: { command: string[] } } } } },
  ];
  const nightly = workflow.jobs.check.strategy.matrix.command.find((command) =>
    command.startsWith('.ci/release'),
  );
  // One step of each kind is enough, and each costs several calls of git.
  const all = ['ci', 'mutants', 'parseable-2', 'parseable-3', 'runbooks', 'seeds-disks'];
  const after = (texts: Record<string, string>) => {
    commit(texts);
    return bash('.ci/release', ...all).ran.sort();
  };
  expect(bash(...nightly!.split(' '), ...all).status).toBe(0);
  expect(after({ 'docs/parseable/setup.md': 'more\n', 'src/README.md': 'more\n' })).toEqual(['ci']);
  expect(
    after({ 'docs/parseable/setup.md': '```sh\nmore\n```\n', 'docs/operating/backup.md': 'more\n' }),
  ).toEqual(['ci', 'parseable-2', 'parseable-3', 'runbooks']);
  expect(after({ 'src/addons/demo/local-cluster.ts': '\n' })).toEqual([
    'ci',
    'parseable-2',
    'parseable-3',
    'runbooks',
  ]);
  expect(after({ 'src/shared/assert.ts': '\n' })).toEqual(all);
});

it('finds that the simulator loads Raft and the purger, but neither the demo nor the command line', () => {
  const files = execFileSync(process.execPath, ['.ci/imports', 'test/sim/worker.ts'], {
    cwd: root,
  }).toString();
  expect(
    new Set(files.match(/(?<=^src\/(?:service\/|addons\/)?)(raft|purge|demo|cli|generated)(?=\/)/gm)),
  ).toEqual(new Set(['raft', 'purge']));
});

it('installs the packages again unless they are exactly those of the lock file', () => {
  const lock = (packages: object) => JSON.stringify({ packages });
  const level = { 'node_modules/level': { version: '2.0.0' } };
  copy('.ci/common.sh');
  commit({ 'package-lock.json': lock({ '': {}, ...level }), 'node_modules/.package-lock.json': '' });
  const npmAfter = (packages: object) => {
    writeFileSync(join(checkout, 'node_modules/.package-lock.json'), lock(packages));
    return bash('-c', 'source .ci/common.sh; npm() { echo "$1"; }; install_packages').output;
  };
  expect(npmAfter(level)).toBe('');
  expect(npmAfter({ 'node_modules/level': { version: '1.0.0' } })).toBe('ci\n');
  expect(npmAfter({ ...level, 'node_modules/surplus': { version: '1.0.0' } })).toBe('ci\n');
});

it('set-version leaves the old version only where the manual speaks of the past', () => {
  const { version } = JSON.parse(readText('package.json')) as { version: string };
  copy('package-lock.json', 'deploy', 'docs');
  writeFileSync(join(checkout, 'docs/past.txt'), `The figures are of version ${version}.\n`);
  commit();
  expect(bash('.ci/set-version', 'v98').status).toBe(2);
  expect(bash('.ci/set-version', '98.7.6').status).toBe(0);
  const changed = git('diff', '--name-only').trim().split('\n');
  expect(changed.filter((file) => !file.startsWith('deploy/'))).toEqual([
    'docs/client.md',
    'docs/operating/deploy.md',
    'docs/operating/kubernetes.md',
    'docs/operating/upgrade.md',
    'package-lock.json',
    'package.json',
  ]);
  expect(read('docs/operating/upgrade.md')).toContain('version 98.7.6 everywhere');
  const inDeploy = git('ls-files', 'deploy').trim().split('\n');
  expect(inDeploy.filter((file) => read(file).includes(version))).toEqual([]);
});
