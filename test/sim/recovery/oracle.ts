/**
 * The promise of a recovery: until it is finished, no inherited delete removes an object, no writer discards data because of lost
 * history, and the cluster never says that all is well. The oracle judges by what the owners have asked for, not by the catalog.
 */
import type { Alarm } from '../../../src/client/types.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Stage } from '../scenes/stage.js';
import type { OwnedStream } from './owners.js';
import type { SpooledFile } from './writer-forms.js';

const NO_REMOVAL = 'no inherited delete removes an object before the finish';
const NO_DISCARD = 'no writer discards data because of lost history';
const NOT_WELL = 'the cluster never says that all is well before the finish';
const KEPT = 'a live or held stream loses no object';

export function isRecoveryAlarm({ kind }: Alarm): boolean {
  return kind === 'PURGES_PAUSED_AFTER_RESTORE' || kind === 'RECOVERY_UNFINISHED';
}

export class RecoveryOracle {
  readonly #stage: Stage;
  readonly #streams: readonly OwnedStream[];
  /** When the catalog last went back, in true time. Undefined: no recovery is unfinished. */
  #outdatedMs: number | undefined;
  /** The number of the loop that judges the status. A loop with another number ends. */
  #statusWatch = 0;

  constructor(stage: Stage, streams: readonly OwnedStream[]) {
    this.#stage = stage;
    this.#streams = streams;
    stage.bucket.onDeleteApplied = ({ label }, removed) => {
      for (const { key } of removed) this.#removed(label, key);
    };
  }

  /** The catalog is about to go back. Every delete so far is an inherited one. */
  outdated(): void {
    this.#outdatedMs = this.#stage.scheduler.nowMs;
    this.#statusWatch++;
  }

  /** The cluster can see the evidence from now on. */
  evidenceShown(): void {
    this.#watchStatus(this.#statusWatch).catch((error: unknown) => this.#stage.loop.surprised(error));
  }

  /** The operator has repeated what was lost, and is about to finish. */
  finishing(): void {
    this.#outdatedMs = undefined;
    this.#statusWatch++;
  }

  discarded(host: string, { streamName }: SpooledFile): void {
    const isLive = this.#streams.some(({ name, wish }) => name === streamName && wish === 'live');
    this.#stage.demand(!isLive, NO_DISCARD, `${host} discards a file for ${streamName}`);
  }

  #removed(host: string, key: string): void {
    const stream = this.#streams.find(({ prefix }) => key.startsWith(prefix));
    // The probe of the store removes its own objects.
    if (stream === undefined) return;
    const { wish, deleteAskedMs = 0 } = stream;
    const facts = `${host} removes ${key}, whose owner wants the stream ${wish}`;
    this.#stage.demand(deleteAskedMs >= (this.#outdatedMs ?? 0), NO_REMOVAL, facts);
    this.#stage.demand(wish === 'deleted', KEPT, facts);
  }

  /** Another alarm may stand in while the leader looks for the evidence, but not after it has reported it. */
  async #watchStatus(watch: number): Promise<void> {
    const stage = this.#stage;
    const client = stage.clientAt('monitor');
    let wasReported = false;
    for (;;) {
      const status = await client.leaderStatus().catch((error: unknown) => {
        // A second incident may keep the cluster down for longer than the call waits.
        if (error instanceof SextonError && error.reason !== 'INTERNAL') return undefined;
        throw error;
      });
      if (watch !== this.#statusWatch) return;
      if (status !== undefined) {
        const { alarms } = status;
        const isReported = alarms.some(isRecoveryAlarm);
        const facts = `${wasReported ? 'after' : 'before'} its first alarm about the recovery, the leader shows [${alarms.map(({ kind }) => kind).join(', ')}]`;
        stage.demand(wasReported ? isReported : alarms.length > 0, NOT_WELL, facts);
        wasReported ||= isReported;
      }
      await stage.wait(wasReported ? 2_000 : 200);
    }
  }
}
