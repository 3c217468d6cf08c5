/** The runner of `.ci/release`, with stand-in steps. Needs bash and git. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Step } from '../../.ci/runner/step.js';
import {
  bash,
  checkout,
  cloneAfresh,
  commit,
  copy,
  git,
  IS_LINUX,
  read,
  useScratchCheckout,
  write,
} from './scratch-checkout.js';

useScratchCheckout();

type StandIn = Partial<Omit<Step, 'maySkip'>> & { maySkip?: string };

/** By default a step passes, and depends on the folder `code`. */
function define(steps: Record<string, StandIn>): void {
  const list = Object.entries(steps).map(([name, step]) => ({
    name,
    command: 'true',
    lane: 'last',
    files: ['code'],
    ...step,
  }));
  const withExpressions = '.map((step) => ({ ...step, maySkip: step.maySkip && RegExp(step.maySkip) }))';
  write('.ci/steps.ts', `export const STEPS = ${JSON.stringify(list)}${withExpressions};\n`);
  commit();
}

const release = (...args: string[]) => bash('.ci/release', ...args);
const saying = (text: string): unknown => expect.stringContaining(text);
const BLOCKED = { status: 1, output: saying('may not be released yet') };
const NOTE_SEED = 'echo $SEXTON_TEST_SEED >>seeds.log';
const seeds = () => read('seeds.log').trim().split('\n');

describe.runIf(IS_LINUX)('a run', () => {
  it('names all that is missing before it runs a step', () => {
    define({ first: { needs: 'git' }, last: { needs: 'no-such-tool HOME NO_SUCH_VARIABLE git-history' } });
    expect(release()).toMatchObject({
      status: 2,
      ran: [],
      output: saying('last needs: no-such-tool NO_SUCH_VARIABLE\n'),
    });
  });

  it('fails a step that reports a skip, unless the step allows it', () => {
    const printing = (line: string) => ({ command: `echo "${line}" >&2`, maySkip: 'versions' });
    define({
      a: printing('SKIPPED: no minio'),
      b: printing('NOT TESTED: no history'),
      c: printing('3 passed | 12 skipped'),
      d: printing('SKIPPED: no versions\n0 skipped'),
    });
    expect(release().output).toMatch(/^a +FAILED\nb +FAILED\nc +FAILED\nd +passed +0:\d\d +0:\d\d +\d+$/m);
  });

  it('runs the lanes in their order, and the background beside all but the first', () => {
    const meet = (own: string, other: string) =>
      `touch ${own}.log && timeout 60 sh -c "until test -f ${other}.log; do sleep 0.05; done"`;
    define({
      busy: { command: `test -f ended.log && ${meet('busy', 'idle')}` },
      left: { command: `${meet('left', 'right')} && ${meet('left', 'idle')} && touch ended.log`, lane: 'a' },
      right: { command: meet('right', 'left'), lane: 'b' },
      idle: { command: `${meet('idle', 'busy')} && test $(nice) = 19`, lane: 'background' },
      bench: { command: 'sleep 0.3; test ! -f idle.log', lane: 'alone' },
    });
    expect(release()).toMatchObject({ status: 0, output: saying('may be released') });
  });

  it('hides the settings that would narrow a step, and passes on the paths of programs', () => {
    define({ one: { command: 'env | grep -E "^(SEXTON|P|UPDATE)_" | sort >env.log' } });
    const paths = [
      'CHROMIUM',
      'FLUENTD',
      'FLUENT_BIT',
      'OTELCOL',
      'PARSEABLE',
      'PARSEABLE_2',
      'SYSLOG_NG',
    ].map((program) => `SEXTON_TEST_${program}=p`);
    const narrowing = 'SEXTON_TEST_CASES=0.1 SEXTON_TEST_SEED=3 P_MODE=all UPDATE_MANUAL=1';
    bash('-c', `${narrowing} ${paths.join(' ')} .ci/release`);
    expect(read('env.log').trim().split('\n')).toEqual(paths);
  });

  it('chooses steps by name or by group, and repeats one whose command has changed', () => {
    define({ 'a-1': {}, 'a-2': {}, ab: {} });
    expect(release('a')).toMatchObject({ status: 0, ran: ['a-1', 'a-2'] });
    define({ 'a-1': { command: ':' }, 'a-2': {}, ab: {} });
    expect(release().ran).toEqual(['a-1', 'ab']);
    expect(release('b')).toMatchObject({ status: 2, ran: [] });
  });

  it('repeats a step after a change of what it imports or runs, and not of other text', () => {
    commit({ 'code/main.ts': "import '../used.js';\n", 'used.ts': '', 'page.txt': '' });
    define({ code: {}, page: { files: [], codeBlocks: ['page.txt'] } });
    const after = (texts: Record<string, string>) => {
      commit(texts);
      return release().ran;
    };
    release();
    expect(after({ 'unused.ts': '', 'page.txt': 'more\n' })).toEqual([]);
    expect(after({ 'used.ts': '\n', 'page.txt': '```sh\nmore\n```\n' })).toEqual(['code', 'page']);
  });

  it('judges only committed files', () => {
    commit({ 'code/data': '' });
    define({ one: { command: 'echo more >>code/data' } });
    expect(release()).toMatchObject({ status: 1, output: saying('its files have changed') });
    expect(release()).toMatchObject({ status: 2, ran: [] });
  });

  it('installs the packages again unless they are those of the lock file', () => {
    write('package-lock.json', read('node_modules/.package-lock.json'));
    define({});
    expect(release('--status').output).not.toContain('npm ci');
    write('package-lock.json', '{ "packages": {} }');
    expect(release('--status').output).toContain('npm ci');
  });
});

describe.runIf(IS_LINUX)('the records', () => {
  it('let a fresh clone continue an interrupted run, whose step has ended without a failure', () => {
    const interrupts = 'kill $(cat runner.log); sleep 60; touch survived.log';
    define({
      a: { files: ['.'] },
      b: { command: 'test ! -f runner.log' },
      c: { command: `if [ -f runner.log ]; then ${interrupts}; fi` },
      d: {},
    });
    expect(bash('-c', 'echo $$ >runner.log; exec .ci/release')).toMatchObject({
      status: 130,
      ran: ['a', 'b', 'c'],
    });
    expect(() => read('survived.log')).toThrow('ENOENT');
    commit();
    cloneAfresh();
    expect(release('--status').output).toMatch(/^a +passed.*\nb +FAILED\nc +to do\nd +to do$/m);
    expect(release()).toMatchObject({ ...BLOCKED, ran: ['b', 'c', 'd'] });
  });
});

describe.runIf(IS_LINUX)('a failure', () => {
  const UNLUCKY = { command: 'test ! -f unlucky.log' };
  const failOnce = () => {
    write('unlucky.log');
    expect(release()).toMatchObject(BLOCKED);
    rmSync(join(checkout, 'unlucky.log'));
  };

  it('stays open after an edit and a repeat that passes, until it is explained', () => {
    define({ one: UNLUCKY });
    failOnce();
    expect(release('--explain', 'one', 'too early').status).toBe(2);
    commit({ 'code/fix': '' });
    expect(release()).toMatchObject({ status: 1, ran: ['one'], output: saying('FLAKY') });
    for (const cause of [' ', 'THE CAUSE']) expect(release('--explain', 'one', cause).status).toBe(2);
    expect(release('--explain', 'one', 'a full disk')).toMatchObject({
      status: 0,
      output: saying('may be released'),
    });
    expect(read('.ci/records.json')).toContain('a full disk');
  });

  it('is repeated after its edit has been taken back', () => {
    define({ one: UNLUCKY });
    release();
    commit({ 'code/edit': '' });
    failOnce();
    git('rm', 'code/edit');
    commit();
    expect(release()).toMatchObject({ ...BLOCKED, ran: ['one'] });
  });

  it('needs its explanation after its step has been renamed', () => {
    define({ one: UNLUCKY });
    failOnce();
    define({ two: UNLUCKY });
    expect(release()).toMatchObject(BLOCKED);
    expect(release('--explain', 'one', 'bad luck').output).toContain('may be released');
  });

  it('keeps its seed, which runs beside a fresh one after every later change, and can fail again', () => {
    define({ one: { command: `${NOTE_SEED}; ${UNLUCKY.command}`, isRandom: true } });
    failOnce();
    const failure = `one.${seeds()[0]}`;
    const beside = [failure, expect.not.stringMatching(failure)];
    expect(release().ran).toEqual(beside);
    release('--explain', failure, 'bad luck');
    commit({ 'code/edit': '' });
    write('unlucky.log');
    expect(release()).toMatchObject({ ran: beside, output: saying(`${failure} has failed at`) });
  });
});

describe.runIf(IS_LINUX)('an exploration', () => {
  it('repeats only random steps, with new seeds, until each has failed', () => {
    define({ fixed: {}, one: { command: `${NOTE_SEED}; test $(wc -l <seeds.log) -lt 3`, isRandom: true } });
    const { status, ran } = release('--explore', '60');
    expect([status, new Set(seeds()).size]).toEqual([1, 3]);
    expect(ran).toEqual(seeds().map((seed) => `one.${seed}`));
    expect(release('one').ran).toEqual([ran[2]]);
  });

  it('finishes the first round even if its time is over, and counts for a release', () => {
    define({ one: { isRandom: true }, two: { isRandom: true } });
    expect(release('--explore', '0')).toMatchObject({ status: 0, ran: { length: 2 } });
    expect(release()).toMatchObject({ status: 0, ran: [] });
    expect(release('--explore', '1h').status).toBe(2);
  });
});

describe.runIf(IS_LINUX)('a release', () => {
  it('gets its version and its tag only with the consent of the steps', () => {
    copy('deploy/compose.yaml', 'docs/client.md', 'CHANGELOG.md');
    define({ blind: {}, seeing: { seesVersion: true } });
    expect(bash('.ci/set-version', '98.7.6')).toMatchObject({
      status: 2,
      output: saying('not passed: blind. Run .ci/release --before-version'),
    });
    expect(git('status', '--porcelain')).toBe('');
    expect(release('--before-version')).toMatchObject({ status: 0, ran: ['blind'] });
    expect(bash('.ci/set-version', '3.0.0')).toMatchObject({ status: 2, output: saying('already released') });
    expect(bash('.ci/set-version', '98.7.6').status).toBe(0);
    commit();
    expect(release('--tag')).toMatchObject({ status: 2, output: saying('not passed: seeing.') });
    expect(release().ran).toEqual(['seeing']);
    expect(release('--tag')).toMatchObject({ status: 2, output: saying('Commit .ci/records.json first') });
    commit();
    expect(release('--tag').status).toBe(0);
    expect(git('tag')).toBe('v98.7.6\n');
  });
});
