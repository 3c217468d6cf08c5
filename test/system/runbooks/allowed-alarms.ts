/**
 * The alarms that each procedure may raise when it is followed exactly. An alarm belongs here only if it is true, and the procedure or
 * its accident cannot avoid the cause. Any other is a fault of the product.
 */
import type { AlarmKind } from '../../../src/service/node/api/alarm.js';
import { assertDefined } from '../../../src/shared/assert.js';
import type { Procedure } from './order.js';
import {
  addAndRemove,
  moveAll,
  moveOne,
  replaceLostDisk,
  replaceRevertedDisk,
} from './procedures/members.js';
import {
  lostMajority,
  restoreInPlace,
  restoreOnNewMachines,
  rollbackAndContinue,
  rollbackAndRestore,
  staleSurvivor,
} from './procedures/recoveries.js';
import { changeAuthority, changeSecret, renewCertificates, withdrawToken } from './procedures/security.js';
import { changeCredentials, moveBucket } from './procedures/store.js';
import { goBack, upgrade, upgradeForGood } from './procedures/versions.js';

/** The machine that runs the test may be busy at any time. */
export const ALWAYS_ALLOWED: readonly AlarmKind[] = ['DISK_SLOW'];

/** A member is down for more than two election timeouts, and then has to catch up. */
const MEMBER_DOWN = ['MEMBER_UNREACHABLE', 'NO_FAULT_TOLERANCE', 'MEMBER_BEHIND'] as const;
/** A member before 1.2.0 cannot confirm the leader's bucket, so purges stop for the moment in which a restarted member is compared. */
const MIXED_VERSIONS = [...MEMBER_DOWN, 'PURGES_STOPPED'] as const;
/** The catalog has gone back in time. A delete during the recovery can become due before the operator confirms it. */
const RECOVERY = [
  ...MEMBER_DOWN,
  'PURGES_PAUSED_AFTER_RESTORE',
  'RECOVERY_UNFINISHED',
  'PURGE_OVERDUE',
] as const;

const ALLOWED = new Map<Procedure, readonly AlarmKind[]>([
  [addAndRemove, []],
  [replaceLostDisk, MEMBER_DOWN],
  [replaceRevertedDisk, MEMBER_DOWN],
  // A member with the old address cannot reach the moved one.
  [moveOne, [...MEMBER_DOWN, 'MEMBERS_DISCONNECTED']],
  // A client that is restarted with the new addresses cannot close its session at the old ones.
  [moveAll, [...MEMBER_DOWN, 'PURGE_OVERDUE']],
  [upgrade, MIXED_VERSIONS],
  [goBack, MIXED_VERSIONS],
  [upgradeForGood, MIXED_VERSIONS],
  [changeCredentials, MEMBER_DOWN],
  // The procedure pauses purges, and the members have different buckets until the last restart.
  [moveBucket, [...MEMBER_DOWN, 'PURGES_STOPPED', 'SETTINGS_DIFFER', 'STORAGE_NOT_READY']],
  // The procedure begins with certificates that expire soon.
  [renewCertificates, ['CERTIFICATE_EXPIRING']],
  [changeAuthority, []],
  [withdrawToken, []],
  // The cluster restarts to get a secret, and to lose it again.
  [changeSecret, MEMBER_DOWN],
  [restoreInPlace, RECOVERY],
  [restoreOnNewMachines, RECOVERY],
  [lostMajority, RECOVERY],
  [staleSurvivor, RECOVERY],
  [rollbackAndRestore, RECOVERY],
  [rollbackAndContinue, RECOVERY],
]);

export function allowedAlarms(procedure: Procedure): readonly AlarmKind[] {
  return assertDefined(ALLOWED.get(procedure), `the alarms that ${procedure.name} may raise`);
}
