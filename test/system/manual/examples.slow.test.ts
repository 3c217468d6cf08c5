/**
 * Runs the checked examples of each page in one shell, against a new cluster, and compares what they print with the page.
 * `UPDATE_MANUAL=1` writes the output into the page instead.
 *
 * The shell starts in an empty folder with the bucket in `bucket/`. It calls as the admin alice; `bob.token` is an operator's.
 * `setup/PAGE.sh` runs first and is not shown. The cluster has one member, unless that script has a line `# members: 3`.
 * With a line `# access: open`, it has no access control.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createToken } from '../../../src/service/access/tokens.js';
import { checkoutFiles } from '../../support/checkout-files.js';
import { runProcess } from '../../support/run-process.js';
import { PROCESS_TIMEOUT_MS } from '../../support/suite/patience.js';
import { readText, root } from '../../tooling/deploy/deploy-files.js';
import { PROGRAM, scratchDirectory, testCluster } from '../integration/processes.js';
import { stepsOf, withOutputs } from './transcript.js';

const SETUP = join(import.meta.dirname, 'setup');

const pages = ['README.md', ...checkoutFiles(join(root, 'docs')).map((name) => `docs/${name}`)].filter(
  (name) => name.endsWith('.md') && stepsOf(readText(name)).length > 0,
);

/** Writes a token for each principal, and returns the flags with which a node accepts them. */
function secure(folder: string): string[] {
  const principals = Object.entries({ alice: 'admin', bob: 'operator' }).map(([name, role]) => {
    const { token, hash } = createToken();
    writeFileSync(join(folder, `${name}.token`), token, { mode: 0o600 });
    return { name, role, tokens: [hash] };
  });
  writeFileSync(join(folder, 'access.json'), JSON.stringify({ principals }));
  writeFileSync(join(folder, 'secret'), createToken().hash, { mode: 0o600 });
  return [`--access-file=${join(folder, 'access.json')}`, `--cluster-secret-file=${join(folder, 'secret')}`];
}

/** Keeps the columns of a table in line. */
const renamed = (text: string, address: string, name: string): string =>
  text.replaceAll(`${address}  `, `${name.padEnd(address.length)}  `).replaceAll(address, name);

async function outputsOf(commands: readonly string[], setup: string): Promise<string[]> {
  const folder = await scratchDirectory();
  onTestFinished(() => rm(folder, { recursive: true }));
  mkdirSync(join(folder, 'bucket'));
  const accessFlags = secure(folder);
  const running = await testCluster({
    clusterId: 'logs-eu-1',
    members: Number(/^# members: (\d)$/m.exec(setup)?.[1] ?? 1),
    objectStore: `local:${join(folder, 'bucket')}`,
    serveArguments: /^# access: open$/m.test(setup) ? [] : accessFlags,
  });
  onTestFinished(() => running.close());
  running.cluster.start();
  const { endpoints } = running.cluster;

  const script = [
    `set -e; cd '${folder}'; . '${SETUP}/common.sh'`,
    `{\nwait_for_store\n${setup}\n} >&2; set +e`,
    ...commands.map((command) => `{ ${command}\n} 2>&1; printf '\\0'`),
  ];
  const { code, stdout, stderr } = await runProcess('sh', ['-c', script.join('\n')], PROCESS_TIMEOUT_MS, {
    PATH: process.env['PATH'],
    NODE: process.execPath,
    PROGRAM,
    SEXTON_ENDPOINTS: endpoints.join(),
    SEXTON_TOKEN_FILE: 'alice.token',
    SEXTON_TIMEOUT: '1m',
  });
  expect(code, stderr).toBe(0);
  return endpoints
    .reduce((text, address, at) => renamed(text, address, `sexton-${at + 1}:7401`), stdout)
    .replaceAll(folder, '/srv')
    .split('\0');
}

it.each(pages)('%s shows what its commands print', async (name) => {
  const page = readText(name);
  const setup = join(SETUP, `${basename(name, '.md').toLowerCase()}.sh`);
  const commands = stepsOf(page).map(({ command }) => command);
  const actual = withOutputs(
    page,
    await outputsOf(commands, existsSync(setup) ? readFileSync(setup, 'utf8') : ''),
  );
  if (process.env['UPDATE_MANUAL'] === '1') writeFileSync(join(root, name), actual);
  expect(readText(name), 'UPDATE_MANUAL=1 writes the new output into the page').toBe(actual);
});
