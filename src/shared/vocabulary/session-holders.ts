/** Who holds a session, and why its node is down. */
import type { NODE_FAULTS } from './enum-names.js';

export type HolderKind = 'helper' | 'gateway';
export type NodeFault = (typeof NODE_FAULTS)[number];

/** Stands for all gateways in a release. */
export const ALL_GATEWAYS = 'gateway';

/** The `library_level` that the client sends. The leader refuses the reports of a helper with a lower one. */
export const LIBRARY_LEVEL = 2;

/** Undefined: another program. */
export function holderOf(session: {
  readonly nodeId: string;
  readonly openedRevision: number;
  readonly nodeKind?: string | undefined;
}): HolderKind | undefined {
  if (session.nodeKind !== undefined) return session.nodeKind === 'GATEWAY' ? 'gateway' : 'helper';
  // A session that was opened below feature level 35 is stored without its kind. A helper's has the URL of its node, and covers earlier drains.
  if (session.openedRevision === 0 && /^https?:\/\//.test(session.nodeId)) return 'helper';
  return session.nodeId.startsWith('gateway ') ? 'gateway' : undefined;
}

/** Limit on the uploads with an unknown outcome that one report names. */
export const UNSETTLED_UPLOADS_MAX = 100;

/** Limit on the held streams in each list of a report of the helper. */
export const SUSPENSIONS_MAX = 10_000;
