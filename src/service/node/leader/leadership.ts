/**
 * Services that only a leader may run, bound to one term. They start once an entry of the term is applied here: the
 * leader then knows everything that its predecessors committed (P1). Their signal fires in the same turn in which the
 * core stops leading.
 */
import { readLostRevisions } from '../../catalog/cluster/after-restore.js';
import { hasFeature, isAtFloor } from '../../catalog/cluster/feature-level.js';
import { withRecoveryPause } from '../../catalog/cluster/recovery.js';
import { encodeCommand } from '../../catalog/codec.js';
import { FLOOR_LEVEL } from '../../catalog/features.js';
import {
  decodePurgeQueueKey,
  decodeSweepQueueKey,
  purgeQueueRange,
  sweepQueueRange,
  type CatalogRange,
} from '../../catalog/keys.js';
import { readReceiptOf } from '../../catalog/purges/receipts.js';
import { readCurrent, readStreamByIncarnation, readSummary } from '../../catalog/queries.js';
import { maySweepPrefix, readPrefix } from '../../catalog/streams/ownership.js';
import type { Command, CommandResult, SessionId, StreamRecord } from '../../catalog/types.js';
import type { PurgeCluster } from '../../purge/purge-cluster.js';
import type { LogIndex, RoleChange, Term } from '../../raft/types.js';
import { delay, type Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import type { Span } from '../../../shared/tracing.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { Driver } from '../driver/driver.js';
import { proposalSpan } from '../driver/proposal-span.js';
import type { Proposals } from '../driver/proposals.js';
import type { Reads } from '../driver/reads.js';
import type { WatchNodes } from './node-watch.js';
import type { Outages } from './outages.js';
import { SessionService } from './session-service.js';

/** Queue entries read in one step. It limits memory for a queue of any length. */
const QUEUE_PAGE = 500;
const CONFIRM_AGAIN_MS = 50;

/** A service that runs while this node leads; it must end soon after the signal fires. */
export interface LeaderService {
  readonly done: Promise<void>;
}

export interface LeadershipDeps {
  readonly clusterId: string;
  readonly programVersion: string;
  readonly storage: Pick<NodeStorage, 'catalog' | 'iterateCatalog'>;
  readonly driver: Driver;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly proposalTimeoutMs: number;
  readonly logger: Logger;
  /** The clock of the cluster. */
  readonly clock: Clock;
  /** Purges wait for it: without the time, it is not known which deadlines have passed. */
  readonly timeIsKnown: () => boolean;
  readonly appliedIndex: () => LogIndex;
  readonly commitIndex: () => LogIndex;
  /** Whether this node's catalog may be wrong (S7). Purges then stop. */
  readonly inDoubt: () => boolean;
  readonly bucketDoubt: PurgeCluster['bucketDoubt'];
  readonly outages: Outages;
  readonly watchNodes: WatchNodes;
  readonly startService: (cluster: PurgeCluster, signal: AbortSignal) => LeaderService;
  readonly fatal: (error: unknown) => void;
}

interface LeaderTenure {
  readonly term: Term;
  readonly sinceMs: number;
  readonly abort: AbortController;
  readonly sessions: SessionService;
  isServing: boolean;
}

export class LeadershipServices {
  readonly #deps: LeadershipDeps;
  #tenure: LeaderTenure | undefined;
  /** Services of this and earlier terms that still run. All must end before the storage closes. */
  readonly #running = new Set<Promise<void>>();
  readonly #listeners = new Set<(stream: StreamRecord | undefined) => void>();

  constructor(deps: LeadershipDeps) {
    this.#deps = deps;
  }

  /** Wall clock time when this node began to lead; undefined when it does not. */
  get leaderSinceMs(): number | undefined {
    return this.#tenure?.sinceMs;
  }

  /** Undefined until the leader's services run, and when not leading. */
  get sessions(): SessionService | undefined {
    return this.isServing ? this.#tenure?.sessions : undefined;
  }

  get isServing(): boolean {
    return this.#tenure?.isServing === true;
  }

  roleChanged(change: RoleChange): void {
    if (this.#tenure !== undefined && (change.role !== 'leader' || change.term !== this.#tenure.term))
      this.#end();
    if (change.role === 'leader' && this.#tenure === undefined) {
      this.#tenure = this.#newTenure(change.term);
      void this.#startWhenApplied(this.#tenure);
    }
  }

  /** Lifecycle or purge of these streams changed in applied state. Undefined: many may have. */
  streamsChanged(streams: readonly (StreamRecord | undefined)[]): void {
    this.#tenure?.sessions.streamsChanged(streams);
    this.#notify(streams);
  }

  /** Everything up to `index` is applied, and these sessions were changed by it. */
  sessionsApplied(index: LogIndex, changed: readonly SessionId[]): void {
    this.#tenure?.sessions.applied(index, changed);
  }

  #notify(streams: readonly (StreamRecord | undefined)[]): void {
    if (this.#listeners.size === 0) return;
    for (const stream of streams) {
      const shown = stream && withRecoveryPause(this.#deps.storage.catalog, stream);
      for (const listener of this.#listeners) listener(shown);
    }
  }

  #stream(incarnation: number): StreamRecord | undefined {
    const { catalog } = this.#deps.storage;
    const record = readStreamByIncarnation(catalog, incarnation);
    return record && withRecoveryPause(catalog, record);
  }

  /** Rejects unless this node leads and it was committed. */
  async propose(command: Command): Promise<CommandResult> {
    const tenure = this.#tenure;
    if (tenure === undefined) throw new SextonError('NOT_LEADER', 'this node does not lead');
    if (!tenure.isServing) await this.#commitFloor(tenure);
    return this.#propose(tenure, command);
  }

  async stop(): Promise<void> {
    this.#end();
    await Promise.all(this.#running);
  }

  #newTenure(term: Term): LeaderTenure {
    const { clock, storage, logger, commitIndex, watchNodes } = this.#deps;
    const abort = new AbortController();
    const sessions = new SessionService({
      storage,
      clock,
      logger,
      commitIndex,
      watchNodes,
      propose: (command) => this.#propose(tenure, command),
      confirm: () => this.#confirm(tenure),
      freed: (streams) => {
        this.#notify(streams);
      },
      signal: abort.signal,
    });
    const tenure: LeaderTenure = { term, sinceMs: clock.wallMs(), abort, sessions, isServing: false };
    return tenure;
  }

  /** A read through the quorum proves the lead and brings apply up to this term's first entry. */
  async #startWhenApplied(tenure: LeaderTenure): Promise<void> {
    const { reads, logger } = this.#deps;
    while (this.#tenure === tenure && !tenure.isServing) {
      try {
        await reads.read(this.#deps.proposalTimeoutMs);
        await this.#commitFloor(tenure);
      } catch (error) {
        logger.debug({ term: tenure.term, err: error }, 'the new term is not confirmed yet');
        await delay(this.#deps.clock, CONFIRM_AGAIN_MS);
        continue;
      }
      if (this.#tenure !== tenure) return;
      // A purge waits for sessions (P3), so they are loaded before the purger starts.
      await this.#run(tenure.sessions.load(this.#deps.appliedIndex));
      if (this.#tenure !== tenure) return;
      logger.info({ event: 'leadership.taken', term: tenure.term }, 'leader services start');
      tenure.isServing = true;
      void this.#run(tenure.sessions.run());
      while (!this.#deps.timeIsKnown()) {
        await delay(this.#deps.clock, CONFIRM_AGAIN_MS);
        if (this.#tenure !== tenure) return;
      }
      const service = this.#deps.startService(this.#clusterFor(tenure), tenure.abort.signal);
      void this.#run(service.done);
    }
  }

  /** S9: comes before every other proposal of a term, so that no new entry is applied at an old level. */
  async #commitFloor(tenure: LeaderTenure): Promise<void> {
    const { storage, programVersion } = this.#deps;
    if (!isAtFloor(storage.catalog))
      await this.#propose(tenure, { kind: 'raiseFeatureLevel', level: FLOOR_LEVEL, programVersion });
  }

  #end(): void {
    const tenure = this.#tenure;
    if (tenure === undefined) return;
    this.#tenure = undefined;
    if (tenure.isServing)
      this.#deps.logger.info({ event: 'leadership.lost', term: tenure.term }, 'leader services end');
    tenure.abort.abort(new SextonError('NOT_LEADER', `this node no longer leads in term ${tenure.term}`));
  }

  /** Resolves however the work ends. An error is fatal for this node. */
  #run(work: Promise<void>): Promise<void> {
    const ended = work
      .catch((error: unknown) => {
        this.#deps.fatal(error);
      })
      .finally(() => this.#running.delete(ended));
    this.#running.add(ended);
    return ended;
  }

  #clusterFor(tenure: LeaderTenure): PurgeCluster {
    const { storage, clusterId } = this.#deps;
    return {
      clusterId,
      term: tenure.term,
      stream: (incarnation) => this.#stream(incarnation),
      summary: () => {
        const summary = readSummary(storage.catalog);
        return this.#deps.inDoubt() ? { ...summary, purgesPaused: true } : summary;
      },
      inDoubt: this.#deps.inDoubt,
      bucketDoubt: this.#deps.bucketDoubt,
      msSinceOutage: () => this.#deps.outages.msSinceLast(),
      pendingPurges: () => this.#queued(purgeQueueRange, (key) => decodePurgeQueueKey(key).incarnation),
      pendingSweeps: () => this.#queued(sweepQueueRange, (key) => decodeSweepQueueKey(key).incarnation),
      maySweep: (stream) => maySweepPrefix(storage.catalog, stream),
      isNameInUse: ({ tenant, name }) => readCurrent(storage.catalog, tenant, name)?.state === 'ACTIVE',
      ownerOf: (prefix) => readPrefix(storage.catalog, prefix).owner,
      isThrowaway: (prefix) => readPrefix(storage.catalog, prefix).isThrowaway === true,
      servesParseable: () => tenure.sessions.nodes.servesParseable(),
      hasFeature: (feature) => hasFeature(storage.catalog, feature),
      receiptOf: (stream) => readReceiptOf(storage.catalog, stream),
      lostRevisions: () => readLostRevisions(storage.catalog),
      onStreamChanged: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
      propose: (command, span) => this.#propose(tenure, command, span),
      noteSessionWait: (stream) => tenure.sessions.noteWait(stream),
      hasSessionAlarm: () => tenure.sessions.hasAlarm(),
      nodesVerdict: (stream) => tenure.sessions.nodes.verdict(stream),
      confirmLeadership: () => this.#confirm(tenure),
    };
  }

  /**
   * The records of a queue in its order, each read when its turn comes. A page of keys is read completely before its
   * first record is returned. A slow consumer therefore keeps no snapshot of the database open.
   */
  async *#queued(
    rangeAfter: (after?: Uint8Array) => CatalogRange,
    incarnationOf: (key: Uint8Array) => number,
  ): AsyncGenerator<StreamRecord, void, undefined> {
    const { storage } = this.#deps;
    let after: Uint8Array | undefined;
    for (;;) {
      const keys: Uint8Array[] = [];
      for await (const [key] of storage.iterateCatalog({ ...rangeAfter(after), limit: QUEUE_PAGE }))
        keys.push(key);
      for (const key of keys) {
        const record = this.#stream(incarnationOf(key));
        if (record !== undefined) yield record;
      }
      after = keys[keys.length - 1];
      if (keys.length < QUEUE_PAGE || after === undefined) return;
    }
  }

  async #propose(tenure: LeaderTenure, command: Command, parent?: Span): Promise<CommandResult> {
    tenure.abort.signal.throwIfAborted();
    const commandBytes = encodeCommand(command);
    const outcome = await this.#deps.proposals.submit(
      { requestId: undefined, commandBytes },
      this.#deps.driver.leadership,
      {
        timeoutMs: this.#deps.proposalTimeoutMs,
        onlyTerm: tenure.term,
        span: parent && proposalSpan(parent, command),
      },
    );
    return outcome.result;
  }

  /** P2: the round starts after the call, and this node must lead in the same term before and after. */
  async #confirm(tenure: LeaderTenure): Promise<void> {
    tenure.abort.signal.throwIfAborted();
    await this.#deps.reads.read(this.#deps.proposalTimeoutMs);
    tenure.abort.signal.throwIfAborted();
  }
}
