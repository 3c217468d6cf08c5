/**
 * Stories about the programs that watch the catalog: a gateway, the helper and an ingest session beside three members. Other worlds
 * demand that they do the right thing. These also demand that they do no more than before. Consecutive seeds take the stories in turn.
 */
import { Stage } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { STORIES } from './stories.js';

export function playWatchers(seed: number, options: RunOptions): Promise<RunResult> {
  const stories = Object.entries(STORIES);
  const [title, story] = stories[(seed - 1) % stories.length]!;
  const stage = new Stage(seed, { ...options, members: 3 });
  stage.note(title);
  return stage.play(() => story(stage), { [`story: ${title}`]: 1 });
}
