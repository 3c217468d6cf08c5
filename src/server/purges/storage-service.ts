/**
 * StorageService. The leader answers the calls about purges, because only it knows their current progress.
 * The same holds for scans. Audits, checks, repairs, adoptions and the calls about guards run on the node that receives the call.
 */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import type { StreamRecord } from '../../catalog/types.js';
import type { AdoptStreamRequest__Output } from '../../generated/sexton/v1/AdoptStreamRequest.js';
import type { AdoptStreamResponse } from '../../generated/sexton/v1/AdoptStreamResponse.js';
import type { AuditStorageRequest__Output } from '../../generated/sexton/v1/AuditStorageRequest.js';
import type { AuditStorageResponse } from '../../generated/sexton/v1/AuditStorageResponse.js';
import type { ListPurgesRequest__Output } from '../../generated/sexton/v1/ListPurgesRequest.js';
import type { ListPurgesResponse } from '../../generated/sexton/v1/ListPurgesResponse.js';
import type { PausePurgesRequest__Output } from '../../generated/sexton/v1/PausePurgesRequest.js';
import type { PausePurgesResponse } from '../../generated/sexton/v1/PausePurgesResponse.js';
import type { Purge } from '../../generated/sexton/v1/Purge.js';
import type { RetryPurgeRequest__Output } from '../../generated/sexton/v1/RetryPurgeRequest.js';
import type { RetryPurgeResponse } from '../../generated/sexton/v1/RetryPurgeResponse.js';
import type { NodeApi } from '../../node/api/node-api.js';
import { storageServiceDefinition } from '../../rpc/proto.js';
import type { Clock } from '../../shared/clock.js';
import type { AuditRunner } from '../audit/audit-storage.js';
import { checkMethods } from '../check/methods.js';
import { toTimestamp } from '../convert/time.js';
import type { Caller, CallScope } from '../grpc/call-scope.js';
import type { Calls } from '../grpc/calls.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import { listVisiblePurges } from '../grpc/limited-reads.js';
import { answerWith, write } from '../grpc/write.js';
import { guardMethods, withRole } from '../guards/methods.js';
import { adoptStream } from '../streams/adopt-stream.js';
import { toStream } from '../streams/messages.js';
import { toAmount } from '../usage/messages.js';
import { type CurrentScans, usageMethods } from '../usage/methods.js';
import {
  type LivePurgeView,
  livePurgeView,
  waitingSessions,
  purgePhase,
  toEstimate,
  toPurgeSummary,
  toStoreLoad,
  fromListPurges,
  fromRetryPurge,
  fromSetPurgePaused,
  type ListPurgesCall,
  PURGE_LIST_STAGE,
} from './messages.js';

export interface StorageServiceDeps extends NodeApi {
  readonly calls: Calls;
  readonly leader: LeaderRouter;
  readonly clock: Clock;
  /** Absent: this server has no object store, and answers the calls that need one with UNIMPLEMENTED. */
  readonly audits?: AuditRunner | undefined;
  /** Absent: the same for the calls about scans. */
  readonly scans?: CurrentScans | undefined;
}

export function storageService(deps: StorageServiceDeps): UntypedServiceImplementation {
  const { purges, cluster, calls, leader, audits, scans } = deps;
  const usage = { cluster, leader, scans };
  const setPaused = async (
    request: PausePurgesRequest__Output,
    paused: boolean,
    call: CallScope,
  ): Promise<PausePurgesResponse | undefined> => {
    const command = fromSetPurgePaused(request, paused);
    if (!leader.isLeader) return undefined;
    const stream = await write(purges, withRole(command, call), call);
    const view = await cluster.leaderView();
    return {
      stream: request.target && stream ? toStream(stream) : null,
      // Undefined: the change is committed, and this node has lost its leadership since.
      summary: view === undefined ? null : toPurgeSummary(view),
    };
  };
  return {
    ...auditMethods(deps),
    ...(audits && checkMethods(audits, usage, calls)),
    ...usageMethods(usage, calls),
    ...guardMethods(purges, calls),
    ListPurges: calls.unary<ListPurgesRequest__Output, ListPurgesResponse>(
      'StorageService/ListPurges',
      (request, call) => {
        const list = fromListPurges(request);
        const method = { definition: storageServiceDefinition.ListPurges, readOnly: true };
        return leader.call(method, request, call, () => listPurges(deps, list, call));
      },
    ),
    RetryPurge: calls.unary<RetryPurgeRequest__Output, RetryPurgeResponse>(
      'StorageService/RetryPurge',
      async (request, call) => {
        // An ordinary proposal: the node itself forwards it to the leader.
        return answerWith(await write(purges, withRole(fromRetryPurge(request), call), call));
      },
    ),
    PausePurges: calls.unary<PausePurgesRequest__Output, PausePurgesResponse>(
      'StorageService/PausePurges',
      (request, call) => {
        const method = { definition: storageServiceDefinition.PausePurges, readOnly: false };
        return leader.call(method, request, call, () => setPaused(request, true, call));
      },
    ),
    ResumePurges: calls.unary<PausePurgesRequest__Output, PausePurgesResponse>(
      'StorageService/ResumePurges',
      (request, call) => {
        const method = { definition: storageServiceDefinition.ResumePurges, readOnly: false };
        return leader.call(method, request, call, () => setPaused(request, false, call));
      },
    ),
  };
}

function auditMethods({ streams, calls, audits }: StorageServiceDeps): UntypedServiceImplementation {
  if (audits === undefined) return {};
  return {
    AuditStorage: calls.serverStream<AuditStorageRequest__Output, AuditStorageResponse>(
      'StorageService/AuditStorage',
      (request, scope) => audits.serve(request, scope),
    ),
    AdoptStream: calls.unary<AdoptStreamRequest__Output, AdoptStreamResponse>(
      'StorageService/AdoptStream',
      (request, call) => adoptStream(streams, audits, request, call),
    ),
  };
}

/** Undefined when this node does not lead. */
export async function listPurges(
  { purges, sessions, cluster, clock, scans }: Omit<StorageServiceDeps, 'streams' | 'calls' | 'leader'>,
  list: ListPurgesCall,
  caller: Caller,
): Promise<ListPurgesResponse | undefined> {
  // This confirms leadership with a majority. The reads below are therefore linearizable without another
  // round trip.
  const view = await cluster.leaderView();
  if (view === undefined) return undefined;
  let live = livePurgeView(view.purge, view.summary, clock.wallMs(), sessions.asLeader());
  const page = await listVisiblePurges(
    purges,
    {
      tenant: list.tenant,
      pageSize: list.pageSize,
      from: {
        list: list.position?.stage === PURGE_LIST_STAGE.purged ? 'purged' : 'queue',
        after: list.position?.after,
      },
      withPurged: list.phases.has('PURGE_PHASE_DONE'),
      select: (summary) => {
        live = { ...live, purgesPaused: summary.purgesPaused };
        return (record) => {
          const phase = purgePhase(record, live);
          return phase !== undefined && list.phases.has(phase);
        };
      },
    },
    caller,
  );
  const { next, revision } = page;
  return {
    purges: page.streams.map((record) => ({
      ...toPurge(record, live),
      willFree: toAmount(scans?.()?.willFree(record)),
    })),
    nextPageToken:
      next === undefined
        ? ''
        : list.nextToken({ revision, stage: PURGE_LIST_STAGE[next.list], after: next.after }),
    summary: toPurgeSummary({ ...view, summary: page.summary }),
    revision,
    storeLoad: toStoreLoad(view.purge),
  };
}

function toPurge(record: StreamRecord, live: LivePurgeView): Purge {
  const active = live.active.get(record.incarnation);
  const { nodeIds, silentNodeIds, takenUp } = waitingSessions(record, live);
  return {
    stream: toStream(record, live),
    waitingNodeIds: [...nodeIds],
    silentNodeIds: [...silentNodeIds],
    takenUp: takenUp.map(({ nodeId, lastSeenTimeMs }) => ({
      nodeId,
      lastSeenTime: toTimestamp(lastSeenTimeMs),
    })),
    objectsPerSecond: active?.objectsPerSecond ?? 0,
    bytesPerSecond: active?.bytesPerSecond ?? 0,
    estimate: toEstimate(active),
  };
}
