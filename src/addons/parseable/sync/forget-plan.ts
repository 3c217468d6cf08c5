/**
 * The streams that drain on one node, when to ask it next, and what its session may report. Pure: time and randomness
 * are arguments. node-worker.ts waits and sends the requests.
 *
 * - A stream is drained when the node has acknowledged it *and* has not held it for one upload deadline since. An
 *   upload that was in flight when the node forgot the stream may still arrive. The node is asked repeatedly during
 *   that time, because it takes a stream up again for any event that names it. Each such event restarts the deadline. A
 *   request with a lost answer may have hidden such an event: the deadline then restarts with the next answer. The same
 *   holds after a failure of the node, because a frozen node executes its uploads and requests when it continues.
 * - A node also loads its streams when it starts, and a short restart goes unnoticed. The report therefore blames clients
 *   only when the node has taken a stream up twice without a failure in between.
 * - The reported revision lies below the drain of every stream that is not drained, and never above what the catalog
 *   has shown. Streams that fail, or that the node has taken up again, are named separately instead. This may never end,
 *   and must not delay the purges of other streams (P5).
 * - An answer counts only for the tombstone that it was requested for, not for a later one of the same stream.
 * - A stream that failed waits for its own next try. The others continue.
 * - At most `tombstonesMax` streams wait at once. A stream that does not fit holds the reported revision down until
 *   the next listing: a full plan is late but forgets nothing. The same holds for streams that do not fit into the
 *   names of one report.
 *
 * States of a stream: ASK -> QUIET (asked repeatedly) -> removed. confirmation-plan.ts continues when its prefix is empty.
 */
import { backoffMs, type BackoffOptions } from '../../../shared/backoff.js';
import type { Random } from '../../../shared/random.js';
import { RequestSchedule } from './request-schedule.js';
import type { Report } from '../session-keeper.js';
import { DrainReport, type DrainingStream } from './drain-report.js';
import type { Tombstone } from '../catalog-step.js';

export interface ForgetPlanOptions {
  readonly uploadDeadlineMs: number;
  readonly backoff: BackoffOptions;
  readonly tombstonesMax: number;
}

/** The interval of repeated requests while a stream must stay quiet. For a short deadline, a quarter of it. */
const ASK_AGAIN_MS = 30_000;
export const FAILING_MAX = 5;
/**
 * Streams remembered as drained while they wait for other nodes. Beyond this limit, a listing leads to another request.
 */
const DRAINED_MAX = 100_000;

/** When to ask next about a stream that must stay quiet. */
export function askAgainTimeMs(answeredMs: number, quietSinceMs: number, uploadDeadlineMs: number): number {
  const lastMs = Math.max(answeredMs, quietSinceMs + uploadDeadlineMs);
  return Math.min(answeredMs + Math.min(ASK_AGAIN_MS, uploadDeadlineMs / 4), lastMs);
}

/** {@link ForgetPlan.due} returns it. The caller passes it back with the result. */
export interface ForgetRequest {
  readonly tombstone: Tombstone;
  /** Tries before this one. */
  readonly attempts: number;
  /** The node has already been without the stream once. */
  readonly wasForgotten?: boolean;
}

/** On the monotonic clock, except `wallMs`. */
export interface AnswerTimes {
  readonly askedMs: number;
  readonly answeredMs: number;
  readonly wallMs: number;
}

interface Task extends DrainingStream {
  hasAcknowledged: boolean;
  /** Since when the node has not been seen to hold the stream. Undefined: it must acknowledge first. */
  quietSinceMs: number | undefined;
  isTakenUp: boolean;
  clientSeenTimeMs: number | undefined;
  /** How often the node had failed when it last took this stream up. */
  nodeFailures: number;
  problem: string | undefined;
  attempts: number;
  /** The one request in flight. An answer to another one changes nothing. */
  request: ForgetRequest | undefined;
  /** The node may have received that request. */
  isSent: boolean;
}

export interface PlanCounts {
  /** Not acknowledged yet, or to be acknowledged again after a lost answer. */
  readonly pending: number;
  /** Acknowledged, but not quiet for long enough. */
  readonly settling: number;
  /** The part of both that the node has taken up again. */
  readonly takenUp: number;
  /** How often the node held a stream again after it had forgotten it. */
  readonly heldAgain: number;
  /** Prefixes of the first streams that have failed since their last answer. */
  readonly failing: readonly string[];
}

export class ForgetPlan {
  readonly #options: ForgetPlanOptions;
  readonly #random: Random;
  /** By prefix, which has one owner at a time (C1). */
  readonly #tasks = new Map<string, Task>();
  readonly #schedule = new RequestSchedule<Task>();
  readonly #draining = new DrainReport();
  readonly #failing = new Set<Task>();
  /**
   * Incarnations by prefix. Listings contain them until their purge begins, and they must not occupy space in the plan.
   */
  readonly #drained = new Map<string, number>();
  /** The lowest drain of the streams that did not fit. */
  #overflowFloor = Infinity;
  #overflowWhileListing = Infinity;
  #listed: Set<string> | undefined;
  #heldAgain = 0;
  #nodeFailures = 0;

  constructor(options: ForgetPlanOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  /** The node must forget this stream. The same tombstone again changes nothing. */
  require(tombstone: Tombstone, nowMs: number): void {
    const { prefix } = tombstone;
    this.#listed?.add(prefix);
    const known = this.#tasks.get(prefix);
    // A listing repeats earlier events.
    if (known !== undefined && known.tombstone.incarnation >= tombstone.incarnation) return;
    if (this.#drained.get(prefix) === tombstone.incarnation) return;
    if (known !== undefined) this.#remove(known);
    if (this.#tasks.size >= this.#options.tombstonesMax) {
      this.#overflow(tombstone.drainRevision);
      return;
    }
    const task: Task = {
      tombstone,
      hasAcknowledged: false,
      quietSinceMs: undefined,
      isTakenUp: false,
      clientSeenTimeMs: undefined,
      nodeFailures: 0,
      problem: undefined,
      attempts: 0,
      request: undefined,
      isSent: false,
    };
    this.#tasks.set(prefix, task);
    this.#draining.add(task);
    this.#putAt(task, nowMs);
  }

  /**
   * The node need not forget the prefix any more: it has a living owner. With `incarnation`: only that incarnation is
   * released.
   */
  release(prefix: string, incarnation?: number): void {
    const isMeant = (each: number): boolean => incarnation === undefined || each === incarnation;
    const drained = this.#drained.get(prefix);
    if (drained !== undefined && isMeant(drained)) this.#drained.delete(prefix);
    const task = this.#tasks.get(prefix);
    if (task !== undefined && isMeant(task.tombstone.incarnation)) this.#remove(task);
  }

  /** A complete listing begins. Streams that it does not contain are removed when it ends. */
  beginListing(): void {
    this.#listed = new Set();
    this.#overflowWhileListing = Infinity;
  }

  endListing(): void {
    const listed = this.#listed;
    if (listed === undefined) return;
    for (const [prefix, task] of this.#tasks) if (!listed.has(prefix)) this.#remove(task);
    for (const prefix of this.#drained.keys()) if (!listed.has(prefix)) this.#drained.delete(prefix);
    this.#listed = undefined;
    this.#overflowFloor = this.#overflowWhileListing;
    this.#overflowWhileListing = Infinity;
  }

  /** Some streams did not fit, and there is room again. */
  get wantsListing(): boolean {
    return this.#overflowFloor < Infinity && this.#tasks.size < this.#options.tombstonesMax / 2;
  }

  /** The next request to send. Pass it back by {@link acknowledged}, {@link failed} or {@link withdrawn}. */
  due(nowMs: number): ForgetRequest | undefined {
    const task = this.#schedule.take(nowMs);
    if (task === undefined) return undefined;
    task.request = { tombstone: task.tombstone, attempts: task.attempts, wasForgotten: task.hasAcknowledged };
    return task.request;
  }

  /** When {@link due} may return another request; Infinity = only after a change. */
  nextTimeMs(): number {
    return this.#schedule.nextTimeMs();
  }

  /** Whether the request is still needed: since {@link due}, time has passed and the catalog may have changed. */
  isWanted(request: ForgetRequest): boolean {
    return this.#taskOf(request) !== undefined;
  }

  /** The request is sent now. From here on the node may execute it, whether or not an answer arrives. */
  sent(request: ForgetRequest): void {
    const task = this.#taskOf(request);
    if (task !== undefined) task.isSent = true;
  }

  /** The node has answered. `held`: it held the stream until then. */
  acknowledged(request: ForgetRequest, held: boolean, { askedMs, answeredMs, wallMs }: AnswerTimes): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    task.request = undefined;
    task.isSent = false;
    task.attempts = 0;
    this.#setProblem(task, undefined);
    const { uploadDeadlineMs } = this.#options;
    if (held && task.hasAcknowledged) {
      task.quietSinceMs = answeredMs;
      this.#takeUp(task, wallMs);
    } else if (task.quietSinceMs === undefined) {
      // The node forgot the stream when it answered, at the latest. Until then it may have had uploads in flight.
      task.quietSinceMs = answeredMs;
      task.hasAcknowledged = true;
    } else if (askedMs >= task.quietSinceMs + uploadDeadlineMs) {
      this.#remove(task);
      if (this.#drained.size < DRAINED_MAX)
        this.#drained.set(request.tombstone.prefix, request.tombstone.incarnation);
      return;
    }
    this.#putAt(task, askAgainTimeMs(answeredMs, task.quietSinceMs, uploadDeadlineMs));
  }

  /** The whole node has failed, and may restart before its next answer. */
  nodeFailed(): void {
    this.#nodeFailures += 1;
    for (const task of this.#tasks.values()) task.quietSinceMs = undefined;
  }

  /** The node could not forget this stream. Other streams are not affected. */
  failed(request: ForgetRequest, nowMs: number, problem: string): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    this.#unanswered(task);
    task.attempts += 1;
    this.#setProblem(task, problem);
    this.#putAt(task, nowMs + backoffMs(this.#options.backoff, task.attempts, this.#random));
  }

  /** The request is repeated as soon as possible. `problem`: the whole node failed, perhaps only for this stream. */
  withdrawn(request: ForgetRequest, nowMs: number, problem?: string): void {
    const task = this.#taskOf(request);
    if (task === undefined) return;
    if (problem !== undefined) this.#setProblem(task, problem);
    this.#unanswered(task);
    this.#putAt(task, nowMs);
  }

  /**
   * See {@link DrainReport.at}. Also undefined while a stream that did not fit lies at or below the reported revision
   *.
   */
  report(viewRevision: number, reportedRevision: number): Report | undefined {
    const overflowFloor = Math.min(this.#overflowFloor, this.#overflowWhileListing);
    if (overflowFloor <= reportedRevision) return undefined;
    return this.#draining.at(Math.min(viewRevision, overflowFloor - 1), reportedRevision);
  }

  counts(): PlanCounts {
    let pending = 0;
    let takenUp = 0;
    let settling = 0;
    for (const { quietSinceMs, isTakenUp } of this.#tasks.values()) {
      if (quietSinceMs === undefined) pending += 1;
      else settling += 1;
      if (isTakenUp) takenUp += 1;
    }
    const failing = Array.from(this.#failing, ({ tombstone }) => tombstone.prefix).slice(0, FAILING_MAX);
    return { pending, settling, takenUp, heldAgain: this.#heldAgain, failing };
  }

  #taskOf(request: ForgetRequest): Task | undefined {
    const task = this.#tasks.get(request.tombstone.prefix);
    return task?.request === request ? task : undefined;
  }

  #takeUp(task: Task, wallMs: number): void {
    if (task.isTakenUp && task.nodeFailures === this.#nodeFailures) task.clientSeenTimeMs = wallMs;
    task.isTakenUp = true;
    task.nodeFailures = this.#nodeFailures;
    this.#heldAgain += 1;
    this.#draining.changed();
  }

  #setProblem(task: Task, problem: string | undefined): void {
    if (task.problem !== problem) this.#draining.changed();
    task.problem = problem;
    if (problem === undefined) this.#failing.delete(task);
    else this.#failing.add(task);
  }

  #putAt(task: Task, atMs: number): void {
    this.#schedule.put(task, task.quietSinceMs === undefined ? 'first' : 'again', atMs);
  }

  #remove(task: Task): void {
    this.#tasks.delete(task.tombstone.prefix);
    this.#schedule.remove(task);
    this.#failing.delete(task);
    this.#draining.remove(task);
  }

  /** The node may have taken the stream up again and forgotten it with this request, unseen. */
  #unanswered(task: Task): void {
    task.request = undefined;
    if (task.isSent) task.quietSinceMs = undefined;
    task.isSent = false;
  }

  #overflow(drainRevision: number): void {
    if (this.#listed === undefined) this.#overflowFloor = Math.min(this.#overflowFloor, drainRevision);
    else this.#overflowWhileListing = Math.min(this.#overflowWhileListing, drainRevision);
  }
}
