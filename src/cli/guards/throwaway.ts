/** What `sexton policy set` does around a new throwaway prefix. The prefix must not apply to anything that exists already. */
import type { SextonClient } from '../../client/index.js';
import { ignoreReasons, invalidArgument, SextonError } from '../../shared/errors.js';
import { printable, streamWord } from '../../shared/text.js';
import {
  hasThrowawayName,
  isThrowawayFolder,
  throwawayPrefixesProblem,
} from '../../shared/vocabulary/throwaway.js';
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

/** Adopts the matching streams that the helper has not adopted yet. Refuses a folder that cannot be protected in this way. */
export async function protectExisting(client: SextonClient, added: readonly string[]): Promise<void> {
  const unadopted = [];
  for await (const item of client.auditStorage({})) {
    if (item.kind === 'summary' && !item.complete) {
      const message = `the policy is not changed, because the bucket may have more streams with such a name: ${item.incompleteReason}`;
      throw new SextonError('STORAGE_NOT_READY', message);
    }
    if (item.kind !== 'finding' || !isThrowawayFolder(added, item.prefix)) continue;
    if (item.finding === 'UNKNOWN_STREAM' && item.adoptable) unadopted.push(item);
    else if (item.finding === 'UNKNOWN_STREAM' || item.finding === 'FOREIGN') {
      const description = `matches the folder '${item.prefix}', which Sexton cannot protect (${item.note}). A delete of that name would erase it`;
      throw invalidArgument(FLAG, description);
    }
  }
  for (const { tenant, name, prefix } of unadopted)
    await client
      .adoptStream({ tenant, name, prefix, as: 'ACTIVE', execute: true, unlessThrowaway: true })
      .catch(ignoreReasons('STREAM_EXISTS', 'PREFIX_EMPTY'));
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
