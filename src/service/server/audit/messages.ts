/** Audits and adoptions: validates their requests, and converts the results of `service/audit/` to messages. */
import type { AuditItem, Finding, Totals } from '../../audit/findings.js';
import { WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import type { AdoptStream, StreamRecord } from '../../catalog/types.js';
import type { AdoptStreamRequest__Output } from '../../../generated/sexton/v1/AdoptStreamRequest.js';
import type { AdoptStreamResponse__Output } from '../../../generated/sexton/v1/AdoptStreamResponse.js';
import type { AuditFinding__Output } from '../../../generated/sexton/v1/AuditFinding.js';
import type { AuditStorageRequest__Output } from '../../../generated/sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse__Output } from '../../../generated/sexton/v1/AuditStorageResponse.js';
import { unlessEmpty } from '../../../shared/absent.js';
import { assertNever } from '../../../shared/assert.js';
import { DAY_MS, HOUR_MS } from '../../../shared/time-units.js';
import { GRACE_PERIOD, toWrite, type WriteRequest } from '../convert/common-fields.js';
import { type DurationBounds, durationMs, toDuration, toTimestamp } from '../convert/time.js';
import { Violations } from '../convert/violations.js';
import { toStream } from '../streams/messages.js';

const MINIMUM_AGE_MS = DAY_MS;
const MINIMUM_AGE: DurationBounds = {
  minMs: HOUR_MS,
  maxMs: 3_650 * DAY_MS,
  text: '1 hour to 10 years (3,650 days)',
};

export interface AuditCall {
  readonly prefix: string;
  readonly minimumAgeMs: number;
  readonly includeUsage: boolean;
  readonly resumeToken: string | undefined;
}

export function fromAuditStorage(request: AuditStorageRequest__Output): AuditCall {
  const violations = new Violations();
  const { prefix, includeUsage, resumeToken } = request;
  const minimumAgeMs =
    durationMs(request.minimumAge, 'minimum_age', MINIMUM_AGE, violations) ?? MINIMUM_AGE_MS;
  violations.throwIfAny();
  return { prefix, minimumAgeMs, includeUsage, resumeToken: unlessEmpty(resumeToken) };
}

export interface AdoptCall extends WriteRequest<AdoptStream> {
  readonly minimumAgeMs: number;
  readonly force: boolean;
}

export function fromAdoptStream(
  request: AdoptStreamRequest__Output,
  defaultGracePeriodMs: number,
): AdoptCall {
  const violations = new Violations();
  const { tenant, name, adoptAs, force, execute, requestId } = request;
  const state = adoptAs === 'ADOPT_AS_DELETED' ? 'DELETED' : 'ACTIVE';
  if (adoptAs !== 'ADOPT_AS_DELETED' && adoptAs !== 'ADOPT_AS_ACTIVE')
    violations.add('adopt_as', 'is required: ADOPT_AS_ACTIVE or ADOPT_AS_DELETED');
  if (state === 'ACTIVE' && adoptAs === 'ADOPT_AS_ACTIVE') {
    const onlyDeleted = 'is for ADOPT_AS_DELETED only';
    if (request.gracePeriod !== null) violations.add('grace_period', onlyDeleted);
    if (request.minimumAge !== null) violations.add('minimum_age', onlyDeleted);
    if (force) violations.add('force', onlyDeleted);
  }
  const gracePeriodMs =
    durationMs(request.gracePeriod, 'grace_period', GRACE_PERIOD, violations) ?? defaultGracePeriodMs;
  const minimumAgeMs =
    durationMs(request.minimumAge, 'minimum_age', MINIMUM_AGE, violations) ?? MINIMUM_AGE_MS;
  const command: AdoptStream = {
    kind: 'adoptStream',
    tenant,
    name,
    prefix: request.prefix === '' ? WRITER_LAYOUT.defaultPrefix(tenant, name) : request.prefix,
    labels: Object.entries(request.labels),
    state,
    gracePeriodMs: state === 'DELETED' ? gracePeriodMs : 0,
    ...(state === 'DELETED' && request.gracePeriod === null ? { usesDefaultGrace: true } : {}),
  };
  return { ...toWrite(command, { requestId, validateOnly: !execute }, violations), minimumAgeMs, force };
}

/** The adoption of the stream that Parseable has under this name. */
export function adoptionOfName(tenant: string, name: string, validateOnly: boolean): AdoptCall {
  const prefix = WRITER_LAYOUT.defaultPrefix(tenant, name);
  return {
    command: { kind: 'adoptStream', tenant, name, prefix, labels: [], state: 'ACTIVE', gracePeriodMs: 0 },
    requestId: undefined,
    validateOnly,
    minimumAgeMs: MINIMUM_AGE_MS,
    force: false,
  };
}

export function toAdoptAnswer(
  stream: StreamRecord | undefined,
  executed: boolean,
  totals: Totals,
): AdoptStreamResponse__Output {
  return {
    // Until the adoption is executed, the stream has no incarnation, whatever the catalog would assign.
    stream: stream === undefined ? null : toStream(executed ? stream : { ...stream, incarnation: 0 }),
    executed,
    throwaway: false,
    objectCount: totals.objects,
    byteCount: totals.bytes,
    newestWriteTime: toTimestamp(totals.newestWriteMs),
  };
}

export function toAuditMessage(item: AuditItem): AuditStorageResponse__Output {
  switch (item.kind) {
    case 'header': {
      const { startMs, parseableDeploymentId = '', note = '' } = item;
      return { header: { ...item, startTime: toTimestamp(startMs), parseableDeploymentId, note } };
    }
    case 'finding':
      return { finding: toFinding(item.finding) };
    case 'progress':
      return { progress: { ...item, lastKey: item.lastKey ?? '', resumeToken: item.resumeToken ?? '' } };
    case 'summary':
      return { summary: { ...item, elapsed: toDuration(item.elapsedMs) } };
    default:
      return assertNever(item);
  }
}

function toFinding(finding: Finding): AuditFinding__Output {
  return {
    ...finding,
    kind: `AUDIT_FINDING_KIND_${finding.kind}`,
    name: finding.name ?? '',
    stream: finding.stream === undefined ? null : toStream(finding.stream),
    objectCount: finding.objects,
    byteCount: finding.bytes,
    oldestWriteTime: toTimestamp(finding.oldestWriteMs),
    newestWriteTime: toTimestamp(finding.newestWriteMs),
    sampleKeys: [...finding.sampleKeys],
    writerNodeIds: [...finding.writerNodeIds],
    note: finding.note ?? '',
    linkKey: finding.linkKey ?? '',
    throwaway: finding.isThrowaway === true,
  };
}
