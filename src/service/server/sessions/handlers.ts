/**
 * The sessions of ingest nodes, which delay purges. The leader answers every call, because only it has the leases and the reports.
 */
import { denied, type Principal, sessionOwner } from '../../access/roles.js';
import { isSessionLimit } from '../../catalog/refusals.js';
import type { CloseSession, SessionId } from '../../catalog/types.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { NodeApi } from '../../node/api/node-api.js';
import { compareSessions, type LeaderSessions, type SessionsApi } from '../../node/api/session-api.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { asRevision } from '../../../shared/ids.js';
import { ALL_GATEWAYS } from '../../../shared/vocabulary/session-holders.js';
import type { CallAdmission } from '../admission/call-admission.js';
import { sessionScopeOf } from '../security/principal-limits.js';
import { toWrite } from '../convert/common-fields.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import { propose } from '../streams/write.js';
import { assertSuccessor, type SuccessionDeps } from '../recovery/succession.js';
import { admitWriter, type WriterDeps } from '../recovery/writers.js';
import { KeepAliveCall } from './keep-alive-call.js';
import { KeepAliveRelay } from './keep-alive-relay.js';
import {
  fromListSessions,
  fromOpenSession,
  type ListSessionsCall,
  sessionIdOf,
  toSession,
} from './messages.js';
import type { RelayMembers } from './relay-call.js';
import { announcedBucket, type RenewalDeps } from './renewal.js';

export interface SessionHandlersDeps extends WriterDeps, Pick<RenewalDeps, 's3Bucket'> {
  readonly cluster: ClusterApi;
  readonly members: RelayMembers;
  /** Undefined: sessions are not refused for load. */
  readonly admission?: Pick<CallAdmission, 'admitSession'> | undefined;
  readonly audits?: { readonly deps: Pick<SuccessionDeps, 'store'> } | undefined;
}

export function sessionHandlers(
  deps: SessionHandlersDeps,
): HandlersOf<'OpenSession' | 'KeepAlive' | 'CloseSession' | 'ListSessions'> {
  const relaying = { ...deps, relay: new KeepAliveRelay(deps) };
  return {
    OpenSession: (request, call) => openSession(deps, request, call),
    KeepAlive: (call, scope) => new KeepAliveCall(relaying, call, scope).run(),
    CloseSession: (request, call) => closeSession(deps, request, call),
    ListSessions: (request, call) => listSessions(deps, fromListSessions(request), call.principal),
  };
}

/** Undefined when this node does not lead. */
async function openSession(
  deps: SessionHandlersDeps,
  request: RequestOf<'OpenSession'>,
  context: CallScope,
): Promise<ResponseOf<'OpenSession'> | undefined> {
  const { sessions, cluster, audits } = deps;
  const open = fromOpenSession(request);
  const held = sessions.asLeader();
  if (held === undefined) return undefined;
  deps.admission?.admitSession();
  // A session that covers earlier drains stands for a program that writes anyway. The first purges after a restore must wait for it.
  if (!open.command.coversEarlier) await admitWriter(deps, context);
  const previousClusterChecked = request.previousClusterUid !== '';
  if (previousClusterChecked)
    await assertSuccessor({ cluster, store: audits?.deps.store }, request, context.signal);
  const scope = sessionScopeOf(context.principal);
  const command = scope === undefined ? open.command : { ...open.command, scope };
  const { session, changed } = await propose(sessions, { ...open, command }, context).catch(
    (error: unknown) => {
      if (error instanceof SextonError && isSessionLimit(error.metadata))
        held.noteRefusal(command.nodeId, error.rawMessage);
      throw error;
    },
  );
  if (session === undefined) {
    throw new SextonError(
      'SESSION_EXPIRED',
      'the session that this request_id opened has ended; open another one with a new request_id',
    );
  }
  // A repetition was sent later than the request that opened the session. Its holder counts the lease from
  // the repetition, so the leader must do the same.
  const record = changed ? session : await held.renew(session.id);
  return {
    session: toSession(record, cluster.clusterUid(), record.ttlMs),
    s3Bucket: announcedBucket(deps),
    previousClusterChecked,
  };
}

/** Undefined when this node does not lead. */
async function closeSession(
  { sessions, cluster, clock }: SessionHandlersDeps,
  request: RequestOf<'CloseSession'>,
  context: CallScope,
): Promise<ResponseOf<'CloseSession'> | undefined> {
  const { settled, nodeId } = request;
  const held = sessions.asLeader();
  if (held === undefined) return undefined;
  if (nodeId !== '') {
    if (request.sessionId !== '' || settled)
      throw invalidArgument('node_id', 'excludes session_id and settled');
    // A deposed leader may not know all sessions of the node.
    if ((await cluster.leaderView()) === undefined) return undefined;
    await release(sessions, held, nodeId, context);
    return { session: null };
  }
  const sessionId = sessionIdOf(request.sessionId, cluster.clusterUid());
  if (sessionId === undefined) return { session: null };
  const write = toWrite(closing(sessionId, settled, context.principal), request);
  const { signal, deadlineMs, span } = context;
  const command = held.releases.endingOf(write.command);
  const { session } = await sessions.propose(command, {
    // The repetition of a release finds the session expired, and would be another command under the same id.
    requestId: command === write.command ? write.requestId : undefined,
    signal,
    deadlineMs,
    span,
  });
  if (session === undefined) return { session: null };
  const leaseMs = settled ? undefined : Math.max(0, (session.settledAfterMs ?? 0) - clock.wallMs());
  return { session: toSession(session, cluster.clusterUid(), leaseMs) };
}

async function release(
  sessions: SessionsApi,
  held: LeaderSessions,
  nodeId: string,
  { principal, signal, deadlineMs, span }: CallScope,
): Promise<void> {
  if (nodeId === ALL_GATEWAYS) {
    if (sessionOwner(principal) !== undefined) throw denied(principal, 'may not release the gateways');
    return held.releases.releaseGateways();
  }
  const commands = held
    .list({ isWanted: (record) => record.nodeId === nodeId && record.state === 'OPEN' })
    .map(({ record }) => held.releases.endingOf(closing(record.id, false, principal)));
  for (const command of commands)
    await sessions.propose(command, { requestId: undefined, signal, deadlineMs, span });
}

function closing(sessionId: SessionId, settled: boolean, principal: Principal): CloseSession {
  const by = sessionOwner(principal);
  return {
    kind: 'closeSession',
    sessionId,
    settled,
    ...(by === undefined ? { operator: principal.name } : { by }),
  };
}

/** Undefined when this node does not lead. */
export async function listSessions(
  { sessions, cluster }: Pick<NodeApi, 'sessions' | 'cluster'>,
  { nodeId, waitingOnly, pageSize, after, nextToken }: ListSessionsCall,
  principal: Principal,
): Promise<ResponseOf<'ListSessions'> | undefined> {
  // Confirms leadership with a majority first.
  const view = await cluster.leaderView();
  const held = sessions.asLeader();
  if (view === undefined || held === undefined) return undefined;
  // Read both in one turn of the event loop: the sessions and the applied index change in the same turn.
  const revision = asRevision(cluster.appliedIndex());
  const found = held.list({
    isWanted: (record) =>
      (principal.streams === undefined || record.by === principal.name) &&
      (after === undefined || compareSessions(record, after) > 0) &&
      (nodeId === undefined || record.nodeId === nodeId),
    waitingOnly,
    // One more shows whether another page follows.
    countMax: pageSize + 1,
  });
  const page = found.slice(0, pageSize);
  const last = page.at(-1);
  return {
    sessions: page.map((session) =>
      toSession(session.record, cluster.clusterUid(), session.leaseRemainingMs, session),
    ),
    nextPageToken: last === undefined || page.length === found.length ? '' : nextToken(last.record, revision),
    revision,
    releasedNodeIds: held.releases
      .releasedNodeIds()
      .filter((id) => (nodeId === undefined ? principal.streams === undefined : id === nodeId)),
  };
}
