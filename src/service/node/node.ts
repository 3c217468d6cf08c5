/**
 * One Sexton node: joins or starts its cluster, runs the engine, stops in order. The composition root of everything that
 * is replicated; the listeners (`service/server/serve.ts`) wrap it. Calls are answered by the four APIs that it carries.
 */
import { readSummary } from '../catalog/queries.js';
import type { PurgeStatus } from '../purge/purge-status.js';
import type { BucketTokens } from '../purge/store/bucket-tokens.js';
import type { MemberId } from '../raft/types.js';
import { delay, type Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { Tracer } from '../../shared/tracing.js';
import type { NodeStorage } from '../storage/node-storage.js';
import type { HandshakeInfo, PeerItem, Transport } from '../transport/transport.js';
import type { AlarmView, ProcessAlarm } from './api/alarm.js';
import type { AppliedCommand } from './driver/applier.js';
import type { ClusterApi, DiskSpace } from './api/cluster-api.js';
import type { NodeApi } from './api/node-api.js';
import { noMetrics, type NodeGauges, type NodeMetrics } from './api/node-metrics.js';
import type { NodeOptions } from './api/options.js';
import type { PurgesApi } from './api/purges-api.js';
import type { SessionsApi } from './api/session-api.js';
import type { StreamsApi } from './api/streams-api.js';
import { PurgeCalls, StreamCalls, SessionCalls } from './calls/api-calls.js';
import type { RecentChanges } from './calls/recent-changes.js';
import { Departure } from './departure.js';
import { openEngine, type Engine } from './engine.js';
import type { LeadershipDeps } from './leader/leadership.js';
import { bootstrap } from './membership/bootstrap.js';
import { HandshakeResponder } from './membership/handshake-responder.js';
import { joinCluster } from './membership/join.js';
import type { BackupLocation } from './monitoring/backup-comparison.js';
import { DiskWatch } from './monitoring/disk-watch.js';
import { NodePhase } from './node-phase.js';
import { ClusterCalls } from './status/cluster-calls.js';
import { speaksForCluster } from './status/views.js';
import type { ClusterClock } from './time/cluster-clock.js';

export interface NodeDeps {
  readonly options: NodeOptions;
  readonly storage: NodeStorage;
  readonly transport: Transport;
  readonly clock: Clock;
  /** Made over the machine's {@link clock}, for the purger and the object store too. Default: one for this node alone. */
  readonly clusterClock?: ClusterClock;
  readonly random: Random;
  readonly defer: (callback: () => void) => void;
  /** Runs a step of the watches when the process has time for clients. Default: {@link defer}. */
  readonly deferClientWork?: (step: () => void) => void;
  /** Random id of this process, below 2^53. It distinguishes answers to this process from those to an earlier one. */
  readonly processEpoch: number;
  readonly logger: Logger;
  readonly metrics?: NodeMetrics;
  /** Undefined: tracing is off. */
  readonly tracer?: Tracer | undefined;
  readonly version: string;
  readonly startService: LeadershipDeps['startService'];
  readonly purgeStatus: () => PurgeStatus;
  readonly objectStoreDescription: string;
  /** For status; absent where there is no file system. */
  readonly diskSpace?: () => Promise<DiskSpace>;
  /** For status, here and on the leader; absent where there is no process of its own. */
  readonly processAlarms?: () => readonly ProcessAlarm[];
  /** For status: the alarms of what `startService` runs beside the purger. */
  readonly serviceAlarms?: () => readonly AlarmView[];
  /** Why this leader cannot rule out a rollback. Default: it can. */
  readonly historyObstacle?: () => string | undefined;
  /** For the alarm of a recovery: what the scheduled backups show. */
  readonly recoveryNote?: () => string | undefined;
  /** Gets the commands of each applied batch, before their callers do. */
  readonly commandsApplied?: (commands: readonly AppliedCommand[]) => void;
  /** For status: why this member cannot read from the object store. */
  readonly storeProblem?: () => string | undefined;
  /** For status: equal on members that admit the same callers. */
  readonly accessDigest?: () => string;
  /** Shows whether the members have the same bucket; absent where there is no store. */
  readonly bucketTokens?: BucketTokens;
  /** Shows whether the members have the same backup location; absent unless `--backup-to` names one. */
  readonly backupLocation?: BackupLocation | undefined;
  /** Path of the data directory, for messages. */
  readonly directory: string;
  /** The node has failed and does nothing more: the process should exit with the error's status. */
  readonly fatal: (error: unknown) => void;
}

const QUIESCE_POLL_MS = 5;

export class SextonNode implements NodeApi {
  readonly streams: StreamsApi;
  readonly purges: PurgesApi;
  readonly sessions: SessionsApi;
  readonly #cluster: ClusterCalls;
  readonly #deps: NodeDeps;
  readonly #metrics: NodeMetrics;
  readonly #phase: NodePhase;
  readonly #handshakes: HandshakeResponder;
  readonly #departure: Departure;
  readonly #disk = new DiskWatch();
  readonly #stopping = new AbortController();

  constructor(deps: NodeDeps) {
    const processAlarms = (): ProcessAlarm[] => [...this.#disk.alarms(), ...(deps.processAlarms?.() ?? [])];
    this.#deps = { ...deps, processAlarms };
    const metrics = deps.metrics ?? noMetrics;
    this.#metrics = metrics;
    const phase = new NodePhase(deps);
    this.#phase = phase;
    const handshakes = new HandshakeResponder({ ...deps, membership: () => phase.engine?.membership });
    this.#handshakes = handshakes;
    this.#departure = new Departure({ ...deps, phase, owner: () => handshakes.owner });
    const calls = { options: deps.options, metrics, running: () => phase.running() };
    this.streams = new StreamCalls(calls);
    this.purges = new PurgeCalls(calls);
    this.sessions = new SessionCalls(
      this.streams,
      () => phase.engine?.leadership,
      () => phase.engine?.catalogReads.current,
    );
    this.#cluster = new ClusterCalls({ ...this.#deps, diskSpace: deps.diskSpace, phase });
  }

  get cluster(): ClusterApi {
    return this.#cluster;
  }

  get memberId(): MemberId {
    return this.#deps.options.memberId;
  }

  /** For tests. Undefined until the directory is initialised, and after this node has stopped taking part. */
  get engine(): Engine | undefined {
    return this.#phase.engine;
  }

  /** Takes part in the cluster, after the first start's handshakes. Rejects with FatalError. */
  async start(): Promise<void> {
    const { storage, transport, options, clock, logger, diskSpace } = this.#deps;
    const phase = this.#phase;
    transport.start({
      handshake: (request) => this.#handshakes.answer(request),
      receive: (from, item) => {
        this.#receive(from, item);
      },
      peerUnreachable: (member) => {
        phase.engine?.driver.feed({ kind: 'peerUnreachable', member });
      },
      offerSnapshot: async (offer) => Promise.resolve(phase.running().snapshotReceiver.offered(offer)),
      receiveSnapshot: (snapshot) => phase.running().snapshotReceiver.receive(snapshot),
    });
    const { signal } = this.#stopping;
    if (diskSpace !== undefined) void this.#disk.run(diskSpace, clock, logger, signal);
    const entry = { storage, transport, clock, logger, signal, owner: this.#handshakes.owner };
    const members = options.initialMembers;
    if (storage.needsConversion) await storage.convert(this.#deps.version);
    if (options.join || (await bootstrap({ ...entry, members })) === 'mustJoin')
      await joinCluster({ ...entry, contacts: members });
    const engine = this.#openEngine();
    phase.current = { kind: 'running', engine };
    engine.start();
  }

  /** The first step of an orderly stop. Another member takes over without an election timeout. Calls are still answered. */
  handOver(): Promise<void> {
    return this.#cluster.handOver();
  }

  /** Resolves when no call waits for consensus any more, or after `timeoutMs`. */
  async quiesce(timeoutMs: number): Promise<void> {
    const { clock } = this.#deps;
    const untilMs = clock.monotonicMs() + timeoutMs;
    const waiting = (): number => this.pendingProposals + (this.engine?.reads.pendingCount ?? 0);
    while (waiting() > 0 && clock.monotonicMs() < untilMs) await delay(clock, QUIESCE_POLL_MS);
  }

  /** Hands over, ends open calls, finishes the writes in flight, and closes the directory. */
  async stop(): Promise<void> {
    this.#stopping.abort(new SextonError('NODE_STOPPING', 'this node is stopping'));
    await this.handOver();
    const phase = this.#phase.current;
    if (phase.kind === 'running' || phase.kind === 'halted') await phase.engine.stop();
    if (phase.kind === 'removed') await phase.ended;
    this.#phase.current = { kind: 'stopped' };
    await this.#deps.transport.close();
    await this.#deps.storage.close();
  }

  /** What this node reports about itself in a handshake with `to`. */
  handshakeInfo(to: MemberId): HandshakeInfo {
    return this.#handshakes.info(to);
  }

  /** The addresses of the other running members that have this member's value of the flag. */
  addressesSharing(flag: string): readonly string[] {
    const { engine } = this;
    return (
      engine?.agreement.membersSharing(flag).flatMap((id) => engine.membership.addressOf(id) ?? []) ?? []
    );
  }

  gauges(): NodeGauges {
    const { engine } = this;
    const leadership = engine?.leadership;
    return {
      core: engine?.core.status(),
      summary: engine && readSummary(this.#deps.storage.catalog),
      featureLevel: engine?.featureLevels.level,
      pendingProposals: this.pendingProposals,
      openWatches: engine?.watches.openCount ?? 0,
      digestMismatches: engine?.digests.alarms.length ?? 0,
      lostEntriesMembers: engine?.lostEntries.alarms.length ?? 0,
      links: engine?.reports.ownLinks() ?? [],
      sessions: leadership?.sessions?.totals(),
      purge: engine !== undefined && speaksForCluster(engine) ? this.#deps.purgeStatus() : undefined,
    };
  }

  /** Undefined: this node does not lead. */
  get leadingTerm(): number | undefined {
    const leadership = this.engine?.driver.leadership;
    return leadership?.isLeader === true ? leadership.term : undefined;
  }

  /** Writes that wait for their result on this node. */
  get pendingProposals(): number {
    return this.engine?.proposals.pendingCount ?? 0;
  }

  /** The alarms that this node knows of. `space`: of the disk with the data directory, if the caller has just measured it. */
  alarms(space?: DiskSpace): Promise<readonly AlarmView[]> {
    if (space !== undefined) this.#disk.measured(space);
    return this.#cluster.alarms();
  }

  /** Calls `read` with what is applied here. Throws SextonError unless this node takes part in its cluster. */
  recentChanges<T>(read: (changes: RecentChanges) => Promise<T>): Promise<T> {
    return this.#phase.running().catalogReads.recentChanges(read);
  }

  #openEngine(): Engine {
    const departure = this.#departure;
    const engine = openEngine({
      ...this.#deps,
      metrics: this.#metrics,
      owner: () => this.#handshakes.owner,
      leaderChanged: ({ leader }) => {
        if (leader !== undefined) departure.tookPart();
        this.#phase.leaderMayHaveChanged();
      },
      removed: (by, message) => {
        departure.removed(engine, by, message);
      },
      wiped: (by, message) => {
        departure.wiped(by, message);
      },
      contradiction: (contradiction) => {
        void departure.holdsLostEntries(engine, contradiction);
      },
      setBack: (by, message) => {
        void departure.wasSetBack(engine, by, message);
      },
    });
    return engine;
  }

  /** Also while halted: the others must learn why this node leaves. */
  #receive(from: MemberId, item: PeerItem): void {
    const phase = this.#phase.current;
    if (phase.kind === 'running' || phase.kind === 'halted') phase.engine.receive(from, item);
  }
}
