/**
 * The messages that the client returns as plain objects. generate-plain.js writes a type and a conversion for each row.
 *
 * A field needs no entry here. It keeps its place and its comment in the proto file, and its name in camel case. A Timestamp or
 * a Duration becomes a number of milliseconds, named `…Ms`. An enum loses its prefix, and bytes become hexadecimal text.
 *
 * A row may have
 *   message  the name in the proto file, if it differs
 *   kind     a constant first key, by which the items of a streaming call differ
 *   fields   exceptions: the constants below, or another `name`, `type`, `value` (an expression of `wire`) or `comment`
 */

/** If the server omits this message or time, it counts as empty or 0, not as undefined. */
const ALWAYS = { always: true };
/** 0 or UNSPECIFIED is undefined. */
const UNLESS_ZERO = { unlessZero: true };
const OMITTED = { omitted: true };

/** An answer without the stream is an error. An empty stream must never stand in for it. */
const STREAM = { type: 'Stream', value: 'toStream(plain.present(wire.stream))' };

/** Two fields on the wire are one measurement. */
const clock = (comment) => ({
  clockOffset: { name: 'clock', type: 'ClockMeasurement | undefined', value: 'plain.toClock(wire)', comment },
  clockOffsetError: OMITTED,
});

export const PLAIN_FORMS = {
  // Streams
  Stream: { fields: { tombstoneRevision: UNLESS_ZERO, drainRevision: UNLESS_ZERO } },

  // Purges
  PurgeStatus: {
    fields: {
      blockedReason: UNLESS_ZERO,
      drainWait: UNLESS_ZERO,
      emptiedRevision: UNLESS_ZERO,
      wasEmptied: UNLESS_ZERO,
    },
  },
  PurgeWait: {},
  Pause: {},
  LateEvents: { fields: { firstTime: ALWAYS, latestTime: ALWAYS } },
  Purge: { fields: { stream: STREAM } },
  NodeTakenUp: {},
  PurgeEstimate: {},
  PurgeSummary: { fields: { pauseReason: UNLESS_ZERO, stopReason: UNLESS_ZERO, recoveryPhase: UNLESS_ZERO } },
  StoreLoad: {},
  PurgePage: {
    message: 'ListPurgesResponse',
    fields: {
      purges: { value: 'wire.purges.filter(({ stream }) => stream).map(toPurge)' },
      summary: ALWAYS,
      storeLoad: ALWAYS,
    },
  },
  PauseAnswer: { message: 'PausePurgesResponse', fields: { summary: ALWAYS, note: OMITTED } },
  RecoveryAnswer: { message: 'FinishRecoveryResponse', fields: { nextPageToken: OMITTED } },
  RecoveryObjection: {},

  // Guards
  Hold: {},
  Approval: {},
  GraceEnd: {},
  Policy: {},
  PurgeReceipt: {},
  ReceiptPage: { message: 'ListReceiptsResponse' },
  History: { fields: { incarnation: UNLESS_ZERO } },
  Decision: { fields: { decideTime: ALWAYS } },

  // Sessions
  Session: { fields: { ttl: ALWAYS, uploadDeadline: ALWAYS, nodeKind: UNLESS_ZERO } },
  SessionPage: { message: 'ListSessionsResponse' },

  // Audits
  AuditHeader: { kind: 'header' },
  AdoptAnswer: { message: 'AdoptStreamResponse', fields: { stream: STREAM } },

  // Checks and repairs
  CheckHeader: { kind: 'header', fields: { settleTime: ALWAYS } },
  HiddenFiles: { kind: 'hiddenFiles', fields: { kind: { name: 'finding' } } },
  CheckProgress: { kind: 'progress', fields: { elapsed: ALWAYS } },
  StreamCheck: { kind: 'stream', fields: { leftOut: ALWAYS } },
  CheckFinding: {},
  CheckedFile: {},
  CheckLeftOut: {},
  RepairStep: {},
  RepairAnswer: { message: 'RepairStreamResponse' },
  RetentionWork: {},
  RetentionWorkList: { message: 'ListRetentionWorkResponse' },

  // Usage
  Amount: {},
  StoredAmount: {},
  ScanState: {},
  FinishedScan: {},
  RunningScan: { fields: { objectsExpected: UNLESS_ZERO } },
  UsagePoint: { fields: { time: ALWAYS } },
  Growth: { fields: { span: ALWAYS } },
  UsageTotals: {
    fields: {
      live: ALWAYS,
      deleted: ALWAYS,
      unknown: ALWAYS,
      internal: ALWAYS,
      throwaway: ALWAYS,
      residue: ALWAYS,
      willFree: ALWAYS,
    },
  },
  StreamUsage: {
    fields: {
      stored: ALWAYS,
      retention: { name: 'retentionDays', type: 'number | undefined', value: 'wire.retention?.days' },
      checkMemo: OMITTED,
    },
  },
  UsagePage: { message: 'ListUsageResponse', fields: { scans: ALWAYS } },

  // The cluster
  Member: {},
  MemberProgress: {
    fields: {
      member: ALWAYS,
      state: UNLESS_ZERO,
      ...clock("Its clock compared with the leader's. Undefined: not measured, or the leader itself."),
    },
  },
  MemberLink: {
    fields: clock('The clock of `to`, as measured by `from`. Undefined: not measured.'),
  },
  ObjectStoreStatus: {
    fields: {
      load: ALWAYS,
      ...clock(
        "The store's clock compared with the leader's. Undefined: it has no clock, or is not measured yet.",
      ),
    },
  },
  Alarm: { fields: { kind: { type: 'string' } } },
  NextPurge: {},
  LeaderStatus: {
    message: 'GetLeaderStatusResponse',
    fields: {
      leader: ALWAYS,
      purges: ALWAYS,
      objectStore: ALWAYS,
      streamCounts: {
        type: 'Readonly<Partial<Record<StreamState, number>>>',
        value:
          'Object.fromEntries(wire.streamCounts.map(({ state, count }) => [toStreamState(state), count]))',
      },
    },
  },
  NodeStatus: { message: 'GetNodeStatusResponse' },
  AddMemberAnswer: { message: 'AddMemberResponse', fields: { member: ALWAYS } },
  PromoteMemberAnswer: { message: 'PromoteMemberResponse', fields: { member: ALWAYS } },
  RemoveMemberAnswer: { message: 'RemoveMemberResponse' },
  TransferAnswer: { message: 'TransferLeadershipResponse', fields: { leader: ALWAYS } },
};

/** The enums that the client exports as types. The values of any other enum are spelled out in the field that uses it. */
export const NAMED_ENUMS = [
  'StreamState',
  'PurgePhase',
  'BlockedReason',
  'PurgeWaitKind',
  'DrainWait',
  'StopReason',
  'Remainder',
  'DecisionKind',
  'SessionState',
  'AuditFindingKind',
  'CheckFindingKind',
  'MemberRole',
  'ReplicationState',
  'NodeRole',
];
