/** One machine with a Parseable node: a disk, a clock with an error, and at most one process, which may crash and restart. */
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { delay } from '../../../src/shared/clock.js';
import { STORE_LOCATION, type SimulatedBucket } from '../object-store.js';
import type { Prng } from '../prng.js';
import { ProcessScope } from '../process-scope.js';
import type { Scheduler } from '../scheduler.js';
import { MachineClock, SimulatedClock } from '../simulated-clock.js';
import type { Trace } from '../trace.js';
import { BucketAccess } from './bucket-access.js';
import type { BucketIncarnation, Incarnations } from './incarnations.js';
import { IngestProcess, type Entry } from './ingest-process.js';
import {
  deletedBy,
  type NodeAnswer,
  type NodeProcess,
  type NodeRequest,
  type ProcessDeps,
} from './node-process.js';
import type { ParseableTimes } from './plan.js';
import { QueryProcess, type RegisteredNode } from './query-process.js';
import { Staging } from './staging.js';

export type ParseableKind = 'ingest' | 'query' | 'standalone';

export interface ParseableNodeDeps {
  readonly host: string;
  readonly kind: ParseableKind;
  readonly deletesInBackground: boolean;
  /** Applies only to a query node. */
  readonly hasHotTier?: boolean;
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly trace: Trace;
  readonly bucket: SimulatedBucket;
  /** The location that the node reports for its store. Default: that of Sexton's store. */
  readonly store?: string | undefined;
  readonly times: ParseableTimes;
  readonly incarnations: Incarnations;
  readonly clockErrorMs: number;
  /** All nodes that have ever registered in the bucket. */
  readonly registered: () => readonly RegisteredNode[];
  /** Calls another node. */
  readonly call: (url: string, request: NodeRequest, scope: ProcessScope) => Promise<NodeAnswer | undefined>;
}

/** A request that the node executes late, whether or not its caller still waits. */
export interface Stall {
  /** Only the time in which the process runs counts. */
  readonly forMs: number;
  /** A freeze up to this long counts too: it fits between two requests of the helper, so nobody can tell it from a slow delete. */
  readonly unseenFreezeMs: number;
  /** The caller loses its connection at once. */
  readonly isReset: boolean;
}

interface Running {
  readonly clock: SimulatedClock;
  readonly scope: ProcessScope;
  readonly process: NodeProcess;
  readonly deathListeners: Set<() => void>;
}

/** A failed start is repeated after this time, like by a supervisor. */
const RESTART_MS = 100;
const STALL_STEP_MS = 1_000;

export class ParseableNode {
  /** Called when the delete of a stream reaches the machine. */
  onDeleteArrives: (name: string) => Stall | undefined = () => undefined;
  /** Called when the process begins to execute it. */
  onDeleteBegins: (name: string) => void = () => undefined;
  readonly #deps: ParseableNodeDeps;
  readonly #clock: MachineClock;
  readonly staging: Staging;
  #running: Running | undefined;
  #processes = 0;

  constructor(deps: ParseableNodeDeps) {
    this.#deps = deps;
    this.#clock = new MachineClock(deps.scheduler);
    this.staging = new Staging(deps.host);
  }

  get host(): string {
    return this.#deps.host;
  }

  get kind(): ParseableKind {
    return this.#deps.kind;
  }

  get url(): string {
    return urlOf(this.#deps.host);
  }

  get isUp(): boolean {
    return this.#running !== undefined && !this.#running.scope.isPaused;
  }

  /** The stream in the memory of a node that accepts events. */
  entryOf(name: string): Entry | undefined {
    const process = this.#running?.process;
    return process instanceof IngestProcess ? process.entryOf(name) : undefined;
  }

  /** The incarnation in the memory of a node of any kind. */
  incarnationOf(name: string): BucketIncarnation | undefined {
    const process = this.#running?.process;
    return process instanceof QueryProcess ? process.incarnationOf(name) : this.entryOf(name)?.incarnation;
  }

  start(): void {
    if (this.#running !== undefined) return;
    const { host, random, scheduler, bucket, trace, clockErrorMs } = this.#deps;
    const scope = new ProcessScope(`${host}.${++this.#processes}`);
    // The remaining error after NTP has set the clock at the start of the machine.
    this.#clock.offsetMs = random.between(-clockErrorMs, clockErrorMs);
    const clock = new SimulatedClock(scheduler, scope, this.#clock);
    const access = new BucketAccess({
      bucket,
      caller: { scope, label: host },
      clock,
      random,
    });
    const process = this.#process({
      ...this.#deps,
      id: host,
      scope,
      bucket: access,
      store: this.#deps.store ?? STORE_LOCATION,
      clock,
      nowMs: () => scheduler.nowMs,
      note: (text) => trace.write(host, text),
    });
    trace.write(host, () => `starts, life ${this.#processes}`);
    this.#running = { clock, scope, process, deathListeners: new Set() };
    process.start().catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError)) throw error;
      this.kill();
      scheduler.after(RESTART_MS, () => this.start());
    });
  }

  kill(): void {
    const running = this.#running;
    if (running === undefined) return;
    this.#deps.trace.write(this.host, 'dies');
    this.#running = undefined;
    running.scope.kill();
    for (const listener of running.deathListeners) listener();
  }

  pause(): void {
    this.#deps.trace.write(this.host, 'stops (SIGSTOP)');
    this.#running?.scope.pause();
  }

  resume(): void {
    if (this.#running?.scope.isPaused === true) this.#running.scope.resume();
  }

  /**
   * Handles a request. `broken` is called if the process dies before its answer. Returns false if no process listens.
   * `heardMs`: the time at which the process began to handle the request.
   */
  receive(
    request: NodeRequest,
    answer: (given: NodeAnswer, heardMs: number) => void,
    broken: () => void,
  ): boolean {
    const deleted = deletedBy(request);
    const stall = deleted === undefined ? undefined : this.onDeleteArrives(deleted);
    const running = this.#running;
    if (running === undefined) return false;
    running.deathListeners.add(broken);
    if (stall?.isReset === true) broken();
    const execute = async (): Promise<void> => {
      if (stall !== undefined) await this.#waitOut(stall, running.clock);
      const heardMs = this.#deps.scheduler.nowMs;
      if (deleted !== undefined) this.onDeleteBegins(deleted);
      const given = await running.process.handle(request);
      running.deathListeners.delete(broken);
      answer(given, heardMs);
    };
    running.scope.enter(() => void execute());
    return true;
  }

  async #waitOut({ forMs, unseenFreezeMs }: Stall, clock: SimulatedClock): Promise<void> {
    for (let leftMs = forMs; leftMs > 0;) {
      const stepMs = Math.min(leftMs, STALL_STEP_MS);
      const startMs = this.#deps.scheduler.nowMs;
      await delay(clock, stepMs);
      const frozenMs = Math.max(0, this.#deps.scheduler.nowMs - startMs - stepMs);
      leftMs -= stepMs + (frozenMs <= unseenFreezeMs ? frozenMs : 0);
    }
  }

  #process(deps: ProcessDeps): NodeProcess {
    const { kind, registered, call } = this.#deps;
    if (kind !== 'query') {
      return new IngestProcess({ ...deps, staging: this.staging, standalone: kind === 'standalone' });
    }
    return new QueryProcess({
      ...deps,
      hasHotTier: this.#deps.hasHotTier === true,
      registered,
      call: (url, request) => call(url, request, deps.scope),
    });
  }
}

export function urlOf(host: string): string {
  return `http://${host}:8000`;
}
