/**
 * Tries the commands that documents give to operators: every `sexton ...` between backticks, after
 * `kubectl exec`, and at the beginning of a line.
 */
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { run } from '../../unit/cli/run.js';

/** What stands for a value in documents, and a value for it. */
const PLACEHOLDERS: readonly (readonly [RegExp, string])[] = [
  [/\bHOST:PORT\b/g, 'sexton-4:7401'],
  [/\bURL\b/g, 'http://ingest-2:8000'],
  [/\bNAME\b/g, 'web'],
  [/\b(ID|NEW)\b/g, '4'],
];

/** Commands that the program refuses as invalid input, with its message. A valid one fails because no node answers. */
export async function refusedCommands(text: string): Promise<string[]> {
  const commands = new Set(
    [...text.matchAll(/(?:`|-- |^)sexton ([^`#\n]+)/gm)].map(([, command = '']) => command),
  );
  const refused: string[] = [];
  for (const command of commands) {
    const filled = PLACEHOLDERS.reduce((line, [name, value]) => line.replace(name, value), command);
    const args = [...filled.trim().split(/\s+/), '--endpoints=127.0.0.1:1', '--timeout=1ms'];
    const { status, stderr } = await run(args);
    if (status !== EXIT_STATUS.UNAVAILABLE) refused.push(`sexton ${command}: ${status} ${stderr}`);
  }
  return refused;
}
