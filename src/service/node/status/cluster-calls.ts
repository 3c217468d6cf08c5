/** Members, leadership and status, as calls. */
import { readRecovery } from '../../catalog/cluster/recovery.js';
import { readSummary } from '../../catalog/queries.js';
import type { LogIndex, MemberId, Term } from '../../raft/types.js';
import { delay } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { CatalogSnapshot } from '../../storage/node-storage.js';
import type { AlarmView } from '../api/alarm.js';
import type { CallContext } from '../api/calls.js';
import type {
  ClusterApi,
  LeaderHint,
  LeaderView,
  MembershipAnswer,
  NewMember,
  NodeView,
} from '../api/cluster-api.js';
import { callTimeoutMs } from '../api/options.js';
import { failedHandshakes } from './handshake-problem.js';
import { noLeader, notLeader } from '../driver/refusals.js';
import type { Engine } from '../engine.js';
import { handOver, transferLeadership, type LeadershipTransferDeps } from '../leader/leadership-transfer.js';
import { atCurrentAddresses } from '../membership/addresses.js';
import { memberOf } from '../membership/identity.js';
import type { NodePhase } from '../node-phase.js';
import { PendingPurgeReader, type PendingPurges } from './pending-purges.js';
import { whileChecking } from './recovery-alarms.js';
import { knownAlarms, leaderView, nodeView, type NodeViewSources } from './views.js';
import { type Step, stepOf } from './waits-for.js';

/** A new leader's check of its catalog is usually shorter. */
const CHECK_WAIT_MS = 1_000;
const CHECK_POLL_MS = 20;
/** A purge at such a step is probably not the next one to end. */
const STUCK: ReadonlySet<Step> = new Set(['BLOCK', 'RETRY', 'CONSENT']);

export interface ClusterCallsDeps extends Omit<NodeViewSources, 'engine' | 'removed' | 'startedMs'> {
  readonly phase: NodePhase;
  readonly logger: Logger;
  readonly historyObstacle?: () => string | undefined;
}

export class ClusterCalls implements ClusterApi {
  readonly #deps: ClusterCallsDeps;
  readonly #startedMs: number;
  readonly #pendingPurges: PendingPurgeReader;

  constructor(deps: ClusterCallsDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.wallMs();
    this.#pendingPurges = new PendingPurgeReader(deps);
  }

  get memberId(): MemberId {
    return this.#deps.options.memberId;
  }

  get clusterId(): string {
    return this.#deps.options.clusterId;
  }

  clusterUid(): string | undefined {
    return this.#deps.phase.engine?.uidAssigner.clusterUid;
  }

  isRemoved(): boolean {
    return this.#deps.phase.current.kind === 'removed';
  }

  clusterTimeMs(): number | undefined {
    return this.#deps.phase.engine?.clusterClock.stampMs();
  }

  estimatedTimeMs(): number | undefined {
    return this.#deps.phase.engine?.clusterClock.wallMs();
  }

  appliedIndex(): LogIndex {
    return this.#deps.phase.engine?.applier.appliedIndex ?? 0;
  }

  async linearizableRead(context: CallContext): Promise<{ readonly readIndex: LogIndex }> {
    return { readIndex: await this.#running().reads.read(callTimeoutMs(this.#deps.options, context)) };
  }

  async openSnapshot(): Promise<CatalogSnapshot> {
    this.#running();
    return this.#deps.storage.openSnapshot();
  }

  async leaderView({ checkWaitMs } = { checkWaitMs: CHECK_WAIT_MS }): Promise<LeaderView | undefined> {
    const engine = this.#running();
    const { core, reads } = engine;
    if (core.role !== 'leader') return undefined;
    for (
      let waitedMs = 0;
      this.#obstacle() !== undefined && waitedMs < checkWaitMs;
      waitedMs += CHECK_POLL_MS
    )
      await delay(this.#deps.clock, CHECK_POLL_MS);
    // A majority must confirm the leader first: a deposed leader must never answer as the leader.
    const { term } = core;
    // The read also waits for this node's disk, and the status is needed most when that is slow.
    await reads.read(this.#deps.options.proposalTimeoutMs);
    const pending = await this.#readPending(engine);
    if (core.role !== 'leader' || core.term !== term) return undefined;
    const view = leaderView({ ...this.#deps, engine }, pending);
    const obstacle = this.#obstacle();
    return obstacle === undefined ? view : whileChecking(view, obstacle);
  }

  #readPending({ core, leadership, clusterClock }: Engine): Promise<PendingPurges | undefined> {
    const { catalog } = this.#deps.storage;
    const facts = {
      purge: this.#deps.purgeStatus(),
      summary: readSummary(catalog),
      recovery: readRecovery(catalog),
      nowMs: clusterClock.wallMs(),
      sessions: leadership.sessions,
    };
    return this.#pendingPurges.read(core.term, (stream) => STUCK.has(stepOf(stream, facts)));
  }

  /** Any other reason that stops the purges has its own alarm. */
  #obstacle(): string | undefined {
    const obstacle = this.#deps.historyObstacle?.();
    return obstacle !== undefined && this.#deps.purgeStatus().stopKind === 'starting' ? obstacle : undefined;
  }

  /** See {@link knownAlarms}. */
  async alarms(): Promise<readonly AlarmView[]> {
    const { phase } = this.#deps;
    const { engine } = phase;
    const pending = engine?.leadership.isServing === true ? await this.#readPending(engine) : undefined;
    return knownAlarms({ ...this.#deps, engine: phase.engine }, pending);
  }

  nodeView(): Promise<NodeView> {
    const phase = this.#deps.phase.current;
    const removed = phase.kind === 'removed';
    // A node that waits to be added cannot speak for the cluster, but it can describe itself.
    const engine =
      removed || phase.kind === 'halted'
        ? phase.engine
        : phase.kind === 'joining'
          ? undefined
          : this.#running();
    return nodeView({ ...this.#deps, engine, startedMs: this.#startedMs, removed });
  }

  leaderHint(): LeaderHint | undefined {
    const { engine } = this.#deps.phase;
    const leader = engine?.core.leader;
    if (engine === undefined || leader === undefined) return undefined;
    return { id: leader, address: engine.membership.addressOf(leader) };
  }

  whyNoLeader(): string | undefined {
    return (
      this.#deps.phase.engine?.membership.addressProblem ??
      failedHandshakes(this.memberId, this.#deps.transport.refusals)
    );
  }

  isVoter(): boolean {
    return this.#deps.phase.engine?.core.configuration.voters.some(({ id }) => id === this.memberId) ?? false;
  }

  unlinkedMembers(until?: 'firstMinute'): readonly MemberId[] {
    return this.#deps.phase.engine?.reports.unlinkedMembers(until) ?? [];
  }

  async transferLeadership(
    target: MemberId | undefined,
    context: CallContext,
  ): Promise<{ readonly leaderId: MemberId; readonly term: Term }> {
    const engine = this.#running();
    if (engine.core.role !== 'leader') {
      const hint = this.leaderHint();
      if (hint === undefined) throw noLeader(this.whyNoLeader());
      throw notLeader(hint.id, hint.address);
    }
    return transferLeadership(this.#transfer(engine), target, context.deadlineMs);
  }

  /** Before an orderly stop: another member takes over without waiting for an election. */
  async handOver(): Promise<void> {
    const { engine } = this.#deps.phase;
    if (engine !== undefined) await handOver(this.#transfer(engine));
  }

  async addMember(member: NewMember, context: CallContext): Promise<MembershipAnswer> {
    const timeoutMs = callTimeoutMs(this.#deps.options, context);
    const answer = await this.#running().membership.changes.add(member, timeoutMs);
    return { ...this.#addressed(answer), joinArguments: this.#deps.options.joinArguments };
  }

  async promoteMember(id: MemberId, context: CallContext): Promise<MembershipAnswer> {
    const timeoutMs = callTimeoutMs(this.#deps.options, context);
    return this.#addressed(await this.#running().membership.changes.promote(id, timeoutMs));
  }

  async removeMember(id: MemberId, context: CallContext): Promise<MembershipAnswer> {
    const timeoutMs = callTimeoutMs(this.#deps.options, context);
    return this.#addressed(await this.#running().membership.changes.remove(id, timeoutMs));
  }

  onLeaderChanged(listener: () => void): () => void {
    return this.#deps.phase.onLeaderChanged(listener);
  }

  /** The caller starts a new node with these addresses. */
  #addressed(answer: MembershipAnswer): MembershipAnswer {
    const configuration = atCurrentAddresses(answer.configuration, this.#deps.options.initialMembers);
    return { ...answer, configuration, member: answer.member && memberOf(configuration, answer.member.id) };
  }

  #running(): Engine {
    return this.#deps.phase.running();
  }

  #transfer({ core, driver, membership }: Engine): LeadershipTransferDeps {
    const { options, clock, logger, phase } = this.#deps;
    const onLeaderChanged = (listener: () => void): (() => void) => phase.onLeaderChanged(listener);
    return { core, driver, membership, options, clock, logger, onLeaderChanged };
  }
}
