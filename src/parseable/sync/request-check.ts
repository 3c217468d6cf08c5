/**
 * Decides right before each request whether a node may be asked to forget a stream. The watch may lag behind the
 * catalog, and a node that forgets a living stream loses events.
 *
 * - While a stream drains, one linearizable read is enough for all nodes, if it was made after the node's session
 *   was opened: the point of no return cannot be undone, and the purge waits for the session. The read is repeated for
 *   a node whose lease may have expired, and for a stream that its session has reported as drained before.
 * - When the request also empties the prefix in the bucket, the catalog is read each time.
 * - query-window.ts has the rules for query nodes.
 */
import type { SextonClient, StreamAnswer, Timed } from '../../client/index.js';
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { ForgetRequest } from './forget-plan.js';
import type { Permission } from './node-worker.js';
import { NodeProblem, StreamProblem, type ParseableNode } from '../parseable-node.js';
import { queryWindowEndMs } from './query-window.js';
import type { Tombstone } from '../catalog-step.js';

export interface RequestCheckDeps {
  readonly client: Pick<SextonClient, 'getStream'>;
  readonly clock: Clock;
  readonly callTimeoutMs: number;
  /** A query node that answers and belongs to the same deployment as the given node. Undefined: none is known. */
  readonly queryNodeBeside: (node: ParseableNode) => ParseableNode | undefined;
}

/** See {@link SessionKeeper.holdsBack}. Absent for a node that no purge waits for. */
export type HoldsBack = (drainRevision: number, sinceMs: number) => boolean;

interface DrainRead {
  readonly sentMs: number;
  readonly isDraining: Promise<boolean>;
}

export class RequestCheck {
  readonly #deps: RequestCheckDeps;
  /** Shared between nodes, because all nodes are asked about one stream at about the same time. */
  readonly #drainReads = new WeakMap<Tombstone, DrainRead>();

  constructor(deps: RequestCheckDeps) {
    this.#deps = deps;
  }

  /**
   * Rejects with {@link StreamProblem} when this cannot be determined, and with {@link NodeProblem} when the node
   * fails.
   */
  mayAsk(
    request: ForgetRequest,
    node: ParseableNode,
    holdsBack: HoldsBack | undefined,
    signal: AbortSignal,
  ): Promise<Permission> {
    switch (request.kind) {
      case 'drain':
        return this.#mayDrain(request.tombstone, node, holdsBack, signal);
      case 'window':
        return this.#mayAskInWindow(request.tombstone, node, signal);
      case 'stale':
        return this.#mayAskStale(request.tombstone, node, signal);
    }
  }

  async #mayDrain(
    tombstone: Tombstone,
    { kind }: ParseableNode,
    holdsBack: HoldsBack | undefined,
    signal: AbortSignal,
  ): Promise<Permission> {
    const before = kind === 'ingest' ? this.#drainReads.get(tombstone) : undefined;
    const isEnough = before !== undefined && holdsBack?.(tombstone.drainRevision, before.sentMs) === true;
    const read = isEnough ? before : this.#readDrain(tombstone, signal);
    return (await read.isDraining) ? 'yes' : 'over';
  }

  #readDrain(tombstone: Tombstone, signal: AbortSignal): DrainRead {
    const isDraining = this.#latest(tombstone, signal).then(
      (latest) =>
        latest?.stream.incarnation === tombstone.incarnation &&
        latest.stream.state === 'PURGING' &&
        latest.stream.purge?.beginTimeMs === undefined,
    );
    const read = { sentMs: this.#deps.clock.monotonicMs(), isDraining };
    this.#drainReads.set(tombstone, read);
    isDraining.catch(() => {
      if (this.#drainReads.get(tombstone) === read) this.#drainReads.delete(tombstone);
    });
    return read;
  }

  /**
   * A linearizable read returns the latest life of the name and the cluster's time. The age of that time is
   * measured by both clocks of this machine, because the monotonic clock stands still while a machine sleeps. The listing comes
   * first: a client may create the stream again behind the catalog within the window, too.
   */
  async #mayAskInWindow(tombstone: Tombstone, node: ParseableNode, signal: AbortSignal): Promise<Permission> {
    const { clock, callTimeoutMs } = this.#deps;
    if (!(await node.holds(tombstone, signal))) return 'over';
    if ((await node.listStreams(tombstone.tenant, signal)).includes(tombstone.name)) return 'over';
    const [askedMs, askedWallMs] = [clock.monotonicMs(), clock.wallMs()];
    const { stream, clusterTimeMs } = (await this.#latest(tombstone, signal)) ?? {};
    if (stream?.incarnation !== tombstone.incarnation || stream.state !== 'PURGED') return 'over';
    const nowMs = clock.monotonicMs();
    const reportAgeMs = Math.max(nowMs - askedMs, clock.wallMs() - askedWallMs);
    const reusableAfterMs = stream.reusableAfterMs ?? 0;
    const endMs = queryWindowEndMs({ nowMs, clusterTimeMs, reportAgeMs, reusableAfterMs, callTimeoutMs });
    return endMs > nowMs ? 'yes' : 'late';
  }

  /**
   * An entry is stale only if the bucket has no metadata of the stream. A name that the bucket lists lives again,
   * with or without the catalog's knowledge, and a node that forgets it would lose events of that life. The listing
   * comes last. If no node can list the bucket, no node is asked to forget the stream.
   */
  async #mayAskStale(tombstone: Tombstone, node: ParseableNode, signal: AbortSignal): Promise<Permission> {
    const { tenant, name, incarnation } = tombstone;
    // This check comes first: most nodes hold nothing, and the other two cost more. A query node loads what the bucket
    // has.
    if (!(await node.holds(tombstone, signal))) return 'over';
    const latest = await this.#latest(tombstone, signal);
    if (latest?.stream.incarnation !== incarnation || latest.stream.state !== 'PURGED') return 'over';
    const lister = node.kind === 'ingest' ? this.#deps.queryNodeBeside(node) : node;
    if (lister === undefined)
      throw new StreamProblem(
        'no query node answers, and only a query node can check whether the stream lives again',
      );
    try {
      const names = await lister.listStreams(tenant, signal);
      return names.includes(name) ? 'over' : 'yes';
    } catch (error) {
      // The failure is the lister's. It does not mean that the node itself is down.
      if (!(error instanceof NodeProblem) || lister === node) throw error;
      throw new StreamProblem(`${lister.url} ${error.message}`, { cause: error });
    }
  }

  /** Undefined: the catalog has no stream of this name. */
  async #latest({ tenant, name }: Tombstone, signal: AbortSignal): Promise<Timed<StreamAnswer> | undefined> {
    try {
      return await this.#deps.client.getStream({ tenant, name }, { signal });
    } catch (error) {
      if (signal.aborted || !(error instanceof SextonError)) throw error;
      if (error.reason === 'STREAM_NOT_FOUND') return undefined;
      throw new StreamProblem(
        `the cluster cannot confirm that the stream is still deleted: ${error.message}`,
        {
          cause: error,
        },
      );
    }
  }
}
