/** Which deletes an admin is asked to approve. The alarms and the list of streams must agree on that. */
import { firstDeadlineOf, tombstoneOf } from '../streams/milestones.js';
import type { Policy, StreamRecord } from '../types.js';
import { hasUnapprovedShortGrace } from './state.js';

/** Less than the policy's default, and nobody has reacted. A grace period that was raised to the minimum has an alarm of its own. */
export function hasShortGrace(stream: StreamRecord, policy: Policy | undefined): boolean {
  const { state, approval, hold, graceEnd, gracePeriodRaised } = stream;
  if (state !== 'DELETED' || (approval ?? hold ?? graceEnd ?? gracePeriodRaised) !== undefined) return false;
  return firstDeadlineOf(stream) - tombstoneOf(stream).deleteTimeMs < (policy?.defaultGracePeriodMs ?? 0);
}

/** Its purge waits for an approval, or its grace period raises an alarm that an approval ends. */
export function asksForApproval(stream: StreamRecord, policy: Policy | undefined): boolean {
  const isRaised = stream.hold === undefined && hasUnapprovedShortGrace(stream);
  return stream.awaitsApproval === true || isRaised || hasShortGrace(stream, policy);
}
