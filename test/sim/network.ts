/**
 * The network between hosts. A datagram can be delayed, lost, repeated or reordered. A cut affects one direction. Data on a
 * connection (a call, a snapshot) arrives in order, or the connection breaks.
 */
import type { Prng } from './prng.js';
import type { Scheduler } from './scheduler.js';

/** Probabilities apply to each message. The nemesis changes them. */
export interface NetworkFaults {
  latencyMs: number;
  loss: number;
  duplication: number;
  /** The message may overtake others and be overtaken. */
  reordering: number;
}

export interface NetworkCounts {
  sent: number;
  lost: number;
  duplicated: number;
  reordered: number;
  cutOff: number;
}

export interface NetworkOptions {
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly faults: NetworkFaults;
}

/** On a broken or slow path, a reliable delivery is repeated after this time, as in TCP. */
const RETRANSMIT_MS = 200;

export class Network {
  readonly #options: NetworkOptions;
  readonly #cuts = new Set<string>();
  readonly #slow = new Map<string, number>();
  readonly #lastArrivalMs = new Map<string, number>();
  readonly #lastBreakMs = new Map<string, number>();
  readonly counts: NetworkCounts = { sent: 0, lost: 0, duplicated: 0, reordered: 0, cutOff: 0 };

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(link(from, to));
  }

  /** A message has met a cut, and its sender does not know yet. The cut may be over. */
  hidesBreak(from: string, to: string): boolean {
    return (this.#lastBreakMs.get(link(from, to)) ?? 0) > this.#options.scheduler.nowMs;
  }

  cut(from: string, to: string): void {
    this.#cuts.add(link(from, to));
  }

  mend(from: string, to: string): void {
    this.#cuts.delete(link(from, to));
  }

  /** Delays every message on the link by this time. */
  slow(from: string, to: string, extraMs: number): void {
    this.#slow.set(link(from, to), extraMs);
  }

  healAll(): void {
    this.#cuts.clear();
    this.#slow.clear();
  }

  /** The message may be lost or reordered. If `mayRepeat` is set, it may also be repeated. */
  datagram(from: string, to: string, mayRepeat: boolean, arrive: () => void): void {
    const { random, faults } = this.#options;
    this.counts.sent += 1;
    if (this.isCut(from, to)) {
      this.counts.cutOff += 1;
      return;
    }
    if (faults.loss > 0 && random.chance(faults.loss)) {
      this.counts.lost += 1;
      return;
    }
    this.#carry(from, to, arrive);
    if (mayRepeat && faults.duplication > 0 && random.chance(faults.duplication)) {
      this.counts.duplicated += 1;
      this.#carry(from, to, arrive);
    }
  }

  /** Delivers one message on a connection. It may arrive late. If the path is cut, `broken` is called after a while. */
  reliable(from: string, to: string, arrive: () => void, broken: () => void): void {
    const { scheduler, random, faults } = this.#options;
    this.counts.sent += 1;
    if (this.isCut(from, to)) {
      this.counts.cutOff += 1;
      const [key, waitMs] = [link(from, to), RETRANSMIT_MS * random.between(1, 5)];
      this.#lastBreakMs.set(key, Math.max(this.#lastBreakMs.get(key) ?? 0, scheduler.nowMs + waitMs));
      scheduler.after(waitMs, broken);
      return;
    }
    const retransmissionMs = faults.loss > 0 && random.chance(faults.loss) ? RETRANSMIT_MS : 0;
    scheduler.after(retransmissionMs + this.#delayMs(from, to), () => {
      if (this.isCut(from, to)) broken();
      else arrive();
    });
  }

  #carry(from: string, to: string, arrive: () => void): void {
    const { scheduler, random, faults } = this.#options;
    const key = link(from, to);
    const atMs = scheduler.nowMs + this.#delayMs(from, to);
    const lastMs = this.#lastArrivalMs.get(key) ?? 0;
    const overtakes = atMs < lastMs && faults.reordering > 0 && random.chance(faults.reordering);
    if (overtakes) this.counts.reordered += 1;
    const arrivalMs = overtakes ? atMs : Math.max(atMs, lastMs);
    this.#lastArrivalMs.set(key, Math.max(arrivalMs, lastMs));
    scheduler.after(arrivalMs - scheduler.nowMs, () => {
      if (this.isCut(from, to)) this.counts.cutOff += 1;
      else arrive();
    });
  }

  #delayMs(from: string, to: string): number {
    const { random, faults } = this.#options;
    return (
      random.latencyMs(faults.latencyMs) + (this.#slow.size === 0 ? 0 : (this.#slow.get(link(from, to)) ?? 0))
    );
  }
}

function link(from: string, to: string): string {
  return `${from}>${to}`;
}
