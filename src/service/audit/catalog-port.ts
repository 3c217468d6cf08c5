/**
 * An audit's questions to the catalog. Each answer is linearizable: it includes every change that was acknowledged
 * before the question.
 */
import type { PrefixOwnership } from '../catalog/streams/ownership.js';
import type { Revision, StreamRecord } from '../catalog/types.js';

export interface PrefixView extends PrefixOwnership {
  /** The answer includes at least all changes up to this revision. */
  readonly revision: Revision;
  /** A stream in the catalog owns, or owned, a prefix below this one. */
  readonly anyBelow: boolean;
}

export interface AuditCatalog {
  /** Rejects with SextonError when no leader is available. */
  lookUp(prefix: string, signal: AbortSignal): Promise<PrefixView>;
  /** The current incarnation of a name. Undefined: the catalog has none. */
  current(tenant: string, name: string, signal: AbortSignal): Promise<StreamRecord | undefined>;
  /**
   * Whether a receipt shows that this default prefix belonged to a stream of this cluster. The receipts are read once for each
   * signal, so the answer may lack the latest purges.
   */
  hasReceipt(prefix: string, signal: AbortSignal): Promise<boolean>;
  /**
   * Each page shows the moment at which it is read. Streams that are created or deleted meanwhile may be missing or
   * included. `filter` chooses other streams than all ACTIVE ones.
   */
  activeStreams(signal: AbortSignal, filter?: StreamFilter): AsyncIterable<readonly StreamRecord[]>;
  /** The URLs of the nodes that an operator has released. Unlike the other answers, it may lag a moment. Default: none. */
  readonly releasedNodeUrls?: () => readonly string[];
}

export interface StreamFilter {
  readonly states: readonly StreamRecord['state'][];
  /** Default: every tenant. */
  readonly tenant?: string;
  /** Default: every name. */
  readonly name?: string;
}

/** Whether two answers about one prefix are equal. Then no stream began, changed or ended between them. */
export function isUnchanged(before: PrefixView, after: PrefixView): boolean {
  return (
    isSameIncarnation(before.owner, after.owner) &&
    isSameIncarnation(before.above, after.above) &&
    before.anyBelow === after.anyBelow
  );
}

function isSameIncarnation(a: PrefixView['owner'], b: PrefixView['owner']): boolean {
  return a?.incarnation === b?.incarnation && a?.revision === b?.revision;
}
