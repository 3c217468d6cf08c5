/** Accidents that lose history, each followed by the runbook of docs/operating/backup.md. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../cluster.js';
import { eventually } from '../eventually.js';
import { HOME } from '../machine.js';
import {
  admitWriters,
  adoptLost,
  backupInAlarm,
  chooseBackup,
  expectRescued,
  finish,
  givenUpBackups,
  refusedFinish,
  repeatLost,
  restoreChosen,
  savedRevision,
  stopAndSave,
  stopEmpty,
} from './recovery-steps.js';
import { LOSE_DISK, onEach, revertTo, type Stage, takeSnapshots } from './stage.js';

/** Ends during the recovery, so that an outdated catalog finds the purge due. */
const SHORT_GRACE = '25s';
/** Outlasts the wait for a scheduled backup. */
const LONG_GRACE = '90s';
/** After this time, neither a grace period nor the sessions from before a rollback delay a purge. */
const UNHINDERED_AFTER_MS = 120_000;

interface Change {
  readonly name: string;
  readonly revision: number;
}

async function deleteByMistake({ cluster, workload }: Stage, grace: string): Promise<Change> {
  const name = await workload.create('idle');
  const output = await cluster.desk.run(`sexton stream delete ${name} --grace-period ${grace} -o json`);
  return JSON.parse(output) as Change;
}

/** The changes that an accident can lose: an undelete, a new stream and a hold. */
async function rescue({ cluster: { desk }, workload }: Stage, { name }: Change): Promise<Change> {
  await desk.run(`sexton stream undelete ${name}`);
  await desk.run(`sexton stream hold ${name} --reason evidence`);
  // A hold does not change the revision of its stream, so the create comes last.
  const created = await workload.create('busy');
  const { revision } = JSON.parse(await desk.run(`sexton stream get ${created} -o json`)) as Change;
  return { name, revision };
}

async function awaitBackupOf({ machines }: Cluster, { revision }: Change): Promise<void> {
  const [machine] = machines;
  assert(machine !== undefined);
  await eventually(async () =>
    assert((await savedRevision(machine)) >= revision, `no backup has revision ${revision}`),
  );
}

async function stepsThreeToSix(stage: Stage, rescued: Change, hasGivenUp = false): Promise<void> {
  const { cluster, workload, operator } = stage;
  await operator.step('adopt', () => adoptLost(stage));
  await admitWriters(cluster);
  await repeatLost(stage, rescued.name);
  await workload.deleteForGood(await workload.create('idle'));
  await operator.step('finish', async () => finish(stage, hasGivenUp ? await givenUpBackups(cluster) : []));
}

async function loseAllDisks(stage: Stage): Promise<Change> {
  const mistake = await deleteByMistake(stage, LONG_GRACE);
  await awaitBackupOf(stage.cluster, mistake);
  const rescued = await rescue(stage, mistake);
  await onEach(stage.cluster.machines, LOSE_DISK);
  return rescued;
}

export async function restoreInPlace(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const rescued = await loseAllDisks(stage);
  await Promise.all(cluster.machines.map(stopEmpty));
  await restoreChosen(stage, await chooseBackup(stage, []));
  await stepsThreeToSix(stage, rescued);
}

export async function restoreOnNewMachines(stage: Stage): Promise<void> {
  const { cluster, workload } = stage;
  const rescued = await loseAllDisks(stage);
  for (const member of cluster.members) member.machine = await cluster.addMachine();
  await restoreChosen(stage, await chooseBackup(stage, []));
  await workload.connect();
  await stepsThreeToSix(stage, rescued);
}

/** Only the third member keeps its disk. Does step 1, and returns the chosen backup. */
async function loseTwoDisks(stage: Stage): Promise<string> {
  const [one, two, survivor] = stage.cast;
  const lost = [one.machine, two.machine];
  await onEach(lost, LOSE_DISK);
  await Promise.all([stopAndSave(survivor.machine), ...lost.map(stopEmpty)]);
  return chooseBackup(stage, [survivor.machine]);
}

export async function lostMajority(stage: Stage): Promise<void> {
  const rescued = await rescue(stage, await deleteByMistake(stage, SHORT_GRACE));
  await restoreChosen(stage, await loseTwoDisks(stage));
  await stepsThreeToSix(stage, rescued);
}

/** The survivor has missed the rescue. A hasty operator restores it anyway, resumes at once, and only then heeds the alarm. */
export async function staleSurvivor(stage: Stage): Promise<void> {
  const { cluster, cast } = stage;
  const oldName = cluster.setting('SEXTON_CLUSTER_ID');
  const mistake = await deleteByMistake(stage, SHORT_GRACE);
  await cast[2].machine.run('systemctl stop sexton');
  const rescued = await rescue(stage, mistake);
  await awaitBackupOf(cluster, rescued);
  const stale = `${HOME}/last-${cast[2].machine.host}.backup`;
  assert.notEqual(await loseTwoDisks(stage), stale, 'the page would choose the stale survivor');
  await restoreChosen(stage, stale);
  await admitWriters(cluster);
  await refusedFinish(cluster);
  await restoreNamedBackup(stage, rescued, oldName);
}

async function restoreNamedBackup(stage: Stage, rescued: Change, oldName?: string): Promise<void> {
  const { cluster } = stage;
  const named = await backupInAlarm(cluster);
  await Promise.all(cluster.machines.map(stopAndSave));
  assert.equal(await chooseBackup(stage, cluster.machines), named, 'the alarm and the list differ');
  await restoreChosen(stage, named, oldName);
  await expectRescued(cluster, rescued.name);
  await stepsThreeToSix(stage, rescued, oldName !== undefined);
}

/** The operator first tries a snapshot that is too old. The second rollback must be noticed like the first. */
async function rollBackAllDisks(stage: Stage): Promise<Change> {
  const { cluster } = stage;
  await takeSnapshots(cluster.machines, '/earlier-snapshot');
  const mistake = await deleteByMistake(stage, SHORT_GRACE);
  await takeSnapshots(cluster.machines);
  const rescued = await rescue(stage, mistake);
  await awaitBackupOf(cluster, rescued);
  for (const snapshot of ['/earlier-snapshot', '/snapshot']) {
    await onEach(cluster.machines, revertTo(snapshot));
    await onEach(cluster.machines, 'systemctl start sexton');
    await cluster.ready(...cluster.machines);
    await backupInAlarm(cluster);
  }
  return rescued;
}

export async function rollbackAndRestore(stage: Stage): Promise<void> {
  await restoreNamedBackup(stage, await rollBackAllDisks(stage));
}

export async function rollbackAndContinue(stage: Stage): Promise<void> {
  const { cluster, workload } = stage;
  const { name } = await rollBackAllDisks(stage);
  assert.match(await adoptLost(stage), new RegExp(`DeleteStream.*"${name}"`));
  await admitWriters(cluster);
  const later = await workload.create('idle');
  await workload.deleteForGood(later);
  // Only the unfinished recovery then protects this stream and the rescued one.
  await sleep(UNHINDERED_AFTER_MS);
  assert.notDeepEqual(cluster.bucket.keys(`${later}/`), [], `${later} was purged during the recovery`);
  await repeatLost(stage, name);
  await finish(stage, await refusedFinish(cluster));
}
