/** What happens to a cluster under its fleet. Each scene is one benchmark. */
import { assertDefined } from '../../../src/shared/assert.js';
import type { Round, Site } from './round.js';

/** Each session sends one keep-alive in this time. */
const IDLE_MS = 10_000;
/** The systemd unit restarts a member after this time. */
const DOWN_MS = 2_000;
const FROZEN_MS = 15_000;
/** 1,000 creates and 1,000 deletes take a minute. */
const CHURN_GAP_MS = 30;
const CHURN_CALLS_MAX = 16;
const CHURN_PROBE_EVERY = 100;

export interface Scene {
  readonly name: string;
  readonly summary: string;
  /** The default of `--nodes`. */
  readonly nodes: number;
  /** True if a round leaves something behind that would change the next one: sessions, purges, or upgraded members. */
  readonly needsNewCluster?: true;
  /** Otherwise the fleet is already served when the scene begins. */
  readonly startsFleet?: true;
  /** The members and the library are those of the last release when the scene begins. */
  readonly beginsWithRelease?: true;
  readonly play: (round: Round, site: Site) => Promise<void>;
}

export const SCENES: readonly Scene[] = [
  { name: 'sessions', summary: 'nothing changes, and then one stream is deleted', nodes: 2_500, play: rest },
  { name: 'sessions-failover', summary: 'the leader is killed', nodes: 2_500, play: killLeader },
  {
    name: 'sessions-frozen',
    summary: `the leader is frozen for ${FROZEN_MS / 1_000} s`,
    nodes: 2_500,
    play: freezeLeader,
  },
  { name: 'sessions-rolling', summary: 'a rolling restart by /readyz', nodes: 2_500, play: restartInTurn },
  {
    name: 'sessions-restart',
    summary: 'all members are killed and restarted',
    nodes: 2_500,
    play: restartAll,
  },
  {
    name: 'sessions-start',
    summary: 'the fleet starts at once',
    nodes: 1_000,
    needsNewCluster: true,
    startsFleet: true,
    play: startAtOnce,
  },
  {
    name: 'sessions-churn',
    summary: '1,000 streams (x --scale) are created and then deleted',
    nodes: 1_000,
    needsNewCluster: true,
    play: churn,
  },
  {
    name: 'sessions-upgrade',
    summary: 'a rolling upgrade from the last release',
    nodes: 500,
    needsNewCluster: true,
    beginsWithRelease: true,
    play: restartInTurn,
  },
];

async function rest(round: Round, { stage }: Site): Promise<void> {
  await stage.sleep(IDLE_MS);
  round.endUsage();
  round.timePurge();
}

async function killLeader(round: Round, { stage, build }: Site): Promise<void> {
  const { leader } = round;
  stage.say(`killing member ${leader.id}`);
  round.expectElection();
  await leader.kill();
  round.probe();
  await stage.sleep(DOWN_MS);
  leader.start(build);
  await Promise.all([round.served(Date.now()), leader.ready()]);
}

async function freezeLeader(round: Round, { stage }: Site): Promise<void> {
  const { leader } = round;
  stage.say(`freezing member ${leader.id}`);
  round.expectElection();
  const thawed = leader.freeze(FROZEN_MS);
  round.probe();
  await thawed;
  await Promise.all([round.served(Date.now()), leader.ready()]);
}

async function restartInTurn(round: Round, { stage, cluster: { members }, build }: Site): Promise<void> {
  // The leader is second. It then stops just after a follower has returned, and its successor may have to stop too.
  const leaderAt = members.indexOf(round.leader);
  for (const offset of [-1, 0, 1]) {
    const member = assertDefined(members.at((leaderAt + offset) % members.length), 'there are three members');
    stage.say(`stopping member ${member.id}`);
    if (member === round.leader) round.expectElection();
    await member.stop();
    member.start(build);
    await member.ready();
  }
  round.probe();
  await round.served(Date.now());
}

async function restartAll(round: Round, { stage, cluster: { members }, build }: Site): Promise<void> {
  stage.say('killing all members');
  round.expectElection();
  await Promise.all(members.map((member) => member.kill()));
  round.probe();
  await stage.sleep(DOWN_MS);
  for (const member of members) member.start(build);
  await round.served(Date.now());
  await Promise.all(members.map((member) => member.ready()));
}

async function startAtOnce(round: Round, { fleet }: Site): Promise<void> {
  fleet.start(0);
  await round.served();
  round.endUsage();
  round.probe();
}

async function churn(round: Round, site: Site): Promise<void> {
  const { admin } = site.cluster;
  site.stage.say('creating streams');
  await changeStreams(site, (name) => admin.createStream({ name }));
  site.stage.say('deleting streams');
  await changeStreams(site, async (name, at) => {
    if (at % CHURN_PROBE_EVERY === 0) round.timePurge(name);
    else await admin.deleteStream({ name, gracePeriodMs: 0 });
  });
  round.probe();
  await round.served();
}

/** Like a script, it has few calls open, and falls behind its pace if the cluster is slow. */
async function changeStreams(
  { stage, cluster, fleet }: Site,
  change: (name: string, at: number) => Promise<unknown>,
): Promise<void> {
  const beganMs = performance.now();
  let next = 0;
  const work = async (): Promise<void> => {
    for (let at = next++; at < cluster.streams; at = next++) {
      await stage.sleep(beganMs + at * CHURN_GAP_MS - performance.now());
      if (at % CHURN_PROBE_EVERY === 0) fleet.uploadToNewStream();
      await change(`churn-${at}`, at);
    }
  };
  await Promise.all(Array.from({ length: CHURN_CALLS_MAX }, work));
}
