/**
 * The entry of a stream, as members of different releases store it. During an upgrade they lead in turn, and each must open what
 * the other has written. Pure.
 */
import { dayAt, encodeDays } from '../check/day-set.js';
import type { CheckFindingKind, CheckMemo } from '../check/findings.js';
import { CHECK_LIMITS } from '../check/options.js';
import { isCheckFinding } from '../check/stored.js';
import { CHECK_FINDING_KINDS } from '../../../shared/vocabulary/enum-names.js';
import { DAY_MS } from '../../../shared/time-units.js';
import type { ScannedStream } from './report.js';

/** The first reader of format 1 drops the whole history if `findings` has a later kind or an acknowledged one. Never add to this. */
const FIRST_KINDS: ReadonlySet<CheckFindingKind> = new Set(CHECK_FINDING_KINDS.slice(0, 18));

export interface StoredEntry extends ScannedStream {
  /** Present if `findings` has only some of them. A reader takes those that it understands. */
  readonly allFindings?: unknown;
}

export function toStoredEntry(entry: ScannedStream): StoredEntry {
  const findings = entry.findings.filter((one) => FIRST_KINDS.has(one.kind) && one.isAcknowledged !== true);
  return findings.length === entry.findings.length
    ? entry
    : { ...entry, findings, allFindings: entry.findings };
}

export function fromStoredEntry({ allFindings, ...entry }: StoredEntry): ScannedStream {
  return {
    ...entry,
    ...(Array.isArray(allFindings) && { findings: allFindings.filter(isCheckFinding) }),
    ...(entry.memo && { memo: withSeen(entry.memo, entry) }),
  };
}

/** A release that does not look for losses stores neither `seen` nor `completeMs`. Its sound days and its count show what it saw. */
function withSeen(memo: CheckMemo, { scannedMs, usage }: ScannedStream): CheckMemo {
  if (memo.seen !== undefined || memo.completeMs !== undefined) return memo;
  const days = Object.keys(memo.days).filter((day) => {
    const ageMs = scannedMs - Date.parse(day);
    return ageMs >= 0 && ageMs <= CHECK_LIMITS.memoDaysMax * DAY_MS && dayAt(Date.parse(day)) === day;
  });
  if (days.length > 0) return { ...memo, seen: { days: encodeDays(days) } };
  return usage.objects > usage.oldVersions ? { ...memo, seen: {} } : memo;
}
