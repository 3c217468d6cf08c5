/** The command that ends a grace period, as the leader, the gateway and the command line suggest it. */
import { shellWord, streamWord } from '../text.js';

interface Target {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}

export function endGraceCommand(stream: Target): string {
  return `sexton purge now ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}
