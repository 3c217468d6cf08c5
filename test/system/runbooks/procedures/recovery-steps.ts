/** The six steps of "Restore" in docs/operating/backup.md, all by hand, with the decisions that the pages leave to the operator. */
import assert from 'node:assert/strict';
import type { BackupList } from '../../../../src/service/backup/backup-list.js';
import { type Cluster, EXAMPLE_HOSTS, EXAMPLE_MEMBERS, listed } from '../cluster.js';
import { eventually } from '../eventually.js';
import type { Machine } from '../machine.js';
import { adapt, blocks, byHand, lines, section } from '../page.js';
import type { Stage } from './stage.js';

const step = (number: number): string => section('docs/operating/backup.md', `${number}. `);
const CHOOSE = blocks(byHand('Stop the cluster'), 'stop', 'copy', 'list');
const COPY = lines(CHOOSE.copy, 'collect', 'distribute');
const LIST_SCHEDULED = adapt(CHOOSE.list, { ' ~/last-*.backup': '' });
const { restore: RESTORE } = blocks(byHand('Restore and start'), 'restore');
const { adopt: ADOPT, logs: READ_LOGS } = blocks(step(3), 'adopt', 'logs');
const { resume: RESUME } = blocks(step(4), 'resume');
const FINISH = { ...blocks(step(5), 'preview'), ...blocks(step(6), 'confirm') };
const BACKUP_NAME = /logs-eu-\d+-\d{8}T\d{6}Z[\w.]*\.backup/;

function onHosts(script: string, machines: readonly Machine[]): string {
  return adapt(script, { [EXAMPLE_HOSTS]: machines.map(({ host }) => host).join(' ') });
}

/** Step 1 on a machine that has its data. */
export async function stopAndSave(machine: Machine): Promise<void> {
  await machine.run(CHOOSE.stop);
}

/** Step 1 on a machine that has lost its data. */
export async function stopEmpty(machine: Machine): Promise<void> {
  await assert.rejects(machine.run(CHOOSE.stop), /^(error|mv): /m);
}

/** The revision of the scheduled backup that `backup list` chooses. */
export async function savedRevision(machine: Machine): Promise<number> {
  const { restore } = JSON.parse(await machine.run(`${LIST_SCHEDULED} -o json`)) as BackupList;
  return restore[0]?.revision ?? 0;
}

/** The end of step 1. `survivors` have saved a backup. Returns the name of the one to restore. */
export async function chooseBackup({ cluster, cast }: Stage, survivors: readonly Machine[]): Promise<string> {
  if (survivors.length > 0)
    await cluster.desk.run(
      `${onHosts(COPY.collect, survivors)}\n${onHosts(COPY.distribute, cluster.machines)}`,
    );
  const output = await cast[0].machine.run(survivors.length > 0 ? CHOOSE.list : LIST_SCHEDULED);
  const name = /\nRestore (\S+) .*\n$/.exec(output)?.[1];
  assert(name !== undefined, `the last line names no backup:\n${output}`);
  return name;
}

export function backupInAlarm({ desk }: Cluster): Promise<string> {
  return eventually(async () => {
    const status = await desk.run('sexton status');
    const name = BACKUP_NAME.exec(status.match(/^ALARM .*/gm)?.join() ?? '')?.[0];
    assert(name !== undefined, `no alarm names a backup:\n${status}`);
    return name;
  });
}

/** Step 2. */
export async function restoreChosen(
  stage: Stage,
  backup: string,
  oldName: string = stage.cluster.setting('SEXTON_CLUSTER_ID'),
): Promise<void> {
  const { cluster, cast, operator } = stage;
  for (const [at, member] of cast.entries()) member.id = at + 1;
  const script = adapt(RESTORE, {
    [EXAMPLE_MEMBERS]: listed(...cast),
    'logs-eu-1-20261221T041500Z.recent.backup': backup,
    'logs-eu-1': oldName,
    'logs-eu-2': oldName.replace(/\d+$/, (number) => String(Number(number) + 1)),
  });
  await operator.onEach('restore', cast, ({ id, machine }) =>
    machine.run(adapt(script, { 'id=1': `id=${id}` })),
  );
  await operator.review();
  await cluster.ready(...cluster.machines);
}

/** Step 3. Every folder in this bucket is the operator's. Returns the changes in the access logs. */
export async function adoptLost({ cluster, workload }: Stage): Promise<string> {
  const { desk } = cluster;
  const output = await desk.run(`exec 2>&1\n${ADOPT}`);
  for (const command of new Set(output.match(/sexton adopt [^-\s].*--prefix \S+/g)))
    await desk.run(`${command} --yes`);
  for (const { name } of await cluster.activeStreams())
    if (workload.deleted.has(name)) await workload.deleteForGood(name);
  return desk.run(onHosts(READ_LOGS, cluster.machines));
}

/** Step 4. */
export async function admitWriters({ desk }: Cluster): Promise<void> {
  await desk.run(RESUME);
  assert.match(await eventually(() => desk.run('sexton status')), /RECOVERY_UNFINISHED/);
}

/** Step 5. `rescued` was undeleted and held before the accident, and only the printed commands may bring that back. */
export async function repeatLost({ cluster }: Stage, rescued: string): Promise<void> {
  const output = await cluster.desk.run(`${FINISH.preview} || test $? = 4`);
  for (const command of output.match(/(?<=^ {4})sexton .*/gm) ?? []) await cluster.desk.run(command);
  await expectRescued(cluster, rescued);
}

export async function expectRescued(cluster: Cluster, rescued: string): Promise<void> {
  const stream = (await cluster.activeStreams()).find(({ name }) => name === rescued);
  assert(stream?.hold !== undefined, `the catalog lacks the undelete or the hold of ${rescued}`);
}

/** Step 6. The operator then confirms the deletes that were repeated. */
export async function finish(
  { cluster: { desk }, operator }: Stage,
  ignored: readonly string[] = [],
): Promise<void> {
  const flags = ignored.map((name) => ` --ignore ${name}`).join('');
  const output = await desk.run(`${FINISH.preview}${flags}\n${FINISH.confirm}${flags}`);
  await operator.step('confirm', async () => {
    for (const name of new Set(output.match(/\S+(?= +\S+, paused: it was deleted during a recovery)/g)))
      await desk.run(`sexton purge resume ${name}`);
  });
}

/** Step 6 while a newer backup exists: it must refuse. Returns the quoted names of the backups to which it objects. */
export async function refusedFinish({ desk }: Cluster): Promise<string[]> {
  const output = await desk.run(`! ${FINISH.confirm}`);
  const names = output.match(/(?<=^ {2})'\S+\.backup'(?=:)/gm);
  assert(names !== null, `no objection names a backup:\n${output}`);
  return names;
}

/** The quoted names of the backups from a recovery that was given up after its resume. It may have made no change. */
export async function givenUpBackups({ desk }: Cluster): Promise<string[]> {
  const output = await desk.run(`${FINISH.preview} || test $? = 4`);
  return output.match(/(?<=^ {2})'\S+\.backup'(?=:.*unfinished recovery)/gm) ?? [];
}
