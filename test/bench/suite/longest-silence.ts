/** Measures how long a process does not respond: a stall of its event loop, or a lack of CPU time. */
import http from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { mainThreadCpuMs } from './processes.js';

const INTERVAL_MS = 10;

export interface Silence {
  /** The longest time until an answer. */
  readonly longestMs: number;
  /** The most CPU time that the main thread used until an answer. Its waits for a core do not count. Only on Linux. */
  readonly longestCpuMs: number | undefined;
}

/** Sends requests to the process one after another while `work` runs. */
export async function longestSilenceDuring(
  { pingUrl: url, pid = 0 }: { readonly pingUrl: string; readonly pid: number | undefined },
  work: () => Promise<void>,
): Promise<Silence> {
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
  let isOver = false;
  let longestMs = 0;
  let longestCpuMs: number | undefined;
  const probe = async (): Promise<void> => {
    await ping(url, agent); // Connects.
    while (!isOver) {
      const startedMs = performance.now();
      const beforeMs = mainThreadCpuMs(pid);
      await ping(url, agent);
      const afterMs = mainThreadCpuMs(pid);
      if (beforeMs !== undefined && afterMs !== undefined)
        longestCpuMs = Math.max(longestCpuMs ?? 0, afterMs - beforeMs);
      longestMs = Math.max(longestMs, performance.now() - startedMs);
      await sleep(INTERVAL_MS);
    }
  };
  const probing = probe();
  try {
    await work();
  } finally {
    isOver = true;
    await probing.finally(() => agent.destroy());
  }
  return { longestMs, longestCpuMs };
}

function ping(url: string, agent: http.Agent): Promise<void> {
  return new Promise((resolve, reject) => {
    http
      .get(url, { agent }, (response) => {
        response.resume();
        response.once('end', resolve);
      })
      .once('error', reject);
  });
}
