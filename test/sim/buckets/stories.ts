/** How members come to have different buckets. */
import { SCRATCH_PREFIX } from '../../../src/service/objectstore/reserved-keys.js';
import type { Machine } from '../machine.js';
import type { BucketWorld } from './world.js';

export type Story = (world: BucketWorld, leader: Machine, followers: readonly Machine[]) => Promise<void>;

export const STORIES: Readonly<Record<string, Story>> = {
  'a member is left on the old bucket': async (world) => {
    const { members, random, bucket } = world.stage;
    const left = random.pick(members);
    const moved = members.filter((each) => each !== left);
    const copy = world.copy();
    if (random.chance(0.5)) world.full.add(random.pick([bucket, copy]));
    await world.move(moved, copy);
    await world.tempt(left);
    await world.elect(random.pick(moved));
    const before = copy.deletes.length;
    await world.deleteOne();
    await world.stage.wait(8_000);
    const keys = copy.deletes.slice(before).flatMap(({ targets }) => targets.map(({ key }) => key));
    const data = keys.filter((key) => !key.startsWith(SCRATCH_PREFIX));
    world.stage.demand(
      data.length === 0,
      'even the majority waits while a voter has another bucket',
      `${data[0]} was deleted`,
    );
  },
  'a member starts on a full copy with all tokens': async (world, leader) => {
    const copy = world.copy();
    world.full.add(copy);
    await world.move([leader], copy);
    await world.tempt(leader);
  },
  'a member starts on a mirror': async (world, leader) => {
    await world.move([leader], world.copy('mirror'));
    await world.tempt(leader);
  },
  'the majority moves to a mirror': async (world, leader, followers) => {
    await world.move(followers, world.copy('mirror'));
    await world.tempt(leader);
  },
  'the majority moves during a purge': async (world, _, followers) => {
    await beginLongPurge(world);
    await world.move(followers, world.copy());
    await world.stage.wait(12_000);
  },
  'the majority moves while reports are lost': async (world, leader, followers) => {
    world.areReportsLost = true;
    await world.move(followers, world.copy());
    await world.tempt(leader);
  },
  'the majority cannot reach its new bucket': async (world, leader, followers) => {
    const copy = world.copy();
    copy.faults.isDown = true;
    await world.move(followers, copy);
    await world.tempt(leader);
    copy.faults.isDown = false;
  },
  'one of two full buckets gets room': async (world, leader, followers) => {
    const { stage } = world;
    const copy = world.copy();
    world.full.add(stage.bucket).add(copy);
    await world.move(followers, copy);
    await world.elect(leader);
    await stage.wait(4_000);
    // Nothing can show the difference until both followers have written a token, and have reported it.
    world.full.delete(copy);
    await stage.when(() => followers.every(({ host }) => copy.uploadLog.some(({ label }) => label === host)));
    await stage.wait(2_500);
    await world.tempt(leader);
  },
  'all members restart on one full bucket': async (world) => {
    const { members, bucket } = world.stage;
    world.full.add(bucket);
    await world.move(members, bucket);
  },
  'all members move during a pause, as the manual says': async (world) => {
    const { stage } = world;
    await beginLongPurge(world);
    await stage.client.pausePurges('cluster');
    const sent = (): number =>
      stage.bucket.deletes.filter(({ targets }) => targets[0]?.key.startsWith('large')).length;
    const before = sent();
    await stage.wait(3_000);
    stage.demand(
      sent() === before,
      'a pause stops a running purge',
      `${sent() - before} deletes followed it`,
    );
    await world.move(stage.members, world.copy());
    await stage.client.resumePurges('cluster');
  },
  // The dead member may be the only one that was moved with the writers.
  'a voter dies that was last seen on a copy': async (world, leader, [follower]) => {
    await world.move([follower!], world.copy());
    await world.untilAlarm('STORAGE_NOT_READY', /another bucket/);
    follower!.crash('process');
    await demandStop(world, leader, 'a dead voter on another bucket stops all purges');
    await world.untilAlarm(
      'STORAGE_NOT_READY',
      new RegExp(`No report comes from member ${follower!.member}`),
    );
  },
  'a cache shows the tokens half a minute late': async (world, leader, [follower]) => {
    const { bucket } = world.stage;
    bucket.tokenLagMs = 30_000;
    await world.move([follower!], bucket);
    await world.untilAlarm('STORAGE_NOT_READY', /cache/);
    await demandStop(world, leader, 'a token that stays absent stops all purges');
    bucket.tokenLagMs = 0;
    await world.purgeOne();
    // A voter that dies while a follower still takes its token for missing stops that follower's purges, as in the story above.
    // Members look again every 10 s, and their reports may be late.
    await world.stage.wait(15_000);
  },
  'the store returns with an empty bucket': async (world, leader) => {
    const { stage } = world;
    const { bucket } = stage;
    const objects = bucket.keys().map((key) => bucket.contents.current(key)!);
    for (const object of objects) bucket.contents.delete(object, bucket.wallMs());
    const incarnation = await world.deleteOne();
    await stage.wait(10_000);
    stage.demand(
      leader.appliedStream(incarnation)?.state !== 'PURGED',
      'an empty bucket without the marker proves nothing',
      'the stream is PURGED',
    );
    for (const { key, body } of objects) bucket.seed(key, body);
    await world.purgeOne();
  },
};

async function demandStop(world: BucketWorld, leader: Machine, invariant: string): Promise<void> {
  const incarnation = await world.deleteOne();
  await world.stage.wait(10_000);
  const state = leader.appliedStream(incarnation)?.state;
  world.stage.demand(state === 'DELETED', invariant, `the stream is ${state}`);
}

async function beginLongPurge(world: BucketWorld): Promise<void> {
  const { faults } = world.stage.bucket;
  await world.create('large', 300);
  faults.latencyMs = 150;
  await world.deleteOne();
  await world.stage.until(() => world.stage.bucket.keys('large').length < 300, 'the first delete');
}
