/** What is asked by handshake, of whom and when, and what is made of each answer. */
import { describe, expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { DirectoryBinding } from '../../../../src/service/node/membership/binding.js';
import { MemberDiscovery } from '../../../../src/service/node/membership/discovery.js';
import { joinCluster } from '../../../../src/service/node/membership/join.js';
import { MembershipWatch } from '../../../../src/service/node/membership/removal-watch.js';
import type { Configuration, Member, StepOutcome } from '../../../../src/service/raft/types.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import type { NodeStorage } from '../../../../src/service/storage/node-storage.js';
import type {
  HandshakeInfo,
  HandshakeOutcome,
  HandshakeRefusal,
} from '../../../../src/service/transport/transport.js';
import { VirtualClock } from '../../../support/clocks.js';
import { configurationOf, member } from '../raft/harness.js';
import { heartbeatRequest, nodeWith } from '../raft/messages.js';

const OWN = 'a'.repeat(32);
const OTHER = 'b'.repeat(32);

const info = (from: number, to: number, fields: Partial<HandshakeInfo> = {}): HandshakeInfo => ({
  clusterId: 'logs',
  from,
  to,
  directoryId: OWN,
  initialized: true,
  knownDirectories: new Map(),
  featureLevelMax: NEWEST_LEVEL,
  ...fields,
});
const answered = (answer: HandshakeInfo): HandshakeOutcome => ({ kind: 'answered', info: answer });
const refused = (refusal: HandshakeRefusal): HandshakeOutcome => ({
  kind: 'refused',
  refusal,
  message: 'no',
});
const UNREACHABLE: HandshakeOutcome = { kind: 'unreachable', message: 'down' };

/** Answers as `answers` says at the time; counts what was asked of whom. */
class Peers {
  readonly asked: number[] = [];
  answers: (member: Member, request: HandshakeInfo) => HandshakeOutcome = () => UNREACHABLE;

  handshake(member: Member, request: HandshakeInfo): Promise<HandshakeOutcome> {
    this.asked.push(member.id);
    return Promise.resolve(this.answers(member, request));
  }
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('a leader binds the directory of a new member', () => {
  function binding(learner: Member) {
    const clock = new VirtualClock();
    const transport = new Peers();
    const bound: string[] = [];
    const state: { configuration: Configuration; isLeader: boolean; outcome: StepOutcome } = {
      configuration: { ...configurationOf([1, 2, 3]), learners: [learner] },
      isLeader: true,
      outcome: { kind: 'appended', firstIndex: 9, term: 1 },
    };
    const service = new DirectoryBinding({
      clock,
      logger: silentLogger,
      transport,
      configuration: () => state.configuration,
      isLeader: () => state.isLeader,
      info: (to) => info(1, to),
      bind: (id, directoryId) => {
        bound.push(`${id}=${directoryId}`);
        return state.outcome;
      },
    });
    const tick = async (): Promise<void> => {
      service.tick();
      await settled();
      clock.advanceSync(500);
    };
    return { transport, bound, state, tick, service };
  }
  const unbound = { ...member(4), directoryId: undefined };
  const joining = (fields: Partial<HandshakeInfo> = {}) =>
    answered(info(4, 1, { initialized: false, directoryId: OTHER, ...fields }));

  it('by asking at its address until it answers', async () => {
    const { transport, bound, tick } = binding(unbound);
    await tick();
    expect([transport.asked, bound]).toEqual([[4], []]);
    transport.answers = () => joining();
    await tick();
    expect(bound).toEqual([`4=${OTHER}`]);
  });

  it('again as long as the change is refused', async () => {
    const { transport, bound, state, tick } = binding(unbound);
    transport.answers = () => joining();
    state.outcome = { kind: 'refused', reason: 'MEMBERSHIP_CHANGE_PENDING', cause: 'another one' };
    await tick();
    await tick();
    expect(bound).toHaveLength(2);
  });

  it.each([
    ['belongs to another cluster', { clusterId: 'other' }],
    ['is another member', { from: 5 }],
    ['has a history of its own', { initialized: true }],
  ])('but none that %s', async (_, fields) => {
    const { transport, bound, tick, service } = binding(unbound);
    transport.answers = () => joining(fields);
    await tick();
    expect([transport.asked, bound]).toEqual([[4], []]);
    expect(service.objectionTo(4)).toMatch(/cluster 'other'|member 5|already in use/);
    transport.answers = () => joining();
    await tick();
    expect(service.objectionTo(4)).toBeUndefined();
  });

  it('and does not repeat what a node with a cluster of its own says about this leader', async () => {
    const { transport, tick, service } = binding(unbound);
    transport.answers = () => ({ kind: 'refused', refusal: 'NOT_A_MEMBER', message: 'member 1 was removed' });
    await tick();
    expect(service.objectionTo(4)).toContain('needs an empty one');
  });

  it('and asks nobody when it does not lead, or all are bound', async () => {
    const { transport, state, tick } = binding(unbound);
    state.isLeader = false;
    await tick();
    state.isLeader = true;
    state.configuration = configurationOf([1, 2, 3], [4]);
    await tick();
    expect(transport.asked).toEqual([]);
  });
});

describe('a member without a leader', () => {
  function watch() {
    const node = nodeWith();
    const clock = new VirtualClock();
    const transport = new Peers();
    const reported: string[] = [];
    const service = new MembershipWatch({
      core: node.core,
      memberId: 1,
      clock,
      logger: silentLogger,
      transport,
      appliedIndex: () => 0,
      known: () => [member(2), member(3)],
      info: (to) => info(1, to),
      patienceMs: 1_000,
      removed: (by) => reported.push(`removed, says ${by}`),
      wiped: (by) => reported.push(`wiped, says ${by}`),
      tooOld: (by) => reported.push(`too old, says ${by}`),
      answered: () => undefined,
      reminded: () => undefined,
    });
    const tick = async (): Promise<void> => {
      service.tick();
      await settled();
    };
    return { node, clock, transport, reported, tick };
  }

  it('asks at once when it has just started, and then once a second', async () => {
    const { clock, transport, tick } = watch();
    await tick();
    await tick();
    expect(transport.asked).toEqual([2, 3]);
    clock.advanceSync(1_000);
    await tick();
    expect(transport.asked).toEqual([2, 3, 2, 3]);
  });

  it('asks once at its start, and then not while it hears a leader, nor for an election timeout after', async () => {
    const { node, clock, transport, tick } = watch();
    node.receive(heartbeatRequest({ from: 2, term: 1 }));
    await tick();
    // The peers may remember more than a disk that was set back holds.
    expect(transport.asked.splice(0)).toEqual([2, 3]);
    clock.advanceSync(5_000);
    await tick();
    expect(transport.asked).toEqual([]);
    node.tick(2 * node.config.electionTicks);
    expect(node.core.leader).toBeUndefined();
    clock.advanceSync(999);
    await tick();
    expect(transport.asked).toEqual([]);
    clock.advanceSync(1);
    await tick();
    expect(transport.asked).toEqual([2, 3]);
  });

  it.each([
    ['NOT_A_MEMBER', ['removed, says member 2 at node-2:7400']],
    ['DIRECTORY_MISMATCH', ['wiped, says member 2 at node-2:7400']],
    ['PROGRAM_TOO_OLD', ['too old, says member 2 at node-2:7400']],
    ['CLUSTER_MISMATCH', []],
    ['WRONG_MEMBER', []],
    ['PROTOCOL_MISMATCH', []],
  ] as const)('takes %s for %j, and only once', async (refusal, expected) => {
    const { clock, transport, reported, tick } = watch();
    transport.answers = () => refused(refusal);
    await tick();
    clock.advanceSync(1_000);
    await tick();
    expect(reported).toEqual(expected);
  });
});

describe('a member that hears from a stranger', () => {
  it('asks those it knows where everybody is, not more often than it may', async () => {
    const clock = new VirtualClock();
    const transport = new Peers();
    const found: string[] = [];
    const discovery = new MemberDiscovery({
      clock,
      transport,
      known: () => [member(2), member(3)],
      info: (to) => info(1, to!),
      found: (members) => {
        for (const { id, address } of members) found.push(`${id} at ${address}`);
      },
    });
    transport.answers = ({ id }) =>
      id === 2 ? answered(info(2, 1, { addresses: new Map([[4, 'host-4:7401']]) })) : UNREACHABLE;
    discovery.seek();
    discovery.seek();
    await settled();
    expect([transport.asked, found]).toEqual([[2, 3], ['4 at host-4:7401']]);
    clock.advanceSync(500);
    discovery.seek();
    expect(transport.asked).toEqual([2, 3, 2, 3]);
  });

  it('asks the current members, if those that it knew have been replaced', async () => {
    const transport = new Peers();
    const found: string[] = [];
    const discovery = new MemberDiscovery({
      clock: new VirtualClock(),
      transport,
      known: () => [member(2)],
      info: (to) => info(1, to!),
      found: (members) => {
        for (const { id, address } of members) found.push(`${id} at ${address}`);
      },
    });
    transport.answers = (_, { to }) =>
      to === undefined
        ? answered(info(5, 1, { addresses: new Map([[5, 'host-2:7401']]) }))
        : refused('WRONG_MEMBER');
    discovery.seek();
    await settled();
    expect(found).toEqual(['5 at host-2:7401']);
  });
});

describe('a node that joins', () => {
  function joining(
    contacts: readonly Member[] = [member(1), member(2), { ...member(3), address: 'own:7401' }],
  ) {
    const clock = new VirtualClock();
    const transport = new Peers();
    const initialized: { readonly configuration: Configuration; readonly directories: object }[] = [];
    const storage = {
      identity: { clusterId: 'logs', memberId: 4, directoryId: OWN },
      membership: { initialized: false, knownDirectories: new Map([[4, OWN]]) },
      initialize: (
        { configuration }: { readonly configuration: Configuration },
        directories: Map<number, string>,
      ) => {
        initialized.push({ configuration, directories: Object.fromEntries(directories) });
        return Promise.resolve();
      },
    } as unknown as NodeStorage;
    const abort = new AbortController();
    const start = (): Promise<void> =>
      joinCluster({
        storage,
        transport,
        contacts,
        clock,
        logger: silentLogger,
        signal: abort.signal,
        owner: { directory: '/data', memberId: 4, address: 'own:7401', endpoints: ['node-1:7400'] },
      });
    return { clock, transport, initialized, abort, start };
  }
  const knowing = (directoryId: string) =>
    answered(
      info(2, 4, {
        knownDirectories: new Map([
          [2, OTHER],
          [4, directoryId],
        ]),
      }),
    );

  it('asks until a member knows its directory, then starts with a configuration that lists nobody', async () => {
    const { clock, transport, initialized, start } = joining();
    transport.answers = ({ id }) => (id === 1 ? UNREACHABLE : answered(info(2, 4)));
    const joined = start();
    await settled();
    expect([transport.asked, initialized]).toEqual([[1, 2], []]);
    transport.answers = ({ id }) => (id === 1 ? refused('WRONG_MEMBER') : knowing(OWN));
    clock.advanceSync(200);
    await joined;
    expect(initialized).toEqual([
      { configuration: { voters: [], learners: [] }, directories: { 2: OTHER, 4: OWN } },
    ]);
  });

  it('asks the current members, if every member that it knows has been replaced', async () => {
    const { transport, initialized, start } = joining();
    transport.answers = (_, { to }) => (to === undefined ? knowing(OWN) : refused('WRONG_MEMBER'));
    await start();
    expect(initialized).toHaveLength(1);
  });

  it('ignores members that have no configuration themselves', async () => {
    const { transport, initialized, abort, start } = joining();
    transport.answers = () =>
      answered(info(2, 4, { initialized: false, knownDirectories: new Map([[4, OWN]]) }));
    const joined = start();
    await settled();
    expect(initialized).toEqual([]);
    abort.abort(new Error('stopped'));
    await expect(joined).rejects.toThrow('stopped');
  });

  it.each([
    ['NOT_A_MEMBER', 'MEMBER_REMOVED', /sexton member add --address own:7401 --endpoints node-1:7400/],
    ['DIRECTORY_MISMATCH', 'MEMBER_WIPED', /is mounted.*sexton member remove 4 --endpoints node-1:7400/s],
    ['CLUSTER_MISMATCH', 'CONFIG', /--cluster-id/],
    ['PROTOCOL_MISMATCH', 'CONFIG', /Upgrade/],
    ['PROGRAM_TOO_OLD', 'PROGRAM_TOO_OLD', /refuses this node/],
  ] as const)('stops at %s with %s', async (refusal, kind, message) => {
    const { transport, start } = joining();
    transport.answers = () => refused(refusal);
    await expect(start()).rejects.toMatchObject({ kind, message: expect.stringMatching(message) as string });
  });

  it('stops when its id belongs to another disk', async () => {
    const { transport, start } = joining();
    transport.answers = () => knowing(OTHER);
    await expect(start()).rejects.toMatchObject({ kind: 'MEMBER_WIPED' });
  });
});
