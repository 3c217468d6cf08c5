/** The command that undoes a delete, as the command line and the status page suggest it. */
import { shellWord, streamWord } from '../text.js';

export function undeleteCommand(stream: {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}): string {
  return `sexton stream undelete ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}

/** While another incarnation has the name, an undelete is refused. A hold keeps the data until somebody has freed the name. */
export function keepCommand(stream: Parameters<typeof undeleteCommand>[0], isNameInUse: boolean): string {
  return isNameInUse
    ? `sexton stream hold ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation} --reason deleted-by-mistake`
    : undeleteCommand(stream);
}
