/**
 * The setting of a scene: a cluster, a bucket, and perhaps a Parseable with the helper. Nothing fails unless the
 * scene says so. The invariants of the random worlds do not run here, because a member that is rolled back breaks them.
 */
import type { Principal } from '../../../src/service/access/roles.js';
import { firstIndexAfterRestore } from '../../../src/service/catalog/cluster/after-restore.js';
import { readFeatureLevel } from '../../../src/service/catalog/cluster/feature-level.js';
import { NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { SextonClient } from '../../../src/client/sexton-client.js';
import { delay } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import { HOUR_MS } from '../../../src/shared/time-units.js';
import { hostOf } from '../cast.js';
import { SimulatedClientTransport } from '../client-transport.js';
import { CommitWatch } from '../commit-watch.js';
import { CommittedLog, type Committed } from '../committed-log.js';
import { healthyDisk, SimulatedDisk } from '../disk.js';
import { dispatch } from '../dispatch.js';
import { Machine, type MachineDeps } from '../machine.js';
import { Network } from '../network.js';
import { nodeSettingsOf, PURGE_OPTIONS } from '../node-settings.js';
import { healthyBucket, SimulatedBucket } from '../object-store.js';
import { planOf } from '../plan.js';
import { Prng } from '../prng.js';
import { ProcessScope } from '../process-scope.js';
import { QuietOracle } from '../quiet-oracle.js';
import { RunLoop } from '../run-loop.js';
import { Scheduler } from '../scheduler.js';
import { MachineClock, SimulatedClock } from '../simulated-clock.js';
import { Trace } from '../trace.js';
import { Turns } from '../turns.js';
import { Violation } from '../violation.js';
import { uuid } from '../workload.js';
import type { RunOptions, RunResult } from '../world.js';

/** The only sweep runs this long after PURGED. */
export const SWEEP_AFTER_MS = 60_000;
const LOOK_EVERY_MS = 2_000;
const WAIT_MS_MAX = 10 * 60_000;
/** Longer than any story. */
const STORY_MS_MAX = 4 * HOUR_MS;

export interface StageOptions extends RunOptions, Pick<MachineDeps, 'backupPlace' | 'firstStartLevel'> {
  /** Default: 1. */
  readonly members?: number;
  readonly sweepAfterMs?: number;
  /** Changes what each member's machine is built from. */
  readonly adapt?: (deps: MachineDeps) => MachineDeps;
  /** Called for each committed entry. No member may be rolled back then. */
  readonly onCommitted?: (made: Committed) => void;
}

export class Stage {
  readonly random: Prng;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly loop: RunLoop;
  readonly network: Network;
  readonly bucket: SimulatedBucket;
  readonly quiet: QuietOracle;
  members: readonly Machine[];
  /** The client of the people in the scene. */
  readonly client: SextonClient;
  readonly clock: SimulatedClock;
  /** Sees what the clients of every host send. */
  onCall: (host: string, method: string, endpoint: string) => void = () => undefined;
  readonly #turns = new Turns();
  readonly #newMembers: (
    clusterId: string,
    takeOverBucketFrom: string | undefined,
    random: Prng,
  ) => readonly Machine[];
  /** Called after every event. */
  readonly #looks = new Set<() => void>();

  constructor(seed: number, options: StageOptions) {
    const {
      members = 1,
      sweepAfterMs = SWEEP_AFTER_MS,
      onCommitted,
      backupPlace,
      firstStartLevel,
      adapt = (deps: MachineDeps) => deps,
    } = options;
    const plan = { ...planOf(seed, false), tickMs: 500, electionTicks: 10 };
    const random = new Prng(seed).fork('scene');
    const scheduler = new Scheduler(() => this.#turns.next());
    const trace = new Trace(scheduler, options.trace);
    const loop = new RunLoop(scheduler, trace, () => {
      watch?.look(this.members);
      for (const look of this.#looks) look();
    });
    const faults = { latencyMs: plan.networkLatencyMs, loss: 0, duplication: 0, reordering: 0 };
    const network = new Network({ scheduler, random: random.fork('network'), faults });
    const bucket = new SimulatedBucket({
      scheduler,
      random: random.fork('bucket'),
      faults: healthyBucket(),
      versioning: plan.versioning,
      pageKeysMax: Math.max(5, plan.purgePageKeys),
      tokenLagMs: plan.tokenLagMs,
    });
    const observed = { machines: [], committed: new CommittedLog(), bucket, hasParseable: true };
    const violated = (violation: Violation): void => loop.violated(violation);
    const checks = dispatch([], observed, violated);
    const watch =
      onCommitted &&
      new CommitWatch({
        ...observed,
        scheduler,
        trace,
        checks: { ...checks, committed: (_, made) => onCommitted(made) },
      });
    const voters = Array.from({ length: members }, (_, at) => at + 1);
    this.random = random;
    this.scheduler = scheduler;
    this.trace = trace;
    this.loop = loop;
    this.network = network;
    this.bucket = bucket;
    this.quiet = new QuietOracle(this, () => this.members);
    this.#newMembers = (clusterId, takeOverBucketFrom, source) =>
      voters.map(
        (member) =>
          new Machine(
            adapt({
              member,
              settings: { ...nodeSettingsOf(plan, member, voters), clusterId },
              takeOverBucketFrom,
              backupPlace,
              firstStartLevel,
              purge: PURGE_OPTIONS,
              sweepAfterMs: [sweepAfterMs],
              scheduler,
              network,
              machineAt: (host) => this.#memberAt(host),
              disk: new SimulatedDisk({
                scheduler,
                random: source.fork(`disk ${member}`),
                faults: healthyDisk(),
              }),
              bucket,
              clock: new MachineClock(scheduler),
              random: source.fork(`member ${member}`),
              trace,
              checks: watch?.checks ?? checks,
              spoke: () => undefined,
              died: () => undefined,
              violated,
            }),
          ),
      );
    this.members = this.#newMembers('simulated', undefined, random);
    this.clock = new SimulatedClock(scheduler, new ProcessScope('people'));
    this.client = this.clientAt('people');
  }

  /** The first member. */
  get member(): Machine {
    return this.members[0]!;
  }

  get endpoints(): readonly string[] {
    return this.members.map(({ host }) => `${host}:7401`);
  }

  /** Starts the cluster, and plays the story once it has the feature level of its first start. `faults` is read at the end. */
  async play(story: () => Promise<void>, faults: RunResult['faults']): Promise<RunResult> {
    const { member, members, loop, trace, scheduler } = this;
    const level = member.deps.firstStartLevel ?? NEWEST_LEVEL;
    const play = async (): Promise<void> => {
      for (const each of members) each.start();
      await this.until(
        () => member.storage !== undefined && readFeatureLevel(member.storage.catalog)?.level === level,
        `feature level ${level}`,
      );
      await story();
    };
    const giveBack = this.#turns.take();
    try {
      await loop.done(play(), STORY_MS_MAX, 'the end of the story');
    } finally {
      giveBack();
    }
    return {
      violation: loop.violation,
      machines: this.members.map((each) => each.describe()),
      trace: trace.lines,
      events: scheduler.executed,
      virtualMs: scheduler.nowMs,
      // The log of a restored cluster begins at a multiple of that index.
      committed: (this.member.status?.commitIndex ?? 0) % firstIndexAfterRestore(0),
      calls: 0,
      purged: 0,
      undecided: 0,
      faults,
    };
  }

  /** New machines with empty disks take the addresses of the members, which must be down. */
  replaceMembers(clusterId: string, takeOverBucketFrom: string | undefined): void {
    const random = this.random.fork(`members at ${this.scheduler.nowMs}`);
    this.members = this.#newMembers(clusterId, takeOverBucketFrom, random);
  }

  /** Returns machines that never start, with copies of the members' disks. */
  copyDisks(): readonly Machine[] {
    const { members } = this;
    this.note('the disks are copied');
    this.replaceMembers('simulated', undefined);
    const copies = this.members;
    this.members = members;
    for (const [at, copy] of copies.entries()) copy.disk.copyFrom(members[at]!.disk);
    return copies;
  }

  /** Starts new machines with copies of these machines' disks, at their addresses. */
  startCopiesOf(
    machines: readonly Machine[],
    takeOverBucketFrom = machines[0]!.deps.takeOverBucketFrom,
  ): void {
    this.replaceMembers(machines[0]!.deps.settings.clusterId, takeOverBucketFrom);
    for (const [at, copy] of this.members.entries()) {
      copy.disk.copyFrom(machines[at]!.disk);
      copy.start();
    }
  }

  /** Waits for a leader whose services run. */
  async leader(): Promise<Machine> {
    const find = () => this.members.find(({ node }) => node?.engine?.leadership.isServing === true);
    await this.until(() => find() !== undefined, 'a leader');
    return find()!;
  }

  async restartLeader(): Promise<void> {
    const leader = await this.leader();
    leader.crash('process');
    leader.start();
  }

  /** The client of a process that never fails. */
  clientAt(host: string, principal?: Principal): SextonClient {
    const random = this.random.fork(host);
    return new SextonClient({
      endpoints: this.endpoints,
      requestTimeoutMs: 60_000,
      clock: this.clock,
      random,
      newRequestId: () => uuid(random),
      transport: this.transport(host, new ProcessScope(host), principal),
    });
  }

  transport(host: string, scope: ProcessScope, principal?: Principal): SimulatedClientTransport {
    const { scheduler, network } = this;
    const listenerAt = (endpoint: string) => this.#memberAt(hostOf(endpoint))?.listener;
    return new SimulatedClientTransport({
      host,
      scope,
      scheduler,
      network,
      listenerAt,
      hostOf,
      onCall: (method, endpoint) => this.onCall(host, method, endpoint),
      ...(principal && { principal }),
    });
  }

  note(text: string): void {
    this.trace.write('scene', `--- ${text} ---`);
  }

  wait(forMs: number): Promise<void> {
    return delay(this.clock, forMs);
  }

  /** Waits until the condition holds. The run fails if that takes ten minutes in which the wait has no excuse. */
  async until(
    holds: () => boolean | Promise<boolean>,
    what: string,
    isExcused = (): boolean => false,
  ): Promise<void> {
    let endMs = this.scheduler.nowMs + WAIT_MS_MAX;
    while (!(await holdsOrIsUnknown(holds))) {
      if (isExcused()) endMs = this.scheduler.nowMs + WAIT_MS_MAX;
      if (this.scheduler.nowMs > endMs)
        this.loop.violated(new Violation('liveness', `waited in vain for ${what}`));
      await this.wait(LOOK_EVERY_MS);
    }
  }

  /** Resolves right after the event that makes the condition true. */
  when(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (!holds()) return;
        this.#looks.delete(look);
        resolve();
      };
      this.#looks.add(look);
    });
  }

  demand(holds: boolean, invariant: string, facts: string): void {
    if (!holds) this.loop.violated(new Violation(invariant, facts));
  }

  #memberAt(host: string): Machine | undefined {
    return this.members.find((each) => each.host === host);
  }
}

/** A member that has just started may not answer yet. */
async function holdsOrIsUnknown(holds: () => boolean | Promise<boolean>): Promise<boolean> {
  try {
    return await holds();
  } catch (error) {
    if (error instanceof SextonError && error.advice !== 'never') return false;
    throw error;
  }
}
