/** The words about a deleted stream that still gets events, for the leader's alarm, the gateway and the command line. */
import { printable, shellWord, streamWord } from './text.js';

interface Target {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}

/** Completes "it is in use, because". */
export function lateEventsText(events: { readonly latestTimeMs: number; readonly sender: string }): string {
  const time = new Date(events.latestTimeMs).toISOString();
  return `it has received events through a gateway since its delete, the latest at ${time} from ${senderText(events.sender)}`;
}

/** Quotes mark the commands in a message, and a sender must not be able to suggest one. */
export function senderText(sender: string): string {
  return printable(sender).replaceAll('`', '\\x60').replaceAll("'", '\\x27') || 'an unknown sender';
}

/** Drops the stream with the events that it has received, and frees its name for the next ones. */
export function replaceCommand(stream: Target): string {
  return `sexton purge now ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation} --discard-new-writes`;
}
