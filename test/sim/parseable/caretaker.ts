/**
 * An operator who handles everything that waits for one: deleted streams that the last look holds back, purges that found a new
 * incarnation or unclear metadata, and sweeps that found something other than late uploads.
 * The operator discards data that was written after a tombstone, removes metadata of
 * deleted incarnations, and adopts living streams. Real operators know which streams are in use. The simulated one asks the oracle.
 */
import {
  incarnationOfMetadata,
  SKEW_MS,
} from '../../../src/service/bucket-layout/incarnation-of-metadata.js';
import { parseStreamMetadata } from '../../../src/service/bucket-layout/parseable/stream-metadata.js';
import { wasDiscarded } from '../../../src/service/catalog/streams/milestones.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { delay } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { SimulatedBucket } from '../object-store.js';
import { ProcessScope } from '../process-scope.js';
import type { Scheduler } from '../scheduler.js';
import { SimulatedClock } from '../simulated-clock.js';
import type { Trace } from '../trace.js';
import { isDraining } from './guard-faults.js';
import { isParquet, markerKey, nameOf } from './layout.js';
import type { ParseableNode } from './node.js';

export interface CaretakerDeps {
  readonly client: SextonClient;
  readonly streams: () => readonly StreamRecord[];
  /** The keys of metadata, divided by whether it may be deleted. */
  readonly metadataBelow: (prefix: string) => {
    readonly living: readonly string[];
    readonly dead: readonly string[];
  };
  /** The times of creation that the nodes report for a stream in their memory. */
  readonly heldCreatedMs: (name: string) => readonly number[];
  readonly nodes: readonly ParseableNode[];
  /** The purge could not wait for the node, because it was released or had never had a session. */
  readonly hasMissed: (node: ParseableNode, stream: StreamRecord) => boolean;
  /** A client created the name again during the purge, which has spared that stream. */
  readonly hasSpared: (stream: StreamRecord) => boolean;
  /** The faults have ended: no hold or pause is wanted any more. */
  readonly isHealed: () => boolean;
  /** Called before an adoption is requested. */
  readonly adopting: (name: string) => void;
  /** Called when a stream needs the operator, with the reason. */
  readonly stepsIn: (stream: StreamRecord, step: string) => void;
  readonly bucket: SimulatedBucket;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
}

export const CARETAKER = 'caretaker';
const FOR_OPERATORS: ReadonlySet<string> = new Set(['STREAM_REBORN', 'METADATA_UNCLEAR']);
/** The operator asks about a stream that is still DELETED this long after its grace period. */
const OVERDUE_MS = 3_000;

export class Caretaker {
  readonly #deps: CaretakerDeps;
  readonly #clock: SimulatedClock;
  readonly #scope = new ProcessScope(CARETAKER);
  readonly #reasons = new Set<string>();
  /** By name: the attempts of its purge at the last restart. */
  readonly #restartedAt = new Map<string, number>();
  #everyMs = 0;

  constructor(deps: CaretakerDeps) {
    this.#deps = deps;
    this.#clock = new SimulatedClock(deps.scheduler, this.#scope);
  }

  /** Each reason counts once, so that the totals of many runs are numbers of worlds. */
  get counts(): Readonly<Record<string, number>> {
    const names = [...this.#reasons].map((reason) => `worlds with an operator: ${reason}`);
    if (names.length > 0) names.push('worlds with an operator');
    return Object.fromEntries(names.map((name) => [name, 1]));
  }

  /** Runs until the end of the world. */
  start(everyMs: number): void {
    const isRunning = this.#everyMs > 0;
    this.#everyMs = everyMs;
    if (!isRunning) void this.#run();
  }

  async #run(): Promise<never> {
    for (;;) {
      await delay(this.#clock, this.#everyMs);
      for (const stream of this.#deps.streams()) {
        try {
          await this.#attend(stream);
        } catch (error) {
          // The stream is checked again later.
          if (!(error instanceof SextonError || error instanceof ObjectStoreError)) throw error;
        }
      }
    }
  }

  async #attend(stream: StreamRecord): Promise<void> {
    const { client, trace } = this.#deps;
    const { name, incarnation, state, purge } = stream;
    if (this.#deps.isHealed()) {
      if (stream.hold !== undefined) await client.guards.release({ name, incarnation });
      if (purge.paused) await client.resumePurges({ name, incarnation });
    }
    const obstacle = purge.discardNewWrites ? undefined : await this.#obstacleOf(stream);
    if (obstacle !== undefined) {
      trace.write(CARETAKER, () => `gives up new writes of ${name}#${incarnation}: ${obstacle}`);
      this.#stepIn(stream, `${state}, ${obstacle}`);
      await client.retryPurge({ name, incarnation, discardNewWrites: true });
    }
    if (state === 'PURGING') this.#restartIfMarked(stream);
    if (state === 'PURGED' && this.#isUnclear(stream)) await this.#decide(stream);
    if (state === 'PURGED') await this.#restartIfAsked(stream);
  }

  /** A query node repeats a failed delete only when it starts. The operator follows the advice of the purge, once for each failure. */
  #restartIfMarked({ name, purge }: StreamRecord): void {
    const { nodes, trace } = this.#deps;
    const query = nodes.find(({ kind, isUp }) => kind === 'query' && isUp);
    if (query === undefined || purge.phase !== 'RETRYING' || !purge.lastError?.includes(markerKey(name)))
      return;
    if (this.#restartedAt.get(name) === purge.attempts) return;
    this.#restartedAt.set(name, purge.attempts);
    trace.write(CARETAKER, () => `restarts ${query.host} because of the marker of ${name}`);
    this.#reasons.add('PURGING, restarts a query node for its marker');
    query.kill();
    query.start();
  }

  /** Only the alarm makes the operator restart a node. */
  async #restartIfAsked(stream: StreamRecord): Promise<void> {
    const { client, trace, nodes, isHealed } = this.#deps;
    const { name } = stream;
    const holder = nodes.find(
      (node) =>
        (node.entryOf(name) ?? node.incarnationOf(name)) !== undefined &&
        this.#reasonToKeep(node, stream) !== undefined,
    );
    if (holder === undefined || !isHealed()) return;
    const { alarms } = await client.leaderStatus();
    if (
      !alarms.some(
        ({ message }) =>
          message.includes(`${holder.url}: still has purged streams`) && message.includes(name),
      )
    )
      return;
    trace.write(CARETAKER, () => `restarts ${holder.host} because of ${name}`);
    this.#reasons.add(`PURGED, restarts a node ${this.#reasonToKeep(holder, stream)}`);
    holder.kill();
    holder.start();
  }

  /** Why the node may still have the purged stream. In any other case, nobody restarts it, and its alarm fails the run. */
  #reasonToKeep(node: ParseableNode, stream: StreamRecord): string | undefined {
    if (this.#deps.hasMissed(node, stream)) return 'that had no session';
    if (node.kind === 'standalone') return wasDiscarded(stream) ? 'after a discard' : undefined;
    return this.#deps.hasSpared(stream) ? 'beside a new stream of the name' : undefined;
  }

  #stepIn(stream: StreamRecord, step: string): void {
    this.#reasons.add(step);
    this.#deps.stepsIn(stream, step);
  }

  /** Why the purge waits for an operator. Undefined: it does not. */
  async #obstacleOf(stream: StreamRecord): Promise<string | undefined> {
    const { state, purge } = stream;
    if (state === 'DELETED') return this.#heldBackFor(stream);
    if (state !== 'PURGING') return undefined;
    if (FOR_OPERATORS.has(purge.blockedReason)) return purge.blockedReason;
    return this.#stopsHelper(stream) ? 'the helper waits' : undefined;
  }

  /** Only the leader knows the result of its last look. */
  async #heldBackFor({ incarnation, purgeAfterMs = Infinity }: StreamRecord): Promise<string | undefined> {
    if (this.#clock.wallMs() < purgeAfterMs + OVERDUE_MS) return undefined;
    const { purges } = await this.#deps.client.listPurgesPage({ phases: ['BLOCKED'] });
    const reason = purges.find(({ stream }) => stream.incarnation === incarnation)?.stream.purge
      ?.blockedReason;
    return reason !== undefined && FOR_OPERATORS.has(reason) ? reason : undefined;
  }

  /** A node holds a stream that was created so soon after the tombstone that the helper does not decide. */
  #stopsHelper(stream: StreamRecord): boolean {
    const { name, deleteTimeMs = Infinity } = stream;
    const isUnclear = (createdMs: number): boolean =>
      createdMs > deleteTimeMs && createdMs <= deleteTimeMs + SKEW_MS;
    return isDraining(stream) && this.#deps.heldCreatedMs(name).some(isUnclear);
  }

  /** The condition for the alarm about a sweep. */
  #isUnclear({ prefix, incarnation, deleteTimeMs, purge, purgeTimeMs, sweep }: StreamRecord): boolean {
    if (sweep.nextTimeMs === undefined || sweep.nextTimeMs > this.#clock.wallMs()) return false;
    const isOwned = this.#deps
      .streams()
      .some((other) => other.prefix === prefix && other.incarnation > incarnation);
    if (isOwned) return false;
    const { living, dead } = this.#deps.metadataBelow(prefix);
    const files = [...living, ...dead].map((key) => ({
      key,
      metadata: parseStreamMetadata(this.#deps.bucket.contents.current(key)?.body ?? new Uint8Array()),
    }));
    const times = { deletedMs: deleteTimeMs!, purgeBeganMs: purge.beginTimeMs, purgedMs: purgeTimeMs };
    const { kind } = incarnationOfMetadata(files, times);
    // Data beside metadata of the deleted incarnation looks like a stream that was copied back.
    const hasData = (): boolean => this.#deps.bucket.versions(prefix).some(({ key }) => isParquet(key));
    return kind === 'unclear' || (kind === 'dead' && hasData());
  }

  async #decide(stream: StreamRecord): Promise<void> {
    const { name, prefix } = stream;
    const { client, bucket, trace, metadataBelow, adopting } = this.#deps;
    const { living, dead } = metadataBelow(prefix);
    if (living.length > 0) {
      trace.write(CARETAKER, () => `adopts ${name}`);
      adopting(name);
      await client.adoptStream({ name, prefix, as: 'ACTIVE', execute: true });
      this.#stepIn(stream, 'PURGED, adopts a living stream');
      return;
    }
    const store = bucket.store(this.#scope, CARETAKER, this.#clock);
    for (const key of dead) {
      trace.write(CARETAKER, () => `removes ${key}, metadata of a dead life of ${nameOf(key)}`);
      await store.deleteObject(key, { signal: new AbortController().signal });
      this.#stepIn(stream, 'PURGED, removes dead metadata');
    }
  }
}
