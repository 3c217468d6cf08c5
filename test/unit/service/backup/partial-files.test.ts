/** A new backup removes what killed ones have left, and nothing else. */
import { utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { backupName, RECENT_SUFFIX, witnessName } from '../../../../src/service/backup/backup-names.js';
import { openBackupPlace } from '../../../../src/service/backup/backup-place.js';
import { temporaryDirectory } from '../storage/temporary-directory.js';

const backup = backupName('logs', 0);
const generationFile = witnessName(
  { clusterId: 'logs', uid: 'a'.repeat(32), generation: 1, hasProtections: true },
  0,
);
const SCHEDULED = [backup, `${backup}.keep`, backupName('logs', 0, RECENT_SUFFIX), generationFile].map(
  (name) => `${name}.partial-7`,
);
const MANUAL = ['manual.backup.partial-7'];
const OTHERS = [backup, 'video.partial-7', `${backupName('logs-eu', 0)}.partial-7`];

it.each([
  [backupName('logs', 1_000), MANUAL],
  ['manual.backup', SCHEDULED],
])('saving %s removes only its own abandoned files', async (name, kept) => {
  const directory = await temporaryDirectory();
  onTestFinished(() => directory.remove());
  for (const each of [...SCHEDULED, ...MANUAL, ...OTHERS]) {
    await writeFile(join(directory.path, each), '');
    await utimes(join(directory.path, each), 0, 0);
  }
  const inProgress = `${name}.partial-0`;
  await writeFile(join(directory.path, inProgress), '');
  const place = await openBackupPlace(directory.path, {}, '--backup-to');
  await place.save(name, Readable.from([]));
  expect(new Set(await place.list())).toEqual(new Set([name, inProgress, ...kept, ...OTHERS]));
});
