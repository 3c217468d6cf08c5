/** CPU time and memory of processes, as the kernel counts them. Elsewhere than on Linux they are undefined. */
import { readFileSync } from 'node:fs';

const SAMPLE_MS = 50;
/** Linux reports CPU time in units of 10 ms to every program, whatever its own clock is. */
const TICKS_PER_SECOND = 100;

/** Returns undefined if the process has ended. */
function read(pid: number, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return undefined;
  }
}

/** Returns the CPU time that all processes have used together. Undefined if one of them has ended. */
export function cpuSecondsOf(pids: readonly number[]): number | undefined {
  let ticks = 0;
  for (const pid of pids) {
    const text = read(pid, 'stat');
    if (text === undefined) return undefined;
    // The second field is the name in parentheses, and may contain spaces. utime and stime are fields 14 and 15.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks / TICKS_PER_SECOND;
}

/** Returns the resident memory. Undefined if the process has ended. */
export function residentMiB(pid: number): number | undefined {
  return statusMiB(pid, /^VmRSS:\s+(\d+)/m);
}

/** The same without mapped files. LevelDB maps its tables, and the kernel takes those pages back when it needs them. */
export function anonymousMiB(pid: number): number | undefined {
  return statusMiB(pid, /^RssAnon:\s+(\d+)/m);
}

function statusMiB(pid: number, line: RegExp): number | undefined {
  const text = read(pid, 'status');
  const kib = text === undefined ? undefined : line.exec(text)?.[1];
  return kib === undefined ? undefined : Number(kib) / 1024;
}

/** Returns the highest resident memory that any of the processes had while `work` ran. */
export async function peakMiBDuring(
  pids: readonly number[],
  work: () => Promise<unknown>,
  memoryMiB = residentMiB,
): Promise<number | undefined> {
  let peak: number | undefined;
  const sample = (): void => {
    for (const pid of pids) {
      const now = memoryMiB(pid);
      if (now !== undefined && now > (peak ?? 0)) peak = now;
    }
  };
  sample();
  const timer = setInterval(sample, SAMPLE_MS);
  try {
    await work();
  } finally {
    clearInterval(timer);
  }
  sample();
  return peak;
}

/** Returns the CPU time that the processes used while `work` ran. */
export async function cpuSecondsDuring<Result>(
  pids: readonly number[],
  work: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly cpuSeconds: number | undefined }> {
  const before = cpuSecondsOf(pids);
  const result = await work();
  const after = cpuSecondsOf(pids);
  return { result, cpuSeconds: before === undefined || after === undefined ? undefined : after - before };
}
