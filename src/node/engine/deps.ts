/** The surroundings of a running member: storage, network, clocks, and the node that it reports to. */
import type { Contradiction, RoleChange } from '../../raft/types.js';
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { Tracer } from '../../shared/tracing.js';
import type { DirectoryOwner } from '../../storage/files/rejoin-advice.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { Transport } from '../../transport/transport.js';
import type { NodeMetrics } from '../api/node-metrics.js';
import type { NodeOptions } from '../api/options.js';
import type { LeadershipDeps } from '../leader/leadership.js';
import type { MemberServicesDeps } from '../membership/member-services.js';
import type { ClusterClock } from '../time/cluster-clock.js';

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
  /** This process took part in the first start of the cluster. */
  readonly isFirstStart: boolean;
  readonly defer: (callback: () => void) => void;
  /** Random id of this process, below 2^53. */
  readonly processEpoch: number;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  /** Undefined: tracing is off. */
  readonly tracer?: Tracer | undefined;
  /** For messages: the owner of the data directory, and how it would rejoin. */
  readonly owner: () => DirectoryOwner;
  readonly startService: LeadershipDeps['startService'];
  readonly leaderChanged: (change: RoleChange) => void;
  readonly removed: MemberServicesDeps['removed'];
  readonly wiped: MemberServicesDeps['wiped'];
  readonly setBack: MemberServicesDeps['setBack'];
  /** This node holds committed entries that the others have lost. Called at most once. */
  readonly contradiction: (contradiction: Contradiction) => void;
  readonly fatal: (error: unknown) => void;
}
