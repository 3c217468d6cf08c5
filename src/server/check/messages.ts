/** Checks and repairs: validates their requests, and converts the results of `check/` to messages. */
import { nameViolations, tenantViolations } from '../../catalog/names.js';
import {
  DAMAGE_IDS_MAX,
  type CheckFinding,
  type CheckItem,
  type CheckProgress,
  type FindingFile,
  type RepairResult,
  type StreamCheck,
} from '../../check/findings.js';
import type { AcknowledgeDamageRequest__Output } from '../../generated/sexton/v1/AcknowledgeDamageRequest.js';
import type { CheckFinding__Output } from '../../generated/sexton/v1/CheckFinding.js';
import type { CheckProgress as WireProgress } from '../../generated/sexton/v1/CheckProgress.js';
import type { CheckStreamsRequest__Output } from '../../generated/sexton/v1/CheckStreamsRequest.js';
import type { CheckStreamsResponse } from '../../generated/sexton/v1/CheckStreamsResponse.js';
import type { CheckedFile__Output } from '../../generated/sexton/v1/CheckedFile.js';
import type { RepairStreamRequest__Output } from '../../generated/sexton/v1/RepairStreamRequest.js';
import type { RepairStreamResponse } from '../../generated/sexton/v1/RepairStreamResponse.js';
import type { StoredAmount__Output } from '../../generated/sexton/v1/StoredAmount.js';
import type { StreamCheck as WireStreamCheck } from '../../generated/sexton/v1/StreamCheck.js';
import type { Usage } from '../../scan/report.js';
import { assertNever } from '../../shared/assert.js';
import type { StreamName } from '../admission/principal-limits.js';
import { type DurationBounds, durationMs, toDuration } from '../convert/time.js';
import { Checks } from '../convert/violations.js';
import { WIRE_STATE } from '../streams/messages.js';

const STREAMS_MAX = 1_000;
const DAYS_MAX = 4_000;
const SETTLE_TIME: DurationBounds = { minMs: 0, maxMs: 7 * 24 * 3_600_000, text: '0 to 7 days' };

export function fromCheckStreams(request: CheckStreamsRequest__Output): {
  readonly streams: readonly StreamName[];
  readonly listFiles: boolean;
  readonly retentionOnly: boolean;
  readonly settleMs: number | undefined;
} {
  const checks = new Checks();
  const { streams, listHiddenFiles, retentionOnly } = request;
  if (streams.length > STREAMS_MAX) checks.add('streams', `must have at most ${STREAMS_MAX} entries`);
  else for (const [at, stream] of streams.entries()) checkName(stream, `streams[${at}].`, checks);
  const settleMs = durationMs(request.settleTime, 'settle_time', SETTLE_TIME, checks);
  checks.throwIfAny();
  const distinct = new Map(streams.map((stream) => [`${stream.tenant}/${stream.name}`, stream]));
  return { streams: [...distinct.values()], listFiles: listHiddenFiles, retentionOnly, settleMs };
}

export function fromRepairStream(
  request: RepairStreamRequest__Output,
): StreamName & { readonly days: readonly string[] | undefined; readonly preview: boolean } {
  const checks = new Checks();
  const { tenant, name, days, execute } = request;
  checkName(request, '', checks);
  if (days.length > DAYS_MAX) checks.add('days', `must have at most ${DAYS_MAX} entries`);
  const wrongAt = days.findIndex((day) => !/^\d{4}-\d\d-\d\d$/.test(day));
  if (wrongAt >= 0) checks.add(`days[${wrongAt}]`, 'must be a day such as 2026-03-01');
  checks.throwIfAny();
  return { tenant, name, days: days.length === 0 ? undefined : days, preview: !execute };
}

export function fromAcknowledgeDamage(
  request: AcknowledgeDamageRequest__Output,
): AcknowledgeDamageRequest__Output {
  const checks = new Checks();
  const { damageIds } = request;
  checkName(request, '', checks);
  if (damageIds.length > DAMAGE_IDS_MAX)
    checks.add('damage_ids', `must have at most ${DAMAGE_IDS_MAX} entries`);
  const wrongAt = damageIds.findIndex((id) => !/^[0-9a-z]{1,32}$/.test(id));
  if (wrongAt >= 0) checks.add(`damage_ids[${wrongAt}]`, 'must come from the result of a check');
  checks.throwIfAny();
  return request;
}

function checkName({ tenant, name }: StreamName, path: string, checks: Checks): void {
  checks.addAll(tenantViolations(tenant, `${path}tenant`));
  checks.addAll(nameViolations(name, 'unicode', `${path}name`));
}

/** `note`: for the header. */
export function toCheckMessage(item: CheckItem, note: string): CheckStreamsResponse {
  switch (item.kind) {
    case 'header': {
      const settleTime = toDuration(item.settleMs);
      return { header: { description: item.store, streamCount: item.streamsTotal, settleTime, note } };
    }
    case 'files': {
      const { tenant, name, finding, files } = item;
      return {
        hiddenFiles: { tenant, name, kind: `CHECK_FINDING_KIND_${finding}`, files: files.map(toFile) },
      };
    }
    case 'stream':
      return { stream: toStreamCheck(item.result) };
    case 'purged': {
      const { tenant, name, incarnation, finding } = item;
      return { purgedStream: { tenant, name, incarnation, finding: toCheckFinding(finding) } };
    }
    case 'progress':
      return { progress: toProgress(item.progress) };
    case 'summary': {
      const { complete, incompleteReasons, damagedStreams, damage, notices, leftOut } = item.summary;
      return {
        summary: {
          complete,
          incompleteReasons: [...incompleteReasons],
          damagedStreams,
          damageCount: damage,
          noticeCount: notices,
          leftOut,
          progress: toProgress(item.summary),
        },
      };
    }
    default:
      return assertNever(item);
  }
}

function toStreamCheck(result: StreamCheck): WireStreamCheck {
  const { tenant, name, incarnation, prefix, usage, leftOut, complete, manifestsRead } = result;
  return {
    tenant,
    name,
    incarnation,
    prefix,
    state: WIRE_STATE[result.state],
    damageIds: [...result.damageIds],
    scope: `CHECK_SCOPE_${result.scope}`,
    findings: result.findings.map(toCheckFinding),
    stored: usage === undefined ? null : toStoredAmount(usage),
    leftOut,
    complete,
    incompleteReasons: [...result.incompleteReasons],
    manifestsRead,
  };
}

export function toStoredAmount({
  objects,
  bytes,
  oldVersions,
  oldVersionBytes,
}: Usage): StoredAmount__Output {
  return { objectCount: objects, byteCount: bytes, oldVersionCount: oldVersions, oldVersionBytes };
}

export function toCheckFinding(finding: CheckFinding): CheckFinding__Output {
  const { effect, cause, remedy, dayCount, rows } = finding;
  return {
    kind: `CHECK_FINDING_KIND_${finding.kind}`,
    severity: `CHECK_SEVERITY_${finding.severity}`,
    acknowledged: finding.isAcknowledged === true,
    effect,
    cause,
    remedy,
    days: [...finding.days],
    dayCount,
    objectCount: finding.objects,
    byteCount: finding.bytes,
    ...(rows === undefined ? {} : { rowCount: rows }),
    files: finding.files.map(toFile),
  };
}

function toFile({ key, sizeBytes, rows, note = '' }: FindingFile): CheckedFile__Output {
  return { key, byteCount: sizeBytes, ...(rows === undefined ? {} : { rowCount: rows }), note };
}

function toProgress(progress: CheckProgress): WireProgress {
  const { streamsDone, streamsTotal, objectsListed, bytesListed, requestsMade } = progress;
  const elapsed = toDuration(progress.elapsedMs);
  return { streamsDone, streamCount: streamsTotal, objectsListed, bytesListed, requestsMade, elapsed };
}

export function toRepairAnswer({ steps, nextStep = '' }: RepairResult): RepairStreamResponse {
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
