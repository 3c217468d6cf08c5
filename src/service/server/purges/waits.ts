/** The words for what a purge waits for, and the time at which each wait ends. Every program shows these. */
import { INHERITED_REASON } from '../../catalog/cluster/recovery.js';
import { personsPauseOf } from '../../catalog/purges/pauses.js';
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Hold, Pause, StreamRecord } from '../../catalog/types.js';
import type { PurgeWait__Output } from '../../../generated/sexton/v1/PurgeWait.js';
import type { WaitingSessions } from '../../node/api/session-api.js';
import { extensionText } from '../../node/status/extended-purges.js';
import { type LeaderFacts, type WaitKind, waitsOf } from '../../node/status/waits-for.js';
import { assertDefined } from '../../../shared/assert.js';
import { counted, shellWord, streamWord } from '../../../shared/text.js';
import { approveCommand, blockedLabel } from '../../../shared/vocabulary/deleted-stream.js';
import { stillInUseText } from '../../../shared/vocabulary/late-events.js';
import { toTimestamp } from '../convert/time.js';

const RESUME_ALL = 'sexton purge resume --all';

export const NOBODY: WaitingSessions = { count: 0, nodeIds: [], silentNodeIds: [], takenUp: [] };

interface Wait {
  readonly message: string;
  readonly endTimeMs?: number | undefined;
  /** Present if only a person can end the wait: the command for that, or '' if none is advised. */
  readonly command?: string;
}

export function toWaits(stream: StreamRecord, facts: LeaderFacts): PurgeWait__Output[] {
  return waitsOf(stream, facts).map((kind) => {
    const { message, endTimeMs, command } = describe(kind, stream, facts);
    return {
      kind: `PURGE_WAIT_KIND_${kind}`,
      message,
      endTime: toTimestamp(endTimeMs),
      needsDecision: command !== undefined,
      command: command ?? '',
    };
  });
}

function describe(kind: WaitKind, stream: StreamRecord, facts: LeaderFacts): Wait {
  const { purge, hold, laterHolds, lateEvents } = stream;
  const { purgeAfterMs } = tombstoneOf(stream);
  switch (kind) {
    case 'HOLD': {
      const more = laterHolds === undefined ? '' : `; ${counted(laterHolds.length, 'more hold')}`;
      return { message: `held ${sinceText(hold)}${more}`, command: '' };
    }
    case 'DELETED_IN_RECOVERY':
      return { message: `paused ${sinceText(purge.pause)}`, command: resumeCommand(stream) };
    case 'PAUSE':
      return { message: `paused ${sinceText(personsPauseOf(stream))}`, command: resumeCommand(stream) };
    case 'RECOVERY':
      return { message: `paused, because ${INHERITED_REASON}`, command: '' };
    case 'OUTDATED_CATALOG':
      return { message: 'all purges are paused, because the catalog is outdated', command: RESUME_ALL };
    case 'CLUSTER_PAUSE':
      // Its reason may name any stream, so only the summary has it, and not for every caller.
      return { message: 'all purges are paused', command: RESUME_ALL };
    case 'APPROVAL':
      return {
        message: "over the budget, and waits for an admin's approval",
        command: approveCommand(stream),
      };
    case 'BLOCK':
    case 'RETRY':
      return failureOf(stream, facts);
    case 'LATE_EVENTS':
      return { message: `it ${stillInUseText(stream, assertDefined(lateEvents, 'no events'))}`, command: '' };
    case 'GRACE_PERIOD':
      return { message: 'in its grace period', endTimeMs: purgeAfterMs };
    case 'EXTENSION':
      return { message: extensionText(stream), endTimeMs: purgeAfterMs };
    case 'CONSENT':
      return { message: facts.sessions?.objectionTo(stream) ?? 'a session objects' };
    case 'DRAIN':
      return nodesWait(facts.sessions?.waitingFor(stream), ' to let go of the stream');
    case 'CONFIRMATION':
      return nodesWait(facts.sessions?.waitingFor(stream), ' to confirm; the objects are removed');
    case 'LEADER':
      return { message: facts.purge.notReadyReason ?? 'the leader purges nothing at the moment' };
    case 'TURN': {
      const look = stream.state === 'DELETED' ? ' or for the end of its last look' : '';
      return { message: `it is due, and waits for its turn${look}${lastFailureText(stream)}` };
    }
    case 'REMOVAL':
      return { message: `its objects are being removed${lastFailureText(stream)}` };
  }
}

/** Before the point of no return, only the leader knows of a failure. */
function failureOf({ incarnation, purge }: StreamRecord, facts: LeaderFacts): Wait {
  const heldBack = facts.purge.heldBack.get(incarnation);
  const { blockedReason, lastError = '' } = heldBack ?? purge;
  const label = blockedReason === 'NONE' ? '' : blockedLabel(blockedReason, lastError);
  const message = [label, lastError].filter((part) => part !== '').join(': ');
  return { message, endTimeMs: heldBack?.nextTryTimeMs ?? purge.nextAttemptTimeMs };
}

function nodesWait(waiting: WaitingSessions | undefined, purpose: string): Wait {
  const { count, nodeIds, silentNodeIds, unsettledNodeIds = [], takenUp, endTimeMs } = waiting ?? NOBODY;
  const awaited = nodeIds.map((id) => {
    if (silentNodeIds.includes(id)) return `${id} (down or silent)`;
    return unsettledNodeIds.includes(id) ? `${id} (failed upload)` : id;
  });
  const sentTo = takenUp.map(({ nodeId, lastSeenTimeMs }) => `${nodeId} at ${timeText(lastSeenTimeMs)}`);
  const parts = [
    (count > 0 || sentTo.length === 0) && `waits for ${awaited.join(', ') || 'the nodes'}${purpose}`,
    unsettledNodeIds.length > 0 &&
      'until its deadline, the store may still apply a failed upload to this stream or to one that was deleted earlier',
    sentTo.length > 0 && `clients still send, last seen on ${sentTo.join(', ')}`,
  ];
  return { message: parts.filter((part) => part !== false).join('; '), endTimeMs };
}

/** The error stays in the record until an attempt makes progress. */
function lastFailureText({ purge: { lastError } }: StreamRecord): string {
  return lastError === undefined ? '' : `; the last attempt failed: ${lastError}`;
}

function sinceText(guard: Hold | Pause | undefined): string {
  const { timeMs, by, reason } = assertDefined(guard, 'the stream has no such guard');
  return `since ${timeText(timeMs)}${by === undefined ? '' : ` by ${by}`}${reason && `: ${reason}`}`;
}

function resumeCommand(stream: StreamRecord): string {
  return `sexton purge resume ${shellWord(streamWord(stream))} --incarnation ${stream.incarnation}`;
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString().replace('.000Z', 'Z');
}
