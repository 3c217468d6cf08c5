/** Converts the messages of checks and repairs to the client's own types. Pure. */
import type { CheckedFile__Output } from '../../generated/sexton/v1/CheckedFile.js';
import type { CheckFinding__Output } from '../../generated/sexton/v1/CheckFinding.js';
import type { CheckProgress__Output } from '../../generated/sexton/v1/CheckProgress.js';
import type { CheckStreamsResponse__Output } from '../../generated/sexton/v1/CheckStreamsResponse.js';
import type { RepairStreamResponse__Output } from '../../generated/sexton/v1/RepairStreamResponse.js';
import type { StreamCheck__Output } from '../../generated/sexton/v1/StreamCheck.js';
import {
  CHECK_FINDING_KINDS,
  CHECK_SCOPES,
  CHECK_SEVERITIES,
  REPAIR_OUTCOMES,
  STREAM_STATES,
} from '../../shared/enum-names.js';
import type {
  CheckedFile,
  CheckFinding,
  CheckFindingKind,
  CheckItem,
  CheckProgress,
  RepairAnswer,
  StreamCheck,
} from '../types.js';
import { durationMs, enumName } from './streams.js';

const NOTHING_LEFT_OUT = { youngFiles: 0, days: 0 };

/** Returns undefined for a message that only a newer server knows. */
export function toCheckItem(message: CheckStreamsResponse__Output): CheckItem | undefined {
  const { header, hiddenFiles, stream, purgedStream, progress, summary } = message;
  if (header) {
    const { description, streamCount, note } = header;
    return {
      kind: 'header',
      description,
      streamCount,
      settleTimeMs: durationMs(header.settleTime) ?? 0,
      note,
    };
  }
  if (hiddenFiles) {
    const { tenant, name, kind, files } = hiddenFiles;
    return { kind: 'hiddenFiles', tenant, name, finding: kindOf(kind), files: files.map(toFile) };
  }
  if (stream) return toStreamCheck(stream);
  if (purgedStream) {
    const { tenant, name, incarnation, finding } = purgedStream;
    return {
      kind: 'purgedStream',
      tenant,
      name,
      incarnation,
      findings: finding ? [toCheckFinding(finding)] : [],
    };
  }
  if (progress) return { kind: 'progress', ...countsOf(progress) };
  if (!summary) return undefined;
  const { progress: counts, leftOut, ...verdict } = summary;
  return { kind: 'summary', ...verdict, leftOut: leftOut ?? NOTHING_LEFT_OUT, ...countsOf(counts) };
}

function toStreamCheck(wire: StreamCheck__Output): StreamCheck {
  return {
    kind: 'stream',
    ...wire,
    state: enumName(wire.state, 'STREAM_STATE_', STREAM_STATES) ?? 'UNKNOWN',
    scope: enumName(wire.scope, 'CHECK_SCOPE_', CHECK_SCOPES) ?? 'UNKNOWN',
    findings: wire.findings.map(toCheckFinding),
    stored: wire.stored ?? undefined,
    leftOut: wire.leftOut ?? NOTHING_LEFT_OUT,
  };
}

export function toCheckFinding(wire: CheckFinding__Output): CheckFinding {
  const { effect, cause, remedy, days, dayCount, objectCount, byteCount, rowCount } = wire;
  return {
    kind: kindOf(wire.kind),
    severity: enumName(wire.severity, 'CHECK_SEVERITY_', CHECK_SEVERITIES) ?? 'UNKNOWN',
    acknowledged: wire.acknowledged,
    effect,
    cause,
    remedy,
    days,
    dayCount,
    objectCount,
    byteCount,
    rowCount,
    files: wire.files.map(toFile),
  };
}

function kindOf(wire: string): CheckFindingKind {
  return enumName(wire, 'CHECK_FINDING_KIND_', CHECK_FINDING_KINDS) ?? 'UNKNOWN';
}

function toFile({ key, byteCount, rowCount, note }: CheckedFile__Output): CheckedFile {
  return { key, byteCount, rowCount, note };
}

function countsOf(wire: CheckProgress__Output | null): Omit<CheckProgress, 'kind'> {
  const {
    streamsDone = 0,
    streamCount = 0,
    objectsListed = 0,
    bytesListed = 0,
    requestsMade = 0,
  } = wire ?? {};
  const elapsedMs = durationMs(wire?.elapsed) ?? 0;
  return { streamsDone, streamCount, objectsListed, bytesListed, requestsMade, elapsedMs };
}

export function toRepairAnswer({ steps, nextStep }: RepairStreamResponse__Output): RepairAnswer {
  return {
    steps: steps.map((step) => ({
      ...step,
      outcome: enumName(step.outcome, 'REPAIR_OUTCOME_', REPAIR_OUTCOMES) ?? 'UNKNOWN',
    })),
    nextStep,
  };
}
