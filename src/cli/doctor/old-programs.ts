/** Finds helpers and gateways of Parseable that are too old for holds. They delete by themselves, so the cluster cannot stop them. */
import type { Session } from '../../client/index.js';
import { holderOf } from '../../shared/session-holders.js';
import { type Finding, warning } from './finding.js';

const NAMED_MAX = 5;

const PROGRAMS = [
  { name: 'helper', command: 'sexton parseable sync' },
  { name: 'gateway', command: 'sexton parseable gateway' },
] as const;

export function judgeOldPrograms(sessions: readonly Session[]): Finding[] {
  const old = sessions
    .filter(({ state, libraryLevel }) => state === 'OPEN' && libraryLevel === 0)
    // The sessions of the first release's helper do not cover earlier drains, so only the node id shows what it is.
    .map((session) => ({ ...session, openedRevision: 0 }));
  return PROGRAMS.flatMap(({ name, command }) => {
    const ids = [...new Set(old.filter((session) => holderOf(session) === name).map(({ nodeId }) => nodeId))];
    if (ids.length === 0) return [];
    const more = ids.length > NAMED_MAX ? ` and ${ids.length - NAMED_MAX} more` : '';
    return warning(
      `a ${name} of version 0.3.0 or older may let Parseable delete a held stream; its sessions: ${ids.slice(0, NAMED_MAX).join(', ')}${more}`,
      `restart '${command}' with this version`,
      'sexton session list',
    );
  });
}
