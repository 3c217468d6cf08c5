/** A standalone Parseable empties the folder of a stream as soon as its drain begins. Sexton counts those objects only at the end. */
import type { Stream } from '../../client/index.js';

export const MAY_BE_EMPTIED = 'if Parseable is standalone, it may already have emptied the folder';

/** Whether data may be gone although the purge has counted no deleted object. Parseable never uses the default prefix. */
export function mayBeEmptied({ state, prefix, incarnation }: Stream): boolean {
  return state === 'PURGING' && !prefix.endsWith(`/${incarnation}/`);
}
