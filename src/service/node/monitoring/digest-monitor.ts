/**
 * The digest alarm (S7), on every member. Members regularly report digests of their state at a few indexes to the
 * leader, which compares them with its own and notifies a member that differs. The consequences:
 *
 *   the leader and a majority agree against a member   that member stops (CATALOG_DIVERGED) and says how to rejoin
 *   a majority agrees against the leader               the leader stops: it must not purge by a wrong catalog
 *   no majority either way                             an alarm on both, and the leader purges nothing
 *
 * A directory with a wrong state is marked, and not opened again: a supervisor that restarts the node must not bring the
 * state back, perhaps as the leader's.
 *
 * A difference counts only where the two logs are known to match. Elsewhere it may mean that the majority has lost entries (R20).
 * The member then has the only good copy, and its operator must not get the advice to replace it.
 *
 * A member stops on the leader's notice only if it still follows that leader in the same term, and its own history
 * contains the digest that the notice names. The alarm stands until the term ends or the member is removed; the next
 * leader finds the difference again in the next reports.
 *
 * Limits: a digest covers what apply wrote. A record that decays on the disk afterwards shows only when apply reads it and
 * writes something else because of it.
 */
import type { LogIndex, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { condemnedError } from '../../storage/files/identity-file.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { DirectoryOwner } from '../../storage/files/rejoin-advice.js';
import type { AlarmView } from '../api/alarm.js';
import { DigestComparison, type DigestDifference, type DigestMismatch } from './digest-comparison.js';
import { DigestHistory } from './digest-history.js';
import type { NodeMetrics } from '../api/node-metrics.js';
import type { Leadership } from '../driver/driver.js';
import type { DigestNotice, PeerItem } from '../../transport/transport.js';
import type { StateDigest } from '../../catalog/digest.js';

export interface DigestMonitorDeps {
  readonly memberId: MemberId;
  /** For the rejoin advice in messages. */
  readonly owner: () => DirectoryOwner;
  readonly storage: Pick<NodeStorage, 'condemn'>;
  /** The state that the node starts with. */
  readonly start: StateDigest;
  /** Ticks between two reports. */
  readonly reportTicks: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Pick<NodeMetrics, 'digestCompared'>;
  readonly leadership: () => Leadership;
  /** On the leader: the index up to which the member's log is known to match this node's. */
  readonly matchIndexOf: (member: MemberId) => LogIndex;
  /** Of the configuration in force. */
  readonly members: () => { readonly voters: readonly MemberId[]; readonly all: ReadonlySet<MemberId> };
  readonly send: (to: MemberId, item: PeerItem) => void;
  /** `inDoubt` has changed. */
  readonly doubtChanged: () => void;
  readonly fatal: (error: unknown) => void;
}

export class DigestMonitor {
  readonly #deps: DigestMonitorDeps;
  readonly #history: DigestHistory;
  readonly #comparison: DigestComparison;
  readonly #alarms = new Map<MemberId, AlarmView>();
  #ownAlarm: AlarmView | undefined;
  #ticks = 0;
  #inDoubt = false;
  #isStopping = false;

  constructor(deps: DigestMonitorDeps) {
    this.#deps = deps;
    this.#history = new DigestHistory(deps.start);
    this.#comparison = new DigestComparison(deps.memberId, this.#history);
  }

  /** On the leader, all members; on other nodes, only the node itself. */
  get alarms(): readonly AlarmView[] {
    const { all } = this.#deps.members();
    const found = [...this.#alarms.values()].filter(
      ({ memberId }) => memberId !== undefined && all.has(memberId),
    );
    return this.#ownAlarm === undefined ? found : [...found, this.#ownAlarm];
  }

  /** The highest index at which the member's state was equal to the leader's in this term; undefined: not compared. */
  equalUpTo(member: MemberId): number | undefined {
    return member === this.#deps.memberId ? this.#history.newest.index : this.#comparison.equalUpTo(member);
  }

  /** This node leads, and its own state may be the wrong one. It must then purge nothing. */
  get inDoubt(): boolean {
    return this.#inDoubt;
  }

  applied(digests: readonly StateDigest[]): void {
    for (const digest of digests) this.#history.add(digest);
  }

  /** A snapshot replaced the catalog. */
  replaced(start: StateDigest): void {
    this.#history.reset(start);
    this.#ownAlarm = undefined;
  }

  /** Differences belong to the term in which they were found, and notices to the leader that sent them. */
  leadershipChanged(): void {
    this.#comparison.reset();
    this.#alarms.clear();
    this.#ownAlarm = undefined;
    // The next tick reports to the new leader.
    this.#ticks = 0;
    this.#weigh();
  }

  tick(): void {
    if (this.#ticks++ % this.#deps.reportTicks !== 0) return;
    const { isLeader, leader } = this.#deps.leadership();
    if (isLeader) {
      this.#comparison.retain(this.#deps.members().all);
      this.#weigh();
    } else if (leader !== undefined) {
      for (const digest of this.#history.report()) this.#deps.send(leader, { kind: 'digest', digest });
    }
  }

  /** A member's report. Only a leader uses it. */
  receive(from: MemberId, reported: StateDigest): void {
    const { voters, all } = this.#deps.members();
    if (!this.#deps.leadership().isLeader || !all.has(from)) return;
    const isEqual = this.#history.at(reported.index) === reported.digest;
    if (!isEqual && reported.index > this.#deps.matchIndexOf(from)) return;
    const answer = this.#comparison.compare(from, reported, voters);
    if (answer.kind === 'notComparable') return;
    this.#deps.metrics.digestCompared(from, answer.kind === 'equal');
    if (answer.kind === 'different') this.#differs(answer);
    this.#weigh();
  }

  /** The leader reports that this node's state differs from its own. */
  receiveNotice(from: MemberId, notice: DigestNotice): void {
    const { isLeader, leader, term } = this.#deps.leadership();
    if (isLeader || from !== leader || notice.term !== term) return;
    // Not in this node's history: the notice was meant for an earlier process, or is damaged.
    if (this.#history.at(notice.index) !== notice.reported || notice.reported === notice.expected) return;
    const { memberId, clock, logger } = this.#deps;
    const mismatch = {
      member: memberId,
      index: notice.index,
      theirs: notice.reported,
      ours: notice.expected,
    };
    const conclusive = notice.agreeing >= Math.floor(notice.voters / 2) + 1;
    if (this.#ownAlarm === undefined) {
      logger.error(
        { event: 'state.differs', ...notice, leader: from },
        "the state of this member differs from the leader's",
      );
      this.#ownAlarm = {
        kind: 'DIGEST_MISMATCH',
        memberId,
        message: describe(mismatch, conclusive ? 'member' : 'undecided'),
        raisedMs: clock.wallMs(),
      };
    }
    if (conclusive) {
      const agreeing = `${notice.agreeing} of ${notice.voters} voters hold ${notice.expected}`;
      this.#stop(
        `after entry ${notice.index} the catalog here has digest ${notice.reported}, but ${agreeing}`,
      );
    }
  }

  #differs(difference: DigestDifference): void {
    const { mismatch, verdict, agreeing, voters, isNewVerdict } = difference;
    const { logger, clock, send, leadership } = this.#deps;
    const { member, index, theirs, ours } = mismatch;
    if (isNewVerdict) {
      logger.error(
        { event: 'state.differs', aboutMember: member, index, digest: theirs, leaderDigest: ours, verdict },
        'the state of a member differs',
      );
      const raisedMs = this.#alarms.get(member)?.raisedMs ?? clock.wallMs();
      this.#alarms.set(member, {
        kind: 'DIGEST_MISMATCH',
        memberId: member,
        message: describe(mismatch, verdict),
        raisedMs,
      });
    }
    if (verdict === 'leader') {
      this.#stop(
        `after entry ${index} the catalog here has digest ${ours}, but a majority of the voters have ${theirs}`,
      );
      return;
    }
    const { term } = leadership();
    const notice: DigestNotice = { term, index, reported: theirs, expected: ours, agreeing, voters };
    send(member, { kind: 'digestNotice', notice });
  }

  #weigh(): void {
    const inDoubt = this.#comparison.isUndecided;
    if (inDoubt === this.#inDoubt) return;
    this.#inDoubt = inDoubt;
    this.#deps.doubtChanged();
  }

  #stop(cause: string): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    const { owner, storage, fatal } = this.#deps;
    const what = `${cause}: this member has applied different changes`;
    // The mark must be durable first. A disk that fails this write stops the node with that error (S5).
    storage.condemn(what, 'CATALOG_DIVERGED').then(() => {
      fatal(condemnedError(what, owner()));
    }, fatal);
  }
}

function describe(mismatch: DigestMismatch, verdict: DigestDifference['verdict']): string {
  const { member, index, theirs, ours } = mismatch;
  const seen = `member ${member} differs from the leader after entry ${index}: digest ${theirs} there, ${ours} on the leader`;
  switch (verdict) {
    case 'member':
      return `${seen}; a majority agrees with the leader: the member stops; copy its data directory, then replace it with a new member`;
    case 'leader':
      return `${seen}; a majority agrees with the member: the leader stops; copy the leader's data directory, then replace it with a new member`;
    case 'undecided':
      return `${seen}; no majority shows yet which state is right: nothing is purged until then; start all members`;
  }
}
