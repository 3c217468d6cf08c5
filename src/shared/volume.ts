/** Recognises a volume that is full or read-only. Both conditions can end, and neither means that the disk or the data is damaged. */
import { access, mkdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

export type VolumeProblem = 'full' | 'read-only';

/** LevelDB reports only the system's text, without a code. Quoted paths are removed before these are applied. */
const FULL = /\b(ENOSPC|EDQUOT)\b|no space left on device|quota exceeded/i;
const READ_ONLY = /\bEROFS\b|read-only file system/i;
const CAUSES_MAX = 5;

const ADVICE: Readonly<Record<VolumeProblem, string>> = {
  full: 'the volume is full: free some space on it',
  'read-only':
    'the volume is read-only: mount it for writing, or under systemd add the path to ReadWritePaths= of the unit',
};

/** Undefined: `error` has another cause. */
export function volumeProblemOf(error: unknown): VolumeProblem | undefined {
  let cause = error;
  for (let depth = 0; depth < CAUSES_MAX && cause instanceof Error; depth++, cause = cause.cause) {
    const text = `${(cause as NodeJS.ErrnoException).code ?? ''} ${cause.message.replace(/'.*'/s, '')}`;
    if (FULL.test(text)) return 'full';
    if (READ_ONLY.test(text)) return 'read-only';
  }
  return undefined;
}

/** Names the condition and its remedy. Undefined: `error` has another cause. */
export function volumeAdvice(error: unknown): string | undefined {
  const problem = volumeProblemOf(error);
  return problem === undefined ? undefined : ADVICE[problem];
}

/**
 * Creates a directory and its parents, and returns the highest one that it created. Node's recursive `mkdir` reports ENOENT on a
 * read-only or full volume. This function rejects with the true cause.
 */
export async function makeDirectories(path: string, mode?: number): Promise<string | undefined> {
  try {
    return await mkdir(path, { recursive: true, mode });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    const highest = await highestMissing(path);
    await mkdir(highest, { mode });
    // The cause has passed in the meantime.
    await mkdir(path, { recursive: true, mode });
    return highest;
  }
}

/** The first folder that must be created for `path`, which does not exist. */
export async function highestMissing(path: string): Promise<string> {
  let highest = resolve(path);
  while (!(await pathExists(dirname(highest)))) highest = dirname(highest);
  return highest;
}

/** Like `existsSync`, but a mount that hangs does not stop the event loop. */
export function pathExists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

/** For `catch`: undefined if the file or directory does not exist. */
export function ignoreMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  return undefined;
}

/** A first start that was interrupted can leave this folder in a member's directory. It contains no data. */
export const CREATION_LOCK = 'creating.lock';

/**
 * Whether a data directory still counts as empty with this name in it. A new file system has `lost+found`. No file of a member begins with a
 * dot, but the directory can be a user's home, and `mv DIR/*` leaves such files behind.
 */
export function isHarmlessLeftover(name: string): boolean {
  return name === 'lost+found' || name === CREATION_LOCK || name.startsWith('.');
}

/** Every member's directory has this file. */
export const IDENTITY_FILE = 'identity';
