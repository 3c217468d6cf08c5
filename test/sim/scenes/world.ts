/**
 * A scene: one short story about the last look before a purge. The random worlds last seconds, and seldom reach the margins of
 * that look. Consecutive seeds take the stories in turn, and draw their details.
 */
import { BESIDE_PARSEABLE, UNDECIDED_DELETES } from '../alarm-reasons.js';
import type { RunOptions, RunResult } from '../world.js';
import { Stage } from './stage.js';
import { onCopy, STORIES, WITH_THREE_MEMBERS } from './stories.js';

export function storyOf(seed: number): readonly [title: string, story: (stage: Stage) => Promise<void>] {
  const stories = Object.entries(STORIES);
  return stories[(seed - 1) % stories.length]!;
}

export function playScene(seed: number, options: RunOptions): Promise<RunResult> {
  const [title, story] = storyOf(seed);
  const stage = new Stage(seed, { ...options, members: WITH_THREE_MEMBERS.has(story) ? 3 : 1 });
  stage.note(title);
  const play = async (): Promise<void> => {
    await story(stage);
    await stage.quiet.untilAlarmsEnd({
      ...BESIDE_PARSEABLE,
      ...UNDECIDED_DELETES,
      INGEST_NODE_DOWN: () => story === onCopy,
    });
  };
  return stage.play(play, { [`scene: ${title}`]: 1 });
}
