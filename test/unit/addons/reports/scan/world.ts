/** A bucket, a catalog and a virtual clock, in which one leader after the other runs the real scan. */
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { CheckBudget } from '../../../../../src/addons/reports/check/budget.js';
import { IN_PROCESS_PARSER } from '../../../../../src/addons/reports/check/parse-file.js';
import type { Capabilities, ObjectStore } from '../../../../../src/service/objectstore/object-store.js';
import { OWNERSHIP_MARKER_KEY } from '../../../../../src/service/objectstore/reserved-keys.js';
import {
  SCAN_LIMITS,
  type ScanDeps,
  type ScanLimits,
  type ScanSettings,
} from '../../../../../src/addons/reports/scan/options.js';
import type { ScanReport } from '../../../../../src/addons/reports/scan/report.js';
import { Scanner } from '../../../../../src/addons/reports/scan/scanner.js';
import { SCAN_PREFIX } from '../../../../../src/service/objectstore/reserved-keys.js';
import { nodeCatalog } from '../../../../../src/service/server/audit/audit-catalog.js';
import { abortable } from '../../../../../src/shared/abort.js';
import { delay } from '../../../../../src/shared/clock.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger, type LogFields, type Logger } from '../../../../../src/shared/logger.js';
import { seededRandom, VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { MemoryObjectStore } from '../../../../support/memory-object-store.js';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

const ULID = '01J0ABCDEFGHJKMNPQRSTVWXYZ';
const SNAPSHOT = snapshotOf(0);

function snapshotOf(createdMs: number): string {
  const snapshot = { version: 'v2', manifest_list: [] };
  return JSON.stringify({ version: 'v7', 'created-at': new Date(createdMs).toISOString(), snapshot });
}

export interface Leader {
  readonly scanner: Scanner;
  /** Its node learns that it no longer leads. */
  readonly stop: () => void;
}

export class ScanWorld {
  readonly clock = new VirtualClock();
  readonly node = new FakeNode({ clock: this.clock });
  readonly bucket: MemoryObjectStore;
  /** The events in the logs of all leaders. */
  readonly events: LogFields[] = [];
  /** The keys that the scan has written. */
  readonly written: string[] = [];
  settings: ScanSettings = { everyMs: DAY_MS, requestsPerSecondMax: 50 };
  limits: ScanLimits = SCAN_LIMITS;
  budget = new CheckBudget(IN_PROCESS_PARSER);
  clusterUid = 'uid-1';
  bucketId: string | undefined = 'bucket-1';
  /** How long a write takes to reach the bucket. It arrives even if its sender has stopped. */
  writeDelayMs = (): number => 10;
  term = 0;
  readonly #listeners = new Set<(stream: StreamRecord | undefined) => void>();
  readonly #records = new Map<number, StreamRecord>();
  #files = 0;

  constructor(versioning: Capabilities['versioning'] = 'never') {
    this.bucket = new MemoryObjectStore({ clock: this.clock, versioning, pageKeys: 5 });
    this.mark(this.node.cluster.clusterId);
    this.bucket.put('.parseable/.parseable.json', '{"deployment_id":"1","server_mode":"All"}');
  }

  mark(clusterId: string): void {
    this.bucket.put(OWNERSHIP_MARKER_KEY, JSON.stringify({ cluster_id: clusterId, bucket_id: 'bucket-1' }));
  }

  /** A stream in Sexton's own layout, with `objects` objects of 100 bytes. */
  create(name: string, objects = 1, tenant = ''): StreamRecord {
    const stream = this.apply({ kind: 'createStream', tenant, name, prefix: undefined, labels: [] });
    this.grow(stream, objects);
    return stream;
  }

  /** A stream in Parseable's layout, with one snapshot. */
  createParseable(name: string, isDamaged: boolean): StreamRecord {
    const stream = this.apply({ kind: 'createStream', tenant: '', name, prefix: `${name}/`, labels: [] });
    this.setDamaged(stream, isDamaged);
    return stream;
  }

  setDamaged({ prefix }: StreamRecord, isDamaged: boolean): void {
    this.bucket.put(`${prefix}.stream/.stream.json`, isDamaged ? '{'.padEnd(SNAPSHOT.length) : SNAPSHOT);
  }

  /** A delete on Parseable's own port, and the next event of a shipper. */
  recreate({ prefix }: StreamRecord): void {
    for (const key of this.bucket.keys(prefix)) this.bucket.remove(key);
    this.bucket.put(`${prefix}.stream/.stream.json`, snapshotOf(this.clock.wallMs()));
  }

  hold({ tenant, name }: StreamRecord): StreamRecord {
    return this.apply({ kind: 'holdStream', tenant, name, incarnation: undefined, reason: 'case' });
  }

  grow({ prefix }: Pick<StreamRecord, 'prefix'>, objects: number): void {
    for (let nth = 0; nth < objects; nth++)
      this.bucket.put(
        `${prefix}date=2025-01-01/hour=01/minute=01/a.data.${ULID}-${this.#files++}.parquet`,
        100,
      );
  }

  delete({ tenant, name }: StreamRecord, gracePeriodMs = 0): StreamRecord {
    const rest = { incarnation: undefined, gracePeriodMs, ifRevision: undefined, allowMissing: false };
    return this.apply({ kind: 'markDeleted', tenant, name, ...rest });
  }

  apply(command: Parameters<FakeNode['apply']>[0]): StreamRecord {
    const stream = this.node.apply(command).stream!;
    this.#records.set(stream.incarnation, stream);
    for (const listener of this.#listeners) listener(stream);
    return stream;
  }

  /** Begins a new term. An earlier leader is deposed, but runs until it is stopped. */
  elect(): Leader {
    const { deps, stop } = this.nextTerm();
    return { scanner: new Scanner(deps), stop };
  }

  nextTerm(): { readonly deps: ScanDeps; readonly stop: () => void } {
    const { clock, node } = this;
    const term = ++this.term;
    const ending = new AbortController();
    const notLeader = new SextonError('NOT_LEADER', `term ${term} is over`);
    const deps: ScanDeps = {
      settings: this.settings,
      limits: this.limits,
      budget: this.budget,
      cluster: {
        clusterId: node.cluster.clusterId,
        term,
        stream: (incarnation) => this.#records.get(incarnation),
        ownerOf: (prefix) => [...this.#records.values()].findLast((record) => record.prefix === prefix),
        summary: () => ({ bucketId: this.bucketId }),
        onStreamChanged: (listener) => {
          this.#listeners.add(listener);
          return () => this.#listeners.delete(listener);
        },
        confirmLeadership: () => (term === this.term ? Promise.resolve() : Promise.reject(notLeader)),
      },
      clusterUid: () => this.clusterUid,
      catalog: nodeCatalog(node, clock),
      store: this.#store(`term ${term}`),
      capabilities: () => ({ versioning: this.bucket.versioning, deleteBatchMax: 1_000 }),
      takeTurn: () => Promise.resolve(),
      clock,
      random: seededRandom(term),
      logger: this.#logger(),
      metrics: { scanEnded: () => undefined },
      signal: ending.signal,
    };
    return { deps, stop: () => ending.abort(notLeader) };
  }

  /** Stops `leader`, and returns its successor when that has read the stored state. */
  async failOver(leader: Leader): Promise<Leader> {
    leader.stop();
    await this.clock.run(leader.scanner.done);
    const next = this.elect();
    await this.clock.runUntil(() => !next.scanner.status().isLoading);
    return next;
  }

  /** Requests a scan, and returns its report when that is stored. */
  async scan({ scanner }: Leader): Promise<ScanReport> {
    const number = await this.clock.run(scanner.scanNow());
    await this.clock.runUntil(() => (scanner.report()?.number ?? 0) >= number);
    await this.clock.advance(MINUTE_MS);
    return scanner.report()!;
  }

  eventsOf(name: LogFields['event']): LogFields[] {
    return this.events.filter(({ event }) => event === name);
  }

  /** Replaces a file of the scan. */
  putFile(key: string, bytes: Uint8Array): void {
    this.bucket.put(key, Buffer.from(bytes).toString('latin1'));
  }

  /** The memory store keeps texts, and does not list what is written through the port. */
  #store(caller: string): ObjectStore {
    const store = this.bucket.as(caller);
    return {
      ...store,
      putObject: async (key, body, _options, { signal }) => {
        signal.throwIfAborted();
        const fault = this.bucket.onRequest({ kind: 'put', key }, caller);
        const arrival = delay(this.clock, this.writeDelayMs()).then(() => {
          if (fault !== undefined && fault.appliedAfterMs === undefined) return;
          this.putFile(key, body);
          this.written.push(key);
        });
        await abortable(arrival, signal);
        if (fault !== undefined) throw fault.error;
      },
      getObject: async (key, call) => {
        const bytes = await store.getObject(key, call);
        return bytes && key.startsWith(SCAN_PREFIX)
          ? Buffer.from(Buffer.from(bytes).toString(), 'latin1')
          : bytes;
      },
    };
  }

  #logger(): Logger {
    const log = (fields: LogFields): void => void this.events.push(fields);
    return { ...silentLogger, info: log, warn: log, error: log };
  }
}

export function alarmKinds({ scanner }: Leader): string[] {
  return scanner.alarms().map(({ kind }) => kind);
}
