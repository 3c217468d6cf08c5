/** The parts that compare members with each other: links and clocks, digests of the state, and lost committed entries. */
import { readSummary } from '../../catalog/queries.js';
import type { MemberId } from '../../raft/types.js';
import type { PeerItem } from '../../transport/transport.js';
import type { LeadershipServices } from '../leader/leadership.js';
import { DigestMonitor } from '../monitoring/digest-monitor.js';
import { FeatureLevels } from '../monitoring/feature-levels.js';
import { LostEntries, PAUSE_ALL_PURGES } from '../monitoring/lost-entries.js';
import { PeerReports } from '../monitoring/peer-reports.js';
import { ClockHandover } from '../time/clock-handover.js';
import type { ClusterClock } from '../time/cluster-clock.js';
import type { Consensus } from './consensus.js';
import type { EngineDeps } from './deps.js';
import type { Serving } from './serving.js';
import { stateDigest } from './state-digest.js';

export interface Monitoring {
  readonly reports: PeerReports;
  readonly featureLevels: FeatureLevels;
  readonly digests: DigestMonitor;
  readonly lostEntries: LostEntries;
  readonly clockHandover: ClockHandover;
}

/** `leadership`: see `openEngine`. */
export function openMonitoring(
  deps: EngineDeps,
  { core, driver, writer }: Consensus,
  { membership, proposals }: Serving,
  clusterClock: ClusterClock,
  leadership: () => LeadershipServices,
): Monitoring {
  const { options, storage, transport, clock, logger, metrics, owner, fatal } = deps;
  const { memberId, electionTicks: reportTicks, clockOffsetAlarmMs } = options;
  const voterIds = (): MemberId[] => core.configuration.voters.map(({ id }) => id);
  const memberIds = (): MemberId[] => [...voterIds(), ...core.configuration.learners.map(({ id }) => id)];
  const send = (to: MemberId, item: PeerItem): void => {
    transport.send(to, item);
  };
  const doubtChanged = (): void => {
    // Purges stop, or may continue.
    leadership().streamsChanged([undefined]);
  };
  const digests = new DigestMonitor({
    memberId,
    owner,
    storage,
    start: stateDigest(storage),
    reportTicks,
    clock: clusterClock,
    logger,
    metrics,
    leadership: () => driver.leadership,
    matchIndexOf: (member) => core.status().peers.find(({ id }) => id === member)?.matchIndex ?? 0,
    members: () => ({ voters: voterIds(), all: new Set(memberIds()) }),
    send,
    doubtChanged,
    fatal,
  });
  const lostEntries = new LostEntries({
    memberId,
    clock: clusterClock,
    logger,
    leadership: () => driver.leadership,
    isMember: (id) => membership.addressOf(id) !== undefined,
    purgesPaused: () => readSummary(storage.catalog).purgesPaused,
    pausePurges: () => leadership().propose(PAUSE_ALL_PURGES),
    doubtChanged,
  });
  const featureLevels: FeatureLevels = new FeatureLevels({
    storage,
    clock,
    logger,
    programVersion: deps.version,
    rollbackWindowMs: options.rollbackWindowMs,
    isFirstStart: deps.isFirstStart,
    lowestLevel: () => reports.lowestLevel,
    lowestCurrentLevel: () => reports.lowestCurrentLevel,
    isServing: () => leadership().isServing,
    propose: (command) => leadership().propose(command),
  });
  const reports: PeerReports = new PeerReports({
    memberId,
    processEpoch: deps.processEpoch,
    clock,
    logger,
    tickMs: options.tickMs,
    reportTicks,
    clockOffsetAlarmMs,
    members: memberIds,
    featureLevel: () => featureLevels.acceptedLevel,
    logWriteMs: () => writer.latestMs,
    appliedIndex: () => storage.appliedIndex,
    httpAddress: options.httpAddress,
    send,
    measured: () => {
      if (proposals.hasBatch) driver.wake();
    },
  });
  clusterClock.committed(readSummary(storage.catalog).committedTimeMs);
  clusterClock.follow({ memberId, voters: voterIds, readings: reports });
  const clockHandover = new ClockHandover({
    clock,
    logger,
    everyTicks: options.electionTicks,
    boundMs: clockOffsetAlarmMs,
    isLeader: () => core.role === 'leader',
    ownOffsetMs: () => clusterClock.ownOffsetMs,
    voters: () => {
      const { peers, configuration } = core.status();
      return peers.filter(({ id }) => configuration.voters.some((voter) => voter.id === id));
    },
    clockOf: (member) => reports.clockOf(member),
    transfer: (target) => driver.feed({ kind: 'transferLeadership', target }).kind === 'done',
  });
  return { reports, featureLevels, digests, lostEntries, clockHandover };
}
