/** Whom a node keeps links to, as its configuration changes and members speak whom it does not list. */
import { describe, expect, it } from 'vitest';
import { resolveNodeOptions } from '../../../../../src/service/node/api/options.js';
import { MemberServices } from '../../../../../src/service/node/membership/member-services.js';
import { StaleAddresses } from '../../../../../src/service/node/membership/stale-addresses.js';
import type { Configuration, Entry, Member } from '../../../../../src/service/raft/types.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import type { NodeStorage } from '../../../../../src/service/storage/node-storage.js';
import type {
  HandshakeInfo,
  HandshakeOutcome,
  Transport,
} from '../../../../../src/service/transport/transport.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { configurationOf, entry, member } from '../../raft/harness.js';
import { accepted, appendRequest, heartbeatResponse, nodeWith, settledLeader } from '../../raft/messages.js';

const configurationEntry = (index: number, configuration: Configuration): Entry => ({
  index,
  term: 1,
  payload: { kind: 'configuration', configuration },
});

/** Node 1, with the links that it asked for last. */
function services(
  configuration: Configuration,
  initialMembers = [1, 2, 3].map(member),
  node = nodeWith({ configuration }),
) {
  const buckets = new Map<number, 'other' | 'awaited'>();
  const storeProblems = new Map<number, string>();
  const clock = new VirtualClock();
  const links: string[] = [];
  const warnings: string[] = [];
  let answer: (to: Member) => Partial<HandshakeInfo> | undefined = () => undefined;
  const transport = {
    setPeers: (members: readonly Member[]) => {
      const sorted = [...members].sort((a, b) => a.id - b.id);
      links.push(sorted.map(({ id, address }) => `${id}@${address}`).join(' '));
    },
    handshake: (to: Member, request: HandshakeInfo): Promise<HandshakeOutcome> => {
      const fields = answer(to);
      return Promise.resolve(
        fields === undefined
          ? { kind: 'unreachable', message: 'down' }
          : { kind: 'answered', info: { ...request, from: to.id, to: 1, ...fields } },
      );
    },
  } as unknown as Transport;
  const options = resolveNodeOptions({
    clusterId: 'logs',
    memberId: 1,
    address: member(1).address,
    initialMembers,
    join: true,
  });
  const members = new MemberServices({
    options,
    staleAddresses: new StaleAddresses(options, silentLogger),
    core: node.core,
    driver: { feed: (input) => node.step(input) },
    reads: { read: () => Promise.resolve(0) },
    storage: {
      identity: { clusterId: 'logs', memberId: 1, directoryId: 'directory-1' },
      membership: { initialized: true, knownDirectories: new Map([[1, 'directory-1']]) },
    } as unknown as NodeStorage,
    transport,
    clock,
    logger: { ...silentLogger, warn: (_fields, message) => warnings.push(message) },
    appliedIndex: () => node.core.status().appliedIndex,
    storeProblemOf: (id) => storeProblems.get(id),
    bucketRelationTo: (id) => buckets.get(id) ?? 'same',
    removed: () => undefined,
    wiped: () => undefined,
    setBack: () => undefined,
    fatal: (error) => {
      throw error;
    },
  });
  const tick = async (): Promise<string> => {
    members.tick();
    await new Promise((resolve) => setImmediate(resolve));
    clock.advanceSync(500);
    return links.at(-1) ?? '';
  };
  const answers = (to: (member: Member) => Partial<HandshakeInfo> | undefined): void => {
    answer = to;
  };
  return { node, members, tick, answers, warnings, storeProblems, buckets };
}

const at = (...ids: readonly number[]): string => ids.map((id) => `${id}@node-${id}:7400`).join(' ');

describe('links', () => {
  it('go to members in force, and to removed ones until that is committed: their leader must be notified', async () => {
    const { node, tick } = services(configurationOf([1, 4, 5]), []);
    expect(await tick()).toBe(at(4, 5));
    const removal = configurationEntry(1, { ...configurationOf([1, 5, 6]) });
    node.receive(appendRequest({ from: 4, entries: [removal] }));
    node.settle();
    expect(await tick()).toBe(at(4, 5, 6));
    node.receive(appendRequest({ from: 4, prevLogIndex: 1, prevLogTerm: 1, commitIndex: 1 }));
    node.settle();
    expect(await tick()).toBe(at(5, 6));
  });

  it('do not go to a removed member in --members, and the node says so', async () => {
    const { tick, warnings } = services(configurationOf([1, 2, 4]));
    expect([await tick(), await tick()]).toEqual([at(2, 4), at(2, 4)]);
    expect(warnings).toEqual([expect.stringMatching(/^--members names member 3, which was removed/)]);
  });

  it('use the addresses of --members where it names a member', async () => {
    const moved = [{ ...member(2), address: 'moved:7401' }];
    const { members, tick } = services(configurationOf([1, 2, 3]), moved);
    expect(await tick()).toBe('2@moved:7401 3@node-3:7400');
    expect([members.addressOf(2), members.addressOf(1), members.addressOf(9)]).toEqual([
      'moved:7401',
      'node-1:7400',
      undefined,
    ]);
  });

  it('go to a stranger that sends messages, once others have reported its address', async () => {
    const { members, tick, answers } = services(configurationOf([1, 2, 3]));
    answers(({ id }) => (id === 2 ? { addresses: new Map([[4, 'host-4:7401']]) } : undefined));
    expect(await tick()).toBe(at(2, 3));
    members.heardFrom(4);
    expect(await tick()).toBe(`${at(2, 3)} 4@host-4:7401`);
  });

  it('go to a stranger that says where it is, and to nobody who only claims to be known', async () => {
    const { members, tick } = services(configurationOf([1, 2, 3]));
    const hello = {
      clusterId: 'test',
      to: 1,
      directoryId: 'd',
      initialized: true,
      knownDirectories: new Map(),
    };
    members.introduced({ ...hello, from: 4, addresses: new Map([[4, 'host-4:7401']]) });
    members.introduced({ ...hello, from: 3, addresses: new Map([[3, 'elsewhere:7401']]) });
    members.introduced({ ...hello, from: 5, addresses: new Map([[6, 'host-6:7401']]) });
    expect(await tick()).toBe(`${at(2, 3)} 4@host-4:7401`);
    for (let from = 10; from < 200; from++) {
      members.introduced({ ...hello, from, addresses: new Map([[from, `host-${from}:7401`]]) });
    }
    expect(members.contacts().length).toBeLessThan(100);
  });

  it('are not sought for a member that was removed, however often it speaks', async () => {
    let asked = 0;
    const { members, tick, answers } = services({ ...configurationOf([1, 2]), highestId: 3 });
    answers(() => {
      asked++;
      return { addresses: new Map([[3, 'host-3:7401']]) };
    });
    // A first round asks whether this node is a member still.
    await tick();
    asked = 0;
    members.heardFrom(3);
    expect(await tick()).toBe(at(2));
    expect(asked).toBe(0);
  });

  it('of a node that knows nobody go to the members that a flag or another member names', async () => {
    const blank = configurationOf([]);
    const { node, tick, answers } = services(blank, [
      member(2),
      { ...member(3), address: member(1).address },
    ]);
    answers(() => ({
      addresses: new Map([
        [2, 'node-2:7400'],
        [5, 'node-5:7400'],
      ]),
    }));
    await tick();
    expect(await tick()).toBe(at(2, 5));
    const first = configurationEntry(2, configurationOf([2, 4], [1]));
    node.receive(appendRequest({ from: 5, entries: [entry(1, 1), first], commitIndex: 2 }));
    node.settle();
    // It does not know yet whether 5 will be added or was skipped.
    expect(await tick()).toBe(at(2, 4, 5));
  });
});

describe('what a node says of itself', () => {
  it('is the directories and addresses of what is committed', async () => {
    const { node, members, tick } = services(configurationOf([1, 2]));
    const added = { ...configurationOf([1, 2]), learners: [{ ...member(4), directoryId: undefined }] };
    node.receive(appendRequest({ from: 2, entries: [configurationEntry(1, added)] }));
    node.settle();
    await tick();
    expect(members.handshakeInfo(9).addresses).toEqual(
      new Map([
        [1, 'node-1:7400'],
        [2, 'node-2:7400'],
      ]),
    );
    node.receive(appendRequest({ from: 2, prevLogIndex: 1, prevLogTerm: 1, commitIndex: 1 }));
    expect(members.handshakeInfo(9)).toMatchObject({
      knownDirectories: new Map([
        [1, 'directory-1'],
        [2, 'directory-2'],
      ]),
      addresses: expect.objectContaining({ size: 3 }) as Map<number, string>,
    });
    expect(members.whyCannotServe(4)).toMatch(/has not reached learner 4 yet/);
  });
});

describe('whether a member can serve', () => {
  function leading(learner: Member = member(4)) {
    const configuration = { ...configurationOf([1, 2, 3]), learners: [learner] };
    const node = settledLeader({ configuration });
    node.receive(accepted(1, { from: 4 }));
    return services(configuration, [], node);
  }

  it('holds for all members of a healthy cluster, and the most up-to-date voter succeeds first', () => {
    const { node, members } = leading();
    expect([2, 3, 4].map((id) => members.whyCannotServe(id))).toEqual([undefined, undefined, undefined]);
    node.propose('a');
    node.settle();
    node.receive(accepted(2, { from: 3 }));
    expect(members.successors()).toEqual([3, 2]);
  });

  it('fails for a member that is silent, or whose disk is stalled', () => {
    const { node, members } = leading();
    node.tick(node.config.electionTicks - 1);
    node.receive(heartbeatResponse({ from: 3 }));
    node.tick();
    expect(members.whyCannotServe(2)).toMatch(/member 2 does not answer/);
    expect(members.successors()).toEqual([3]);
    node.step({ kind: 'disksStalled', members: [3] });
    expect(members.successors()).toEqual([]);
  });

  it('fails without the object store, unless no voter can use it', () => {
    const { members, storeProblems } = leading();
    for (const id of [1, 2, 4]) storeProblems.set(id, 'access denied');
    expect(members.whyCannotServe(4)).toBe('member 4 cannot use the object store: access denied');
    expect(members.successors()).toEqual([3]);
    storeProblems.set(3, 'access denied');
    expect(members.whyCannotServe(4)).toBeUndefined();
    expect(members.successors()).toEqual([2, 3]);
  });

  it('fails for a learner with another bucket, but lets a leader with the wrong bucket hand over', () => {
    const { members, buckets } = leading();
    for (const id of [2, 3, 4]) buckets.set(id, 'other');
    expect(members.whyCannotServe(4)).toMatch(/another bucket/);
    expect(members.successors()).toEqual([2, 3]);
  });

  it("fails for a learner whose bucket is not compared yet, unless the leader's store prevents that", () => {
    const { members, buckets, storeProblems } = leading();
    for (const id of [2, 3, 4]) buckets.set(id, 'awaited');
    expect([members.whyCannotServe(4), members.successors()]).toEqual([
      expect.stringContaining('not shown yet'),
      [2, 3],
    ]);
    storeProblems.set(1, 'access denied');
    expect(members.whyCannotServe(4)).toBeUndefined();
  });

  it.each([
    ['whose directory is not bound', undefined, /has not reached learner 4 yet/],
    ['without the object store', 'directory-4', /cannot use the object store/],
  ])('decides a promotion: a learner %s is refused', async (_, directoryId, message) => {
    const { members, storeProblems } = leading({ ...member(4), directoryId });
    storeProblems.set(4, 'access denied');
    await expect(members.changes.promote(4, 5_000)).rejects.toThrow(message);
  });
});

describe('an address that has changed', () => {
  const own = member(1).address;

  it('names the members that look for this one elsewhere, until they know better', async () => {
    const { members, tick, answers } = services(configurationOf([1, 2, 3]));
    answers(({ id }) => ({ addresses: new Map([[1, id === 2 ? 'old-host:7401' : own]]) }));
    await tick();
    expect(members.addressProblem).toBe(
      `member 2 at node-2:7400 looks for this member at old-host:7401, not at ${own}: ` +
        `set 1=${own} in its --members, and restart it`,
    );
    // Down is not corrected.
    answers(() => undefined);
    for (let count = 0; count < 20; count++) await tick();
    expect(members.addressProblem).toContain('old-host:7401');
    answers(() => ({ addresses: new Map([[1, own]]) }));
    for (let count = 0; count < 20; count++) await tick();
    expect(members.addressProblem).toBeUndefined();
  });
});
