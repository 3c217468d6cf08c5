/**
 * The members, as this node uses them: the addresses to reach them at, the judgement of peers, the calls that change
 * members, and the periodic work of a leader and of a node without one. A running node has one instance; its parts are
 * the other files of this folder.
 */
import type { RaftCore } from '../../raft/core.js';
import type { Configuration, LogIndex, Member, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import { handshakeInfo } from './bootstrap.js';
import type { Driver } from '../driver/driver.js';
import { DirectoryBinding } from './binding.js';
import { MemberChanges } from './changes.js';
import { MemberDiscovery } from './discovery.js';
import { wasRemoved, type MemberKnowledge } from './identity.js';
import { tooOldError } from './refusals.js';
import { MembershipWatch } from './removal-watch.js';
import type { BucketRelation } from '../monitoring/bucket-majority.js';
import { missingOnDisk, PeerAcknowledgements } from '../monitoring/peer-acknowledgements.js';
import { electionTimeoutMs, type NodeOptions } from '../api/options.js';
import type { Reads } from '../driver/reads.js';
import { atCurrentAddresses } from './addresses.js';
import type { StaleAddresses } from './stale-addresses.js';
import type { HandshakeInfo, Transport } from '../../transport/transport.js';
import { isBlank } from '../../raft/membership.js';

/** A bound, because a peer can claim any id. */
const STRANGERS_MAX = 16;
/** Without the members in force: their addresses come from the configuration. */
const LEARNED_MAX = 64;

export interface MemberServicesDeps {
  readonly options: NodeOptions;
  readonly core: RaftCore;
  readonly driver: Pick<Driver, 'feed'>;
  readonly reads: Pick<Reads, 'read'>;
  readonly storage: NodeStorage;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly appliedIndex: () => LogIndex;
  readonly staleAddresses: StaleAddresses;
  /** Why a member, which may be this one, cannot use the object store. */
  readonly storeProblemOf: (member: MemberId) => string | undefined;
  readonly bucketRelationTo: (member: MemberId) => BucketRelation;
  /** This node is no longer a member, reports `by`. Called at most once, instead of `wiped`. */
  readonly removed: (by: string, message: string) => void;
  /** The cluster knows this member with another data directory. Called at most once, instead of `removed`. */
  readonly wiped: (by: string, message: string) => void;
  /** This member's disk was restored from an older copy. */
  readonly setBack: (by: string, message: string) => void;
  readonly fatal: (error: unknown) => void;
}

export class MemberServices {
  readonly #deps: MemberServicesDeps;
  readonly changes: MemberChanges;
  readonly acknowledgements: PeerAcknowledgements;
  readonly #binding: DirectoryBinding;
  readonly #watch: MembershipWatch;
  readonly #discovery: MemberDiscovery;
  /** Learned from `--members` or from peers; used where no configuration on this node lists them. */
  readonly #learned = new Map<MemberId, Member>();
  /** Senders of messages to which this node has no link, and which it therefore cannot answer. */
  readonly #strangers = new Set<MemberId>();
  /** The other members in `--members` that are not known to be removed. */
  readonly #named: Set<MemberId>;
  #links: ReadonlyMap<MemberId, Member> = new Map();
  #linked: { readonly inForce: Configuration; readonly committed: Configuration } | undefined;

  constructor(deps: MemberServicesDeps) {
    this.#deps = deps;
    const { options, core, driver, reads, transport, clock, logger, appliedIndex, staleAddresses } = deps;
    const { memberId } = options;
    this.acknowledgements = new PeerAcknowledgements((id) => this.#links.has(id));
    for (const member of options.initialMembers) this.#learned.set(member.id, member);
    this.#named = new Set([...this.#learned.keys()].filter((id) => id !== memberId));
    const info = (to: MemberId | undefined): HandshakeInfo => this.handshakeInfo(to);
    this.changes = new MemberChanges({
      core,
      clock,
      appliedIndex,
      addressOf: (member) => this.addressOf(member),
      whyCannotServe: (member) => this.whyCannotServe(member),
      change: (change) => driver.feed({ kind: 'changeMembership', change }),
      confirm: (timeoutMs) => reads.read(timeoutMs),
    });
    this.#binding = new DirectoryBinding({
      clock,
      logger,
      transport,
      info,
      configuration: () => core.configuration,
      isLeader: () => core.role === 'leader',
      bind: (id, directoryId) =>
        driver.feed({ kind: 'changeMembership', change: { kind: 'bindDirectory', id, directoryId } }),
    });
    this.#watch = new MembershipWatch({
      core,
      memberId,
      clock,
      logger,
      transport,
      appliedIndex,
      info,
      known: () => this.contacts(),
      patienceMs: electionTimeoutMs(options),
      removed: deps.removed,
      wiped: deps.wiped,
      tooOld: (by, message) => {
        deps.fatal(tooOldError(by, message));
      },
      answered: (peer, outcome) => {
        staleAddresses.answered(peer, outcome);
      },
      reminded: (by, remembered) => {
        this.#reminded(by, remembered);
      },
    });
    this.#discovery = new MemberDiscovery({
      clock,
      transport,
      info,
      known: () => this.contacts(),
      found: (members) => {
        this.#found(members);
      },
    });
  }

  /** The members of the configuration in force, at the addresses to use. */
  members(): readonly Member[] {
    return this.#addressed(this.#deps.core.configuration);
  }

  /** All members that this node may have to send to: see {@link follow}. */
  contacts(): readonly Member[] {
    return [...this.#links.values()];
  }

  /** A possible reason why no leader is known, see {@link StaleAddresses}; undefined: no such reason. */
  get addressProblem(): string | undefined {
    return this.#deps.staleAddresses.problem;
  }

  /** Undefined: this node does not know the member. */
  addressOf(member: MemberId): string | undefined {
    return (
      this.#links.get(member)?.address ??
      (member === this.#deps.options.memberId ? this.#deps.options.address : undefined)
    );
  }

  /** A message came from a member that this node may not know, and then cannot answer. */
  heardFrom(member: MemberId): void {
    if (this.#links.has(member) || this.#strangers.has(member)) return;
    const knowledge = { inForce: this.#deps.core.configuration, committed: this.#committed };
    if (!wasRemoved(knowledge, member) && this.#strangers.size < STRANGERS_MAX) this.#strangers.add(member);
  }

  /**
   * A peer with an accepted hello reports its own address. It may be the only one left of the members that were added
   * while this node lagged, the others dead or removed: no other member could report it, and without answers from this
   * node it could never lead.
   */
  introduced({ from, addresses, remembered }: HandshakeInfo): void {
    this.#reminded(`member ${from}`, remembered);
    const address = addresses?.get(from);
    if (address === undefined || this.#links.has(from) || this.#learned.size >= LEARNED_MAX) return;
    this.#found([{ id: from, address, directoryId: undefined }]);
  }

  knowledge(): MemberKnowledge {
    return { kind: 'member', inForce: this.#deps.core.configuration, committed: this.#committed };
  }

  /** What this node reports about itself, with the directories that committed entries have bound. */
  handshakeInfo(to: MemberId | undefined): HandshakeInfo {
    const { storage, options } = this.#deps;
    const info = handshakeInfo(storage, to, this.#addressed(this.#committed));
    const remembered = to === undefined ? undefined : this.acknowledgements.of(to);
    return {
      ...info,
      addresses: new Map(info.addresses).set(options.memberId, options.address),
      ...(remembered === undefined ? {} : { remembered }),
    };
  }

  /**
   * On the leader: why a member must not be promoted or handed the leadership now, as a clause. Undefined: it can serve. Every command,
   * choice and advice uses this one test.
   */
  whyCannotServe(id: MemberId): string | undefined {
    const { core, options, transport, storeProblemOf, bucketRelationTo } = this.#deps;
    const outage = transport.outageOf?.(id);
    const cause = this.#binding.objectionTo(id) ?? outage?.handshakeFailure ?? outage?.cause;
    const because = cause === undefined ? '' : ` (${cause})`;
    const { voters, learners } = core.configuration;
    const learner = learners.find((member) => member.id === id);
    if (learner !== undefined && learner.directoryId === undefined)
      return `the leader has not reached learner ${id} yet${because}: start it at ${learner.address} with --join`;
    // As a voter it would stop all purges. Between two voters they have stopped already, and the leader may be the wrong side.
    const bucket = learner && bucketRelationTo(id);
    if (bucket === 'other')
      return `learner ${id} has another bucket than the leader, or their listings are out of date`;
    // If the store fails for all voters, the cause is not with this member, and must not prevent its repair or replacement.
    const storeWorks = voters.some(
      (voter) => (core.whyUnfit(voter.id) ?? storeProblemOf(voter.id)) === undefined,
    );
    const problem = storeWorks ? storeProblemOf(id) : undefined;
    const unfit = core.whyUnfit(id);
    if (unfit !== undefined) return unfit + because;
    const obstacle = problem && `member ${id} cannot use the object store: ${problem}`;
    const isUntested =
      (bucket === 'awaited' || bucket === 'doubted') && storeProblemOf(options.memberId) === undefined;
    return (
      obstacle ?? (isUntested ? `learner ${id} has not shown yet that it has the leader's bucket` : undefined)
    );
  }

  /** On the leader: the other voters that can serve, the most up-to-date first. */
  successors(): readonly MemberId[] {
    const { peers, configuration } = this.#deps.core.status();
    return peers
      .toSorted((a, b) => b.matchIndex - a.matchIndex)
      .map(({ id }) => id)
      .filter((id) => configuration.voters.some((voter) => voter.id === id))
      .filter((id) => this.whyCannotServe(id) === undefined);
  }

  /**
   * Opens links to all members that this node may have to answer: those of the configuration in force, which applies as
   * soon as it is appended (thesis §4.1); those of the committed one, since a leader that removes itself must learn that
   * the removal is committed; and members that this node has learned of and that may have been added since.
   */
  follow(): void {
    const inForce = this.#deps.core.configuration;
    const committed = this.#committed;
    if (this.#linked?.inForce === inForce && this.#linked.committed === committed) return;
    const members = idsOf(committed);
    if (
      this.#linked !== undefined &&
      JSON.stringify(members) !== JSON.stringify(idsOf(this.#linked.committed))
    )
      this.#deps.logger.info({ event: 'members.changed', ...members }, 'the members have changed');
    this.#linked = { inForce, committed };
    this.#warnOfRemoved(this.#linked);
    const { memberId, address } = this.#deps.options;
    const learned = [...this.#learned.values()].filter(
      (member) => !wasRemoved({ inForce, committed }, member.id) && member.address !== address,
    );
    const links = new Map<MemberId, Member>();
    for (const member of [...learned, ...this.#addressed(committed), ...this.#addressed(inForce)]) {
      if (member.id !== memberId) links.set(member.id, member);
    }
    this.#links = links;
    // A member that is still unknown will send again.
    this.#strangers.clear();
    const peers = new Set(links.keys());
    this.acknowledgements.retain(peers);
    this.#deps.staleAddresses.retain(peers);
    this.#deps.transport.setPeers([...links.values()]);
  }

  /** Called once a tick. */
  tick(): void {
    this.follow();
    if (this.#strangers.size > 0 || isBlank(this.#deps.core.configuration)) this.#discovery.seek();
    this.changes.settle();
    this.#binding.tick();
    this.#watch.tick();
  }

  /** Ends waiting calls with an answer; links stay open. */
  stop(): void {
    this.#watch.stop();
    this.changes.stop();
  }

  /** Its address is ignored. An operator who has given it to a new node would wait for that node in vain. */
  #warnOfRemoved(knowledge: Parameters<typeof wasRemoved>[0]): void {
    for (const id of this.#named) {
      if (!wasRemoved(knowledge, id)) continue;
      this.#named.delete(id);
      this.#deps.logger.warn(
        { peer: id },
        `--members names member ${id}, which was removed from the cluster. That entry is ignored, and the id is never used again. ` +
          "To end this warning, set --members to the members that 'sexton member list' shows",
      );
    }
  }

  #reminded(by: string, remembered: HandshakeInfo['remembered']): void {
    const broken = remembered && missingOnDisk(this.#deps.storage, remembered);
    if (broken !== undefined) this.#deps.setBack(by, broken);
  }

  #found(members: readonly Member[]): void {
    const news = members.filter(({ id, address }) => this.#learned.get(id)?.address !== address);
    if (news.length === 0) return;
    for (const member of news) this.#learned.set(member.id, member);
    this.#linked = undefined;
    this.follow();
  }

  get #committed(): Configuration {
    const { core } = this.#deps;
    return core.configurationAt(core.commitIndex);
  }

  #addressed(configuration: Configuration): readonly Member[] {
    const { voters, learners } = atCurrentAddresses(configuration, this.#deps.options.initialMembers);
    return [...voters, ...learners];
  }
}

function idsOf({ voters, learners }: Configuration) {
  return { voters: voters.map(({ id }) => id), learners: learners.map(({ id }) => id) };
}
