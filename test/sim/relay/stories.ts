/** What happens to the members while the holders send their frames. */
import type { Machine } from '../machine.js';
import type { RelayWorld } from './world.js';

type Story = (world: RelayWorld, leader: Machine) => Promise<void>;

export const STORIES: Readonly<Record<string, Story>> = {
  'the leader dies': async (world, leader) => {
    leader.crash('process');
    await world.wait(200, 3_000);
    leader.start();
  },
  'the leader is frozen': async (world, leader) => {
    leader.pause();
    await world.wait(3_000, 6_000);
    leader.resume();
  },
  'the leader is cut off': async (world, leader) => {
    world.cutOff(leader);
    await world.wait(1_000, 7_000);
    world.network.healAll();
  },
  'the leader hands over': async (world, leader) => {
    await world.loop.done(leader.stop(), 10_000, 'the stop');
    leader.start();
  },
  'batches are late or lost': async (world) => {
    world.relayFaultShare = 0.3;
    await world.wait(2_000, 3_000);
    world.relayFaultShare = 0;
    await world.wait(4_000, 5_000);
  },
  'a follower is cut off': (world, leader) => cutOffFollower(world, leader),
  // The follower still holds frames that newer ones have overtaken at the old leader.
  'the leader dies as a follower returns': async (world, leader) => {
    await cutOffFollower(world, leader);
    // Real frames are seconds apart, so no newer one corrects the new leader at once.
    for (const holder of world.holders) holder.isSilent = holder.plan.kind === 'taking up';
    leader.crash('process');
  },
  'a deposed leader does not notice': async (world, leader) => {
    leader.clock.rate = 0.1;
    world.cutOff(leader);
    await world.loop.until(() => (world.leader ?? leader) !== leader, 30_000, 'a successor');
    if (world.loop.violation !== undefined) return;
    // Only the successor knows this session.
    await world.loop.done(world.addPlainHolder(leader), 10_000, 'a session');
    await world.wait(1_000, 1_500);
    leader.crash('process');
  },
};

async function cutOffFollower(world: RelayWorld, leader: Machine): Promise<void> {
  world.cutOff(world.random.pick(world.machines.filter((each) => each !== leader)));
  await world.wait(1_500, 3_500);
  world.network.healAll();
}
