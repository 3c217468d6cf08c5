/** Makes a release store something of each feature level from 30 to 33. `docs/internals/catalog.md` has the table of levels. */
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SextonClient } from '../../src/client/index.js';
import { hasLevel44 } from './level-44.js';
import { command, MEMBER_FLAGS, type Run, startMember, until } from './program.js';
import type { Release } from './releases.js';

/** The first sweep must come after the fence, so that a new stream can take the prefix before it. */
export const RESTORED_FLAGS = ['--sweep-after=100s,24h', '--take-over-bucket-from=earlier'];

export const hasLevels30To33 = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 33;

/** Restores `directory/data` from the backup of an earlier cluster, in which the purge of the stream `due` is overdue. */
export async function restoreDueStream(checkout: string, directory: string): Promise<void> {
  const earlier = await mkdtemp(join(tmpdir(), 'sexton-earlier-'));
  const backup = join(earlier, 'backup');
  await mkdir(join(earlier, 'bucket'));
  const member = await startMember(checkout, earlier, 'earlier');
  try {
    const endpoints = `--endpoints=${member.endpoint}`;
    await until('the bucket is marked', () =>
      Promise.resolve(existsSync(join(earlier, 'bucket', '.sexton', 'owner.json'))),
    );
    const lines = [
      ['purge', 'pause', '--all'],
      ['stream', 'create', 'due'],
      ['stream', 'delete', 'due', '--grace-period=0s', '--yes'],
      ['backup', 'save', backup],
    ];
    for (const line of lines) await command(checkout, [...line, endpoints]);
    await cp(join(earlier, 'bucket'), join(directory, 'bucket'), { recursive: true });
    const target = [`--data-dir=${join(directory, 'data')}`, '--cluster-id=released', ...MEMBER_FLAGS];
    await command(checkout, ['restore', backup, ...target]);
  } finally {
    await member.kill();
    await rm(earlier, { recursive: true });
  }
}

/** Continues {@link restoreDueStream}, and leaves the purges running. */
export async function fillLevels30To33(release: Release, client: SextonClient, run: Run): Promise<void> {
  // Level 30: the decision to discard new writes. Level 33: the pause of one stream, which keeps it DELETED.
  await run('purge retry due --discard-new-writes');
  await run('purge pause due --reason=ticket-30');
  await run('purge resume --all --yes');
  // From level 40 on, the first resume leaves the pause that the backup contains.
  if ((await client.leaderStatus()).purges.clusterPaused) await run('purge resume --all --yes');
  // From level 44 on, a recovery also pauses the purges of new streams.
  if (hasLevel44(release)) {
    const { stream } = await client.getStream({ name: 'due' });
    await run(`purge finish-recovery --ignore=${stream.prefix} --yes`);
  }

  // One receipt gets the end of a grace period (32), an amendment (31) and a skipped sweep (30).
  const { incarnation } = await client.createStream({ name: 'reused', prefix: 'reused/' });
  const reused = async () => (await client.getStream({ name: 'reused', incarnation })).stream;
  await run('stream delete reused --grace-period=3650d --yes');
  await run('purge now reused --yes');
  await until('the purge ends', async () => (await reused()).state === 'PURGED');
  await client.guards.amendReceipt({ name: 'reused', incarnation, mayRemain: ['HOT_TIER'] });
  await run('stream create successor --prefix=reused/ --wait');
  await until('the sweep is skipped', async () =>
    (await run('purge history reused --output=json')).includes('LATE_OBJECTS_NOT_CHECKED'),
  );

  // Level 31: a node that has seen the stream `staged` is given up.
  await client.createStream({ name: 'staged', prefix: 'staged/' });
  const options = { nodeId: 'given-up', coversEarlier: true, ttlMs: 5_000, uploadDeadlineMs: 1_000 };
  const lease = await client.sessions.hold({ ...options, drainedRevision: (last) => last });
  await lease.close({ settled: false });
}

/** Level 33: the pause of the cluster. Level 32: a stream whose grace period was ended, and whose purge has not begun. */
export async function pauseWithReasons(run: Run): Promise<void> {
  await run('purge pause --all --reason=ticket-33');
  await run('stream create hurried');
  await run('stream delete hurried --yes');
  await run('purge now hurried --yes');
}
