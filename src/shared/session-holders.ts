/** Recognises the sessions of Parseable's helper and gateway. Every released version names its sessions in this way. */

export type HolderKind = 'helper' | 'gateway';

/** The helper names a session after the URL of its node, and the session covers earlier drains. Undefined: another program. */
export function holderOf(session: {
  readonly nodeId: string;
  readonly openedRevision: number;
}): HolderKind | undefined {
  if (session.openedRevision === 0 && /^https?:\/\//.test(session.nodeId)) return 'helper';
  return session.nodeId.startsWith('gateway ') ? 'gateway' : undefined;
}

/** The helper's words for problems of a node that answers. */
export const REFUSES_LOGIN = 'refuses the credentials';
export const USES_OTHER_STORE = 'stores its data in';

/** `problem`: as the helper reports it. A node that answers was not removed, and a release would not help. */
export function mayBeRemoved(problem: string): boolean {
  return !problem.includes(REFUSES_LOGIN) && !problem.includes(USES_OTHER_STORE);
}
