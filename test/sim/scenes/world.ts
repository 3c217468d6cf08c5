/**
 * A scene: one short story about the last look before a purge. The random worlds last seconds, and seldom reach the margins of
 * that look. Consecutive seeds take the stories in turn, and draw their details.
 */
import { readFeatureLevel } from '../../../src/catalog/cluster/feature-level.js';
import { NEWEST_LEVEL } from '../../../src/catalog/features.js';
import { HOUR_MS } from '../../../src/shared/time-units.js';
import { Turns } from '../turns.js';
import type { RunOptions, RunResult } from '../world.js';
import { Stage } from './stage.js';
import { STORIES } from './stories.js';

/** Longer than any story. */
const SCENE_MS_MAX = 2 * HOUR_MS;

export async function playScene(seed: number, options: RunOptions): Promise<RunResult> {
  const stories = Object.entries(STORIES);
  const [title, story] = stories[(seed - 1) % stories.length]!;
  const turns = new Turns();
  const stage = new Stage(seed, options, turns);
  const { member, loop, trace, scheduler } = stage;
  const play = async (): Promise<void> => {
    member.start();
    await stage.until(
      () => member.storage !== undefined && readFeatureLevel(member.storage.catalog)?.level === NEWEST_LEVEL,
      'the highest feature level',
    );
    stage.note(title);
    await story(stage);
  };
  const giveBack = turns.take();
  try {
    await loop.done(play(), SCENE_MS_MAX, 'the end of the scene');
  } finally {
    giveBack();
  }
  return {
    violation: loop.violation,
    machines: [member.describe()],
    trace: trace.lines,
    events: scheduler.executed,
    virtualMs: scheduler.nowMs,
    committed: member.status?.commitIndex ?? 0,
    calls: 0,
    purged: 0,
    undecided: 0,
    faults: { [`scene: ${title}`]: 1 },
  };
}
