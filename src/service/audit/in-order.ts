/**
 * Parallel work whose results are needed in order, with limited memory.
 */
import { Condition } from '../../shared/condition.js';

/** The results of one unit that were not consumed yet. When it is full, a unit that is ahead of its turn waits. */
class Outbox<T> {
  readonly #max: number;
  readonly #items: T[] = [];
  readonly #changed = new Condition();
  #ended = false;

  constructor(max: number) {
    this.#max = max;
  }

  async put(item: T): Promise<void> {
    this.#items.push(item);
    this.#changed.notify();
    await this.#changed.until(() => this.#items.length < this.#max || this.#ended);
  }

  end(): void {
    this.#ended = true;
    this.#changed.notify();
  }

  /** Undefined: the unit has ended, and all results are consumed. */
  async take(): Promise<T | undefined> {
    await this.#changed.until(() => this.#items.length > 0 || this.#ended);
    const item = this.#items.shift();
    this.#changed.notify();
    return item;
  }
}

export type Ordered<U, T> =
  | { readonly kind: 'item'; readonly item: T }
  /** All results of this unit and of all units before it have been yielded. */
  | { readonly kind: 'done'; readonly unit: U };

/**
 * Runs `work` over units, `width` of them in parallel, and yields their results in the order of the units. `work` must
 * not throw, except for bugs; such an error is thrown here in the unit's turn. When the generator ends early, it calls
 * `stop`, which must make every `work` end soon.
 */
export async function* inOrder<U, T>(
  units: AsyncIterable<readonly U[]>,
  limits: { readonly width: number; readonly buffered: number },
  work: (unit: U, put: (item: T) => Promise<void>) => Promise<void>,
  stop: () => void,
): AsyncGenerator<Ordered<U, T>, void, undefined> {
  const running: { readonly unit: U; readonly outbox: Outbox<T>; readonly task: Promise<unknown> }[] = [];
  const begin = (unit: U): void => {
    const outbox = new Outbox<T>(limits.buffered);
    const task = work(unit, (item) => outbox.put(item))
      .then(
        () => undefined,
        (error: unknown) => ({ error }),
      )
      .finally(() => outbox.end());
    running.push({ unit, outbox, task });
  };
  async function* finish(until: number): AsyncGenerator<Ordered<U, T>> {
    while (running.length > until) {
      const head = running[0];
      if (head === undefined) return;
      for (let item = await head.outbox.take(); item !== undefined; item = await head.outbox.take())
        yield { kind: 'item', item };
      const failed = (await head.task) as { readonly error: unknown } | undefined;
      if (failed !== undefined) throw failed.error;
      running.shift();
      yield { kind: 'done', unit: head.unit };
    }
  }
  try {
    for await (const page of units) {
      for (const unit of page) {
        begin(unit);
        yield* finish(limits.width - 1);
      }
    }
    yield* finish(0);
  } finally {
    if (running.length > 0) stop();
    for (const { outbox } of running) outbox.end();
    await Promise.all(running.map(({ task }) => task));
  }
}
