/**
 * One running member: the core with everything that carries out its effects. It exists from the moment the directory
 * is initialised until the node stops; `node.ts` lives longer.
 *
 * This file only connects the parts. `buildParts` makes them, each from those above it. The functions after it say what the
 * parts do, and in which order, at each tick, item from a peer, change of role and applied batch, and at the stop.
 */
import { readFeatureLevel } from '../catalog/cluster/feature-level.js';
import type { StateDigest } from '../catalog/digest.js';
import { readSummary, readDigest } from '../catalog/queries.js';
import type { BucketTokens } from '../purge/store/bucket-tokens.js';
import { raftConfig } from '../raft/config.js';
import { RaftCore } from '../raft/core.js';
import type { MemberId, Contradiction, RoleChange } from '../raft/types.js';
import { DecodeError } from '../../shared/binary.js';
import type { Clock } from '../../shared/clock.js';
import type { LogIndex } from '../../shared/ids.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { Tracer } from '../../shared/tracing.js';
import type { DirectoryOwner } from '../storage/files/rejoin-advice.js';
import type { NodeStorage } from '../storage/node-storage.js';
import { PeerRefusals } from '../transport/peer-refusals.js';
import type { PeerItem, Transport } from '../transport/transport.js';
import type { ProcessAlarm } from './api/alarm.js';
import type { NodeMetrics } from './api/node-metrics.js';
import { electionTimeoutMs, type NodeOptions } from './api/options.js';
import { CatalogReads } from './calls/catalog-reads.js';
import { WatchHub } from './calls/watch-hub.js';
import { Applier, type AppliedBatch } from './driver/applier.js';
import { ApplyPacer } from './driver/apply-pacer.js';
import { Driver } from './driver/driver.js';
import { EntryTraces } from './driver/entry-traces.js';
import { FirstElection } from './driver/first-election.js';
import { LaggingLeader } from './driver/lagging-leader.js';
import { LatencyWindow, compactionPoint, LogWriter } from './driver/log-writer.js';
import { Proposals } from './driver/proposals.js';
import { Reads } from './driver/reads.js';
import { failedHandshakes } from './status/handshake-problem.js';
import { Ticker } from './driver/ticker.js';
import { ClusterUidAssigner } from './leader/cluster-uid-assigner.js';
import { type LeadershipDeps, LeadershipServices } from './leader/leadership.js';
import { Outages } from './leader/outages.js';
import { MemberServices, type MemberServicesDeps } from './membership/member-services.js';
import { StaleAddresses } from './membership/stale-addresses.js';
import type { BackupLocation } from './monitoring/backup-comparison.js';
import { DigestMonitor } from './monitoring/digest-monitor.js';
import { FeatureLevels } from './monitoring/feature-levels.js';
import { Instability } from './monitoring/instability.js';
import { LaggingVoters } from './monitoring/lagging-voters.js';
import { LostEntries } from './monitoring/lost-entries.js';
import type { BucketRelation } from './monitoring/bucket-majority.js';
import { MemberAgreement } from './monitoring/member-agreement.js';
import { MemberDisks } from './monitoring/member-disks.js';
import { ownAlarms } from './monitoring/own-alarms.js';
import { PeerReports } from './monitoring/peer-reports.js';
import { watchParseable } from './parseable/parseable-watch.js';
import { CatchUps } from './snapshots/catch-ups.js';
import { SnapshotReceiver } from './snapshots/receiver.js';
import { SnapshotSender } from './snapshots/sender.js';
import { ClockHandover } from './time/clock-handover.js';
import { ClusterClock } from './time/cluster-clock.js';

/** What a running member needs from outside. */
export interface EngineDeps {
  readonly options: NodeOptions;
  readonly storage: NodeStorage;
  readonly transport: Transport;
  /** The clock of this machine. */
  readonly clock: Clock;
  /** Made over {@link clock}; the purger and the object store use the same one. Default: one for this node alone. */
  readonly clusterClock?: ClusterClock;
  readonly random: Random;
  /** Of this program. */
  readonly version: string;
  readonly defer: (callback: () => void) => void;
  /** Runs a step of the watches when the process has time for clients. Default: {@link defer}. */
  readonly deferClientWork?: (step: () => void) => void;
  /** Random id of this process, below 2^53. */
  readonly processEpoch: number;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  /** Undefined: tracing is off. */
  readonly tracer?: Tracer | undefined;
  /** For messages: the owner of the data directory, and how it would rejoin. */
  readonly owner: () => DirectoryOwner;
  /** For status: why this member cannot read from the object store. */
  readonly storeProblem?: () => string | undefined;
  /** For status: equal on members that admit the same callers. */
  readonly accessDigest?: () => string;
  /** Shows whether the members have the same bucket; absent where there is no store. */
  readonly bucketTokens?: BucketTokens;
  /** Shows whether the members have the same backup location; absent unless `--backup-to` names one. */
  readonly backupLocation?: BackupLocation | undefined;
  readonly processAlarms?: () => readonly ProcessAlarm[];
  /** Gets the commands of each applied batch, before their callers do. */
  readonly commandsApplied?: (commands: AppliedBatch['commands']) => void;
  readonly startService: LeadershipDeps['startService'];
  readonly leaderChanged: (change: RoleChange) => void;
  readonly removed: MemberServicesDeps['removed'];
  readonly wiped: MemberServicesDeps['wiped'];
  readonly setBack: MemberServicesDeps['setBack'];
  /** This node holds committed entries that the others have lost. Called at most once. */
  readonly contradiction: (contradiction: Contradiction) => void;
  readonly fatal: (error: unknown) => void;
}

/** Everything that a running member consists of. */
export interface EngineParts {
  readonly clusterClock: ClusterClock;
  readonly core: RaftCore;
  readonly driver: Driver;
  readonly writer: LogWriter;
  readonly applier: Applier;
  readonly diskSyncs: LatencyWindow;
  /** Undefined: tracing is off. */
  readonly traces: EntryTraces | undefined;
  readonly reads: Reads;
  readonly membership: MemberServices;
  readonly proposals: Proposals;
  readonly applyPacer: ApplyPacer;
  readonly catalogReads: CatalogReads;
  readonly watches: WatchHub;
  readonly reports: PeerReports;
  readonly agreement: MemberAgreement;
  readonly instability: Instability;
  readonly laggingVoters: LaggingVoters;
  readonly disks: MemberDisks;
  readonly featureLevels: FeatureLevels;
  readonly digests: DigestMonitor;
  readonly lostEntries: LostEntries;
  readonly clockHandover: ClockHandover;
  readonly outages: Outages;
  readonly leadership: LeadershipServices;
  readonly uidAssigner: ClusterUidAssigner;
  readonly catchUps: CatchUps;
  readonly snapshotSender: SnapshotSender;
  readonly snapshotReceiver: SnapshotReceiver;
}

export interface Engine extends EngineParts {
  readonly ticker: Ticker;
  start(): void;
  receive(from: MemberId, item: PeerItem): void;
  /** Open calls end with the advice to ask another node; messages are still processed and answered. */
  stopServing(): void;
  /** Stops everything in order. Everything that was acknowledged is durable when it returns. */
  stop(): Promise<void>;
}

export function openEngine(deps: EngineDeps): Engine {
  const parts = buildParts(deps);
  const ticker = buildTicker(deps, parts);
  return {
    ...parts,
    ticker,
    receive: peerItemHandler(deps, parts, ticker),
    start: () => {
      parts.applier.start((batch) => deliverAppliedBatch(deps, parts, batch));
      parts.driver.start({
        ticker,
        writer: parts.writer,
        applier: parts.applyPacer,
        proposals: parts.proposals,
        reads: parts.reads,
        snapshots: parts.snapshotSender,
        roleChanged: (change) => roleChanged(deps, parts, change),
        contradiction: deps.contradiction,
        contradictedBy: (member) => parts.lostEntries.contradictedBy(member),
      });
      parts.membership.follow();
      ticker.start();
    },
    stopServing: () => stopServing(parts),
    stop: async () => {
      ticker.stop();
      await stop(parts);
    },
  };
}

function buildParts(deps: EngineDeps): EngineParts {
  const { options, storage, transport, clock, random, logger, metrics, defer, fatal } = deps;
  const { memberId, electionTicks: reportTicks, clockOffsetAlarmMs } = options;
  const clusterClock = deps.clusterClock ?? new ClusterClock(clock);
  const send = (to: MemberId, item: PeerItem): void => transport.send(to, item);

  // Consensus: the core with its driver, the log writer and the applier.
  const core = new RaftCore({
    id: memberId,
    config: raftConfig({
      electionTicks: options.electionTicks,
      heartbeatTicks: options.heartbeatTicks,
      maxUncommittedBytes: options.maxUncommittedBytes,
      maxMessageBytes: options.maxMessageBytes,
    }),
    log: storage.log,
    hardState: storage.hardState,
    snapshotConfiguration: storage.snapshotMeta.configuration,
    appliedIndex: storage.appliedIndex,
    random: () => random.next(),
  });
  const traces = deps.tracer && new EntryTraces(deps.tracer, memberId);
  const driver = new Driver({ core, transport: traces?.sendingWith(transport) ?? transport, defer, fatal });
  const diskSyncs = new LatencyWindow();
  const writer = new LogWriter({
    storage,
    clock,
    traces,
    send: (messages) => driver.send(messages),
    persisted: (index, term) => driver.feed({ kind: 'persisted', index, term }),
    compacted: (upTo) => driver.feed({ kind: 'compacted', upTo }),
    observeSync: (durationMs) => {
      diskSyncs.add(durationMs);
      metrics.diskSync(durationMs);
    },
    fatal,
  });
  const applier = new Applier({
    storage,
    yieldToLoop: () =>
      new Promise((resolve) => {
        defer(resolve);
      }),
    fatal,
  });

  // Calls: linearizable reads, proposals, the members that they go through, catalog reads and watches.
  const wake = (): void => driver.wake();
  // Not `storage.appliedIndex`: that moves a little before the events of its batch are published, and a watch
  // that saw it would skip them.
  const appliedIndex = (): LogIndex => applier.appliedIndex;
  const staleAddresses = new StaleAddresses(options, logger);
  const whyNoLeader = (): string | undefined =>
    staleAddresses.problem ?? failedHandshakes(options.memberId, transport.refusals);
  const reads = new Reads({
    clock,
    // The core gives a forwarded read two election timeouts, and the read may first wait as long for earlier ones.
    roundTimeoutMs: 4 * electionTimeoutMs(options),
    appliedIndex,
    hasLeader: () => core.leader !== undefined,
    whyNoLeader,
    wake,
  });
  // It reads `agreement` and `reports`, which are made below, only once the engine has started.
  const storeProblemOf = (id: MemberId): string | undefined =>
    id === memberId ? (deps.storeProblem?.() ?? agreement.storeProblem) : reports.storeProblems().get(id);
  const membership = new MemberServices({
    ...deps,
    core,
    driver,
    reads,
    appliedIndex,
    staleAddresses,
    storeProblemOf,
    bucketRelationTo: (id): BucketRelation => agreement.bucketRelationTo(id),
  });
  const proposals = new Proposals({
    memberId,
    processEpoch: deps.processEpoch,
    clock,
    stampMs: () => clusterClock.stampMs(),
    timeWaitMs: electionTimeoutMs(options),
    maxPending: options.maxPendingProposals,
    maxCommandBytes: options.maxCommandBytes,
    send,
    addressOf: (member) => membership.addressOf(member),
    whyNoLeader,
    wake,
    traces,
  });
  const applyPacer = new ApplyPacer({
    applier,
    clock,
    intervalMs: options.followerApplyIntervalMs,
    isAwaited: () =>
      core.role === 'leader' ||
      proposals.pendingCount > 0 ||
      reads.pendingCount > 0 ||
      membership.changes.pendingCount > 0,
  });
  const catalogReads = new CatalogReads(storage);
  const watches = new WatchHub({
    clock,
    defer: deps.deferClientWork ?? defer,
    electionTimeoutMs: electionTimeoutMs(options),
    maxWatches: options.maxWatches,
    appliedIndex,
    confirmedIndex: () => reads.read(options.proposalTimeoutMs),
    eventFloor: () => readSummary(storage.catalog).eventFloor,
    readHistory: (after, limit) => catalogReads.events(after, limit),
  });

  // Monitors, which compare the members with each other: digests of the state, lost committed entries, links and clocks.
  // They call `leadership`, which is made after them, only once the engine has started.
  const voterIds = (): MemberId[] => core.configuration.voters.map(({ id }) => id);
  const memberIds = (): MemberId[] => [...voterIds(), ...core.configuration.learners.map(({ id }) => id)];
  // Purges stop, or may continue.
  const doubtChanged = (): void => leadership.streamsChanged([undefined]);
  const digests: DigestMonitor = new DigestMonitor({
    memberId,
    owner: deps.owner,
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
  const lostEntries: LostEntries = new LostEntries({
    memberId,
    clock: clusterClock,
    logger,
    leadership: () => driver.leadership,
    isMember: (id) => membership.addressOf(id) !== undefined,
    purgesPaused: () => readSummary(storage.catalog).purgesPaused,
    propose: (command) => leadership.propose(command),
    doubtChanged,
  });
  const featureLevels: FeatureLevels = new FeatureLevels({
    storage,
    clock,
    logger,
    programVersion: deps.version,
    rollbackWindowMs: options.rollbackWindowMs,
    firstStartLevel: storage.membership.firstStartLevel,
    lowestCurrentLevel: () => reports.lowestCurrentLevel,
    isServing: () => leadership.isServing,
    propose: (command) => leadership.propose(command),
  });
  const agreement: MemberAgreement = new MemberAgreement({
    ...deps,
    memberId,
    members: memberIds,
    voters: voterIds,
    settings: options.sharedSettings ?? [],
    tokens: deps.bucketTokens,
    isSilent: (member) => reports.isSilent(member),
    changed: () => reports.reportSoon(),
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
    logWriteMs: () => writer.writeMs,
    appliedIndex: () => storage.appliedIndex,
    httpAddress: options.httpAddress,
    storeProblem: () => storeProblemOf(memberId),
    agreement,
    alarms: () =>
      ownAlarms(
        memberId,
        [...lostEntries.alarms, ...digests.alarms, ...instability.electionAlarms],
        deps.processAlarms?.(),
      ),
    defaultGracePeriodMs: options.defaultGracePeriodMs,
    send,
    measured: () => {
      if (proposals.hasBatch) driver.wake();
    },
    restarted: (member) => instability.memberRestarted(member),
  });
  const instability: Instability = new Instability({
    memberId,
    clock,
    members: memberIds,
    leaderTerm: () => (core.leader === undefined ? undefined : core.term),
    appliedIndex,
    sessions: (isWanted) => leadership.sessions?.list({ isWanted }).map(({ record }) => record) ?? [],
    reports,
  });
  const laggingVoters = new LaggingVoters({ clock, status: () => core.status(), reports });
  const lagging = (): readonly MemberId[] => laggingVoters.members;
  const disks = new MemberDisks({ memberId, members: memberIds, writer, reports, lagging, driver });
  clusterClock.committed(readSummary(storage.catalog).committedTimeMs);
  clusterClock.follow({ memberId, voters: voterIds, readings: reports });
  const clockHandover = new ClockHandover({
    clock,
    logger,
    everyTicks: options.electionTicks,
    boundMs: clockOffsetAlarmMs,
    isLeader: () => core.role === 'leader',
    ownOffsetMs: () => clusterClock.ownOffsetMs,
    successors: () => membership.successors(),
    clockOf: (member) => reports.clockOf(member),
    transfer: (target) => driver.feed({ kind: 'transferLeadership', target }).kind === 'done',
  });
  const outages = new Outages(clusterClock);

  // What works only on a leader: purges, sessions, and the uid of a new cluster.
  const leadership: LeadershipServices = new LeadershipServices({
    clusterId: options.clusterId,
    programVersion: deps.version,
    watchNodes: watchParseable(),
    storage,
    driver,
    proposals,
    reads,
    proposalTimeoutMs: options.proposalTimeoutMs,
    appliedIndex,
    commitIndex: () => core.commitIndex,
    timeIsKnown: () => clusterClock.stampMs() !== undefined,
    inDoubt: () => digests.inDoubt || lostEntries.inDoubt,
    bucketDoubt: () => agreement.bucketDoubt,
    outages,
    clock: clusterClock,
    logger,
    startService: deps.startService,
    fatal,
  });
  const uidAssigner = new ClusterUidAssigner({
    storage,
    random,
    logger,
    isServing: () => leadership.isServing,
    propose: (command) => leadership.propose(command),
  });

  // Snapshots, for followers that need entries which the leader's log no longer has.
  const catchUps = new CatchUps({ clock, keepEntries: options.keepEntries, status: () => core.status() });
  const snapshotSender = new SnapshotSender({
    storage,
    transport,
    clock,
    logger,
    sent: (to, index, ok) => {
      if (ok) catchUps.begin(to, index);
      driver.feed({ kind: 'snapshotSent', to, index, ok });
    },
  });
  const snapshotReceiver = new SnapshotReceiver({
    core,
    driver,
    applier,
    storage,
    clock,
    logger,
    fatal,
    replaced: (index) => {
      clusterClock.committed(readSummary(storage.catalog).committedTimeMs);
      digests.replaced(stateDigest(storage));
      watches.reset();
      reads.applied(index);
      leadership.streamsChanged([undefined]);
    },
  });

  return {
    clusterClock,
    core,
    driver,
    writer,
    applier,
    diskSyncs,
    traces,
    reads,
    membership,
    proposals,
    applyPacer,
    catalogReads,
    watches,
    reports,
    agreement,
    instability,
    laggingVoters,
    disks,
    featureLevels,
    digests,
    lostEntries,
    clockHandover,
    outages,
    leadership,
    uidAssigner,
    catchUps,
    snapshotSender,
    snapshotReceiver,
  };
}

/** The first digest for members to compare (S7), after a start or a snapshot. Index 0 is never compared: see `restartsDigest`. */
function stateDigest(storage: Pick<NodeStorage, 'appliedIndex' | 'catalog'>): StateDigest {
  const index = readFeatureLevel(storage.catalog) === undefined ? 0 : storage.appliedIndex;
  return { index, digest: readDigest(storage.catalog) };
}

function buildTicker({ clock, options, logger, metrics, storage }: EngineDeps, parts: EngineParts): Ticker {
  const { core, driver, writer } = parts;
  const firstElection = new FirstElection(options, driver);
  const laggingLeader = new LaggingLeader(core, writer);
  return new Ticker({
    clock,
    tickMs: options.tickMs,
    restTicks: restTicksOf(options),
    electionTimeoutMs: electionTimeoutMs(options),
    logger,
    diskLagMs: () => laggingLeader.measureMs(),
    isSettled: () => core.leader !== undefined && writer.inFlightMs === 0,
    isLeader: () => core.role === 'leader',
    tick: () => {
      storage.tick();
      tick(options, parts);
      if (options.campaignsAtStart) firstElection.tick();
    },
    stepDown: (cause) => driver.feed({ kind: 'stepDown', cause }),
    observeLag: (lagMs) => metrics.eventLoopLag(lagMs),
  });
}

/** One heartbeat interval, but at most a fifth of the election timeout: a heartbeat can be late by a whole rest. */
function restTicksOf({ heartbeatTicks, electionTicks }: NodeOptions): number {
  return Math.max(1, Math.min(heartbeatTicks, Math.floor(electionTicks / 5)));
}

function tick(options: NodeOptions, parts: EngineParts): void {
  parts.proposals.expire();
  parts.reads.expire();
  // A member that waits for its disk could not store its vote. Its campaign would only interrupt the election of another.
  const waitsForDisk = parts.writer.inFlightMs > electionTimeoutMs(options) / 2;
  if (parts.core.leader !== undefined || !waitsForDisk) parts.driver.feed({ kind: 'tick' });
  parts.laggingVoters.tick();
  parts.disks.tick();
  parts.catchUps.tick();
  parts.digests.tick();
  parts.lostEntries.tick();
  parts.membership.tick();
  parts.agreement.tick();
  parts.instability.tick();
  parts.reports.tick();
  // Every member reads the time. The next leader therefore knows it already, and a changed clock is noticed.
  parts.clusterClock.membersMs();
  if (parts.core.leader !== undefined) parts.outages.sawLeader();
  parts.clockHandover.tick();
  parts.featureLevels.tick();
  parts.uidAssigner.tick();
}

/** Passes each item from a peer to the part that handles it. */
function peerItemHandler(
  { logger, metrics }: EngineDeps,
  parts: EngineParts,
  ticker: Ticker,
): (from: MemberId, item: PeerItem) => void {
  const { membership, reports, driver, proposals, digests } = parts;
  const refusals = new PeerRefusals({
    logger,
    isMember: (id) => membership.addressOf(id) !== undefined,
    count: (peer, cause) => metrics.peerRefused(peer, cause),
  });
  return (from, item) => {
    membership.heardFrom(from);
    reports.heardFrom(from);
    switch (item.kind) {
      case 'message':
        if (item.message.kind === 'heartbeatRequest') ticker.beforeHeartbeat();
        membership.acknowledgements.heard(from, item.message);
        driver.feed({ kind: 'message', message: item.message });
        return;
      case 'proposal':
        try {
          proposals.receive(from, item.proposal, driver.leadership);
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
          refusals.refused(from, 'bad_proposal', error.message);
        }
        return;
      case 'refusal':
        proposals.refused(item.refusal);
        return;
      case 'digest':
        digests.receive(from, item.digest);
        return;
      case 'digestNotice':
        digests.receiveNotice(from, item.notice);
        return;
      case 'report':
        reports.receive(from, item.report);
        return;
      case 'trace':
        parts.traces?.remember(item.trace);
        return;
    }
  };
}

/** Called in the turn in which the core changes its role, because a deposed leader's services must not continue. */
function roleChanged(
  { metrics, logger, leaderChanged }: EngineDeps,
  parts: EngineParts,
  change: RoleChange,
): void {
  metrics.leaderChanged();
  logger.info({ role: change.role, term: change.term, leader: change.leader }, 'role');
  if (change.role !== 'leader') parts.snapshotSender.cancelAll();
  parts.leadership.roleChanged(change);
  parts.digests.leadershipChanged();
  parts.lostEntries.leadershipChanged();
  parts.membership.changes.settle();
  leaderChanged(change);
}

/**
 * Delivers an applied batch to every part that follows the catalog. Reads see the batch, and the applied index has
 * moved. Everything happens in one turn of the event loop, so that no caller sees some parts ahead of others: callers that
 * get their result here continue only afterwards.
 *
 * The order is part of the contract:
 *
 *  1. sessions         The barrier covers the index before the purger hears of streams that changed up to it (P3).
 *  2. digests          The history covers the index before a later message compares a digest with it (S7).
 *  3. watches          Events are in memory before step 7 wakes the watches that look for them.
 *  4. leadership       The purger hears of streams that changed. Needs step 1.
 *  5. cluster clock    Committed time is known before this node stamps another entry: the first stamps of a new leader
 *                      could otherwise lie before those that it has just applied (C3).
 *  6. proposals        Callers get their results. Needs the steps above: a caller may act on a result at once.
 *  7. watches wake up  Needs step 3.
 *  8. reads            Readers that waited for the index continue.
 *  9. driver           The core may return more entries to apply. Its effects follow in a later turn.
 * 10. membership       Calls that change members end once the applied index covers their entry.
 * 11. compaction       Last: it drops log entries, which the core must know to be applied (step 9).
 */
export function deliverAppliedBatch(
  {
    options,
    storage,
    metrics,
    commandsApplied,
  }: Pick<EngineDeps, 'options' | 'storage' | 'metrics' | 'commandsApplied'>,
  parts: EngineParts,
  batch: AppliedBatch,
): void {
  const { index, commands, events, progressed, changedStreams } = batch;
  const { leadership, watches } = parts;
  metrics.entriesApplied(batch.entryCount);
  leadership.sessionsApplied(index, batch.changedSessions);
  parts.digests.applied(batch.digests);
  watches.publish(events, progressed);
  leadership.streamsChanged(changedStreams);
  parts.clusterClock.committed(
    commands.reduce((latestMs, { envelope }) => Math.max(latestMs, envelope.stampMs), 0),
  );
  commandsApplied?.(commands);
  parts.proposals.applied(commands);
  watches.applied();
  parts.reads.applied(index);
  parts.driver.feed({ kind: 'applied', index });
  parts.membership.changes.settle();
  const upTo = compactionPoint({
    options,
    startIndex: storage.log.start.index,
    appliedIndex: index,
    pinnedIndex: Math.min(parts.snapshotSender.pinnedIndex ?? index, parts.catchUps.pinnedIndex),
    configurationAt: (at) => parts.core.configurationAt(at),
  });
  if (upTo !== undefined) parts.writer.requestCompaction(upTo);
}

function stopServing({ proposals, reads, watches }: EngineParts): void {
  proposals.stop();
  reads.stop();
  watches.stop();
}

/** Sources of work stop before the parts that process it: leadership before calls, the driver before applier and writer. */
async function stop(parts: EngineParts): Promise<void> {
  parts.membership.stop();
  const servicesEnded = parts.leadership.stop();
  // The services may be waiting for a majority that is gone, and without ticks nothing times out.
  parts.proposals.stop();
  parts.reads.stop();
  await servicesEnded;
  stopServing(parts);
  await parts.snapshotSender.stop();
  await parts.snapshotReceiver.stop();
  parts.driver.stop();
  parts.applyPacer.discard();
  await parts.applier.stop();
  await parts.writer.stop();
}
