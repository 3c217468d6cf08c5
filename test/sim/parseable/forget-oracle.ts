/**
 * The gate (P13) for the helper: it sends a node no delete for a stream that is not PURGING, that is held, whose purge is paused,
 * or of which the node holds a later incarnation.
 *
 * The helper cannot know what changes after its last read. Its previous request to the same node came before that read. The oracle
 * therefore counts only guards that have been in force since that request. The state needs no such allowance: PURGED waits for the helper.
 */
import { SKEW_MS } from '../../../src/service/bucket-layout/incarnation-of-metadata.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { Committed } from '../committed-log.js';
import { Violation } from '../violation.js';
import type { ParseableNode } from './node.js';

export interface ForgetOracleDeps {
  readonly nowMs: () => number;
  readonly violated: (violation: Violation) => void;
}

/** What the current process of the helper has sent to one node. */
export interface Sent {
  /** The time of the previous request. */
  readonly previousMs: number;
  /** Incarnations for which it has sent a delete. */
  readonly deleted: Set<number>;
}

interface Watched {
  readonly record: StreamRecord;
  /** Undefined: the guard is not in force. */
  readonly heldSinceMs: number | undefined;
  readonly pausedSinceMs: number | undefined;
  /** When the emptying of the prefix ended an operator's discard. What a node has held since before then was given up. */
  readonly discardEndedMs: number | undefined;
}

export class ForgetOracle {
  readonly #deps: ForgetOracleDeps;
  /** By name: the latest incarnation. */
  readonly #streams = new Map<string, Watched>();
  #clusterPausedSinceMs: number | undefined;

  constructor(deps: ForgetOracleDeps) {
    this.#deps = deps;
  }

  get isClusterPaused(): boolean {
    return this.#clusterPausedSinceMs !== undefined;
  }

  /** `isClusterPaused`: after the entry. */
  committed({ after }: Committed, isClusterPaused: boolean): void {
    const since = (isOn: boolean, beforeMs: number | undefined): number | undefined =>
      isOn ? (beforeMs ?? this.#deps.nowMs()) : undefined;
    this.#clusterPausedSinceMs = since(isClusterPaused, this.#clusterPausedSinceMs);
    if (after === undefined) return;
    const before = this.#streams.get(after.name);
    if (before !== undefined && before.record.incarnation > after.incarnation) return;
    const same =
      before?.record.incarnation === after.incarnation && after.state === 'PURGING' ? before : undefined;
    const endsDiscard = same?.record.purge.discardNewWrites === true && !after.purge.discardNewWrites;
    this.#streams.set(after.name, {
      discardEndedMs: endsDiscard ? this.#deps.nowMs() : same?.discardEndedMs,
      record: after,
      heldSinceMs: since(after.hold !== undefined, before?.heldSinceMs),
      pausedSinceMs: since(after.purge.paused, before?.pausedSinceMs),
    });
  }

  /** Called when a delete leaves the helper. */
  deleteSent(node: ParseableNode, name: string, sent: Sent): void {
    const stream = this.#streams.get(name);
    if (stream === undefined) return;
    const obstacle = this.#guardOf(stream, sent) ?? laterIncarnation(node, stream, sent);
    sent.deleted.add(stream.record.incarnation);
    if (obstacle === undefined) return;
    const facts = `the helper asks ${node.host} to forget ${name}#${stream.record.incarnation}, although ${obstacle}`;
    this.#deps.violated(new Violation('the helper passes the gate', facts));
  }

  #guardOf({ record, heldSinceMs, pausedSinceMs }: Watched, { previousMs }: Sent): string | undefined {
    if (record.state !== 'PURGING') return `it is ${record.state}`;
    if ((heldSinceMs ?? Infinity) < previousMs) return 'it is held';
    if ((pausedSinceMs ?? Infinity) < previousMs) return 'its purge is paused';
    return (this.#clusterPausedSinceMs ?? Infinity) < previousMs ? 'all purges are paused' : undefined;
  }
}

/** A standalone node creates the stream again after the helper's own delete, and the helper may drop that. */
function laterIncarnation(
  node: ParseableNode,
  { record, discardEndedMs = -Infinity }: Watched,
  sent: Sent,
): string | undefined {
  const { name, incarnation, state, purge, deleteTimeMs = Infinity } = record;
  if (state !== 'PURGING' || purge.discardNewWrites) return undefined;
  if (node.kind === 'standalone' && sent.deleted.has(incarnation)) return undefined;
  const { incarnation: stream, sinceMs = Infinity } = node.entryOf(name) ?? {};
  if (stream === undefined || sinceMs >= sent.previousMs || sinceMs < discardEndedMs) return undefined;
  const isLater = Date.parse(stream.createdAt) > deleteTimeMs + SKEW_MS;
  return isLater ? `the node holds a later incarnation, created at ${stream.createdAt}` : undefined;
}
