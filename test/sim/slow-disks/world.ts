/**
 * An ordinary world in which a story about disks replaces the nemesis. Other worlds demand progress only after their faults have
 * ended. These demand it while the fault lasts. Consecutive seeds take the stories in turn.
 */
import { DEFAULT_SIZES } from '../../../src/service/storage/sizes.js';
import { planOf } from '../plan.js';
import { Violation } from '../violation.js';
import { World, type RunOptions, type RunResult } from '../world.js';
import { ProgressOracle } from './oracle.js';
import { STORIES } from './stories.js';

export async function playSlowDisks(seed: number, options: RunOptions): Promise<RunResult> {
  const story = STORIES[(seed - 1) % STORIES.length]!;
  const world = new World(
    {
      ...planOf(seed, false),
      spares: 0,
      tickMs: 100,
      electionTicks: 10,
      maxMessageBytes: 1_048_576,
      safetyMs: story.lastsMs,
      faults: [],
      clients: 0,
      uploaders: 0,
      sweepAfterMs: undefined,
      stragglers: false,
      encore: false,
      poisoned: false,
      wrongClock: false,
      ...story.plan,
    },
    options,
  );
  // With small records one member would need many more syncs than another, and equal disks would not be equally fast.
  for (const machine of world.machines)
    machine.fixedSizes = { journalRecordBytes: DEFAULT_SIZES.journalRecordBytes };
  const { violated } = world.machines[0]!.deps;
  const fail = (error: unknown): void =>
    violated(new Violation('progress on slow disks', `${story.title}: ${String(error)}`));
  const result = await world.run(() => {
    let isOver = false;
    world.scheduler.after(story.lastsMs - 1, () => {
      if (!isOver) fail('the story did not end in time');
    });
    const oracle = new ProgressOracle(world);
    oracle
      .settled()
      .then(() => story.play(oracle))
      .then(() => (isOver = true), fail);
  });
  return { ...result, faults: { ...result.faults, [`story: ${story.title}`]: 1 } };
}
