/**
 * A directory whose volume is not mounted looks empty, or shows what was there before the volume. That is likely just when the backups
 * matter: on a machine that was restored from a snapshot. A member therefore notes in its data directory where it has seen backups.
 */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Clock, sleep } from '../../shared/clock.js';
import { fileCalls } from '../objectstore/file-calls.js';
import type { Logger } from '../../shared/logger.js';
import { threadShares } from '../../shared/thread-share.js';
import { ignoreMissing } from '../../shared/volume.js';
import { LocalDurableFiles } from '../storage/files/local-durable-files.js';
import { isScheduledBackup, savedAtMs } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';

const NOTE_FILE = 'backups-seen';
const NOTE_VERSION = 1;
const LOOK_EVERY_MS = 5_000;

/** A note that was stored below feature level 44 has neither number. A note has no device number, because that can change with a reboot. */
interface Note {
  readonly inode: number | undefined;
  readonly newestMs: number | undefined;
}

/**
 * Like `place`, but listing it fails if another directory with only older backups is at its path. It also fails if all backups have
 * vanished, unless this process sees that the same directory was emptied.
 */
export function knownDirectory(place: BackupPlace, dataDirectory: string): BackupPlace {
  const files = new LocalDurableFiles(dataDirectory);
  const heading = `${NOTE_VERSION} ${place.description}\n`;
  const replaced = (has: string, recorded: string): Error =>
    new Error(
      `it has ${has} now, although ${resolve(dataDirectory, NOTE_FILE)} records ${recorded} there. If its volume is not mounted, mount it. ` +
        'If this is a new volume, copy all files of the previous directory to it, which may lie hidden below the mount point',
    );
  /** The identity of the directory in which this process has last seen backups. */
  let seenIn: unknown;
  let isWriting = false;
  const wasEmptied = async (): Promise<boolean> =>
    seenIn !== undefined && isDeepStrictEqual(seenIn, await identityOf(place.description));

  async function readNote(): Promise<Note | undefined> {
    const text = Buffer.from((await files.read(NOTE_FILE)) ?? []).toString();
    if (!text.startsWith(heading)) return undefined;
    const [inode, newestMs] = text.slice(heading.length).match(/\d+/g)?.map(Number) ?? [];
    return { inode, newestMs };
  }

  async function keepNote(note: Note, previous: Note | undefined): Promise<void> {
    if (isWriting || isDeepStrictEqual(note, previous)) return;
    isWriting = true;
    try {
      await files.replace(NOTE_FILE, Buffer.from(`${heading}${note.inode} ${note.newestMs}\n`));
    } catch (error) {
      // A full disk must not stop the backups. The previous note still protects, and the next listing tries again.
      if (previous === undefined || (error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    } finally {
      isWriting = false;
    }
  }

  return {
    description: place.description,
    async list() {
      const note = await readNote();
      const identity = await identityOf(place.description);
      const names = await place.list();
      const newestMs = names.reduce((newest, name) => Math.max(newest, savedAtMs(name) ?? -1), -1);
      if (newestMs < 0) {
        if (note !== undefined && !(await wasEmptied())) throw replaced('no backups', 'earlier ones');
      } else if (identity !== undefined) {
        if (identity.ino !== note?.inode && newestMs < (note?.newestMs ?? 0))
          throw replaced('only older backups', 'a newer one');
        seenIn = identity;
        await keepNote({ inode: identity.ino, newestMs }, note);
      }
      return names;
    },
    save: (name, content, signal) => place.save(name, content, signal),
    read: (name, onSize) => place.read(name, onSize),
    remove: (clearance) => place.remove(clearance),
    close: () => place.close(),
  };
}

/** Changes when a volume is mounted or unmounted there. A directory that does not exist has none. */
async function identityOf(directory: string): Promise<{ dev: number; ino: number } | undefined> {
  const threads = threadShares.backups;
  const stats = await threads.request(() => fileCalls(threads).stat(directory)).catch(ignoreMissing);
  return stats && { dev: stats.dev, ino: stats.ino };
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
