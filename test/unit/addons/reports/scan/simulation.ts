/**
 * The real scan under a failing store, bugs, and failovers at random moments. A deposed leader runs on for a while, and its writes
 * arrive late. The bucket changes only between rounds, so each report that began in a round has one right answer.
 */
import assert from 'node:assert/strict';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { BUDGET_LIMITS, CheckBudget } from '../../../../../src/addons/reports/check/budget.js';
import {
  IN_PROCESS_PARSER,
  type MetadataParser,
} from '../../../../../src/addons/reports/check/parse-file.js';
import { POINTS_MAX, pointsOf } from '../../../../../src/addons/reports/scan/history.js';
import type { ScanReport } from '../../../../../src/addons/reports/scan/report.js';
import { SCAN_PREFIX } from '../../../../../src/service/objectstore/reserved-keys.js';
import { AssertionError } from '../../../../../src/shared/assert.js';
import { seededRandom } from '../../../../support/clocks.js';
import { storeError } from '../../../../support/memory-object-store.js';
import { alarmKinds, MINUTE_MS, ScanWorld, type Leader } from './world.js';

const ROUNDS = 2;
const STEPS = 25;

/** Returns the number of scans that were continued. Throws at the first violation. */
export async function simulate(seed: number): Promise<number> {
  const run = new Run(seed);
  for (let round = 0; round < ROUNDS; round++) {
    run.changeBucket();
    await run.storm();
    await run.calm();
  }
  return run.end();
}

class Run {
  readonly #random: { next(): number };
  readonly #world: ScanWorld;
  readonly #leaders: Leader[] = [];
  readonly #streams: StreamRecord[] = [];
  readonly #deleted = new Set<StreamRecord>();
  readonly #damaged = new Set<string>();
  /** The held stream of this round. The next round erases it, and creates it again. */
  #held: StreamRecord | undefined;
  readonly #erased: string[] = [];
  readonly #residue: string[] = [];
  #changedMs = 0;
  #bugChance = 0;
  /** It would end a real process. */
  #fatal: unknown;
  /** The report at the end of the last round. It is certainly stored. */
  #stored: ScanReport | undefined;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
    const world = (this.#world = new ScanWorld(this.#chance(0.5) ? 'enabled' : 'never'));
    world.node.raiseFeatureLevel();
    world.settings = { everyMs: 20_000, requestsPerSecondMax: 5 };
    const delays = { startDelayMs: 1_000, resumeDelayMs: 500, checkpointEveryMs: 1_000 };
    world.limits = {
      ...world.limits,
      ...delays,
      settleMs: 0,
      prefixesAtOnce: 2,
      streamsMax: 4 + this.#below(12),
    };
    const parser: MetadataParser = {
      parse: (...file) =>
        this.#chance(10 * this.#bugChance)
          ? Promise.reject(new AssertionError('a bug'))
          : IN_PROCESS_PARSER.parse(...file),
    };
    // Every check needs the large place. One that is not given back, also by a deposed leader, stops all later scans.
    world.budget = new CheckBudget(parser, { ...BUDGET_LIMITS, storedBytesMax: 1, smallResultBytesMax: 0 });
    this.#elect();
  }

  /** Nothing shrinks or is repaired: an alarm must never end, and a total must never exceed the bucket's. */
  changeBucket(): void {
    const world = this.#world;
    const name = (): string => `${'adkz'[this.#below(4)]}-${this.#streams.length}-${this.#residue.length}`;
    for (const stream of this.#streams) if (!stream.prefixReusable) world.grow(stream, this.#below(3));
    for (let nth = 0; nth < 5; nth++) {
      const stream = world.create(name(), 1 + this.#below(6), this.#chance(0.5) ? 'm-tenant' : '');
      this.#streams.push(stream);
      if (!this.#chance(0.2)) continue;
      world.delete(stream);
      this.#deleted.add(stream);
    }
    this.#streams.push(world.createParseable(name(), false));
    const damaged = world.createParseable(name(), true);
    this.#streams.push(damaged);
    this.#damaged.add(damaged.name);
    if (this.#held !== undefined) {
      world.recreate(this.#held);
      this.#damaged.add(this.#held.name);
      this.#erased.push(this.#held.prefix);
    }
    this.#held = world.hold(world.createParseable(name(), false));
    this.#streams.push(this.#held);
    const prefix = `${name()}/`;
    this.#residue.push(prefix);
    world.grow({ prefix }, 2);
    this.#changedMs = world.clock.wallMs();
  }

  async storm(): Promise<void> {
    const { bucket, clock } = this.#world;
    this.#world.writeDelayMs = () => (this.#chance(0.2) ? this.#below(20_000) : 10);
    for (let step = 0; step < STEPS; step++) {
      const failing = this.#chance(0.6) ? 0 : 0.15;
      bucket.latencyMs = this.#chance(0.15) ? 2_500 : 50;
      this.#bugChance = this.#chance(0.8) ? 0 : 0.03;
      const areSnapshotsDenied = this.#chance(0.3);
      bucket.onRequest = (request) => {
        if (areSnapshotsDenied && request.kind === 'get' && request.key.endsWith('stream.json'))
          return { error: storeError('ACCESS_DENIED') };
        if (this.#chance(this.#bugChance)) throw new AssertionError('a bug');
        if (!this.#chance(failing)) return undefined;
        const error = storeError((['TRANSIENT', 'THROTTLED', 'ACCESS_DENIED'] as const)[this.#below(3)]!);
        return this.#chance(0.5) ? { error } : { error, appliedAfterMs: this.#below(5_000) };
      };
      await clock.advance(this.#below(12_000));
      this.#judge();
      if (!this.#chance(0.5)) continue;
      clock.setTimer(this.#chance(0.5) ? 0 : this.#below(2 * MINUTE_MS), this.#leader.stop);
      this.#elect();
    }
  }

  async calm(): Promise<void> {
    const { bucket, clock } = this.#world;
    const { scanner } = this.#leader;
    bucket.onRequest = () => undefined;
    this.#bugChance = 0;
    bucket.latencyMs = 50;
    this.#world.writeDelayMs = () => 10;
    for (const leader of this.#leaders.slice(0, -1)) leader.stop();
    // By then the last late write has arrived, and one more scan has removed the files of the storm.
    const calmMs = clock.wallMs() + 45_000;
    let isOverdue = false;
    const overdue = clock.setTimer(9 * MINUTE_MS, () => (isOverdue = true));
    await clock.runUntil(() => {
      this.#judge();
      assert.ok(!isOverdue, 'no scan ends');
      const { running, storeProblem } = scanner.status();
      const isFresh = (scanner.report()?.startMs ?? 0) > calmMs;
      return isFresh && running === undefined && storeProblem === undefined;
    });
    overdue.cancel();
    await clock.advance(1_500);
    this.#stored = scanner.report();
    assert.equal(this.#stored?.incompleteReason, undefined);
    assert.equal(bucket.versionCount(SCAN_PREFIX), 2, 'old files pile up');
  }

  async end(): Promise<number> {
    const world = this.#world;
    const { scanner, stop } = await world.failOver(this.#leader);
    assert.equal(JSON.stringify(scanner.report()?.totals), JSON.stringify(this.#stored?.totals));
    stop();
    await world.clock.run(Promise.all([scanner.done, ...this.#leaders.map((leader) => leader.scanner.done)]));
    return world.eventsOf('scan.begun').filter(({ isResumed }) => isResumed).length;
  }

  get #leader(): Leader {
    return this.#leaders.at(-1)!;
  }

  #elect(): void {
    const leader = this.#world.elect();
    leader.scanner.done.catch((error: unknown) => (this.#fatal = error));
    this.#leaders.push(leader);
  }

  #judge(): void {
    assert.equal(this.#fatal, undefined, 'a scan has ended its member');
    const { scanner } = this.#leader;
    const { isLoading, storeProblem } = scanner.status();
    if (isLoading || storeProblem?.startsWith('earlier') === true) return;
    const report = scanner.report();
    if (report !== undefined) this.#judgeReport(report);
    const stored = this.#stored;
    if (stored === undefined) return;
    assert.ok(report !== undefined && report.number >= stored.number, 'a stored report is lost');
    assert.deepEqual(pointsOf(report.history)[0], pointsOf(stored.history)[0], 'the history is lost');
    assert.ok(report.totals.damagedStreams >= stored.totals.damagedStreams, 'damage is forgotten');
    const others = alarmKinds(this.#leader).filter((kind) => kind !== 'HELD_STREAMS_DAMAGED');
    assert.deepEqual(others.slice(0, 2), ['STREAMS_DAMAGED', 'RESIDUE_FOUND']);
  }

  #judgeReport({ totals, streams, history, startMs, incompleteReason }: ScanReport): void {
    const objectsIn = (prefixes: readonly string[]): number =>
      prefixes.reduce((sum, prefix) => sum + this.#world.bucket.versionCount(prefix), 0);
    const prefixesOf = (isDeleted: boolean): string[] =>
      this.#streams.filter((each) => this.#deleted.has(each) === isDeleted).map(({ prefix }) => prefix);
    const counts = [
      ['live objects', totals.live.objects, objectsIn(prefixesOf(false))],
      ['deleted objects', totals.deleted.objects, objectsIn(prefixesOf(true))],
      ['residue', totals.residue.objects, objectsIn(this.#residue)],
      ['streams', totals.streams, this.#streams.length],
      ['damaged streams', totals.damagedStreams, this.#damaged.size],
    ] as const;
    const isExact = startMs >= this.#changedMs && incompleteReason === undefined;
    for (const [what, found, truth] of counts)
      assert.ok(isExact ? found === truth : found <= truth, `${what}: ${found} instead of ${truth}`);
    const alarm = this.#leader.scanner.alarms().find(({ kind }) => kind === 'HELD_STREAMS_DAMAGED');
    if (isExact || alarm !== undefined) assert.deepEqual(alarm?.subjects ?? [], this.#erased, 'held streams');
    assert.equal(new Set(streams.map(({ incarnation }) => incarnation)).size, streams.length);
    assert.ok(streams.length <= this.#world.limits.streamsMax && pointsOf(history).length <= POINTS_MAX);
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #below(end: number): number {
    return Math.floor(this.#random.next() * end);
  }
}
