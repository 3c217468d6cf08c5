/**
 * An operator who pauses purges and holds streams while they drain, and a restore as Parseable's side sees it. The caretaker
 * lifts what is still in force after the heal.
 */
import { SKEW_MS } from '../../../src/service/bucket-layout/incarnation-of-metadata.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { delay } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { SimulatedBucket } from '../object-store.js';
import type { Prng } from '../prng.js';
import { ProcessScope } from '../process-scope.js';
import type { Scheduler } from '../scheduler.js';
import { SimulatedClock } from '../simulated-clock.js';
import type { Trace } from '../trace.js';
import type { Helper } from './helper.js';
import type { ParseableNode } from './node.js';
import type { GuardFault } from './plan.js';

export interface GuardFaultsDeps {
  readonly kinds: readonly GuardFault[];
  readonly client: SextonClient;
  readonly streams: () => readonly StreamRecord[];
  readonly isClusterPaused: () => boolean;
  readonly nodes: readonly ParseableNode[];
  readonly helper: Helper;
  readonly bucket: SimulatedBucket;
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly trace: Trace;
}

export class GuardFaults {
  readonly counts: Partial<Record<GuardFault, number>> = {};
  readonly #deps: GuardFaultsDeps;
  readonly #clock: SimulatedClock;

  constructor(deps: GuardFaultsDeps) {
    this.#deps = deps;
    this.#clock = new SimulatedClock(deps.scheduler, new ProcessScope('guards'));
  }

  /** One fault at a time, until `isActive` returns false. */
  async run(isActive: () => boolean): Promise<void> {
    const { kinds, random, streams } = this.#deps;
    while (kinds.length > 0 && isActive()) {
      await this.#wait(50, 500);
      const draining = streams().filter(isDraining);
      if (draining.length === 0 || !isActive()) continue;
      try {
        await this.#act(random.pick(kinds), random.pick(draining), isActive);
      } catch (error) {
        if (!(error instanceof SextonError)) throw error;
      }
    }
  }

  async #act(kind: GuardFault, stream: StreamRecord, isActive: () => boolean): Promise<void> {
    const { client, trace } = this.#deps;
    const selector = { name: stream.name, incarnation: stream.incarnation };
    trace.write('guards', () => `${kind}: ${stream.name}#${stream.incarnation}`);
    const target = kind === 'stream pause' ? selector : 'cluster';
    if (kind === 'hold') await client.guards.hold({ ...selector, reason: 'simulated' });
    else await client.pausePurges(target);
    if (kind === 'restore') await this.#loseHistory(stream, isActive);
    else this.#count(kind);
    await this.#wait(500, 5_000);
    if (kind === 'hold') await client.guards.release(selector);
    else await client.resumePurges(target);
  }

  /**
   * A restored cluster is paused, and its catalog still drains a stream that the lost cluster has purged. This makes the same
   * state without a second cluster: the prefix is emptied and every node forgets the stream, outside the catalog. Clients then
   * create the stream again, and the helper restarts.
   */
  async #loseHistory({ name, prefix, incarnation }: StreamRecord, isActive: () => boolean): Promise<void> {
    const { streams, isClusterPaused, nodes, helper, bucket } = this.#deps;
    await this.#wait(SKEW_MS, 2 * SKEW_MS);
    const isAsInBackup = streams().some((each) => each.incarnation === incarnation && isDraining(each));
    if (!isActive() || !isAsInBackup || !isClusterPaused()) return;
    this.#count('restore');
    helper.kill();
    for (const key of bucket.keys(prefix)) bucket.contents.delete({ key }, bucket.wallMs());
    for (const node of nodes) {
      node.kill();
      node.staging.removeAll(name);
      node.start();
    }
    await this.#wait(500, 2_000);
    helper.start();
  }

  #count(kind: GuardFault): void {
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
  }

  #wait(minMs: number, maxMs: number): Promise<void> {
    return delay(this.#clock, this.#deps.random.between(minMs, maxMs));
  }
}

export function isDraining({ state, purge }: StreamRecord): boolean {
  return state === 'PURGING' && purge.phase === 'DRAINING';
}
