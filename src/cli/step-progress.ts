/** The progress of a command whose amount of work is unknown: its current step and the elapsed time. */
import { formatDuration } from './duration.js';
import type { CliIo } from './io.js';
import { ProgressLine } from './render/progress-line.js';

const REFRESH_MS = 250;

/** Shows `firstStep` until `work` begins another step, and clears the line when it ends. */
export async function withStepProgress<T>(
  io: CliIo,
  firstStep: string,
  work: (begin: (step: string) => void) => Promise<T>,
): Promise<T> {
  const line = new ProgressLine(io);
  let step = firstStep;
  const timer = setInterval(() => {
    line.show(`${step}: ${formatDuration(Math.floor(line.elapsedMs / 1_000) * 1_000)}`);
  }, REFRESH_MS);
  try {
    return await work((next) => (step = next));
  } finally {
    clearInterval(timer);
    line.clear();
  }
}
