import type { Mutant } from './mutant.js';

export const RAFT_MUTANTS: readonly Mutant[] = [
  {
    name: 'vote-before-the-disk',
    about:
      'Breaks R3: a vote is sent before it is durable (etcd raft, README rule 2; pitfall of NATS in 2025).',
    edits: [
      {
        file: 'src/service/raft/votes.ts',
        find: 'state.outbox.sendAfterPersist(response);',
        replace: 'state.outbox.sendNow(response);',
      },
    ],
  },
  {
    name: 'commit-of-an-old-term',
    about:
      'Breaks R17: entries of earlier terms are committed by counting replicas (Raft paper, figure 8; logcabin #44).',
    edits: [
      {
        file: 'src/service/raft/leader.ts',
        find: 'if (index <= state.commitIndex || index < role.firstOwnIndex) return;',
        replace: 'if (index <= state.commitIndex) return;',
      },
    ],
  },
  {
    name: 'vote-for-a-shorter-log',
    about: 'Breaks R4: a voter does not compare logs (Raft paper, §5.4.1).',
    edits: [
      {
        file: 'src/service/raft/votes.ts',
        find: `    mayVoteInThisTerm(state, request.from) &&
    state.log.isUpToDate(request.lastLogIndex, request.lastLogTerm);`,
        replace: '    mayVoteInThisTerm(state, request.from);',
      },
      {
        file: 'src/service/raft/votes.ts',
        find: 'if (!state.log.isUpToDate(request.lastLogIndex, request.lastLogTerm)) return false;',
        replace: '',
      },
    ],
  },
  {
    name: 'two-votes-a-term',
    about: 'Breaks R2: a voter forgets that it has voted in this term (Raft paper, §5.2).',
    edits: [
      {
        file: 'src/service/raft/votes.ts',
        find: 'return state.votedFor === candidate || (state.votedFor === undefined && state.leader === undefined);',
        replace: 'return candidate > 0 && state.leader === undefined;',
      },
    ],
  },
  {
    name: 'no-consistency-check',
    about: 'Breaks R10: a follower appends after an entry that differs from the leader’s (Raft paper, §5.3).',
    edits: [
      {
        file: 'src/service/raft/follower.ts',
        find: '} else if (log.termAt(prevLogIndex) !== request.prevLogTerm) {',
        replace: '} else if (log.termAt(prevLogIndex) === undefined) {',
      },
    ],
  },
  {
    name: 'commit-beyond-what-was-verified',
    about:
      'Breaks R18: a heartbeat sends the leader’s commit index to a follower whose log was not compared yet (Raft paper, §5.3).',
    edits: [
      {
        file: 'src/service/raft/replication.ts',
        find: 'commitIndex: Math.min(peer.matchIndex, state.commitIndex),',
        replace: 'commitIndex: state.commitIndex,',
      },
    ],
  },
  {
    name: 'leader-counts-its-own-unsynced-write',
    about: 'Breaks R16: the leader counts itself before the entry is on its own disk (etcd #14370).',
    edits: [
      {
        file: 'src/service/raft/replication.ts',
        find: 'if (state.isVoter) scratch.push(state.log.persistedIndex);',
        replace: 'if (state.isVoter) scratch.push(state.log.lastIndex);',
      },
    ],
  },
  {
    name: 'read-without-a-round',
    about: 'Breaks R22: a leader serves a read without confirming its leadership (thesis §6.4).',
    edits: [
      {
        file: 'src/service/raft/replication.ts',
        find: 'role.reads.confirm(quorumIndex(scratch))',
        replace: 'role.reads.confirm(role.reads.sequence)',
      },
    ],
  },
  {
    name: 'read-before-the-first-own-commit',
    about:
      'Breaks R21: a new leader serves reads before it knows what is committed (thesis §6.4; etcd #7331).',
    edits: [
      {
        file: 'src/service/raft/replication.ts',
        find: 'if (role.reads.canStart && state.commitIndex >= role.firstOwnIndex) {',
        replace: 'if (role.reads.canStart) {',
      },
      {
        file: 'src/service/raft/core.ts',
        find: '(role.flushDue || (role.reads.canStart && commitIndex >= role.firstOwnIndex))) ||',
        replace: '(role.flushDue || role.reads.canStart)) ||',
      },
    ],
  },
  {
    name: 'removal-leaves-reads-waiting',
    about:
      'After a removal, the leader does not count the answers that it already has (R22), and serves no more reads.',
    edits: [{ file: 'src/service/raft/leader.ts', find: 'confirmReads(state, role);', replace: '' }],
    world: 'disks',
  },
  {
    name: 'snapshot-forgets-membership',
    about: 'Breaks R32: an installed snapshot does not change the configuration (openraft #1808).',
    edits: [
      {
        file: 'src/service/raft/follower.ts',
        find: 'state.membership.reset(meta.index, meta.configuration);',
        replace: 'state.membership.reset(meta.index, state.membership.current);',
      },
    ],
  },
  {
    name: 'membership-before-the-no-op',
    about:
      'Breaks R26: a leader changes the membership before an entry of its own term is committed (raft-dev, July 2015).',
    edits: [
      {
        file: 'src/service/raft/leader-membership.ts',
        find: 'if (state.commitIndex < role.firstOwnIndex) {',
        replace: 'if (state.commitIndex < 0) {',
      },
    ],
  },
];
