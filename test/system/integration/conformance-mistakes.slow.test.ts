/** The conformance kit must catch each of these deliberately wrong clients, and pass the simple client that they are made from. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, it } from 'vitest';
import { runConformance, type ScenarioResult } from '../../../src/addons/conformance/run.js';
import { mutate, type Edit } from '../../sim/mutants/mutant.js';
import { MISTAKES } from '../../support/simple-session-mistakes.js';
import { examplesIn } from './examples.js';

const directory = mkdtempSync(join(tmpdir(), 'sexton-mistakes-'));
beforeAll(() => {
  for (const name of ['node_modules', 'proto']) symlinkSync(resolve(name), join(directory, name));
});
afterAll(() => rmSync(directory, { recursive: true }));

const SIMPLE = "import './test/system/integration/simple-client/main.js';";
const WATCHING = examplesIn('proto/INGEST_CLIENT.md')[0]!.text.replace('sleep(50)', 'sleep(200)');

const TRANSPORT = 'src/client/transport/grpc-transport.ts';
const NO_PINGS = { file: TRANSPORT, find: "'grpc.keepalive_time_ms': 10_000,", replace: '' };
const NO_UID = { file: TRANSPORT, find: 'metadata.set(CLUSTER_UID_HEADER, this.#clusterUid)', replace: '' };
const NO_FOR_WRITER = { file: 'src/client/sexton-client.ts', find: 'forWriter: true', replace: '' };
const WATCH = 'src/client/streams/watch.ts';
const ENDLESS_WATCH = [
  NO_PINGS,
  { file: WATCH, find: 'progressIntervalMs * 3', replace: '3_600_000' },
  // The kit waits for three intervals.
  { file: WATCH, find: 'progressIntervalMs ?? 5_000', replace: 'progressIntervalMs ?? 200' },
];

async function play(program: string, edits: readonly Edit[], scenarios: readonly string[]) {
  // The client looks for `proto/` two folders up.
  const outfile = join(mkdtempSync(join(directory, 'client-')), 'bin/main.mjs');
  await build({
    stdin: { contents: program, loader: 'ts', resolveDir: resolve() },
    alias: { sexton: './src/client/index.ts' },
    outfile,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    plugins: [
      {
        name: 'mistake',
        setup: ({ onLoad }) =>
          onLoad({ filter: /\.ts$/ }, ({ path }) => ({
            contents: edits
              .filter(({ file }) => resolve(file) === path)
              .reduce(mutate, readFileSync(path, 'utf8')),
            loader: 'ts',
          })),
      },
    ],
  });
  const results: ScenarioResult[] = [];
  await runConformance({
    command: [process.execPath, outfile],
    env: process.env,
    scenarios,
    atOnce: 3,
    signal: new AbortController().signal,
    onResult: (result) => results.push(result),
  });
  return results;
}

it.concurrent.for([
  ['silent-watch', 'stays on a silent watch', WATCHING, ENDLESS_WATCH, /did not leave the watch/],
  [
    'silent-read',
    'reads without a timeout',
    SIMPLE,
    [NO_PINGS, ...MISTAKES.noTimeout],
    /did not give up a read/,
  ],
  ['late-read', 'pins after the read', SIMPLE, MISTAKES.pinAfterTheRead, /after it had reported/],
  [
    'lapsed-read',
    'keeps a read across a lapse',
    SIMPLE,
    MISTAKES.readAcrossALapse,
    /before its lease ran out/,
  ],
  ['unknown-outcome', 'unpins at an error', SIMPLE, MISTAKES.unpinAtAnError, /could still apply/],
  ['local-read', 'reads locally', SIMPLE, MISTAKES.localRead, /discarded data of late|rule 11/],
  ['recovery', 'omits for_writer', SIMPLE, MISTAKES.noForWriter, /for_writer/],
  ['recovery', 'watches and omits for_writer', WATCHING, [NO_FOR_WRITER], /for_writer/],
  ['cluster-uid', 'omits the uid', SIMPLE, [NO_UID], /without the header/],
] as const)('%s fails a client that %s', async ([scenario, , program, edits, text], { expect }) => {
  expect(await play(program, edits, [scenario])).toMatchObject([
    { passed: false, text: expect.stringMatching(text) as string },
  ]);
});

it.concurrent('the simple client without a mistake passes these scenarios', async ({ expect }) => {
  const scenarios = ['silent-read', 'late-read', 'lapsed-read', 'local-read', 'recovery', 'cluster-uid'];
  expect(await play(SIMPLE, [], scenarios)).toMatchObject(
    scenarios.map(() => ({ passed: true, output: '' })),
  );
});
