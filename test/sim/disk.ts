/**
 * The disk of one simulated machine. It outlives the processes that use it. Only one process uses it at a time, through its own
 * `environment`. Every operation takes time, and takes effect at one moment. A crash decides about operations in flight and
 * about unsynced data:
 *
 *   process   everything that has reached the operating system survives; operations in flight may be lost
 *   power     a prefix of the unsynced data survives; slots may be torn in the middle of a write
 *
 * There are no real files and timers. One scheduler and one random generator determine everything.
 */
import { assert, assertDefined } from '../../src/shared/assert.js';
import type { KeyRange } from '../../src/service/storage/key-value-store.js';
import type { DirectoryOwner } from '../../src/service/storage/files/rejoin-advice.js';
import { DAMAGE_PLACES, damageOf } from './disk-damage.js';
import type { DiskDamage } from './disk-damage.js';
import { DiskDatabase } from './disk-database.js';
import type { Records } from './disk-database.js';
import { DiskEnvironment } from './disk-environment.js';
import { diskError, noDiskCounts } from './disk-faults.js';
import type { DiskCounts, DiskFaults } from './disk-faults.js';
import { DiskFiles } from './disk-files.js';
import { DiskFailure, DiskQueue } from './disk-queue.js';
import type { CrashKind } from './disk-queue.js';
import { fromKey, toKey } from '../support/ordered-map.js';
import type { Prng } from './prng.js';
import type { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';

export type { DiskDamage } from './disk-damage.js';
export type { CrashKind } from './disk-queue.js';
export { healthyDisk } from './disk-faults.js';
export type { DiskCounts, DiskFaults } from './disk-faults.js';

export interface SimulatedDiskOptions {
  readonly scheduler: Scheduler;
  readonly random: Prng;
  /** Read for every operation, so it can be changed at any time. */
  readonly faults: DiskFaults;
}

/** The bytes belong to the disk and must not be changed. */
export type VisitRecord = (key: Uint8Array, value: Uint8Array) => void;

export class SimulatedDisk {
  readonly faults: DiskFaults;
  readonly counts: DiskCounts = noDiskCounts();
  readonly random: Prng;
  readonly queue: DiskQueue;
  #files: DiskFiles;
  #database: DiskDatabase | undefined;
  /** The last process that got an environment. */
  #process: ProcessScope | undefined;
  /** The process that has opened the database. */
  holder: ProcessScope | undefined;

  constructor(options: SimulatedDiskOptions) {
    this.faults = options.faults;
    this.random = options.random;
    this.queue = new DiskQueue({ ...options, counts: this.counts });
    this.#files = this.#noFiles();
  }

  #noFiles(): DiskFiles {
    return new DiskFiles(this.random, () => {
      this.counts.tornWrites += 1;
    });
  }

  // -------------------------------------------------------------------------- for the node's process

  /**
   * Returns the environment of one process. If the earlier process has died without a call of {@link crash}, it counts as
   * killed. `owner` is named in messages about damage.
   */
  environment(scope: ProcessScope, owner?: DirectoryOwner): DiskEnvironment {
    const left = this.queue.inFlight > 0 || this.holder !== undefined;
    if (left && this.#process?.isAlive === false) this.crash('process');
    this.#process = scope;
    return new DiskEnvironment(this, scope, owner ?? { directory: `/data/${scope.name}`, memberId: 0 });
  }

  // ---------------------------------------------------------------------------------- for the nemesis

  /**
   * The process has died. With `power`, unsynced data is lost too. The caller must kill the scope of the process in the same
   * event.
   */
  crash(kind: CrashKind): void {
    this.counts[kind === 'power' ? 'powerLosses' : 'processCrashes'] += 1;
    this.holder = undefined;
    const unfinished = this.queue.abandon();
    for (const operation of unfinished) if (operation.kind === 'file') operation.crash(kind);
    this.#files.crash(kind);
    const batches = unfinished.flatMap((operation) =>
      operation.kind === 'batch' ? [operation.changes] : [],
    );
    const database = this.#database;
    if (database === undefined) return;
    const lost = database.crash(kind, batches, this.random);
    this.counts.lostBatches += lost;
    // A part of the first lost record may still be at the end of the log.
    if (lost > 0 && this.random.chance(0.5)) {
      this.counts.tornWrites += 1;
      database.tear = { file: 'db/000007.log', offset: 4096, what: 'the last record is cut short' };
    }
  }

  /** Delays all operations by this time. */
  stall(forMs: number): void {
    this.queue.stall(forMs);
  }

  endStall(): void {
    this.queue.endStall();
  }

  /** Damages one place while no process runs. Returns undefined if there was nothing to damage. */
  damage(random: Prng = this.random, places = DAMAGE_PLACES): DiskDamage | undefined {
    assert(!this.isHeld, 'a disk is damaged only while the process is down');
    const damage = damageOf(this.#files, this.#database, random, places);
    if (damage !== undefined) this.counts.bitFlips += 1;
    return damage;
  }

  /** Replaces the disk with a new one. */
  wipe(): void {
    assert(!this.isHeld, 'a disk is wiped only while the process is down');
    this.counts.wipes += 1;
    this.holder = undefined;
    this.queue.abandon();
    this.#files = this.#noFiles();
    this.#database = undefined;
  }

  /**
   * Takes a snapshot of the disk while the process is down, like a hypervisor. The returned function restores it, any number of
   * times. Later writes are then lost, but the remaining data looks intact.
   */
  snapshot(): () => void {
    assert(!this.isHeld, 'a disk is copied only while the process is down');
    const files = this.#files.copy();
    const database = this.#database?.copy();
    return () => {
      assert(!this.isHeld, 'a disk is set back only while the process is down');
      this.holder = undefined;
      this.queue.abandon();
      this.#files = this.#noFiles();
      this.#files.putBack(files);
      this.#database = database?.copy();
    };
  }

  /** Takes the contents that the process on `other` sees now. */
  copyFrom(other: SimulatedDisk): void {
    assert(!this.isHeld, 'a disk is overwritten only while the process is down');
    this.#files.putBack(other.#files.copy());
    this.#database = other.#database?.copy();
  }

  // ------------------------------------------------------------------------------------ for invariants

  /** The value that certainly survives a power failure now. The bytes belong to the disk. */
  durableGet(key: Uint8Array): Uint8Array | undefined {
    return this.#database?.durable.get(toKey(key));
  }

  /** The value that a process reads now. The bytes belong to the disk. */
  peek(key: Uint8Array): Uint8Array | undefined {
    return this.#database?.visible.get(toKey(key));
  }

  forEachDurable(range: KeyRange, visit: VisitRecord): void {
    visitAll(this.#database?.durable, range, visit);
  }

  forEachVisible(range: KeyRange, visit: VisitRecord): void {
    visitAll(this.#database?.visible, range, visit);
  }

  /** The minimum of a small file that a power failure would leave now. The bytes belong to the disk. */
  durableFile(name: string): Uint8Array | undefined {
    return this.#files.durable(name);
  }

  visibleFile(name: string): Uint8Array | undefined {
    return this.#files.visible(name);
  }

  get isEmpty(): boolean {
    return this.#database === undefined && this.#files.names.length === 0;
  }

  // --------------------------------------------------------------------- for the environment, only

  get files(): DiskFiles {
    return this.#files;
  }

  get database(): DiskDatabase | undefined {
    return this.#database;
  }

  get openedDatabase(): DiskDatabase {
    return assertDefined(this.#database, 'the database was removed while it was open');
  }

  get isHeld(): boolean {
    return this.holder?.isAlive === true;
  }

  createDatabase(): void {
    this.#database = new DiskDatabase();
    this.#files.syncNames();
  }

  removeDatabase(): void {
    this.#database = undefined;
    this.#files.syncNames();
  }

  drawMs(kind: 'read' | 'write' | 'sync'): number {
    return this.random.latencyMs(this.faults[`${kind}Ms`]) + (kind === 'sync' ? this.faults.syncDelayMs : 0);
  }

  /** Throws an error if the current faults affect this write. */
  failIfMeant(write: { readonly doing: string; readonly needsSpace: boolean; readonly sync: boolean }): void {
    const { faults, counts, random } = this;
    if (write.needsSpace && faults.isFull) {
      counts.fullDisk += 1;
      throw new DiskFailure(diskError('ENOSPC', write.doing), false);
    }
    if (faults.writeErrorProbability > 0 && random.chance(faults.writeErrorProbability)) {
      counts.writeErrors += 1;
      throw new DiskFailure(diskError('EIO', write.doing), random.chance(0.5));
    }
    // The data is in the page cache, and may or may not be on the disk. The next crash decides.
    if (write.sync && faults.syncErrorProbability > 0 && random.chance(faults.syncErrorProbability)) {
      counts.syncErrors += 1;
      throw new DiskFailure(diskError('EIO', `fsync after ${write.doing}`, 'fsync'), true);
    }
  }
}

function visitAll(records: Records | undefined, { gte, lt }: KeyRange, visit: VisitRecord): void {
  if (records === undefined) return;
  for (const [key, value] of records.scan(toKey(gte), toKey(lt))) visit(fromKey(key), value);
}
