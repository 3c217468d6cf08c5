/** A shipper that sends numbered events at a steady rate, one in each request. It repeats none, and remembers every answer. */
import type { ParseableNode } from '../../parseable-node.js';

const EVERY_MS = 50;
export const GIVES_UP_AFTER_MS = 15_000;
/** What Parseable answers from the start of its shutdown. */
const SHUTTING_DOWN = 'Server is shutting down';

export interface SentEvent {
  readonly number: number;
  readonly sentAtMs: number;
  /** `refused`: it was certainly not stored. `failed`: the shipper cannot know. */
  readonly outcome: 'accepted' | 'refused' | 'failed';
  /** Absent: no answer came. */
  readonly status?: number;
  readonly answer: string;
}

export class Trickle {
  readonly stream: string;
  readonly #target: ParseableNode;
  readonly #sent: Promise<SentEvent>[] = [];
  readonly #timer: NodeJS.Timeout;

  /** Begins at once. */
  constructor(target: ParseableNode, stream: string) {
    this.stream = stream;
    this.#target = target;
    this.#timer = setInterval(() => this.#sent.push(this.#send(this.#sent.length)), EVERY_MS);
  }

  /** The number of the next event. */
  get next(): number {
    return this.#sent.length;
  }

  /** Waits for the answers to the events that were sent so far, from that number on. */
  since(number: number): Promise<SentEvent[]> {
    return Promise.all(this.#sent.slice(number));
  }

  /** Idempotent. */
  stop(): Promise<SentEvent[]> {
    clearInterval(this.#timer);
    return this.since(0);
  }

  async #send(number: number): Promise<SentEvent> {
    const event = { number, sentAtMs: Date.now() };
    try {
      const { status, text } = await this.#target.ingestWithin(this.stream, [{ number }], GIVES_UP_AFTER_MS);
      const answer = `${status} ${text.slice(0, 100)}`;
      if (status === 200) return { ...event, outcome: 'accepted', status, answer };
      const isRefused = status === 503 && text === SHUTTING_DOWN;
      return { ...event, outcome: isRefused ? 'refused' : 'failed', status, answer };
    } catch (error) {
      const answer = (error as { cause?: { code?: string } }).cause?.code ?? String(error);
      return { ...event, outcome: answer === 'ECONNREFUSED' ? 'refused' : 'failed', answer };
    }
  }
}

export function withOutcome(events: readonly SentEvent[], outcome: SentEvent['outcome']): SentEvent[] {
  return events.filter((event) => event.outcome === outcome);
}

/** `stored`: the numbers that SQL returns. An event that failed may be stored or not, but never twice. */
export function balanceOf(events: readonly SentEvent[], stored: readonly number[]) {
  const distinct = new Set(stored);
  return {
    lost: withOutcome(events, 'accepted').filter(({ number }) => !distinct.has(number)).length,
    doubled: stored.length - distinct.size,
    refusedButStored: withOutcome(events, 'refused').filter(({ number }) => distinct.has(number)).length,
  };
}
