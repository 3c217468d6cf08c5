/** Connects the driver with the parts that carry out the effects of the core. */
import type { RoleChange } from '../../raft/types.js';
import type { EffectPorts } from '../driver/driver.js';
import type { Ticker } from '../driver/ticker.js';
import type { EngineDeps } from './deps.js';
import type { EngineParts } from './parts.js';

export function effectPorts(deps: EngineDeps, parts: EngineParts, ticker: Ticker): EffectPorts {
  return {
    ticker,
    writer: parts.writer,
    applier: parts.applyPacer,
    proposals: parts.proposals,
    reads: parts.reads,
    snapshots: parts.snapshotSender,
    roleChanged: (change) => {
      roleChanged(deps, parts, change);
    },
    contradiction: (contradiction) => {
      deps.contradiction(contradiction);
    },
    contradictedBy: (member) => {
      parts.lostEntries.contradictedBy(member);
    },
  };
}

/** Called in the turn in which the core changes its role, because a deposed leader's services must not continue. */
function roleChanged(
  { metrics, logger, leaderChanged }: EngineDeps,
  parts: EngineParts,
  change: RoleChange,
): void {
  metrics.leaderChanged();
  logger.info({ role: change.role, term: change.term, leader: change.leader }, 'role');
  if (change.role !== 'leader') parts.snapshotSender.cancelAll();
  parts.leadership.roleChanged(change);
  parts.digests.leadershipChanged();
  parts.lostEntries.leadershipChanged();
  parts.membership.changes.settle();
  leaderChanged(change);
}
