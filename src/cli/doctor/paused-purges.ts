/** Recalls deleted streams whose purge is paused. A recovery pauses some by itself, and no alarm says that their data stays. */
import type { SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { counted } from '../../shared/text.js';
import { type Finding, notChecked, notice } from './finding.js';

const STREAMS_MAX = 20_000;
const PAUSED = 'sexton stream list --paused';

export async function examinePausedPurges(client: SextonClient): Promise<Finding[]> {
  let [listedCount, pausedCount] = [0, 0];
  try {
    for await (const { streams } of client.listStreamPages({ states: ['DELETED', 'PURGING'] })) {
      pausedCount += streams.filter(({ purge }) => purge?.pauseTimeMs !== undefined).length;
      listedCount += streams.length;
      if (listedCount >= STREAMS_MAX) break;
    }
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    return [notChecked(error, `paused purges were not checked: ${error.message}`, 'list them', PAUSED)];
  }
  if (pausedCount === 0) return [];
  return [
    notice(
      `the data of ${listedCount >= STREAMS_MAX ? 'at least ' : ''}${counted(pausedCount, 'deleted stream')} stays, because the purge is paused`,
      "read the reason for each pause, and end those that are no longer needed with 'sexton purge resume NAME'",
      PAUSED,
    ),
  ];
}
