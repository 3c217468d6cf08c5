/**
 * Kills each command of `sexton cluster` before each of its steps, and repeats it, under a steady writer. No acknowledged write may be
 * lost, and only a restore may interrupt the writes.
 */
import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { builtProgram, nextProgram } from './archives.js';
import { Cluster } from './cluster.js';
import type { Writer } from './writer.js';

const FIRST_MEMBERS = { 1: 'sexton-1', 2: 'sexton-2', 3: 'sexton-3' };

/** `voters`: the host of each member id. */
async function expectSettled(
  cluster: Cluster,
  writer: Writer,
  voters: Record<number, string>,
): Promise<void> {
  const { members } = await cluster.leader();
  expect(members.map(({ member: { memberId, address, role } }) => `${memberId} ${address} ${role}`)).toEqual(
    Object.entries(voters).map(([id, host]) => `${id} ${host}:7401 VOTER`),
  );
  expect(await cluster.sexton('cluster', 'apply')).toContain('Nothing to do.');
  await untilItWrites(writer);
  expect(await writer.lost()).toEqual([]);
  console.log(
    `${writer.acknowledged.length} writes, ${writer.failures.length} failures, slowest ${Math.round(writer.slowestMs)} ms`,
  );
}

async function expectUninterrupted(
  cluster: Cluster,
  writer: Writer,
  voters: Record<number, string>,
): Promise<void> {
  await expectSettled(cluster, writer, voters);
  expect(writer.failures).toEqual([]);
}

async function untilItWrites({ acknowledged }: Writer): Promise<void> {
  const before = acknowledged.length;
  await expect.poll(() => acknowledged.length).toBeGreaterThan(before);
}

/** A change in the progress lines must not turn these tests into runs without a kill. */
function expectKilledAt(steps: readonly string[], ...parts: string[]): void {
  for (const part of parts) expect(steps).toContainEqual(expect.stringContaining(part));
}

/** Runs a command in the folder of each member's process in /proc. */
function inProcesses(cluster: Cluster, command: string): Promise<string[]> {
  const script = `cd /proc/$(systemctl show --value -p MainPID sexton); ${command}`;
  return Promise.all([1, 2, 3].map((number) => cluster.host(number).run(script)));
}

async function running(name: string, hostCount: number): Promise<[Cluster, Writer]> {
  const cluster = await Cluster.init(name, hostCount);
  // `apply` finds it here, and need not pack it again.
  const { path } = await builtProgram();
  cpSync(path, join(cluster.directory, 'program', 'own', basename(path)));
  await cluster.sexton('cluster', 'apply');
  const writer = cluster.startWriter();
  await untilItWrites(writer);
  return [cluster, writer];
}

it('apply starts a cluster', async () => {
  const cluster = await Cluster.init('start', 3);
  const writer = cluster.startWriter();
  expectKilledAt(await cluster.killBeforeEachStep('apply'), 'send', 'install', 'start member', 'policy');
  await expectUninterrupted(cluster, writer, FIRST_MEMBERS);
  expect(await cluster.sexton('policy', 'get')).toContain('7d');
});

it('apply changes a setting', async () => {
  const [cluster, writer] = await running('setting', 3);
  cluster.editSettings((text) => `${text}SEXTON_LOG_LEVEL=debug\n`);
  expectKilledAt(
    await cluster.killBeforeEachStep('apply'),
    ...Object.values(FIRST_MEMBERS).map((host) => `${host}: restart`),
  );
  for (const variables of await inProcesses(cluster, 'cat environ'))
    expect(variables).toContain('SEXTON_LOG_LEVEL=debug');
  await expectUninterrupted(cluster, writer, FIRST_MEMBERS);
});

it('apply upgrades', async () => {
  const [cluster, writer] = await running('upgrade', 3);
  const next = await nextProgram();
  expectKilledAt(await cluster.killBeforeEachStep('apply', '--program', next.path), 'install', 'restart');
  for (const executable of await inProcesses(cluster, 'readlink exe')) expect(executable).toContain(next.id);
  await expectUninterrupted(cluster, writer, FIRST_MEMBERS);
});

it('apply adds a member', async () => {
  const [cluster, writer] = await running('add', 4);
  cluster.editSettings((text) => text.replace(/^HOSTS=.*/m, 'HOSTS=sexton-1,sexton-2,sexton-3,sexton-4'));
  expectKilledAt(await cluster.killBeforeEachStep('apply'), 'add a new member', 'vote');
  await expectUninterrupted(cluster, writer, { ...FIRST_MEMBERS, 4: 'sexton-4' });
});

it('replace makes up for a lost disk', async () => {
  const [cluster, writer] = await running('disk', 3);
  await cluster.host(3).loseDisk();
  expectKilledAt(await cluster.killBeforeEachStep('replace', 'sexton-3', '--yes'), 'remove member 3', 'vote');
  await expectUninterrupted(cluster, writer, { 1: 'sexton-1', 2: 'sexton-2', 4: 'sexton-3' });
});

it('replace moves the leader to another machine', async () => {
  const [cluster, writer] = await running('machine', 4);
  await cluster.sexton('leader', 'transfer', '--to', '1');
  expectKilledAt(
    await cluster.killBeforeEachStep('replace', 'sexton-1', 'sexton-4', '--yes'),
    'HOSTS',
    'remove member 1',
  );
  await expectUninterrupted(cluster, writer, { 2: 'sexton-2', 3: 'sexton-3', 4: 'sexton-4' });
  expect(await cluster.host(1).run('ls /var/lib/sexton/*')).toContain('identity');
});

it('restore makes up for two lost disks', async () => {
  const [cluster, writer] = await running('restore', 3);
  const before = await cluster.leader();
  // Only the leader is certain to have every acknowledged write.
  const followers = [1, 2, 3].filter((id) => id !== before.leader.memberId);
  await Promise.all(followers.map((id) => cluster.host(id).loseDisk()));
  expectKilledAt(
    await cluster.killBeforeEachStep('restore', '--yes'),
    'stop its member',
    'restore member',
    'start all members',
  );

  await cluster.sexton('purge', 'resume', '--all');
  await cluster.sexton('purge', 'finish-recovery', '--yes');
  expect((await cluster.leader()).clusterId).not.toBe(before.clusterId);
  await expectSettled(cluster, writer, FIRST_MEMBERS);
  expect(await cluster.host(before.leader.memberId).run('ls /var/lib/sexton')).toContain(before.clusterId);
});
