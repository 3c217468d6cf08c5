/**
 * A store behind a link, on a simulated clock, as the SDK's request handler. Connections share the link equally, unless it
 * is unfair. As in the SDK, small requests wait for one of a few sockets, and each large one opens its own. After an abort, the kernel
 * still sends what it has buffered.
 */
import { Readable } from 'node:stream';
import type { Timer } from '../../../../src/shared/clock.js';
import type { VirtualClock } from '../../../support/clocks.js';

const OWN_SOCKET_FROM_BYTES = 2 * 1024 * 1024;
const HEAD_BYTES = 500;
const SEND_BUFFER_BYTES = 1024 * 1024;
/** On a real link that is full, TCP lets a few connections rush and others stall. Requests get these weights in turn. */
const UNFAIR_WEIGHTS = [1, 0.7, 1, 1, 0.6, 1.2, 1.5, 2, 8, 1, 0.3, 0.8, 1];

interface Request {
  readonly method: string;
  readonly path: string;
  readonly query: Record<string, string>;
  readonly body?: { readonly length: number };
}

interface Transfer {
  leftBytes: number;
  readonly weight: number;
  readonly done: () => void;
}

export class SimulatedStore {
  /** The size of each stored object, by its path. */
  readonly objects = new Map<string, number>();
  requestCount = 0;
  abortCount = 0;
  /** How long the slowest answered request took, with its wait for a socket. */
  slowestMs = 0;
  /** The store never answers a request for which this returns true. */
  ignores: (path: string) => boolean = () => false;
  readonly #clock: VirtualClock;
  readonly #answerMs: number;
  readonly #weights: readonly number[];
  readonly #connectionBytesPerMs: number;
  readonly #parts = new Map<string, Map<string, number>>();
  readonly #transfers = new Set<Transfer>();
  readonly #waiting = new Set<() => void>();
  #freeSockets: number;
  #bytesPerMs = 0;
  #updatedMs = 0;
  #timer: Timer | undefined;

  constructor(
    clock: VirtualClock,
    { mbits = 1_000, connectionMbits = Infinity, answerMs = 20, sockets = 50, isUnfair = false },
  ) {
    this.#clock = clock;
    this.#answerMs = answerMs;
    this.#weights = isUnfair ? UNFAIR_WEIGHTS : [1];
    this.#connectionBytesPerMs = connectionMbits * 125;
    this.#freeSockets = sockets;
    this.setRate(mbits);
  }

  /** In Mbit/s. 0 freezes the store. */
  setRate(mbits: number): void {
    this.#update(() => (this.#bytesPerMs = mbits * 125));
  }

  handle(request: Request, { abortSignal }: { readonly abortSignal?: AbortSignal } = {}) {
    const sizeBytes = request.body?.length ?? 0;
    const isPooled = sizeBytes < OWN_SOCKET_FROM_BYTES;
    const startMs = this.#clock.monotonicMs();
    const weight = this.#weights[this.requestCount++ % this.#weights.length]!;
    return new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      const end = () => {
        abortSignal?.removeEventListener('abort', abort);
        timer?.cancel();
        this.#update(() => this.#transfers.delete(transfer));
        if (!isPooled || this.#waiting.delete(begin)) return;
        this.#freeSockets++;
        this.#waiting.values().next().value?.();
      };
      const abort = () => {
        this.abortCount++;
        this.#update(() => {
          // The buffer grows with what has been sent.
          if (!this.#transfers.has(transfer)) return;
          const leftBytes = Math.min(
            transfer.leftBytes,
            HEAD_BYTES + sizeBytes - transfer.leftBytes,
            SEND_BUFFER_BYTES,
          );
          this.#transfers.add({ leftBytes, weight, done: () => undefined });
        });
        end();
        reject(Object.assign(new Error('aborted'), { name: 'AbortError' }));
      };
      const answer = () => {
        this.slowestMs = Math.max(this.slowestMs, this.#clock.monotonicMs() - startMs);
        end();
        const body = Readable.from([Buffer.from(this.#apply(request, sizeBytes))]);
        resolve({ response: { statusCode: 200, headers: { etag: '"1"' }, body } });
      };
      const transfer: Transfer = {
        leftBytes: HEAD_BYTES + sizeBytes,
        weight,
        done: () => {
          if (!this.ignores(request.path)) timer = this.#clock.setTimer(this.#answerMs, answer);
        },
      };
      const begin = () => {
        this.#waiting.delete(begin);
        if (isPooled) this.#freeSockets--;
        this.#update(() => this.#transfers.add(transfer));
      };
      abortSignal?.addEventListener('abort', abort);
      if (isPooled && this.#freeSockets === 0) this.#waiting.add(begin);
      else begin();
    });
  }

  #apply({ method, path, query }: Request, sizeBytes: number): string {
    const parts = this.#parts.get(path) ?? new Map<string, number>();
    this.#parts.set(path, parts);
    if ('uploads' in query) return '<Result><UploadId>u</UploadId></Result>';
    if (method === 'POST') {
      this.objects.set(
        path,
        [...parts.values()].reduce((sum, each) => sum + each, 0),
      );
      return '<Result><ETag>1</ETag></Result>';
    }
    if (query['partNumber'] !== undefined) parts.set(query['partNumber'], sizeBytes);
    else if (method === 'PUT') this.objects.set(path, sizeBytes);
    return '';
  }

  /** Credits the transfers with the time that has passed, makes the change, and sets the timer for the next one that ends. */
  #update(change: () => unknown): void {
    const nowMs = this.#clock.monotonicMs();
    const rates = () => {
      const weights = [...this.#transfers].reduce((sum, { weight }) => sum + weight, 0);
      return ({ weight }: Transfer) =>
        Math.min(this.#connectionBytesPerMs, (this.#bytesPerMs * weight) / weights);
    };
    const pastRateOf = rates();
    for (const transfer of this.#transfers) {
      transfer.leftBytes -= (nowMs - this.#updatedMs) * pastRateOf(transfer);
      if (transfer.leftBytes < 1 && this.#transfers.delete(transfer)) transfer.done();
    }
    this.#updatedMs = nowMs;
    change();
    this.#timer?.cancel();
    const rateOf = rates();
    const nextMs = Math.min(...[...this.#transfers].map((transfer) => transfer.leftBytes / rateOf(transfer)));
    if (Number.isFinite(nextMs))
      this.#timer = this.#clock.setTimer(nextMs, () => this.#update(() => undefined));
  }
}
