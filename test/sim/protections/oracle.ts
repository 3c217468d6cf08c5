/**
 * Two promises. A protection that was answered without a note is never purged unasked, wherever the catalog goes back to. And a
 * cluster that has not gone back is never stopped. The oracle judges by what people have asked for, not by the catalog.
 */
import { readMeta } from '../../../src/service/catalog/queries.js';
import type { Stage } from '../scenes/stage.js';

const KEPT = 'a protection that was answered without a note is never purged unasked';
const REPEATED = 'the blockers bring back every protection that was answered without a note';
const NOT_STOPPED = 'a cluster that has not gone back is never stopped';

/** A promise begins with an answer, and ends with the first attempt to take it back. */
export interface Promises {
  readonly name: string;
  readonly prefix: string;
  readonly holds: Set<string>;
  isPaused: boolean;
  /** In true time. An undelete makes it Infinity, and the next delete its own deadline. */
  keptUntilMs: number;
}

export class ProtectionOracle {
  readonly streams: Promises[] = [];
  /** Each policy has a larger budget than the one before. */
  budget = 0;
  isClusterPaused = false;
  hasGoneBack = false;
  readonly #stage: Stage;

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.bucket.onDeleteApplied = ({ label }, removed) => {
      for (const { key } of removed) this.#removed(label, key);
    };
  }

  /** Call it often. A stop lasts until the resume, so it cannot be missed. */
  demandRunning(): void {
    if (this.hasGoneBack) return;
    for (const { storage, status, host } of this.#stage.members) {
      const meta = status?.role === 'leader' && storage !== undefined ? readMeta(storage.catalog) : undefined;
      this.#stage.demand(meta?.pausedByRestore !== true, NOT_STOPPED, `${host}: ${meta?.outdatedBecause}`);
    }
  }

  /** After a recovery in which the operator has run the commands of the blockers, and has repeated nothing else. */
  async demandRepeated(): Promise<void> {
    const stage = this.#stage;
    const { client } = stage;
    for (const { name, holds } of this.streams) {
      const { stream } = await client.getStream({ name });
      const lacking = holds.difference(new Set(stream.holds.map(({ reason }) => reason)));
      stage.demand(lacking.size === 0, REPEATED, `${name} lacks the holds [${[...lacking].join(', ')}]`);
    }
    const budget = (await client.guards.getPolicy()).policy?.purgesPerHourMax ?? 0;
    stage.demand(budget >= this.budget, REPEATED, `the policy has the budget ${budget}, not ${this.budget}`);
    const { pause } = readMeta((await stage.leader()).storage!.catalog);
    stage.demand(pause !== undefined || !this.isClusterPaused, REPEATED, 'purges are not paused');
  }

  #removed(host: string, key: string): void {
    const stream = this.streams.find(({ prefix }) => key.startsWith(prefix));
    // The probe of the store removes its own objects.
    if (stream === undefined) return;
    const { holds, isPaused, keptUntilMs } = stream;
    const isKept = holds.size > 0 || isPaused || this.#stage.scheduler.nowMs < keptUntilMs;
    const facts = `${host} removes ${key}: ${holds.size} holds, paused: ${isPaused}, kept until ${keptUntilMs}`;
    this.#stage.demand(!isKept, KEPT, facts);
  }
}
