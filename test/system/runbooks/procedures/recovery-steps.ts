/** The six steps of "Restore" in docs/operating/backup.md, with the decisions that the page leaves to the operator. */
import assert from 'node:assert/strict';
import { type Cluster, EXAMPLE_HOSTS, EXAMPLE_MEMBERS, listed } from '../cluster.js';
import { eventually } from '../eventually.js';
import type { Machine } from '../machine.js';
import { adapt, blocks, lines, section } from '../page.js';
import { onEach, type Stage } from './stage.js';

const step = (number: number): string => section('docs/operating/backup.md', `${number}. `);
const CHOOSE = blocks(step(1), 'stop', 'fetch', 'distribute');
const FETCH = lines(CHOOSE.fetch, 'list', 'copy', 'verify');
const { restore: RESTORE } = blocks(step(2), 'restore');
const { adopt: ADOPT, logs: READ_LOGS } = blocks(step(3), 'adopt', 'logs');
const { resume: RESUME } = blocks(step(4), 'resume');
const LOST = blocks(step(5), 'look', 'repeat');
const REPEAT = lines(LOST.repeat, 'undelete', 'hold', 'pause', 'policy');
const FINISH = blocks(step(6), 'preview', 'confirm');
const BACKUP_NAME = /logs-eu-\d+-\d{8}T\d{6}Z[\w.]*\.backup/;

/** The value of a line that `backup save`, `backup verify` or a `stream` command has printed. */
export function field(output: string, name: string): string {
  const value = new RegExp(`^${name} +(\\S+)`, 'm').exec(output)?.[1];
  assert(value !== undefined, `no line "${name}" in:\n${output}`);
  return value;
}

function onHosts(script: string, { machines }: Cluster): string {
  return adapt(script, { [EXAMPLE_HOSTS]: machines.map(({ host }) => host).join(' ') });
}

/** Step 1 on a machine that has its data. Returns the description of its backup. */
export function stopAndSave(machine: Machine): Promise<string> {
  return machine.run(CHOOSE.stop);
}

/** Step 1 on a machine that has lost its data. */
export async function stopEmpty(machine: Machine): Promise<void> {
  await assert.rejects(machine.run(CHOOSE.stop), /^(error|mv): /m);
}

export async function newestBackup({ desk }: Cluster): Promise<string> {
  const timeOf = (name: string): string => name.slice(name.lastIndexOf('-'));
  const names = (await desk.run(FETCH.list)).split('\n').filter((name) => name.endsWith('.backup'));
  return names.reduce((newest, name) => (timeOf(name) > timeOf(newest) ? name : newest));
}

export function backupInAlarm({ desk }: Cluster): Promise<string> {
  return eventually(async () => {
    const status = await desk.run('sexton status');
    const name = BACKUP_NAME.exec(status.match(/^ALARM .*/gm)?.join() ?? '')?.[0];
    assert(name !== undefined, `no alarm names a backup:\n${status}`);
    return name;
  });
}

/** Makes a scheduled backup the chosen one, and returns its description. */
export function fetchScheduled({ desk }: Cluster, name: string): Promise<string> {
  return desk.run(`${FETCH.copy.replace(BACKUP_NAME, name)}\n${FETCH.verify}`);
}

export async function fetchFromMember({ desk }: Cluster, { host }: Machine): Promise<void> {
  await desk.run(`scp root@${host}:last.backup sexton.backup`);
}

/** The end of step 1, and step 2. */
export async function restoreChosen(
  stage: Stage,
  oldName: string = stage.cluster.setting('SEXTON_CLUSTER_ID'),
): Promise<void> {
  const { cluster, cast, operator } = stage;
  await operator.onEach('distribute', cast, ({ machine }) =>
    cluster.desk.run(adapt(CHOOSE.distribute, { [EXAMPLE_HOSTS]: machine.host })),
  );
  for (const [at, member] of cast.entries()) member.id = at + 1;
  const script = adapt(RESTORE, {
    [EXAMPLE_MEMBERS]: listed(...cast),
    'logs-eu-1': oldName,
    'logs-eu-2': oldName.replace(/\d+$/, (number) => String(Number(number) + 1)),
  });
  await operator.onEach('restore', cast, ({ id, machine }) =>
    machine.run(adapt(script, { 'id=1': `id=${id}` })),
  );
  if ((await operator.review()).includes('distribute@one')) {
    // That member has restored the file that an earlier recovery left there. The cluster has not begun, so it has nothing to save.
    await onEach(cluster.machines, 'systemctl stop sexton; rm -r /var/lib/sexton');
    await restoreChosen(stage, oldName);
  }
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
  return desk.run(onHosts(READ_LOGS, cluster));
}

/** Step 4. */
export async function admitWriters({ desk }: Cluster): Promise<void> {
  await desk.run(RESUME);
  assert.match(await eventually(() => desk.run('sexton status')), /RECOVERY_UNFINISHED/);
}

/** Step 5. `rescued` was undeleted and held before the accident. */
export async function repeatLost({ cluster }: Stage, rescued: string): Promise<void> {
  const { desk } = cluster;
  await desk.run(LOST.look);
  const active = await cluster.activeStreams();
  const stream = active.find(({ name }) => name === rescued);
  if (stream === undefined) await desk.run(adapt(REPEAT.undelete, { web: rescued }));
  if (stream?.hold === undefined) await desk.run(adapt(REPEAT.hold, { api: rescued }));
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
