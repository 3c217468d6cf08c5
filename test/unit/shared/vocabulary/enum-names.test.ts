/** The lists of enum names have exactly the values of the proto enums, except UNSPECIFIED. */
import { describe, expect, it } from 'vitest';
import { BLOCKED_REASONS, STREAM_STATES } from '../../../../src/service/catalog/types.js';
import { AlarmKind } from '../../../../src/generated/sexton/v1/AlarmKind.js';
import { AuditFindingKind } from '../../../../src/generated/sexton/v1/AuditFindingKind.js';
import { BlockedReason } from '../../../../src/generated/sexton/v1/BlockedReason.js';
import { CheckFindingKind } from '../../../../src/generated/sexton/v1/CheckFindingKind.js';
import { CheckScope } from '../../../../src/generated/sexton/v1/CheckScope.js';
import { CheckSeverity } from '../../../../src/generated/sexton/v1/CheckSeverity.js';
import { DecisionKind } from '../../../../src/generated/sexton/v1/DecisionKind.js';
import { DrainWait } from '../../../../src/generated/sexton/v1/DrainWait.js';
import { EstimateBasis } from '../../../../src/generated/sexton/v1/EstimateBasis.js';
import { LinkState } from '../../../../src/generated/sexton/v1/LinkState.js';
import { MemberRole } from '../../../../src/generated/sexton/v1/MemberRole.js';
import { NodeFault } from '../../../../src/generated/sexton/v1/NodeFault.js';
import { NodeKind } from '../../../../src/generated/sexton/v1/NodeKind.js';
import { NodeRole } from '../../../../src/generated/sexton/v1/NodeRole.js';
import { PauseReason } from '../../../../src/generated/sexton/v1/PauseReason.js';
import { PurgePhase } from '../../../../src/generated/sexton/v1/PurgePhase.js';
import { RepairOutcome } from '../../../../src/generated/sexton/v1/RepairOutcome.js';
import { ReplicationState } from '../../../../src/generated/sexton/v1/ReplicationState.js';
import { SessionState } from '../../../../src/generated/sexton/v1/SessionState.js';
import { StopReason } from '../../../../src/generated/sexton/v1/StopReason.js';
import { StreamEventType } from '../../../../src/generated/sexton/v1/StreamEventType.js';
import { StreamState } from '../../../../src/generated/sexton/v1/StreamState.js';
import { UsageOrder } from '../../../../src/generated/sexton/v1/UsageOrder.js';
import { ALARM_KINDS } from '../../../../src/service/node/api/alarm.js';
import * as names from '../../../../src/shared/vocabulary/enum-names.js';

/** For each list: its proto enum, and the prefix of the enum's values. */
const PROTO_ENUMS: Readonly<Record<keyof typeof names, readonly [values: object, prefix: string]>> = {
  STREAM_STATES: [StreamState, 'STREAM_STATE_'],
  STREAM_EVENT_TYPES: [StreamEventType, 'STREAM_EVENT_TYPE_'],
  PURGE_PHASES: [PurgePhase, 'PURGE_PHASE_'],
  BLOCKED_REASONS: [BlockedReason, 'BLOCKED_REASON_'],
  DECISION_KINDS: [DecisionKind, 'DECISION_KIND_'],
  DRAIN_WAITS: [DrainWait, 'DRAIN_WAIT_'],
  ESTIMATE_BASES: [EstimateBasis, 'ESTIMATE_BASIS_'],
  STOP_REASONS: [StopReason, 'STOP_REASON_'],
  PAUSE_REASONS: [PauseReason, 'PAUSE_REASON_'],
  AUDIT_FINDING_KINDS: [AuditFindingKind, 'AUDIT_FINDING_KIND_'],
  CHECK_FINDING_KINDS: [CheckFindingKind, 'CHECK_FINDING_KIND_'],
  CHECK_SEVERITIES: [CheckSeverity, 'CHECK_SEVERITY_'],
  CHECK_SCOPES: [CheckScope, 'CHECK_SCOPE_'],
  REPAIR_OUTCOMES: [RepairOutcome, 'REPAIR_OUTCOME_'],
  USAGE_ORDERS: [UsageOrder, 'USAGE_ORDER_'],
  SESSION_STATES: [SessionState, 'SESSION_STATE_'],
  NODE_KINDS: [NodeKind, 'NODE_KIND_'],
  NODE_FAULTS: [NodeFault, 'NODE_FAULT_'],
  MEMBER_ROLES: [MemberRole, 'MEMBER_ROLE_'],
  REPLICATION_STATES: [ReplicationState, 'REPLICATION_STATE_'],
  LINK_STATES: [LinkState, 'LINK_STATE_'],
  NODE_ROLES: [NodeRole, 'NODE_ROLE_'],
};

describe('enum names', () => {
  it.each(Object.entries(PROTO_ENUMS))('%s has the values of the proto enum', (list, [values, prefix]) => {
    const expected = Object.keys(values).filter((value) => value !== `${prefix}UNSPECIFIED`);
    const actual = names[list as keyof typeof names].map((name) => prefix + name);
    expect([...actual].sort()).toEqual(expected.sort());
  });

  it('ALARM_KINDS has the values of the proto enum', () => {
    const actual = ['UNSPECIFIED', ...ALARM_KINDS].map((name) => `ALARM_KIND_${name}`);
    expect(actual.sort()).toEqual(Object.keys(AlarmKind).sort());
  });

  it('keep the positions that are stored on disk', () => {
    expect(STREAM_STATES).toEqual(['ACTIVE', 'DELETED', 'PURGING', 'PURGED']);
    expect(BLOCKED_REASONS).toEqual([
      'NONE',
      'ACCESS_DENIED',
      'BAD_CREDENTIALS',
      'OBJECT_LOCKED',
      'BUCKET_MISSING',
      'FOREIGN_MARKER',
      'STORE_UNSUITABLE',
      'NO_PROGRESS',
      'LISTING_UNTRUSTED',
      'STREAM_REBORN',
      'METADATA_UNCLEAR',
    ]);
  });
});
