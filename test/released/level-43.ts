/** Makes a release store what feature level 43 adds: a generation, its witnesses, and a delete that a recovery has paused. */
import { cp, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { witnessesOf } from '../../src/service/backup/backup-names.js';
import { fillLevel44, hasLevel44 } from './level-44.js';
import { hasLevel46 } from './level-46.js';
import { memberRunner, type Run, until } from './program.js';
import { listStreams, pack, type Stored } from './recording.js';
import type { Release } from './releases.js';

export const hasLevel43 = ({ featureLevel = 0 }: Release): boolean => featureLevel >= 43;
/** From level 46 on, the witnesses have this hold of `web` in their record of protections. */
export const RECORDED_HOLD = 'case-in-the-record';

/** Replaces the data directory with its earlier copy. */
export async function rollBack(directory: string): Promise<void> {
  await rm(join(directory, 'data'), { recursive: true });
  await cp(join(directory, 'copy'), join(directory, 'data'), { recursive: true });
}

/** `data/` was rolled back to `copy/` and resumed, and `web` was deleted after that. `backups/` has the witnesses. */
export async function recordWitnesses(
  release: Release,
  checkout: string,
  directory: string,
): Promise<Stored> {
  const backups = join(directory, 'backups');
  await mkdir(backups, { recursive: true });
  await mkdir(join(directory, 'bucket'));
  const withMember = memberRunner(checkout, directory);
  const backupTo = [`--backup-to=${backups}`];

  const latestGeneration = async (): Promise<number> =>
    witnessesOf('released', await readdir(backups)).at(-1)?.generation ?? 0;

  async function runUntilWitnessed(run: Run, line: string): Promise<void> {
    const generation = await latestGeneration();
    const { revision } = JSON.parse(await run(`${line} --output=json`)) as { revision: number };
    await until(`'${line}' has a witness`, async () => {
      // From level 46 on, a witness follows no backup, and has no revision.
      if (hasLevel46(release)) return (await latestGeneration()) > generation;
      const names = await readdir(backups);
      return witnessesOf('released', names).some(({ follows }) => (follows?.revision ?? 0) >= revision);
    });
  }

  await withMember(backupTo, (run) => runUntilWitnessed(run, 'stream create web'));
  await cp(join(directory, 'data'), join(directory, 'copy'), { recursive: true });
  await withMember(backupTo, (run) => runUntilWitnessed(run, 'stream create lost'));
  await rollBack(directory);
  let streams: Stored['streams'] = await withMember(backupTo, async (run, member) => {
    await until('the catalog is outdated', async () =>
      (await run('status')).includes('PAUSED_AFTER_RESTORE'),
    );
    await run('purge resume --all --yes');
    await runUntilWitnessed(run, 'stream delete web --grace-period=3650d --yes');
    if (hasLevel46(release)) await run(`stream hold web --reason=${RECORDED_HOLD}`);
    return listStreams(checkout, member);
  });
  if (hasLevel44(release)) streams = await fillLevel44(checkout, directory);
  return { files: await pack(directory), streams };
}
