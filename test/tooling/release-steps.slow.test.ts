/** What the real steps of `.ci/release` depend on, and what `.ci/set-version` changes. Needs bash and git. */
import { beforeEach, describe, expect, it } from 'vitest';
import { readText } from './deploy/deploy-files.js';
import { bash, commit, copy, git, IS_LINUX, read, useScratchCheckout, write } from './scratch-checkout.js';

useScratchCheckout();

interface StepInputs {
  name: string;
  seesVersion?: boolean;
  fingerprint: string;
  files: string[];
}

const PRINT_INPUTS = `
  import { writeFileSync } from 'node:fs';
  import { findInputs } from './.ci/runner/inputs.ts';
  import { STEPS } from './.ci/steps.ts';
  const inputsOf = findInputs(STEPS);
  const all = STEPS.map((step) => ({ ...step, ...inputsOf(step), files: [...inputsOf(step).files] }));
  writeFileSync('inputs.log', JSON.stringify(all));`;

function inputs(): StepInputs[] {
  expect(bash('-c', 'node --import tsx --input-type=module -e "$0"', PRINT_INPUTS).output).toBe('');
  return JSON.parse(read('inputs.log')) as StepInputs[];
}

describe.runIf(IS_LINUX)('the real steps', () => {
  beforeEach(() => {
    copy('src', 'test', 'proto', 'deploy', 'docs', 'tsconfig.json', 'README.md');
    commit();
  });

  it('depend on a file only if they can load it', () => {
    const all = inputs();
    const seeing = (file: string) => all.filter(({ files }) => files.includes(file)).map(({ name }) => name);
    const some = ['store-minio', 'chaos', 'parseable-3-shared', 'shippers', 'seeds-gateway', 'ci'];
    const among = (file: string) => some.filter((name) => seeing(file).includes(name));
    expect(among('src/service/raft/core.ts')).toEqual(some);
    expect(among('src/addons/parseable/gateway/decide.ts')).toEqual(some.slice(2));
    expect(among('src/service/objectstore/s3/store.ts')).toEqual(some);
    expect(seeing('docs/internals/testing.md')).toEqual(['ci']);
    expect(seeing('.ci/records.json')).toEqual([]);

    // The program starts or serves these by their paths, so no import leads to them.
    const { knip } = JSON.parse(readText('package.json')) as { knip: { entry: string[] } };
    const started = knip.entry.filter((file) => /^src\/(?!generated)/.test(file));
    expect(started.filter((file) => !seeing(file).includes('store-minio'))).toEqual([]);
  });

  it('repeat after a new version only if they can see it, and the manual keeps what it says of the past', () => {
    const { version } = JSON.parse(readText('package.json')) as { version: string };
    write('.ci/release', '#!/bin/sh\n');
    commit({ 'docs/past.txt': `The figures are of version ${version}.\n` });
    const before = inputs();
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

    commit();
    const repeated = inputs().filter(({ fingerprint }, at) => fingerprint !== before[at]?.fingerprint);
    expect(repeated.map(({ name }) => name)).toEqual(
      before.filter((step) => step.seesVersion).map(({ name }) => name),
    );
  });
});
