/** ClusterService: status, leadership, membership and backups. */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { AddMemberRequest__Output } from '../../generated/sexton/v1/AddMemberRequest.js';
import type { AddMemberResponse } from '../../generated/sexton/v1/AddMemberResponse.js';
import type { BackupRequest__Output } from '../../generated/sexton/v1/BackupRequest.js';
import type { BackupResponse } from '../../generated/sexton/v1/BackupResponse.js';
import type { GetLeaderStatusRequest } from '../../generated/sexton/v1/GetLeaderStatusRequest.js';
import type { GetLeaderStatusResponse } from '../../generated/sexton/v1/GetLeaderStatusResponse.js';
import type { GetNodeStatusRequest__Output } from '../../generated/sexton/v1/GetNodeStatusRequest.js';
import type { GetNodeStatusResponse } from '../../generated/sexton/v1/GetNodeStatusResponse.js';
import type { PromoteMemberRequest__Output } from '../../generated/sexton/v1/PromoteMemberRequest.js';
import type { PromoteMemberResponse } from '../../generated/sexton/v1/PromoteMemberResponse.js';
import type { RemoveMemberRequest__Output } from '../../generated/sexton/v1/RemoveMemberRequest.js';
import type { RemoveMemberResponse } from '../../generated/sexton/v1/RemoveMemberResponse.js';
import type { TransferLeadershipRequest__Output } from '../../generated/sexton/v1/TransferLeadershipRequest.js';
import type { TransferLeadershipResponse } from '../../generated/sexton/v1/TransferLeadershipResponse.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import { clusterServiceDefinition } from '../../rpc/proto.js';
import type { Calls } from '../grpc/calls.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import { withVisibleAlarms } from '../grpc/limited-reads.js';
import type { BackupRunner } from './backup.js';
import {
  toMemberById,
  toMembers,
  toLeaderStatus,
  toNodeStatus,
  fromAddMember,
  fromMemberId,
} from './messages.js';

export interface ClusterServiceDeps {
  readonly cluster: ClusterApi;
  readonly calls: Calls;
  readonly leader: LeaderRouter;
  readonly backups: BackupRunner;
}

export function clusterService({
  cluster,
  calls,
  leader,
  backups,
}: ClusterServiceDeps): UntypedServiceImplementation {
  return {
    Backup: calls.serverStream<BackupRequest__Output, BackupResponse>(
      'ClusterService/Backup',
      (request, scope) => backups.serve(request, scope),
    ),
    GetLeaderStatus: calls.unary<GetLeaderStatusRequest, GetLeaderStatusResponse>(
      'ClusterService/GetLeaderStatus',
      async (request, call) => {
        const method = { definition: clusterServiceDefinition.GetLeaderStatus, readOnly: true };
        const status = await leader.call(method, request, call, async () => {
          const view = await cluster.leaderView();
          return view === undefined ? undefined : toLeaderStatus(view);
        });
        const limits = call.principal.streams;
        const { tenant = '', name } = status.nextPurge?.stream ?? {};
        const isVisible = name === undefined || isInScope(limits, { tenant, name });
        return withVisibleAlarms(limits, isVisible ? status : { ...status, nextPurge: null });
      },
    ),
    GetNodeStatus: calls.unary<GetNodeStatusRequest__Output, GetNodeStatusResponse>(
      'ClusterService/GetNodeStatus',
      async (_request, call) => {
        const status = toNodeStatus(await cluster.nodeView(), cluster.leaderHint()?.address ?? '');
        return withVisibleAlarms(call.principal.streams, status);
      },
      { ofAnyCluster: true },
    ),
    TransferLeadership: calls.unary<TransferLeadershipRequest__Output, TransferLeadershipResponse>(
      'ClusterService/TransferLeadership',
      (request, call) =>
        leader.call(
          { definition: clusterServiceDefinition.TransferLeadership, readOnly: false },
          request,
          call,
          async () => {
            if (!leader.isLeader) return undefined;
            const { leaderId, term } = await cluster.transferLeadership(
              request.targetMemberId || undefined,
              call,
            );
            const { core } = await cluster.nodeView();
            return { leader: toMemberById(core.configuration, leaderId), term };
          },
        ),
    ),
    AddMember: calls.unary<AddMemberRequest__Output, AddMemberResponse>(
      'ClusterService/AddMember',
      async (request, call) => {
        const input = fromAddMember(request);
        return leader.call(
          { definition: clusterServiceDefinition.AddMember, readOnly: false },
          request,
          call,
          async () => {
            if (!leader.isLeader) return undefined;
            const { member, configuration } = await cluster.addMember(input, call);
            return {
              member: toMemberById(configuration, member?.id ?? 0),
              members: toMembers(configuration),
              clusterId: cluster.clusterId,
            };
          },
        );
      },
    ),
    PromoteMember: calls.unary<PromoteMemberRequest__Output, PromoteMemberResponse>(
      'ClusterService/PromoteMember',
      async (request, call) => {
        const id = fromMemberId(request);
        return leader.call(
          { definition: clusterServiceDefinition.PromoteMember, readOnly: false },
          request,
          call,
          async () => {
            if (!leader.isLeader) return undefined;
            const { configuration } = await cluster.promoteMember(id, call);
            return { member: toMemberById(configuration, id), members: toMembers(configuration) };
          },
        );
      },
    ),
    RemoveMember: calls.unary<RemoveMemberRequest__Output, RemoveMemberResponse>(
      'ClusterService/RemoveMember',
      async (request, call) => {
        const id = fromMemberId(request);
        return leader.call(
          { definition: clusterServiceDefinition.RemoveMember, readOnly: false },
          request,
          call,
          async () => {
            if (!leader.isLeader) return undefined;
            const { configuration } = await cluster.removeMember(id, call);
            return { members: toMembers(configuration) };
          },
        );
      },
    ),
  };
}
