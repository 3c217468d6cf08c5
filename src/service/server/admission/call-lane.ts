/**
 * The rule for overload: a call waits for its turn, and is refused before it begins, so a refused write was not proposed.
 *
 *   arrives ---> waits in a fair queue ---> in progress, within the window ---> answered
 *      |                  |
 *      +--> refused <-----+
 *
 * The lane predicts nothing, and judges only by how long calls have waited. A burst may wait for as long as its deadlines allow. Once
 * the lane has had to refuse, it is *overloaded* and keeps its queue short: a long one would answer no more calls, only later and with
 * more memory.
 */
import type { Timer } from '../../../shared/clock.js';
import { OPEN_CALLS_PER_CONNECTION_MAX } from '../limits.js';
import { CallWindow, type LeaveWindow, type WindowDeps, type WindowLimits } from './call-window.js';
import { FairQueue } from './fair-queue.js';

export interface ArrivingCall {
  /** How long its caller waits from now on. Infinity: without end. */
  readonly timeoutMs: number;
  /** True when nobody waits for the answer any more. */
  readonly isGone: () => boolean;
  readonly begin: (waitedMs: number) => void;
  /** Undefined: it is never refused, because it is part of a stream that reads no more while too many wait. */
  readonly refuse?: () => void;
}

export interface LaneDeps extends WindowDeps {
  /** See `LoopBudget`. */
  readonly defer: (step: () => void) => void;
  /** A caller that still waited was refused. */
  readonly onRefused: (caller: unknown) => void;
}

export interface LaneLimits extends WindowLimits {
  /** Default: {@link CALLS_PER_STEP}. */
  readonly callsPerStep?: number;
  /**
   * For calls whose clients give up without having sent a deadline. Once the queue is this old, the newest caller goes first. In their
   * order, all calls would begin just before they are given up, and none would succeed.
   */
  readonly inOrderMsMax?: number;
}

interface Waiting {
  readonly caller: unknown;
  readonly call: ArrivingCall;
  readonly arrivedMs: number;
  /** Infinity: it may wait until its deadline is near. */
  readonly waitMsMax: number;
}

/** The calls that begin in one step of the loop's budget. */
export const CALLS_PER_STEP = 16;
/** Bounds the memory. Beyond it, only callers with less than an equal share may add calls. */
export const WAITING_MAX = 10_000;
/** Near the limit of a connection. Beyond that limit calls wait in the client, where the node cannot see their deadlines pass. */
const CONNECTION_BACKLOG_MAX = (OPEN_CALLS_PER_CONNECTION_MAX * 3) / 4;
/** The share of its timeout in which a call must be answered. The rest is for the network. */
const USABLE_SHARE = 0.9;
/** A shorter wait is no sign of overload. It is also the interval at which waiting calls are reviewed. */
const SHORT_WAIT_MS = 100;
/** At each review. A caller's demand is therefore that of about the last second. */
const DEMAND_FADING = 0.9;
/** Counted from the last refusal. */
const OVERLOAD_ENDS_MS = 2_000;

export class CallLane {
  readonly #deps: LaneDeps;
  readonly #limits: LaneLimits;
  readonly #window: CallWindow;
  readonly #queue = new FairQueue<Waiting>();
  /** Calls that have left the queue, and whose refusal is not sent yet. */
  readonly #late: Waiting[] = [];
  /** The calls that may still begin before the next step. Undefined: no step is planned. */
  #room: number | undefined;
  #review: Timer | undefined;
  #overloadedUntilMs = -Infinity;

  constructor(deps: LaneDeps, limits: LaneLimits) {
    this.#limits = limits;
    this.#deps = deps;
    this.#window = new CallWindow(deps, limits);
  }

  get waitingCount(): number {
    return this.#queue.size;
  }

  /** Whether to refuse a call that has just arrived. It is asked first, so that nothing is built for such a call. */
  refuses(caller: unknown, timeoutMs: number): boolean {
    if (this.#mayAdd(caller, timeoutMs)) return false;
    this.#overloadedUntilMs = this.#deps.clock.monotonicMs() + OVERLOAD_ENDS_MS;
    this.#queue.countDemand(caller);
    this.#deps.onRefused(caller);
    return true;
  }

  /** Begins the call now or later, or refuses it when its time is up. The calls of one caller begin in their order. */
  admit(caller: unknown, call: ArrivingCall): void {
    if (this.#queue.size === 0 && this.#takeRoom()) {
      call.begin(0);
      return;
    }
    const arrivedMs = this.#deps.clock.monotonicMs();
    // Under overload, every call would otherwise begin at its last moment, and many would miss it.
    const waitMsMax = arrivedMs < this.#overloadedUntilMs ? call.timeoutMs / 4 : Infinity;
    this.#queue.add(caller, { caller, call, arrivedMs, waitMsMax }, arrivedMs);
    if (this.#review !== undefined) return;
    this.#window.observe();
    this.#reviewLater();
  }

  /**
   * Counts a call as in progress until the result is called. Only the time in its handler counts, so that a caller cannot fill the
   * window by sending its request or reading its answer slowly.
   */
  enter(timeoutMs: number): LeaveWindow {
    const leave = this.#window.enter(timeoutMs);
    return (how) => {
      leave(how);
      if (this.#queue.size > 0) this.#planStep();
    };
  }

  /** Whether a caller may add another call. Only its own backlog counts against it. */
  #mayAdd(caller: unknown, timeoutMs: number): boolean {
    const queue = this.#queue;
    const backlog = queue.backlogOf(caller);
    if (backlog === undefined) return true;
    const { items, sinceMs } = backlog;
    const nowMs = this.#deps.clock.monotonicMs();
    // A backlog that still grows after a third of the timeout is more than a burst.
    const patienceMs =
      nowMs < this.#overloadedUntilMs
        ? Math.min(SHORT_WAIT_MS, timeoutMs / 20)
        : Math.max(SHORT_WAIT_MS, timeoutMs / 3);
    const isLaneFull = queue.size >= WAITING_MAX && items.length >= WAITING_MAX / queue.callers;
    const isConnectionFull = items.length >= CONNECTION_BACKLOG_MAX && nowMs - sinceMs > patienceMs;
    const hasWaitedTooLong = nowMs - (items[0]?.arrivedMs ?? nowMs) > patienceMs;
    return !isLaneFull && !isConnectionFull && !hasWaitedTooLong;
  }

  #isLate({ call, arrivedMs, waitMsMax }: Waiting, nowMs: number): boolean {
    if (call.isGone()) return true;
    if (call.refuse === undefined) return false;
    // Earlier answers may have been slow for a reason that is over, such as an election. They alone refuse no call.
    const answerMs = Math.min(this.#window.answerMs, call.timeoutMs / 2);
    return nowMs - arrivedMs > Math.min(waitMsMax, call.timeoutMs * USABLE_SHARE - answerMs);
  }

  /** The time of a whole burst can be up at the same moment, so refusals are sent in steps too. */
  #refuse(waiting: Waiting, nowMs: number): void {
    // Ending such a call costs little. Under a flood they would pile up between the steps, with memory that no limit counts any more.
    if (waiting.call.isGone()) {
      waiting.call.refuse?.();
      return;
    }
    if (nowMs - waiting.arrivedMs > SHORT_WAIT_MS) this.#overloadedUntilMs = nowMs + OVERLOAD_ENDS_MS;
    if (this.#late.push(waiting) === 1) this.#deps.defer(() => this.#refuseSome());
  }

  #refuseSome(): void {
    // A refusal is cheaper than a call, and useless after its deadline.
    const some = this.#late.splice(0, 8 * CALLS_PER_STEP);
    if (this.#late.length > 0) this.#deps.defer(() => this.#refuseSome());
    for (const { caller, call } of some) {
      if (!call.isGone()) this.#deps.onRefused(caller);
      call.refuse?.();
    }
  }

  #takeRoom(): boolean {
    const room = this.#planStep();
    this.#room = Math.max(0, room - 1);
    return room > 0;
  }

  /** Returns the room that is left until that step. The waiting calls get the room after it. */
  #planStep(): number {
    if (this.#room !== undefined) return this.#room;
    this.#deps.defer(() => this.#step());
    this.#room = Math.min(this.#limits.callsPerStep ?? CALLS_PER_STEP, this.#window.room);
    return this.#room;
  }

  #step(): void {
    this.#room = undefined;
    // With a full window, the next answer or review continues.
    if (this.#queue.size === 0 || this.#window.room === 0) return;
    const nowMs = this.#deps.clock.monotonicMs();
    while (this.#planStep() > 0) {
      const waiting = this.#queue.take(nowMs - (this.#limits.inOrderMsMax ?? Infinity));
      if (waiting === undefined) return;
      if (this.#isLate(waiting, nowMs)) {
        this.#refuse(waiting, nowMs);
        continue;
      }
      this.#takeRoom();
      waiting.call.begin(nowMs - waiting.arrivedMs);
    }
  }

  #reviewLater(): void {
    this.#review = this.#deps.clock.setTimer(SHORT_WAIT_MS, () => {
      const nowMs = this.#deps.clock.monotonicMs();
      const queue = this.#queue;
      this.#window.review();
      for (const late of queue.takeOldestWhile((waiting) => this.#isLate(waiting, nowMs)))
        this.#refuse(late, nowMs);
      queue.fadeDemands(queue.size === 0 ? 0 : DEMAND_FADING);
      this.#review = undefined;
      if (queue.size === 0) return;
      this.#reviewLater();
      this.#planStep();
    });
  }
}
