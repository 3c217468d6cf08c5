/**
 * Who holds a session, and why its node is down. Programs of version 0.5.0 and older send neither fact as a field. All guesses about
 * them are in this file.
 */
import type { NODE_FAULTS } from './enum-names.js';

export type HolderKind = 'helper' | 'gateway';
export type NodeFault = (typeof NODE_FAULTS)[number];

/** Stands for all gateways in a release. */
export const ALL_GATEWAYS = 'gateway';

/** The first `library_level` of a helper that confirms emptied streams. */
export const CONFIRMING_LIBRARY_LEVEL = 2;

/** Undefined: another program. */
export function holderOf(session: {
  readonly nodeId: string;
  readonly openedRevision: number;
  readonly nodeKind?: string | undefined;
}): HolderKind | undefined {
  if (session.nodeKind !== undefined) return session.nodeKind === 'GATEWAY' ? 'gateway' : 'helper';
  // An older helper names a session after the URL of its node, and the session covers earlier drains.
  if (session.openedRevision === 0 && /^https?:\/\//.test(session.nodeId)) return 'helper';
  return session.nodeId.startsWith('gateway ') ? 'gateway' : undefined;
}

/** Undefined: the holder can use its node. */
export function faultOf(
  report: {
    readonly nodeFault?: NodeFault | undefined;
    readonly nodeDown?: boolean | undefined;
    readonly nodeProblem?: string | undefined;
  },
  nodeId: string,
): NodeFault | undefined {
  const { nodeFault, nodeDown, nodeProblem = '' } = report;
  if (nodeFault !== undefined) return nodeFault;
  if (nodeProblem.startsWith(`${nodeId}: stores its data in`)) return 'OTHER_STORE';
  if (nodeDown !== true) return undefined;
  return nodeProblem.includes('refuses the credentials') ? 'REFUSES_HELPER' : 'AWAY';
}
