/** Reads the leader, the members, the guards and the history again and again, as long as somebody watches. */
import type { GetNodeStatusResponse__Output } from '../../generated/sexton/v1/GetNodeStatusResponse.js';
import type { NodeApi } from '../../service/node/api/node-api.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import { waitAtMost } from '../../shared/time-limit.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { GuardReader } from './guards.js';
import { type PurgeHistory, readPurgeHistory } from './purges.js';
import type { GuardsPart, MemberRow, StatusDocument } from './status-document.js';
import { type LeaderAnswer, StatusSources, type StatusSourcesDeps } from './status-sources.js';
import { toAlarms, toLeaderPart, toMemberRow } from './to-document.js';

/** Slower answers are in a later document. */
const WAIT_MS = 700;
const HISTORY_EVERY_MS = MINUTE_MS;
const HISTORY_PAUSE_MS = 5_000;

type NodeStatus = GetNodeStatusResponse__Output;

export class StatusRound {
  readonly #deps: StatusSourcesDeps;
  readonly #node: NodeApi;
  readonly #clock: Clock;
  readonly #sources: StatusSources;
  readonly #closed = new AbortController();
  readonly #own: Latest<NodeStatus>;
  readonly #leader: Latest<LeaderAnswer>;
  readonly #history: Latest<PurgeHistory>;
  readonly #guards: Latest<GuardsPart>;
  /** The numbers of purged streams and of swept objects that the history contains. */
  #endedBefore: string | undefined;
  /** By address, without this node. */
  readonly #others = new Map<string, Latest<NodeStatus>>();

  constructor(deps: StatusSourcesDeps) {
    const { node, clock } = deps;
    this.#deps = deps;
    this.#node = node;
    this.#clock = clock;
    this.#sources = new StatusSources(deps);
    this.#own = new Latest(deps, () => this.#sources.ownStatus());
    this.#leader = new Latest(deps, () => this.#sources.leader());
    const context = { signal: this.#closed.signal, deadlineMs: HISTORY_EVERY_MS };
    this.#history = new Latest(deps, () => readPurgeHistory(node.streams, clock.wallMs(), context));
    const guards = new GuardReader(node, clock, context);
    this.#guards = new Latest(deps, () => guards.read());
  }

  async next(): Promise<Omit<StatusDocument, 'history'> & { readonly history: PurgeHistory }> {
    await waitAtMost(this.#clock, WAIT_MS, this.#own.refresh());
    const own = this.#own.value;
    const asked = [this.#leader.refresh(), this.#guards.refresh(), ...this.#askOthers(own)];
    if (this.#isHistoryDue()) asked.push(this.#history.refresh());
    await waitAtMost(this.#clock, WAIT_MS, Promise.all(asked));

    const { value: leader, problem, problemTimeMs, asOfTimeMs } = this.#leader;
    const { cluster } = this.#node;
    const statuses = [own, ...[...this.#others.values()].map(({ value }) => value)];
    return {
      timeMs: this.#clock.wallMs(),
      clusterId: cluster.clusterId,
      node: { memberId: cluster.memberId, version: own?.version ?? '' },
      leaderProblem: problem ?? '',
      leaderProblemTimeMs: problemTimeMs ?? 0,
      leader: leader === undefined ? null : toLeaderPart(leader, asOfTimeMs),
      ...toAlarms(leader, statuses),
      members: this.#members(own),
      history: this.#history.value ?? { hours: [], isPartial: false },
      guards: this.#guards.value ?? null,
      guardsTimeMs: this.#guards.asOfTimeMs ?? 0,
      isLimited: false,
      scope: '',
    };
  }

  close(): void {
    this.#closed.abort();
    this.#sources.close();
  }

  /** The history costs more than the rest: it is read again after a purge or a sweep, and otherwise seldom. */
  #isHistoryDue(): boolean {
    const { asOfTimeMs } = this.#history;
    const ageMs = asOfTimeMs === undefined ? Infinity : this.#clock.wallMs() - asOfTimeMs;
    const { status, purges } = this.#leader.value ?? {};
    const purged = status?.streamCounts.find(({ state }) => state === 'STREAM_STATE_PURGED')?.count;
    const ended = `${purged ?? 0} ${purges?.summary?.lateObjectsTotal ?? 0}`;
    const isDue = ageMs >= HISTORY_EVERY_MS || (ended !== this.#endedBefore && ageMs >= HISTORY_PAUSE_MS);
    if (isDue) this.#endedBefore = ended;
    return isDue;
  }

  /** Of the configuration that this node knows. */
  #askOthers(own: NodeStatus | undefined): Promise<void>[] {
    const addresses = (own?.members ?? [])
      .filter(({ memberId }) => memberId !== this.#node.cluster.memberId)
      .map(({ address }) => address);
    for (const address of this.#others.keys()) if (!addresses.includes(address)) this.#others.delete(address);
    return addresses.map((address) => {
      let other = this.#others.get(address);
      if (other === undefined) {
        other = new Latest(this.#deps, () => this.#sources.memberStatus(address));
        this.#others.set(address, other);
      }
      return other.refresh();
    });
  }

  #members(own: NodeStatus | undefined): MemberRow[] {
    const { memberId: ownId } = this.#node.cluster;
    const progress = this.#leader.problem === undefined ? this.#leader.value?.status.members : undefined;
    return (own?.members ?? []).map(({ memberId, address, role }) =>
      toMemberRow({
        id: memberId,
        address,
        isVoter: role !== 'MEMBER_ROLE_LEARNER',
        own: memberId === ownId ? this.#own : this.#others.get(address),
        progress: progress?.find(({ member }) => member?.memberId === memberId),
        link: own?.links.find(({ to }) => to === memberId),
      }),
    );
  }
}

/** The last answer of one source, and since when later ones are missing. An old answer with its age is worth more than none. */
class Latest<Value> {
  value: Value | undefined;
  /** Undefined: there has been no answer. */
  asOfTimeMs: number | undefined;
  /** Why the last question has no answer; undefined: it has one. */
  problem: string | undefined;
  /** When the first question without an answer ended. Undefined: the last one has an answer. */
  problemTimeMs: number | undefined;
  readonly #deps: StatusSourcesDeps;
  readonly #ask: () => Promise<Value>;
  #asking: Promise<void> | undefined;

  constructor(deps: StatusSourcesDeps, ask: () => Promise<Value>) {
    this.#deps = deps;
    this.#ask = ask;
  }

  /** Asks again, unless the last question is still open. Resolves when it is settled, and never rejects. */
  refresh(): Promise<void> {
    this.#asking ??= this.#refresh().finally(() => (this.#asking = undefined));
    return this.#asking;
  }

  async #refresh(): Promise<void> {
    const { clock, logger } = this.#deps;
    try {
      this.value = await this.#ask();
      this.asOfTimeMs = clock.wallMs();
      this.problem = undefined;
      this.problemTimeMs = undefined;
    } catch (error) {
      this.problem = error instanceof SextonError ? error.rawMessage : errorText(error);
      // Once for each series of failures: the next one is due in a second.
      if (!(error instanceof SextonError) && this.problemTimeMs === undefined) {
        logger.error({ err: error }, 'unexpected error while the status page asks for data');
      }
      this.problemTimeMs ??= clock.wallMs();
    }
  }
}
