/** Runs the member commands against fake nodes, and checks their requests, their output and their exit status. */
import { afterEach, describe, expect, it } from 'vitest';
import { ScriptedNode, refuse, startNodes } from '../../../support/scripted-node.js';
import { run, type CliRun } from '../run.js';

const nodes: ScriptedNode[] = [];
afterEach(() => {
  for (const node of nodes.splice(0)) node.stop();
});

async function oneNode(): Promise<ScriptedNode> {
  const [node] = await startNodes(1);
  if (node === undefined) throw new Error('no node started');
  nodes.push(node);
  node.on('GetNodeStatus', () => ({}));
  return node;
}

const ask = (node: ScriptedNode, ...args: readonly string[]): Promise<CliRun> =>
  run(['member', ...args, `--endpoints=${node.address}`]);

const voter = (memberId: number): object => ({
  memberId,
  address: `host-${memberId}:7401`,
  role: 'MEMBER_ROLE_VOTER',
});
const learner = (memberId: number): object => ({ ...voter(memberId), role: 'MEMBER_ROLE_LEARNER' });

const STATUS = {
  clusterId: 'logs',
  leader: voter(1),
  term: 3,
  membershipChangePending: true,
  members: [
    { member: voter(1), reachable: true, lastContact: { seconds: 0, nanos: 0 } },
    {
      member: learner(4),
      trailingEntries: 4_000,
      reachable: true,
      lastContact: { seconds: 0, nanos: 50_000_000 },
      state: 'REPLICATION_STATE_SNAPSHOT',
      promotionObstacle: 'learner 4 is 4000 entries behind (snapshot)',
    },
    {
      member: learner(5),
      reachable: true,
      lastContact: { seconds: 0, nanos: 50_000_000 },
      state: 'REPLICATION_STATE_REPLICATE',
      promotable: true,
    },
  ],
};

describe('member list', () => {
  it('shows how far each member is behind, and which learner can be promoted', async () => {
    const node = await oneNode();
    node.on('GetLeaderStatus', () => STATUS);
    const { status, stdout } = await ask(node, 'list');
    expect(status).toBe(0);
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      ID  ADDRESS      ROLE     STATE      ENTRIES BEHIND  LAST CONTACT  NOTE
       1  host-1:7401  voter    leader                  0           0ms
       4  host-4:7401  learner  snapshot                -          50ms  learner 4 is 4000 entries behind (snapshot)
       5  host-5:7401  learner  replicate               0          50ms  can be promoted: sexton member promote 5

      A membership change is in progress.
      "
    `);
  });

  it('is the client’s own type as JSON', async () => {
    const node = await oneNode();
    node.on('GetLeaderStatus', () => STATUS);
    const { stdout } = await ask(node, 'list', '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject([
      { member: { memberId: 1, role: 'VOTER' } },
      { promotable: false, trailingEntries: 4_000 },
      { promotable: true, promotionObstacle: '' },
    ]);
  });
});

describe('member add', () => {
  it('lets the new node listen on the port of its address', async () => {
    const node = await oneNode();
    const member = { ...learner(4), address: 'host-4:7404' };
    node.on('AddMember', () => ({ member, members: [voter(1), member], clusterId: 'logs' }));
    const { stdout } = await ask(node, 'add', '--address', member.address);
    expect(stdout).toContain('--advertise host-4:7404 --listen host-4:7404 --members');
  });

  it('carries the settings on which members must agree', async () => {
    const node = await oneNode();
    const joinArguments = ['--backup-to', '/srv/my backups', '--scan-every', 'off'];
    node.on('AddMember', () => ({
      member: learner(4),
      members: [voter(1)],
      clusterId: 'logs',
      joinArguments,
    }));
    const { stdout } = await ask(node, 'add', '--address', 'host-4:7401');
    expect(stdout).toContain("URL --backup-to '/srv/my backups' --scan-every off\n");
  });

  it('does not tell a voter to start with an empty directory', async () => {
    const node = await oneNode();
    node.on('AddMember', () => ({ member: voter(2), members: [voter(1), voter(2)], clusterId: 'logs' }));
    const { status, stdout } = await ask(node, 'add', '--address', 'host-2:7401');
    expect(status).toBe(0);
    expect(stdout).toMatch(/^member 2 is a voter at host-2:7401\nNothing was changed\..*\n$/);
  });

  it('prints the command that starts the new node', async () => {
    const node = await oneNode();
    const members = [voter(1), voter(2), learner(4)];
    node.on('AddMember', () => ({ member: learner(4), members, clusterId: 'logs' }));
    const { status, stdout } = await ask(node, 'add', '--address', 'host-4:7401');
    expect(status).toBe(0);
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      member 4 is a learner at host-4:7401

      Start its node with an empty directory and the same object store as the other members:
        sexton serve --join --cluster-id logs --member-id 4 --advertise host-4:7401 --members 1=host-1:7401,2=host-2:7401,4=host-4:7401 --data-dir DIRECTORY --object-store URL
      After it has caught up, make it a voter:
        sexton member promote 4
      In Kubernetes, follow docs/operating/kubernetes.md instead.
      "
    `);
    expect(node.requests('AddMember')[0]).toMatchObject({ address: 'host-4:7401', memberId: 0 });
    const json = await ask(
      node,
      'add',
      '7',
      '--address=host-4:7401',
      `--directory-id=${'a'.repeat(32)}`,
      '-ojson',
    );
    expect(JSON.parse(json.stdout)).toMatchObject({
      member: { memberId: 4, role: 'LEARNER' },
      clusterId: 'logs',
    });
    expect(node.requests('AddMember')[1]).toMatchObject({ memberId: 7, directoryId: 'a'.repeat(32) });
  });

  it.each([
    [['add'], /--address/],
    [['add', '--address=nowhere'], /host:port/],
    [['add', '0', '--address=a:1'], /whole number/],
    [['add', '--address=a:1', '--directory-id=x'], /hexadecimal/],
    [['promote'], /member-id/],
    [['remove', 'three'], /whole number/],
  ])('%j is bad input', async (args, message) => {
    const node = await oneNode();
    const { status, stderr } = await ask(node, ...args);
    expect([status, stderr]).toEqual([3, expect.stringMatching(message)]);
  });
});

describe('member promote and remove', () => {
  it('print the voters after the change', async () => {
    const node = await oneNode();
    node.on('PromoteMember', () => ({ member: voter(4), members: [voter(1), voter(4), learner(5)] }));
    node.on('RemoveMember', () => ({ members: [voter(1), voter(4)] })).on('GetLeaderStatus', () => STATUS);
    expect((await ask(node, 'promote', '4')).stdout).toBe(
      'member 4 at host-4:7401 is a voter; voters: 1, 4; learners: 5\n',
    );
    expect((await ask(node, 'remove', '5')).stdout).toBe('member 5 is removed; voters: 1, 4\n');
    expect(await ask(node, 'remove', '3')).toMatchObject({
      status: 0,
      stdout: 'member 3 was removed earlier; voters: 1, 4\nNothing was changed.\n',
    });
    expect(JSON.parse((await ask(node, 'remove', '5', '-o', 'json')).stdout)).toMatchObject({
      members: [{ memberId: 1 }, { memberId: 4 }],
    });
  });

  it('exit with 4 after a refusal, and print the reason', async () => {
    const node = await oneNode();
    node.on('RemoveMember', () => refuse('QUORUM_AT_RISK')).on('GetLeaderStatus', () => STATUS);
    const { status, stderr } = await ask(node, 'remove', '2');
    expect([status, stderr]).toEqual([
      4,
      `error: [QUORUM_AT_RISK] the fake says QUORUM_AT_RISK\nNext: sexton member list --endpoints ${node.address}\n`,
    ]);
  });

  it('wait for a learner that catches up, within the timeout', async () => {
    const node = await oneNode();
    let tries = 0;
    node.on('PromoteMember', () => {
      tries += 1;
      return tries < 3
        ? refuse('LEARNER_NOT_READY', { retryAfterMs: 10 })
        : { member: voter(4), members: [voter(4)] };
    });
    expect((await ask(node, 'promote', '4')).status).toBe(0);
    expect(tries).toBe(3);
    // The wait is longer than the timeout (T5). A try just before the deadline could end without an answer.
    node.on('PromoteMember', () => refuse('LEARNER_NOT_READY', { retryAfterMs: 3_500 }));
    const { status, stderr } = await ask(node, 'promote', '4', '--timeout=3s');
    expect([status, stderr]).toEqual([
      4,
      `error: [LEARNER_NOT_READY] the fake says LEARNER_NOT_READY\nNext: sexton member list --endpoints ${node.address}\n`,
    ]);
  });
});
