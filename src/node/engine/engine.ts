/**
 * One running member: the core with everything that carries out its effects. It exists from the moment the directory
 * is initialised until the node stops; `node.ts` lives longer.
 *
 *   consensus   core, driver, log writer, applier
 *   serving     members, reads, proposals, catalog reads, watches
 *   monitoring  peer reports, digests, lost entries, clocks
 *   leading     purges, sessions
 *   snapshots   sender, receiver
 *
 * Each group uses only groups above it. The driver and the applier call parts that are built after them: they get those
 * parts when the engine starts (`effect-ports.ts`, `applied-batch.ts`).
 */
import type { MemberId } from '../../raft/types.js';
import type { PeerItem } from '../../transport/transport.js';
import type { Ticker } from '../driver/ticker.js';
import type { LeadershipServices } from '../leader/leadership.js';
import { ClusterClock } from '../time/cluster-clock.js';
import { deliverAppliedBatch } from './applied-batch.js';
import { openConsensus } from './consensus.js';
import type { EngineDeps } from './deps.js';
import { effectPorts } from './effect-ports.js';
import { openLeading } from './leading.js';
import { openMonitoring } from './monitoring.js';
import type { EngineParts } from './parts.js';
import { peerItemHandler } from './peer-items.js';
import { openServing } from './serving.js';
import { openSnapshots } from './snapshots.js';
import { openTicker } from './ticks.js';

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
  const clusterClock = deps.clusterClock ?? new ClusterClock(deps.clock);
  const consensus = openConsensus(deps);
  const serving = openServing(deps, consensus, clusterClock);
  // The one late reference. Leadership asks the monitors whether this node's state is in doubt, and the monitors notify
  // leadership when the answer changes. They do so only after the engine has started.
  const leadership = (): LeadershipServices => leading.leadership;
  const monitoring = openMonitoring(deps, consensus, serving, clusterClock, leadership);
  const leading = openLeading(deps, consensus, serving, monitoring, clusterClock);
  const snapshots = openSnapshots(deps, consensus, serving, monitoring, leading, clusterClock);
  const parts: EngineParts = {
    clusterClock,
    ...consensus,
    ...serving,
    ...monitoring,
    ...leading,
    ...snapshots,
  };
  const ticker = openTicker(deps, parts);
  return {
    ...parts,
    ticker,
    receive: peerItemHandler(deps, parts, ticker),
    start: () => {
      parts.applier.start((batch) => {
        deliverAppliedBatch(deps, parts, batch);
      });
      parts.driver.start(effectPorts(deps, parts, ticker));
      parts.membership.follow();
      ticker.start();
    },
    stopServing: () => {
      stopServing(parts);
    },
    stop: async () => {
      ticker.stop();
      await stop(parts);
    },
  };
}

function stopServing({ proposals, reads, watches }: EngineParts): void {
  proposals.stop();
  reads.stop();
  watches.stop();
}

/** Sources of work stop before the parts that process it: leadership before calls, the driver before applier and writer. */
async function stop(parts: EngineParts): Promise<void> {
  parts.membership.stop();
  await parts.leadership.stop();
  stopServing(parts);
  await parts.snapshotSender.stop();
  await parts.snapshotReceiver.stop();
  parts.driver.stop();
  parts.applyPacer.discard();
  await parts.applier.stop();
  await parts.writer.stop();
}
