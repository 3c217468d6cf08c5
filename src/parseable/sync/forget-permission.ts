/**
 * Collects the facts for the gate right before each request that makes a node forget a stream. The request is destructive, and must
 * therefore pass the gate (P13): an ingest node drops the events that it has staged, and other nodes also empty the prefix in the bucket.
 *
 * - The node is asked first whether it holds the stream. A node that does not hold it receives no delete, unless
 *   a purge waits for it and it may still be deleting the stream in the background.
 * - The stream and the pause of the cluster are read last, linearizably, and for every request. The watch may lag, and
 *   it reports neither holds nor pauses.
 * - Parseable knows a stream only by its name. While a stream drains, the time of creation shows whether the node holds
 *   the deleted incarnation or a later one, which must be spared (P12). Only an operator who discards new writes gives
 *   that one up too.
 * - After PURGED a node's memory may be stale, and only the bucket shows a later incarnation. {@link queryWindowEndMs} has
 *   the rules for that time. A standalone node receives no delete then.
 */
import { incarnationOfMetadata } from '../../bucket-layout/incarnation-of-metadata.js';
import type { SextonClient, Stream, StreamAnswer, Timed } from '../../client/index.js';
import type { Clock } from '../../shared/clock.js';
import { clearStream, type Clearance, type Occupant } from '../../shared/destruction-gate.js';
import { SextonError } from '../../shared/errors.js';
import { readName, ownsPartOf } from '../catalog-access.js';
import type { Tombstone } from '../catalog-step.js';
import { isListable, type StreamEntry } from '../node-answers.js';
import { NodeProblem, StreamProblem, type ParseableNode } from '../parseable-node.js';
import type { ForgetRequest } from './forget-plan.js';
import type { ReceiptAmender } from './receipt-amender.js';

/**
 * A clearance: the delete may be sent now. `absent`: the node does not hold this incarnation. `over`: the node need not
 * forget the stream any more. `late`: it should, but the window for the request has closed. `again`: time has passed, and the
 * facts must be read again.
 */
export type Permission = Clearance<'forget'> | 'absent' | 'over' | 'late' | 'again';

export interface ForgetPermissionDeps {
  readonly node: ParseableNode;
  readonly client: Pick<SextonClient, 'getStream' | 'listStreams' | 'listPurgesPage' | 'auditStorage'>;
  readonly clock: Clock;
  readonly callTimeoutMs: number;
  /** A query node that answers and belongs to the same deployment. Undefined: none is known. */
  readonly queryNode: () => ParseableNode | undefined;
  readonly amender: Pick<ReceiptAmender, 'recordContents'>;
}

interface CatalogFacts {
  /** The latest incarnation of the name with Parseable's prefix. Undefined: the catalog has none. */
  readonly stream: Stream | undefined;
  readonly clusterTimeMs: number | undefined;
  readonly isClusterPaused: boolean;
}

/** The problem of a standalone node that is known to hold a purged stream, and no later incarnation. */
export const NEEDS_RESTART = "the node forgets a purged stream only when it restarts; see 'sexton status'";

const OWNING = ['ACTIVE', 'DELETED', 'PURGING'] as const;

/** One for each node. */
export class ForgetPermission {
  readonly #deps: ForgetPermissionDeps;
  /** Streams whose objects were counted for the receipt. The purge finds none after the delete of a standalone node. */
  readonly #counted = new WeakSet<Tombstone>();

  constructor(deps: ForgetPermissionDeps) {
    this.#deps = deps;
  }

  /**
   * Rejects with {@link StreamProblem} when the request must wait or the facts are unknown, and with {@link NodeProblem}
   * when the node fails. `onHeld` is called if the node holds the stream.
   */
  async obtain(
    { tombstone, kind }: ForgetRequest,
    signal: AbortSignal,
    onHeld: () => void,
  ): Promise<Permission> {
    const { node } = this.#deps;
    const entry = await node.entryOf(tombstone, signal);
    if (entry !== undefined) onHeld();
    if (entry === undefined && kind !== 'drain') return 'over';
    if (entry === undefined && !node.mayDeleteInBackground) return 'absent';
    try {
      return kind === 'drain'
        ? await this.#whileDraining(tombstone, entry, signal)
        : await this.#afterPurge(tombstone, kind, signal);
    } catch (error) {
      if (signal.aborted || !(error instanceof SextonError)) throw error;
      const text = `the cluster cannot confirm that the stream is still deleted: ${error.message}`;
      throw new StreamProblem(text, { cause: error });
    }
  }

  async #whileDraining(
    tombstone: Tombstone,
    entry: StreamEntry | undefined,
    signal: AbortSignal,
  ): Promise<Permission> {
    const facts = await this.#readCatalog(tombstone, signal);
    if (facts.stream?.state !== 'PURGING') return 'over';
    const isDiscarded = facts.stream.purge?.discardNewWrites === true;
    const occupant = isDiscarded || entry === undefined ? 'none' : occupantOf(entry, facts);
    // The purge spares a later incarnation too, and adopts it.
    if (occupant === 'other') return 'absent';
    const permission = this.#passGate(tombstone, facts, occupant);
    const empties = permission !== 'over' && this.#deps.node.kind === 'standalone' && entry !== undefined;
    if (!empties || this.#counted.has(tombstone)) return permission;
    await this.#deps.amender.recordContents(tombstone, signal);
    this.#counted.add(tombstone);
    return 'again';
  }

  /**
   * The age of the cluster's time is measured by both clocks of this machine, because the monotonic clock stands still
   * while a machine sleeps.
   */
  async #afterPurge(
    tombstone: Tombstone,
    kind: 'window' | 'stale',
    signal: AbortSignal,
  ): Promise<Permission> {
    const { clock, callTimeoutMs } = this.#deps;
    if (kind === 'stale' && (await this.#hasNewOwner(tombstone, signal))) return 'over';
    if (this.#deps.node.kind === 'standalone') {
      if (await this.#isFoundByAudit(tombstone, signal)) return 'over';
      // The node has missed the drain. Its delete would destroy the events that it has accepted since the purge.
      throw new StreamProblem(NEEDS_RESTART);
    }
    const incarnations = isListable(tombstone.name)
      ? this.#isListed(tombstone, signal)
      : this.#isFoundByAudit(tombstone, signal);
    if (await incarnations) return 'over';
    const [readMs, readWallMs] = [clock.monotonicMs(), clock.wallMs()];
    const facts = await this.#readCatalog(tombstone, signal);
    const permission = this.#passGate(tombstone, facts, 'none');
    if (permission === 'over' || kind === 'stale') return permission;
    const { clusterTimeMs, stream } = facts;
    const nowMs = clock.monotonicMs();
    const reportAgeMs = Math.max(nowMs - readMs, clock.wallMs() - readWallMs);
    const reusableAfterMs = stream?.reusableAfterMs ?? 0;
    const endMs = queryWindowEndMs({ nowMs, clusterTimeMs, reportAgeMs, reusableAfterMs, callTimeoutMs });
    return endMs > nowMs ? permission : 'late';
  }

  #passGate(tombstone: Tombstone, facts: CatalogFacts, occupant: Occupant): Clearance<'forget'> | 'over' {
    const { stream, isClusterPaused } = facts;
    const ownsPrefix = this.#deps.node.servesTenant(tombstone.tenant);
    const verdict = clearStream('forget', {
      target: tombstone,
      stream,
      isClusterPaused,
      ownsPrefix,
      occupant,
    });
    if (typeof verdict !== 'string') return verdict;
    if (verdict === 'not-committed' || verdict === 'not-owned') return 'over';
    throw new StreamProblem(WAITS[verdict]);
  }

  /** After the window, the catalog may have given the prefix, or a part of it, to a stream of any name. */
  async #hasNewOwner(tombstone: Tombstone, signal: AbortSignal): Promise<boolean> {
    // The same name is the usual case, and this read costs less than a listing.
    if ((await this.#latest(tombstone, signal))?.stream.incarnation !== tombstone.incarnation) return true;
    return ownsPartOf(this.#deps.client.listStreams({ states: OWNING }, { signal }), tombstone.prefix);
  }

  /** A node lists a name exactly if the bucket has metadata of it. */
  async #isListed({ tenant, name }: Tombstone, signal: AbortSignal): Promise<boolean> {
    const { node, queryNode } = this.#deps;
    const lister = node.kind === 'ingest' ? queryNode() : node;
    if (lister === undefined)
      throw new StreamProblem(
        'no query node answers, and only a query node can check whether the stream was created again',
      );
    try {
      return (await lister.listStreams(tenant, signal)).includes(name);
    } catch (error) {
      // The failure is the lister's. It does not mean that the node itself is down.
      if (!(error instanceof NodeProblem) || lister === node) throw error;
      throw new StreamProblem(`${lister.url} ${error.message}`, { cause: error });
    }
  }

  /** Whether the prefix contains anything but residue of the purged stream. */
  async #isFoundByAudit({ prefix }: Tombstone, signal: AbortSignal): Promise<boolean> {
    for await (const item of this.#deps.client.auditStorage({ prefix }, { signal })) {
      if (item.kind === 'finding' && !item.leftover) return true;
      if (item.kind === 'summary' && !item.complete)
        throw new StreamProblem(`the audit of the prefix is not complete: ${item.incompleteReason}`);
    }
    return false;
  }

  async #readCatalog(tombstone: Tombstone, signal: AbortSignal): Promise<CatalogFacts> {
    const [latest, { summary }] = await Promise.all([
      this.#latest(tombstone, signal),
      this.#deps.client.listPurgesPage({ tenant: tombstone.tenant, pageSize: 1 }, { signal }),
    ]);
    return {
      stream: latest?.stream,
      clusterTimeMs: latest?.clusterTimeMs,
      isClusterPaused: summary.clusterPaused,
    };
  }

  async #latest(tombstone: Tombstone, signal: AbortSignal): Promise<Timed<StreamAnswer> | undefined> {
    return (await readName(this.#deps.client, tombstone, signal)).inParseable;
  }
}

/** Refusals of the gate that end by themselves or by an operator's command. The request is repeated until then. */
const WAITS = {
  held: 'the stream is held, and no node may forget it',
  paused: 'the purge is paused, and no node may forget the stream',
  occupied:
    'the creation time that the node reports does not show whether it holds the deleted stream or a later one; if this continues, ' +
    "'sexton purge retry NAME --discard-new-writes' discards whatever the node holds",
} as const;

/** The request would be the first step that removes anything. The purge therefore counts as beginning now. */
function occupantOf({ hasMetadata, createdMs }: StreamEntry, facts: CatalogFacts): Occupant {
  if (!hasMetadata) return 'none';
  const deletedMs = facts.stream?.deleteTimeMs;
  if (createdMs === undefined || deletedMs === undefined) return 'unknown';
  const file = { key: 'info', metadata: { createdMs, firstEventMs: undefined } };
  const incarnation = incarnationOfMetadata([file], {
    deletedMs,
    purgeBeganMs: facts.clusterTimeMs,
    purgedMs: undefined,
  });
  if (incarnation.kind === 'recreated') return 'other';
  return incarnation.kind === 'dead' ? 'none' : 'unknown';
}

/** Covers the difference between the time that one member reports and the time that the leader stamps. */
const CLUSTER_TIME_MARGIN_MS = 5_000;

export interface QueryWindow {
  /** The current time on the monotonic clock. */
  readonly nowMs: number;
  /** The cluster's time as a node reported it, or undefined if that node did not know the time. */
  readonly clusterTimeMs: number | undefined;
  /** An upper bound on the time that has passed since that report. */
  readonly reportAgeMs: number;
  /** When the prefix can be used again, in the cluster's time. */
  readonly reusableAfterMs: number;
  readonly callTimeoutMs: number;
}

/**
 * The time window in which a query node may be asked to forget a stream. An ingest node is asked again by the same rules,
 * because it must not drop events of the next incarnation.
 *
 * A query node forgets a stream only by the delete that its users call. That delete also removes every object below the
 * stream's prefix from the bucket, and the node derives the prefix from the name. Before PURGED it would delete too
 * early, because a stream in its grace period can still be undeleted. Once another incarnation may own the prefix, it could
 * delete the objects of that incarnation. Between these two moments the prefix is proved empty, and the catalog gives it to no
 * stream. Only then does the delete free the node's memory, staging area and hot tier without removing anything else.
 *
 * - A query node receives no delete before its stream is PURGED.
 * - No delete is sent so late that it could still be running when another incarnation may own the prefix. The cluster's
 *   time decides this, because the catalog compares `reusable_after` with that time: a helper whose own clock was hours
 *   behind would ask too late. Right before each request a linearizable read returns the time, and whether this incarnation is
 *   still the latest one of the name.
 * - After the window, a query node that still holds the stream is asked only if the bucket has no metadata of the
 *   stream, and no other stream owns a part of the prefix. Otherwise a stale entry and hot-tier files would stay
 *   until the node restarts. First the catalog must confirm that this incarnation is the latest one and still PURGED.
 *
 * No rule covers a stream that a client creates again in Parseable between that check and the request.
 *
 * Returns the latest monotonic time at which a request may start. At or before `nowMs`: the window is over. Without the
 * cluster's time there is no window; the node is then checked for a stale entry.
 */
export function queryWindowEndMs(window: QueryWindow): number {
  const { nowMs, clusterTimeMs, reportAgeMs, reusableAfterMs, callTimeoutMs } = window;
  if (clusterTimeMs === undefined) return -Infinity;
  const leftMs = reusableAfterMs - (clusterTimeMs + reportAgeMs);
  return nowMs + leftMs - callTimeoutMs - CLUSTER_TIME_MARGIN_MS;
}
