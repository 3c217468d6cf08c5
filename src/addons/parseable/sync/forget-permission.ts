/**
 * Collects the facts for the gate right before each request that makes a node forget a stream. The request is destructive, and must
 * therefore pass the gate (P13): an ingest node drops the events that it has staged, and other nodes also empty the prefix in the bucket.
 *
 * - The node is asked first whether it holds the stream. A node that does not hold it receives no delete.
 * - The stream, the pause of the cluster and the helper's own session are read last, linearizably, and for every request. The watch
 *   may lag, and it reports neither holds nor pauses. Only an open session keeps the name from becoming free during the request.
 * - Parseable knows a stream only by its name. While a stream drains, the time of creation shows whether the node holds
 *   the deleted incarnation or a later one, which must be spared (P12). Only an operator who discards new writes gives
 *   that one up too.
 * - Once the prefix is emptied, a node's memory may be stale, and only the bucket shows a later incarnation.
 */
import { incarnationOfMetadata, SKEW_MS } from '../../../service/bucket-layout/incarnation-of-metadata.js';
import type { PurgeSummary, SextonClient, Stream } from '../../../client/index.js';
import type { Clock } from '../../../shared/clock.js';
import { inQuotes } from '../../../shared/text.js';
import { retryCommand } from '../../../shared/vocabulary/deleted-stream.js';
import { clearStream, type Clearance, type Occupant } from '../../../service/gate/destruction-gate.js';
import { readName } from '../catalog-access.js';
import type { Tombstone } from '../catalog-step.js';
import { isListable, type StreamEntry } from '../node-answers.js';
import { NodeProblem, StreamProblem, type ParseableNode } from '../parseable-node.js';
import type { ReceiptAmender } from './receipt-amender.js';

/** Each waits up to 1.5 s for the leader's rollback check, so together they last about as long as their answer is valid. */
const PAUSE_READS_MAX = 6;

/**
 * A clearance: the delete may be sent now. `absent`: the node does not hold this incarnation. `over`: the node need not
 * forget the stream any more. `again`: time has passed, and the facts must be read again. `early`: the stream was deleted a moment ago, and
 * the answer will be clear within seconds.
 */
export type Permission = Clearance<'forget'> | 'absent' | 'over' | 'again' | 'early';

/** `occupied`: the node has the stream, and the bucket has metadata of the name. `isDiscarded`: an operator has given up new writes. */
export type LastPermission =
  | { readonly clearance: Clearance<'forget'>; readonly isDiscarded: boolean }
  | 'absent'
  | 'occupied'
  | 'over';

export interface ForgetPermissionDeps {
  readonly node: ParseableNode;
  readonly client: Pick<SextonClient, 'getStream' | 'listStreams' | 'listPurgesPage' | 'auditStorage'>;
  readonly clock: Clock;
  /** A query node that answers and belongs to the same deployment. Undefined: none is known. */
  readonly queryNode: () => ParseableNode | undefined;
  /** Linearizable. */
  readonly holdsSession: (signal: AbortSignal) => Promise<boolean>;
  readonly amender: Pick<ReceiptAmender, 'recordContents'>;
}

interface CatalogFacts {
  /** The latest incarnation of the name with Parseable's prefix. Undefined: the catalog has none. */
  readonly stream: Stream | undefined;
  readonly clusterTimeMs: number | undefined;
  readonly isClusterPaused: boolean;
}

/** Much shorter than the fence, which is the least time between the end of a session and the next stream of a name. */
const FACTS_VALID_MS = 10_000;

/** One for each node. */
export class ForgetPermission {
  readonly #deps: ForgetPermissionDeps;
  /** Streams whose objects were counted for the receipt. The purge finds none after the delete of a standalone node. */
  readonly #counted = new WeakSet<Tombstone>();

  constructor(deps: ForgetPermissionDeps) {
    this.#deps = deps;
  }

  /**
   * Rejects with {@link StreamProblem} when the request must wait or the facts are unknown, with {@link NodeProblem}
   * when the node fails, and with SextonError when the cluster does.
   */
  async whileDraining(tombstone: Tombstone, signal: AbortSignal): Promise<Permission> {
    const { node } = this.#deps;
    const entry = await node.entryOf(tombstone, signal);
    if (entry === undefined) return 'absent';
    const facts = await this.#readCatalog(tombstone, signal);
    if (facts.stream?.state !== 'PURGING' || facts.stream.purge?.beginTimeMs !== undefined) return 'over';
    const isDiscarded = facts.stream.purge?.discardNewWrites === true;
    const occupant = isDiscarded ? 'none' : occupantOf(entry, facts);
    // The purge spares a later incarnation too, and adopts it.
    if (occupant === 'other') return 'absent';
    if (occupant === 'unknown' && isJustDeleted(facts)) return 'early';
    // Somebody may have put the stream back, and a second delete could destroy its last copy. The purge asks an operator.
    if (facts.stream.purge?.wasEmptied === true && entry.hasMetadata && !isDiscarded) return 'absent';
    const permission = this.#passGate(tombstone, facts, occupant);
    const empties = permission !== 'over' && node.kind === 'standalone';
    if (!empties || this.#counted.has(tombstone)) return permission;
    await this.#deps.amender.recordContents(tombstone, signal);
    this.#counted.add(tombstone);
    return 'again';
  }

  /**
   * Whether a query node may be made to load a draining stream. That rewrites the stream's metadata, so it must not happen under a hold
   * or a pause, nor once the purge removes objects. Rejects like {@link whileDraining}.
   */
  async mayLoad(tombstone: Tombstone, signal: AbortSignal): Promise<boolean> {
    const facts = await this.#readCatalog(tombstone, signal);
    const { state, purge } = facts.stream ?? {};
    if (state !== 'PURGING' || purge?.beginTimeMs !== undefined || purge?.wasEmptied === true) return false;
    return this.#passGate(tombstone, facts, 'none') !== 'over';
  }

  /** `revision`: of the `markEmptied` that the node has to confirm. Rejects like {@link whileDraining}. */
  async afterEmptying(tombstone: Tombstone, revision: number, signal: AbortSignal): Promise<LastPermission> {
    if ((await this.#deps.node.entryOf(tombstone, signal)) === undefined) return 'absent';
    const isOccupied = await this.#isOccupied(tombstone, signal);
    const facts = await this.#readCatalog(tombstone, signal);
    const { incarnation, state, purge } = facts.stream ?? {};
    if (incarnation === tombstone.incarnation && state === 'PURGING' && purge?.emptiedRevision !== revision)
      throw new StreamProblem('the prefix is being purged again');
    const isDiscarded = purge?.discardNewWrites === true;
    if (isOccupied && !isDiscarded) return 'occupied';
    const clearance = this.#passGate(tombstone, facts, 'none');
    return clearance === 'over' ? clearance : { clearance, isDiscarded };
  }

  #passGate(tombstone: Tombstone, facts: CatalogFacts, occupant: Occupant): Clearance<'forget'> | 'over' {
    const { stream, isClusterPaused } = facts;
    const ownsPrefix = this.#deps.node.servesTenant(tombstone.tenant);
    const verdict = clearStream('forget', {
      target: tombstone,
      stream,
      isClusterPaused,
      isBucketInDoubt: false, // The node deletes in its own bucket.
      // A leader without a recent rollback check reports a pause.
      knowledge: isClusterPaused ? 'none' : 'recent',
      ownsPrefix,
      occupant,
    });
    if (typeof verdict !== 'string') return verdict;
    if (verdict === 'not-committed' || verdict === 'not-owned') return 'over';
    throw new StreamProblem(verdict === 'occupied' ? occupiedText(tombstone) : WAITS[verdict]);
  }

  /** A query node lists a name exactly if the bucket has metadata of it. Without that list, any object counts. */
  async #isOccupied(tombstone: Tombstone, signal: AbortSignal): Promise<boolean> {
    const { tenant, name } = tombstone;
    const { node, queryNode } = this.#deps;
    const lister = node.kind === 'ingest' ? queryNode() : node;
    if (lister === undefined || !isListable(name)) return this.#hasObjects(tombstone, signal);
    try {
      return (await lister.listStreams(tenant, signal)).includes(name);
    } catch (error) {
      // The failure is the lister's. It does not mean that the node itself is down.
      if (!(error instanceof NodeProblem) || lister === node) throw error;
      throw new StreamProblem(`${lister.url} ${error.message}`, { cause: error });
    }
  }

  async #hasObjects({ prefix }: Tombstone, signal: AbortSignal): Promise<boolean> {
    for await (const item of this.#deps.client.auditStorage({ prefix, includeUsage: true }, { signal })) {
      if (item.kind === 'finding' && item.objectCount > 0) return true;
      if (item.kind === 'summary' && !item.complete)
        throw new StreamProblem(`the audit of the prefix is not complete: ${item.incompleteReason}`);
    }
    return false;
  }

  async #readCatalog(tombstone: Tombstone, signal: AbortSignal): Promise<CatalogFacts> {
    const { client, clock, holdsSession } = this.#deps;
    const [askedMs, askedWallMs] = [clock.monotonicMs(), clock.wallMs()];
    const [{ inParseable: latest }, summary, isHolder] = await Promise.all([
      readName(client, tombstone, signal),
      this.#readPause(tombstone, signal),
      holdsSession(signal),
    ]);
    if (!isHolder) throw new StreamProblem("the helper's session for this node has ended");
    // The helper may have been frozen. Both clocks count, because the monotonic one stands still while a machine sleeps.
    if (Math.max(clock.monotonicMs() - askedMs, clock.wallMs() - askedWallMs) > FACTS_VALID_MS)
      throw new StreamProblem("the cluster's answer was too old when it arrived");
    return {
      stream: latest?.stream,
      clusterTimeMs: latest?.clusterTimeMs,
      isClusterPaused: summary.clusterPaused,
    };
  }

  /** A leader whose rollback check outlasts one call reports a pause without a reason. The check counts only briefly, so ask again at once. */
  async #readPause({ tenant }: Tombstone, signal: AbortSignal): Promise<PurgeSummary> {
    for (let tries = 1; ; tries++) {
      const { summary } = await this.#deps.client.listPurgesPage({ tenant, pageSize: 1 }, { signal });
      const isChecking = summary.clusterPaused && (summary.pauseReason ?? summary.stopReason) === undefined;
      if (!isChecking || tries === PAUSE_READS_MAX) return summary;
    }
  }
}

/** Refusals of the gate that end by themselves or by an operator's command. The request is repeated until then. */
const WAITS = {
  held: 'the stream is held, and no node may forget it',
  paused: 'the purge is paused, and no node may forget the stream',
  unchecked: 'the leader cannot rule out a rollback, and no node may forget the stream',
} as const;

function occupiedText(stream: Tombstone): string {
  const command = `${retryCommand(stream)} --discard-new-writes`;
  return (
    'the creation time that the node reports does not show whether it holds the deleted stream or a later one; if this continues, ' +
    `${inQuotes(command)} discards whatever the node holds`
  );
}

/** So soon after the delete, an unclear time of creation is normal for a young stream. */
function isJustDeleted({ stream, clusterTimeMs = Infinity }: CatalogFacts): boolean {
  return clusterTimeMs < (stream?.deleteTimeMs ?? -Infinity) + 2 * SKEW_MS;
}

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
