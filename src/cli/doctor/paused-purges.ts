/** Recalls paused purges. A recovery pauses some by itself, and after its end no alarm says that their data stays. */
import type { LeaderStatus } from '../../client/index.js';
import { counted } from '../../shared/text.js';
import { type Finding, notice } from './finding.js';

export function judgePausedPurges({ purges }: LeaderStatus): Finding[] {
  // A recovery has its own order of steps, in which a resume comes last.
  const isRecovering = purges.recoveryPhase !== 'NONE';
  if (purges.paused === 0 || isRecovering) return [];
  return [
    notice(
      `Sexton removes nothing of ${counted(purges.paused, 'deleted stream')} whose purge is paused`,
      "read the reason for each pause, and end those that are no longer needed with 'sexton purge resume NAME'",
      'sexton stream list --paused',
    ),
  ];
}
