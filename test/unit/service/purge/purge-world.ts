/**
 * A bucket, a catalog and successive leaders in virtual time, with an oracle that checks every request with
 * an effect when it is sent: was the stream PURGING (P1), did a confirmation of leadership begin after the batch
 * was prepared (P2), was all data gone before metadata (P7), is no key of a new incarnation among them (P12). `assertClean`
 * also proves that leaders leave nothing behind: no timer, no listener.
 */
import { expect } from 'vitest';
import { lifecycleStateOf } from '../../../../src/service/catalog/lifecycle.js';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { startPurger, type Purger, type PurgerDeps } from '../../../../src/service/purge/purger.js';
import type { Logger } from '../../../../src/shared/logger.js';
import { seededRandom, TimerCount, VirtualClock } from '../../../support/clocks.js';
import { FakeCatalog, FakeLeader } from '../../../support/fake-purge-cluster.js';
import type { StoreRequest } from '../../../support/memory-bucket.js';
import {
  MemoryObjectStore,
  type MemoryStoreOptions,
  type RequestFault,
} from '../../../support/memory-object-store.js';

export interface Term {
  readonly leader: FakeLeader;
  readonly purger: Purger;
  readonly timers: TimerCount;
}

const DAY_MS = 86_400_000;

/** The metadata that a writer creates with a stream at this time. */
export function streamJson(createdMs: number, more: object = {}): string {
  return JSON.stringify({ 'created-at': new Date(createdMs).toISOString(), ...more });
}

export type WorldOptions = Omit<MemoryStoreOptions, 'clock'> & {
  readonly seed?: number;
  readonly level?: number;
};

export class PurgeWorld {
  readonly clock = new VirtualClock();
  readonly store: MemoryObjectStore;
  readonly catalog: FakeCatalog;
  readonly random: { next(): number };
  readonly terms: Term[] = [];
  readonly violations: string[] = [];
  readonly logged: { readonly level: string; readonly message: string }[] = [];
  /** Faults that the test adds. */
  onRequest: (request: StoreRequest, caller: string) => RequestFault | undefined = () => undefined;

  constructor(options: WorldOptions = {}) {
    this.store = new MemoryObjectStore({ ...options, clock: this.clock });
    this.catalog = new FakeCatalog(this.clock, options.level);
    this.random = seededRandom(options.seed ?? 1);
    this.store.onSend = ({ caller, preparedSequence, sentSequence, targets }) => {
      const confirmed = this.#leaderOf(caller).confirmations.find(
        ({ begunSequence, endedSequence }) =>
          begunSequence > preparedSequence && endedSequence < sentSequence,
      );
      if (confirmed === undefined)
        this.violations.push(`P2: ${caller} sent a batch that nobody confirmed after its prepare`);
      else this.#checkLook(targets[0]?.key ?? '', caller, confirmed.endedSequence);
      for (const { key } of targets) this.#checkKey(key, caller);
    };
    this.store.onRequest = (request, caller) => {
      if (request.kind === 'abort') this.#checkKey(request.upload.key, caller);
      return this.onRequest(request, caller);
    };
  }

  #leaderOf(caller: string): FakeLeader {
    const term = this.terms.find(({ leader }) => leader.name === caller);
    if (term === undefined) throw new Error(`no such leader: ${caller}`);
    return term.leader;
  }

  /** P12: below a reusable prefix, the metadata is read again after the round trip. */
  #checkLook(key: string, caller: string, confirmedSequence: number): void {
    const owner = this.owners.findLast(({ prefix }) => key.startsWith(prefix));
    if (owner === undefined || !owner.prefixReusable) return;
    const record = this.catalog.stream(owner.incarnation);
    if (record?.state === 'PURGING' && record.purge.discardNewWrites) return;
    const looked = this.store.requests.findLast(
      ({ caller: by, request }) =>
        by === caller && request.kind === 'listObjects' && request.prefix === `${owner.prefix}.stream`,
    );
    if ((looked?.sequence ?? -1) < confirmedSequence)
      this.violations.push(`P12: ${caller} deletes ${key} without a look after its round trip`);
  }

  #checkKey(key: string, caller: string): void {
    const owners = this.owners.filter(
      ({ prefix, name }) => key.startsWith(prefix) || key === `pstats/.stream/checkpoints/${name}.json`,
    );
    const alive = owners.find(({ incarnation }) => {
      const state = this.catalog.stream(incarnation)?.state;
      return state === 'ACTIVE' || state === 'DELETED';
    });
    if (this.newIncarnation.has(key))
      this.violations.push(`P12: ${caller} deletes ${key} of a new incarnation`);
    const owner = alive ?? owners.at(-1);
    if (owner === undefined) {
      this.violations.push(`${caller} deletes ${key}, which no stream owns`);
      return;
    }
    const state = lifecycleStateOf(this.catalog.stream(owner.incarnation));
    if (state !== 'PURGING' && state !== 'PURGED')
      this.violations.push(`P1: ${caller} deletes ${key} of a stream that is ${state}`);
    if (this.catalog.stream(owner.incarnation)?.hold !== undefined)
      this.violations.push(`P13: ${caller} deletes ${key} of a held stream`);
    const metadata = `${owner.prefix}.stream/`;
    if (!key.startsWith(metadata)) return;
    // Allowed: data that a late writer adds after the listing without data (its keys contain `late`), or a new incarnation after the
    // last look. A folder marker above the metadata is not data.
    const isData = (other: string): boolean => !other.startsWith(metadata) && !metadata.startsWith(other);
    const data = this.store
      .keys(owner.prefix)
      .find((other) => isData(other) && !other.includes('/late') && !this.newIncarnation.has(other));
    if (data !== undefined) this.violations.push(`P7: ${caller} deletes ${key} while ${data} is there`);
  }

  readonly owners: StreamRecord[] = [];
  /** Keys of an incarnation that began without the catalog. */
  readonly newIncarnation = new Set<string>();

  /** A stream with `objects` data objects and two of metadata. */
  stream(name: string, objects: number, prefix?: string): StreamRecord {
    const record = this.catalog.create(name, prefix);
    this.owners.push(record);
    this.store.put(`${record.prefix}.stream/.stream.json`, streamJson(this.clock.wallMs() - DAY_MS));
    this.store.put(`${record.prefix}.stream/.schema`);
    for (let at = 0; at < objects; at++) {
      const number = String(at).padStart(7, '0');
      // In a folder of Parseable, any other name is a stray file.
      const file = prefix === undefined ? number : `hour=00/minute=00/${number}.data`;
      this.store.put(`${record.prefix}date=2026-01-01/${file}.parquet`);
    }
    return record;
  }

  /** Simulates an ingest node that receives an event for an unknown stream: it writes metadata first, then data. */
  recreate(prefix: string, objects = 2): readonly string[] {
    const metadata = `${prefix}.stream/.ingestor.node.stream.json`;
    this.store.put(metadata, streamJson(this.clock.wallMs()));
    const keys = Array.from({ length: objects }, (_, at) => `${prefix}date=2026-02-01/new-${at}.parquet`);
    for (const key of keys) this.store.put(key);
    for (const key of [metadata, ...keys]) this.newIncarnation.add(key);
    return [metadata, ...keys];
  }

  lead(
    options: PurgerDeps['options'] = {},
    more: Partial<
      Pick<
        PurgerDeps,
        | 'metrics'
        | 'sweepAfterMs'
        | 'recreatedPolicy'
        | 'takeOverBucketFrom'
        | 'bucketReplaces'
        | 'store'
        | 'clock'
        | 'committedAheadMs'
        | 'tracer'
        | 'requestScan'
      >
    > = {},
  ): Term {
    const leader = new FakeLeader(this.catalog, () => this.store.nextSequence++);
    const timers = new TimerCount(this.clock);
    const purger = startPurger({
      cluster: leader,
      store: this.store.as(leader.name),
      clock: timers,
      random: this.random,
      logger: this.#logger(),
      options,
      signal: leader.signal,
      ...more,
    });
    const term = { leader, purger, timers };
    this.terms.push(term);
    return term;
  }

  state(stream: StreamRecord): StreamRecord['state'] | undefined {
    return this.catalog.stream(stream.incarnation)?.state;
  }

  phase(stream: StreamRecord): string | undefined {
    return this.catalog.stream(stream.incarnation)?.purge.phase;
  }

  async until(stream: StreamRecord, state: StreamRecord['state'], withinMs?: number): Promise<void> {
    await this.clock.runUntil(() => this.state(stream) === state, withinMs);
  }

  async untilPhase(stream: StreamRecord, phase: string, withinMs?: number): Promise<void> {
    await this.clock.runUntil(() => this.phase(stream) === phase, withinMs);
  }

  /** Deposes every leader, and checks the oracle and that nothing is left running. */
  async assertClean(): Promise<void> {
    for (const { leader, purger, timers } of this.terms) {
      leader.depose();
      await this.clock.run(purger.done);
      expect(timers.active, `timers left by ${leader.name}`).toBe(0);
    }
    expect(this.catalog.listeners.size, 'listeners left').toBe(0);
    expect(this.violations).toEqual([]);
  }

  #logger(): Logger {
    const at = (level: string) => (_fields: object, message: string) => {
      this.logged.push({ level, message });
    };
    const logger: Logger = {
      debug: at('debug'),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
      child: () => logger,
    };
    return logger;
  }
}

/** A staged file of Parseable. Many objects with other names would be kept as a stream that was copied back. */
export const stagedKey = (nth: number): string =>
  `app/date=2026-01-01/hour=00/minute=00/n${nth}.data.01HZZZZZZZ0000000000000000.parquet`;
