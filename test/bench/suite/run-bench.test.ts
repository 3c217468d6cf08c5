import { expect, it } from 'vitest';
import type { Bench } from './bench.js';
import { runBench, type RunSettings } from './run-bench.js';
import { formatResult } from './table.js';

const SETTINGS: RunSettings = {
  rounds: undefined,
  seconds: 1,
  scaled: (count) => count,
  etcd: undefined,
  against: undefined,
  nodes: undefined,
  form: 'watch',
  say: () => undefined,
  unfinished: new Set(),
};

/** Runs two rounds of the contestants `a` and `b`. */
async function run(isSequential: boolean, failing?: string) {
  const steps: string[] = [];
  const contestants = ['a', 'b'].map((name) => ({
    name,
    round: async () => {
      steps.push(name);
      return { lost: name === failing ? 1 : 0 };
    },
    close: async () => {
      steps.push(`close ${name}`);
    },
  }));
  const bench: Bench = {
    name: 'test',
    summary: '',
    measures: [
      { key: 'lost', label: 'lost', better: 'lower', warning: { above: 0, text: 'LOST', isFailure: true } },
    ],
    rounds: 2,
    usesEtcd: false,
    isSequential,
    open: async () => contestants,
  };
  return { steps, result: await runBench(bench, SETTINGS) };
}

it('contestants take turns', async () => {
  const { steps, result } = await run(false);
  expect(steps).toEqual(['a', 'b', 'b', 'close b', 'a', 'close a']);
  expect(result.failures).toEqual([]);
});

it('in a sequential benchmark, one contestant is closed before the next begins', async () => {
  expect((await run(true)).steps).toEqual(['a', 'a', 'close a', 'b', 'b', 'close b']);
});

it('a contestant plays no round after a failure, and the result says so', async () => {
  const { steps, result } = await run(true, 'a');
  expect(steps).toEqual(['a', 'close a', 'b', 'b', 'close b']);
  expect(formatResult(result)).toContain('a HAS FAILED in round 1');
});
