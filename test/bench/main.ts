/**
 * `npm run bench`: measures Sexton beside its peers, in turns on the same machine. `npm run bench -- --help` shows how to
 * use it, and docs/reference/performance.md has the results. A slow result is no failure, but a fleet that is hurt is one.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { errorText } from '../../src/shared/error-text.js';
import { BENCHES, PROGRAMS, type Program } from './catalogue.js';
import { parseOptions, USAGE, type BenchOptions } from './options.js';
import { Skipped } from './suite/bench.js';
import type { Cleanup } from './suite/cleanup.js';
import type { BenchResult } from './suite/results.js';
import { runBench, type RunSettings } from './suite/run-bench.js';
import { formatResult, formatTable } from './suite/table.js';
import { findEtcd, HOW_TO_GET_ETCD } from './systems/etcd-program.js';

const NAMES = [...BENCHES, ...PROGRAMS].map(({ name }) => name);
const unfinished = new Set<Cleanup>();

function list(): string {
  const rows = [
    ...BENCHES.map(({ name, summary, rounds, usesEtcd }) => [
      name,
      `${rounds}`,
      usesEtcd ? 'etcd' : '',
      summary,
    ]),
    ...PROGRAMS.map(({ name, summary }) => [name, '', '', `${summary}; has its own settings`]),
  ];
  return formatTable([['name', 'rounds', 'peer', 'what it measures'], ...rows], 4);
}

async function settingsFor(options: BenchOptions): Promise<RunSettings> {
  const etcd = await findEtcd(options.etcd);
  if (etcd === undefined)
    console.error(`NO ETCD: only Sexton is measured. To compare, ${HOW_TO_GET_ETCD}.\n`);
  const { rounds, seconds, scale, against, nodes, form } = options;
  return {
    rounds,
    seconds,
    scaled: (count) => Math.max(1, Math.round(count * scale)),
    etcd,
    against,
    nodes,
    form,
    unfinished,
    // Progress does not belong to the results: `npm run bench > FILE` keeps only these.
    say: (text) => console.error(`[${(performance.now() / 1_000).toFixed(0).padStart(4)} s] ${text}`),
  };
}

/** Its output is the result. */
async function runProgram({ name, file, nodeArguments }: Program): Promise<void> {
  const path = fileURLToPath(new URL(file, import.meta.url));
  const child = spawn(process.execPath, [...process.execArgv, ...nodeArguments, path], { stdio: 'inherit' });
  const [code] = (await once(child, 'exit')) as [number | null];
  if (code !== 0) throw new Error(`'${name}' has failed`);
}

function print(result: BenchResult): void {
  console.log(`${formatResult(result)}\n`);
}

function reportSkipped(name: string, error: unknown): undefined {
  if (!(error instanceof Skipped)) throw error;
  console.log(`${name}: SKIPPED, because ${error.message}\n`);
  return undefined;
}

async function measure(names: readonly string[], settings: RunSettings): Promise<BenchResult[]> {
  const results: BenchResult[] = [];
  const isChosen = ({ name }: { readonly name: string }): boolean =>
    names.includes(name) || names.includes('all');
  for (const bench of BENCHES.filter(isChosen)) {
    const result = await runBench(bench, settings).catch((error: unknown) =>
      reportSkipped(bench.name, error),
    );
    if (result === undefined) continue;
    print(result);
    results.push(result);
  }
  for (const program of PROGRAMS.filter(isChosen)) await runProgram(program);
  return results;
}

async function run(options: BenchOptions): Promise<void> {
  const { action } = options;
  if (action.kind === 'help' || action.kind === 'list') {
    console.log(action.kind === 'help' ? USAGE : list());
    return;
  }
  const settings = await settingsFor(options);
  const benches = await measure(action.names, settings);
  const environment = {
    date: new Date().toISOString(),
    node: process.version,
    cores: availableParallelism(),
    etcd: settings.etcd?.version,
    seconds: options.seconds,
    scale: options.scale,
  };
  if (options.json !== undefined)
    await writeFile(options.json, `${JSON.stringify({ environment, benches }, undefined, 2)}\n`);
  // The first contestant is this checkout. The failure of another one is only a result.
  const failed = benches.filter(({ contestants, failures }) =>
    failures.some(({ contestant }) => contestant === contestants[0]),
  );
  if (failed.length > 0) throw new Error(`see the results of ${failed.map(({ name }) => name).join(', ')}`);
}

let options: BenchOptions;
try {
  options = parseOptions(process.argv.slice(2), NAMES);
} catch (error) {
  console.error(`${errorText(error)}\n\n${USAGE}`);
  process.exit(2);
}
// Otherwise an interrupted run would leave its processes and its directory behind. `timeout` sends its signal twice.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    void Promise.allSettled([...unfinished].map((cleanup) => cleanup.run())).then(() => process.exit(130));
  });
}
try {
  await run(options);
  // The last connections and timers have nothing more to do.
  process.exit(0);
} catch (error) {
  console.error(`the benchmark has failed: ${errorText(error)}`);
  process.exit(1);
}
