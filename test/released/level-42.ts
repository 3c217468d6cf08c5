/** Makes a release store what feature level 42 adds: a finished recovery, an unfinished one, and a query node without a hot tier. */
import { cp, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { SextonClient } from '../../src/client/index.js';
import { clientOf, memberRunner, until } from './program.js';
import { listStreams, pack, type Stored } from './recording.js';
import type { Release } from './releases.js';

export const hasLevel42 = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 42;
export const QUERY_NODE = 'http://query:8000';

/** The log has the finish of one recovery and the release of the query node. A second recovery has inherited the delete of `web`. */
export async function recordRecovery(checkout: string, directory: string): Promise<Stored> {
  const data = join(directory, 'data');
  const copy = join(directory, 'copy');
  const backups = join(directory, 'backups');
  await mkdir(join(directory, 'bucket'), { recursive: true });
  const withMember = memberRunner(checkout, directory);

  /** Loses a create by a rollback, and admits the writers again. */
  async function rollBackAndResume(lost: string): Promise<void> {
    await mkdir(backups);
    await cp(data, copy, { recursive: true });
    await withMember([], (run) => run(`stream create ${lost}`));
    const backupTo = [`--backup-to=${backups}`];
    await withMember(backupTo, () =>
      until('a backup is saved', async () =>
        (await readdir(backups)).some((name) => name.endsWith('.backup')),
      ),
    );
    await rm(data, { recursive: true });
    await rename(copy, data);
    await withMember(backupTo, async (run) => {
      await until('the catalog is outdated', async () =>
        (await run('status')).includes('PAUSED_AFTER_RESTORE'),
      );
      await run('purge resume --all --yes');
    });
    await rm(backups, { recursive: true });
    // A member that remembers backups in this folder would take the empty one for a missing mount.
    await rm(join(data, 'backups-seen'), { force: true });
  }

  await withMember([], (run) => run('stream create web'));
  await rollBackAndResume('first');
  await withMember([], async (run, member) => {
    await run('purge finish-recovery --yes');
    await run('stream delete web --grace-period=3650d --yes');
    const client = await clientOf(checkout, [member.endpoint]);
    try {
      await releaseQueryNode(client);
    } finally {
      client.close();
    }
  });
  await rollBackAndResume('second');
  const streams = await withMember([], (_, member) => listStreams(checkout, member));
  return { files: await pack(directory), streams };
}

async function releaseQueryNode(client: SextonClient): Promise<void> {
  let reports = 0;
  const lease = await client.sessions.hold({
    nodeId: QUERY_NODE,
    nodeKind: 'QUERY',
    coversEarlier: true,
    ttlMs: 3_600_000,
    uploadDeadlineMs: 1_000,
    reportEveryMs: 200,
    drainedRevision: (last) => last,
    problems: () => {
      reports++;
      return { keepsNoData: true };
    },
  });
  // The leader records the setting within seconds.
  await until('the setting is recorded', () => Promise.resolve(reports > 50));
  await lease.close({ settled: false });
}
