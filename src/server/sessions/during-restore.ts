/**
 * Writers wait until an operator has finished a restore (P10). Until then the catalog may lack a stream, or show an old state of it.
 * A writer that believed it would discard its data, upload to an old incarnation, or take a name that the operator is about to adopt.
 *
 * A writer is whoever opens a session, reads `for_writer`, or has the role `ingest`. The operator needs the same calls about streams to repair the catalog.
 * A catalog that the leader has found to be outdated counts as a restored one.
 */
import type { SessionsApi } from '../../node/api/session-api.js';
import { type Clock, delay } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';

const RETRY_AFTER_MS = 1_000;
const WAIT_MS_MAX = 1_000;
const POLL_MS = 20;

type WriterHandlers = HandlersOf<
  'CreateStream' | 'GetStream' | 'ListStreams' | 'WatchStreams' | 'MutateStreams'
>;

export interface WriterDeps {
  readonly sessions: SessionsApi;
  readonly clock: Clock;
  /** See `process/catalog-check.ts`. Default: false. */
  readonly isCatalogUnchecked?: (() => boolean) | undefined;
}

/** Rejects with SESSION_NOT_READY. The leader's check is usually short, so the call waits for it a moment. */
export async function admitWriter(
  { sessions, clock, isCatalogUnchecked }: WriterDeps,
  call: CallScope,
): Promise<void> {
  for (let waitedMs = 0; isCatalogUnchecked?.() === true; waitedMs += POLL_MS) {
    if (waitedMs >= WAIT_MS_MAX)
      throw tryAgain('the leader has not yet compared its catalog with the bucket and the backups');
    await delay(clock, POLL_MS, call.signal);
  }
  if (sessions.isRestoreUnfinished())
    throw tryAgain(
      'the catalog may be outdated, and writers wait until an operator has finished the restore (docs/operating/backup.md)',
    );
}

export function refusingWritersDuringRestore<Handlers extends WriterHandlers>(
  deps: WriterDeps,
  handlers: Handlers,
): Handlers {
  const admitted = <T>(call: CallScope, handle: () => Promise<T>): Promise<T> =>
    call.principal.role === 'ingest' ? admitWriter(deps, call).then(handle) : handle();
  // A read is judged when it has its answer, because it may have waited for the very leader that finds the evidence.
  const read = <T>(call: CallScope, answer: Promise<T>, forWriter = false): Promise<T> =>
    forWriter || call.principal.role === 'ingest' ? answer.finally(() => admitWriter(deps, call)) : answer;
  const refusing: WriterHandlers = {
    CreateStream: (request, call) => admitted(call, () => handlers.CreateStream(request, call)),
    GetStream: (request, call) => read(call, handlers.GetStream(request, call), request.forWriter),
    ListStreams: (request, call) => read(call, handlers.ListStreams(request, call)),
    WatchStreams: (request, scope) => admitted(scope.call, () => handlers.WatchStreams(request, scope)),
    MutateStreams: (call, scope) => admitted(scope.call, () => handlers.MutateStreams(call, scope)),
  };
  return { ...handlers, ...refusing };
}

/** Released clients know this reason as "keep the data and try again". */
function tryAgain(because: string): SextonError {
  return new SextonError(
    'SESSION_NOT_READY',
    `${because}; keep the data and try again. 'sexton status' says more`,
    { retryAfterMs: RETRY_AFTER_MS },
  );
}
