/** The procedures of docs/operating/members.md, by hand. */
import assert from 'node:assert/strict';
import { EXIT_STATUS } from '../../../../src/shared/fatal.js';
import { EXAMPLE_MEMBERS, listed } from '../cluster.js';
import { eventually } from '../eventually.js';
import { adapt, byHand, section, settingScript, steps } from '../page.js';
import { LOSE_DISK, onEach, REVERT_TO_SNAPSHOT, type Stage, takeSnapshots } from './stage.js';

const PAGE = 'docs/operating/members.md';
const ADD = steps(byHand('Add and remove members'), 'add', 'start', 'promote', 'remove', 'stop');
const REPLACE = steps(byHand('Replace a member'), 'remove', 'add', 'start', 'promote');
const MOVE = steps(section(PAGE, 'Change an address'), 'transfer', 'restart', 'move', 'repeat', 'clients');
const FIRST_TWO = '1=sexton-1:7401,2=sexton-2:7401';

function printedId(output: string): number {
  const id = /^member (\d+) is a learner/.exec(output)?.[1];
  assert(id !== undefined, output);
  return Number(id);
}

export async function addAndRemove({ cluster, workload, cast, operator }: Stage): Promise<void> {
  const { desk } = cluster;
  const retired = cast[2];
  const machine = await cluster.addMachine();
  const id = printedId(await desk.run(adapt(ADD.add, { 'sexton-4': machine.host })));
  // The node starts without this setting, so it is easily forgotten.
  const setBackups = settingScript(`SEXTON_BACKUP_TO=${cluster.setting('SEXTON_BACKUP_TO')}`);
  await machine.run("sed -i '/^SEXTON_BACKUP_TO=/d' /etc/sexton/sexton.env");
  await operator.step('settings', () => machine.run(`${setBackups}; systemctl try-restart sexton`));
  const start = adapt(ADD.start, {
    'ID=4': `ID=${id}`,
    [EXAMPLE_MEMBERS]: listed(...cast),
    '4=sexton-4:7401': listed({ id, machine }),
  });
  const old = { ...retired };
  await operator.step('start', () => machine.run(start));
  await operator.step('promote', () => desk.run(adapt(ADD.promote, { 4: String(id), '10m': '100s' })));
  await operator.step('remove', () => desk.run(adapt(ADD.remove, { 3: String(old.id) })));
  await operator.step('stop', () => old.machine.run(ADD.stop));
  Object.assign(retired, { id, machine });
  await workload.connect();
}

export async function replaceLostDisk(stage: Stage): Promise<void> {
  await stage.cast[2].machine.run(LOSE_DISK);
  await replace(stage, EXIT_STATUS.MEMBER_WIPED);
}

export async function replaceRevertedDisk(stage: Stage): Promise<void> {
  const [one, , { machine }] = stage.cast;
  // The leader remembers what a follower has acknowledged.
  await stage.cluster.desk.run(`sexton leader transfer --to ${one.id}`);
  await takeSnapshots([machine]);
  await stage.workload.create('busy');
  await machine.run(REVERT_TO_SNAPSHOT);
  await replace(stage, EXIT_STATUS.DISK_SET_BACK);
}

async function replace({ cluster, cast: [one, two, lost], operator }: Stage, refusal: number): Promise<void> {
  const { desk } = cluster;
  const { machine } = lost;
  await machine.run('systemctl start sexton');
  await eventually(() => assert.equal(Number(machine.read('/run/sexton.status')), refusal));
  // A restore uses the ids again.
  const kept = `member-${lost.id}-of-${cluster.setting('SEXTON_CLUSTER_ID')}`;
  await desk.run(adapt(REPLACE.remove, { 3: String(lost.id) }));
  lost.id = printedId(await desk.run(adapt(REPLACE.add, { 'sexton-3': machine.host })));
  await machine.run(
    adapt(REPLACE.start, {
      'member-3': kept,
      'ID=4': `ID=${lost.id}`,
      [FIRST_TWO]: listed(one, two),
      '4=sexton-3:7401': listed(lost),
    }),
  );
  await operator.step('promote', () => desk.run(adapt(REPLACE.promote, { 4: String(lost.id) })));
}

export async function moveOne({
  cluster,
  workload,
  cast: [one, two, moved],
  operator,
}: Stage): Promise<void> {
  const host = cluster.site.newHost();
  const restart = adapt(MOVE.restart, { [FIRST_TWO]: listed(one, two), '3=sexton-4': `${moved.id}=${host}` });
  await cluster.desk.run(adapt(MOVE.transfer, { 1: String(one.id) }));
  await operator.step('restart', () => two.machine.run(restart));
  await cluster.ready(two.machine);
  await moved.machine.run('systemctl stop sexton');
  // The page promises a majority throughout.
  await workload.create('idle');
  await cluster.site.move(moved.machine, host);
  await operator.step('certify', () => cluster.certify(moved.machine));
  await moved.machine.run(restart);
  await operator.step('repeat', () => one.machine.run(restart));
  await cluster.ready(one.machine);
  await workload.connect();
}

export async function moveAll({ cluster, workload, cast }: Stage): Promise<void> {
  await onEach(cluster.machines, 'systemctl stop sexton');
  for (const { machine } of cast) {
    await cluster.site.move(machine, cluster.site.newHost());
    await cluster.certify(machine);
  }
  await onEach(cluster.machines, adapt(MOVE.restart, { [`${FIRST_TWO},3=sexton-4:7401`]: listed(...cast) }));
  await workload.connect();
}
