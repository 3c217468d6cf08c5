/**
 * Writers wait until an operator has finished a restore (P10). Until then the catalog may lack a stream, or show an old state of it.
 * A writer that believed it would discard its data, upload to an old incarnation, or take a name that the operator is about to adopt.
 *
 * A writer is whoever opens a session or has the role `ingest`. The operator needs the same calls about streams to repair the catalog.
 * The check needs no quorum: a restore only ever ends, so a node that lags merely refuses a little longer.
 */
import type { OpenSession } from '../../catalog/types.js';
import type { SessionsApi } from '../../node/api/session-api.js';
import { SextonError } from '../../shared/errors.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';

const RETRY_AFTER_MS = 1_000;

type WriterHandlers = HandlersOf<
  'CreateStream' | 'GetStream' | 'ListStreams' | 'WatchStreams' | 'MutateStreams'
>;

/** A session that covers earlier drains stands for a program that writes anyway. The first purges after the restore must wait for it. */
export function refuseSessionDuringRestore(sessions: SessionsApi, { coversEarlier }: OpenSession): void {
  if (!coversEarlier && sessions.isRestoreUnfinished()) throw restoreUnfinished();
}

export function refusingWritersDuringRestore<Handlers extends WriterHandlers>(
  sessions: SessionsApi,
  handlers: Handlers,
): Handlers {
  const refusal = ({ principal }: CallScope): Promise<never> | undefined =>
    principal.role === 'ingest' && sessions.isRestoreUnfinished()
      ? Promise.reject(restoreUnfinished())
      : undefined;
  const refusing: WriterHandlers = {
    CreateStream: (request, call) => refusal(call) ?? handlers.CreateStream(request, call),
    GetStream: (request, call) => refusal(call) ?? handlers.GetStream(request, call),
    ListStreams: (request, call) => refusal(call) ?? handlers.ListStreams(request, call),
    WatchStreams: (request, scope) => refusal(scope.call) ?? handlers.WatchStreams(request, scope),
    MutateStreams: (call, scope) => refusal(scope.call) ?? handlers.MutateStreams(call, scope),
  };
  return { ...handlers, ...refusing };
}

/** Released clients know this reason as "keep the data and try again". */
function restoreUnfinished(): SextonError {
  return new SextonError(
    'SESSION_NOT_READY',
    'the cluster was restored from a backup, and its catalog may be outdated; keep the data and try again. ' +
      'Writers are admitted when an operator has finished the restore (docs/backup.md)',
    { retryAfterMs: RETRY_AFTER_MS },
  );
}
