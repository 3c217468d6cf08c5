/** A standalone Parseable whose deletes are slow, and may lose their answer. Like version 3, it may erase a stream in the background. */
import { HttpFailure, type HttpPort } from '../../../src/addons/parseable/http-call.js';
import { IMPOSSIBLE_NAME } from '../../../src/addons/parseable/node-answers.js';
import { GuardedParseable } from '../gateway/parseable.js';
import { markerKey } from '../parseable/layout.js';
import type { Stage } from '../scenes/stage.js';

export const WRITE_TIMEOUT_MS = 20_000;
export const BROKEN_WRITE_MS = 10_000;
export const ERASE_MS_MAX = 10_000;

export class SlowParseable {
  /** Called when a delete leaves the gateway. */
  onSent: (name: string) => void = () => undefined;
  /** Called when nothing can stop a delete any more. */
  onErasing: (name: string) => void = () => undefined;
  readonly #stage: Stage;
  readonly #node: GuardedParseable;
  readonly #hasMarkers: boolean;
  /** When each stream that is whole was created, by the wall clock. */
  readonly #createdMs = new Map<string, number>();

  constructor(stage: Stage) {
    const { bucket, clock, random } = stage;
    this.#stage = stage;
    this.#hasMarkers = random.chance(0.5);
    this.#node = new GuardedParseable({
      hasTenants: false,
      bucket,
      clock,
      random: random.fork('parseable'),
      onRemoved: () => undefined,
    });
  }

  /** Undefined: the stream is gone, or is being erased. */
  createdMs(name: string): number | undefined {
    return this.#createdMs.get(name);
  }

  create(name: string): void {
    this.#node.create(name);
    this.#createdMs.set(name, this.#stage.bucket.wallMs());
  }

  port(): HttpPort {
    const port = this.#node.port();
    return {
      close: () => undefined,
      call: async (request, signal) => {
        const name = request.url.split('/').at(-1)!;
        if (request.method !== 'DELETE' || name === IMPOSSIBLE_NAME) return port.call(request, signal);
        const stage = this.#stage;
        this.onSent(name);
        await stage.wait(stage.random.between(1, stage.random.pick([50, WRITE_TIMEOUT_MS])));
        if (stage.random.chance(0.25)) {
          stage.clock.setTimer(BROKEN_WRITE_MS - 1, () => this.#erase(name));
          throw new HttpFailure('the connection broke');
        }
        this.#erase(name);
        return { status: 200, body: '', location: undefined };
      },
    };
  }

  #erase(name: string): void {
    const { bucket, clock, random } = this.#stage;
    this.#stage.note(`Parseable erases ${name}`);
    this.onErasing(name);
    this.#createdMs.delete(name);
    const key = markerKey(name);
    const finish = (): void => {
      this.#node.delete(name);
      if (this.#hasMarkers) bucket.contents.delete({ key }, bucket.wallMs());
      // A client that still sends creates the stream again.
      if (random.chance(0.3)) this.create(name);
    };
    if (this.#hasMarkers) {
      bucket.contents.put({ key, body: new Uint8Array(), lastModifiedMs: Math.floor(bucket.wallMs()) });
      clock.setTimer(random.between(1, ERASE_MS_MAX), finish);
    } else finish();
  }
}
