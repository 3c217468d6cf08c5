/**
 * P14: an event that a gateway has acknowledged for a DELETED stream is purged only by an operator's decision. The gateway records
 * the first one before it forwards it. The log therefore orders that record and the point of no return, and the later one is refused.
 */
import {
  annotated,
  refused,
  settled,
  transitionOf,
  unchanged,
  type ExecutionContext,
  type Outcome,
} from '../outcome.js';
import { readStream } from '../queries.js';
import { etagMismatch, refuseStream } from '../refusals.js';
import type { LateEvents, RecordLateEvents, StreamRecord } from '../types.js';
import { tombstoneOf } from './milestones.js';

export function recordLateEvents({ reader, nowMs }: ExecutionContext, command: RecordLateEvents): Outcome {
  const found = readStream(reader, command);
  if (!found.ok) return refused(found.refusal);
  const { stream } = found;
  const transition = transitionOf(stream, command.kind);
  if (transition.kind !== 'update') return settled(transition, stream);
  if (command.tombstoneRevision !== stream.tombstoneRevision) return refused(etagMismatch(stream));
  const timeMs = Math.max(nowMs - command.ageMs, tombstoneOf(stream).deleteTimeMs);
  const known = stream.lateEvents ?? { firstTimeMs: timeMs, latestTimeMs: timeMs, sender: command.sender };
  // The records of two gateways may arrive in any order.
  const lateEvents = {
    firstTimeMs: Math.min(known.firstTimeMs, timeMs),
    latestTimeMs: Math.max(known.latestTimeMs, timeMs),
    sender: timeMs > known.latestTimeMs ? command.sender : known.sender,
  };
  const isKnown =
    stream.lateEvents !== undefined && timeMs >= known.firstTimeMs && timeMs <= known.latestTimeMs;
  return isKnown ? unchanged(stream) : annotated(stream, { lateEvents });
}

/** The events that keep a stream from its point of no return. */
export function undecidedEventsOf({ state, lateEvents, purge }: StreamRecord): LateEvents | undefined {
  return state === 'DELETED' && !purge.discardNewWrites ? lateEvents : undefined;
}

export function refusedWhileInUse(stream: StreamRecord): Outcome | undefined {
  if (undecidedEventsOf(stream) === undefined) return undefined;
  return refused(refuseStream('PURGE_PENDING', stream, 'has received events since its delete'));
}
