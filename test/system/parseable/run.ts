/** Plays the scenarios inside the namespaces that `main.ts` has made. They mostly wait, so several deployments run side by side. */
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { createDeployment } from './deployment/deployment.js';
import { Network } from './deployment/network.js';
import { startSigningProxy } from './deployment/signing-proxy.js';
import { keepBucket, startStore } from './deployment/store.js';
import { groupsOf, type Group } from './plan.js';
import { failuresFile, lineOf, reportOf, type Outcome } from './report.js';
import { SCENARIOS } from './scenarios/all.js';
import { seconds, Stage, type Scenario } from './stage.js';
import { say, Wrong } from './waiting.js';
import { World } from './world.js';

export interface RunOptions {
  readonly parseable: string;
  readonly directory: string;
  /** Of the chosen scenarios. */
  readonly names: readonly string[];
  /** How many deployments run side by side. */
  readonly lanes: number;
}

/** Deployments and scenarios need the most CPU time at their start. */
const STARTS_APART_MS = 10_000;

if (process.pid !== 1) throw new Error('run.ts changes the network and the mounts; start it through main.ts');
const options = JSON.parse(process.argv[2] ?? '') as RunOptions;
const outcomes: Outcome[] = [];

function record(outcome: Outcome): void {
  const { name, verdict, durationMs, text } = outcome;
  outcomes.push(outcome);
  say(`${name}: ${verdict} after ${seconds(durationMs)} s: ${text}`);
  if (verdict === 'FAIL') appendFileSync(failuresFile(options.directory), lineOf(outcome));
}

async function play(world: World, scenario: Scenario): Promise<void> {
  const stage = new Stage(world, scenario);
  const startMs = performance.now();
  const end = (verdict: Outcome['verdict'], text: string): void =>
    record({ name: scenario.name, verdict, durationMs: performance.now() - startMs, text });
  stage.say(scenario.about);
  try {
    await scenario.run(stage);
    end('PASS', stage.numbers);
  } catch (error) {
    if (!(error instanceof Wrong)) say(inspect(error));
    const numbers = stage.numbers === '' ? '' : `; before that: ${stage.numbers}`;
    end('FAIL', `${(error as Error).message}${numbers} (logs in ${world.deployment.name}/)`);
  }
}

async function playGroup(network: Network, group: Group): Promise<void> {
  const directory = join(options.directory, group.name);
  mkdirSync(directory);
  let world: World;
  try {
    const deployment = await createDeployment(group, network, options.parseable, directory);
    world = await World.open(group.settings, deployment, directory);
  } catch (error) {
    const text = `the deployment did not start: ${(error as Error).message}`;
    for (const { name } of group.scenarios) record({ name, verdict: 'FAIL', durationMs: 0, text });
    return;
  }
  for (const scenario of group.scenarios.filter(({ turn }) => turn === 'first')) await play(world, scenario);
  await Promise.all(
    group.scenarios
      .filter(({ turn }) => turn !== 'first')
      .map(async (scenario, at) => {
        await sleep(at * STARTS_APART_MS);
        await play(world, scenario);
      }),
  );
  await world.close();
  const own = outcomes.filter(({ name }) => group.scenarios.some((scenario) => scenario.name === name));
  if (own.some(({ verdict }) => verdict === 'FAIL')) await keepBucket(group.name, directory);
}

async function playAll(network: Network): Promise<void> {
  const groups = groupsOf(SCENARIOS.filter(({ name }) => options.names.includes(name)));
  const waiting = groups.values();
  await Promise.all(
    Array.from({ length: Math.min(options.lanes, groups.length) }, async (_, lane) => {
      await sleep(lane * STARTS_APART_MS);
      for (const group of waiting) await playGroup(network, group);
    }),
  );
}

say(`the logs are in ${options.directory}`);
const network = await Network.create(options.directory);
const store = await startStore(options.directory);
await startSigningProxy();
await playAll(network);
await store.kill();
// A failed scenario may have left timers and processes, which must not keep the run alive.
process.stdout.write(reportOf(outcomes), () =>
  process.exit(outcomes.every(({ verdict }) => verdict === 'PASS') ? 0 : 1),
);
