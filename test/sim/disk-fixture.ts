/** One simulated disk and the process that uses it, for the tests of the disk. */
import { silentLogger } from '../../src/shared/logger.js';
import { openNodeStorageIn } from '../../src/service/storage/directory/open-node-storage.js';
import type { DurableFiles } from '../../src/service/storage/files/durable-file.js';
import type { KeyValueStore } from '../../src/service/storage/key-value-store.js';
import type { NodeStorage } from '../../src/service/storage/node-storage.js';
import { settle } from '../support/clocks.js';
import { VOTERS } from '../unit/service/storage/node-fixture.js';
import { healthyDisk, SimulatedDisk, type DiskFaults } from './disk.js';
import { Prng } from './prng.js';
import { ProcessScope } from './process-scope.js';
import { Scheduler } from './scheduler.js';

const LONG_MS = 1e6;

export class Machine {
  readonly scheduler = new Scheduler();
  readonly faults: DiskFaults = healthyDisk();
  readonly disk: SimulatedDisk;
  scope = new ProcessScope('n1');

  constructor(seed = 1) {
    this.disk = new SimulatedDisk({
      scheduler: this.scheduler,
      random: new Prng(seed),
      faults: this.faults,
    });
  }

  /** Runs the world until `promise` has settled. */
  async run<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const mark = (): void => {
      isSettled = true;
    };
    promise.then(mark, mark);
    await settle();
    while (!isSettled) {
      if (!(await this.scheduler.step(this.scheduler.nowMs + LONG_MS)))
        throw new Error('nothing happens any more');
    }
    return promise;
  }

  async steps(count: number): Promise<void> {
    for (let step = 0; step < count; step++) await this.scheduler.step(this.scheduler.nowMs + LONG_MS);
  }

  async idle(): Promise<void> {
    while (await this.scheduler.step(this.scheduler.nowMs + LONG_MS));
  }

  crash(kind: 'process' | 'power'): void {
    this.scope.kill();
    this.disk.crash(kind);
    this.scope = new ProcessScope('n1');
  }

  get files(): DurableFiles {
    return this.disk.environment(this.scope).files;
  }

  create(): Promise<KeyValueStore> {
    return this.run(this.disk.environment(this.scope).createDatabase());
  }

  async open(): Promise<KeyValueStore> {
    return (await this.run(this.disk.environment(this.scope).openDatabase())).store;
  }

  openNode(batchBytes?: number): Promise<NodeStorage> {
    const owner = { directory: '/data/n1', memberId: 1 };
    return this.run(
      openNodeStorageIn(this.disk.environment(this.scope, owner), {
        ...owner,
        clusterId: 'test',
        logger: silentLogger,
        makeDirectoryId: () => '0'.repeat(32),
        journalSegmentBytes: 64 * 1024,
        ...(batchBytes === undefined ? {} : { batchBytes }),
      }),
    );
  }

  async bootstrapped(batchBytes?: number): Promise<NodeStorage> {
    const storage = await this.openNode(batchBytes);
    await this.run(storage.initialize({ configuration: VOTERS }, new Map()));
    return storage;
  }
}
