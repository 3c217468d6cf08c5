/** Makes a release store what only an incident causes: a delete under a wrong clock (level 38), and an outdated catalog (level 40). */
import { cp, mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { MemberProcess } from '../../src/addons/demo/local-cluster.js';
import { MINUTE_MS } from '../../src/shared/time-units.js';
import { S3Endpoint } from '../support/s3-endpoint/endpoint.js';
import { command, type Run, startMember, until } from './program.js';
import { listStreams, pack, type Stored } from './recording.js';
import type { Release } from './releases.js';

/** Below the 15 minutes beyond which the store refuses a signature. */
export const CLOCK_ERROR_MS = 5 * MINUTE_MS;

export const hasIncidents = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 40;

/** The stream `behind` was deleted under a slow clock, and `ahead` under a fast one. A rollback has lost the stream `lost`. */
export async function recordIncidents(
  release: Release,
  checkout: string,
  directory: string,
): Promise<Stored> {
  const data = join(directory, 'data');
  const copy = join(directory, 'copy');
  const backups = join(directory, 'backups');
  await mkdir(backups, { recursive: true });
  // Unlike a directory, this store has a clock of its own.
  const store = await S3Endpoint.start();
  store.createBucket('logs');

  async function withMember<Result>(
    clockErrorMs: number,
    flags: readonly string[],
    work: (run: Run, member: MemberProcess) => Promise<Result>,
  ): Promise<Result> {
    const member = await startMember(
      checkout,
      directory,
      'released',
      [`--object-store=${store.storeUrl('logs')}`, ...flags],
      { ...store.environment, NODE_OPTIONS: shiftedClock(clockErrorMs) },
    );
    const run: Run = (line) => command(checkout, [...line.split(' '), `--endpoints=${member.endpoint}`]);
    try {
      await until('the level is agreed', async () =>
        new RegExp(`^feature level +${release.featureLevel}$`, 'm').test(await run('status')),
      );
      return await work(run, member);
    } finally {
      await member.kill();
    }
  }

  const untilCorrected = (member: MemberProcess, field: string): Promise<void> =>
    until(`the member logs ${field}`, async () =>
      (await readFile(member.options.logFile, 'utf8')).includes(`"${field}":`),
    );
  const createAndDelete = async (run: Run, name: string): Promise<void> => {
    await run(`stream create ${name}`);
    await run(`stream delete ${name} --grace-period=3650d --yes`);
  };

  try {
    await withMember(-CLOCK_ERROR_MS, [], async (run, member) => {
      await createAndDelete(run, 'behind');
      await untilCorrected(member, 'deleteLagMs');
    });
    await withMember(CLOCK_ERROR_MS, [], (run) => createAndDelete(run, 'ahead'));
    await withMember(0, [], async (run, member) => {
      await untilCorrected(member, 'realDeleteTimeMs');
      await run('purge pause --all --reason=ticket-40');
    });

    await cp(data, copy, { recursive: true });
    await withMember(0, [], (run) => run('stream create lost'));
    const backupTo = [`--backup-to=${backups}`];
    await withMember(0, backupTo, () =>
      until('a backup is saved', async () =>
        (await readdir(backups)).some((name) => name.endsWith('.backup')),
      ),
    );
    await rm(data, { recursive: true });
    await rename(copy, data);
    const streams = await withMember(0, backupTo, async (run, member) => {
      await until('the catalog is outdated', async () =>
        (await run('status')).includes('PAUSED_AFTER_RESTORE'),
      );
      return listStreams(checkout, member);
    });
    // Without its evidence, only the catalog can say that it is outdated.
    await rm(backups, { recursive: true });
    return { files: await pack(directory), streams };
  } finally {
    await store.stop();
  }
}

function shiftedClock(errorMs: number): string {
  const code = `const now = Date.now; Date.now = () => now() + ${errorMs};`;
  return `--import=data:text/javascript,${encodeURIComponent(code)}`;
}
