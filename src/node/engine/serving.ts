/** What answers calls: proposals, linearizable reads, catalog reads, watches, and the members that they go through. */
import { readSummary } from '../../catalog/queries.js';
import { electionTimeoutMs } from '../api/options.js';
import { ApplyPacer } from '../driver/apply-pacer.js';
import { Proposals } from '../driver/proposals.js';
import { Reads } from '../driver/reads.js';
import { MemberServices } from '../membership/member-services.js';
import { StaleAddresses } from '../membership/stale-addresses.js';
import { CatalogReads } from '../calls/catalog-reads.js';
import { WatchHub } from '../calls/watch-hub.js';
import type { ClusterClock } from '../time/cluster-clock.js';
import type { Consensus } from './consensus.js';
import type { EngineDeps } from './deps.js';
import type { LogIndex } from '../../shared/ids.js';

export interface Serving {
  readonly reads: Reads;
  readonly membership: MemberServices;
  readonly proposals: Proposals;
  readonly applyPacer: ApplyPacer;
  readonly catalogReads: CatalogReads;
  readonly watches: WatchHub;
}

export function openServing(
  deps: EngineDeps,
  { core, driver, applier, traces }: Consensus,
  clusterClock: ClusterClock,
): Serving {
  const { options, storage, transport, clock, logger } = deps;
  // Not `storage.appliedIndex`: that moves a little before the events of its batch are published, and a watch
  // that saw it would skip them.
  const appliedIndex = (): LogIndex => applier.appliedIndex;
  const staleAddresses = new StaleAddresses(options, logger);
  const whyNoLeader = (): string | undefined => staleAddresses.problem;
  const wake = (): void => {
    driver.wake();
  };
  const reads = new Reads({
    clock,
    maxPending: options.maxPendingReads,
    roundTimeoutMs: electionTimeoutMs(options),
    appliedIndex,
    hasLeader: () => core.leader !== undefined,
    whyNoLeader,
    wake,
  });
  const membership = new MemberServices({ ...deps, core, driver, reads, appliedIndex, staleAddresses });
  const proposals = new Proposals({
    memberId: options.memberId,
    processEpoch: deps.processEpoch,
    clock,
    stampMs: () => clusterClock.stampMs(),
    timeWaitMs: electionTimeoutMs(options),
    maxPending: options.maxPendingProposals,
    maxCommandBytes: options.maxCommandBytes,
    send: (to, item) => {
      transport.send(to, item);
    },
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
    defer: deps.defer,
    electionTimeoutMs: electionTimeoutMs(options),
    maxWatches: options.maxWatches,
    appliedIndex,
    confirmedIndex: () => reads.read(options.proposalTimeoutMs),
    eventFloor: () => readSummary(storage.catalog).eventFloor,
    readHistory: (after, limit) => catalogReads.events(after, limit),
  });
  return { reads, membership, proposals, applyPacer, catalogReads, watches };
}
