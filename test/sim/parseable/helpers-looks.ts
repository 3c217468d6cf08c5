/**
 * What the helper knew about the bucket when it asked a node to forget a purged stream. It first asks whether the node holds
 * the stream, then requests a list of the streams in the bucket, and then sends its request to forget. It does not notice an
 * incarnation that begins after that list.
 */
interface Look {
  readonly sinceMs: number;
  /** The time at which a node began the first list after `sinceMs`. */
  lookedMs: number | undefined;
}

export class HelpersLooks {
  readonly #looks = new Map<string, Look>();

  /** Called when a node has reported whether it holds a stream. */
  held(host: string, name: string, nowMs: number): void {
    this.#looks.set(`${host} ${name}`, { sinceMs: nowMs, lookedMs: undefined });
  }

  /** Called when the helper has got a list of the streams in the bucket. `beganMs`: the time at which the node began it. */
  listed(beganMs: number): void {
    for (const look of this.#looks.values()) if (look.sinceMs <= beganMs) look.lookedMs ??= beganMs;
  }

  /** Called before a node is asked to forget. Returns undefined if there was no list, for example while a stream drains. */
  take(host: string, name: string): number | undefined {
    const key = `${host} ${name}`;
    const look = this.#looks.get(key);
    this.#looks.delete(key);
    return look?.lookedMs;
  }
}
