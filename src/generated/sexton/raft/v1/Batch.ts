// Original file: proto/sexton/raft/v1/raft_service.proto

import type { Message as _sexton_raft_v1_Message, Message__Output as _sexton_raft_v1_Message__Output } from '../../../sexton/raft/v1/Message.js';
import type { ForwardedProposal as _sexton_raft_v1_ForwardedProposal, ForwardedProposal__Output as _sexton_raft_v1_ForwardedProposal__Output } from '../../../sexton/raft/v1/ForwardedProposal.js';
import type { ProposalRefusal as _sexton_raft_v1_ProposalRefusal, ProposalRefusal__Output as _sexton_raft_v1_ProposalRefusal__Output } from '../../../sexton/raft/v1/ProposalRefusal.js';
import type { StateDigest as _sexton_raft_v1_StateDigest, StateDigest__Output as _sexton_raft_v1_StateDigest__Output } from '../../../sexton/raft/v1/StateDigest.js';
import type { DigestNotice as _sexton_raft_v1_DigestNotice, DigestNotice__Output as _sexton_raft_v1_DigestNotice__Output } from '../../../sexton/raft/v1/DigestNotice.js';
import type { PeerReport as _sexton_raft_v1_PeerReport, PeerReport__Output as _sexton_raft_v1_PeerReport__Output } from '../../../sexton/raft/v1/PeerReport.js';
import type { EntryTrace as _sexton_raft_v1_EntryTrace, EntryTrace__Output as _sexton_raft_v1_EntryTrace__Output } from '../../../sexton/raft/v1/EntryTrace.js';

/**
 * Everything that was queued for this peer when the connection could accept more data, in the order in
 * which it was produced.
 */
export interface Batch {
  'messages'?: (_sexton_raft_v1_Message)[];
  /**
   * From a node that does not lead to the node that it considers the leader.
   */
  'proposals'?: (_sexton_raft_v1_ForwardedProposal)[];
  /**
   * Sent back to the node that forwarded the proposal.
   */
  'refusals'?: (_sexton_raft_v1_ProposalRefusal)[];
  /**
   * The leader compares them with its own (S7).
   */
  'digests'?: (_sexton_raft_v1_StateDigest)[];
  /**
   * From the leader to a member whose state differs from the leader's (S7).
   */
  'digestNotices'?: (_sexton_raft_v1_DigestNotice)[];
  /**
   * Every member sends one to every other member from time to time.
   */
  'reports'?: (_sexton_raft_v1_PeerReport)[];
  /**
   * From a leader that traces, each before the AppendRequest that carries its entry.
   */
  'traces'?: (_sexton_raft_v1_EntryTrace)[];
}

/**
 * Everything that was queued for this peer when the connection could accept more data, in the order in
 * which it was produced.
 */
export interface Batch__Output {
  'messages': (_sexton_raft_v1_Message__Output)[];
  /**
   * From a node that does not lead to the node that it considers the leader.
   */
  'proposals': (_sexton_raft_v1_ForwardedProposal__Output)[];
  /**
   * Sent back to the node that forwarded the proposal.
   */
  'refusals': (_sexton_raft_v1_ProposalRefusal__Output)[];
  /**
   * The leader compares them with its own (S7).
   */
  'digests': (_sexton_raft_v1_StateDigest__Output)[];
  /**
   * From the leader to a member whose state differs from the leader's (S7).
   */
  'digestNotices': (_sexton_raft_v1_DigestNotice__Output)[];
  /**
   * Every member sends one to every other member from time to time.
   */
  'reports': (_sexton_raft_v1_PeerReport__Output)[];
  /**
   * From a leader that traces, each before the AppendRequest that carries its entry.
   */
  'traces': (_sexton_raft_v1_EntryTrace__Output)[];
}
