/** The steps of a release. Each kind of check is here once. `runner/step.ts` explains the fields. */
import { git } from './runner/git.js';
import type { Step } from './runner/step.js';

/** The built program: its entry points, its build, and the files that it serves. */
const PROGRAM = ['src/*main.ts', 'src/addons/page/browser', 'deploy/*.js', 'test/support/tls'];
const VITEST = ['test/vitest.config.ts', 'test/support/suite'];
const STORE_TESTS = 'test/unit/service/objectstore';
const CONTRACTS = [`${STORE_TESTS}/azure/contract.test.ts`, `${STORE_TESTS}/s3/store.slow.test.ts`];
const RANDOM_TESTS = git('grep', '-lE', 'fast-check|random-cases', '--', 'test/*.test.ts');
const RUN_RANDOM_TESTS = `npm test -- --mode all --project '!sim' ${RANDOM_TESTS.join(' ')}`;
const NAMESPACES = 'root ip nsenter setpriv unshare';
const BESIDE_PARSEABLE = `SEXTON_TEST_PARSEABLE minio ${NAMESPACES}`;
const SHIPPERS = 'SEXTON_TEST_SYSLOG_NG SEXTON_TEST_FLUENTD SEXTON_TEST_OTELCOL SEXTON_TEST_FLUENT_BIT';

function step(name: string, lane: Step['lane'], command: string, more: Partial<Step>): Step {
  return { name, lane, command, files: [], ...more };
}

/** Starts the built program from a folder of test/system. `script` is that folder, and perhaps arguments for its `main.ts`. */
function system(name: string, lane: Step['lane'], script: string, more: Partial<Step> = {}): Step {
  const [folder, ...args] = script.split(' ');
  const command = ['tsx', `test/system/${folder}/main.ts`, ...args].join(' ');
  const files = [`test/system/${folder}`, ...PROGRAM, ...(more.files ?? [])];
  return step(name, lane, command, { ...more, files });
}

/** With its own loopback, a step cannot take a port that another lane has just chosen. */
const offline = (online: Step): Step => ({
  ...online,
  command: `unshare --net sh -c 'ip link set lo up && ${online.command}'`,
  needs: `${online.needs} root ip unshare`,
});

const store = (lane: Step['lane'], name: string, needs = name, ...skips: string[]): Step =>
  offline(
    system(`store-${name}`, lane, 'stores', {
      command: `SEXTON_TEST_S3_OBJECTS=3000 tsx test/system/stores/main.ts ${name}`,
      needs,
      files: ['test/system/s3', ...VITEST, ...CONTRACTS],
      maySkip: RegExp(['\\d skipped|server has no versioning|server repeats versions', ...skips].join('|')),
    }),
  );

const parseable = (name: string, lane: Step['lane'], variable: string): Step[] =>
  ['shared', 'distributed', 'standalone', 'random'].map((part) =>
    system(`${name}-${part}`, lane, 'parseable', {
      command: `SEXTON_TEST_PARSEABLE=$${variable} tsx test/system/parseable/main.ts ${part}`,
      isRandom: part === 'random',
      needs: `${variable} minio nginx curl jq faketime hostname mount ${NAMESPACES}`,
      files: ['deploy/nginx/parseable-gateway.conf'],
      codeBlocks: ['docs/parseable/setup.md'],
    }),
  );

const worlds = (name: string, flags: string): Step =>
  step(name, 'background', `tsx test/sim/main.ts --keep-going ${flags}`, {
    isRandom: true,
    files: ['test/sim/main.ts', 'test/sim/worker.ts'],
  });
const COSTLY_WORLDS = { gateway: 20, protections: 20, history: 20, throwaway: 20, watchers: 20 };
const WORLDS = { ...COSTLY_WORLDS, scenes: 60, disks: 50, relay: 50, buckets: 45 };

const FIRST_PAGES = ['README.md', 'docs/getting-started.md', 'docs/client.md'];
const BENCH = { needs: 'go git-history', files: ['test/bench', ...PROGRAM] };
const UPGRADE = { seesVersion: true, needs: 'git-history', files: ['test/system/upgrade', ...PROGRAM] };
const RUNBOOKS = {
  isRandom: true,
  seesVersion: true,
  needs: `git-history chroot curl openssl useradd ${NAMESPACES}`,
  files: ['deploy', 'docs/example', 'docs/client.md', 'docs/operating', 'docs/reference/object-stores.md'],
};

export const STEPS: readonly Step[] = [
  step('regression', 'alone', 'tsx test/bench/main.ts regression', BENCH),
  step('fleet', 'alone', 'tsx test/bench/main.ts sessions-rolling --rounds 1', BENCH),

  // Each of the lanes `a` and `b` needs about one core. With a third, the stores would miss their time limits.
  ...['minio', 'versitygw', 'garage', 'rclone', 's3proxy'].map((name) => store('a', name)),
  store('a', 'seaweedfs', 'weed'),
  system('shippers', 'a', 'shippers', {
    isRandom: true,
    needs: `${BESIDE_PARSEABLE} ${SHIPPERS}`,
    files: ['test/system/parseable', 'docs/parseable/shippers.md', 'deploy/shippers'],
  }),

  system('runbooks', 'b', 'runbooks', RUNBOOKS),
  system('slips', 'b', 'runbooks --slips 6', RUNBOOKS),
  step('upgrade', 'b', 'npm run test:upgrade', UPGRADE),
  step('older', 'b', 'SEXTON_TEST_RELEASES=older npm run test:upgrade', { ...UPGRADE, isRandom: true }),
  step('old-sdk', 'b', 'npm run test:old-sdk', {
    files: ['test/system/old-sdk', 'test/unit/client/s3', ...VITEST],
  }),
  system('page', 'b', 'page', {
    command: 'npm run test:page',
    needs: 'chromium minio SEXTON_TEST_PARSEABLE',
  }),
  store('b', 'azurite', 'azurite-blob', 'guardS3 is only for S3'),
  store('b', 'ceph', 'radosgw radosgw-admin ceph ceph-authtool ceph-mon ceph-osd monmaptool'),
  offline(system('policy', 'b', 'policy', { needs: 'minio' })),
  offline(
    system('s3-contract', 'b', 'stores/contract', {
      needs: 'minio',
      files: [...VITEST, ...CONTRACTS],
      maySkip: /\D4 skipped/,
    }),
  ),

  ...parseable('parseable-3', 'a', 'SEXTON_TEST_PARSEABLE'),
  ...parseable('parseable-2', 'b', 'SEXTON_TEST_PARSEABLE_2'),

  step('ci', 'last', '.ci/run --no-install --all', {
    seesVersion: true,
    needs: 'python3.15 helm kubernetes-validate kubeconform CRD_CATALOG promtool systemd-analyze jq openssl',
    files: ['.'],
    // .ci/run names each test that it has skipped. Other steps run the two contracts, and the third needs a user other than root.
    maySkip: /\d skipped|azure\/contract.test|s3\/store.slow.test|refusals.test.ts: .* may not be written/,
  }),
  step('readme', 'last', 'test/system/readme/run.sh', {
    seesVersion: true,
    needs: `${BESIDE_PARSEABLE} grpcurl curl mount`,
    files: ['test/system/readme', ...FIRST_PAGES, '.gitignore', 'src', 'deploy', 'docs/example'],
  }),
  system('hosts', 'last', 'hosts', {
    seesVersion: true,
    needs: `debootstrap findmnt minio ssh ssh-keygen ${NAMESPACES}`,
    files: ['src', 'deploy'],
  }),
  step('properties', 'last', `SEXTON_TEST_CASES=1 ${RUN_RANDOM_TESTS}`, {
    isRandom: true,
    maySkip: /\d skipped/,
    files: [...RANDOM_TESTS, 'test/sim/worker.ts', ...VITEST, ...PROGRAM],
  }),
  system('hostile', 'last', 'hostile'),
  system('chaos', 'last', 'chaos', { isRandom: true, needs: 'root ip tc' }),

  worlds('seeds-mixed', '--seeds 100'),
  ...Object.entries(WORLDS).map(([kind, count]) => worlds(`seeds-${kind}`, `--seeds ${count} --${kind}`)),
  step('sim-check', 'background', 'npm run sim:check -- 1000', { isRandom: true, files: ['test/sim/live'] }),
  step('client-reference', 'background', 'npm run client-reference', {
    seesVersion: true,
    files: ['src', 'deploy/client-package', 'docs/client.md'],
  }),
];
