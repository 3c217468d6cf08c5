/**
 * The names that Parseable accepts, but cannot serve. Pure.
 *
 * Its store client encodes each character outside ASCII in a key, and encodes a listed key a second time. A query node therefore finds
 * neither schemas nor snapshots, and a standalone node loses the stream at its next start. On a local disk, it writes the files under the
 * plain name, and reads them under the encoded one. All other characters that the client encodes are not valid in a name.
 */
import { nameOf, type StreamKey } from './stream-key.js';

const NAMED_MAX = 3;

export const UNUSABLE_NAME_CAUSE =
  'Parseable cannot read the files of a name outside ASCII, so queries lose such events';

/** The tenant is a part of the keys too. */
export function hasUnusableName(stream: StreamKey): boolean {
  return /\P{ASCII}/u.test(nameOf(stream));
}

/** For the alarm. Undefined: none of these streams has such a name. */
export function unusableStreamsText(streams: Iterable<StreamKey>): string | undefined {
  const names = Iterator.from(streams)
    .filter(hasUnusableName)
    .take(NAMED_MAX + 1)
    .map(nameOf)
    .toArray();
  if (names.length === 0) return undefined;
  const named = names.slice(0, NAMED_MAX).join(', ') + (names.length > NAMED_MAX ? ' and others' : '');
  return `the events of ${named} are not stored safely: ${UNUSABLE_NAME_CAUSE}. See docs/parseable/alarms.md#a-name-outside-ascii`;
}
