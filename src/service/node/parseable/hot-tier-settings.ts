/**
 * The query nodes that had no hot tier when they last answered. A dead node cannot be asked at its release, so this knowledge belongs
 * to the node and not to a session, and each leader records it for the next. Any other node may have a hot tier. Pure.
 */
import type { Absences, SessionRecord } from '../../catalog/types.js';
import type { SessionReport } from '../api/session-api.js';

const NODES_MAX = 100;

export class HotTierSettings {
  readonly #hasSession: (nodeId: string) => boolean;
  /** The oldest first. */
  #without = new Set<string>();

  constructor(hasSession: (nodeId: string) => boolean) {
    this.#hasSession = hasSession;
  }

  get nodesWithout(): readonly string[] {
    return [...this.#without];
  }

  /** Call it once, before the first report. */
  inherit({ withoutHotTier }: Absences): void {
    this.#without = new Set(withoutHotTier);
  }

  heard({ nodeId, nodeKind }: SessionRecord, { keepsNoData }: SessionReport): void {
    if (nodeKind !== 'QUERY') return;
    if (keepsNoData === true) this.#add(nodeId);
    else if (keepsNoData === false) this.#without.delete(nodeId);
  }

  /** Nodes with sessions never displace each other, or every report would cost a log entry. */
  #add(nodeId: string): void {
    this.#without.add(nodeId);
    if (this.#without.size > NODES_MAX)
      this.#without.delete(this.nodesWithout.find((each) => !this.#hasSession(each)) ?? nodeId);
  }
}
