/**
 * The setting of a scene: a cluster of one member, a bucket, and perhaps a Parseable with the helper. Nothing fails unless the
 * scene says so. The invariants of the random worlds do not run here, because a member that is rolled back breaks them.
 */
import { SextonClient } from '../../../src/client/sexton-client.js';
import { delay } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import { hostOf } from '../cast.js';
import { SimulatedClientTransport } from '../client-transport.js';
import { CommittedLog } from '../committed-log.js';
import { healthyDisk, SimulatedDisk } from '../disk.js';
import { dispatch } from '../dispatch.js';
import { Machine } from '../machine.js';
import { Network } from '../network.js';
import { nodeSettingsOf, PURGE_OPTIONS } from '../node-settings.js';
import { healthyBucket, SimulatedBucket } from '../object-store.js';
import { planOf } from '../plan.js';
import { Prng } from '../prng.js';
import { ProcessScope } from '../process-scope.js';
import { RunLoop } from '../run-loop.js';
import { Scheduler } from '../scheduler.js';
import { MachineClock, SimulatedClock } from '../simulated-clock.js';
import { Trace } from '../trace.js';
import type { Turns } from '../turns.js';
import { Violation } from '../violation.js';
import { uuid } from '../workload.js';
import type { RunOptions } from '../world.js';

/** The only sweep runs this long after PURGED. */
export const SWEEP_AFTER_MS = 60_000;
const LOOK_EVERY_MS = 2_000;
const WAIT_MS_MAX = 10 * 60_000;

export class Stage {
  readonly random: Prng;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly loop: RunLoop;
  readonly network: Network;
  readonly bucket: SimulatedBucket;
  readonly member: Machine;
  /** The client of the people in the scene. */
  readonly client: SextonClient;
  readonly #clock: SimulatedClock;

  constructor(seed: number, options: RunOptions, turns: Turns) {
    const plan = { ...planOf(seed, false), tickMs: 500, electionTicks: 10 };
    const random = new Prng(seed).fork('scene');
    const scheduler = new Scheduler(() => turns.next());
    const trace = new Trace(scheduler, options.trace);
    const loop = new RunLoop(scheduler, trace, () => undefined);
    const faults = { latencyMs: plan.networkLatencyMs, loss: 0, duplication: 0, reordering: 0 };
    const network = new Network({ scheduler, random: random.fork('network'), faults });
    const bucket = new SimulatedBucket({
      scheduler,
      random: random.fork('bucket'),
      faults: healthyBucket(),
      versioning: plan.versioning,
      pageKeysMax: Math.max(5, plan.purgePageKeys),
    });
    const observed = { machines: [], committed: new CommittedLog(), bucket, hasParseable: true };
    const violated = (violation: Violation): void => loop.violated(violation);
    this.random = random;
    this.scheduler = scheduler;
    this.trace = trace;
    this.loop = loop;
    this.network = network;
    this.bucket = bucket;
    this.member = new Machine({
      member: 1,
      settings: nodeSettingsOf(plan, 1, [1]),
      purge: PURGE_OPTIONS,
      sweepAfterMs: [SWEEP_AFTER_MS],
      scheduler,
      network,
      peers: { transportAt: () => undefined, hostOf },
      disk: new SimulatedDisk({ scheduler, random: random.fork('disk'), faults: healthyDisk() }),
      bucket,
      clock: new MachineClock(scheduler),
      random: random.fork('member'),
      trace,
      checks: dispatch([], observed, violated),
      spoke: () => undefined,
      died: () => undefined,
      violated,
    });
    const scope = new ProcessScope('people');
    const ids = random.fork('people');
    this.#clock = new SimulatedClock(scheduler, scope);
    this.client = new SextonClient({
      endpoints: this.endpoints,
      requestTimeoutMs: 60_000,
      clock: this.#clock,
      random: ids,
      newRequestId: () => uuid(ids),
      transport: this.transport('people', scope),
    });
  }

  get endpoints(): readonly string[] {
    return [`${this.member.host}:7401`];
  }

  transport(host: string, scope: ProcessScope): SimulatedClientTransport {
    const { scheduler, network } = this;
    const listenerAt = () => this.member.listener;
    return new SimulatedClientTransport({ host, scope, scheduler, network, listenerAt, hostOf });
  }

  note(text: string): void {
    this.trace.write('scene', `--- ${text} ---`);
  }

  wait(forMs: number): Promise<void> {
    return delay(this.#clock, forMs);
  }

  /** Waits until the condition holds. The run fails if that takes ten minutes. */
  async until(holds: () => boolean | Promise<boolean>, what: string): Promise<void> {
    const endMs = this.scheduler.nowMs + WAIT_MS_MAX;
    while (!(await holdsOrIsUnknown(holds))) {
      if (this.scheduler.nowMs > endMs)
        this.loop.violated(new Violation('liveness', `waited in vain for ${what}`));
      await this.wait(LOOK_EVERY_MS);
    }
  }

  demand(holds: boolean, invariant: string, facts: string): void {
    if (!holds) this.loop.violated(new Violation(invariant, facts));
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
