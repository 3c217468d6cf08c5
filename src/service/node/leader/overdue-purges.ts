/**
 * Raises PURGE_OVERDUE, unless another alarm gives the cause. It keeps no state, and reads two measurements:
 *
 *   how long a wait for sessions has lasted (`purge-waits.ts`)      the alarm names the node
 *   how long work has made no progress (`service/purge/idle-times.ts`)      the alarm names the last error, or catches repeated waits
 */
import type { SessionRecord } from '../../catalog/types.js';
import type { PurgeStatus, StalledWork } from '../../purge/purge-status.js';
import { qualifiedName } from '../../../shared/text.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { AlarmView } from '../api/alarm.js';
import { durationText, some } from './alarm-text.js';
import type { NodeAnswers, SessionCondition } from './node-watch.js';
import type { PurgeWait } from './purge-waits.js';
import type { SessionLeases } from './session-leases.js';

/** A drain or a confirmation takes up to one upload deadline. It is overdue after two deadlines and this much more. */
const OVERDUE_SLACK_MS = 60_000;
/** A wait with a known cause is shown after this time: a veto, a failed delete, or a gateway that has crashed. */
const SHOWN_AFTER_MS = 60_000;
const UNREPORTED = 'its session has not reported that it is done with the stream; see the log of its program';
const POSTPONED =
  'its lease has ended, but its session is kept for up to 5 min longer, because many other nodes have renewed late and may be reconnecting. This wait ends by itself';

export interface WaitFacts {
  readonly waits: readonly PurgeWait[];
  readonly nodes: NodeAnswers;
  readonly leases: SessionLeases;
  readonly nowMs: number;
}

interface Awaited extends SessionCondition {
  readonly record: SessionRecord;
  /** Why the session delays this stream. Undefined: its holder gives no cause. */
  readonly problem: string | undefined;
}

interface Cause {
  readonly nodeId: string;
  readonly text: string;
}

export function overdueAlarms(facts: WaitFacts, { stopKind, stalled }: PurgeStatus): readonly AlarmView[] {
  // While all purges are stopped, the alarm about that has the cause.
  if (stopKind !== undefined) return [];
  const hidesWaits = stalled.length > 0 && areWaitsExplained(facts);
  const texts = [
    ...lateWaits(facts),
    ...stalled.filter(({ waitsForNodes }) => !(waitsForNodes && hidesWaits)).map(stalledText),
  ];
  if (texts.length === 0) return [];
  return [{ kind: 'PURGE_OVERDUE', memberId: undefined, message: some(texts), raisedMs: undefined }];
}

/** Whether this alarm or another one names a node that purges wait for. */
export function areWaitsExplained(facts: WaitFacts): boolean {
  return facts.nodes.explainsWaits() || lateWaits(facts).length > 0;
}

function lateWaits(facts: WaitFacts): readonly string[] {
  return facts.waits.flatMap((wait) => {
    const { stream, need, waitedMs } = wait;
    if (waitedMs < SHOWN_AFTER_MS) return [];
    const sessions = awaitedBy(facts, wait);
    const cause =
      need === 'consent'
        ? lastingObjection(sessions)
        : (lateSession(sessions, waitedMs) ?? abandonedGateway(facts, sessions));
    if (cause === undefined) return [];
    return `the purge of ${qualifiedName(stream)} has waited at least ${durationText(waitedMs)} for ${cause.nodeId}: ${cause.text}`;
  });
}

function awaitedBy({ nodes, leases, nowMs }: WaitFacts, { stream, sessions }: PurgeWait): readonly Awaited[] {
  return sessions.flatMap(({ id, problem }) => {
    const record = leases.get(id);
    if (record === undefined) return [];
    const condition = nodes.conditionOf(record, stream);
    const kept = leases.isPostponed(id, nowMs) ? POSTPONED : undefined;
    return { record, problem: problem ?? condition.whyUnconfirmed ?? kept, ...condition };
  });
}

function lastingObjection(sessions: readonly Awaited[]): Cause | undefined {
  const objector = sessions.find(({ workingMs }) => workingMs >= SHOWN_AFTER_MS);
  return objector && causeOf(objector);
}

function lateSession(sessions: readonly Awaited[], waitedMs: number): Cause | undefined {
  const isExplained = sessions.some(({ isStalled }) => isStalled);
  const late = sessions.find(({ record, problem, workingMs }) => {
    if (problem !== undefined) return workingMs > 0;
    // A node that has recovered needs its time again.
    const limitMs = 2 * record.uploadDeadlineMs + OVERDUE_SLACK_MS;
    return waitedMs > limitMs && workingMs > limitMs && !isExplained;
  });
  return late && causeOf(late);
}

/** The gateway's session without a holder that ends last. The wait for a dead writer is routine, and `purge list` shows its end. */
function abandonedGateway({ leases, nowMs }: WaitFacts, sessions: readonly Awaited[]): Cause | undefined {
  if (sessions.some(({ isStalled }) => isStalled)) return undefined;
  const [last] = sessions
    .filter(({ isAbandoned }) => isAbandoned)
    .map(({ record: { id, nodeId } }) => ({ nodeId, endsInMs: leases.goneInMs(id, nowMs) }))
    .sort((a, b) => b.endsInMs - a.endsInMs);
  return last && { nodeId: last.nodeId, text: abandonedText(last.endsInMs) };
}

function causeOf({ record, problem, objection }: Awaited): Cause {
  return { nodeId: record.nodeId, text: problem ?? objection ?? UNREPORTED };
}

function abandonedText(endsInMs: number): string {
  const minutes = Math.max(1, Math.ceil(endsInMs / MINUTE_MS));
  return (
    'that program has left a session open, or closed it with an upload of unknown outcome, and its last writes may still arrive. ' +
    `This wait ends by itself in about ${minutes} min`
  );
}

function stalledText({ stream, idleMs, waitsForNodes, lastError }: StalledWork): string {
  const work = stream.state === 'PURGED' ? 'sweep' : 'purge';
  const cause = waitsForNodes
    ? "it waits for nodes, which 'sexton purge list' names; check whether one of them keeps restarting"
    : (lastError ??
      'the object store may not be answering, or other work may be stuck ahead of it; see the log of the leader');
  return `the ${work} of ${qualifiedName(stream)} has made no progress for ${durationText(idleMs)}: ${cause}`;
}
