/** The words for a grace period that the leader has extended, in the list of purges and in the alarm. */
import { shellWord, streamWord } from '../text.js';

interface Target {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}

/** The leader cannot tell an outage from its own restart, or from a clock that was wrong at its start, so the text names all three. */
export function extensionText(stream: Target, purgeAfterMs: number): string {
  return (
    `the grace period is extended until ${new Date(purgeAfterMs).toISOString()}, because the cluster was down, its leader has restarted, or a clock was wrong. ` +
    `Check the clocks. If the whole grace period has really passed, an admin who did not delete the stream can end the wait with '${endGraceCommand(stream)}'`
  );
}

export function endGraceCommand(stream: Target): string {
  return `sexton purge now ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}
