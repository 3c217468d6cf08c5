// Original file: proto/sexton/v1/cluster_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AddMemberRequest as _sexton_v1_AddMemberRequest, AddMemberRequest__Output as _sexton_v1_AddMemberRequest__Output } from '../../sexton/v1/AddMemberRequest.js';
import type { AddMemberResponse as _sexton_v1_AddMemberResponse, AddMemberResponse__Output as _sexton_v1_AddMemberResponse__Output } from '../../sexton/v1/AddMemberResponse.js';
import type { BackupRequest as _sexton_v1_BackupRequest, BackupRequest__Output as _sexton_v1_BackupRequest__Output } from '../../sexton/v1/BackupRequest.js';
import type { BackupResponse as _sexton_v1_BackupResponse, BackupResponse__Output as _sexton_v1_BackupResponse__Output } from '../../sexton/v1/BackupResponse.js';
import type { GetLeaderStatusRequest as _sexton_v1_GetLeaderStatusRequest, GetLeaderStatusRequest__Output as _sexton_v1_GetLeaderStatusRequest__Output } from '../../sexton/v1/GetLeaderStatusRequest.js';
import type { GetLeaderStatusResponse as _sexton_v1_GetLeaderStatusResponse, GetLeaderStatusResponse__Output as _sexton_v1_GetLeaderStatusResponse__Output } from '../../sexton/v1/GetLeaderStatusResponse.js';
import type { GetNodeStatusRequest as _sexton_v1_GetNodeStatusRequest, GetNodeStatusRequest__Output as _sexton_v1_GetNodeStatusRequest__Output } from '../../sexton/v1/GetNodeStatusRequest.js';
import type { GetNodeStatusResponse as _sexton_v1_GetNodeStatusResponse, GetNodeStatusResponse__Output as _sexton_v1_GetNodeStatusResponse__Output } from '../../sexton/v1/GetNodeStatusResponse.js';
import type { PromoteMemberRequest as _sexton_v1_PromoteMemberRequest, PromoteMemberRequest__Output as _sexton_v1_PromoteMemberRequest__Output } from '../../sexton/v1/PromoteMemberRequest.js';
import type { PromoteMemberResponse as _sexton_v1_PromoteMemberResponse, PromoteMemberResponse__Output as _sexton_v1_PromoteMemberResponse__Output } from '../../sexton/v1/PromoteMemberResponse.js';
import type { RemoveMemberRequest as _sexton_v1_RemoveMemberRequest, RemoveMemberRequest__Output as _sexton_v1_RemoveMemberRequest__Output } from '../../sexton/v1/RemoveMemberRequest.js';
import type { RemoveMemberResponse as _sexton_v1_RemoveMemberResponse, RemoveMemberResponse__Output as _sexton_v1_RemoveMemberResponse__Output } from '../../sexton/v1/RemoveMemberResponse.js';
import type { TransferLeadershipRequest as _sexton_v1_TransferLeadershipRequest, TransferLeadershipRequest__Output as _sexton_v1_TransferLeadershipRequest__Output } from '../../sexton/v1/TransferLeadershipRequest.js';
import type { TransferLeadershipResponse as _sexton_v1_TransferLeadershipResponse, TransferLeadershipResponse__Output as _sexton_v1_TransferLeadershipResponse__Output } from '../../sexton/v1/TransferLeadershipResponse.js';

/**
 * Status and membership of the cluster: who leads, how far each member has replicated, and
 * membership changes. Any node accepts any call. StreamService describes the errors common to all
 * calls, and `request_id`.
 * 
 * A principal with limits may only read the status. It sees the totals of the whole cluster, but not
 * the text of alarms that can name streams or principals.
 */
export interface ClusterServiceClient extends grpc.Client {
  /**
   * Adds a member. A new member is always a learner, so it weakens no majority while it catches up.
   * The call returns when the change is committed; the new node does not have to run yet. Members
   * are identified by id, or by address where the id is 0.
   * ALREADY_EXISTS       MEMBER_EXISTS              another member has this address, or the id has
   * another address or directory, or the id was used
   * before: see metadata `next_member_id`
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING  an earlier change is not committed yet
   * FAILED_PRECONDITION  QUORUM_AT_RISK             the leader has no contact with a majority of the
   * voters
   */
  AddMember(argument: _sexton_v1_AddMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  AddMember(argument: _sexton_v1_AddMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  AddMember(argument: _sexton_v1_AddMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  AddMember(argument: _sexton_v1_AddMemberRequest, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Adds a member. A new member is always a learner, so it weakens no majority while it catches up.
   * The call returns when the change is committed; the new node does not have to run yet. Members
   * are identified by id, or by address where the id is 0.
   * ALREADY_EXISTS       MEMBER_EXISTS              another member has this address, or the id has
   * another address or directory, or the id was used
   * before: see metadata `next_member_id`
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING  an earlier change is not committed yet
   * FAILED_PRECONDITION  QUORUM_AT_RISK             the leader has no contact with a majority of the
   * voters
   */
  addMember(argument: _sexton_v1_AddMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  addMember(argument: _sexton_v1_AddMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  addMember(argument: _sexton_v1_AddMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  addMember(argument: _sexton_v1_AddMemberRequest, callback: grpc.requestCallback<_sexton_v1_AddMemberResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Streams a consistent copy of the whole replicated state at one index. It contains every change
   * that was acknowledged before the call. The node continues to work meanwhile. The stream consists
   * of one header, chunks, and one trailer. A backup without the trailer is incomplete. In a cluster
   * restored from a backup, purges are paused until an operator resumes them.
   * UNAVAILABLE NO_LEADER                  only without `allow_local`
   * RESOURCE_EXHAUSTED TOO_MANY_REQUESTS   the node already sends as many backups as it may
   */
  Backup(argument: _sexton_v1_BackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_BackupResponse__Output>;
  Backup(argument: _sexton_v1_BackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_BackupResponse__Output>;
  /**
   * Streams a consistent copy of the whole replicated state at one index. It contains every change
   * that was acknowledged before the call. The node continues to work meanwhile. The stream consists
   * of one header, chunks, and one trailer. A backup without the trailer is incomplete. In a cluster
   * restored from a backup, purges are paused until an operator resumes them.
   * UNAVAILABLE NO_LEADER                  only without `allow_local`
   * RESOURCE_EXHAUSTED TOO_MANY_REQUESTS   the node already sends as many backups as it may
   */
  backup(argument: _sexton_v1_BackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_BackupResponse__Output>;
  backup(argument: _sexton_v1_BackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_sexton_v1_BackupResponse__Output>;
  
  /**
   * Returns the leader's view, whichever node receives the call. The leader first confirms its
   * leadership with a majority, so a deposed leader never answers.
   * UNAVAILABLE NO_LEADER  call GetNodeStatus on each node instead
   */
  GetLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  GetLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  GetLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  GetLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Returns the leader's view, whichever node receives the call. The leader first confirms its
   * leadership with a majority, so a deposed leader never answers.
   * UNAVAILABLE NO_LEADER  call GetNodeStatus on each node instead
   */
  getLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  getLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  getLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  getLeaderStatus(argument: _sexton_v1_GetLeaderStatusRequest, callback: grpc.requestCallback<_sexton_v1_GetLeaderStatusResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Returns what the node that receives the call knows about itself. It never waits for another
   * node or for a disk, and it works without a leader.
   */
  GetNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  GetNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  GetNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  GetNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Returns what the node that receives the call knows about itself. It never waits for another
   * node or for a disk, and it works without a leader.
   */
  getNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  getNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  getNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  getNodeStatus(argument: _sexton_v1_GetNodeStatusRequest, callback: grpc.requestCallback<_sexton_v1_GetNodeStatusResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes a learner a voter. Promoting a voter succeeds and changes nothing.
   * NOT_FOUND            MEMBER_NOT_FOUND
   * FAILED_PRECONDITION  LEARNER_NOT_READY          too far behind, silent, or not started yet: see
   * metadata `trailing_entries`
   * FAILED_PRECONDITION  QUORUM_AT_RISK             the voters that the leader has contact with,
   * including the new one, would not be a majority
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING
   */
  PromoteMember(argument: _sexton_v1_PromoteMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  PromoteMember(argument: _sexton_v1_PromoteMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  PromoteMember(argument: _sexton_v1_PromoteMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  PromoteMember(argument: _sexton_v1_PromoteMemberRequest, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Makes a learner a voter. Promoting a voter succeeds and changes nothing.
   * NOT_FOUND            MEMBER_NOT_FOUND
   * FAILED_PRECONDITION  LEARNER_NOT_READY          too far behind, silent, or not started yet: see
   * metadata `trailing_entries`
   * FAILED_PRECONDITION  QUORUM_AT_RISK             the voters that the leader has contact with,
   * including the new one, would not be a majority
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING
   */
  promoteMember(argument: _sexton_v1_PromoteMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  promoteMember(argument: _sexton_v1_PromoteMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  promoteMember(argument: _sexton_v1_PromoteMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  promoteMember(argument: _sexton_v1_PromoteMemberRequest, callback: grpc.requestCallback<_sexton_v1_PromoteMemberResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Removes a member permanently: its id is never assigned again. The removed node stops taking
   * part as soon as it learns of its removal. It reports the removal in its status and refuses to
   * start again. If the member leads, it does so until the change is committed, and then
   * transfers leadership. Removing a member that is already removed succeeds and changes nothing.
   * NOT_FOUND            MEMBER_NOT_FOUND           the id was never used
   * FAILED_PRECONDITION  QUORUM_AT_RISK             no voter would remain, or the leader has contact
   * with too few of the remaining voters for a majority
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING
   */
  RemoveMember(argument: _sexton_v1_RemoveMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _sexton_v1_RemoveMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _sexton_v1_RemoveMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _sexton_v1_RemoveMemberRequest, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Removes a member permanently: its id is never assigned again. The removed node stops taking
   * part as soon as it learns of its removal. It reports the removal in its status and refuses to
   * start again. If the member leads, it does so until the change is committed, and then
   * transfers leadership. Removing a member that is already removed succeeds and changes nothing.
   * NOT_FOUND            MEMBER_NOT_FOUND           the id was never used
   * FAILED_PRECONDITION  QUORUM_AT_RISK             no voter would remain, or the leader has contact
   * with too few of the remaining voters for a majority
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING
   */
  removeMember(argument: _sexton_v1_RemoveMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _sexton_v1_RemoveMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _sexton_v1_RemoveMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _sexton_v1_RemoveMemberRequest, callback: grpc.requestCallback<_sexton_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Transfers leadership without waiting for an election timeout. Proposals made during the
   * transfer wait for the next leader. The call returns when the new leader leads. After one
   * election timeout the transfer is abandoned and the old leader continues to lead.
   * NOT_FOUND            MEMBER_NOT_FOUND
   * FAILED_PRECONDITION  NOT_A_VOTER
   * UNAVAILABLE          TRANSFER_FAILED   the old leader still leads; safe to try again
   */
  TransferLeadership(argument: _sexton_v1_TransferLeadershipRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _sexton_v1_TransferLeadershipRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _sexton_v1_TransferLeadershipRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _sexton_v1_TransferLeadershipRequest, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Transfers leadership without waiting for an election timeout. Proposals made during the
   * transfer wait for the next leader. The call returns when the new leader leads. After one
   * election timeout the transfer is abandoned and the old leader continues to lead.
   * NOT_FOUND            MEMBER_NOT_FOUND
   * FAILED_PRECONDITION  NOT_A_VOTER
   * UNAVAILABLE          TRANSFER_FAILED   the old leader still leads; safe to try again
   */
  transferLeadership(argument: _sexton_v1_TransferLeadershipRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _sexton_v1_TransferLeadershipRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _sexton_v1_TransferLeadershipRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _sexton_v1_TransferLeadershipRequest, callback: grpc.requestCallback<_sexton_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  
}

/**
 * Status and membership of the cluster: who leads, how far each member has replicated, and
 * membership changes. Any node accepts any call. StreamService describes the errors common to all
 * calls, and `request_id`.
 * 
 * A principal with limits may only read the status. It sees the totals of the whole cluster, but not
 * the text of alarms that can name streams or principals.
 */
export interface ClusterServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Adds a member. A new member is always a learner, so it weakens no majority while it catches up.
   * The call returns when the change is committed; the new node does not have to run yet. Members
   * are identified by id, or by address where the id is 0.
   * ALREADY_EXISTS       MEMBER_EXISTS              another member has this address, or the id has
   * another address or directory, or the id was used
   * before: see metadata `next_member_id`
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING  an earlier change is not committed yet
   * FAILED_PRECONDITION  QUORUM_AT_RISK             the leader has no contact with a majority of the
   * voters
   */
  AddMember: grpc.handleUnaryCall<_sexton_v1_AddMemberRequest__Output, _sexton_v1_AddMemberResponse>;
  
  /**
   * Streams a consistent copy of the whole replicated state at one index. It contains every change
   * that was acknowledged before the call. The node continues to work meanwhile. The stream consists
   * of one header, chunks, and one trailer. A backup without the trailer is incomplete. In a cluster
   * restored from a backup, purges are paused until an operator resumes them.
   * UNAVAILABLE NO_LEADER                  only without `allow_local`
   * RESOURCE_EXHAUSTED TOO_MANY_REQUESTS   the node already sends as many backups as it may
   */
  Backup: grpc.handleServerStreamingCall<_sexton_v1_BackupRequest__Output, _sexton_v1_BackupResponse>;
  
  /**
   * Returns the leader's view, whichever node receives the call. The leader first confirms its
   * leadership with a majority, so a deposed leader never answers.
   * UNAVAILABLE NO_LEADER  call GetNodeStatus on each node instead
   */
  GetLeaderStatus: grpc.handleUnaryCall<_sexton_v1_GetLeaderStatusRequest__Output, _sexton_v1_GetLeaderStatusResponse>;
  
  /**
   * Returns what the node that receives the call knows about itself. It never waits for another
   * node or for a disk, and it works without a leader.
   */
  GetNodeStatus: grpc.handleUnaryCall<_sexton_v1_GetNodeStatusRequest__Output, _sexton_v1_GetNodeStatusResponse>;
  
  /**
   * Makes a learner a voter. Promoting a voter succeeds and changes nothing.
   * NOT_FOUND            MEMBER_NOT_FOUND
   * FAILED_PRECONDITION  LEARNER_NOT_READY          too far behind, silent, or not started yet: see
   * metadata `trailing_entries`
   * FAILED_PRECONDITION  QUORUM_AT_RISK             the voters that the leader has contact with,
   * including the new one, would not be a majority
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING
   */
  PromoteMember: grpc.handleUnaryCall<_sexton_v1_PromoteMemberRequest__Output, _sexton_v1_PromoteMemberResponse>;
  
  /**
   * Removes a member permanently: its id is never assigned again. The removed node stops taking
   * part as soon as it learns of its removal. It reports the removal in its status and refuses to
   * start again. If the member leads, it does so until the change is committed, and then
   * transfers leadership. Removing a member that is already removed succeeds and changes nothing.
   * NOT_FOUND            MEMBER_NOT_FOUND           the id was never used
   * FAILED_PRECONDITION  QUORUM_AT_RISK             no voter would remain, or the leader has contact
   * with too few of the remaining voters for a majority
   * FAILED_PRECONDITION  MEMBERSHIP_CHANGE_PENDING
   */
  RemoveMember: grpc.handleUnaryCall<_sexton_v1_RemoveMemberRequest__Output, _sexton_v1_RemoveMemberResponse>;
  
  /**
   * Transfers leadership without waiting for an election timeout. Proposals made during the
   * transfer wait for the next leader. The call returns when the new leader leads. After one
   * election timeout the transfer is abandoned and the old leader continues to lead.
   * NOT_FOUND            MEMBER_NOT_FOUND
   * FAILED_PRECONDITION  NOT_A_VOTER
   * UNAVAILABLE          TRANSFER_FAILED   the old leader still leads; safe to try again
   */
  TransferLeadership: grpc.handleUnaryCall<_sexton_v1_TransferLeadershipRequest__Output, _sexton_v1_TransferLeadershipResponse>;
  
}

export interface ClusterServiceDefinition extends grpc.ServiceDefinition {
  AddMember: MethodDefinition<_sexton_v1_AddMemberRequest, _sexton_v1_AddMemberResponse, _sexton_v1_AddMemberRequest__Output, _sexton_v1_AddMemberResponse__Output>
  Backup: MethodDefinition<_sexton_v1_BackupRequest, _sexton_v1_BackupResponse, _sexton_v1_BackupRequest__Output, _sexton_v1_BackupResponse__Output>
  GetLeaderStatus: MethodDefinition<_sexton_v1_GetLeaderStatusRequest, _sexton_v1_GetLeaderStatusResponse, _sexton_v1_GetLeaderStatusRequest__Output, _sexton_v1_GetLeaderStatusResponse__Output>
  GetNodeStatus: MethodDefinition<_sexton_v1_GetNodeStatusRequest, _sexton_v1_GetNodeStatusResponse, _sexton_v1_GetNodeStatusRequest__Output, _sexton_v1_GetNodeStatusResponse__Output>
  PromoteMember: MethodDefinition<_sexton_v1_PromoteMemberRequest, _sexton_v1_PromoteMemberResponse, _sexton_v1_PromoteMemberRequest__Output, _sexton_v1_PromoteMemberResponse__Output>
  RemoveMember: MethodDefinition<_sexton_v1_RemoveMemberRequest, _sexton_v1_RemoveMemberResponse, _sexton_v1_RemoveMemberRequest__Output, _sexton_v1_RemoveMemberResponse__Output>
  TransferLeadership: MethodDefinition<_sexton_v1_TransferLeadershipRequest, _sexton_v1_TransferLeadershipResponse, _sexton_v1_TransferLeadershipRequest__Output, _sexton_v1_TransferLeadershipResponse__Output>
}
