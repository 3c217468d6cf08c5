/** Converts session messages to the client's own types. The rules are those of `streams.ts`. */
import type { Session__Output } from '../../generated/sexton/v1/Session.js';
import { durationMs, enumName, timeMs } from './streams.js';
import { SESSION_STATES } from '../../shared/enum-names.js';
import type { Session } from '../types.js';

export function toSession(wire: Session__Output): Session {
  return {
    sessionId: wire.sessionId,
    nodeId: wire.nodeId,
    state: enumName(wire.state, 'SESSION_STATE_', SESSION_STATES) ?? 'UNKNOWN',
    ttlMs: durationMs(wire.ttl) ?? 0,
    uploadDeadlineMs: durationMs(wire.uploadDeadline) ?? 0,
    openedRevision: wire.openedRevision,
    drainedRevision: wire.drainedRevision,
    leaseRemainingMs: durationMs(wire.leaseRemaining),
    openTimeMs: timeMs(wire.openTime),
    waitingPurges: wire.waitingPurges,
    takenUpStreams: wire.takenUpStreams,
    libraryLevel: wire.libraryLevel,
  };
}
