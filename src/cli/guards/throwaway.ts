/** What `sexton policy set` says about a change of the throwaway prefixes. */
import type { SextonClient } from '../../client/index.js';
import { invalidArgument } from '../../shared/errors.js';
import { printable, streamWord } from '../../shared/text.js';
import { hasThrowawayName, throwawayPrefixesProblem } from '../../shared/vocabulary/throwaway.js';
import type { CliIo } from '../io.js';
import { counted } from '../terminal/format.js';

const FLAG = '--throwaway-prefix';
const NAMES_SHOWN_MAX = 10;

/** From the values of the flag. Throws INVALID_ARGUMENT. */
export function prefixesOf(values: readonly string[]): readonly string[] {
  if (values.length === 1 && values[0] === 'off') return [];
  const problem = throwawayPrefixesProblem(values);
  if (problem !== undefined) throw invalidArgument(FLAG, `${problem}; or only 'off'`);
  return values;
}

/** The flags replace the whole list. `after`: undefined if it stays. */
export function warnOfDropped(io: CliIo, before: readonly string[], after: readonly string[] = before): void {
  const dropped = before.filter((prefix) => !after.includes(prefix));
  if (dropped.length > 0)
    io.stderr(`note: the new list drops ${dropped.join(' ')}; to keep a prefix, repeat it with ${FLAG}\n`);
}

export async function explainPrefixes(
  io: CliIo,
  client: SextonClient,
  added: readonly string[],
): Promise<void> {
  io.stderr(
    `New streams that begin with ${added.join(' or ')} are throwaway: a delete through the gateway erases them at once, ` +
      "with no undo, budget, receipt or alarm. 'sexton stream hold NAME' protects one.\n",
  );
  const kept: string[] = [];
  for await (const stream of client.listStreams({ states: ['ACTIVE', 'DELETED', 'PURGING'] }))
    if (hasThrowawayName(added, stream)) kept.push(streamWord(stream));
  if (kept.length === 0) return;
  const more = kept.length > NAMES_SHOWN_MAX ? ', ...' : '';
  const subject = counted(kept.length, 'existing stream stays', 'existing streams stay');
  io.stderr(
    `${subject} protected until purged: ${printable(kept.slice(0, NAMES_SHOWN_MAX).join(', '))}${more}\n`,
  );
}
