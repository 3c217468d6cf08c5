/**
 * The event queue and the time of a simulated world. Events with the same time run in the order in which they were scheduled.
 * After each event, all continuations of settled promises run before the next event starts. Therefore the seed determines the
 * whole run, down to the last microtask.
 */
import { settle } from '../support/clocks.js';

interface Event {
  readonly atMs: number;
  readonly sequence: number;
  callback: (() => void) | undefined;
}

export interface ScheduledEvent {
  /** The callback does not run after this call. Calling it again has no effect. */
  cancel(): void;
}

export class Scheduler {
  /** A binary heap, earliest first. */
  readonly #heap: Event[] = [];
  #nowMs = 0;
  #sequence = 0;
  #executed = 0;
  readonly #turn: () => Promise<void>;

  /** `turn`: resolves when all continuations of settled promises have run. Default: one turn of the event loop. */
  constructor(turn: () => Promise<void> = settle) {
    this.#turn = turn;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Number of events that have run. Failure messages use it as the position in the run. */
  get executed(): number {
    return this.#executed;
  }

  /** Runs all continuations of what was done between two events. */
  settle(): Promise<void> {
    return this.#turn();
  }

  after(delayMs: number, callback: () => void): ScheduledEvent {
    const event: Event = { atMs: this.#nowMs + Math.max(0, delayMs), sequence: this.#sequence++, callback };
    this.#push(event);
    return {
      // The empty slot stays in the heap, because skipping it is cheaper than removing it.
      cancel: () => {
        event.callback = undefined;
      },
    };
  }

  /** Runs the next event and all its continuations. Returns false if there is no event before `endMs`. */
  async step(endMs: number): Promise<boolean> {
    if (!this.begin(endMs)) return false;
    await this.#turn();
    return true;
  }

  /** Runs the next event without its continuations, which `settle` runs. Returns false if there is no event before `endMs`. */
  begin(endMs: number): boolean {
    for (;;) {
      const event = this.#heap[0];
      if (event === undefined || event.atMs > endMs) {
        this.#nowMs = Math.max(this.#nowMs, Math.min(endMs, Number.MAX_SAFE_INTEGER));
        return false;
      }
      this.#pop();
      const { callback } = event;
      if (callback === undefined) continue;
      this.#nowMs = event.atMs;
      this.#executed += 1;
      callback();
      return true;
    }
  }

  #push(event: Event): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const other = heap[parent] as Event;
      if (!precedes(event, other)) break;
      heap[at] = other;
      at = parent;
    }
    heap[at] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && precedes(heap[child + 1] as Event, heap[child] as Event)) child += 1;
      if (!precedes(heap[child] as Event, last)) break;
      heap[at] = heap[child] as Event;
      at = child;
    }
    heap[at] = last;
  }
}

function precedes(a: Event, b: Event): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence);
}
