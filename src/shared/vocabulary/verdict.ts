/** The verdict about a stream. `inspect`, `check`, `usage`, the alarm, the metrics and the status page all take it from here. Pure. */
import { counted, joinNotes } from '../text.js';

/** A stream gets the first one that applies. Only NOTICE and OK mean that everything was compared. */
export const VERDICTS = ['DAMAGE', 'INCOMPLETE', 'COUNTED', 'PARTIAL', 'NOTICE', 'OK'] as const;
export type Verdict = (typeof VERDICTS)[number];

/** What a check has compared, and what it has left out. */
export interface Coverage {
  readonly scope: string;
  /** What may still be changing: files that no snapshot leads to yet, and days that retention may be deleting. */
  readonly leftOut: { readonly youngFiles: number; readonly days: number };
  /** The first reasons. Empty: the check is complete. */
  readonly incompleteReasons: readonly string[];
}

/** The coverage of a stream that was only measured. With a reason, a check was due and did not happen. */
export function notCompared(...incompleteReasons: string[]): Coverage {
  return { scope: 'USAGE_ONLY', leftOut: { youngFiles: 0, days: 0 }, incompleteReasons };
}

export function isDamage({ severity }: { readonly severity: string }): boolean {
  return severity === 'DAMAGE';
}

/** `leftOut` says what was not compared, and why. It is empty only if everything was compared. */
export function judge(
  { scope, leftOut: { youngFiles, days }, incompleteReasons }: Coverage,
  findings: readonly { readonly severity: string }[],
  isDamaged = findings.some(isDamage),
): { readonly verdict: Verdict; readonly leftOut: string } {
  const parts = [
    youngFiles > 0 && counted(youngFiles, 'young file'),
    days > 0 && counted(days, 'expired day'),
  ];
  const uncompared = scope === 'GONE' ? 'its purge has begun' : 'no snapshot to compare with';
  const why = {
    INCOMPLETE: joinNotes(incompleteReasons),
    COUNTED: scope === 'COMPARED' || incompleteReasons.length > 0 ? undefined : uncompared,
    PARTIAL: youngFiles + days > 0 ? `not compared yet: ${parts.filter(Boolean).join(', ')}` : undefined,
  };
  const gap = (['INCOMPLETE', 'COUNTED', 'PARTIAL'] as const).find((each) => why[each] !== undefined);
  const verdict = isDamaged ? 'DAMAGE' : (gap ?? (findings.length > 0 ? 'NOTICE' : 'OK'));
  return { verdict, leftOut: joinNotes(Object.values(why)) ?? '' };
}

interface FindingFacts {
  readonly kind: string;
  readonly files: readonly { readonly key: string; readonly stopsNodes?: true }[];
}

/** It keeps Parseable's nodes from starting, until the objects of the stream are gone. */
export function harmsOtherStreams({ kind, files }: FindingFacts): boolean {
  if (kind === 'CORRUPT_METADATA') return files.some(({ stopsNodes }) => stopsNodes);
  return kind === 'CONFLICTING_SCHEMAS';
}

/** Parseable deletes data of the stream, whatever Sexton holds. */
export function endangersHold({ kind }: { readonly kind: string }): boolean {
  return kind === 'DELETE_PENDING' || kind === 'RETENTION_ON_HOLD';
}

/** Whether the verdict counts in totals, alarms and exit statuses. A deleted stream counts only if it is held, or harms others. */
export function isKept(
  { state, hold }: { readonly state: string; readonly hold?: unknown },
  findings: readonly FindingFacts[] = [],
): boolean {
  return (
    state === 'ACTIVE' || (state !== 'PURGED' && (hold !== undefined || findings.some(harmsOtherStreams)))
  );
}

/** The notice that the paths of a stream on a local disk name another directory than the one that Sexton reads. */
export function isOtherDirectory({
  kind,
  severity,
}: {
  readonly kind: string;
  readonly severity: string;
}): boolean {
  return kind === 'PATH_OUTSIDE_STREAM' && severity === 'NOTICE';
}
