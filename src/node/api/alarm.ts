/** Conditions that need an operator, as status shows them. */
import type { MemberId } from '../../raft/types.js';

export const ALARM_KINDS = [
  'COMMITTED_ENTRIES_LOST',
  'DIGEST_MISMATCH',
  'TIME_UNKNOWN',
  'NO_FAULT_TOLERANCE',
  'MEMBER_UNREACHABLE',
  'MEMBERS_DISCONNECTED',
  'DISK_NEARLY_FULL',
  'STORAGE_NOT_READY',
  'FOREIGN_MARKER',
  'PURGES_PAUSED_AFTER_RESTORE',
  'PURGES_AWAIT_APPROVAL',
  'GRACE_PERIOD_RAISED',
  'GRACE_PERIOD_SHORT',
  'EVENTS_REFUSED',
  'PURGE_BLOCKED',
  'PURGES_STOPPED',
  'COMMITTED_TIME_AHEAD',
  'CLOCK_OFFSET',
  'INGEST_NODE_DOWN',
  'HELPER_GONE',
  'GATEWAY_GONE',
  'PURGE_OVERDUE',
  'BACKUP_OVERDUE',
  'MEMBER_WITHOUT_STORE',
  'CLIENTS_STILL_SENDING',
  'STREAM_REBORN',
  'STREAMS_DAMAGED',
  'RESIDUE_FOUND',
  'SCAN_FAILING',
  'INSECURE',
  'CERTIFICATE_INVALID',
  'CERTIFICATE_EXPIRING',
  'FILE_REFUSED',
  'ISSUER_UNREACHABLE',
  'ACCESS_LOG_FAILED',
] as const;

export type AlarmKind = (typeof ALARM_KINDS)[number];

/** An alarm that the process around a node has found: about its certificate, its files or its listeners. */
export type ProcessAlarm = Pick<AlarmView, 'kind' | 'message'>;

export interface AlarmView {
  readonly kind: AlarmKind;
  /** Undefined: the whole cluster. */
  readonly memberId: MemberId | undefined;
  /** The problem and what to do, in English. */
  readonly message: string;
  /** Wall clock. Undefined: the condition is checked again for each status request. */
  readonly raisedMs: number | undefined;
}
