/** Runs `status`, `health` and `leader` against fake nodes, and checks their requests, their output and their exit status. */
import { afterEach, describe, expect, it } from 'vitest';
import { ScriptedNode, refuse } from '../../support/scripted-node.js';
import { ask, cluster, seconds, stopNodes, T0 } from './scripted-cluster.js';

afterEach(stopNodes);

const LEADER_STATUS = {
  clusterId: 'logs-eu-1',
  leader: { memberId: 2, address: 'b:7401', role: 'MEMBER_ROLE_VOTER' },
  term: 5,
  commitIndex: 120,
  appliedIndex: 119,
  revision: 118,
  members: [
    {
      member: { memberId: 1, address: 'a:7401', role: 'MEMBER_ROLE_VOTER' },
      matchIndex: 120,
      lastContact: { seconds: 0, nanos: 40_000_000 },
      reachable: true,
      alarmsReported: true,
      state: 'REPLICATION_STATE_REPLICATE',
    },
    {
      member: { memberId: 2, address: 'b:7401', role: 'MEMBER_ROLE_VOTER' },
      matchIndex: 120,
      lastContact: seconds(0),
      reachable: true,
      alarmsReported: true,
    },
    {
      member: { memberId: 3, address: 'c:7401', role: 'MEMBER_ROLE_LEARNER' },
      matchIndex: 20,
      trailingEntries: 100,
      reachable: false,
      state: 'REPLICATION_STATE_PROBE',
    },
  ],
  streamCounts: [
    { state: 'STREAM_STATE_ACTIVE', count: 1_234 },
    { state: 'STREAM_STATE_PURGING', count: 2 },
  ],
  purges: { running: 1, blocked: 1, objectsDeletedTotal: 5_000_000, bytesDeletedTotal: 1_610_612_736 },
  objectStore: { description: 's3://logs', ready: true },
  featureLevel: 46,
  featureLevelMax: 46,
  alarms: [{ kind: 'ALARM_KIND_MEMBER_UNREACHABLE', memberId: 3, message: 'member 3 is \u001b[31mgone' }],
};

describe('status', () => {
  it('gives the age of the last backup only with --verbose', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, lastBackupTime: seconds(1) }));
    expect((await ask([node], ['status', '--verbose'])).stdout).toMatch(/^last backup +\d+d.* ago$/m);
    expect((await ask([node], ['status'])).stdout).not.toContain('last backup');
  });

  it('does not hide purges that have begun behind the next one', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const nextPurge = { stream: { name: 'web', state: 'STREAM_STATE_DELETED' }, streamCount: 3 };
    node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, nextPurge }));
    const { stdout } = await ask([node], ['status']);
    expect(stdout).toMatch(/^next purge +web, .*; 2 more pending \(2 purges have begun\)$/m);
  });

  it.each([
    ['BLOCKED', 'BLOCK', 'BLOCKED'],
    ['HELD', 'LEADER', 'STOPPED'],
    ['DRAINING', 'DRAIN', 'DRAINING: the cause'],
    ['WAITING', 'CONSENT', 'WAITING: the cause'],
    ['WAITING', 'GRACE_PERIOD', "WAITING, due at 1970-01-01T00:00:01Z by the cluster's clock"],
  ])('shows a purge in the phase %s that waits for %s as %s', async (phase, kind, text) => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const waitsFor = [{ kind: `PURGE_WAIT_KIND_${kind}`, message: 'the cause', endTime: { seconds: 1 } }];
    const purge = { phase: `PURGE_PHASE_${phase}`, waitsFor };
    const stream = { name: 'web', state: 'STREAM_STATE_DELETED', purge };
    node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, nextPurge: { stream, streamCount: 1 } }));
    expect((await ask([node], ['status'])).stdout).toContain(` web, ${text}\n`);
  });

  it('shows leader, members, streams, purges and alarms', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetLeaderStatus', () => LEADER_STATUS);
    const { status, stdout, stderr } = await ask([node], ['status']);
    expect(stderr).toBe(`Add to each command that calls the cluster: --endpoints ${node.address}\n`);
    expect((await ask([node], ['status', '-o', 'json'])).stderr).toBe('');
    expect(status).toBe(0);
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      ALARM  MEMBER_UNREACHABLE  member 3 is \\x1b[31mgone
             see 'sexton member list'

      cluster        logs-eu-1
      leader         member 2 at b:7401
      streams        1,234 active, 0 deleted, 2 purging, 0 purged
      purges         1 running, 0 waiting, 0 retrying, 1 blocked
      next purge     see 'sexton purge list'
      object store   s3://logs
      feature level  46

      ID  ADDRESS  ROLE     STATE        MATCH  ENTRIES BEHIND  LAST CONTACT  CLOCK
       1  a:7401   voter    follower       120               0          40ms      -
       2  b:7401   voter    leader         120               0           0ms      -
       3  c:7401   learner  unreachable     20             100         never      -
      "
    `);
  });

  it('prints the cause of an alarm once, and does not advise itself', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const problem = 'the bucket belongs to another cluster';
    node.on('GetLeaderStatus', () => ({
      ...LEADER_STATUS,
      purges: { stopReason: 'STOP_REASON_FOREIGN_MARKER', stopMessage: problem },
      objectStore: { description: 's3://logs', problem },
      alarms: [{ kind: 'ALARM_KIND_FOREIGN_MARKER', message: `nothing is purged: ${problem}` }],
    }));
    const { stdout } = await ask([node], ['status']);
    expect(stdout.split(problem)).toHaveLength(2);
    expect(stdout.split('\n', 2)).toEqual([`ALARM  FOREIGN_MARKER  nothing is purged: ${problem}`, '']);
  });

  it('gives the cause of an alarm that has several, and no advice for another one', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const message = 'member 1 does not see the newest backup of member 2';
    const alarms = [{ kind: 'ALARM_KIND_SETTINGS_DIFFER', memberId: 1, message }];
    node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, alarms }));
    const { stdout } = await ask([node], ['status']);
    expect(stdout.split('\n', 2)).toEqual([`ALARM  SETTINGS_DIFFER  ${message}`, '']);
  });

  it('fits a small terminal while all is well, and shows the links when one is broken', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const healthy = {
      ...LEADER_STATUS,
      members: LEADER_STATUS.members.slice(0, 2),
      streamCounts: [{ state: 'STREAM_STATE_ACTIVE', count: 1_234 }],
      purges: { objectsDeletedTotal: 5 },
      objectStore: {
        description: 's3://logs',
        ready: true,
        probeTime: { seconds: T0 },
        limits: ['no conditions'],
        load: { concurrencyMax: 16 },
      },
      links: [{ from: 2, to: 1, state: 'LINK_STATE_HEARD', lastHeard: { nanos: 40_000_000 } }],
      openSessions: 3,
      alarms: [],
    };
    node.on('GetLeaderStatus', () => healthy);
    expect(`\n${(await ask([node], ['status'])).stdout}`).toMatchInlineSnapshot(`
      "
      OK  all is well

      cluster        logs-eu-1
      leader         member 2 at b:7401
      streams        1,234 active, 0 deleted, 0 purging, 0 purged
      next purge     none
      object store   s3://logs
      feature level  46

      ID  ADDRESS  STATE
       1  a:7401   follower
       2  b:7401   leader
      "
    `);
    const alarms = [{ kind: 'ALARM_KIND_MEMBERS_DISCONNECTED', memberId: 1, message: 'silent' }];
    node.on('GetLeaderStatus', () => ({ ...healthy, alarms }));
    expect((await ask([node], ['status'])).stdout).toContain('HEARD FROM');
  });

  it('does not blame the store while a new leader waits for the backups', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const problem = 'the backups have not been checked';
    node.on('GetLeaderStatus', () => ({
      ...LEADER_STATUS,
      purges: { stopReason: 'STOP_REASON_LEADER_STARTING', stopMessage: problem },
      objectStore: { description: 's3://logs', problem },
    }));
    const { stdout } = await ask([node], ['status']);
    expect(stdout).toContain(`NOTHING IS PURGED: ${problem}`);
    expect(stdout).toMatch(/^object store +s3:\/\/logs$/m);
  });

  it('--verbose shows why purges are stopped, the store and its load, the links between members, and clock offsets', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const clock = { clockOffset: { seconds: -1, nanos: -250_000_000 }, clockOffsetError: { nanos: 400_000 } };
    node.on('GetLeaderStatus', () => ({
      ...LEADER_STATUS,
      members: LEADER_STATUS.members.map((member, at) => (at === 0 ? { ...member, ...clock } : member)),
      purges: {
        ...LEADER_STATUS.purges,
        paused: 2,
        lateObjectsTotal: 3,
        oldestPendingAge: { seconds: 5_400 },
        stopReason: 'STOP_REASON_STATE_IN_DOUBT',
        stopMessage: 'members differ',
      },
      objectStore: {
        description: 's3://logs',
        ready: true,
        versioned: true,
        conditionalDelete: true,
        deleteBatchLimit: 1_000,
        probeTime: { seconds: T0 },
        clockOffset: { seconds: 0, nanos: 300_000_000 },
        clockOffsetError: { nanos: 505_000_000 },
        load: {
          requestsInFlight: 4,
          concurrencyLimit: 5,
          concurrencyMax: 16,
          requestsPerSecond: 19.9,
          requestsPerSecondMax: 20,
          requestsWaiting: 3,
          throttledTotal: 2,
          quiet: { seconds: 2 },
        },
      },
      alarms: [],
      links: [
        { from: 2, to: 1, state: 'LINK_STATE_HEARD', lastHeard: { nanos: 40_000_000 } },
        { from: 1, to: 2, state: 'LINK_STATE_HEARD', lastHeard: { nanos: 12_000_000 } },
        { from: 2, to: 3, state: 'LINK_STATE_SILENT' },
        { from: 1, to: 3, state: 'LINK_STATE_SILENT', lastHeard: { seconds: 75 } },
        { from: 3, to: 1, state: 'LINK_STATE_UNSPECIFIED' },
      ],
    }));
    const { stdout } = await ask([node], ['status', '--verbose']);
    expect(`\n${stdout}`).toMatchInlineSnapshot(`
      "
      OK  no alarm, but member 3 is a learner that does not answer: start it, or remove it

      cluster         logs-eu-1
      leader          member 2 at b:7401, term 5
      log             commit 120, applied 119, revision 118
      streams         1,234 active, 0 deleted, 2 purging, 0 purged
      purges          1 running, 0 waiting, 0 retrying, 1 blocked, 2 paused individually; NOTHING IS PURGED: members differ
      next purge      see 'sexton purge list'
      deleted         at least 5,000,000 objects, 1.5 GiB
      object store    s3://logs (versioned, accepts expired requests, so conditions protect a reused prefix, conditional deletes, batches of 1000, clock +300.0ms ±505.0ms)
      feature level   46
      late objects    3 objects were written after the purge of their stream, and then deleted
      oldest pending  due for 1h 30m
      store requests  4 in flight (current limit 5, maximum 16), 19.9/s (limit 20/s), 3 waiting, throttled 2 times, sending again in 2s

      ID  ADDRESS  ROLE     STATE        MATCH  ENTRIES BEHIND  LAST CONTACT          CLOCK
       1  a:7401   voter    replicate      120               0          40ms  -1.25s ±0.4ms
       2  b:7401   voter    leader         120               0           0ms              -
       3  c:7401   learner  unreachable     20             100         never              -

      HEARD FROM     1     2              3
      1              -  12ms  SILENT 1m 15s
      2           40ms     -   SILENT never
      3              ?     ?              -
      "
    `);
  });

  it('shows the feature level, and whether a higher one will follow', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const shown = async (featureLevel: number, ...featureLevelWaitsFor: number[]): Promise<string> => {
      const features = { featureLevel, featureLevelMax: 21, featureLevelWaitsFor };
      node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, ...features }));
      const { stdout } = await ask([node], ['status']);
      return /^feature level +(.*)$/m.exec(stdout)?.[1] ?? '';
    };
    expect(await shown(21)).toBe('21');
    const held = '20; 21 follows when the upgrade and its rollback window are complete on';
    expect(await shown(20, 3)).toBe(`${held} member 3`);
    expect(await shown(20, 1, 2)).toBe(`${held} members 1 and 2`);
    expect(await shown(20)).toBe(`${held} every member`);
  });

  it('is the client’s own type as JSON', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetLeaderStatus', () => LEADER_STATUS);
    const { stdout } = await ask([node], ['status', '-o', 'json']);
    expect(JSON.parse(stdout)).toMatchObject({
      clusterId: 'logs-eu-1',
      leader: { memberId: 2, role: 'VOTER' },
      streamCounts: { ACTIVE: 1_234, PURGING: 2 },
      members: [{ state: 'REPLICATE', lastContactMs: 40 }, {}, { reachable: false }],
    });
  });

  it('without a leader, shows what each node reports and exits with 2', async () => {
    const [node, gone] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    gone.stop();
    node
      .on('GetLeaderStatus', () => refuse('NO_LEADER'))
      .on('GetNodeStatus', () => ({
        memberId: 1,
        role: 'NODE_ROLE_PRE_CANDIDATE',
        term: 7,
        commitIndex: 30,
        appliedIndex: 29,
        alarms: [{ kind: 'ALARM_KIND_DIGEST_MISMATCH', memberId: 1, message: 'member 1 differs' }],
      }));
    const [table, json] = await Promise.all([
      ask([node, gone], ['status', '--timeout=3s']),
      ask([node, gone], ['status', '--timeout=3s', '--output=json']),
    ]);
    expect([table.status, json.status]).toEqual([2, 2]);
    expect(table.stderr).toContain('[NO_LEADER]');
    expect(table.stdout).toMatch(/^ALARM {2}NO_LEADER {2}\S/);
    expect(table.stdout).toMatch(
      / 1 {2}pre_candidate +7 {2}none +30 +29 {2}ALARM DIGEST_MISMATCH: member 1 differs/,
    );
    expect(table.stdout).toContain(`connect ECONNREFUSED ${gone.address}`);
    const said: unknown = JSON.parse(json.stdout);
    expect(said).toMatchObject({
      leader: null,
      nodes: [{ role: 'PRE_CANDIDATE' }, { endpoint: gone.address }],
    });
  });

  it('does not wait for a leader if no node can be reached', async () => {
    const [gone] = (await cluster(1)) as [ScriptedNode];
    gone.stop();
    // The timeout is longer than the time limit of the test.
    const { status, stderr } = await ask([gone], ['status', '--timeout=10m']);
    expect(status).toBe(2);
    expect(stderr).toContain('[UNREACHABLE]');
  });

  it('says first that all is well, or the cause of the worst alarm, also about one that only a node knows', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetLeaderStatus', () => ({
      ...LEADER_STATUS,
      members: LEADER_STATUS.members.slice(0, 2),
      alarms: [],
    }));
    const firstLine = async (): Promise<string> =>
      (await ask([node], ['status'])).stdout.split('\n')[0] ?? '';
    expect(await firstLine()).toBe('OK  all is well');
    node.on('GetNodeStatus', () => ({
      alarms: [{ kind: 'ALARM_KIND_DISK_NEARLY_FULL', memberId: 1, message: '5 MiB are free' }],
    }));
    expect(await firstLine()).toBe('ALARM  DISK_NEARLY_FULL  5 MiB are free');
    const insecure = { kind: 'ALARM_KIND_INSECURE', memberId: 2, message: 'open to all' };
    node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, alarms: [insecure, ...LEADER_STATUS.alarms] }));
    expect((await ask([node], ['status'])).stdout.split('\n', 3)).toEqual([
      'ALARM  DISK_NEARLY_FULL  5 MiB are free',
      "       free space or inodes on the disk of member 1, or it will stop; see 'df -h; df -i'",
      expect.stringMatching(/^ALARM {2}MEMBER_UNREACHABLE/),
    ]);
  });

  it.each([
    [
      2,
      'OK  no alarm, but the members run different versions (member 1 has 1.2.0, member 2 has 1.1.0): finish the upgrade',
    ],
    [9, 'OK  all is well'],
  ])('with an old version on node %d begins with "%s"', async (memberId, line) => {
    const nodes = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    const members = LEADER_STATUS.members.slice(0, 2);
    for (const node of nodes) node.on('GetLeaderStatus', () => ({ ...LEADER_STATUS, members, alarms: [] }));
    nodes[0].on('GetNodeStatus', () => ({ memberId: 1, version: '1.2.0' }));
    nodes[1].on('GetNodeStatus', () => ({ memberId, version: '1.1.0' }));
    expect((await ask(nodes, ['status'])).stdout.split('\n')[0]).toBe(line);
  });

  it('--watch redraws in place and restores the terminal; elsewhere it prints the first line when it changes', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    for (const isTerminal of [true, false]) {
      const interrupt = new AbortController();
      let polls = 0;
      node.on('GetLeaderStatus', () => {
        polls += 1;
        if (polls === 6) setImmediate(() => interrupt.abort());
        if (polls === 3) refuse('PERMISSION_DENIED');
        const alarm = { ...LEADER_STATUS.alarms[0], message: `silent for ${polls} s; see 'sexton doctor'` };
        return { ...LEADER_STATUS, alarms: polls < 3 ? [] : [alarm] };
      });
      const { status, stdout, stderr } = await ask([node], ['status', '--watch', '--interval=100ms'], {
        isTerminal,
        env: { NO_COLOR: '1' },
        interrupt: interrupt.signal,
      });
      expect(status).toBe(5);
      const flagsLine = `Add to each command that calls the cluster: --endpoints ${node.address}\n`;
      expect(stderr).toBe(isTerminal ? '' : flagsLine);
      if (isTerminal) {
        expect(stdout).toContain(flagsLine);
        expect(stdout.split('\u001b[?1049h')).toHaveLength(2);
        expect(stdout.split('\u001b[H').length).toBeGreaterThan(4);
        expect(stdout.endsWith('\u001b[?25h\u001b[?1049l')).toBe(true);
      } else {
        expect(stdout.replaceAll(/^\S+Z {2}/gm, '')).toMatch(
          /^OK {2}no alarm, but member 3 is a learner.*\nALARM {2}\[PERMISSION_DENIED\].*\nALARM {2}MEMBER_UNREACHABLE {2}.*\n$/,
        );
      }
    }
  });

  it('is coloured on a terminal, unless NO_COLOR is set', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('GetLeaderStatus', () => LEADER_STATUS);
    const colored = await ask([node], ['status'], { isTerminal: true });
    expect(colored.stdout).toContain('\u001b[31mALARM\u001b[39m');
    const plain = await ask([node], ['status'], { isTerminal: true, env: { NO_COLOR: '1' } });
    expect(plain.stdout).not.toContain('\u001b[');
  });
});

describe('health', () => {
  it('fails while a member that can read is still connecting with another one', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListStreams', () => ({}));
    node.on('GetNodeStatus', () => ({ unlinkedMemberIds: [3] }));
    const { status, stdout } = await ask([node], ['health']);
    expect([status, stdout]).toEqual([2, expect.stringContaining('still connecting with member 3')]);
  });

  it('exits with 0 only if a linearizable read succeeds through every endpoint', async () => {
    const [good, bad] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    good.on('ListStreams', () => ({}));
    good.on('GetNodeStatus', () => ({}));
    bad.on('ListStreams', () => refuse('NO_LEADER'));
    const fine = await ask([good], ['health']);
    expect(fine.status).toBe(0);
    expect(fine.stdout).toMatch(/ is healthy: a linearizable read took [\d.]+ ms\n$/);
    const mixed = await ask([good, bad], ['health']);
    expect(mixed.status).toBe(2);
    expect(mixed.stdout).toMatch(/ is unhealthy after [\d.]+ ms: \[NO_LEADER\]/);
    const json = await ask([good, bad], ['health', '--output=json']);
    expect(JSON.parse(json.stdout)).toMatchObject([
      { healthy: true },
      { healthy: false, error: expect.stringContaining('NO_LEADER') },
    ]);
  });
});

describe('leader transfer', () => {
  it('prints the new leader', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('TransferLeadership', () => ({ leader: { memberId: 3, address: 'c:7401' }, term: 6 }));
    const { status, stdout } = await ask([node], ['leader', 'transfer', '--to=3']);
    expect([status, stdout]).toEqual([0, 'member 3 at c:7401 is the leader in term 6\n']);
    expect(node.requests('TransferLeadership')[0]).toMatchObject({ targetMemberId: 3 });
  });
});
