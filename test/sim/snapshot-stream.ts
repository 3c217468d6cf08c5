/**
 * The transfer of one snapshot. Chunks are sent in order, and each is sent after the receiver has taken the previous one. The
 * transfer ends after the last chunk or with a break, and both sides are notified. A cut, a dead process or an abort by the
 * sender breaks it.
 */
import type { SnapshotSendOutcome } from '../../src/service/transport/transport.js';
import type { SnapshotProgress, SnapshotSource } from '../../src/service/storage/node-storage.js';
import type { Network } from './network.js';
import type { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';

interface End {
  readonly host: string;
  readonly scope: ProcessScope;
}

export interface SnapshotStreamDeps {
  readonly network: Network;
  readonly scheduler: Scheduler;
  readonly from: End;
  readonly to: End;
}

type Waiter<T> = { readonly resolve: (value: T) => void; readonly reject: (error: Error) => void };

export class SnapshotStream {
  readonly #deps: SnapshotStreamDeps;
  #broken: Error | undefined;
  #matchIndex: number | undefined;
  #arrived: Uint8Array | 'end' | undefined;
  #takeWaiter: Waiter<Uint8Array | 'end'> | undefined;
  #sendWaiter: Waiter<void> | undefined;
  #answerWaiter: Waiter<number> | undefined;

  constructor(deps: SnapshotStreamDeps) {
    this.#deps = deps;
  }

  /** Runs in the sender's process. */
  async send(source: SnapshotSource, after: SnapshotProgress | undefined): Promise<SnapshotSendOutcome> {
    try {
      for await (const chunk of source.chunks(after)) await this.#carry(chunk);
      await this.#carry('end');
      const matchIndex = await new Promise<number>((resolve, reject) => {
        if (this.#broken !== undefined) reject(this.#broken);
        else if (this.#matchIndex !== undefined) resolve(this.#matchIndex);
        else this.#answerWaiter = { resolve, reject };
      });
      return { kind: 'installed', matchIndex };
    } catch (error) {
      if (error !== this.#broken) throw error;
      return { kind: 'failed', message: this.#broken?.message ?? '' };
    }
  }

  /** Runs in the receiver's process. */
  async *received(): AsyncGenerator<Uint8Array, void, undefined> {
    for (;;) {
      const next = await new Promise<Uint8Array | 'end'>((resolve, reject) => {
        if (this.#broken !== undefined) reject(this.#broken);
        else if (this.#arrived !== undefined) resolve(this.#arrived);
        else this.#takeWaiter = { resolve, reject };
      });
      this.#arrived = undefined;
      if (next === 'end') return;
      yield next;
      const { network, from, to } = this.#deps;
      network.reliable(
        to.host,
        from.host,
        () => this.#taken(),
        () => this.breakOff('connection lost'),
      );
    }
  }

  answer(matchIndex: number): void {
    const { network, from, to } = this.#deps;
    network.reliable(
      to.host,
      from.host,
      () => {
        from.scope.enter(() => {
          this.#matchIndex = matchIndex;
          this.#answerWaiter?.resolve(matchIndex);
          // A receiver that declines answers without reading. As in gRPC, the answer ends the call.
          this.#sendWaiter?.resolve();
        });
      },
      () => this.breakOff('connection lost'),
    );
  }

  breakOff(cause: string): void {
    if (this.#broken !== undefined) return;
    const broken = new Error(cause);
    this.#broken = broken;
    const { from, to, scheduler } = this.#deps;
    // Each side is notified in a separate event, because the side that caused the break may still be executing code.
    scheduler.after(0, () => {
      from.scope.enter(() => {
        this.#sendWaiter?.reject(broken);
        this.#answerWaiter?.reject(broken);
      });
      to.scope.enter(() => this.#takeWaiter?.reject(broken));
    });
  }

  #carry(piece: Uint8Array | 'end'): Promise<void> {
    const { network, from, to } = this.#deps;
    if (this.#matchIndex !== undefined) return Promise.resolve();
    return new Promise((resolve, reject) => {
      if (this.#broken !== undefined) {
        reject(this.#broken);
        return;
      }
      this.#sendWaiter = { resolve, reject };
      network.reliable(
        from.host,
        to.host,
        () => {
          to.scope.enter(() => {
            const waiter = this.#takeWaiter;
            this.#takeWaiter = undefined;
            if (waiter === undefined) this.#arrived = piece;
            else waiter.resolve(piece);
          });
          if (piece === 'end') this.#taken();
        },
        () => this.breakOff('connection lost'),
      );
    });
  }

  #taken(): void {
    this.#deps.from.scope.enter(() => {
      const waiter = this.#sendWaiter;
      this.#sendWaiter = undefined;
      waiter?.resolve();
    });
  }
}
