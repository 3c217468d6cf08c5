import type { Edit, Mutant } from './mutant.js';

const mutant = (name: string, about: string, edit: Edit): Mutant => ({
  name,
  about,
  edits: [edit],
  world: 'disks',
});

export const DISK_MUTANTS: readonly Mutant[] = [
  mutant('leader-leaves-an-equally-slow-disk', 'A leader steps down although no other disk is faster.', {
    file: 'src/service/node/engine.ts',
    find: 'laggingLeader.measureMs()',
    replace: 'writer.inFlightMs',
  }),
  mutant(
    'leader-stays-on-a-hung-disk',
    'A leader that cannot write keeps sending heartbeats (etcd #13527).',
    {
      file: 'src/service/node/engine.ts',
      find: 'laggingLeader.measureMs()',
      replace: '0',
    },
  ),
  mutant('elections-never-wait-longer', 'Each election times out before its votes are on disk.', {
    file: 'src/service/raft/state.ts',
    find: ' * 2 ** doublings',
    replace: '',
  }),
  mutant('stalled-voter-counts-for-a-change', 'R28: a removal leaves a majority that cannot store.', {
    file: 'src/service/raft/leader-membership.ts',
    find: 'voters.length - problems.length',
    replace:
      'voters.length - problems.length + voters.filter(({ id }) => state.stalledMembers.includes(id)).length',
  }),
  mutant('stalled-voter-is-the-successor', 'A leader chooses a successor that cannot store its vote.', {
    file: 'src/service/node/membership/member-services.ts',
    find: '.filter((id) => this.whyCannotServe(id) === undefined)',
    replace: '',
  }),
  mutant('idle-disk-is-never-tested', 'The status of a disk is as old as the latest write of a client.', {
    file: 'src/service/node/monitoring/member-disks.ts',
    find: 'if (writer.idleMs >= testAfterMs) writer.requestTest();',
    replace: '',
  }),
  mutant(
    'log-dropped-after-a-snapshot',
    'The leader drops the entries that a follower needs after its snapshot.',
    {
      file: 'src/service/node/engine.ts',
      find: 'if (ok) catchUps.begin(to, index);',
      replace: '',
    },
  ),
];
