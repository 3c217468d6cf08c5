/** One run, inside the namespaces that `main.ts` has created: all procedures on one cluster, with the same checks after each. */
import assert from 'node:assert/strict';
import type { AlarmKind } from '../../../src/service/node/api/alarm.js';
import { Prng } from '../../sim/prng.js';
import { AlarmJournal } from './alarm-journal.js';
import { allowedAlarms, ALWAYS_ALLOWED } from './allowed-alarms.js';
import { Cluster, listed, type Three } from './cluster.js';
import { eventually } from './eventually.js';
import { findFaults } from './faults.js';
import { judge } from './judge.js';
import { Operator } from './operator.js';
import { changesVersion, seededOrder } from './order.js';
import type { Stage } from './procedures/stage.js';
import { type Programs, Site } from './site.js';
import { exactly, nameOf, seededSlips, slipNamed } from './slips.js';
import { Workload } from './workload.js';

export interface RunOptions {
  readonly seed: number;
  /** So many seeded slips replace the seeded order. */
  readonly slipCount: number | undefined;
  /** Names of procedures or slips, which replace the seeded order. With `slipCount`, the procedures to choose from. */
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

async function expectHealthy(cluster: Cluster): Promise<void> {
  await cluster.ready(...cluster.machines);
  await eventually(async () => assert.deepEqual(await findFaults(cluster), []));
  const findings = await eventually(() => cluster.desk.run('sexton doctor'));
  const voters = listed(...cluster.members.toSorted((a, b) => a.id - b.id)).replaceAll(',', ', ');
  assert(
    findings.includes(`the nodes agree about the members: ${voters}\n`),
    `expected ${voters}:\n${findings}`,
  );
}

async function run({ seed, slipCount, only, directory, programs }: RunOptions): Promise<void> {
  const prng = new Prng(seed).fork('runbooks');
  const order =
    slipCount === undefined
      ? (only?.map(slipNamed) ?? seededOrder(prng).map(exactly))
      : seededSlips(prng, slipCount, only);
  say(`seed ${seed} in ${directory}: ${order.map(nameOf).join(',')}`);
  const site = await Site.create(directory, programs);
  const cluster = await Cluster.deploy(
    site,
    order.some(({ procedure }) => changesVersion(procedure)) ? 'previous' : 'current',
  );
  await cluster.desk.run(SHORT_POLICY);
  const workload = new Workload(cluster);
  await workload.connect();
  await workload.create('busy');
  const journal = new AlarmJournal(cluster);
  const needless: string[] = [];
  let lingering: readonly AlarmKind[] = [];
  const check = async (label: string, allowed: readonly AlarmKind[] | 'any'): Promise<void> => {
    await expectHealthy(cluster);
    const { written, found } = await workload.count();
    const alarms = journal.take();
    const kinds = [...new Set(alarms.map(({ kind }) => kind))].sort().join(', ') || 'none';
    say(`${label.padEnd(24)} ${written} objects written, ${found} found; alarms: ${kinds}`);
    for (const { kind, text } of alarms) {
      if (allowed === 'any' || [...allowed, ...lingering, ...ALWAYS_ALLOWED].includes(kind)) continue;
      say(`NOT ALLOWED in ${label}: ${text}`);
      needless.push(`${kind} in ${label}`);
    }
  };
  await check('production guide', []);
  const unnoticed: string[] = [];
  let firstDeleted: string | undefined;
  for (const slip of order) {
    const deleted = await workload.create('idle');
    await workload.deleteForGood(deleted);
    firstDeleted ??= deleted;
    const operator = new Operator(slip.omits, async (failedStep) => {
      const { faults, firstLine, isUnnoticed } = await judge(stage, slip, failedStep);
      const wrong = faults.map(({ text }) => text).join(', ') || 'nothing is wrong';
      const failure = failedStep === undefined ? '' : `; the step "${failedStep}" fails`;
      say(`${isUnnoticed ? 'UNNOTICED' : 'slip'} ${nameOf(slip)} | ${wrong}${failure} | ${firstLine}`);
      if (isUnnoticed) unnoticed.push(nameOf(slip));
    });
    const stage: Stage = { cluster, workload, operator, cast: prng.shuffle(cluster.members) as Three };
    await slip.procedure(stage);
    await operator.finish();
    await check(slip.procedure.name, slip.omits.length > 0 ? 'any' : allowedAlarms(slip.procedure));
    // Purges wait for minutes for the sessions that a procedure has left open. They are gone when the first stream deleted after it is purged.
    if (allowedAlarms(slip.procedure).includes('PURGE_OVERDUE')) {
      lingering = ['PURGE_OVERDUE'];
      firstDeleted = undefined;
    } else if (workload.objectsOf([firstDeleted]).length === 0) lingering = [];
  }
  await workload.awaitPurges([...workload.deleted]);
  await check(`${workload.deleted.size} streams purged`, []);
  assert.deepEqual(unnoticed, [], 'status has not said what is wrong');
  assert.deepEqual(needless, [], 'a procedure has raised an alarm that it does not list');
  say('PASSED');
}

await run(JSON.parse(process.argv[2] ?? '') as RunOptions);
// The machines end with the namespaces.
process.exit(0);
