/** P10: the alarm of an outdated catalog. It follows from the catalog alone, so no state of the purger or the store can hide it. */
import { recoveryPhaseOf, whyOutdated } from '../../catalog/cluster/recovery.js';
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import type { CatalogSummary } from '../../catalog/types.js';
import { inQuotes, qualifiedName, shellWord, streamWord } from '../../../shared/text.js';
import type { AlarmView } from '../api/alarm.js';
import type { LeaderView } from '../api/cluster-api.js';
import { some } from '../leader/alarm-text.js';
import type { PendingPurges } from './pending-purges.js';

const ALARM_OF_PHASE = {
  writersWait: { kind: 'PURGES_PAUSED_AFTER_RESTORE', effect: 'writers wait, and nothing is purged' },
  unfinished: {
    kind: 'RECOVERY_UNFINISHED',
    effect: 'earlier deletes are paused, and writers keep the data of those streams and of unknown ones',
  },
} as const;

/** `backupNote`: what the comparison with the scheduled backups has found. `absentWriters`: node ids. */
export function recoveryAlarms(
  summary: CatalogSummary,
  backupNote: string | undefined,
  absentWriters: readonly string[] = [],
): readonly AlarmView[] {
  const phase = recoveryPhaseOf(summary);
  if (phase === 'none') return [];
  const { kind, effect } = ALARM_OF_PHASE[phase];
  // Before the resume, no writer can return.
  const absent =
    phase === 'unfinished' && absentWriters.length > 0
      ? `. These writers have not returned: ${some(absentWriters, ', ')}`
      : '';
  const message = `${effect}: ${whyOutdated(summary)}${backupNote === undefined ? '' : `; ${backupNote}`}${absent}`;
  return [{ kind, memberId: undefined, message, raisedMs: undefined }];
}

/** No person has chosen these pauses, and they outlast the recovery and its alarm. Without a reminder, the data would stay forever. */
export function undecidedDeleteAlarms(
  summary: CatalogSummary,
  undecided: PendingPurges['undecided'],
  nowMs: number,
): readonly AlarmView[] {
  if (undecided === undefined || recoveryPhaseOf(summary) !== 'none') return [];
  const { first, count } = undecided;
  if (nowMs < tombstoneOf(first).purgeAfterMs) return [];
  const stream = qualifiedName(first);
  const more = count > 1 ? `. 'sexton purge list' shows ${count - 1} more with this pause` : '';
  const message =
    `the purge of ${stream} is due, but paused because the stream was deleted during a recovery. ` +
    `Run ${inQuotes(`sexton purge resume ${shellWord(streamWord(first))} --incarnation ${first.incarnation}`)} if you need nothing in its folder, or else undelete or hold it${more}`;
  return [{ kind: 'PURGE_OVERDUE', memberId: undefined, message, raisedMs: undefined }];
}

/** A leader that cannot rule out lost history must neither say that all is well, nor let the helper empty a folder. */
export function whileChecking(view: LeaderView, notReadyReason: string): LeaderView {
  const kind = 'PURGES_STOPPED';
  const { purgesPaused, pausedByRestore } = view.summary;
  const pause = purgesPaused && !pausedByRestore ? 'all purges are paused, and ' : '';
  const alarm = {
    kind,
    memberId: undefined,
    message: `nothing is purged: ${pause}${notReadyReason}`,
    raisedMs: undefined,
  } as const;
  return {
    ...view,
    purge: { ...view.purge, notReadyReason, lacksRecentLook: true },
    alarms: [...view.alarms.filter((each) => each.kind !== kind), alarm],
  };
}
