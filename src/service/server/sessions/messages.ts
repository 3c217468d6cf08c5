/** Sessions of ingest nodes: validates the requests of IngestService, and converts sessions to messages. */
import {
  CONFIRMATIONS_MAX,
  SESSION_TTL_MS_MAX,
  SESSION_TTL_MS_MIN,
  TAKEN_UP_MAX,
  TIME_MS_MAX,
  UPLOAD_DEADLINE_MS_MAX,
  UPLOAD_DEADLINE_MS_MIN,
} from '../../catalog/limits.js';
import { nodeIdViolations } from '../../catalog/names.js';
import type { OpenSession, Revision, SessionId, SessionRecord } from '../../catalog/types.js';
import type { KeepAliveRequest__Output } from '../../../generated/sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse__Output } from '../../../generated/sexton/v1/KeepAliveResponse.js';
import type { ListSessionsRequest__Output } from '../../../generated/sexton/v1/ListSessionsRequest.js';
import type { OpenSessionRequest__Output } from '../../../generated/sexton/v1/OpenSessionRequest.js';
import type { Session__Output } from '../../../generated/sexton/v1/Session.js';
import type {
  SessionLease,
  SessionReport,
  SessionView,
  TakenUpStream,
  UnsettledUpload,
} from '../../node/api/session-api.js';
import { unlessEmpty } from '../../../shared/absent.js';
import { BinaryReader, BinaryWriter } from '../../../shared/binary.js';
import { NODE_FAULTS, NODE_KINDS } from '../../../shared/vocabulary/enum-names.js';
import { REPORTED_STREAMS_MAX } from '../../../shared/vocabulary/late-events.js';
import { UNSETTLED_UPLOADS_MAX, SUSPENSIONS_MAX } from '../../../shared/vocabulary/session-holders.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import { pageSizeOf, safeInteger, toWrite, type WriteRequest } from '../convert/common-fields.js';
import { decodePageToken, encodePageToken, type KeyValidator } from '../convert/page-token.js';
import {
  type DurationBounds,
  durationMs,
  fromTimestamp,
  toDuration,
  toOptionalDuration,
  toTimestamp,
} from '../convert/time.js';
import { Violations } from '../convert/violations.js';

const TTL_DEFAULT_MS = 30 * SECOND_MS;
const TTL: DurationBounds = { minMs: SESSION_TTL_MS_MIN, maxMs: SESSION_TTL_MS_MAX, text: '5 s to 1 hour' };
const UPLOAD_DEADLINE_DEFAULT_MS = MINUTE_MS;
const UPLOAD_DEADLINE: DurationBounds = {
  minMs: UPLOAD_DEADLINE_MS_MIN,
  maxMs: UPLOAD_DEADLINE_MS_MAX,
  text: '1 s to 1 hour',
};
const SESSION_ID_CHARACTERS_MAX = 64;
/** Enough characters to distinguish two clusters of the same name, and few enough to type. */
const CLUSTER_MARK_CHARACTERS = 8;
const SENTENCE_CHARACTERS_MAX = 1_024;
const UINT32_MAX = 0xffff_ffff;

export function fromOpenSession(request: OpenSessionRequest__Output): WriteRequest<OpenSession> {
  const violations = new Violations();
  const nodeKind = NODE_KINDS.find((kind) => request.nodeKind === `NODE_KIND_${kind}`);
  if (typeof request.nodeKind === 'number')
    violations.add('node_kind', 'has a value that this version does not know');
  if (nodeKind !== undefined && nodeKind !== 'GATEWAY' && !request.coversEarlier)
    violations.add('node_kind', 'needs covers_earlier');
  const command: OpenSession = {
    kind: 'openSession',
    nodeId: request.nodeId,
    ttlMs: durationMs(request.ttl, 'ttl', TTL, violations) ?? TTL_DEFAULT_MS,
    uploadDeadlineMs:
      durationMs(request.uploadDeadline, 'upload_deadline', UPLOAD_DEADLINE, violations) ??
      UPLOAD_DEADLINE_DEFAULT_MS,
    coversEarlier: request.coversEarlier,
    ...(nodeKind === undefined ? {} : { nodeKind }),
  };
  return toWrite(command, request, violations);
}

/**
 * The number of a session, followed by the start of the cluster's uid if there is one. Another cluster of the
 * same name assigns the same numbers again, and must not mix up the reports of two nodes.
 */
function sessionIdText(id: SessionId, clusterUid: string | undefined): string {
  return clusterUid === undefined ? String(id) : `${id}.${clusterUid.slice(0, CLUSTER_MARK_CHARACTERS)}`;
}

/**
 * Undefined: the id is well-formed, but no session of this cluster has ever had it. Throws INVALID_ARGUMENT.
 */
export function sessionIdOf(text: string, clusterUid: string | undefined): SessionId | undefined {
  const violations = new Violations();
  if (text === '') violations.add('session_id', 'is required: send the id that OpenSession returned');
  if (text.length > SESSION_ID_CHARACTERS_MAX)
    violations.add('session_id', `is longer than ${SESSION_ID_CHARACTERS_MAX} characters`);
  violations.throwIfAny();
  const [, digits = '', mark = ''] = /^([1-9][0-9]{0,15})(?:\.([0-9a-f]{8}))?$/.exec(text) ?? [];
  const id = Number(digits);
  if (clusterUid !== undefined && !clusterUid.startsWith(mark)) return undefined;
  return id > 0 && Number.isSafeInteger(id) ? id : undefined;
}

/** Converts a frame to its report. `after`: the sequence of the previous frame. Throws INVALID_ARGUMENT. */
export function fromKeepAlive(
  frame: KeepAliveRequest__Output,
  after: number,
): Omit<SessionReport, 'sessionId'> {
  const violations = new Violations();
  const { drainedRevision, renewOnly, countsDeletes, nodeDown, libraryLevel } = frame;
  if (!renewOnly) safeInteger(drainedRevision, 'drained_revision', violations);
  const takenUp = renewOnly ? [] : takenUpOf(frame, violations);
  const unsettled = unsettledOf(frame, violations);
  const objection = sentenceOf(frame.objection, 'objection', violations);
  const nodeProblem = sentenceOf(frame.nodeProblem, 'node_problem', violations);
  const nodeVersion = sentenceOf(frame.nodeVersion ?? '', 'node_version', violations);
  const retentionProblem = sentenceOf(frame.retentionProblem, 'retention_problem', violations);
  const { forgotten, occupied, refusedEvents, safeHolds } = frame;
  const { unrestored, holdsRevision } = frame;
  const restoreProblem = sentenceOf(frame.restoreProblem, 'restore_problem', violations);
  checkSuspensions(safeHolds, 'safe_holds', violations);
  checkSuspensions(unrestored, 'unrestored', violations);
  if (refusedEvents.length > REPORTED_STREAMS_MAX)
    violations.add('refused_events', `has more than ${REPORTED_STREAMS_MAX} streams`);
  else if (refusedEvents.some(({ incarnation }) => !Number.isSafeInteger(incarnation) || incarnation < 1))
    violations.add('refused_events', 'each incarnation must be a positive number below 2^53');
  if (forgotten.length + occupied.length > CONFIRMATIONS_MAX)
    violations.add('forgotten', `has more than ${CONFIRMATIONS_MAX} revisions, together with occupied`);
  if (!Number.isSafeInteger(frame.sequence) || frame.sequence <= after) {
    violations.add(
      'sequence',
      `is ${frame.sequence}; it must be above the previous sequence (${after}) and below 2^53`,
    );
  }
  violations.throwIfAny();
  return {
    drainedRevision,
    takenUp,
    unsettled,
    renewOnly,
    countsDeletes,
    nodeDown,
    keepsNoData: frame.keepsNoData,
    nodeFault: NODE_FAULTS.find((fault) => frame.nodeFault === `NODE_FAULT_${fault}`),
    forgotten,
    occupied,
    nodeProblem,
    objection,
    refusedEvents,
    safeHolds,
    retentionProblem,
    holdsRevision,
    unrestored,
    restoreProblem,
    libraryLevel,
    nodeVersion,
  };
}

function checkSuspensions(incarnations: readonly number[], field: string, violations: Violations): void {
  if (incarnations.length > SUSPENSIONS_MAX)
    violations.add(field, `has more than ${SUSPENSIONS_MAX} streams`);
  else if (incarnations.some((incarnation) => !Number.isSafeInteger(incarnation) || incarnation < 1))
    violations.add(field, 'each incarnation must be a positive number below 2^53');
}

function sentenceOf(text: string, field: string, violations: Violations): string | undefined {
  if (text.length > SENTENCE_CHARACTERS_MAX)
    violations.add(field, `is longer than ${SENTENCE_CHARACTERS_MAX} characters`);
  return unlessEmpty(text);
}

function unsettledOf(
  { unsettled }: KeepAliveRequest__Output,
  violations: Violations,
): readonly UnsettledUpload[] {
  if (unsettled.length > UNSETTLED_UPLOADS_MAX)
    violations.add('unsettled', `has more than ${UNSETTLED_UPLOADS_MAX} entries`);
  else if (
    unsettled.some(
      ({ tombstoneRevision }) => !Number.isSafeInteger(tombstoneRevision) || tombstoneRevision < 1,
    )
  )
    violations.add('unsettled', 'each tombstone_revision must be a positive number below 2^53');
  return unsettled;
}

function takenUpOf({ takenUp }: KeepAliveRequest__Output, violations: Violations): readonly TakenUpStream[] {
  if (takenUp.length > TAKEN_UP_MAX) {
    violations.add(
      'taken_up',
      `has ${takenUp.length} streams; at most ${TAKEN_UP_MAX} are allowed: report a lower revision`,
    );
    return [];
  }
  const seen = new Set<number>();
  return takenUp.map(({ incarnation, lastSeenTime, undrained, problem }, at) => {
    const isNew = Number.isSafeInteger(incarnation) && incarnation > 0 && !seen.has(incarnation);
    if (!isNew)
      violations.add(
        `taken_up[${at}].incarnation`,
        'must be a positive number below 2^53, and must not repeat',
      );
    seen.add(incarnation);
    const lastSeenTimeMs = fromTimestamp(lastSeenTime) ?? 0;
    const isTime =
      Number.isSafeInteger(lastSeenTimeMs) && lastSeenTimeMs >= 0 && lastSeenTimeMs <= TIME_MS_MAX;
    if (!isTime) violations.add(`taken_up[${at}].last_seen_time`, 'must be a time from 1970 to 9999');
    return {
      incarnation,
      lastSeenTimeMs: isTime ? lastSeenTimeMs : 0,
      isUndrained: undrained,
      problem: sentenceOf(problem, `taken_up[${at}].problem`, violations),
    };
  });
}

export function toKeepAliveResponse(
  sequence: number,
  lease: SessionLease,
  inheritedRevision: number,
  s3Bucket: string,
): KeepAliveResponse__Output {
  const { leaseMs, awaitedRevision = 0 } = lease;
  return {
    ...lease,
    sequence,
    leaseRemaining: toDuration(leaseMs),
    awaitedRevision,
    inheritedRevision,
    s3Bucket,
  };
}

/** `leaseMs` undefined: the session was closed with all uploads settled, so nothing of its lease remains. */
export function toSession(
  record: SessionRecord,
  clusterUid: string | undefined,
  leaseMs: number | undefined,
  live?: Pick<
    SessionView,
    'drainedRevision' | 'waitingPurges' | 'takenUpStreams' | 'libraryLevel' | 'nodeVersion'
  >,
): Session__Output {
  return {
    sessionId: sessionIdText(record.id, clusterUid),
    nodeId: record.nodeId,
    nodeKind: `NODE_KIND_${record.nodeKind ?? 'UNSPECIFIED'}`,
    state: leaseMs === undefined ? 'SESSION_STATE_CLOSED' : `SESSION_STATE_${record.state}`,
    ttl: toDuration(record.ttlMs),
    uploadDeadline: toDuration(record.uploadDeadlineMs),
    openedRevision: record.openedRevision,
    ...(live?.drainedRevision === undefined ? {} : { drainedRevision: live.drainedRevision }),
    leaseRemaining: toOptionalDuration(leaseMs),
    openTime: toTimestamp(record.openTimeMs),
    waitingPurges: Math.min(live?.waitingPurges ?? 0, UINT32_MAX),
    takenUpStreams: live?.takenUpStreams ?? 0,
    ...(live?.libraryLevel === undefined ? {} : { libraryLevel: live.libraryLevel }),
    ...(live?.nodeVersion === undefined ? {} : { nodeVersion: live.nodeVersion }),
  };
}

// --------------------------------------------------------------------------------------------- list

export type SessionKey = Pick<SessionRecord, 'nodeId' | 'id'>;

export interface ListSessionsCall {
  /** Undefined: all nodes. */
  readonly nodeId: string | undefined;
  readonly waitingOnly: boolean;
  readonly pageSize: number;
  /** Continue after this session. */
  readonly after: SessionKey | undefined;
  readonly nextToken: (last: SessionKey, revision: Revision) => string;
}

const validateKey: KeyValidator = (after) => {
  decodeKey(after);
};

export function fromListSessions(request: ListSessionsRequest__Output): ListSessionsCall {
  const violations = new Violations();
  const { nodeId, waitingOnly } = request;
  if (nodeId !== '') violations.addAll(nodeIdViolations(nodeId));
  const pageSize = pageSizeOf(request.pageSize, violations);
  const bound = ['ListSessions', nodeId, waitingOnly];
  const position = decodePageToken(request.pageToken, bound, validateKey, violations);
  violations.throwIfAny();
  return {
    nodeId: unlessEmpty(nodeId),
    waitingOnly,
    pageSize,
    after: position?.after === undefined ? undefined : decodeKey(position.after),
    nextToken: (last, revision) => encodePageToken({ revision, stage: 0, after: encodeKey(last) }, bound),
  };
}

function encodeKey({ nodeId, id }: SessionKey): Uint8Array {
  return new BinaryWriter().varint(id).string(nodeId).finish();
}

function decodeKey(bytes: Uint8Array): SessionKey {
  const reader = new BinaryReader(bytes);
  const key = { id: reader.varint(), nodeId: reader.string() };
  reader.end();
  return key;
}
