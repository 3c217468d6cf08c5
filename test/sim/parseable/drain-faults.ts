/** What happens to ingest nodes around the end of a drain: one restarts after it, or dies in it and is given up. */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { delay } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Committed } from '../committed-log.js';
import type { Prng } from '../prng.js';
import { ProcessScope } from '../process-scope.js';
import type { Scheduler } from '../scheduler.js';
import { SimulatedClock } from '../simulated-clock.js';
import type { Trace } from '../trace.js';
import { isDraining } from './guard-faults.js';
import type { Incarnations } from './incarnations.js';
import type { ParseableNode } from './node.js';
import type { ParseablePlan } from './plan.js';

export interface DrainFaultsDeps {
  readonly plan: ParseablePlan;
  readonly client: SextonClient;
  readonly streams: () => readonly StreamRecord[];
  readonly ingestNodes: readonly ParseableNode[];
  readonly incarnations: Incarnations;
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly trace: Trace;
  readonly surprised: (error: unknown) => void;
}

/** The release may fail, and the purge then waits for the node. */
const AWAY_MS_MAX = 120_000;

export class DrainFaults {
  readonly counts = { 'restart after the drain': 0, 'node given up': 0 };
  readonly #deps: DrainFaultsDeps;
  readonly #clock: SimulatedClock;
  #away: ParseableNode | undefined;

  constructor(deps: DrainFaultsDeps) {
    this.#deps = deps;
    this.#clock = new SimulatedClock(deps.scheduler, new ProcessScope('drain faults'));
  }

  committed({ before, after }: Committed): void {
    const { plan, ingestNodes, random, scheduler, surprised } = this.#deps;
    if (before === undefined || after === undefined || ingestNodes.length === 0) return;
    if (isDraining(before) === isDraining(after)) return;
    const node = random.pick(ingestNodes);
    if (plan.drainFault === 'restart' && isDraining(before)) scheduler.after(0, () => this.#restart(node));
    if (plan.drainFault === 'give up' && isDraining(after) && this.counts['node given up'] === 0) {
      this.counts['node given up'] += 1;
      scheduler.after(0, () => void this.#giveUp(node, after).catch(surprised));
    }
  }

  /** The node is given up, and stays down. */
  isAway(node: ParseableNode): boolean {
    return this.#away === node;
  }

  #restart(node: ParseableNode): void {
    if (!node.isUp) return;
    this.counts['restart after the drain'] += 1;
    node.kill();
    node.start();
  }

  /** The node returns after all. As the manual says, the operator first removes the folders of purged streams. */
  async #giveUp(node: ParseableNode, { incarnation }: StreamRecord): Promise<void> {
    const { streams, incarnations, trace } = this.#deps;
    trace.write('operator', () => `gives up ${node.host}`);
    this.#away = node;
    node.kill();
    await this.#release(node.url);
    const untilMs = this.#clock.monotonicMs() + AWAY_MS_MAX;
    const isPurging = () =>
      streams().some((each) => each.incarnation === incarnation && each.state === 'PURGING');
    while (isPurging() && this.#clock.monotonicMs() < untilMs) await delay(this.#clock, 1_000);
    for (const { stream, incarnation: record } of [...node.staging.pending()])
      if (record !== undefined && incarnations.killer(record) !== undefined) node.staging.removeAll(stream);
    this.#away = undefined;
    node.start();
  }

  async #release(nodeId: string): Promise<void> {
    const { sessions } = this.#deps.client;
    try {
      for await (const { sessionId } of sessions.list({ nodeId }))
        await sessions.close(sessionId, { settled: false });
    } catch (error) {
      // The node is then only down for a long time.
      if (!(error instanceof SextonError)) throw error;
    }
  }
}
