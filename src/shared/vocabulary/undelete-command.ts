/** The command that undoes a delete, as the command line and the status page suggest it. */
import { shellWord, streamWord } from '../text.js';

export function undeleteCommand(stream: {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}): string {
  return `sexton stream undelete ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}
