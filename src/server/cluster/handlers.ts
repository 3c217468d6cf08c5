/** Status, leadership, membership and backups. */
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { Clock } from '../../shared/clock.js';
import type { HandlersOf } from '../grpc/handlers.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import { BackupRunner } from './backup.js';
import {
  fromAddMember,
  fromMemberId,
  toLeaderStatus,
  toMemberById,
  toMembers,
  toNodeStatus,
} from './messages.js';

export interface ClusterHandlersDeps {
  readonly cluster: ClusterApi;
  readonly leader: LeaderRouter;
  readonly clock: Clock;
  /** Where this node saves scheduled backups, or "off". Only for its status. */
  readonly backupTo?: string | undefined;
  readonly backupsShareDisk?: (() => boolean) | undefined;
}

export function clusterHandlers({
  cluster,
  leader,
  clock,
  backupTo,
  backupsShareDisk,
}: ClusterHandlersDeps): HandlersOf<
  | 'GetLeaderStatus'
  | 'GetNodeStatus'
  | 'TransferLeadership'
  | 'AddMember'
  | 'PromoteMember'
  | 'RemoveMember'
  | 'Backup'
> {
  const backups = new BackupRunner(cluster, clock);
  return {
    GetLeaderStatus: async () => {
      const view = await cluster.leaderView();
      return view === undefined ? undefined : toLeaderStatus(view);
    },
    GetNodeStatus: async () =>
      toNodeStatus(
        await cluster.nodeView(),
        cluster.leaderHint()?.address ?? '',
        backupTo,
        cluster.unlinkedMembers(),
        backupsShareDisk?.(),
      ),
    TransferLeadership: async ({ targetMemberId }, call) => {
      if (!leader.isLeader) return undefined;
      const { leaderId, term } = await cluster.transferLeadership(targetMemberId || undefined, call);
      const { core } = await cluster.nodeView();
      return { leader: toMemberById(core.configuration, leaderId), term };
    },
    AddMember: async (request, call) => {
      const input = fromAddMember(request);
      if (!leader.isLeader) return undefined;
      const { member, configuration, joinArguments = [] } = await cluster.addMember(input, call);
      return {
        member: toMemberById(configuration, member?.id ?? 0),
        members: toMembers(configuration),
        clusterId: cluster.clusterId,
        joinArguments: [...joinArguments],
      };
    },
    PromoteMember: async (request, call) => {
      const id = fromMemberId(request);
      if (!leader.isLeader) return undefined;
      const { configuration } = await cluster.promoteMember(id, call);
      return { member: toMemberById(configuration, id), members: toMembers(configuration) };
    },
    RemoveMember: async (request, call) => {
      const id = fromMemberId(request);
      if (!leader.isLeader) return undefined;
      const { configuration } = await cluster.removeMember(id, call);
      return { members: toMembers(configuration) };
    },
    Backup: (request, scope) => backups.serve(request, scope),
  };
}
