/** The runner of `.ci/release` with stand-in steps, what the real steps depend on, and `.ci/set-version`. Needs bash and git. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readText, readYaml, root } from './deploy/deploy-files.js';

let checkout: string;
/** Without the user's settings of git, and without the variables of a release that is running these tests. */
const env = (): NodeJS.ProcessEnv => ({ PATH: process.env['PATH'], HOME: checkout });
const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: checkout, env: env() }).toString();
const read = (file: string): string => readFileSync(join(checkout, file), 'utf8');

function copy(...paths: string[]): void {
  for (const path of paths) cpSync(join(root, path), join(checkout, path), { recursive: true });
}

/** Appends each text to its file, and commits. */
function commit(texts: Readonly<Record<string, string>> = {}): void {
  for (const [file, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(checkout, file)), { recursive: true });
    appendFileSync(join(checkout, file), text);
  }
  git('add', '--all');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--message=test');
}

function bash(...args: string[]) {
  const { status, stdout, stderr } = spawnSync('bash', args, { cwd: checkout, env: env(), encoding: 'utf8' });
  const ran = Array.from(stdout.matchAll(/^== (\S+):/gm), ([, name]) => name);
  return { status, ran, output: stdout + stderr };
}

beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'sexton-release-'));
  git('init', '--quiet');
  copy('.ci', '.gitignore', 'package.json');
  commit();
});

afterEach(() => rmSync(checkout, { recursive: true }));

describe('the runner', () => {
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

  it('stops at a failure, continues there, and allows the release only when all steps have passed', () => {
    const steps = `step a true --files .ci; step b 'test -f mended' --files .; step c true --files .ci`;
    const failed = run(steps);
    expect(failed).toMatchObject({ status: 1, ran: ['a', 'b'] });
    expect(failed.output).toMatch(/^a +passed +\d+ min \d\d s\nb +FAILED\nc +to do$/m);
    commit({ mended: '' });
    expect(run(steps, '--status')).toMatchObject({ status: 1, ran: [] });
    const part = run(steps, 'c');
    expect(part).toMatchObject({ status: 0, ran: ['c'] });
    expect(part.output).toContain('may not be released yet');
    const rest = run(steps);
    expect(rest).toMatchObject({ status: 0, ran: ['b'] });
    expect(rest.output).toContain('may be released.');
  });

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

describe('the real steps', () => {
  /** Runs the real list, with all tools present and every command replaced by `true`. */
  const release = (...args: string[]) => bash('.ci/release', ...args);
  let all: readonly (string | undefined)[];

  beforeEach(() => {
    copy('docs/parseable');
    commit({ '.ci/run-steps.sh': 'missing_for() { :; }\neval() { :; }\n' });
    all = release().ran;
  });

  it('repeat after a change only if they depend on it', () => {
    const after = (file: string, text = 'more\n') => {
      commit({ [file]: text });
      return release().ran;
    };
    expect(after('docs/parseable/setup.md')).toEqual(['ci']);
    expect(after('src/README.md')).toEqual(['ci']);
    expect(after('docs/parseable/setup.md', '```sh\nmore\n```\n')).toEqual(['ci', 'parseable']);
    expect(after('docs/operating/backup.md')).toEqual(['ci', ...[1, 2, 3, 4, 5].map((n) => `runbooks-${n}`)]);
    expect(after('src/raft/core.ts')).toEqual(all);
  });

  it('do not see the variables that repeat a single case', () => {
    commit({ '.ci/run-steps.sh': 'eval() { echo "runs: ${RAFT_RUNS:-all}"; }\n' });
    expect(bash('-c', 'RAFT_RUNS=1 .ci/release ci').output).toContain('runs: all');
  });

  it('include those of the nightly workflow', () => {
    const [workflow] = readYaml('.github/workflows/soak.yaml') as [
      { jobs: { step: { strategy: { matrix: { step: string[] } } } } },
    ];
    const { status, output } = release(...workflow.jobs.step.strategy.matrix.step);
    expect(status, output).toBe(0);
  });
});

it('a step needs the packages of the lock file', () => {
  const lock = (version: string) =>
    JSON.stringify({ packages: { '': {}, 'node_modules/level': { version } } });
  const status = () => bash('.ci/release', '--status', 'hostile').output;
  commit({ 'package-lock.json': lock('2.0.0'), 'node_modules/.package-lock.json': lock('1.0.0') });
  copy('docs/parseable');
  commit();
  expect(status()).toContain('hostile needs: npm-ci');
  writeFileSync(join(checkout, 'node_modules/.package-lock.json'), lock('2.0.0'));
  expect(status()).not.toContain('needs:');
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
    'docs/operating/upgrade.md',
    'package-lock.json',
    'package.json',
  ]);
  expect(read('docs/operating/upgrade.md')).toContain('version 98.7.6 everywhere');
  const inDeploy = git('ls-files', 'deploy').trim().split('\n');
  expect(inDeploy.filter((file) => read(file).includes(version))).toEqual([]);
});
