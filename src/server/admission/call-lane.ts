/**
 * The rule for overload: a call waits for its turn, and is refused as soon as it is clear that it would not be answered in time. It is
 * refused before it begins, so a refused write was not proposed.
 *
 *   arrives ---> waits in a fair queue ---> in progress, within the window ---> answered
 *      |                  |
 *      +--> refused <-----+
 *
 * A call that need not wait is never refused. A burst is not refused either while its deadlines allow, because the lane predicts a wait
 * only from the rate that it has just reached with calls waiting. Once it has to refuse, it keeps the queue short: a
 * long one would answer no more calls, only later and with more memory.
 */
import type { Timer } from '../../shared/clock.js';
import { OPEN_CALLS_PER_CONNECTION_MAX } from '../limits.js';
import { CallWindow, type WindowDeps, type WindowLimits } from './call-window.js';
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

export type LaneLimits = WindowLimits;

export interface LaneDeps extends WindowDeps {
  /** Runs the callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  /** A caller that still waited was refused. */
  readonly onRefused: (caller: unknown) => void;
}

interface Waiting {
  readonly caller: unknown;
  readonly call: ArrivingCall;
  readonly arrivedMs: number;
}

/** Bounds the memory. Beyond it, only callers with less than an equal share may add calls. */
export const WAITING_MAX = 10_000;
/** Near the limit of a connection. Beyond that limit calls wait in the client, where the node cannot see their deadlines pass. */
const LASTING_BACKLOG_MAX = (OPEN_CALLS_PER_CONNECTION_MAX * 3) / 4;
/** The share of its timeout that a call may need: by prediction when it arrives, and in fact. The rest is for the network. */
const PREDICTED_SHARE = 0.75;
const ACTUAL_SHARE = 0.9;
/** The lane predicts nothing until calls have waited without a break for this share of the timeout. */
const PATIENT_SHARE = 1 / 3;
/** The longest wait once a backlog has proved to be more than a burst, and how long after the last refusal that holds. */
const OVERLOADED_WAIT_MS = 500;
const OVERLOAD_ENDS_MS = 2_000;
/** The time of a whole burst can be up at the same moment, and refusing it in one turn would stall the node. */
const REFUSALS_PER_TURN = 256;
const REVIEW_EVERY_MS = 100;
/** At each review. A caller's demand is therefore that of about the last second. */
const DEMAND_FADING = 0.9;
/** The rate is measured for this long, and is forgotten if no newer one follows in twice that time. */
const RATE_PERIOD_MS = 500;

export class CallLane {
  readonly #deps: LaneDeps;
  readonly #callsPerTurn: number;
  readonly #window: CallWindow;
  readonly #queue = new FairQueue<Waiting>();
  /** Calls that have left the queue, and whose refusal is not sent yet. */
  readonly #late: Waiting[] = [];
  /** The calls that may still begin in this turn. Undefined: none has begun in it. */
  #room: number | undefined;
  #review: Timer | undefined;
  #period = { beganMs: 0, calls: 0 };
  #rate = { callsPerMs: Infinity, atMs: -Infinity };
  #backlogSinceMs = 0;
  #overloadedUntilMs = -Infinity;

  constructor(deps: LaneDeps, limits: LaneLimits) {
    this.#deps = deps;
    this.#callsPerTurn = 16;
    this.#window = new CallWindow(deps, limits);
  }

  /** More calls wait than the next turn can begin. */
  get isBehind(): boolean {
    return this.#queue.size > 128;
  }

  /** Whether to refuse a call that has just arrived. It is asked first, so that nothing is built for such a call. */
  refuses(caller: unknown, timeoutMs: number): boolean {
    if (this.#queue.size === 0 && this.#openTurn() > 0) return false;
    if (this.#mayWait(caller, timeoutMs)) return false;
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
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#queue.size === 0) {
      this.#backlogSinceMs = nowMs;
      this.#period = { beganMs: nowMs, calls: 0 };
    }
    this.#queue.add(caller, { caller, call, arrivedMs: nowMs }, nowMs);
    if (this.#review !== undefined) return;
    this.#window.observe();
    this.#reviewLater();
  }

  /**
   * Counts a call as in progress until the result is called. Only the time in its handler counts, so that a caller cannot fill the
   * window by sending its request or reading its answer slowly.
   */
  enter(timeoutMs: number): () => void {
    const leave = this.#window.enter(timeoutMs);
    return () => {
      leave();
      if (this.#queue.size > 0) this.#openTurn();
    };
  }

  #mayWait(caller: unknown, timeoutMs: number): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    const queue = this.#queue;
    const { length, sinceMs } = queue.backlogOf(caller) ?? { length: 0, sinceMs: nowMs };
    const round = queue.roundOf(caller);
    const isOverloaded = nowMs < this.#overloadedUntilMs;
    // A node is slow while it still receives a burst, so an early prediction would refuse calls that it can answer.
    const mayPredict =
      isOverloaded || (queue.size > 0 && nowMs - this.#backlogSinceMs >= timeoutMs * PATIENT_SHARE);
    const callsPerMs = (mayPredict ? this.#rateAt(nowMs) : undefined) ?? Infinity;
    const waitMs = Math.min(queue.size, (length + 1) * round) / callsPerMs;
    const usableMs = timeoutMs * PREDICTED_SHARE;
    // Under a lasting overload, every other caller has a call for each of its turns.
    const isLong = length > 1 && (length * round) / callsPerMs > OVERLOADED_WAIT_MS;
    const isFull =
      // A burst is over within its deadline.
      (length >= LASTING_BACKLOG_MAX && nowMs - sinceMs > usableMs) ||
      (queue.size >= WAITING_MAX && length >= WAITING_MAX / queue.callers);
    const isRefused = isFull || (isLong && isOverloaded) || waitMs + this.#answerMs(timeoutMs) > usableMs;
    if (isFull || (isRefused && isLong)) this.#overloadedUntilMs = nowMs + OVERLOAD_ENDS_MS;
    return !isRefused;
  }

  #isLate({ call, arrivedMs }: Waiting, nowMs: number): boolean {
    const { timeoutMs } = call;
    if (call.isGone()) return true;
    return (
      call.refuse !== undefined && nowMs - arrivedMs + this.#answerMs(timeoutMs) > timeoutMs * ACTUAL_SHARE
    );
  }

  /** Earlier answers may have been slow for a reason that is over, such as an election. They alone refuse no call. */
  #answerMs(timeoutMs: number): number {
    return Math.min(this.#window.answerMs, timeoutMs / 2);
  }

  #refuse(waiting: Waiting): void {
    if (this.#late.push(waiting) === 1) this.#deps.defer(() => this.#refuseSome());
  }

  #refuseSome(): void {
    const some = this.#late.splice(0, REFUSALS_PER_TURN);
    if (this.#late.length > 0) this.#deps.defer(() => this.#refuseSome());
    for (const { caller, call } of some) {
      if (!call.isGone()) this.#deps.onRefused(caller);
      call.refuse?.();
    }
  }

  #takeRoom(): boolean {
    const room = this.#openTurn();
    this.#room = Math.max(0, room - 1);
    return room > 0;
  }

  /** Returns the room that is left in this turn. The waiting calls get that of the next one. */
  #openTurn(): number {
    if (this.#room !== undefined) return this.#room;
    this.#deps.defer(() => this.#nextTurn());
    this.#room = Math.min(this.#callsPerTurn, this.#window.room);
    return this.#room;
  }

  #nextTurn(): void {
    this.#room = undefined;
    // With a full window, the next answer or review continues.
    if (this.#queue.size === 0 || this.#window.room === 0) return;
    const nowMs = this.#deps.clock.monotonicMs();
    while (this.#openTurn() > 0) {
      const waiting = this.#queue.take();
      if (waiting === undefined) return;
      if (this.#isLate(waiting, nowMs)) {
        this.#refuse(waiting);
        continue;
      }
      this.#takeRoom();
      this.#period.calls++;
      waiting.call.begin(nowMs - waiting.arrivedMs);
    }
  }

  #reviewLater(): void {
    this.#review = this.#deps.clock.setTimer(REVIEW_EVERY_MS, () => {
      const nowMs = this.#deps.clock.monotonicMs();
      const queue = this.#queue;
      this.#window.review();
      if (queue.size > 0) this.#measureRate(nowMs);
      for (const late of queue.takeOldestWhile((waiting) => this.#isLate(waiting, nowMs))) this.#refuse(late);
      queue.fadeDemands(queue.size === 0 ? 0 : DEMAND_FADING);
      this.#review = undefined;
      if (queue.size === 0) return;
      this.#reviewLater();
      this.#openTurn();
    });
  }

  /** The previous rate counts half, so that one pause does not refuse every caller. */
  #measureRate(nowMs: number): void {
    const { beganMs, calls } = this.#period;
    if (nowMs - beganMs < RATE_PERIOD_MS) return;
    const latest = Math.max(1, calls) / (nowMs - beganMs);
    this.#rate = { callsPerMs: (latest + (this.#rateAt(beganMs) ?? latest)) / 2, atMs: nowMs };
    this.#period = { beganMs: nowMs, calls: 0 };
  }

  /** Calls per millisecond. Undefined: no calls have waited for long enough recently. */
  #rateAt(nowMs: number): number | undefined {
    return nowMs - this.#rate.atMs <= 2 * RATE_PERIOD_MS ? this.#rate.callsPerMs : undefined;
  }
}
