/**
 * The end of a stream after PURGED (P8): sweeps of its prefix, and the deletion of its record.
 *
 *   PURGED ---> sweep ---> sweep ---> forgotten
 *
 * The record is kept until the last sweep has ended and the fence of its prefix has passed (P11). Without the record, no leader
 * would know what to sweep, and the prefix would be free at once.
 */
import { laterOf } from '../../../shared/absent.js';
import { hasFeature } from '../cluster/feature-level.js';
import { refusedUntilFinish } from '../cluster/recovery.js';
import { keepHistory, removeHistory } from '../history/stored.js';
import { add } from '../limits.js';
import {
  changed,
  refused,
  settled,
  transitionOf,
  unchanged,
  type ExecutionContext,
  type Outcome,
} from '../outcome.js';
import { readCurrent, readMeta, readStreamByIncarnation } from '../queries.js';
import { refuseStream, timeText } from '../refusals.js';
import { purgeEndOf } from '../streams/milestones.js';
import { fencePrefix, forgetPrefix, maySweepPrefix } from '../streams/ownership.js';
import type { BeginSweep, ForgetStream, RecordSweep, StreamRecord, StreamSweep } from '../types.js';
import { readReceiptOf, updateReceipt } from './receipts.js';

/**
 * The time when the leader must handle a PURGED stream next: for its next sweep, otherwise to forget it. Undefined: never.
 * The sweep queue is ordered by this time.
 */
export function sweepTimeOf({ state, sweep, reusableAfterMs }: StreamRecord): number | undefined {
  if (state !== 'PURGED') return undefined;
  return sweep.nextTimeMs ?? reusableAfterMs;
}

export function beginSweep(context: ExecutionContext, command: BeginSweep): Outcome {
  const { reader, nowMs } = context;
  const before = readStreamByIncarnation(reader, command.incarnation);
  const transition = transitionOf(before, 'beginSweep');
  if (before === undefined || transition.kind !== 'update')
    return settled(transition, before, command.incarnation);
  if (before.sweep.nextTimeMs === undefined) return unchanged(before);
  // P10: an acknowledged pause applies here too, as for beginPurge.
  if (before.purge.paused || readMeta(reader).purgesPaused) {
    const refusal = refuseStream('PURGE_PENDING', before, 'is not swept: purges are paused');
    const metadata = { ...refusal.metadata, paused: before.purge.paused ? 'stream' : 'cluster' };
    return refused({ ...refusal, metadata });
  }
  const inherited = refusedUntilFinish(reader, before);
  if (inherited !== undefined) return inherited;
  if (!maySweepPrefix(reader, before)) {
    const because = `is not swept: its prefix '${before.prefix}' has been reassigned`;
    return refused(refuseStream('PREFIX_OVERLAP', before, because));
  }
  const reusableAfterMs = Math.max(purgeEndOf(before).reusableAfterMs, command.reusableAfterMs);
  if (reusableAfterMs === before.reusableAfterMs) return unchanged(before);
  return changed({
    before,
    after: { ...before, reusableAfterMs },
    event: undefined,
    current: undefined,
    writes: fencePrefix(reader, before, reusableAfterMs, nowMs),
  });
}

export function recordSweep(context: ExecutionContext, command: RecordSweep): Outcome {
  const before = readStreamByIncarnation(context.reader, command.incarnation);
  const transition = transitionOf(before, 'recordSweep');
  if (before === undefined || transition.kind !== 'update')
    return settled(transition, before, command.incarnation);
  const { sweep: old } = before;
  // If the same sweep is reported twice, the next one is not due yet, or there is none.
  if (old.nextTimeMs === undefined || context.nowMs < old.nextTimeMs) return unchanged(before);
  const sweep: StreamSweep = {
    done: old.done + 1,
    nextTimeMs: command.nextSweepTimeMs,
    objectsFound: add(old.objectsFound, command.objectsFound),
    bytesFound: add(old.bytesFound, command.bytesFound),
    newestWriteMs: laterOf(old.newestWriteMs, command.newestWriteMs),
  };
  const after = { ...before, sweep };
  const isExact = command.countsExact ?? command.objectsFound === 0;
  const isSkipped = hasFeature(context.reader, 'recovery') && !maySweepPrefix(context.reader, before);
  return changed({
    before,
    after,
    event: command.foundDataOnly ? 'RESIDUE_SWEPT' : undefined,
    current: undefined,
    writes: updateReceipt(context.reader, after, { isExact, isSkipped }),
  });
}

export function forgetStream(context: ExecutionContext, command: ForgetStream): Outcome {
  const { reader, nowMs } = context;
  const before = readStreamByIncarnation(reader, command.incarnation);
  const transition = transitionOf(before, 'forgetStream');
  if (before === undefined || transition.kind !== 'forget') return settled(transition, before);
  // P8: without the record, no leader would look for the objects of late writers.
  if (before.sweep.nextTimeMs !== undefined) {
    const refusal = refuseStream(
      'PURGE_PENDING',
      before,
      `has a sweep to come at ${timeText(before.sweep.nextTimeMs)}`,
    );
    const metadata = { ...refusal.metadata, next_sweep_ms: String(before.sweep.nextTimeMs) };
    return refused({ ...refusal, metadata });
  }
  // P11: the record carries the fence. Without it the prefix would be free at once.
  if (before.reusableAfterMs !== undefined && nowMs < before.reusableAfterMs) {
    const refusal = refuseStream(
      'PURGE_PENDING',
      before,
      `is fenced until ${timeText(before.reusableAfterMs)}: late delete requests may still arrive`,
    );
    const metadata = { ...refusal.metadata, reusable_after_ms: String(before.reusableAfterMs) };
    return refused({ ...refusal, metadata });
  }
  const isCurrent = readCurrent(reader, before.tenant, before.name)?.incarnation === before.incarnation;
  const history =
    readReceiptOf(reader, before) === undefined ? removeHistory(reader, before) : keepHistory(reader, before);
  return changed({
    before,
    after: undefined,
    event: 'FORGOTTEN',
    current: isCurrent ? 'deleted' : undefined,
    writes: [...forgetPrefix(reader, before, nowMs), ...history],
  });
}
