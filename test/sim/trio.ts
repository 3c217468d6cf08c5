/** Three simulated machines without clients and invariants, for tests that script one fault step by step. */
import { expect } from 'vitest';
import type { Command } from '../../src/service/catalog/types.js';
import type { SextonNode } from '../../src/service/node/node.js';
import type { ProposeOptions } from '../../src/service/node/api/calls.js';
import { SimulatedBucket, healthyBucket } from './object-store.js';
import { SimulatedDisk, healthyDisk } from './disk.js';
import { dispatch } from './dispatch.js';
import { Machine } from './machine.js';
import { Network } from './network.js';
import type { ObservedWorld } from './observer.js';
import { CommittedLog } from './committed-log.js';
import { Prng } from './prng.js';
import { RunLoop } from './run-loop.js';
import { Scheduler } from './scheduler.js';
import { MachineClock } from './simulated-clock.js';
import { Trace } from './trace.js';
import { Turns } from './turns.js';

export const WITHIN_MS = 60_000;
export const CALL: ProposeOptions = {
  requestId: undefined,
  deadlineMs: 5_000,
  signal: new AbortController().signal,
};
export const ALL = {
  pageSize: 100,
  after: undefined,
  tenant: undefined,
  namePrefix: '',
  states: [],
} as const;
export const create = (name: string): Command => ({
  kind: 'createStream',
  tenant: '',
  name,
  prefix: undefined,
  labels: [],
});
export const deleteWithoutGrace = (name: string): Command => ({
  kind: 'markDeleted',
  tenant: '',
  name,
  incarnation: undefined,
  gracePeriodMs: 0,
  ifRevision: undefined,
  allowMissing: false,
});

export class Trio {
  readonly #turns = new Turns();
  readonly #scheduler = new Scheduler(() => this.#turns.next());
  readonly #trace = new Trace(this.#scheduler, false);
  readonly loop = new RunLoop(this.#scheduler, this.#trace, () => undefined);
  readonly machines: readonly [Machine, Machine, Machine];
  /** A process uses the bucket that is here when it starts. */
  bucket: SimulatedBucket;
  readonly emptyBucket: SimulatedBucket;
  readonly network: Network;

  private constructor(seed: number) {
    const random = new Prng(seed).fork('trio');
    const scheduler = this.#scheduler;
    const faults = { latencyMs: 2, loss: 0, duplication: 0, reordering: 0 };
    const network = new Network({ scheduler, random: random.fork('network'), faults });
    this.network = network;
    this.bucket = new SimulatedBucket({ scheduler, random: random.fork('bucket'), faults: healthyBucket() });
    this.emptyBucket = new SimulatedBucket({
      scheduler,
      random: random.fork('empty'),
      faults: healthyBucket(),
    });
    const { bucket } = this;
    const world: ObservedWorld = { machines: [], committed: new CommittedLog(), bucket, hasParseable: false };
    const initialMembers = [1, 2, 3].map((id) => ({
      id,
      address: `node-${id}:7401`,
      directoryId: undefined,
    }));
    const machine = (member: number): Machine =>
      new Machine({
        member,
        settings: {
          clusterId: 'simulated',
          memberId: member,
          address: `node-${member}:7401`,
          initialMembers,
          tickMs: 50,
          proposalTimeoutMs: 5_000,
        },
        purge: { quietInitialMs: 100, quietMaxMs: 4_000, clockMarginMs: 5_000 },
        sweepAfterMs: undefined,
        scheduler,
        network,
        machineAt: (host) => this.machines.find((each) => each.host === host),
        disk: new SimulatedDisk({ scheduler, random: random.fork(`disk ${member}`), faults: healthyDisk() }),
        bucket: { store: (scope, label, clock) => this.bucket.store(scope, label, clock) },
        clock: new MachineClock(scheduler),
        random: random.fork(`node ${member}`),
        trace: this.#trace,
        checks: dispatch([], world, (violation) => this.loop.violated(violation)),
        spoke: () => undefined,
        died: () => undefined,
        violated: (violation) => this.loop.violated(violation),
      });
    this.machines = [machine(1), machine(2), machine(3)];
  }

  static async play(seed: number, scenario: (trio: Trio) => Promise<void>): Promise<void> {
    const trio = new Trio(seed);
    const giveBack = trio.#turns.take();
    try {
      for (const machine of trio.machines) machine.start();
      await scenario(trio);
      for (const machine of trio.machines) machine.crash('process');
    } finally {
      giveBack();
    }
    expect(trio.loop.violation).toBeUndefined();
  }

  async until(holds: () => boolean, what: string): Promise<void> {
    await this.loop.until(holds, WITHIN_MS, what);
    if (this.loop.violation !== undefined) throw this.loop.violation;
  }

  /** Returns the leader, with its services running, and the two others. */
  async led(): Promise<[leader: Machine, ...others: Machine[]]> {
    const leads = ({ node, status }: Machine): boolean =>
      status?.role === 'leader' && node?.engine?.leadership.isServing === true;
    await this.until(() => this.machines.some(leads), 'a leader');
    const leader = this.machines.find(leads) as Machine;
    return [leader, ...this.machines.filter((machine) => machine !== leader)];
  }

  async propose(at: Machine, command: Command): Promise<void> {
    await this.answer((at.node as SextonNode).streams.propose(command, CALL));
  }

  async answer<T>(call: Promise<T>): Promise<T> {
    await this.loop.done(
      call.then(
        () => undefined,
        () => undefined,
      ),
      WITHIN_MS,
      'an answer',
    );
    return call;
  }

  async caughtUp(machine: Machine, leader: Machine): Promise<void> {
    const appliedBy = ({ status }: Machine): number => status?.appliedIndex ?? -1;
    await this.until(() => appliedBy(machine) >= appliedBy(leader), `${machine.host} to catch up`);
  }
}
