/**
 * What writers hear from an outdated catalog (P10). A writer is whoever opens a session, reads `for_writer`, or has the role `ingest`.
 *
 * - Until the resume they wait. They would upload to an old incarnation, or take a name that the operator is about to adopt.
 * - Until the finish they discard data only for a delete from after the resume. The catalog may have lost a create or an undelete.
 */
import { isInherited } from '../../catalog/cluster/recovery.js';
import { describeName } from '../../catalog/refusals.js';
import type { SessionsApi } from '../../node/api/session-api.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { type Clock, delay } from '../../../shared/clock.js';
import { ignoreReasons, SextonError } from '../../../shared/errors.js';
import { ALLOWED } from '../../gate/history-knowledge.js';
import { type CallScope, storeWaitMs } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import { SERVED_METHODS } from '../methods.js';
import type { RollbackCheck } from '../../purge/rollback/history-check.js';
import type { BackupEvidence } from './backup-evidence.js';

const RETRY_AFTER_MS = 1_000;
const WAIT_MS_MAX = 1_000;
const POLL_MS = 20;
const NOT_COMPARED = 'the leader has not yet compared its catalog with the bucket and the backups';

type WriterHandlers = HandlersOf<
  'CreateStream' | 'GetStream' | 'ListStreams' | 'WatchStreams' | 'MutateStreams'
>;

export interface WriterDeps {
  readonly sessions: SessionsApi;
  readonly clock: Clock;
  readonly history: RollbackCheck;
  readonly leader: LeaderRouter;
  /** Undefined: this node has no scheduled backups. */
  readonly backups?: BackupEvidence | undefined;
}

/** Rejects with SESSION_NOT_READY. The leader's check is usually short, so the call waits for it a moment. */
export async function admitWriter({ sessions, clock, history }: WriterDeps, call: CallScope): Promise<void> {
  for (let waitedMs = 0; !ALLOWED[history.knowledge].upload; waitedMs += POLL_MS) {
    if (waitedMs >= WAIT_MS_MAX) throw tryAgain(NOT_COMPARED);
    await delay(clock, POLL_MS, call.signal);
  }
  if (sessions.recovery()?.phase === 'writersWait')
    throw tryAgain(
      'the catalog may be outdated, and writers wait until an operator admits them (docs/operating/backup.md)',
    );
}

export function withRulesForWriters<Handlers extends WriterHandlers>(
  deps: WriterDeps,
  handlers: Handlers,
): Handlers {
  const admitted = <T>(call: CallScope, handle: () => Promise<T>): Promise<T> =>
    call.principal.role === 'ingest' ? admitWriter(deps, call).then(handle) : handle();
  const creating = <T>(call: CallScope, handle: () => Promise<T>): Promise<T> =>
    deps.history.isBlank
      ? deps.history.assertMarkerReadable(storeWaitMs(call), call.signal).then(() => admitted(call, handle))
      : admitted(call, handle);
  // A read is judged when it has its answer, because it may have waited for the very leader that finds the evidence.
  const read = <T>(call: CallScope, answer: Promise<T>): Promise<T> =>
    call.principal.role === 'ingest' ? answer.finally(() => admitWriter(deps, call)) : answer;
  const refusing: WriterHandlers = {
    CreateStream: (request, call) => creating(call, () => handlers.CreateStream(request, call)),
    GetStream: (request, call) => {
      const answer = handlers.GetStream(request, call);
      return request.forWriter || call.principal.role === 'ingest'
        ? answerWriter(deps, request, call, answer)
        : answer;
    },
    ListStreams: (request, call) => read(call, handlers.ListStreams(request, call)),
    WatchStreams: (request, scope) => admitted(scope.call, () => handlers.WatchStreams(request, scope)),
    MutateStreams: (call, scope) => creating(scope.call, () => handlers.MutateStreams(call, scope)),
  };
  return { ...handlers, ...refusing };
}

async function answerWriter(
  deps: WriterDeps,
  request: RequestOf<'GetStream'>,
  call: CallScope,
  answer: Promise<ResponseOf<'GetStream'>>,
): Promise<ResponseOf<'GetStream'>> {
  const { sessions, leader, history } = deps;
  const stream = (await answer.catch(unlessUnknown).finally(() => admitWriter(deps, call)))?.stream;
  if (stream?.state === 'STREAM_STATE_ACTIVE') return answer;
  // A local read never permits a discard.
  const mayAnswer =
    request.consistency === 'CONSISTENCY_LOCAL' ||
    ALLOWED[await history.refresh(WAIT_MS_MAX, call.signal)].discard;
  const recovery = sessions.recovery();
  if (recovery !== undefined && recovery.phase !== 'none' && (!stream || isInherited(stream, recovery)))
    throw keepData(
      request,
      `the catalog may have lost its ${stream ? 'undelete' : 'create'}, and the recovery is not finished`,
    );
  if (mayAnswer) return answer;
  // A follower cannot know whether the leader is about to find evidence.
  return leader.call<ResponseOf<'GetStream'>>(SERVED_METHODS.GetStream, request, call, () =>
    leader.isLeader ? Promise.reject(keepData(request, NOT_COMPARED)) : Promise.resolve(undefined),
  );
}

const unlessUnknown = ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH');

/** It has no retry time. A client would wait for that in each look-up, and stall its healthy streams. */
function keepData(request: RequestOf<'GetStream'>, because: string): SextonError {
  const text = `keep the data of stream ${describeName(request)}: ${because}. 'sexton status' says more`;
  return new SextonError('SESSION_NOT_READY', text);
}

/** To a client, this reason means "keep the data and try again". */
export function tryAgain(because: string): SextonError {
  return new SextonError(
    'SESSION_NOT_READY',
    `${because}; keep the data and try again. 'sexton status' says more`,
    { retryAfterMs: RETRY_AFTER_MS },
  );
}
