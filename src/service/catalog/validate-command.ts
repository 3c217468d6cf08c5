/**
 * Validates that a command is well-formed. Total over all commands and over any JavaScript value in their fields.
 *
 * It is called before the proposal, so that no malformed command enters the log, and again by apply, so that nothing depends on the
 * proposer. It reads only the command; `execute.ts` checks it against the catalog.
 */
import { assertNever } from '../../shared/assert.js';
import type { FieldViolation } from '../../shared/errors.js';
import { LEVEL_BEFORE_AGREEMENT } from './features.js';
import {
  LAST_ERROR_BYTES_MAX,
  RECEIPT_RETENTION_MS_MAX,
  RECEIPT_RETENTION_MS_MIN,
  SCOPE_ENTRIES_MAX,
  SESSION_TTL_MS_MAX,
  SESSION_TTL_MS_MIN,
  TIME_MS_MAX,
  UPLOAD_DEADLINE_MS_MAX,
  UPLOAD_DEADLINE_MS_MIN,
} from './limits.js';
import {
  type Alphabet,
  bucketIdViolations,
  countViolations,
  gracePeriodViolations,
  holdReasonViolations,
  labelsViolations,
  nameViolations,
  nodeIdViolations,
  noteViolations,
  prefixViolations,
  reasonViolations,
  tenantViolations,
  utf8Bytes,
} from './names.js';
import { totalsViolations } from './purges/totals.js';
import type { StreamScope } from './sessions/scope.js';
import {
  type Command,
  type Incarnation,
  type Policy,
  type Remainder,
  REMAINDERS,
  type SessionId,
  type SetPurgePaused,
} from './types.js';
import { throwawayPrefixesProblem } from '../../shared/vocabulary/throwaway.js';

/** The names of principals, as in the access file. */
const PRINCIPAL = /^[!-~]{1,128}$/;

/** Returns every violation, not only the first. Empty: well-formed. `alphabet`: see `names.ts`. */
export function validateCommand(command: Command, alphabet: Alphabet = 'unicode'): readonly FieldViolation[] {
  const violations = fieldViolations(command, alphabet);
  return 'by' in command ? [...violations, ...principalViolations(command.by)] : violations;
}

function fieldViolations(command: Command, alphabet: Alphabet): readonly FieldViolation[] {
  switch (command.kind) {
    case 'createStream':
      return [
        ...tenantViolations(command.tenant),
        ...nameViolations(command.name, alphabet),
        ...(command.prefix === undefined ? [] : prefixViolations(command.prefix)),
        ...labelsViolations(command.labels),
      ];
    case 'markDeleted':
      return [
        ...targetViolations(command, alphabet),
        ...gracePeriodViolations(command.gracePeriodMs),
        ...countViolations('etag', command.ifRevision),
        ...noteViolations('note', command.note ?? ''),
      ];
    case 'recordLateEvents':
      return [
        ...tenantViolations(command.tenant),
        ...nameViolations(command.name, alphabet),
        ...incarnationViolations(command.incarnation),
        ...countViolations('tombstone_revision', command.tombstoneRevision),
        ...countViolations('age', command.ageMs),
        ...noteViolations('sender', command.sender),
      ];
    case 'undelete':
    case 'approvePurge':
    case 'endGracePeriod':
      return [...targetViolations(command, alphabet), ...countViolations('etag', command.ifRevision)];
    case 'correctDeleteTime':
      return [
        ...incarnationViolations(command.incarnation),
        ...countViolations('tombstone_revision', command.tombstoneRevision),
        ...time('real_delete_time', command.realDeleteTimeMs),
        ...time('delete_lag', command.deleteLagMs),
        ...time('extended', command.extendedMs),
      ];
    case 'holdStream':
      return [...targetViolations(command, alphabet), ...holdReasonViolations(command.reason)];
    case 'setPolicy':
      return [
        ...(command.policy === undefined ? [] : policyViolations(command.policy)),
        ...throwawayViolations(command.throwawayPrefixes),
        ...countViolations('etag', command.ifRevision),
      ];
    case 'amendReceipt':
      return [
        ...tenantViolations(command.tenant),
        ...nameViolations(command.name, alphabet),
        ...incarnationViolations(command.incarnation),
        ...countViolations('deleted_by_node.object_count', command.deletedByNode?.objects),
        ...countViolations('deleted_by_node.byte_count', command.deletedByNode?.bytes),
        ...remainderViolations(command.mayRemain),
      ];
    case 'releaseHold':
      return [...targetViolations(command, alphabet), ...reasonViolations(command.reason ?? '')];
    case 'retryPurge':
      return targetViolations(command, alphabet);
    case 'setPurgePaused':
      return [...pauseTargetViolations(command, alphabet), ...reasonViolations(command.reason ?? '')];
    case 'beginPurge':
      return [
        ...incarnationViolations(command.incarnation),
        ...countViolations('drain_revision', command.drainRevision),
      ];
    case 'beginPurgeUndrained':
      return [
        ...incarnationViolations(command.incarnation),
        ...countViolations('tombstone_revision', command.tombstoneRevision),
      ];
    case 'beginDrain':
    case 'forgetStream':
      return incarnationViolations(command.incarnation);
    case 'recordPurgeProgress':
      return [
        ...incarnationViolations(command.incarnation),
        ...totalsViolations(command),
        ...countViolations('attempts', command.attempts),
        ...(command.phase === 'BLOCKED' || command.blockedReason === 'NONE'
          ? []
          : [{ field: 'blocked_reason', description: 'belongs to the phase BLOCKED' }]),
        ...time('next_attempt_time', command.nextAttemptTimeMs),
        ...(command.lastError === undefined || utf8Bytes(command.lastError) <= LAST_ERROR_BYTES_MAX
          ? []
          : [{ field: 'last_error', description: `is longer than ${LAST_ERROR_BYTES_MAX} bytes of UTF-8` }]),
      ];
    case 'markEmptied':
      return [...incarnationViolations(command.incarnation), ...totalsViolations(command)];
    case 'markPurged':
      return [
        ...incarnationViolations(command.incarnation),
        ...totalsViolations(command),
        ...remainderViolations(command.mayRemain),
        ...time('reusable_after', command.reusableAfterMs),
        ...time('next_sweep_time', command.nextSweepTimeMs),
      ];
    case 'beginSweep':
      return [
        ...incarnationViolations(command.incarnation),
        ...time('reusable_after', command.reusableAfterMs),
      ];
    case 'recordSweep':
      return [
        ...incarnationViolations(command.incarnation),
        ...countViolations('objects_found', command.objectsFound),
        ...countViolations('bytes_found', command.bytesFound),
        ...time('newest_write_time', command.newestWriteMs),
        ...time('next_sweep_time', command.nextSweepTimeMs),
      ];
    case 'adoptStream':
      return [
        ...tenantViolations(command.tenant),
        ...nameViolations(command.name, alphabet),
        // An empty prefix would mean a new default prefix, which has no objects to adopt.
        ...prefixViolations(command.prefix),
        ...labelsViolations(command.labels),
        ...gracePeriodViolations(command.gracePeriodMs),
        ...(command.state === 'DELETED' || command.gracePeriodMs === 0
          ? []
          : [{ field: 'grace_period', description: 'is for streams that are adopted as DELETED only' }]),
      ];
    case 'openSession':
      return [
        ...nodeIdViolations(command.nodeId),
        ...duration('ttl', command.ttlMs, SESSION_TTL_MS_MIN, SESSION_TTL_MS_MAX),
        ...duration(
          'upload_deadline',
          command.uploadDeadlineMs,
          UPLOAD_DEADLINE_MS_MIN,
          UPLOAD_DEADLINE_MS_MAX,
        ),
        ...scopeViolations(command.scope ?? {}),
      ];
    case 'closeSession':
      return [...sessionIdViolations(command.sessionId), ...principalViolations(command.operator)];
    case 'expireSession':
      return sessionIdViolations(command.sessionId);
    case 'assignClusterUid':
      return /^[0-9a-f]{32}$/.test(command.clusterUid)
        ? []
        : [{ field: 'cluster_uid', description: 'must be 32 lower-case hexadecimal digits' }];
    case 'raiseFeatureLevel':
      return [
        ...(Number.isSafeInteger(command.level) && command.level > LEVEL_BEFORE_AGREEMENT
          ? []
          : [{ field: 'level', description: `must be a whole number above ${LEVEL_BEFORE_AGREEMENT}` }]),
        ...(/^[!-~]{1,64}$/.test(command.programVersion)
          ? []
          : [
              {
                field: 'program_version',
                description: 'must be 1 to 64 printable ASCII characters without spaces',
              },
            ]),
      ];
    case 'recordAbsences':
      return [...command.silent, ...command.troubled].flatMap((id) => countViolations('session_id', id));
    case 'raiseGeneration':
      return countViolations('generation', command.generation);
    case 'finishRecovery':
      return countViolations('inherited_up_to', command.inheritedUpTo);
    case 'bindBucket':
      return [
        ...bucketIdViolations('bucket_id', command.bucketId),
        ...(command.replaces === undefined ? [] : bucketIdViolations('replaces', command.replaces)),
      ];
    default:
      return assertNever(command);
  }
}

function targetViolations(
  target: { readonly tenant: string; readonly name: string; readonly incarnation: Incarnation | undefined },
  alphabet: Alphabet,
): FieldViolation[] {
  return [
    ...tenantViolations(target.tenant),
    ...nameViolations(target.name, alphabet),
    ...countViolations('incarnation', target.incarnation),
  ];
}

function pauseTargetViolations(
  { tenant, name, incarnation }: SetPurgePaused,
  alphabet: Alphabet,
): FieldViolation[] {
  if (name !== undefined) return targetViolations({ tenant, name, incarnation }, alphabet);
  return tenant === '' && incarnation === undefined
    ? []
    : [{ field: 'name', description: 'is required with a tenant or an incarnation' }];
}

function incarnationViolations(incarnation: Incarnation): FieldViolation[] {
  if (Number.isSafeInteger(incarnation) && incarnation > 0) return [];
  return [{ field: 'incarnation', description: 'must be a positive whole number below 2^53' }];
}

function remainderViolations(remainders: readonly Remainder[] = []): FieldViolation[] {
  if (remainders.every((one, at) => REMAINDERS.includes(one) && remainders.indexOf(one) === at)) return [];
  return [{ field: 'may_remain', description: 'must name known kinds, each once' }];
}

function throwawayViolations(prefixes: readonly string[] = []): FieldViolation[] {
  const description = throwawayPrefixesProblem(prefixes);
  return description === undefined ? [] : [{ field: 'throwaway_prefixes', description }];
}

function policyViolations(policy: Policy): FieldViolation[] {
  const { minGracePeriodMs, defaultGracePeriodMs, receiptRetentionMs: retentionMs } = policy;
  const isRetention =
    Number.isSafeInteger(retentionMs) &&
    retentionMs >= RECEIPT_RETENTION_MS_MIN &&
    retentionMs <= RECEIPT_RETENTION_MS_MAX;
  return [
    ...gracePeriodViolations(defaultGracePeriodMs ?? 0, 'default_grace_period'),
    ...gracePeriodViolations(minGracePeriodMs, 'min_grace_period'),
    ...((defaultGracePeriodMs ?? Infinity) < minGracePeriodMs
      ? [{ field: 'default_grace_period', description: 'must not be shorter than the minimum grace period' }]
      : []),
    ...countViolations('purges_per_hour_max', policy.purgesPerHourMax),
    ...(isRetention
      ? []
      : [{ field: 'receipt_retention', description: 'must be from 1 day to 10 years (3,650 days)' }]),
  ];
}

function scopeViolations({ tenants = [], namePrefixes = [] }: StreamScope): FieldViolation[] {
  if (Math.max(tenants.length, namePrefixes.length) <= SCOPE_ENTRIES_MAX) return [];
  return [{ field: 'scope', description: `has more than ${SCOPE_ENTRIES_MAX} tenants or name prefixes` }];
}

function sessionIdViolations(sessionId: SessionId): FieldViolation[] {
  if (Number.isSafeInteger(sessionId) && sessionId > 0) return [];
  return [{ field: 'session_id', description: 'must be the id of a session, as OpenSession gave it' }];
}

function principalViolations(by: string | undefined): FieldViolation[] {
  if (by === undefined || (typeof by === 'string' && PRINCIPAL.test(by))) return [];
  return [{ field: 'by', description: 'must be 1 to 128 printable ASCII characters without spaces' }];
}

function duration(field: string, valueMs: number, minMs: number, maxMs: number): FieldViolation[] {
  if (Number.isSafeInteger(valueMs) && valueMs >= minMs && valueMs <= maxMs) return [];
  const description = `must be a whole number of milliseconds from ${minMs / 1000} s to ${maxMs / 1000} s`;
  return [{ field, description }];
}

function time(field: string, timeMs: number | undefined): FieldViolation[] {
  if (timeMs === undefined || (Number.isSafeInteger(timeMs) && timeMs >= 0 && timeMs <= TIME_MS_MAX))
    return [];
  return [{ field, description: 'must be a time from 1970 to 9999, in milliseconds' }];
}
