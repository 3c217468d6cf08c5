/** The commands that the purger's messages suggest. Each one runs as it is printed, and selects only the stream that it is about. */
import type { StreamRecord } from '../catalog/types.js';
import { replaceCommand } from '../../shared/vocabulary/late-events.js';
import { quoted, streamWord } from '../../shared/text.js';
import { cutText, LAST_ERROR_MAX_BYTES } from './failure.js';

/** A long key must not push the advice out of a message. */
const SHOWN_KEY_BYTES_MAX = 256;

export function shownKey(key: string): string {
  return JSON.stringify(cutText(key, SHOWN_KEY_BYTES_MAX));
}

function streamArgument(stream: Pick<StreamRecord, 'tenant' | 'name'>): string {
  return quoted(streamWord(stream));
}

const target = (stream: StreamRecord): string =>
  `${streamArgument(stream)} --incarnation ${stream.incarnation}`;

export const undeleteCommand = (stream: StreamRecord): string => `sexton stream undelete ${target(stream)}`;
export const retryCommand = (stream: StreamRecord): string => `sexton purge retry ${target(stream)}`;
export const discardCommand = (stream: StreamRecord): string =>
  `${retryCommand(stream)} --discard-new-writes`;

/** Adds the two answers to the doubts about a DELETED stream. */
export function withAnswers(doubts: string, stream: StreamRecord): string {
  const forSenders =
    stream.lateEvents === undefined
      ? ''
      : `. To destroy the same now, and give its next events to a new stream, run \`${replaceCommand(stream)}\``;
  const answers = `Keep the stream with \`${undeleteCommand(stream)}\`, which destroys nothing, or destroy everything below its prefix, old and new, with \`${discardCommand(stream)}\`${forSenders}`;
  return `${cutText(doubts, Math.max(SHOWN_KEY_BYTES_MAX, LAST_ERROR_MAX_BYTES - Buffer.byteLength(answers) - 2))}. ${answers}`;
}

/** The command that adds the objects below the prefix of a purged stream to the catalog again. */
export function adoptCommand(stream: StreamRecord, isNameInUse: boolean): string {
  const name = isNameInUse ? `${stream.name}-${stream.incarnation}` : stream.name;
  return `sexton adopt ${streamArgument({ ...stream, name })} --prefix ${quoted(stream.prefix)} --wait --yes`;
}
