/** Reads the leader, the members, the guards and the history again and again, as long as somebody watches. */
import type { GetNodeStatusResponse__Output } from '../../generated/sexton/v1/GetNodeStatusResponse.js';
import type { NodeApi } from '../../service/node/api/node-api.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import { waitAtMost } from '../../shared/time-limit.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { GuardReader } from './guards.js';
import { type PurgesByHour, readPurgeHistory } from './purges.js';
import type { GuardsPart } from './status-document.js';
import { type LeaderAnswer, StatusSources, type StatusSourcesDeps } from './status-sources.js';
import type { Reading, Readings } from './to-document.js';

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
  readonly #history: Latest<PurgesByHour>;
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

  async next(): Promise<Readings> {
    await waitAtMost(this.#clock, WAIT_MS, this.#own.refresh());
    const own = this.#own.value;
    const asked = [this.#leader.refresh(), this.#guards.refresh(), ...this.#askOthers(own)];
    if (this.#isHistoryDue()) asked.push(this.#history.refresh());
    await waitAtMost(this.#clock, WAIT_MS, Promise.all(asked));

    return {
      timeMs: this.#clock.wallMs(),
      clusterId: this.#node.cluster.clusterId,
      memberId: this.#node.cluster.memberId,
      leader: this.#leader,
      own: this.#own,
      others: this.#others,
      guards: this.#guards,
      history: this.#history.value ?? { hours: [], isPartial: false },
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
}

/** Keeps the last answer of a source, because an old answer with its age is worth more than none. */
class Latest<Value> implements Reading<Value> {
  value: Value | undefined;
  asOfTimeMs: number | undefined;
  problem: string | undefined;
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
