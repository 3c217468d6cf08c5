/**
 * The demands on a cluster after all faults have ended, except for a minority of machines. The cluster answers. Every deleted
 * stream becomes PURGED, and nothing of it is left. No object of a living stream is missing. The members agree. All answers to
 * clients are linearizable. Watches leave a member that is cut off.
 */
import { TIME_MS_MAX } from '../../src/service/catalog/limits.js';
import { readSummary } from '../../src/service/catalog/queries.js';
import type { StreamRecord } from '../../src/service/catalog/types.js';
import { delay, type Clock } from '../../src/shared/clock.js';
import { SextonError } from '../../src/shared/errors.js';
import { checkStreamHistory, type StreamCall } from '../support/linearizability/index.js';
import type { CommittedLog } from './committed-log.js';
import type { CommitWatch } from './commit-watch.js';
import { demandWatchesMove, type CutOffMemberDeps } from './cut-off-member.js';
import type { Machine } from './machine.js';
import { CLOCK_ERROR_MAX_MS } from './nemesis.js';
import type { SimulatedBucket } from './object-store.js';
import type { Operator } from './operator.js';
import { Violation } from './violation.js';
import type { WorkloadClient } from './workload.js';

export interface DemandsDeps extends CutOffMemberDeps {
  readonly committed: CommittedLog;
  readonly watch: CommitWatch;
  readonly bucket: SimulatedBucket;
  readonly operator: Operator;
  readonly history: readonly StreamCall[];
  readonly checker: WorkloadClient;
  readonly names: readonly string[];
  /** Purged prefixes are swept within the run, and their streams are forgotten. */
  readonly sweeps: boolean;
  readonly clock: Clock;
  /** True if an incarnation that the catalog cannot assign to a stream uses the prefix. Sweeps never delete anything below it. */
  readonly isHeld: (prefix: string) => boolean;
  /** Checks the contents of the bucket at the end. Default: compares them with the upload log and the catalog. */
  readonly checkBucket?: () => void;
  /** True if the nemesis leaves the machine down until the end of the run. */
  readonly isLeftDown: (machine: Machine) => boolean;
}

/** Time limit for each of these: the election of the first leader, a write, a read, and the end of running calls. */
export const ANSWER_WITHIN_MS = 60_000;
const PURGED_WITHIN_MS = 20 * 60_000;
const EQUAL_WITHIN_MS = 60_000;
/** After this time, every unanswered request has either taken effect or expired. */
const LANDED_WITHIN_MS = 5 * 60_000;
/** Longer than the fence that a sweep sets. */
const REUSABLE_WITHIN_MS = 6 * 60_000;
const FORGOTTEN_WITHIN_MS = 20 * 60_000;
/** Limit for one history. Above it the checker gives no verdict. */
const SEARCH_STATES_MAX = 200_000;

export class Demands {
  readonly #deps: DemandsDeps;
  /** Number of histories for which the search reached its limit. */
  undecided = 0;
  #isWatched = false;

  constructor(deps: DemandsDeps) {
    this.#deps = deps;
  }

  /** `poisoned`: streams below these prefixes cannot be purged until `cure` is called. */
  async make(poisoned: readonly string[], cure: () => void): Promise<void> {
    const { loop } = this.#deps;
    await loop.done(this.#resumePurges(), ANSWER_WITHIN_MS, 'a write after the heal');
    if (!this.#isWatched) void this.#stayResumed().catch((error: unknown) => loop.surprised(error));
    this.#isWatched = true;
    for (const name of this.#deps.names) {
      await loop.done(this.#read(name), ANSWER_WITHIN_MS, 'a read after the heal');
    }
    if (poisoned.length > 0) {
      // P5: it does not delay the purges of other streams.
      await this.#untilPurged(({ prefix }) => !poisoned.some((each) => prefix.startsWith(each)));
      cure();
    }
    await this.#untilPurged(() => true);
  }

  /** Waits until every purged prefix that can ever be reassigned can be reassigned (P11). */
  async untilReusable(): Promise<void> {
    const { loop, bucket } = this.#deps;
    const fences = this.#streams.map(({ state, reusableAfterMs }) =>
      state === 'PURGED' && reusableAfterMs !== undefined && reusableAfterMs < TIME_MS_MAX
        ? reusableAfterMs
        : 0,
    );
    const passedMs = Math.max(0, ...fences) + CLOCK_ERROR_MAX_MS;
    await loop.until(() => bucket.wallMs() > passedMs, REUSABLE_WITHIN_MS, 'a fence to pass');
  }

  /** Checks the demands that hold only after the last request. */
  async makeLast(): Promise<void> {
    const { loop, bucket, sweeps } = this.#deps;
    await loop.until(() => bucket.inFlight === 0, LANDED_WITHIN_MS, 'every request to land');
    if (sweeps) await this.#untilForgotten();
    await loop.until(() => this.#areEqual(), EQUAL_WITHIN_MS, 'every member that is well to agree');
    if (loop.violation === undefined) (this.#deps.checkBucket ?? (() => this.#checkBucket()))();
    if (loop.violation === undefined) this.#checkHistory();
    const well = this.#wellVoters;
    const bearsAnotherLoss = 2 * (well.length - 1) > this.#deps.operator.voters.length;
    if (loop.violation === undefined && bearsAnotherLoss) await demandWatchesMove(this.#deps, well);
  }

  async #read(name: string): Promise<void> {
    const { checker } = this.#deps;
    const { client } = checker;
    await checker.call(name, { kind: 'get' }, async () => (await client.getStream({ name })).stream);
  }

  /** Resumes purges like an operator who repeats the command until it succeeds. */
  async #resumePurges(): Promise<void> {
    for (;;) {
      try {
        await this.#deps.operator.resumePurges();
        return;
      } catch (error) {
        if (!(error instanceof SextonError)) throw error;
        await delay(this.#deps.clock, 200);
      }
    }
  }

  /** An earlier call to pause, whose caller has given up, may still be executed. Therefore this checks again. */
  async #stayResumed(): Promise<void> {
    const { clock, committed } = this.#deps;
    for (;;) {
      await delay(clock, 5_000);
      if (readSummary(committed).purgesPaused) await this.#resumePurges();
    }
  }

  get #streams(): readonly StreamRecord[] {
    return [...this.#deps.committed.streams.values()];
  }

  async #untilPurged(concerns: (stream: StreamRecord) => boolean): Promise<void> {
    const pending = (): StreamRecord[] =>
      this.#streams.filter((stream) => isPending(stream) && concerns(stream));
    const what = (): string => `every tombstoned stream PURGED, not ${pending().map(describe).join(', ')}`;
    await this.#deps.loop.until(() => pending().length === 0, PURGED_WITHIN_MS, what);
  }

  /** P8: waits until all sweeps are done and all streams are forgotten, except for those with a permanent fence. */
  async #untilForgotten(): Promise<void> {
    const kept = (): StreamRecord[] =>
      this.#streams.filter(
        ({ state, prefix, sweep, reusableAfterMs }) =>
          state === 'PURGED' &&
          (reusableAfterMs! < TIME_MS_MAX || (sweep.nextTimeMs !== undefined && !this.#deps.isHeld(prefix))),
      );
    await this.#deps.loop.until(
      () => kept().length === 0,
      FORGOTTEN_WITHIN_MS,
      () => `every purged stream to be forgotten, not ${kept().map(describe).join(', ')}`,
    );
  }

  get #wellVoters(): readonly Machine[] {
    const { operator, isLeftDown } = this.#deps;
    return operator.voters.filter((machine) => !operator.isLost(machine) && !isLeftDown(machine));
  }

  #areEqual(): boolean {
    const { lastIndex } = this.#deps.committed;
    return this.#wellVoters.every((machine) => machine.status?.appliedIndex === lastIndex);
  }

  #checkBucket(): void {
    const { loop, bucket, watch } = this.#deps;
    const living = this.#streams.filter(({ state }) => state === 'ACTIVE');
    for (const { prefix, incarnation, state } of this.#deps.committed.incarnations.values()) {
      if (state !== 'PURGED' || living.some((other) => other.prefix === prefix)) continue;
      const left = [...bucket.versions(prefix), ...bucket.uploads(prefix)];
      if (left.length > 0) {
        const facts = `${left.length} versions and uploads of ${incarnation} are left: ${left[0]?.key ?? ''}`;
        loop.violated(new Violation('nothing is left behind', facts));
      }
    }
    for (const { prefix, incarnation } of living) {
      const there = new Set(bucket.keys(prefix));
      const sinceMs = watch.committedAtMs(incarnation) ?? 0;
      const gone = bucket.uploadLog.find(
        ({ key, appliedMs = -1 }) => key.startsWith(prefix) && appliedMs >= sinceMs && !there.has(key),
      );
      if (gone !== undefined) {
        const facts = `${gone.key} of living stream ${incarnation} is gone`;
        loop.violated(new Violation('nothing is deleted too early', facts));
      }
    }
  }

  #checkHistory(): void {
    const { history, loop } = this.#deps;
    const { violations, undecided } = checkStreamHistory(history, {
      maxStates: SEARCH_STATES_MAX,
      forgets: this.#deps.sweeps,
    });
    this.undecided = undecided.length;
    const [first] = violations;
    if (first === undefined) return;
    loop.violated(new Violation('linearizability', `stream ${first.name}\n${first.counterexample.text}`));
  }
}

function isPending({ state }: StreamRecord): boolean {
  return state === 'DELETED' || state === 'PURGING';
}

function describe({ name, incarnation, state, purge }: StreamRecord): string {
  return `${name}#${incarnation} ${state} ${purge.phase} ${purge.lastError}`;
}
