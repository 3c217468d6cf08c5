/**
 * The messages that the client returns as plain objects. generate-plain.js writes a type and a conversion for each row.
 *
 * A field needs no entry here. It keeps its place and its comment in the proto file, and its name in camel case. A Timestamp or
 * a Duration becomes a number of milliseconds, named `…Ms`. An enum loses its prefix, and bytes become hexadecimal text.
 *
 * A row has
 *   requiredUpTo  the highest field number in the first release of the type. Never raise it: later fields are optional in the
 *                 type, so that programs which build these objects still compile.
 *   message       the name in the proto file, if it differs
 *   kind          a constant first key, by which the items of a streaming call differ
 *   fields        exceptions: the constants below, or another `name`, `type`, `value` (an expression of `wire`) or `comment`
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
  Stream: { requiredUpTo: 18, fields: { tombstoneRevision: UNLESS_ZERO, drainRevision: UNLESS_ZERO } },

  // Purges
  PurgeStatus: {
    requiredUpTo: 16,
    fields: {
      blockedReason: UNLESS_ZERO,
      drainWait: UNLESS_ZERO,
      emptiedRevision: UNLESS_ZERO,
      wasEmptied: UNLESS_ZERO,
    },
  },
  Pause: { requiredUpTo: 3 },
  Purge: { requiredUpTo: 7, fields: { stream: STREAM } },
  NodeTakenUp: { requiredUpTo: 2 },
  PurgeEstimate: { requiredUpTo: 3 },
  PurgeSummary: { requiredUpTo: 17, fields: { pauseReason: UNLESS_ZERO, stopReason: UNLESS_ZERO } },
  StoreLoad: { requiredUpTo: 8 },
  PurgePage: {
    message: 'ListPurgesResponse',
    requiredUpTo: 5,
    fields: {
      purges: { value: 'wire.purges.filter(({ stream }) => stream).map(toPurge)' },
      summary: ALWAYS,
      storeLoad: ALWAYS,
    },
  },
  PauseAnswer: { message: 'PausePurgesResponse', requiredUpTo: 2, fields: { summary: ALWAYS } },
  RecoveryAnswer: { message: 'FinishRecoveryResponse', requiredUpTo: 7 },
  RecoveryObjection: { requiredUpTo: 2 },

  // Guards
  Hold: { requiredUpTo: 3 },
  Approval: { requiredUpTo: 2 },
  GraceEnd: { requiredUpTo: 2 },
  PurgeReceipt: { requiredUpTo: 22 },
  ReceiptPage: { message: 'ListReceiptsResponse', requiredUpTo: 2 },

  // Sessions
  Session: { requiredUpTo: 11, fields: { ttl: ALWAYS, uploadDeadline: ALWAYS, nodeKind: UNLESS_ZERO } },
  SessionPage: { message: 'ListSessionsResponse', requiredUpTo: 3 },

  // Audits
  AuditHeader: { kind: 'header', requiredUpTo: 5 },
  AdoptAnswer: { message: 'AdoptStreamResponse', requiredUpTo: 5, fields: { stream: STREAM } },

  // Checks and repairs
  CheckHeader: { kind: 'header', requiredUpTo: 4, fields: { settleTime: ALWAYS } },
  HiddenFiles: { kind: 'hiddenFiles', requiredUpTo: 4, fields: { kind: { name: 'finding' } } },
  CheckProgress: { kind: 'progress', requiredUpTo: 6, fields: { elapsed: ALWAYS } },
  StreamCheck: { kind: 'stream', requiredUpTo: 11, fields: { leftOut: ALWAYS } },
  CheckFinding: { requiredUpTo: 11 },
  CheckedFile: { requiredUpTo: 4 },
  CheckLeftOut: { requiredUpTo: 2 },
  RepairStep: { requiredUpTo: 5 },
  RepairAnswer: { message: 'RepairStreamResponse', requiredUpTo: 2 },

  // Usage
  Amount: { requiredUpTo: 2 },
  StoredAmount: { requiredUpTo: 4 },
  ScanState: { requiredUpTo: 8 },
  FinishedScan: { requiredUpTo: 5 },
  RunningScan: { requiredUpTo: 4, fields: { objectsExpected: UNLESS_ZERO } },
  UsagePoint: { requiredUpTo: 3, fields: { time: ALWAYS } },
  Growth: { requiredUpTo: 3, fields: { span: ALWAYS } },
  UsageTotals: {
    requiredUpTo: 11,
    fields: {
      live: ALWAYS,
      deleted: ALWAYS,
      unknown: ALWAYS,
      internal: ALWAYS,
      residue: ALWAYS,
      willFree: ALWAYS,
    },
  },
  StreamUsage: {
    requiredUpTo: 14,
    fields: {
      stored: ALWAYS,
      retention: { name: 'retentionDays', type: 'number | undefined', value: 'wire.retention?.days' },
      checkMemo: OMITTED,
    },
  },
  UsagePage: { message: 'ListUsageResponse', requiredUpTo: 4, fields: { scans: ALWAYS } },

  // The cluster
  Member: { requiredUpTo: 5 },
  MemberProgress: {
    requiredUpTo: 14,
    fields: {
      member: ALWAYS,
      state: UNLESS_ZERO,
      ...clock("Its clock compared with the leader's. Undefined: not measured, or the leader itself."),
    },
  },
  MemberLink: {
    requiredUpTo: 6,
    fields: clock('The clock of `to`, as measured by `from`. Undefined: not measured.'),
  },
  ObjectStoreStatus: {
    requiredUpTo: 11,
    fields: {
      load: ALWAYS,
      ...clock(
        "The store's clock compared with the leader's. Undefined: it has no clock, or is not measured yet.",
      ),
    },
  },
  Alarm: { requiredUpTo: 4, fields: { kind: { type: 'string' } } },
  NextPurge: { requiredUpTo: 2 },
  LeaderStatus: {
    message: 'GetLeaderStatusResponse',
    requiredUpTo: 20,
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
  NodeStatus: { message: 'GetNodeStatusResponse', requiredUpTo: 29 },
  AddMemberAnswer: { message: 'AddMemberResponse', requiredUpTo: 3, fields: { member: ALWAYS } },
  PromoteMemberAnswer: { message: 'PromoteMemberResponse', requiredUpTo: 2, fields: { member: ALWAYS } },
  RemoveMemberAnswer: { message: 'RemoveMemberResponse', requiredUpTo: 1 },
  TransferAnswer: { message: 'TransferLeadershipResponse', requiredUpTo: 2, fields: { leader: ALWAYS } },
};

/** The enums that the client exports as types. The values of any other enum are spelled out in the field that uses it. */
export const NAMED_ENUMS = [
  'StreamState',
  'PurgePhase',
  'BlockedReason',
  'DrainWait',
  'StopReason',
  'Remainder',
  'SessionState',
  'AuditFindingKind',
  'CheckFindingKind',
  'MemberRole',
  'ReplicationState',
  'NodeRole',
];
