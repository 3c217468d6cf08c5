/** What the command line says about a deleted stream that still gets events. */
import type { Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { stillInUseText } from '../../shared/vocabulary/late-events.js';
import { qualifiedName } from '../../shared/text.js';

/** Undefined: no gateway has recorded events, or an operator has decided about them. */
function inUseText(stream: Stream): string | undefined {
  const { state, purge } = stream;
  if (state !== 'DELETED' || purge?.lateEvents === undefined || purge.discardNewWrites) return undefined;
  return stillInUseText(stream, purge.lateEvents);
}

/** No wait can end that. Throws PURGE_PENDING. */
export function refuseWhileInUse(stream: Stream): void {
  const inUse = inUseText(stream);
  if (inUse !== undefined) throw new SextonError('PURGE_PENDING', `${qualifiedName(stream)} ${inUse}`);
}
