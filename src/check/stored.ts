/** Validates findings and memos that were stored as JSON and are read back. Anyone may have written them. */
import { isObject } from '../bucket-layout/json-pieces.js';
import { isEncodedDays } from './day-set.js';
import { SEVERITIES, type CheckFinding, type CheckFindingKind, type CheckMemo } from './findings.js';

const isCount = (value: unknown): boolean =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0;
const isText = (value: unknown): boolean => typeof value === 'string';
const isAbsentOr = (value: unknown, isValid: (value: unknown) => boolean): boolean =>
  value === undefined || isValid(value);
const isListOf = (value: unknown, isValid: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isValid);

export function isCheckMemo(value: unknown): value is CheckMemo {
  if (!isObject(value)) return false;
  const { incarnation, retention, seen, completeMs, damagedAfterMs, days } = value;
  return (
    isCount(incarnation) &&
    isAbsentOr(retention, isPolicy) &&
    isAbsentOr(seen, isSeen) &&
    isAbsentOr(completeMs, Number.isFinite) &&
    isAbsentOr(damagedAfterMs, (times) => isObject(times) && Object.values(times).every(Number.isFinite)) &&
    isObject(days) &&
    Object.values(days).every(isText)
  );
}

/** False also for a kind that only a later version knows. */
export function isCheckFinding(value: unknown): value is CheckFinding {
  if (!isObject(value)) return false;
  const { kind, severity, days, dayCount, objects, bytes, rows, files, effect, cause, remedy } = value;
  return (
    isText(severity) &&
    isText(kind) &&
    (value['isAcknowledged'] === true
      ? SEVERITIES[kind as CheckFindingKind] === 'DAMAGE' && severity === 'NOTICE'
      : SEVERITIES[kind as CheckFindingKind] === severity) &&
    [effect, cause, remedy].every(isText) &&
    [dayCount, objects, bytes].every(isCount) &&
    isAbsentOr(rows, isCount) &&
    isListOf(days, isText) &&
    isListOf(files, isFile)
  );
}

function isPolicy(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { days, sinceMs, lostMs } = value;
  return isCount(days) && [sinceMs, lostMs].every((timeMs) => isAbsentOr(timeMs, Number.isFinite));
}

function isSeen(value: unknown): boolean {
  return (
    isObject(value) &&
    isAbsentOr(value['days'], (days) => typeof days === 'string' && isEncodedDays(days)) &&
    isAbsentOr(
      value['newest'],
      (one) => isObject(one) && [one['day'], one['first'], one['last']].every(isText),
    )
  );
}

function isFile(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { key, sizeBytes, rows, note } = value;
  return isText(key) && isCount(sizeBytes) && isAbsentOr(rows, isCount) && isAbsentOr(note, isText);
}
