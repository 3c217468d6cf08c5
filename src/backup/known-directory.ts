/**
 * A directory whose volume is not mounted looks like one that never had a backup. That is likely just when the backups matter: on a
 * machine that was restored from a snapshot. A member therefore notes in its data directory where it has seen backups.
 */
import { resolve } from 'node:path';
import { type Clock, sleep } from '../shared/clock.js';
import { fileCalls } from '../shared/file-calls.js';
import type { Logger } from '../shared/logger.js';
import { threadShares } from '../shared/thread-share.js';
import { LocalDurableFiles } from '../storage/files/local-durable-files.js';
import { isScheduledBackup } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';

const NOTE_FILE = 'backups-seen';
const NOTE_VERSION = 1;
const LOOK_EVERY_MS = 5_000;

/** Like `place`, but listing it fails if all its backups have vanished, unless this process sees that the same directory was emptied. */
export function knownDirectory(place: BackupPlace, dataDirectory: string): BackupPlace {
  const files = new LocalDurableFiles(dataDirectory);
  const note = Buffer.from(`${NOTE_VERSION} ${place.description}\n`);
  const isNoted = async (): Promise<boolean> => note.equals((await files.read(NOTE_FILE)) ?? Buffer.of());
  /** The identity of the directory in which this process has last seen backups. */
  let seenIn: string | undefined;
  const wasEmptied = async (): Promise<boolean> =>
    seenIn !== undefined && seenIn === (await identityOf(place.description));

  async function keepNote(identity: string | undefined): Promise<void> {
    if (identity === seenIn) return;
    seenIn = identity;
    try {
      if (!(await isNoted())) await files.replace(NOTE_FILE, note);
    } catch (error) {
      seenIn = undefined;
      throw error;
    }
  }

  return {
    description: place.description,
    async list() {
      const identity = await identityOf(place.description);
      const names = await place.list();
      if (names.some(isScheduledBackup)) await keepNote(identity);
      else if ((await isNoted()) && !(await wasEmptied()))
        throw new Error(
          `it has no backups now, although ${resolve(dataDirectory, NOTE_FILE)} records earlier ones there, so it may not be mounted`,
        );
      return names;
    },
    save: (name, content, signal) => place.save(name, content, signal),
    read: (name, onSize) => place.read(name, onSize),
    remove: (clearance) => place.remove(clearance),
    close: () => place.close(),
  };
}

/** Changes when a volume is mounted or unmounted there. A directory that does not exist has none. */
async function identityOf(directory: string): Promise<string | undefined> {
  const threads = threadShares.backups;
  try {
    const { dev, ino } = await threads.request(() => fileCalls(threads).stat(directory));
    return `${dev} ${ino}`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** A follower does not use the directory, but needs the note in case it leads after a rollback. Never rejects. */
export async function lookUntilNoted(
  place: BackupPlace,
  clock: Clock,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      if ((await place.list()).some(isScheduledBackup)) return;
    } catch (error) {
      // The member raises an alarm for the same failure when it leads.
      logger.debug({ err: error }, 'the directory of the backups cannot be listed');
    }
    await sleep(clock, LOOK_EVERY_MS, signal);
  }
}
