/**
 * Finds a stream that was erased and created again, although no check has seen the data that it lost. The writer's times of
 * creation serve as the identity of the stream. They are compared only with each other, and never with a clock.
 *
 * Each node that takes part in a create stores its own time, and later copies that of another node. A stream can therefore have
 * several times, and lose some of them. It loses all of them only together with its metadata.
 */
import type { Identity } from './findings.js';
import type { CheckContext } from './metadata-reader.js';

/** Nodes copy only the time of the snapshot with the policy, or that of the first snapshot in the listing. */
export const CREATION_TIMES_MAX = 16;

export class Recreation {
  readonly #context: CheckContext;
  #expected: Identity | undefined;
  #present: Identity | undefined;
  #newestFile: string | undefined;
  #hasExpectedFile = false;

  constructor(context: CheckContext, expected: Identity | undefined) {
    this.#context = context;
    this.#expected = expected;
  }

  /** What the next check must find again. It stays the same while the stream is reported, or cannot be judged. */
  get identity(): Identity | undefined {
    return this.#expected;
  }

  /** Takes the id of each current data file, in the order of the listing. */
  addFile(id: string): void {
    this.#newestFile = id;
    this.#hasExpectedFile ||= id === this.#expected?.file;
  }

  /**
   * Call it after a complete listing. `createdMs`: of all snapshots. `hasLostDays`: the check reports the loss by its days, and
   * that finding ends with their restore.
   */
  judge(createdMs: readonly number[], hasLostDays: boolean): void {
    if (createdMs.length === 0) return;
    const file = this.#newestFile;
    this.#present = {
      createdMs: createdMs.slice(0, CREATION_TIMES_MAX),
      ...(file !== undefined && { file }),
    };
    const isSame = this.#expected?.createdMs.some((timeMs) => createdMs.includes(timeMs)) ?? true;
    // A restore keeps the new metadata, so only a file of the earlier stream shows that its data is back.
    if (isSame || this.#hasExpectedFile || hasLostDays) {
      this.#expected = this.#present;
      return;
    }
    const { report, prefix } = this.#context;
    const whole = { key: prefix, sizeBytes: 0, note: 'the stream was created again' };
    report.add({ kind: 'MISSING_DATA', file: whole, circumstance: 'recreated' });
  }

  /** The next check then expects the stream that exists now. */
  forgetLoss(): void {
    this.#expected = this.#present;
  }
}
