/** Feeds numbered files to the example ingest node, and counts them in the bucket. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { type Cluster, EXAMPLE_ENDPOINTS } from './cluster.js';
import { eventually } from './eventually.js';
import type { Machine } from './machine.js';
import { adapt, blocks, section } from './page.js';

const EXAMPLE = blocks(
  section('docs/client.md', 'Run the example ingest node'),
  'local',
  'python',
  'production',
);
const SPOOL = '/var/spool/ingest-1';
/** After a restore, purges wait about 12 minutes for the uploads of the sessions in the backup. */
const PURGE_PATIENCE_MS = 15 * 60_000;
const WRITE_EVERY_MS = 500;
const FIRST_OBJECTS = 5;

export class Workload {
  readonly #cluster: Cluster;
  /** The number of files of each stream that must keep its data. */
  readonly #written = new Map<string, number>();
  /** The streams that keep getting files. */
  readonly #busy: string[] = [];
  /** The streams whose delete was meant. */
  readonly deleted = new Set<string>();
  #streamCount = 0;
  #example: ReturnType<Machine['start']> | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    let turn = 0;
    setInterval(() => {
      const name = this.#busy[turn++ % this.#busy.length];
      if (name !== undefined) this.#write(name);
    }, WRITE_EVERY_MS);
  }

  /** "Update the endpoints of your clients." Nothing else restarts the example. */
  async connect(): Promise<void> {
    const { desk, site, endpoints, bucketName } = this.#cluster;
    this.#cluster.updateEndpoints();
    await this.stop();
    const script = adapt(EXAMPLE.production, {
      ...site.storeReplacements,
      [EXAMPLE_ENDPOINTS]: endpoints,
      's3://logs': `s3://${bucketName}`,
      '_FILE=': '_FILE=$HOME/',
      'node --import': 'exec node --import',
    });
    this.#example = desk.start(`cd '${site.programs.current}'\n${script} >>/var/log/example 2>&1`);
  }

  async stop(): Promise<void> {
    const old = this.#example?.child;
    if (old !== undefined) {
      assert(old.kill('SIGTERM'), 'the example has exited by itself');
      await eventually(() => assert.equal(old.exitCode, 0, 'the example has not stopped in order'));
    }
    this.#example = undefined;
  }

  /** Returns the name of a new stream when its first objects are in the bucket. */
  async create(kind: 'busy' | 'idle'): Promise<string> {
    const name = `${kind}-${++this.#streamCount}`;
    await this.#cluster.desk.run(`sexton stream create ${name}`);
    mkdirSync(this.#cluster.desk.path(SPOOL, name), { recursive: true });
    for (let count = 0; count < FIRST_OBJECTS; count++) this.#write(name);
    await eventually(() => this.#find(`${name}/`, FIRST_OBJECTS));
    if (kind === 'busy') this.#busy.push(name);
    return name;
  }

  async deleteForGood(name: string): Promise<void> {
    await this.#cluster.desk.run(`sexton stream delete ${name} --token-file bob.token`);
    this.#written.delete(name);
    this.deleted.add(name);
  }

  /** Nothing deleted too early: each file that was written until now must arrive once, below the prefix of its ACTIVE stream. */
  async count(): Promise<{ written: number; found: number }> {
    const streams = await this.#cluster.activeStreams();
    const total = { written: 0, found: 0 };
    for (const [name, written] of new Map(this.#written)) {
      assert(!existsSync(this.#cluster.desk.path(SPOOL, '.discarded')), 'the example has discarded files');
      const stream = streams.find((each) => each.name === name);
      assert(stream !== undefined, `${name} is not ACTIVE`);
      total.written += written;
      total.found += await eventually(() => this.#find(stream.prefix, written));
    }
    return total;
  }

  /** Nothing left behind. */
  async awaitPurges(names: readonly string[]): Promise<void> {
    await eventually(() => assert.deepEqual(this.objectsOf(names), []), PURGE_PATIENCE_MS);
  }

  objectsOf(names: readonly string[]): string[] {
    return names.flatMap((name) => this.#cluster.bucket.keys(`${name}/`));
  }

  #find(prefix: string, count: number): number {
    const numbers = this.#cluster.bucket
      .keys(prefix)
      .map((key) => Number(new TextDecoder().decode(this.#cluster.bucket.current(key)?.body)))
      .filter((number) => number <= count);
    const distinct = new Set(numbers).size;
    assert(
      distinct === count && numbers.length === count,
      `${prefix} has ${distinct} of ${count} files, in ${numbers.length} objects`,
    );
    return distinct;
  }

  #write(name: string): void {
    const number = (this.#written.get(name) ?? 0) + 1;
    const folder = this.#cluster.desk.path(SPOOL, name);
    writeFileSync(`${folder}/.new`, String(number));
    renameSync(`${folder}/.new`, `${folder}/${number}.log`);
    this.#written.set(name, number);
  }
}
