/** A deleted stream that still gets events: the gateway's report, and the words for the leader's alarm, the gateway and the command line. */
import { endGraceCommand } from './extended-grace.js';
import { inQuotes, printable } from '../text.js';
import { undeleteCommand } from './undelete-command.js';

/** In one report of a session. */
export const REPORTED_STREAMS_MAX = 100;

/** The latest event that a client has sent to a deleted stream. The times are whole numbers. */
export interface ReportedEvent {
  readonly incarnation: number;
  readonly agoMs: number;
  /** Absent or 0: it was accepted, and the catalog has no record of that. */
  readonly refusedForMs?: number;
}

interface Target {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
}

/** Completes "it is in use, because". */
export function lateEventsText(events: { readonly latestTimeMs: number; readonly sender: string }): string {
  const time = new Date(events.latestTimeMs).toISOString();
  return `clients have sent it events through a gateway since its delete, the latest at ${time} from ${senderText(events.sender)}`;
}

/** Follows the name of the stream, and gives both remedies. */
export function stillInUseText(stream: Target, events: Parameters<typeof lateEventsText>[0]): string {
  return (
    `is still in use: ${lateEventsText(events)}. ` +
    `Keep it with ${inQuotes(undeleteCommand(stream))}, which destroys nothing, or destroy its old data and these events with ${inQuotes(replaceCommand(stream))}`
  );
}

/** Quotes mark the commands in a message, and a sender must not be able to suggest one. */
export function senderText(sender: string): string {
  return printable(sender).replaceAll('`', '\\x60').replaceAll("'", '\\x27') || 'an unknown sender';
}

/** Drops the stream with the events that it has received, and frees its name for the next ones. */
export function replaceCommand(stream: Target): string {
  return `${endGraceCommand(stream)} --discard-new-writes`;
}
