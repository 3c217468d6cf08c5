/** One run, inside the namespaces that `main.ts` has created: all procedures on one cluster, with the same checks after each. */
import assert from 'node:assert/strict';
import { Prng } from '../../sim/prng.js';
import { Cluster, listed, type Three } from './cluster.js';
import { eventually } from './eventually.js';
import { changesVersion, type Procedure, PROCEDURES, seededOrder } from './order.js';
import { type Programs, Site } from './site.js';
import { Workload } from './workload.js';

export interface RunOptions {
  readonly seed: number;
  /** Names of procedures, which replace the seeded order. */
  readonly only: readonly string[] | undefined;
  readonly directory: string;
  readonly programs: Programs;
}

/** The guide's policy would let no purge become due during a run. */
const SHORT_POLICY =
  'sexton policy set --default-grace-period 15s --min-grace-period 15s --max-purges-per-hour 1000';

function say(text: string): void {
  process.stdout.write(`${process.uptime().toFixed(0).padStart(4)} s  ${text}\n`);
}

function procedureNamed(name: string): Procedure {
  const procedure = PROCEDURES.find((each) => each.name === name);
  assert(procedure !== undefined, `--only takes: ${PROCEDURES.map((each) => each.name).join(', ')}`);
  return procedure;
}

async function expectHealthy(cluster: Cluster): Promise<void> {
  await cluster.ready(...cluster.machines);
  const findings = await eventually(() => cluster.desk.run('sexton doctor'));
  const voters = listed(...cluster.members.toSorted((a, b) => a.id - b.id)).replaceAll(',', ', ');
  assert(
    findings.includes(`the nodes agree about the members: ${voters}\n`),
    `expected ${voters}:\n${findings}`,
  );
}

async function run({ seed, only, directory, programs }: RunOptions): Promise<void> {
  const prng = new Prng(seed).fork('runbooks');
  const order = only?.map(procedureNamed) ?? seededOrder(prng);
  say(`seed ${seed} in ${directory}: ${order.map(({ name }) => name).join(',')}`);
  const site = await Site.create(directory, programs);
  const cluster = await Cluster.deploy(site, order.some(changesVersion) ? 'previous' : 'current');
  await cluster.desk.run(SHORT_POLICY);
  const workload = new Workload(cluster);
  await workload.connect();
  await workload.create('busy');
  const check = async (label: string): Promise<void> => {
    await expectHealthy(cluster);
    const { written, found } = await workload.count();
    say(`${label.padEnd(24)} ${written} objects written, ${found} found`);
  };
  await check('production guide');
  for (const procedure of order) {
    await workload.deleteForGood(await workload.create('idle'));
    await procedure({ cluster, workload, cast: prng.shuffle(cluster.members) as Three });
    await check(procedure.name);
  }
  await workload.awaitPurges([...workload.deleted]);
  await check(`${workload.deleted.size} streams purged`);
  say('PASSED');
}

await run(JSON.parse(process.argv[2] ?? '') as RunOptions);
// The machines end with the namespaces.
process.exit(0);
