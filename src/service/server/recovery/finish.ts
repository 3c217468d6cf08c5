/** FinishRecovery (P10): looks for what speaks against releasing the inherited deletes. It runs on the node that receives the call. */
import { audit } from '../../audit/audit.js';
import { internalNote } from '../../audit/judgement.js';
import { endsInIncarnation } from '../../bucket-layout/default-layout.js';
import { isInherited, isPausedInRecovery, NOT_RESUMED } from '../../catalog/cluster/recovery.js';
import { describeName } from '../../catalog/refusals.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { NodeApi } from '../../node/api/node-api.js';
import { refusalError } from '../../node/driver/refusals.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { SextonError } from '../../../shared/errors.js';
import { joinNotes } from '../../../shared/text.js';
import type { AuditRunner } from '../audit/audit-storage.js';
import { leaderStatus } from '../cluster/handlers.js';
import { toWrite } from '../convert/common-fields.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import { SERVED_METHODS } from '../methods.js';
import { toStream } from '../streams/messages.js';
import { propose } from '../streams/write.js';
import { absentWriters } from './absent-writers.js';
import { BlockerPages } from './blocker-pages.js';
import { type Objection, protectionBlocker } from './protection-blocker.js';
import { suspensionObjections } from './suspensions.js';
import type { WriterDeps } from './writers.js';

/** An answer lists so many streams. */
const LISTED_MAX = 100;
const BLOCKERS_MAX = 100_000;
const WRITERS_MAX = 1_000;
/** Names of blockers. Those of folders end in `/`, those of files have their suffix, and the others are like `member-ID` or `hold-ID`. */
const INCOMPLETE_AUDIT = 'incomplete-audit';
const UNREAD_BACKUPS = 'unread-backups';

/** The audit of a mistyped bucket finds nothing, and would pass. */
const OTHER_BUCKET: Objection = {
  name: INCOMPLETE_AUDIT,
  message:
    "the bucket lacks this cluster's marker, so the streams that the catalog has lost may be in another one. 'sexton status' says what to check",
};

const WHOLE_BUCKET = { prefix: '', minimumAgeMs: 0, includeUsage: false, resumeToken: undefined };

type FinishDeps = Pick<NodeApi, 'purges' | 'sessions' | 'cluster'> & Pick<WriterDeps, 'backups' | 'leader'>;

export function recoveryHandlers(audits: AuditRunner, deps: FinishDeps): HandlersOf<'FinishRecovery'> {
  const pages = new BlockerPages(audits.deps.random);
  return {
    FinishRecovery: async (request, call) => {
      if (request.pageToken !== '') return { ...emptyAnswer(true), ...pages.next(request.pageToken) };
      const answer = await finishRecovery(audits, deps, request, call);
      return { ...answer, ...pages.first(answer.objections) };
    },
  };
}

function emptyAnswer(outdated: boolean): ResponseOf<'FinishRecovery'> {
  return {
    outdated,
    finished: false,
    objections: [],
    objectionCount: 0,
    nextPageToken: '',
    inherited: [],
    inheritedCount: 0,
    cause: '',
    paused: [],
    pausedCount: 0,
    absentWriters: [],
    absentWriterCount: 0,
  };
}

async function finishRecovery(
  audits: AuditRunner,
  deps: FinishDeps,
  request: RequestOf<'FinishRecovery'>,
  call: CallScope,
): Promise<ResponseOf<'FinishRecovery'>> {
  const { purges, sessions, cluster, backups } = deps;
  await cluster.linearizableRead(call);
  const recovery = sessions.recovery();
  if (recovery === undefined) throw new SextonError('NODE_STOPPING', 'this node is stopping');
  if (recovery.phase === 'writersWait') throw refusalError(NOT_RESUMED);
  const finish = toWrite({ kind: 'finishRecovery', inheritedUpTo: recovery.inheritedUpTo }, request);
  const answer = { ...emptyAnswer(recovery.phase !== 'none'), cause: recovery.cause ?? '' };
  if (!answer.outdated) return answer;

  const ignored = new Set(request.ignore);
  const object = (objection: Objection): void => {
    if (!ignored.has(objection.name) && answer.objectionCount++ < BLOCKERS_MAX)
      answer.objections.push({ command: '', ...objection });
  };
  const doubt = await backups?.compare(call.signal);
  const doubts = doubt === undefined ? [] : [doubt, ...(doubt.further ?? [])];
  for (const { name = UNREAD_BACKUPS, message } of doubts) object({ name, message });
  const missing = await backups?.missingProtections(doubt, call.signal);
  for (const { name = UNREAD_BACKUPS, message } of missing?.doubts ?? [])
    if (name !== UNREAD_BACKUPS || doubts.every((each) => each.name !== undefined)) object({ name, message });
  for (const protection of missing?.protections ?? []) object(protectionBlocker(protection));
  const { members, alarms } = await statusOfLeader(deps, call);
  for (const memberId of absentMembers(members)) object(memberObjection(memberId));
  if (alarms.some(({ kind }) => kind === 'ALARM_KIND_FOREIGN_MARKER')) object(OTHER_BUCKET);
  await audits.limited('audits', () => findUnknownStreams(audits, object, call.signal));
  for (const each of await suspensionObjections(audits.deps, call.signal)) object(each);
  for await (const stream of pendingDeletes(audits, call.signal)) {
    if (!isInherited(stream, recovery) || isPausedInRecovery(stream)) {
      if (stream.purge.paused && answer.pausedCount++ < LISTED_MAX) answer.paused.push(toStream(stream));
      continue;
    }
    if (answer.inheritedCount++ < LISTED_MAX) answer.inherited.push(toStream(stream));
    if (stream.purge.discardNewWrites && stream.hold === undefined) object(discardObjection(stream));
  }
  const absent = await absentWriters(deps, recovery, call);
  answer.absentWriters = absent.slice(0, WRITERS_MAX);
  answer.absentWriterCount = absent.length;
  if (finish.validateOnly || answer.objectionCount > 0) return answer;
  await propose(purges, finish, call);
  return { ...answer, outdated: false, finished: true };
}

function statusOfLeader(deps: FinishDeps, call: CallScope): Promise<ResponseOf<'GetLeaderStatus'>> {
  return deps.leader.call(SERVED_METHODS.GetLeaderStatus, {}, call, () => leaderStatus(deps));
}

/** A member that has found lost entries has exited. One that is away for another reason has not compared its log yet. */
function absentMembers(members: ResponseOf<'GetLeaderStatus'>['members']): readonly number[] {
  // A new leader takes every member for reachable at first.
  return members.flatMap(({ member, reachable, matchIndex }) =>
    member && (!reachable || matchIndex === 0) ? [member.memberId] : [],
  );
}

function memberObjection(memberId: number): Objection {
  const message = `member ${memberId} does not answer, and its directory may have changes that this catalog lacks. Start it. If it exits with status 90, repeat those changes before you replace it`;
  return { name: `member-${memberId}`, message };
}

/** After the finish, writers discard the data of an unknown stream, and nothing owns its objects. */
async function findUnknownStreams(
  { deps }: AuditRunner,
  object: (objection: Objection) => void,
  signal: AbortSignal,
): Promise<void> {
  const incomplete = (cause: string): void =>
    object({
      name: INCOMPLETE_AUDIT,
      message: `the bucket may have streams that the catalog lacks: ${cause}`,
    });
  try {
    for await (const item of audit(deps, WHOLE_BUCKET, signal)) {
      if (item.kind === 'summary' && !item.complete) incomplete(item.incompleteReason);
      if (item.kind !== 'finding' || item.finding.kind !== 'UNKNOWN_STREAM') continue;
      const { prefix, name, adoptable, note } = item.finding;
      if (internalNote(name) !== undefined && !endsInIncarnation(prefix)) continue;
      const advice = joinNotes([note, adoptable ? "'sexton adopt --all --yes' adopts it" : undefined]);
      object({ name: prefix, message: `this folder may be a stream that the catalog lacks: ${advice}` });
    }
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason !== 'STORAGE_NOT_READY') throw error;
    incomplete(error.rawMessage);
  }
}

async function* pendingDeletes({ deps }: AuditRunner, signal: AbortSignal): AsyncGenerator<StreamRecord> {
  for await (const streams of deps.catalog.activeStreams(signal, { states: ['DELETED', 'PURGING'] }))
    yield* streams;
}

/** That decision switches off the last look, and may be about other objects than those that are there now. */
function discardObjection(stream: StreamRecord): Objection {
  const message = `the purge of ${describeName(stream)} has --discard-new-writes, and would also remove what was written since. To keep the stream, hold it`;
  return { name: stream.prefix, message };
}
