/**
 * The oracle for the other direction: Sexton must not stop or alarm for nothing. It runs in every world, and judges by what has really
 * happened to the machines, the network and the bucket.
 */
import type { AlarmView } from '../../src/service/node/api/alarm.js';
import { quorumSize } from '../../src/service/raft/quorum.js';
import { reasonToStay, type Circumstances, type Reasons } from './alarm-reasons.js';
import type { Machine } from './machine.js';
import type { Network } from './network.js';
import { isAnswering } from './object-store-faults.js';
import type { SimulatedBucket } from './object-store.js';
import type { RunLoop } from './run-loop.js';
import type { Scheduler } from './scheduler.js';
import { Violation } from './violation.js';

const LOOK_EVERY_MS = 500;
/** Enough for a request that runs into its deadline, the backoff after it, and a new comparison of the buckets. */
const STOPPED_MS_MAX = 45_000;
/** The slowest alarm without a reason to stay is that of a follower's store. */
const ALARMS_END_WITHIN_MS = 3 * 60_000;

export interface QuietOracleDeps {
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly bucket: SimulatedBucket;
  readonly loop: RunLoop;
}

export class QuietOracle {
  /** True while a story has a documented reason to stop all purges, such as a voter on a copy of the bucket. */
  isStopExpected = false;
  readonly #deps: QuietOracleDeps;
  readonly #machines: () => readonly Machine[];
  #stoppedSinceMs: number | undefined;

  constructor(deps: QuietOracleDeps, machines: () => readonly Machine[]) {
    this.#deps = deps;
    this.#machines = machines;
    this.#lookLater();
  }

  /** Call it after all faults have ended. `reasons`: what only this world knows. */
  demandAlarmsEnd(reasons: Reasons = {}): Promise<void> {
    return this.#deps.loop.done(this.untilAlarmsEnd(reasons), 2 * ALARMS_END_WITHIN_MS, 'the alarms');
  }

  /** The same for a story, during which its stage advances the time. */
  async untilAlarmsEnd(reasons: Reasons = {}): Promise<void> {
    const { loop, scheduler } = this.#deps;
    const endMs = scheduler.nowMs + ALARMS_END_WITHIN_MS;
    while (loop.violation === undefined) {
      const needless = await this.#needlessAlarms(reasons);
      if (needless === '') return;
      if (scheduler.nowMs > endMs) loop.violated(new Violation('every alarm ends with its cause', needless));
      await new Promise<void>((resolve) => scheduler.after(LOOK_EVERY_MS, resolve));
    }
  }

  get #leader(): Machine | undefined {
    return this.#machines().find((each) => runs(each) && each.node?.engine?.leadership.isServing === true);
  }

  async #needlessAlarms(reasons: Reasons): Promise<string> {
    const leader = this.#leader;
    if (leader === undefined) return 'no member leads';
    const circumstances: Circumstances = {
      leader,
      voters: this.#votersOf(leader),
      machines: this.#machines(),
      bucket: this.#deps.bucket,
      isAway: (id) => !this.#machines().some((each) => each.member === id && this.#reaches(each, leader)),
    };
    const isNeedless = (alarm: AlarmView): boolean => !reasonToStay(alarm, circumstances, reasons);
    const alarms = await leader.node!.alarms();
    return alarms
      .filter(isNeedless)
      .map(({ kind, message }) => `${kind}: ${message}`)
      .join('\n');
  }

  #lookLater(): void {
    this.#deps.scheduler.after(LOOK_EVERY_MS, () => {
      this.#look();
      this.#lookLater();
    });
  }

  #look(): void {
    const { scheduler, loop } = this.#deps;
    const leader = this.isStopExpected ? undefined : this.#leader;
    const doubt = leader?.node?.engine?.agreement.bucketDoubt;
    if (doubt?.isShown === true)
      loop.violated(new Violation('members with one bucket are not told that they differ', doubt.message));
    const { stopKind, notReadyReason = '' } = leader?.purgeStatus ?? {};
    // The other kinds have a cause in the catalog or in the marker.
    const isStopped = (stopKind === 'starting' || stopKind === 'storage') && this.#hasMajority(leader!);
    this.#stoppedSinceMs = isStopped ? (this.#stoppedSinceMs ?? scheduler.nowMs) : undefined;
    if (scheduler.nowMs - (this.#stoppedSinceMs ?? Infinity) > STOPPED_MS_MAX)
      loop.violated(new Violation('a connected majority with the right store purges', notReadyReason));
  }

  #hasMajority(leader: Machine): boolean {
    const voters = this.#votersOf(leader);
    const isAble = (machine: Machine): boolean =>
      this.#reaches(machine, leader) && isAnswering(this.#deps.bucket.faults, machine.host);
    const needed = quorumSize(leader.status!.configuration.voters.length);
    return isAble(leader) && voters.filter(isAble).length >= needed;
  }

  #votersOf(leader: Machine): readonly Machine[] {
    const { voters } = leader.status!.configuration;
    return this.#machines().filter(({ member }) => voters.some(({ id }) => id === member));
  }

  #reaches(machine: Machine, { host }: Machine): boolean {
    const { network } = this.#deps;
    return runs(machine) && !network.isCut(machine.host, host) && !network.isCut(host, machine.host);
  }
}

function runs(machine: Machine): boolean {
  return machine.status !== undefined && !machine.isPaused;
}
