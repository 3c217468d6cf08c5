/** For `--dry-run`: whether the parts could write their logs and local backups. Writes nothing. */
import { constants, existsSync } from 'node:fs';
import { access, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument } from '../../../shared/errors.js';
import { highestMissing } from '../../../shared/volume.js';
import { logFilesOf, type RunSettings } from './run.js';

/** Throws INVALID_ARGUMENT that names the flag. */
export async function requireWritable(settings: RunSettings): Promise<void> {
  const { backupDirectory } = settings;
  if (backupDirectory !== undefined) {
    // The first backup creates the directories that are missing.
    const existing = existsSync(backupDirectory)
      ? backupDirectory
      : dirname(await highestMissing(backupDirectory));
    const mode = constants.R_OK | constants.W_OK | constants.X_OK;
    await access(join(existing, '/'), mode).catch(refuse('--backup-to', 'cannot be used'));
  }
  for (const file of logFilesOf(settings).filter((each) => existsSync(each)))
    await open(file, constants.O_WRONLY).then(
      (handle) => handle.close(),
      refuse('--data-dir', 'has a log that cannot be written'),
    );
}

function refuse(flag: string, what: string): (error: unknown) => never {
  return (error) => {
    throw invalidArgument(flag, `${what}: ${errorText(error)}`, error);
  };
}
