/**
 * `sexton conformance ingest` with the program that proto/INGEST_CLIENT.md shows for the TypeScript client, and with programs
 * that break a rule.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { SCENARIOS } from '../../../src/addons/conformance/scenarios.js';
import { examplesIn } from './examples.js';
import { runProgram } from './processes.js';

const directory = mkdtempSync(join(tmpdir(), 'sexton-conformance-'));

beforeAll(() => {
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(fileURLToPath(new URL('../../../', import.meta.url)), join(directory, 'node_modules/sexton'));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns each scenario with its verdict. */
async function conformance(
  program: string,
  ...flags: readonly string[]
): Promise<ReadonlyMap<string, boolean>> {
  const { code: compiled } = await transform(program, { loader: 'ts', format: 'esm' });
  const file = join(directory, 'client.mjs');
  writeFileSync(file, compiled);
  const args = ['conformance', 'ingest', '-o', 'json', ...flags, '--', process.execPath, file];
  const { code, stdout, stderr } = await runProgram(args);
  const results = stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as { readonly scenario: string; readonly passed: boolean });
  expect(stderr).toBe('');
  expect(code, stdout).toBe(results.every(({ passed }) => passed) ? 0 : 1);
  return new Map(results.map(({ scenario, passed }) => [scenario, passed]));
}

it('the TypeScript client keeps all rules', async () => {
  const [program] = examplesIn('proto/INGEST_CLIENT.md');
  const verdicts = await conformance(program?.text ?? '', '--parallel', '4');
  expect(Object.fromEntries(verdicts)).toEqual(Object.fromEntries(SCENARIOS.map(({ name }) => [name, true])));
});

it('a scenario for the other form is shown as skipped', async () => {
  const [program] = examplesIn('proto/INGEST_CLIENT.md');
  const file = join(directory, 'watching.mjs');
  writeFileSync(file, (await transform(program!.text, { loader: 'ts', format: 'esm' })).code);
  const args = ['conformance', 'ingest', '--scenario', 'late-read', '--', process.execPath, file];
  const { code, stdout } = await runProgram(args);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^SKIP +rule 4 +late-read /)]);
});

/** Uploads without the guard when the session says that the stream is gone. */
const IGNORANT = `
import { setTimeout as sleep } from 'node:timers/promises';
import { SextonClient } from 'sexton';

const { SEXTON_ENDPOINTS, SEXTON_UPLOAD_URL } = process.env;
while (true) {
  const client = new SextonClient({ endpoints: SEXTON_ENDPOINTS });
  const session = await client.openIngestSession({ nodeId: 'ignorant' });
  let isOver = false;
  void session.ended.then(() => (isOver = true));
  const web = session.stream({ name: 'web' });
  for (let at = 0; !isOver; at++) {
    const put = (signal) => fetch(SEXTON_UPLOAD_URL + web.prefix + at, { method: 'PUT', signal });
    await (session.stream(web) === undefined ? put() : session.guard(web, put)).catch(() => undefined);
    await sleep(50);
  }
  client.close();
}`;

it('a client that ignores tombstones fails the scenario for them, and no other', async () => {
  const scenarios = ['unreachable', 'slow-upload', 'expired', 'tombstone'];
  const verdicts = await conformance(IGNORANT, ...scenarios.flatMap((name) => ['--scenario', name]));
  const failed = scenarios.filter((name) => verdicts.get(name) === false);
  expect(failed).toEqual(['tombstone']);
});

it('a client that discards what its view lacks fails, and its output is shown line by line', async () => {
  const [program] = examplesIn('proto/INGEST_CLIENT.md');
  const hasty = program!.text.replace(' ?? (await session.lookUp({ name }))', '');
  const file = join(directory, 'hasty.mjs');
  const { code } = await transform(hasty, { loader: 'ts', format: 'esm' });
  writeFileSync(file, `console.error('first\\nsecond');${code}`);
  const args = ['conformance', 'ingest', '--scenario', 'not-seen-yet', '--', process.execPath, file];
  const { stdout, stderr } = await runProgram(args);
  expect(stdout).toMatch(/^ERROR +rule 16 .* discarded data of (web|late)/);
  expect(stderr).toContain('\n  first\n  second\n');
  expect(stderr).toContain(`Next: sexton ${args.join(' ')}\n`);
});
