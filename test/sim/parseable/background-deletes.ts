/**
 * How one process of Parseable 3 deletes. A delete flags the stream in memory, and the node denies it from then on. A query or standalone
 * node also writes a marker. Its job empties the prefix, forgets the stream, and removes the marker last. The flags and the jobs end
 * with the process, and the marker does not.
 */
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { delay } from '../../../src/shared/clock.js';
import { markedName, markerKey, MARKERS_PREFIX, prefixOf, streamJsonKey } from './layout.js';
import type { NodeAnswer, ProcessDeps } from './node-process.js';

export const ACCEPTED: NodeAnswer = { status: 202, body: 'deletion started' };
export const BEING_DELETED: NodeAnswer = { status: 409, body: 'being deleted' };

/** Besides the failures of the bucket. */
const GIVE_UP_CHANCE = 0.2;

export class BackgroundDeletes {
  /** The streams in memory that the node denies. */
  readonly flagged = new Set<string>();
  readonly #deps: ProcessDeps;
  readonly #evict: (name: string) => void;
  readonly #jobs = new Set<string>();

  /** `evict`: removes a stream from the memory of the node. */
  constructor(deps: ProcessDeps, evict: (name: string) => void) {
    this.#deps = deps;
    this.#evict = evict;
  }

  async isMarked(name: string): Promise<boolean> {
    return (await this.#deps.bucket.get(markerKey(name))) !== undefined;
  }

  async markedNames(): Promise<readonly string[]> {
    return (await this.#deps.bucket.list(MARKERS_PREFIX)).map(markedName);
  }

  /** The durable part of a delete. Rejects with ObjectStoreError, and may have written the marker all the same. */
  async mark(name: string, lookedMs: number | undefined): Promise<void> {
    const { host, bucket, incarnations, note } = this.#deps;
    this.flagged.add(name);
    incarnations.deletes(name, host, lookedMs);
    note(() => `marks ${name}`);
    await bucket.put(markerKey(name), new Uint8Array()).catch((error: unknown) => {
      this.flagged.delete(name);
      throw error;
    });
    await bucket.delete([streamJsonKey(name, undefined)]).catch(ignoreStoreError);
  }

  /** Does nothing while a job for the stream runs. */
  startJob(name: string): void {
    if (this.#jobs.has(name)) return;
    this.#jobs.add(name);
    void this.#job(name)
      .catch(ignoreStoreError)
      .finally(() => this.#jobs.delete(name));
  }

  /** Forgets a flagged stream. */
  evict(name: string): void {
    if (this.flagged.delete(name)) this.#evict(name);
  }

  /** Most jobs are over at once. Others last longer than the upload deadline. */
  async #job(name: string): Promise<void> {
    const { bucket, clock, random, times, note } = this.#deps;
    if (!(await this.isMarked(name))) return;
    await delay(clock, random.between(0, random.pick([50, 4 * times.uploadDeadlineMs])));
    if (random.chance(GIVE_UP_CHANCE)) {
      note(() => `fails to delete ${name}`);
      return;
    }
    note(() => `deletes ${name}`);
    const keys = await bucket.list(prefixOf(name));
    if (keys.length > 0) await bucket.delete(keys);
    this.evict(name);
    await bucket.delete([markerKey(name)]);
  }
}

/** Parseable only logs these. */
function ignoreStoreError(error: unknown): void {
  if (!(error instanceof ObjectStoreError)) throw error;
}
