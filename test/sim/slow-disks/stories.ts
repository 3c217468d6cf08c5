/** Disks that are slow or hang. The election timeout is one second, as by default. */
import type { Machine } from '../machine.js';
import type { Plan } from '../plan.js';
import { CALL, type ProgressOracle } from './oracle.js';

interface Story {
  readonly title: string;
  readonly lastsMs: number;
  readonly plan?: Partial<Plan>;
  readonly play: (oracle: ProgressOracle) => Promise<void>;
}

function delaySyncs(machines: readonly Machine[], delayMs: number): void {
  for (const { disk } of machines) disk.faults.syncDelayMs = delayMs;
}

const alarmsAbout = (kind: string, machines: readonly Machine[]): string[] =>
  machines.map(({ member }) => `${kind} ${member}`);

async function allSlow(oracle: ProgressOracle): Promise<void> {
  const { machines } = oracle.world;
  delaySyncs(machines, oracle.random.between(1_100, 1_600));
  await Promise.all([
    oracle.keepsWriting(15_000, oracle.random.pick([300, 1_500])),
    oracle.shows(alarmsAbout('DISK_SLOW', machines), 15_000),
  ]);
  delaySyncs(machines, 0);
  await oracle.shows([], 10_000);
}

async function slowElection(oracle: ProgressOracle): Promise<void> {
  const { leader, random } = oracle;
  // A member with a fast disk has to wait for the votes of slow ones.
  delaySyncs(oracle.followers().slice(random.between(0, 1)), random.between(1_100, 4_000));
  leader.crash('process');
  await oracle.replaces(leader, 80_000);
  leader.start();
}

async function slowTransfer(oracle: ProgressOracle): Promise<void> {
  const { leader, world } = oracle;
  const { term } = leader.core!;
  delaySyncs(world.machines, oracle.random.between(1_100, 2_000));
  await oracle.leading.cluster.transferLeadership(undefined, CALL).catch((error: unknown) => {
    if (!String(error).includes('an election is in progress')) throw error;
  });
  await oracle.within(45_000, 'a leader', () =>
    world.machines.some(({ core }) => core?.role === 'leader' && core.term > term),
  );
}

async function followersHang(oracle: ProgressOracle): Promise<void> {
  const followers = oracle.followers();
  const hung = followers.slice(followers.length / 2);
  const isIdle = oracle.random.chance(0.5);
  const noticedMs = isIdle ? 43_000 : 13_000;
  for (const { disk } of hung) disk.stall(noticedMs + 5_000);
  if (!isIdle) await oracle.write();
  await oracle.shows(['NO_FAULT_TOLERANCE', ...alarmsAbout('DISK_STALLED', hung)], noticedMs);
  const { leader, leading } = oracle;
  await oracle.fails(leading.cluster.removeMember(followers[0]!.member, CALL), 'QUORUM_AT_RISK');
  await oracle.fails(leading.cluster.transferLeadership(hung[0]!.member, CALL), 'TRANSFER_FAILED');
  await leading.cluster.transferLeadership(undefined, CALL);
  await oracle.replaces(leader, 2_000);
  await oracle.write();
  await oracle.shows([], 15_000);
}

async function leaderHangs(oracle: ProgressOracle): Promise<void> {
  const { leader } = oracle;
  leader.disk.stall(15_000);
  await Promise.all([oracle.fails(oracle.write(), 'OUTCOME_UNKNOWN'), oracle.replaces(leader, 5_000)]);
  await oracle.keepsWriting(5_000, 1_000);
}

async function slowSnapshot(oracle: ProgressOracle): Promise<void> {
  const { leader, world } = oracle;
  const late = oracle.followers()[0]!;
  world.network.cut(leader.host, late.host);
  await oracle.keepsWriting(3_000, 100);
  // More entries gather during the snapshot than the leader can send at once.
  late.disk.stall(7_000);
  delaySyncs([late], oracle.random.between(200, 400));
  world.network.mend(leader.host, late.host);
  const progress = (): string | undefined =>
    oracle.leading.engine?.core.status().peers.find(({ id }) => id === late.member)?.progress;
  const needsOneSnapshot = async (): Promise<void> => {
    await oracle.within(3_000, 'a snapshot', () => progress() === 'snapshot');
    await oracle.within(15_000, 'the end of the snapshot', () => progress() !== 'snapshot');
    const { lastIndex } = leader.core!;
    await oracle.within(10_000, 'the catch-up', () => {
      if (progress() === 'snapshot') throw new Error('the follower needs another snapshot');
      return late.durable.lastIndex >= lastIndex;
    });
  };
  await Promise.all([oracle.keepsWriting(10_000, 20), needsOneSnapshot()]);
}

/** R22: two of four voters fall silent. The removal of one makes the answers that the leader already has a majority. */
async function removalDuringReads(oracle: ProgressOracle): Promise<void> {
  const { leader, leading, world } = oracle;
  const [hung, removed, cutOff] = oracle.followers();
  hung!.disk.stall(3_000);
  await leading.cluster.removeMember(hung!.member, CALL);
  for (const { host } of [removed!, cutOff!]) world.network.cut(host, leader.host);
  // Each read opens a round, until the leader may open no more.
  const reads = [0, 20, 40, 60, 80, 100].map((afterMs) =>
    oracle.sleep(afterMs).then(() => leading.cluster.linearizableRead({ ...CALL, deadlineMs: 2_000 })),
  );
  const removal = oracle.sleep(200).then(() => leading.cluster.removeMember(removed!.member, CALL));
  await Promise.all([...reads, removal]);
}

export const STORIES: readonly Story[] = [
  { title: 'all disks are slow', lastsMs: 40_000, play: allSlow },
  { title: 'an election on slow disks', lastsMs: 90_000, play: slowElection },
  { title: 'a transfer on slow disks', lastsMs: 60_000, play: slowTransfer },
  { title: 'disks of followers hang', lastsMs: 65_000, play: followersHang },
  { title: "the leader's disk hangs", lastsMs: 22_000, play: leaderHangs },
  {
    title: 'a snapshot outlasts the log',
    lastsMs: 35_000,
    plan: { voters: 3, snapshotEntries: 8, keepEntries: 2, maxMessageBytes: 1, networkLatencyMs: 10 },
    play: slowSnapshot,
  },
  {
    title: 'members are removed while reads wait',
    lastsMs: 11_000,
    plan: { voters: 5, networkLatencyMs: 2 },
    play: removalDuringReads,
  },
];
