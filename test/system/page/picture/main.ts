/**
 * Makes docs/status-page.png: `npm run build && npx tsx test/system/page/picture/main.ts`. Needs `minio` and `pngquant` on the
 * PATH, Chromium, and about 1 GiB of temporary space.
 *
 * Three members with access control run over a MinIO bucket. The objects are filler. Every figure in the picture is what the cluster
 * has measured. The picture ends above the members and the store, which show addresses.
 */
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts, LocalCluster } from '../../../../src/addons/demo/local-cluster.js';
import { assertDefined } from '../../../../src/shared/assert.js';
import { ScratchBucket } from '../../s3/bucket.js';
import { Programs } from '../../stores/programs.js';
import { ACCESS_KEY, at, CREDENTIALS, SECRET_KEY } from '../../stores/recipe.js';
import { launchChromium } from '../chromium.js';

const ROOT = join(import.meta.dirname, '../../../..');
const PROGRAM = join(ROOT, 'dist/cli/main.js');
const PICTURE = join(ROOT, 'docs/status-page.png');
const OBJECT = 'x'.repeat(2 * 1024 ** 2);
/** Objects of each stream at the first scan. */
const STREAMS = { web: 150, payments: 60, audit: 40, staging: 48, checkout: 25, 'load-test': 30 };
const WIDTH = 1200;
/** The time axis of the chart is labelled in minutes. */
const BETWEEN_SCANS_MS = 60_000;

async function fill(bucket: ScratchBucket, prefix: string, count: number): Promise<void> {
  for (let number = 0; number < count; number++) await bucket.put(`${prefix}${number}.log`, OBJECT);
}

async function photograph(url: string, token: string): Promise<void> {
  const browser = await launchChromium('--disable-lcd-text');
  try {
    const page = await browser.newPage({ viewport: { width: WIDTH, height: 1600 } });
    await page.goto(url);
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    for (const part of ['.size-chart', '#streams table', '#holds', '#history svg'])
      await page.locator(part).first().waitFor();
    const { y } = assertDefined((await page.locator('#holds').boundingBox()) ?? undefined, 'the holds');
    const clip = { x: 0, y: 0, width: WIDTH, height: y + 10 };
    await page.screenshot({ path: PICTURE, clip });
  } finally {
    await browser.close();
  }
}

const directory = await mkdtemp(join(tmpdir(), 'sexton-picture-'));
// Only these settings, so that no request can go to the user's own store.
const env = { PATH: process.env['PATH'], HOME: directory, ...CREDENTIALS, AWS_EC2_METADATA_DISABLED: 'true' };
Object.assign(process.env, CREDENTIALS);
const programs = new Programs(directory, env);
const sexton = (...args: string[]): Promise<string> => programs.run(process.execPath, [PROGRAM, ...args]);
let cluster: LocalCluster | undefined;
try {
  const [port = 0] = await freePorts('127.0.0.1', 1);
  programs.start('minio', ['server', 'objects', '--address', at(port)], {
    MINIO_ROOT_USER: ACCESS_KEY,
    MINIO_ROOT_PASSWORD: SECRET_KEY,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
  });
  for (const name of ['alice', 'bob'])
    await sexton(
      'token',
      'create',
      `--name=${name}`,
      '--role=admin',
      `--token-to=${name}`,
      '--entry-to=access.json',
    );
  await writeFile(join(directory, 'secret'), randomBytes(32).toString('hex'), { mode: 0o600 });
  const endpoint = `http://${at(port)}`;
  // The attempts also cover the start of MinIO.
  const bucket = new ScratchBucket('logs', endpoint, 'us-east-1', 10);
  await bucket.create();

  cluster = await LocalCluster.create({
    clusterId: 'logs',
    directory,
    members: 3,
    basePort: 0,
    objectStore: bucket.urlAt(endpoint),
    serveArguments: [
      `--access-file=${join(directory, 'access.json')}`,
      `--cluster-secret-file=${join(directory, 'secret')}`,
    ],
    program: PROGRAM,
    env,
  });
  cluster.start();
  const connection = [`--endpoints=${cluster.endpoints.join(',')}`, '--timeout=60s'];
  const as = (name: string, command: string): Promise<string> =>
    sexton(...command.split(' '), ...connection, `--token-file=${name}`);

  for (const [name, count] of Object.entries(STREAMS)) {
    await as('alice', `stream create ${name} --prefix ${name}/`);
    await fill(bucket, `${name}/a-`, count);
  }
  await as('bob', 'stream delete load-test --grace-period 0s --yes --wait');
  await as('alice', 'policy set --default-grace-period 7d --min-grace-period 1d --max-purges-per-hour 20');
  await as('alice', 'usage --scan');
  await Promise.all([sleep(BETWEEN_SCANS_MS), fill(bucket, 'web/b-', 180)]);
  await as('bob', 'stream delete staging --yes');
  await as('bob', 'stream delete checkout --yes');
  await as('alice', 'stream hold checkout --reason case-2041');
  await as('alice', 'usage --scan');
  await photograph(cluster.member(1).httpUrl, (await readFile(join(directory, 'alice'), 'utf8')).trim());
  await programs.run('pngquant', ['--force', '--nofs', '--strip', `--output=${PICTURE}`, '48', PICTURE]);
} finally {
  await cluster?.stop();
  await programs.stop();
  await rm(directory, { recursive: true });
}
