/**
 * The whole cluster guarantees a lease. While a node holds one, it may be refused only if a committed entry has ended its
 * session. A leader that was paused and deposed knows neither the renewals nor the entries of its successor.
 */
import { readSession } from '../../../src/service/catalog/queries.js';
import type { Invariant } from '../observer.js';

export const liveSessionNotRefused: Invariant = {
  name: 'a live session is not refused',
  source: 'P3',
  watch: ({ committed }, fail) => ({
    sessionRefused: ({ sessionId, refusal }) => {
      if (readSession(committed, sessionId)?.state === 'OPEN')
        fail(
          `session ${sessionId} is open, its lease is valid, and a node refuses it permanently: ${refusal}`,
        );
    },
  }),
};
