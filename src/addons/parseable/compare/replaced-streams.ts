/**
 * Finds held streams that Parseable has deleted and created again. A shipper's next event does that within seconds, so no listing
 * lacks the name. Only the time of creation shows it.
 */
import type { SextonClient } from '../../../client/index.js';
import { ignoreReasons } from '../../../shared/errors.js';
import { NodeProblem, StreamProblem } from '../parseable-node.js';
import type { Entry } from '../sync/held-entries.js';
import type { StreamKey } from '../stream-key.js';
import { type ComparedNode, ofOneStream } from './stream-actions.js';

/** In one comparison. An answer can cost the node listings of the bucket. */
const ASKS_MAX = 10;

export type HeldStream = Pick<Entry, 'stream' | 'inParseable'>;

export class ReplacedStreams {
  readonly #client: Pick<SextonClient, 'getStream'>;
  /** By incarnation: the time of creation that was judged last. The stream that was asked last comes last. */
  readonly #createdMs = new Map<number, number | undefined>();

  constructor(client: Pick<SextonClient, 'getStream'>) {
    this.#client = client;
  }

  /** Yields each replacement once. Throws ClusterProblem. */
  async *find(
    held: readonly HeldStream[],
    workers: readonly ComparedNode[],
    signal: AbortSignal,
  ): AsyncGenerator<StreamKey, void, undefined> {
    for (const { stream, inParseable } of this.#nextAmong(held)) {
      const { tenant, name, incarnation } = stream;
      const knownMs = this.#createdMs.get(incarnation);
      const createdMs = (await createdMsOf(workers, inParseable, signal)) ?? knownMs;
      if (createdMs !== undefined && createdMs !== knownMs) {
        const read = () =>
          this.#client
            .getStream({ tenant, name, incarnation }, { signal })
            .catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'));
        const found = await ofOneStream(signal, () => undefined, read);
        if (createdMs > (found?.stream.hold?.holdTimeMs ?? Infinity)) yield inParseable;
      }
      this.#createdMs.delete(incarnation);
      this.#createdMs.set(incarnation, createdMs);
    }
  }

  /** New holds come first, and then the stream that has waited longest. */
  #nextAmong(held: readonly HeldStream[]): readonly HeldStream[] {
    const byIncarnation = new Map(held.map((each) => [each.stream.incarnation, each]));
    for (const incarnation of this.#createdMs.keys())
      if (!byIncarnation.has(incarnation)) this.#createdMs.delete(incarnation);
    const fresh = held.filter(({ stream }) => !this.#createdMs.has(stream.incarnation));
    const asked = [...this.#createdMs.keys()].flatMap((incarnation) => byIncarnation.get(incarnation) ?? []);
    return [...fresh, ...asked].slice(0, ASKS_MAX);
  }
}

/** A query node is not asked, because it would load the stream, which rewrites its retention. */
async function createdMsOf(
  workers: readonly ComparedNode[],
  stream: StreamKey,
  signal: AbortSignal,
): Promise<number | undefined> {
  for (const { node, state } of workers) {
    if (node.kind === 'query' || state !== 'UP') continue;
    try {
      const createdMs = (await node.entryOf(stream, signal))?.createdMs;
      if (createdMs !== undefined) return createdMs;
    } catch (error) {
      // The node's own worker reports a node that fails, and the stream has its next turn soon.
      if (!(error instanceof NodeProblem || error instanceof StreamProblem)) throw error;
    }
  }
  return undefined;
}
