/** The place of scheduled backups. It may be slow or down. The guarded worlds have one with more faults, and judge the pruning. */
import type { BackupPlace } from '../../../src/service/backup/backup-place.js';
import { type Clock, delay } from '../../../src/shared/clock.js';
import { concat } from '../guards/backups.js';
import { failure } from '../object-store-wire.js';

export class BackupShelf {
  isDown = false;
  /** How many listings it has answered. */
  listings = 0;
  readonly unreadable = new Set<string>();
  readonly #latencyMs: number;
  #files = new Map<string, Buffer>();

  constructor(latencyMs: number) {
    this.#latencyMs = latencyMs;
  }

  get names(): readonly string[] {
    return [...this.#files.keys()];
  }

  /** By name, without the marks beside them. */
  get backups(): ReadonlyMap<string, Buffer> {
    return new Map([...this.#files].filter(([name]) => name.endsWith('.backup')));
  }

  /** Returns a function that puts the present files back. */
  snapshot(): () => void {
    const files = new Map(this.#files);
    return () => void (this.#files = new Map(files));
  }

  /** `clock`: that of the calling process, whose requests end with it. */
  placeFor(clock: Clock): BackupPlace {
    const reach = async (): Promise<Map<string, Buffer>> => {
      await delay(clock, this.#latencyMs);
      if (this.isDown) throw failure('TRANSIENT', 'ServiceUnavailable', 'the place is down');
      return this.#files;
    };
    const { unreadable } = this;
    return {
      description: 'simulated backups',
      list: async () => {
        const files = await reach();
        this.listings++;
        return [...files.keys()];
      },
      save: async (name, content) => {
        const bytes = await concat(content);
        (await reach()).set(name, bytes);
      },
      read: async function* (name) {
        const bytes = (await reach()).get(name);
        if (bytes === undefined) throw failure('INVALID', 'NoSuchKey', `${name} does not exist`);
        if (unreadable.has(name)) throw failure('TRANSIENT', 'InternalError', `${name} cannot be read`);
        yield bytes;
      },
      remove: async ({ scope: name }) => void (await reach()).delete(name),
      close: () => undefined,
    };
  }
}
