/** What nodes say of themselves and of each other: a whole cluster in one process, and a node that is not in it yet. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import type { ProcessAlarm } from '../../../../src/service/node/api/alarm.js';
import type { PurgeCluster } from '../../../../src/service/purge/purge-cluster.js';
import { IDLE_PURGES, type PurgeStatus } from '../../../../src/service/purge/purge-status.js';
import { toLeaderStatus, toNodeStatus } from '../../../../src/service/server/cluster/messages.js';
import { reachableAt } from '../../../../src/shared/host-port.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { create } from '../catalog/support/memory-catalog.js';

let cluster: NodeCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

const call = () => ({ signal: new AbortController().signal, deadlineMs: 5_000 });

describe('the leader', () => {
  it('shows who hears whom, and clocks that are one clock', async () => {
    // Members report what they hear once an election timeout.
    cluster = await NodeCluster.start(3, { electionTicks: 50 });
    const leader = await cluster.leader();
    const view = await cluster.until(async () => {
      const seen = await leader.cluster.leaderView();
      const known = seen?.links.filter(({ state, clock }) => state === 'heard' && clock !== undefined);
      return known?.length === 6 ? seen : undefined;
    });
    for (const { clock } of view.links) {
      // A busy machine can stop the process between its readings of the two clocks.
      expect(Math.abs(clock?.offsetMs ?? NaN)).toBeLessThanOrEqual((clock?.errorMs ?? 0) + 250);
    }
    const others = view.peers.filter(({ id }) => id !== leader.memberId);
    expect(others.every(({ clock }) => clock !== undefined)).toBe(true);
    expect(view.peers.find(({ id }) => id === leader.memberId)?.clock).toBeUndefined();
    expect(view.alarms.filter(({ kind }) => kind === 'CLOCK_OFFSET')).toEqual([]);
  });

  it('raises no alarm because it has only begun to lead, unless that lasts', async () => {
    cluster = await NodeCluster.start(1, {}, () => ({ purgeStatus: () => IDLE_PURGES }));
    const leader = await cluster.leader();
    expect((await leader.cluster.leaderView())?.alarms).toEqual([]);
    const inAMinuteMs = cluster.clock.wallMs() + 60_000;
    vi.spyOn(cluster.clock, 'wallMs').mockReturnValue(inAMinuteMs);
    expect((await leader.cluster.leaderView())?.alarms).toMatchObject([{ kind: 'PURGES_STOPPED' }]);
  });

  it('raises no alarm while it first measures the clocks, unless that lasts', async () => {
    cluster = await NodeCluster.start(1);
    const leader = await cluster.leader();
    const { clusterClock } = leader.engine!;
    const kinds = async () => (await leader.cluster.leaderView())?.alarms.map(({ kind }) => kind);
    vi.spyOn(clusterClock, 'ownOffsetMs', 'get').mockReturnValue(undefined);
    const startMs = leader.engine!.leadership.leaderSinceMs!;
    const wallMs = vi.spyOn(clusterClock, 'wallMs').mockReturnValue(startMs + 1_000);
    expect(await kinds()).not.toContain('TIME_UNKNOWN');
    for (const offsetMs of [60_000, -60_000]) {
      wallMs.mockReturnValue(startMs + offsetMs);
      expect(await kinds()).toContain('TIME_UNKNOWN');
    }
  });

  it('has no fault tolerance until a third member votes', async () => {
    cluster = await NodeCluster.start(2, { electionTicks: 50 });
    const leader = await cluster.leader();
    const alarm = async () =>
      (await leader.cluster.leaderView())?.alarms.find(({ kind }) => kind === 'NO_FAULT_TOLERANCE')?.message;
    expect(await alarm()).toContain('the cluster has 2 voters');
    await leader.cluster.addMember({ id: 3, address: 'host-3:7401', directoryId: undefined }, call());
    expect(await alarm()).toContain('Member 3 is a learner that cannot vote yet');
    await cluster.joinNode(3);
    await cluster.until(() => leader.engine?.membership.whyCannotServe(3) === undefined || undefined);
    expect(await alarm()).toContain('sexton member promote 3');
    await leader.cluster.promoteMember(3, call());
    expect(await alarm()).toBeUndefined();
  });

  it('names the member whose loss has used up the fault tolerance', async () => {
    cluster = await NodeCluster.start(3);
    const leader = await cluster.leader();
    const lost = (leader.memberId % 3) + 1;
    await cluster.stopNode(lost);
    const alarm = await cluster.until(async () =>
      (await leader.cluster.leaderView())?.alarms.find(({ kind }) => kind === 'NO_FAULT_TOLERANCE'),
    );
    expect(alarm.message).toContain(`member ${lost} is unreachable, so one more lost member`);
  });

  it('calls a member behind while only its reports arrive, and unreachable once it stands still', async () => {
    cluster = await NodeCluster.start(3, { electionTicks: 50 });
    const leader = await cluster.leader();
    const far = (leader.memberId % 3) + 1;
    const alarm = async (wanted: string) =>
      (await leader.cluster.leaderView())?.alarms.find(({ kind }) => kind === wanted)?.message;
    cluster.network.loses = (to) => to === far;
    await leader.streams.propose(create('web'), { ...call(), requestId: undefined });
    await cluster.until(() => alarm('MEMBER_BEHIND'));
    expect(await alarm('NO_FAULT_TOLERANCE')).toContain(`member ${far}`);
    vi.spyOn(leader.engine!.reports, 'standstillMsOf').mockReturnValue(30_000);
    await cluster.until(async () => (await alarm('MEMBER_UNREACHABLE'))?.includes('MTU') || undefined);
    expect(await alarm('MEMBER_BEHIND')).toBeUndefined();
  });

  it('gives no distance for a member that has stored nothing for this leader', async () => {
    cluster = await NodeCluster.start(3);
    const leader = await cluster.leader();
    const { core, disks } = leader.engine!;
    const status = core.status();
    const peers = status.peers.map((peer) => ({ ...peer, matchIndex: 0, recentlyActive: true }));
    vi.spyOn(core, 'status').mockReturnValue({ ...status, peers });
    vi.spyOn(disks, 'canStore').mockImplementation((id) => id === leader.memberId);
    const alarm = (await leader.cluster.leaderView())?.alarms.find(({ kind }) => kind === 'MEMBER_BEHIND');
    expect(alarm?.message).toMatch(/^member \d is behind,/);
  });

  it('calls a dead member unreachable from the moment of an election', async () => {
    cluster = await NodeCluster.start(3);
    const leader = await cluster.leader();
    const dead = (leader.memberId % 3) + 1;
    const { core, reports } = leader.engine!;
    await cluster.stopNode(dead);
    await cluster.until(() => reports.ownLinks().find(({ to, state }) => to === dead && state === 'silent'));
    const status = core.status();
    const elected = { matchIndex: 0, recentlyActive: true, lastContactTicks: 0 };
    const peers = status.peers.map((peer) => ({ ...peer, ...elected }));
    vi.spyOn(core, 'status').mockReturnValue({ ...status, peers });
    const view = await leader.cluster.leaderView();
    expect(view?.alarms.filter(({ memberId }) => memberId === dead)).toMatchObject([
      { kind: 'MEMBER_UNREACHABLE' },
    ]);
    expect(view?.peers.find(({ id }) => id === dead)?.reachable).toBe(false);
  });

  it('shows both causes of one alarm about a member, and each only once', async () => {
    const processAlarms = () => [{ kind: 'DISK_STALLED', message: 'a file is lost' } as const];
    cluster = await NodeCluster.start(1, {}, () => ({ processAlarms }));
    const leader = await cluster.leader();
    vi.spyOn(leader.engine!.disks, 'troubles').mockReturnValue([
      { memberId: 1, writeMs: 12_000, isStalled: true },
    ]);
    const alarms = (await leader.cluster.leaderView())?.alarms.filter(({ kind }) => kind === 'DISK_STALLED');
    expect(alarms?.map(({ message }) => message)).toEqual([
      expect.stringContaining('has taken 12 s'),
      'member 1: a file is lost',
    ]);
  });

  it('raises no alarm about the cluster from the moment it steps down', async () => {
    cluster = await NodeCluster.start(3);
    const leader = await cluster.leader();
    await cluster.until(() => leader.gauges().purge);
    await leader.alarms();
    leader.engine?.driver.feed({ kind: 'stepDown', cause: 'it was frozen' });
    expect(leader.gauges().purge).toBeUndefined();
    expect(await leader.alarms()).toEqual([]);
  });

  it('says what stops purges, and who must act', async () => {
    let purges: PurgeStatus = { ...IDLE_PURGES, stopKind: 'stateInDoubt', notReadyReason: 'members differ' };
    cluster = await NodeCluster.start(1, {}, () => ({ purgeStatus: () => purges }));
    const leader = await cluster.leader();
    const alarms = async () =>
      (await leader.cluster.leaderView())?.alarms.map(({ kind, message }) => [kind, message]);
    expect(await alarms()).toEqual([['PURGES_STOPPED', 'nothing is purged: members differ']]);
    purges = { ...purges, stopKind: 'foreignMarker', notReadyReason: 'storage: another cluster' };
    expect(await alarms()).toEqual([['FOREIGN_MARKER', 'nothing is purged: storage: another cluster']]);
    // The same without a call: for metrics.
    await cluster.until(() => leader.gauges().purge);
    const scraped = await leader.alarms({ freeBytes: 1_000, totalBytes: 1e12 });
    expect(scraped.map(({ kind }) => kind)).toEqual(['FOREIGN_MARKER', 'DISK_NEARLY_FULL']);
  });

  it('shows the alarms of every member about itself, as long as they last', async () => {
    const raised = new Map<number, ProcessAlarm[]>([
      [1, [{ kind: 'INSECURE', message: 'no TLS' }]],
      [2, [{ kind: 'DISK_NEARLY_FULL', message: 'no room' }]],
      [3, [{ kind: 'OF_A_NEWER_VERSION' as never, message: 'details' }]],
    ]);
    cluster = await NodeCluster.start(3, { electionTicks: 50 }, (id) => ({
      processAlarms: () => raised.get(id) ?? [],
    }));
    const leader = await cluster.leader();
    const status = async () => toLeaderStatus((await leader.cluster.leaderView())!);
    await cluster.until(
      async () => (await status()).members.every((each) => each.alarmsReported) || undefined,
    );
    expect((await status()).alarms).toMatchObject([
      { kind: 'ALARM_KIND_DISK_NEARLY_FULL', memberId: 2, message: 'member 2: no room' },
      { kind: 'ALARM_KIND_UNSPECIFIED', memberId: 3, message: 'OF_A_NEWER_VERSION: member 3: details' },
      { kind: 'ALARM_KIND_INSECURE', memberId: 1, message: 'member 1: no TLS' },
    ]);
    raised.clear();
    await cluster.until(async () => (await status()).alarms.length === 0 || undefined);
  });
});

describe('a node', () => {
  it('pairs its digest with the index of that digest while entries are applied', async () => {
    let applyMore = (): Promise<unknown> => Promise.resolve();
    const diskSpace = () => applyMore().then(() => ({ freeBytes: 1e12, totalBytes: 1e12 }));
    cluster = await NodeCluster.start(1, {}, () => ({ diskSpace }));
    const leader = await cluster.leader();
    // The entries of a new cluster must not follow the one of this test.
    await cluster.until(
      () => (leader.cluster.clusterUid() && leader.gauges().featureLevel === NEWEST_LEVEL) || undefined,
    );
    applyMore = () => {
      applyMore = () => Promise.resolve();
      return leader.streams.propose(create('web'), { ...call(), requestId: undefined });
    };
    const { digest, digestIndex } = await leader.cluster.nodeView();
    expect(await leader.cluster.leaderView()).toMatchObject({ digestIndex, summary: { digest } });
  });

  it('reports its applied index and its HTTP address, and names members at their addresses in --members', async () => {
    cluster = await NodeCluster.start(3, { electionTicks: 50 });
    await cluster.leader();
    await cluster.stopAll();
    const initialMembers = [1, 2, 3].map((id) => ({ id, address: `new-${id}:7401`, directoryId: undefined }));
    for (const { id, address } of initialMembers)
      await cluster.startNode(id, { address, initialMembers, httpAddress: `new-${id}:7411` });
    const leader = await cluster.leader();
    await leader.streams.propose(create('web'), { ...call(), requestId: undefined });
    const appliedIndex = leader.cluster.appliedIndex();
    const members = initialMembers.map(({ id, address }) => ({ address, httpAddress: `new-${id}:7411` }));
    await cluster.until(async () => {
      const progress = toLeaderStatus((await leader.cluster.leaderView())!).members;
      return progress?.every((each) => each.appliedIndex >= appliedIndex) ? true : undefined;
    });
    const status = toLeaderStatus((await leader.cluster.leaderView())!);
    expect(status.members?.map(({ member }) => member)).toMatchObject(members);
    expect(toNodeStatus(await leader.cluster.nodeView(), '').members).toMatchObject(members);
    const added = await leader.cluster.addMember(
      { id: 4, address: 'new-4:7401', directoryId: undefined },
      call(),
    );
    expect(added.configuration.voters).toMatchObject(members.map(({ address }) => ({ address })));
  });

  it.each([
    ['0.0.0.0:7411', 'sexton-1:7411'],
    ['[::]:7411', 'sexton-1:7411'],
    ['127.0.0.1:7411', '127.0.0.1:7411'],
  ])('that listens on %s is reached at %s', (listener, expected) => {
    expect(reachableAt(listener, 'sexton-1:7401')).toBe(expected);
  });
});

describe('the leader, of streams that live on', () => {
  it('names each that its writer has created again, and what became of it', async () => {
    const recreated = {
      incarnation: 7,
      tenant: 'acme',
      name: 'web',
      prefix: 'acme/web/',
      createdTimeMs: Date.UTC(2026, 0, 2),
      adoptedAs: 12,
      obstacle: undefined,
    };
    const held = {
      ...recreated,
      tenant: '',
      createdTimeMs: undefined,
      adoptedAs: undefined,
      obstacle: 'says why',
    };
    const purges: PurgeStatus = {
      ...IDLE_PURGES,
      running: true,
      stopKind: undefined,
      rebornStreams: [recreated, held],
    };
    cluster = await NodeCluster.start(1, {}, () => ({ purgeStatus: () => purges }));
    const view = await (await cluster.leader()).cluster.leaderView();
    const alarms = view?.alarms.filter(({ kind }) => kind === 'STREAM_REBORN');
    const [adopted, other] = alarms?.map(({ message }) => message) ?? [];
    expect(adopted).toMatch(
      /^stream acme\/web was purged, .* below acme\/web\/ at 2026-01-02T00:00:00.000Z, .* clock was ahead .* adopted as incarnation 12; stop its clients/,
    );
    expect(other).toMatch(/^stream web was purged, .* drives of the store .* which Sexton keeps: says why$/);
  });

  it('names a stream with the marker of a delete, and warns against a start of Parseable', async () => {
    let purges: PurgeStatus = { ...IDLE_PURGES, running: true, stopKind: undefined };
    cluster = await NodeCluster.start(1, {}, () => ({ purgeStatus: () => purges }));
    const leader = await cluster.leader();
    const { stream } = await leader.streams.propose(
      { kind: 'createStream', tenant: '', name: 'web', prefix: 'web/', labels: [] },
      { ...call(), requestId: undefined },
    );
    const marked = { tenant: '', name: 'web', stream, key: '.tombstones/web/.tombstone' };
    const others = Array.from({ length: 21 }, (_, at) => ({
      tenant: '',
      name: `s${at}`,
      stream: undefined,
      key: `.tombstones/s${at}/.tombstone`,
    }));
    const markedStreams = [marked, ...others];
    purges = { ...purges, markedStreams: markedStreams.toReversed(), markersProblem: 'cannot list' };
    const view = await leader.cluster.leaderView();
    const alarms = view?.alarms.filter(({ kind }) => kind === 'DELETE_PENDING') ?? [];
    expect(alarms).toHaveLength(21);
    expect(alarms[0]?.message).toMatch(
      /^stream web is .* \.tombstones\/web\/\.tombstone exists.*Do not start or restart/,
    );
    expect(alarms[1]?.message).toContain('not adopted');
    expect(alarms[20]?.message).toContain('the other 2');
    // The webhook must notice each new marker, also beyond the limit.
    expect(new Set(alarms.flatMap(({ subjects }) => subjects))).toEqual(
      new Set(markedStreams.map(({ key }) => key)),
    );
    expect(view?.alarms.find(({ kind }) => kind === 'SCAN_FAILING')?.message).toMatch(/^cannot list/);
  });

  it('says that clients still send, how many purges wait for it, and the ways out', async () => {
    let purger: PurgeCluster | undefined;
    cluster = await NodeCluster.start(1, {}, () => ({
      startService: (purgeCluster, signal) => {
        purger = purgeCluster;
        return { done: new Promise((resolve) => signal.addEventListener('abort', () => resolve())) };
      },
    }));
    const nodes = cluster;
    const leader = await nodes.leader();
    const propose = (command: Command) =>
      leader.streams.propose(command, { ...call(), requestId: undefined });
    const base = { tenant: '', name: 'app' };
    const { stream } = await propose({ kind: 'createStream', ...base, prefix: undefined, labels: [] });
    const { incarnation } = stream!;
    const lease = { ttlMs: 60_000, uploadDeadlineMs: 60_000, coversEarlier: false };
    const { session } = await propose({ kind: 'openSession', nodeId: 'ingest-1', ...lease });
    const record = { incarnation, gracePeriodMs: 0, ifRevision: undefined, allowMissing: false };
    await propose({ kind: 'markDeleted', ...base, ...record });
    const { drainRevision: drainedRevision } = (await propose({ kind: 'beginDrain', incarnation })).stream!;
    const sessions = await nodes.until(() => leader.sessions.asLeader());
    const named = { incarnation, lastSeenTimeMs: 1_000 };
    await sessions.keepAlive({
      sessionId: session!.id,
      drainedRevision: drainedRevision!,
      takenUp: [named],
      renewOnly: false,
    });
    const calm = await leader.cluster.leaderView();
    expect(calm?.alarms.filter(({ kind }) => kind === 'CLIENTS_STILL_SENDING')).toEqual([]);
    const draining = await nodes.until(() => purger?.stream(incarnation));
    expect(purger?.noteSessionWait(draining)).toBe(true);
    const view = await leader.cluster.leaderView();
    expect(view?.clientsStillSending).toBe(1);
    const alarm = view?.alarms.find(({ kind }) => kind === 'CLIENTS_STILL_SENDING');
    expect(alarm?.message).toMatch(
      /^1 purge waits because clients still send.*--discard-new-writes'\. This alarm ends/,
    );
  });
});

describe('a node that waits to be added', () => {
  it('says that it waits, from which directory, and nothing for the cluster', async () => {
    cluster = await NodeCluster.start(1, {}, () => ({
      diskSpace: () => Promise.resolve({ freeBytes: 1_000, totalBytes: 1e12 }),
    }));
    const leader = await cluster.leader();
    const joining = cluster.joinNode(4);
    const node = await cluster.until(() => cluster?.nodes.get(4));
    const view = await node.cluster.nodeView();
    expect(view).toMatchObject({
      joining: true,
      removed: false,
      memberId: 4,
      directoryId: cluster.storage(4).identity.directoryId,
      core: { term: 0, leader: undefined, appliedIndex: 0, configuration: { voters: [], learners: [] } },
      links: [],
      diskFreeBytes: 1_000,
      alarms: [{ kind: 'DISK_NEARLY_FULL' }],
    });
    await expect(node.cluster.linearizableRead(call())).rejects.toMatchObject({
      reason: 'NO_LEADER',
      rawMessage: expect.stringContaining(
        "If 'sexton member list' shows member 4, the leader tries to reach it",
      ) as string,
    });
    await leader.cluster.addMember({ id: 4, address: 'host-4:7401', directoryId: undefined }, call());
    await joining;
    expect(await node.cluster.nodeView()).toMatchObject({ joining: false });
  });
});
