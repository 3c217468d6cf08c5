/** Makes the leader scan the bucket and waits for the results, with a line of progress on a terminal. */
import type { RunningScan, SextonClient } from '../../client/index.js';
import { delay, systemClock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { estimateText } from '../check/render.js';
import type { CliIo } from '../io.js';
import { counted } from '../terminal/format.js';
import { ProgressLine } from '../terminal/progress-line.js';

const POLL_MS = 250;
/** After so many answers without a running scan, a change of leader has lost the request. */
const IDLE_POLLS_MAX = 8;
/** The members' readings of the cluster's time differ by less. */
const CLOCK_ERROR_MS = 1_000;

/** Rejects with STORAGE_NOT_READY if the scan fails without results. */
export async function scanAndWait(io: CliIo, client: SextonClient): Promise<void> {
  const state = async () => (await client.storage.listUsagePage({ pageSize: 1 })).scans;
  const clusterMs = async () => (await client.listStreamsPage({ pageSize: 1 })).clusterTimeMs ?? -Infinity;
  const line = new ProgressLine(io);
  let { failureCount } = await state();
  let askedMs = await clusterMs();
  let wanted = await client.storage.startScan();
  try {
    for (let idlePolls = 0; ;) {
      await delay(systemClock, POLL_MS, io.interrupt);
      const scans = await state();
      // A new leader may have other results under the number that the old one promised.
      const { number = 0, startTimeMs = Infinity } = scans.last ?? {};
      if (number >= wanted && startTimeMs >= askedMs - CLOCK_ERROR_MS) return;
      if (scans.failureCount > failureCount && scans.running === undefined)
        throw new SextonError('STORAGE_NOT_READY', `the scan has failed: ${scans.lastFailure}`);
      // A new leader, and a scan that succeeds, count from 0 again.
      failureCount = Math.min(failureCount, scans.failureCount);
      if (scans.running !== undefined) line.show(progressText(scans.running, wanted));
      idlePolls = scans.running === undefined && !scans.loading ? idlePolls + 1 : 0;
      if (idlePolls < IDLE_POLLS_MAX) continue;
      // The clock may have been set back.
      askedMs = Math.min(askedMs, await clusterMs());
      wanted = await client.storage.startScan();
      idlePolls = 0;
    }
  } finally {
    line.clear();
  }
}

function progressText(
  { number, objectsListed, objectsExpected, startTimeMs }: RunningScan,
  wanted: number,
): string {
  const nowMs = Date.now();
  const estimate = estimateText(
    objectsListed / (objectsExpected ?? Infinity),
    nowMs - (startTimeMs ?? nowMs),
  );
  return `${number < wanted ? 'waiting for an earlier scan' : 'scanning'}: ${counted(objectsListed, 'object')} listed${estimate}`;
}
