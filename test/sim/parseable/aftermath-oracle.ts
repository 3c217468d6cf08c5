/**
 * What a purge leaves on Parseable's nodes. Its receipt names the staged events of a node that it did not wait for, and has no
 * exact count below what a node deleted. No ingest node keeps the purged stream in its memory, and no marker of a
 * node's own delete is left.
 */
import { readReceipt } from '../../../src/service/catalog/purges/receipts.js';
import type { CatalogReader, Incarnation, StreamRecord } from '../../../src/service/catalog/types.js';
import type { Committed } from '../committed-log.js';
import type { SimulatedBucket } from '../object-store.js';
import { Violation } from '../violation.js';
import { isDraining } from './guard-faults.js';
import type { Incarnations } from './incarnations.js';
import { isStreamJson, markerKey, nameOf } from './layout.js';
import type { ParseableNode } from './node.js';

export interface AftermathOracleDeps {
  readonly catalog: CatalogReader;
  readonly bucket: SimulatedBucket;
  readonly nodes: readonly ParseableNode[];
  /** The operator has given up this node, and it is still down. */
  readonly isAway: (node: ParseableNode) => boolean;
  readonly incarnations: Incarnations;
  readonly nowMs: () => number;
  readonly violated: (violation: Violation) => void;
}

const RECEIPT = 'a receipt says what the nodes deleted or kept';
/** Without faults, the helper reaches every node within this time. */
const ASKED_WITHIN_MS = 30_000;

export class AftermathOracle {
  /** Since when there have been no faults. */
  healedMs = Infinity;
  readonly #deps: AftermathOracleDeps;
  /** The nodes that keep events of a purge, which began without them. */
  readonly #stagedOn = new Map<Incarnation, string>();
  /** By node id: the revision of its release, until it has a new session. */
  readonly #givenUpAt = new Map<string, number>();
  readonly #open = new Set<number>();
  /** The ids of the nodes that have ever had a session. */
  readonly #known = new Set<string>();
  /** The ids of the nodes that were not known yet when a drain began, or were released when the stream became PURGED. */
  readonly #missedBy = new Map<Incarnation, readonly string[]>();
  /** By name, while the stream is PURGING. */
  readonly #deletedByNode = new Map<string, number>();
  /** The names whose purge has emptied the prefix. What arrives later and goes with the query node's last delete, nobody can count. */
  readonly #emptied = new Set<string>();
  /** By name: when metadata was last written. */
  readonly #metadataMs = new Map<string, number>();

  constructor(deps: AftermathOracleDeps) {
    this.#deps = deps;
  }

  uploadApplied(key: string): void {
    if (isStreamJson(key)) this.#metadataMs.set(nameOf(key), this.#deps.nowMs());
  }

  /** Called when a Parseable node has removed an object. */
  removedByNode({ kind }: ParseableNode, key: string): void {
    if (kind === 'query' && this.#emptied.has(nameOf(key))) return;
    const count = this.#deletedByNode.get(nameOf(key));
    if (count !== undefined) this.#deletedByNode.set(nameOf(key), count + 1);
  }

  committed(made: Committed): void {
    this.#followSessions(made);
    const { command, before, after } = made;
    if (command?.envelope.command.kind === 'forgetStream' && before !== undefined)
      this.#checkMemories(before);
    if (before === undefined || after === undefined) return;
    if (!isDraining(before) && isDraining(after)) {
      this.#deletedByNode.set(after.name, 0);
      this.#emptied.delete(after.name);
      this.#missedBy.set(
        after.incarnation,
        this.#deps.nodes.map(({ url }) => url).filter((url) => !this.#known.has(url)),
      );
    }
    if (isDraining(before) && !isDraining(after)) this.#noteStaged(after);
    if (after.purge.emptied !== undefined) this.#emptied.add(after.name);
    if (before.state !== 'PURGING' || after.state !== 'PURGED') return;
    this.#missedBy.set(after.incarnation, [
      ...(this.#missedBy.get(after.incarnation) ?? []),
      ...this.#givenUpAt.keys(),
    ]);
    this.#checkReceipt(after);
    if (this.#deps.bucket.keys(markerKey(after.name)).length > 0)
      this.#deps.violated(
        new Violation(
          'a purge outlasts the delete of a node',
          `${after.name} is PURGED, and still has its marker`,
        ),
      );
  }

  hasMissed({ url }: ParseableNode, { incarnation }: StreamRecord): boolean {
    return this.#missedBy.get(incarnation)?.includes(url) === true;
  }

  #followSessions({ entry, command }: Committed): void {
    const session =
      command?.result.ok === true && command.result.changed ? command.result.session : undefined;
    if (session === undefined) return;
    this.#known.add(session.nodeId);
    if (session.id === entry.index) this.#givenUpAt.delete(session.nodeId);
    else if (this.#open.has(session.id) && session.state === 'EXPIRED')
      this.#givenUpAt.set(session.nodeId, entry.index);
    if (session.id === entry.index) this.#open.add(session.id);
    else this.#open.delete(session.id);
  }

  #noteStaged({ name, incarnation }: StreamRecord): void {
    const { nodes, isAway, incarnations } = this.#deps;
    for (const node of nodes.filter(isAway)) {
      const isKept = [...node.staging.pending()].some(
        ({ stream, incarnation: record }) =>
          stream === name && record !== undefined && incarnations.killer(record)?.incarnation === incarnation,
      );
      if (isKept && incarnation < (this.#givenUpAt.get(node.url) ?? 0))
        this.#stagedOn.set(incarnation, node.host);
    }
  }

  #checkReceipt({ name, incarnation, receiptNumber }: StreamRecord): void {
    const { catalog, violated } = this.#deps;
    const deletedByNode = this.#deletedByNode.get(name) ?? 0;
    this.#deletedByNode.delete(name);
    if (receiptNumber === undefined) return;
    const { countsExact, objectsDeleted, mayRemain } = readReceipt(catalog, receiptNumber);
    const receipt = `the receipt of ${name}#${incarnation}`;
    if (countsExact && objectsDeleted < deletedByNode)
      violated(
        new Violation(
          RECEIPT,
          `${receipt} has exactly ${objectsDeleted} objects, but a node deleted ${deletedByNode}`,
        ),
      );
    const host = this.#stagedOn.get(incarnation);
    if (host !== undefined && !mayRemain.includes('STAGED_EVENTS'))
      violated(new Violation(RECEIPT, `${receipt} does not name the events that ${host} has staged`));
  }

  /** The helper leaves a node alone if the name may be in use again. */
  #checkMemories({ name, incarnation }: StreamRecord): void {
    const { nodes, incarnations, nowMs, violated } = this.#deps;
    const last = incarnations.owners(name).at(-1);
    const purgedMs = last?.incarnation === incarnation ? last.purgedMs : undefined;
    if (purgedMs === undefined || (this.#metadataMs.get(name) ?? 0) >= purgedMs) return;
    if (nowMs() < Math.max(purgedMs, this.healedMs) + ASKED_WITHIN_MS || last?.spared.size !== 0) return;
    const holder = nodes.find(
      (node) => node.kind === 'ingest' && (node.entryOf(name)?.sinceMs ?? Infinity) < purgedMs,
    );
    if (holder !== undefined)
      violated(
        new Violation('no node keeps a purged stream', `${holder.host} still holds ${name}#${incarnation}`),
      );
  }
}
