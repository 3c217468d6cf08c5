/** Validates findings and memos that were stored as JSON and are read back. Anyone may have written them. */
import { isObject } from '../../../service/bucket-layout/json-pieces.js';
import { SEVERITIES } from '../../../service/bucket-layout/live-format.js';
import { isEncodedDays } from './day-set.js';
import type { CheckFinding, CheckMemo, FindingFile, Identity, Seen } from './findings.js';

export type Rule = (value: unknown) => boolean;

/** The compiler demands a rule for every field. */
export function recordOf<T>(rules: Readonly<Record<keyof NonNullable<T>, Rule>>): Rule {
  const fields = Object.entries<Rule>(rules);
  return (value) => isObject(value) && fields.every(([name, isValid]) => isValid(value[name]));
}

export function listOf(isValid: Rule): Rule {
  return (value) => Array.isArray(value) && value.every((each) => isValid(each));
}

export function optional(isValid: Rule): Rule {
  return (value) => value === undefined || isValid(value);
}

function mapOf(isValid: Rule): Rule {
  return (value) => isObject(value) && Object.values(value).every((each) => isValid(each));
}

export const text: Rule = (value) => typeof value === 'string';
const count: Rule = (value) => Number.isInteger(value) && (value as number) >= 0;
const time = optional(Number.isFinite);

const SEEN = recordOf<Seen>({
  days: optional((days) => typeof days === 'string' && isEncodedDays(days)),
  newest: optional(recordOf<Seen['newest']>({ day: text, first: text, last: text })),
  hadPolicyFile: optional((value) => value === true),
});

const IDENTITY = recordOf<Identity>({
  createdMs: (value) => Array.isArray(value) && value.length > 0 && value.every(Number.isFinite),
  file: optional(text),
});

const MEMO = recordOf<CheckMemo>({
  incarnation: count,
  retention: optional(recordOf<CheckMemo['retention']>({ days: count, sinceMs: time, lostMs: time })),
  seen: optional(SEEN),
  identity: optional(IDENTITY),
  completeMs: time,
  damagedAfterMs: optional(mapOf(Number.isFinite)),
  days: mapOf(text),
});

const FILE = recordOf<FindingFile>({
  key: text,
  sizeBytes: count,
  rows: optional(count),
  note: optional(text),
  stopsNodes: optional((value) => value === true),
});

const FINDING = recordOf<Omit<CheckFinding, 'isAcknowledged'>>({
  kind: text,
  severity: text,
  effect: text,
  cause: text,
  remedy: text,
  days: listOf(text),
  dayCount: count,
  objects: count,
  bytes: count,
  rows: optional(count),
  files: listOf(FILE),
});

export function isCheckMemo(value: unknown): value is CheckMemo {
  return MEMO(value);
}

/** False also for a kind that only a later version knows. */
export function isCheckFinding(value: unknown): value is CheckFinding {
  if (!FINDING(value)) return false;
  const { kind, severity, isAcknowledged } = value as CheckFinding;
  return isAcknowledged === true
    ? SEVERITIES[kind] === 'DAMAGE' && severity === 'NOTICE'
    : SEVERITIES[kind] === severity;
}
