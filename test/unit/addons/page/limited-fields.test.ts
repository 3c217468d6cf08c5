/**
 * The node reads the status once, without limits, and passes the API's messages on. A new field would thus reach every viewer.
 * If this test fails, decide whether the field can tell anything about another stream. If so, hide it in `visible-status.ts` or
 * `to-document.ts`. If not, add it to the list here.
 */
import protobuf from 'protobufjs';
import { expect, it } from 'vitest';
import { type Readings, toDocument } from '../../../../src/addons/page/to-document.js';
import { DEFINITIONS } from '../../../../src/generated/definitions.js';
import * as plain from '../../../../src/generated/to-plain.js';

/** One entry for each kind of object in the document. */
const VISIBLE = [
  // The document, the members and the alarms
  `timeMs clusterId node leaderProblem leaderProblemTimeMs leader alarms alarmsOmitted members history
   guards guardsTimeMs isLimited scope`,
  'memberId version',
  'memberId address httpAddress role directoryId status asOfTimeMs problem progress link',
  'role term version diskSyncP50Ms diskSyncP99Ms diskFreeBytes',
  'memberId address httpAddress role directoryId',
  `member matchIndex trailingEntries lastContactMs reachable state appliedIndex snapshotBytesSent
   snapshotBytesApproximate promotable promotionObstacle digestEqualIndex clock alarmsReported`,
  'from to state lastHeardMs clock',
  'offsetMs errorMs',
  'kind memberId message raiseTimeMs severity title advice next',
  // The leader's view, and totals of the cluster
  `clusterId leader term commitIndex appliedIndex revision leaderSinceMs members streamCounts purges
   objectStore appliedDigest digestIndex openSessions membershipChangePending links featureLevel
   featureLevelMax featureLevelWaitsFor nextPurge retentionsSuspending retentionsRestoring lastBackupTimeMs
   backupsLocked asOfTimeMs pending hasMorePending sessions`,
  'ACTIVE',
  `waiting running retrying blocked paused clusterPaused pauseReason oldestPendingAgeMs objectsDeletedTotal
   bytesDeletedTotal lateObjectsTotal stopReason stopMessage sweepsRetrying draining clientsStillSending
   rebornStreams recoveryPhase`,
  `description ready problem versioned enforcesExpiry conditionalDelete deleteBatchLimit limits clock load
   probeTimeMs`,
  `requestsInFlight concurrencyLimit concurrencyMax requestsPerSecondMax requestsPerSecond requestsWaiting
   throttledTotal quietMs`,
  'stream streamCount',
  'hours isPartial rates',
  `revision policy heldStreams held areAllPurgesPaused pausedStreams paused awaitingApproval unapproved
   receipts`,
  'minGracePeriodMs purgesPerHourMax',
  // The viewer's own streams, with their purges and receipts
  `tenant name incarnation state prefix labels revision etag tombstoneRevision drainRevision createdBy
   deletedBy createTimeMs deleteTimeMs purgeAfterMs purgeTimeMs reusableAfterMs purge hold holds adopted`,
  'key',
  `phase objectsDeleted bytesDeleted uploadsAborted attempts lastError lastErrorTimeMs nextAttemptTimeMs
   blockedReason beginTimeMs pauseTimeMs lateObjectsDeleted waitingSessions drainTimeMs drainWait
   discardNewWrites awaitsApproval approval gracePeriodRaised versionsDeleted graceEnd pause
   emptiedRevision wasEmptied lateEvents deleteNote waitsFor laterPause`,
  'kind message endTimeMs needsDecision command',
  'approvedBy approveTimeMs',
  'endedBy endTimeMs',
  'reason pausedBy pauseTimeMs',
  'firstTimeMs latestTimeMs sender',
  'reason heldBy holdTimeMs',
  `stream waitingNodeIds silentNodeIds objectsPerSecond bytesPerSecond estimate willFree takenUp
   waitEndTimeMs unsettledNodeIds`,
  'basis objectsLeft timeLeftMs',
  'objectCount byteCount',
  'nodeId lastSeenTimeMs',
  `tenant name incarnation prefix createdBy deletedBy createTimeMs deleteTimeMs gracePeriodMs approval
   drainTimeMs purgeTimeMs objectsDeleted versionsDeleted bytesDeleted uploadsAborted countsExact
   discardedNewWrites mayRemain lateObjectsDeleted lateBytesDeleted sweeps graceEnd deleteNote
   mayRemainTexts`,
];

const API = protobuf.Root.fromJSON(DEFINITIONS).resolveAll();

/** A message in which every field has a value, and every list one entry. Each text is the name of the viewer's stream. */
function filled(name: string): never {
  const valueOf = ({ resolvedType, type }: protobuf.Field): unknown => {
    if (resolvedType instanceof protobuf.Enum) return Object.keys(resolvedType.values)[1];
    if (resolvedType !== null) return filled(resolvedType.fullName);
    return type === 'bool' ? true : type === 'string' || type === 'bytes' ? 'own' : 1;
  };
  const entries = API.lookupType(name).fieldsArray.map((field) => {
    const value = valueOf(field);
    return [field.name, field.map ? { key: value } : field.repeated ? [value] : value];
  });
  return Object.fromEntries(entries) as never;
}

/** The names of the fields of each object that is sent. */
function shapesOf(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const inner = Object.values(value).flatMap(shapesOf);
  const names = Object.entries(value).flatMap(([name, each]) => (each === undefined ? [] : name));
  return Array.isArray(value) ? inner : [names.join(' '), ...inner];
}

it('sends a viewer with limits only fields that are known to be harmless', () => {
  const read = <Value>(value: Value) => ({ value, asOfTimeMs: 1, problem: undefined, problemTimeMs: 1 });
  const streams = [plain.toStream(filled('sexton.v1.Stream'))];
  const readings: Readings = {
    timeMs: 1,
    clusterId: 'logs',
    memberId: 1,
    leader: read({
      status: filled('sexton.v1.GetLeaderStatusResponse'),
      purges: filled('sexton.v1.ListPurgesResponse'),
      sessions: [filled('sexton.v1.Session')],
    }),
    own: read(filled('sexton.v1.GetNodeStatusResponse')),
    others: new Map(),
    guards: read({
      revision: 1,
      policy: { minGracePeriodMs: 1, purgesPerHourMax: 1 },
      heldStreams: 1,
      held: streams,
      areAllPurgesPaused: true,
      pausedStreams: 1,
      paused: streams,
      awaitingApproval: 1,
      unapproved: streams,
      receipts: [{ ...plain.toPurgeReceipt(filled('sexton.v1.PurgeReceipt')), mayRemainTexts: [] }],
    }),
    history: { hours: [], isPartial: false },
  };
  const document = toDocument(readings, [], { tenants: ['own'], namePrefixes: undefined });
  const visible = VISIBLE.map((text) => text.replaceAll(/\s+/g, ' '));
  expect([...new Set(shapesOf(document))].toSorted()).toEqual(visible.toSorted());
});
