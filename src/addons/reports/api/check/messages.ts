/** Checks and repairs: validates their requests, and converts the results of `reports/check/` to messages. */
import { nameViolations, tenantViolations } from '../../../../service/catalog/names.js';
import type { CheckRequest } from '../../check/check.js';
import {
  type CheckFinding,
  type CheckItem,
  type CheckProgress,
  type CheckSummary,
  DAMAGE_IDS_MAX,
  type FindingFile,
  type RepairResult,
  type StreamCheck,
} from '../../check/findings.js';
import type { RepairRequest } from '../../check/repair.js';
import type { AcknowledgeDamageRequest__Output } from '../../../../generated/sexton/v1/AcknowledgeDamageRequest.js';
import type { CheckFinding__Output } from '../../../../generated/sexton/v1/CheckFinding.js';
import type { CheckProgress__Output } from '../../../../generated/sexton/v1/CheckProgress.js';
import type { CheckStreamsRequest__Output } from '../../../../generated/sexton/v1/CheckStreamsRequest.js';
import type { CheckStreamsResponse__Output } from '../../../../generated/sexton/v1/CheckStreamsResponse.js';
import type { CheckSummary__Output } from '../../../../generated/sexton/v1/CheckSummary.js';
import type { CheckedFile__Output } from '../../../../generated/sexton/v1/CheckedFile.js';
import type { RepairStreamRequest__Output } from '../../../../generated/sexton/v1/RepairStreamRequest.js';
import type { RepairStreamResponse__Output } from '../../../../generated/sexton/v1/RepairStreamResponse.js';
import type { StoredAmount__Output } from '../../../../generated/sexton/v1/StoredAmount.js';
import type { StreamCheck__Output } from '../../../../generated/sexton/v1/StreamCheck.js';
import type { Usage } from '../../scan/report.js';
import { assertNever } from '../../../../shared/assert.js';
import { DAY_MS } from '../../../../shared/time-units.js';
import type { StreamName } from '../../../../service/server/security/principal-limits.js';
import { type DurationBounds, durationMs, toDuration } from '../../../../service/server/convert/time.js';
import { Violations } from '../../../../service/server/convert/violations.js';
import { WIRE_STATE } from '../../../../service/server/streams/messages.js';

const STREAMS_MAX = 1_000;
const DAYS_MAX = 4_000;
const SETTLE_TIME: DurationBounds = { minMs: 0, maxMs: 7 * DAY_MS, text: '0 to 7 days' };

export function fromCheckStreams(request: CheckStreamsRequest__Output): Omit<CheckRequest, 'mayRead'> {
  const violations = new Violations();
  const { streams, listHiddenFiles, retentionOnly, releasedOnly } = request;
  if (streams.length > STREAMS_MAX) violations.add('streams', `must have at most ${STREAMS_MAX} entries`);
  else for (const [at, stream] of streams.entries()) validateName(stream, `streams[${at}].`, violations);
  const settleMs = durationMs(request.settleTime, 'settle_time', SETTLE_TIME, violations);
  violations.throwIfAny();
  const distinct = new Map(streams.map((stream) => [`${stream.tenant}/${stream.name}`, stream]));
  return {
    streams: [...distinct.values()],
    listFiles: listHiddenFiles,
    retentionOnly,
    releasedOnly,
    settleMs,
  };
}

export function fromRepairStream(request: RepairStreamRequest__Output): RepairRequest {
  const violations = new Violations();
  const { tenant, name, days, execute } = request;
  validateName(request, '', violations);
  if (days.length > DAYS_MAX) violations.add('days', `must have at most ${DAYS_MAX} entries`);
  const wrongAt = days.findIndex((day) => !/^\d{4}-\d\d-\d\d$/.test(day));
  if (wrongAt >= 0) violations.add(`days[${wrongAt}]`, 'must be a day such as 2026-03-01');
  violations.throwIfAny();
  return { tenant, name, days: days.length === 0 ? undefined : days, preview: !execute };
}

export function fromAcknowledgeDamage(
  request: AcknowledgeDamageRequest__Output,
): AcknowledgeDamageRequest__Output {
  const violations = new Violations();
  const { damageIds } = request;
  validateName(request, '', violations);
  if (damageIds.length > DAMAGE_IDS_MAX)
    violations.add('damage_ids', `must have at most ${DAMAGE_IDS_MAX} entries`);
  const wrongAt = damageIds.findIndex((id) => !/^[0-9a-z]{1,32}$/.test(id));
  if (wrongAt >= 0) violations.add(`damage_ids[${wrongAt}]`, 'must come from the result of a check');
  violations.throwIfAny();
  return request;
}

export function fromSuspendRetention(request: StreamName): StreamName {
  const violations = new Violations();
  validateName(request, '', violations);
  violations.throwIfAny();
  return request;
}

function validateName({ tenant, name }: StreamName, path: string, violations: Violations): void {
  violations.addAll(tenantViolations(tenant, `${path}tenant`));
  violations.addAll(nameViolations(name, 'unicode', `${path}name`));
}

/** `note`: for the header. */
export function toCheckMessage(item: CheckItem, note: string): CheckStreamsResponse__Output {
  switch (item.kind) {
    case 'header':
      return { header: { ...item, settleTime: toDuration(item.settleMs), note } };
    case 'files': {
      const kind = `CHECK_FINDING_KIND_${item.finding}` as const;
      return { hiddenFiles: { ...item, kind, files: item.files.map(toFile) } };
    }
    case 'stream':
      return { stream: toStreamCheck(item.result) };
    case 'purged':
      return { purgedStream: { ...item, finding: toCheckFinding(item.finding) } };
    case 'progress':
      return { progress: toProgress(item.progress) };
    case 'summary':
      return { summary: toSummary(item.summary) };
    default:
      return assertNever(item);
  }
}

function toStreamCheck(result: StreamCheck): StreamCheck__Output {
  return {
    ...result,
    state: WIRE_STATE[result.state],
    damageIds: [...result.damageIds],
    scope: `CHECK_SCOPE_${result.scope}`,
    findings: result.findings.map(toCheckFinding),
    stored: result.usage === undefined ? null : toStoredAmount(result.usage),
    incompleteReasons: [...result.incompleteReasons],
  };
}

export function toStoredAmount(usage: Usage): StoredAmount__Output {
  return { ...usage, objectCount: usage.objects, byteCount: usage.bytes, oldVersionCount: usage.oldVersions };
}

export function toCheckFinding(finding: CheckFinding): CheckFinding__Output {
  const { rows } = finding;
  return {
    ...finding,
    kind: `CHECK_FINDING_KIND_${finding.kind}`,
    severity: `CHECK_SEVERITY_${finding.severity}`,
    acknowledged: finding.isAcknowledged === true,
    days: [...finding.days],
    objectCount: finding.objects,
    byteCount: finding.bytes,
    ...(rows === undefined ? {} : { rowCount: rows }),
    files: finding.files.map(toFile),
  };
}

function toFile({ key, sizeBytes, rows, note = '' }: FindingFile): CheckedFile__Output {
  return { key, byteCount: sizeBytes, ...(rows === undefined ? {} : { rowCount: rows }), note };
}

function toProgress(progress: CheckProgress): CheckProgress__Output {
  return { ...progress, elapsed: toDuration(progress.elapsedMs) };
}

function toSummary(summary: CheckSummary): CheckSummary__Output {
  return { ...summary, incompleteReasons: [...summary.incompleteReasons], progress: toProgress(summary) };
}

export function toRepairAnswer({ steps, nextStep = '' }: RepairResult): RepairStreamResponse__Output {
  return {
    steps: steps.map(({ day, entries, key, outcome, reason = '' }) => ({
      day,
      entryCount: entries,
      key,
      outcome: `REPAIR_OUTCOME_${outcome}`,
      reason,
    })),
    nextStep,
  };
}
