/** What the command line says about a deleted stream that still gets events. */
import type { Stream } from '../../client/index.js';
import { lateEventsText, replaceCommand } from '../../shared/late-events.js';
import { undeleteCommand } from '../../shared/undelete-command.js';

/** Undefined: no gateway has recorded events, or an operator has decided about them. */
export function inUseText(stream: Stream): string | undefined {
  const { state, purge } = stream;
  if (state !== 'DELETED' || purge?.lateEvents === undefined || purge.discardNewWrites) return undefined;
  return (
    `is still in use: ${lateEventsText(purge.lateEvents)}. ` +
    `Keep it with '${undeleteCommand(stream)}', or purge it with these events: '${replaceCommand(stream)}'`
  );
}
