/** The ticker, and the work that all parts do once in each tick. */
import { electionTimeoutMs } from '../api/options.js';
import { FirstElection } from '../driver/first-election.js';
import { Ticker } from '../driver/ticker.js';
import { hasFasterDisk } from '../monitoring/faster-disk.js';
import type { EngineDeps } from './deps.js';
import type { EngineParts } from './parts.js';

export function openTicker(
  {
    clock,
    options,
    logger,
    metrics,
    storage,
  }: Pick<EngineDeps, 'clock' | 'options' | 'logger' | 'metrics' | 'storage'>,
  parts: EngineParts,
): Ticker {
  const { core, driver, writer } = parts;
  const firstElection = new FirstElection(options, driver);
  return new Ticker({
    clock,
    tickMs: options.tickMs,
    restTicks: restTicksOf(options),
    stallMs: electionTimeoutMs(options),
    logger,
    diskInFlightMs: () => writer.inFlightMs,
    hasFasterDisk: (diskMs) => {
      const sinceMs = clock.monotonicMs() - diskMs;
      return hasFasterDisk(diskMs, core.status(), (voter) => parts.reports.logWriteMsOf(voter, sinceMs));
    },
    isSettled: () => core.leader !== undefined && writer.inFlightMs === 0,
    isLeader: () => core.role === 'leader',
    tick: () => {
      storage.tick();
      tick(parts);
      if (options.campaignsAtStart) firstElection.tick();
    },
    stepDown: (cause) => {
      driver.feed({ kind: 'stepDown', cause });
    },
    observeLag: (lagMs) => {
      metrics.eventLoopLag(lagMs);
    },
  });
}

/** One heartbeat interval, but at most a fifth of the election timeout: a heartbeat can be late by a whole rest. */
function restTicksOf({ heartbeatTicks, electionTicks }: EngineDeps['options']): number {
  return Math.max(1, Math.min(heartbeatTicks, Math.floor(electionTicks / 5)));
}

function tick(parts: EngineParts): void {
  parts.proposals.expire();
  parts.reads.expire();
  parts.driver.feed({ kind: 'tick' });
  parts.digests.tick();
  parts.lostEntries.tick();
  parts.membership.tick();
  parts.reports.tick();
  // Every member reads the time. The next leader therefore knows it already, and a changed clock is noticed.
  parts.clusterClock.membersMs();
  parts.clockHandover.tick();
  parts.featureLevels.tick();
  parts.uidAssigner.tick();
}
