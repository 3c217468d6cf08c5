/** A hasty operator and a member that was rolled back, with real processes and the command line (P10). */
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { runProgram, testCluster } from './processes.js';

it('notices the rollback by the backup of the last stop, and destroys nothing before the finish', async () => {
  const backups = await mkdtemp(join(tmpdir(), 'sexton-backups-'));
  onTestFinished(() => rm(backups, { recursive: true }));
  const running = await testCluster({ members: 1, serveArguments: [`--backup-to=${backups}`] });
  onTestFinished(() => running.close());
  const { cluster, client, directory } = running;
  const { endpoint, options } = cluster.member(1);
  const sexton = (...words: string[]) => runProgram([...words, `--endpoints=${endpoint}`, '--timeout=60s']);
  const fill = async (prefix: string) => {
    await mkdir(join(directory, 'bucket', prefix), { recursive: true });
    await writeFile(join(directory, 'bucket', prefix, 'object'), 'data');
    return prefix;
  };
  cluster.start();
  await expect
    .poll(() => client.leaderStatus())
    .toMatchObject({ featureLevel: NEWEST_LEVEL, purges: { stopMessage: '' } });
  await client.pausePurges('cluster');
  await client.createStream({ name: 'refilled' });
  const dead = await fill((await client.createStream({ name: 'dead' })).prefix);
  await client.deleteStream({ name: 'dead', gracePeriodMs: 0 });
  await cluster.stop();
  await cp(options.dataDirectory, join(directory, 'snapshot'), { recursive: true });
  cluster.start();
  await expect.poll(() => client.leaderStatus()).toMatchObject({ purges: { stopReason: 'PAUSED' } });
  const lost = await fill((await client.createStream({ name: 'lost' })).prefix);
  await fill('photos/2024/');
  const recentBackups = async () =>
    (await readdir(backups)).filter((name) => name.endsWith('.recent.backup')).sort();
  const latestBackup = async () =>
    (await runProgram(['backup', 'verify', join(backups, (await recentBackups()).at(-1) ?? 'none')])).stdout;
  await expect.poll(latestBackup, { interval: 2_000 }).toContain('2 active');
  await cluster.stop();
  await rm(options.dataDirectory, { recursive: true });
  await rename(join(directory, 'snapshot'), options.dataDirectory);

  // A file in place of the directory makes the backups unreadable.
  await rename(backups, join(directory, 'away'));
  await writeFile(backups, '');
  cluster.start();
  await expect.poll(async () => (await client.leaderStatus()).purges.stopMessage).toContain('ENOTDIR');
  const onConfirmed = vi.fn<(report: { inheritedRevision?: number }) => void>();
  const gateway = await client.sessions.hold({
    nodeId: 'gateway',
    drainedRevision: () => undefined,
    onConfirmed,
  });
  const { tombstoneRevision } = (await client.getStream({ name: 'dead' })).stream;
  await expect
    .poll(() => onConfirmed.mock.lastCall?.[0].inheritedRevision)
    .toBeGreaterThanOrEqual(tombstoneRevision!);
  gateway.leave();
  await client.sessions.close(gateway.sessionId, { settled: true });
  await cluster.kill();
  await rm(backups);
  await rename(join(directory, 'away'), backups);

  cluster.start();
  await expect.poll(async () => (await sexton('status')).stdout).toContain('.recent.backup is newer');
  await client.deleteStream({ name: 'refilled', gracePeriodMs: 0 });
  await expect(client.finishRecovery()).rejects.toMatchObject({ reason: 'PURGE_PENDING' });
  expect((await sexton('purge', 'resume', '--all')).stderr).toContain('finish-recovery');
  await client.resumePurges('cluster');
  const session = await client.openIngestSession({ nodeId: 'writer' });
  for (const name of ['dead', 'lost'])
    await expect(session.lookUp({ name })).rejects.toMatchObject({ reason: 'SESSION_NOT_READY' });
  expect((await sexton('purge', 'finish-recovery', '--yes')).code).toBe(EXIT_STATUS.REFUSED);
  const names = (await client.finishRecovery()).objections.map(({ name }) => name);
  expect(names).toEqual([expect.stringContaining('.recent.backup'), lost, 'photos/2024/']);

  await client.adoptStream({ name: 'lost', prefix: lost, as: 'ACTIVE', execute: true });
  const finish = ['purge', 'finish-recovery', `--ignore=${names[0]}`, '--ignore=photos/2024/'];
  expect((await sexton(...finish)).stdout).toMatch(
    /dead .*DUE AT ONCE[^]*does not release 1 [^]*refilled .*deleted during a recovery/,
  );
  expect((await client.leaderStatus()).alarms.map(({ kind }) => kind)).toContain('RECOVERY_UNFINISHED');
  expect(existsSync(join(directory, 'bucket', dead))).toBe(true);
  expect((await sexton(...finish, '--yes')).stdout).toContain('The recovery is finished.');
  await expect.poll(latestBackup, { interval: 2_000 }).toMatch(/^(?![^]*OUTDATED)[^]* 1 active/);
  const latest = (await recentBackups()).at(-1)!;
  const member = [
    '--cluster-id=drill',
    '--member-id=1',
    '--members=1=127.0.0.1:7501',
    `--data-dir=${join(directory, 'drill')}`,
  ];
  const { stdout: steps } = await runProgram(['restore', join(backups, latest), ...member]);
  expect(steps).toMatch(/To try the backup[^]*--object-store .*drill-bucket/);
  expect(steps).not.toMatch(/OUTDATED|each other member/);
  expect(await session.lookUp({ name: 'dead' })).toBeUndefined();
  await session.close();
  await expect.poll(() => existsSync(join(directory, 'bucket', dead))).toBe(false);
});

it('names an undelete that a crash and a rollback have lost, with default settings, and is quiet after a plain restart', async () => {
  const running = await testCluster({ members: 1 });
  onTestFinished(() => running.close());
  const { cluster, client, directory } = running;
  const { dataDirectory } = cluster.member(1).options;
  const restart = async (meanwhile: () => Promise<void>) => {
    await cluster.stop();
    await meanwhile();
    cluster.start();
  };
  const untilHealthy = () =>
    expect.poll(() => client.leaderStatus()).toMatchObject({ alarms: [], purges: { stopMessage: '' } });
  cluster.start();
  await untilHealthy();
  await client.createStream({ name: 'web' });
  await client.deleteStream({ name: 'web' });
  await restart(() => cp(dataDirectory, join(directory, 'snapshot'), { recursive: true }));
  await untilHealthy();
  const { incarnation } = await client.undeleteStream({ name: 'web' });
  await cluster.kill();
  await restart(async () => {
    await rm(dataDirectory, { recursive: true });
    await rename(join(directory, 'snapshot'), dataDirectory);
  });
  await expect.poll(() => client.leaderStatus()).toMatchObject({ purges: { pauseReason: 'RESTORED' } });
  await client.resumePurges('cluster');
  const { stdout } = await runProgram([
    'purge',
    'finish-recovery',
    `--endpoints=${cluster.member(1).endpoint}`,
  ]);
  expect(stdout).toContain(`\n    sexton stream undelete web --incarnation ${incarnation}\n`);
});
