/** Decides which files of the spool are uploaded when. */
import { setTimeout as sleep } from 'node:timers/promises';
import { claim, filesOf, streamNames } from './spool.ts';

export const PAUSE_MS = 1_000;
const LARGE_FILE_BYTES = 1024 * 1024;
const BATCHES_AT_ONCE_MAX = 4;
const BATCH_FILES_MAX = 8;
const SLOW_BATCH_MS = 15_000;
const FILES_PER_PAUSE = 100;

/** Takes one file out of the spool, or rejects. */
type Ingest = (name: string, file: string) => Promise<void>;

/** Large and small files take their turns apart, so that a small file does not wait for the whole of a large one. */
interface Lane {
  readonly isLarge: boolean;
  /** Negative while streams wait. */
  freeTurns: number;
  readonly waiting: (() => void)[];
  /** The number of files with which each stream's task has begun. */
  readonly backlogs: Map<string, number>;
}

const lanes: readonly Lane[] = [
  { isLarge: false, freeTurns: BATCHES_AT_ONCE_MAX, waiting: [], backlogs: new Map() },
  { isLarge: true, freeTurns: BATCHES_AT_ONCE_MAX, waiting: [], backlogs: new Map() },
];

/** Passes the files to `ingest` while `isWanted` returns true, and then waits for those that have begun. */
export async function drainSpool(ingest: Ingest, isWanted: () => boolean): Promise<void> {
  let isOver = false;
  const mayContinue = (): boolean => !isOver && isWanted();
  // Each stream has its own task in each lane, so that a busy or failing stream does not stop the others.
  const tasks = new Map<string, Promise<unknown>>();
  try {
    while (mayContinue()) {
      for (const name of await streamNames()) {
        for (const lane of lanes) {
          const key = `${name}/${lane.isLarge}`;
          if (tasks.has(key)) continue;
          const task = ingestFolder(ingest, name, lane, mayContinue)
            .catch((error: unknown) => console.error(`skipped the folder ${name}: ${String(error)}`))
            .finally(() => tasks.delete(key));
          tasks.set(key, task);
        }
      }
      await sleep(PAUSE_MS);
    }
  } finally {
    isOver = true;
    await Promise.all(tasks.values());
  }
}

/** Gives each file of one stream and lane a single try. Files that always fail therefore hide no others. */
async function ingestFolder(
  ingest: Ingest,
  name: string,
  lane: Lane,
  mayContinue: () => boolean,
): Promise<void> {
  // Listing the other lane's backlog every second would cost more than uploading it.
  const backlog = (): number => Math.max(...lanes.map(({ backlogs }) => backlogs.get(name) ?? 0));
  for (let pauses = 1; pauses * FILES_PER_PAUSE < backlog() && mayContinue(); pauses++) await sleep(PAUSE_MS);
  const files = await filesOf(name, (sizeBytes) =>
    lane.isLarge ? sizeBytes >= LARGE_FILE_BYTES : sizeBytes < LARGE_FILE_BYTES,
  );
  lane.backlogs.set(name, files.length);
  let count = 1;
  while (files.length > 0 && mayContinue()) {
    // The streams take turns, which limits the memory.
    if (--lane.freeTurns < 0) await new Promise<void>((begin) => lane.waiting.push(begin));
    const startMs = performance.now();
    const batch = mayContinue() ? files.splice(0, count) : [];
    const results = await Promise.all(batch.map((file) => tryFile(ingest, name, file)));
    lane.freeTurns++;
    lane.waiting.shift()?.();
    // On a slow link, a large batch would make the other streams wait for long.
    const isSlow = performance.now() - startMs > SLOW_BATCH_MS;
    count = isSlow ? Math.ceil(count / 2) : Math.min(count + 1, BATCH_FILES_MAX);
    if (!results.includes(true)) await sleep(PAUSE_MS);
  }
  lane.backlogs.delete(name);
}

/** Never rejects. False: the file has not left the spool. */
async function tryFile(ingest: Ingest, name: string, file: string): Promise<boolean> {
  try {
    await ingest(name, await claim(name, file));
    return true;
  } catch (error) {
    console.error(`kept ${name}/${file} for another try: ${String(error)}`);
    return false;
  }
}
