/** Connects the scan with a running node: one scanner for each term in which the node leads. */
import type { AlarmView } from '../../../../service/node/api/alarm.js';
import type { NodeApi } from '../../../../service/node/api/node-api.js';
import { LoopTurns } from '../../../../service/objectstore/pacing/loop-turns.js';
import { SCAN_LIMITS, type ScanCluster, type ScanDeps } from '../../scan/options.js';
import { Scanner } from '../../scan/scanner.js';
import { systemRandom } from '../../../../shared/random.js';
import { nodeCatalog } from '../../../../service/server/audit/audit-catalog.js';

export interface LeaderScansDeps extends Pick<
  ScanDeps,
  'settings' | 'store' | 'budget' | 'capabilities' | 'clock' | 'logger' | 'metrics'
> {
  readonly areWritesWaiting: () => boolean;
}

export class LeaderScans {
  readonly #deps: LeaderScansDeps;
  #term: { readonly scanner: Scanner; readonly signal: AbortSignal } | undefined;

  constructor(deps: LeaderScansDeps) {
    this.#deps = deps;
  }

  /** Undefined: this node does not lead, or its services have not started yet. */
  get current(): Scanner | undefined {
    return this.#term?.signal.aborted === false ? this.#term.scanner : undefined;
  }

  /** Resolves after the signal has fired. A rejection must end the process. */
  async run(
    node: Pick<NodeApi, 'streams' | 'purges' | 'sessions' | 'cluster'>,
    cluster: ScanCluster,
    signal: AbortSignal,
  ): Promise<void> {
    const { areWritesWaiting, logger, ...deps } = this.#deps;
    const turns = new LoopTurns(deps.clock, areWritesWaiting);
    const scanner = new Scanner({
      ...deps,
      limits: SCAN_LIMITS,
      cluster,
      clusterUid: () => node.cluster.clusterUid(),
      catalog: nodeCatalog(node, deps.clock),
      watchesRetentions: () => node.sessions.asLeader()?.retentions.isWatching === true,
      takeTurn: () => turns.take(),
      random: systemRandom,
      logger: logger.child({ component: 'scan' }),
      signal,
    });
    this.#term = { scanner, signal };
    await scanner.done;
    if (this.current === undefined) this.#term = undefined;
  }

  /** For a scan that no operator has asked for. Rejects like {@link Scanner.scanNow}. */
  async scanUnlessOff(): Promise<void> {
    if (this.#deps.settings.everyMs !== undefined) await this.current?.scanNow();
  }

  alarms(): readonly AlarmView[] {
    return (this.current?.alarms() ?? []).map((alarm) => ({
      ...alarm,
      memberId: undefined,
      raisedMs: undefined,
    }));
  }
}
