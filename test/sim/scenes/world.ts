/**
 * A scene: one short story about the last look before a purge. The random worlds last seconds, and seldom reach the margins of
 * that look. Consecutive seeds take the stories in turn, and draw their details.
 */
import type { RunOptions, RunResult } from '../world.js';
import { Stage } from './stage.js';
import { STORIES } from './stories.js';

export function playScene(seed: number, options: RunOptions): Promise<RunResult> {
  const stories = Object.entries(STORIES);
  const [title, story] = stories[(seed - 1) % stories.length]!;
  const stage = new Stage(seed, options);
  stage.note(title);
  return stage.play(() => story(stage), { [`scene: ${title}`]: 1 });
}
