/** The steps that an operator may forget, and those that a seed chooses. */
import assert from 'node:assert/strict';
import type { Prng } from '../../sim/prng.js';
import type { Fault } from './faults.js';
import { changesVersion, type Procedure, PROCEDURES } from './order.js';
import { addAndRemove, moveOne, replaceLostDisk } from './procedures/members.js';
import { restoreInPlace } from './procedures/recoveries.js';
import { changeAuthority, changeSecret, renewCertificates, withdrawToken } from './procedures/security.js';
import { changeCredentials, moveBucket } from './procedures/store.js';
import { upgradeForGood } from './procedures/versions.js';

export interface Slip {
  readonly procedure: Procedure;
  /** Names of steps, as `Operator` takes them. Empty: the procedure is followed exactly. */
  readonly omits: readonly string[];
  /** A fault that follows from the omission itself, and that `findFaults` does not measure. */
  readonly leaves?: Fault;
  /** No member can know of this slip, so this step of the manual must fail instead. */
  readonly caughtBy?: string;
}

function slip(procedure: Procedure, step: string, fault?: readonly [string, RegExp]): Slip {
  return { procedure, omits: [step], ...(fault && { leaves: { text: fault[0], shownAs: fault[1] } }) };
}

const TWO_VOTERS = ['only two members vote', /NO_FAULT_TOLERANCE .*sexton member promote/] as const;
const DEAD_VOTER = ['a voter is gone', /MEMBER_UNREACHABLE/] as const;
const OLD_ADDRESS = ['a member has the old address', /MEMBER_UNREACHABLE|MEMBERS_DISCONNECTED/] as const;

export const SLIPS: readonly Slip[] = [
  slip(addAndRemove, 'settings'),
  slip(addAndRemove, 'start', ['the new member does not run', /is a learner/]),
  slip(addAndRemove, 'promote', TWO_VOTERS),
  slip(addAndRemove, 'remove', DEAD_VOTER),
  slip(addAndRemove, 'stop'),
  slip(replaceLostDisk, 'promote', TWO_VOTERS),
  slip(moveOne, 'restart', OLD_ADDRESS),
  slip(moveOne, 'certify'),
  slip(moveOne, 'repeat', OLD_ADDRESS),
  slip(moveBucket, 'marker', ['the new bucket has no marker', /FOREIGN_MARKER/]),
  slip(moveBucket, 'restart'),
  // While the old bucket is open, only the members' comparison can reveal the forgotten one.
  { procedure: moveBucket, omits: ['restart@one', 'close'] },
  slip(moveBucket, 'resume', ['purges stay paused', /PURGES_STOPPED .*paused/]),
  slip(changeCredentials, 'restart@one'),
  slip(renewCertificates, 'copy@one'),
  slip(changeAuthority, 'copy@one'),
  slip(changeAuthority, 'distrust@one'),
  slip(withdrawToken, 'copy@one'),
  { ...slip(withdrawToken, 'copy'), caughtBy: 'check' },
  slip(changeSecret, 'swap@one'),
  slip(changeSecret, 'remove@one'),
  slip(restoreInPlace, 'restore@one'),
  slip(restoreInPlace, 'adopt', ['a stream is missing', /RECOVERY_UNFINISHED/]),
  slip(restoreInPlace, 'finish', ['earlier deletes stay paused', /RECOVERY_UNFINISHED/]),
  slip(restoreInPlace, 'confirm', ['a delete of the recovery stays paused', /deleted during a recovery/]),
  slip(upgradeForGood, 'restart@one'),
];

export function exactly(procedure: Procedure): Slip {
  return { procedure, omits: [] };
}

export function nameOf({ procedure, omits }: Slip): string {
  return [procedure.name, ...omits].join(':');
}

/** Takes the name of a slip, or of a procedure. */
export function slipNamed(name: string): Slip {
  const procedures = new Set([...PROCEDURES, ...SLIPS.map(({ procedure }) => procedure)]);
  const all = [...Array.from(procedures, exactly), ...SLIPS];
  const found = all.find((each) => nameOf(each) === name);
  assert(found !== undefined, `--only takes: ${all.map(nameOf).join(', ')}`);
  return found;
}

/** At most `count` slips. An upgrade comes first, because the last release need not notice the others. */
export function seededSlips(prng: Prng, count: number, only?: readonly string[]): Slip[] {
  const procedures = only?.map((name) => slipNamed(name).procedure);
  const candidates = SLIPS.filter(({ procedure }) => procedures?.includes(procedure) ?? true);
  assert(candidates.length > 0, 'these procedures have no slips');
  return prng
    .shuffle(candidates)
    .slice(0, count)
    .sort((a, b) => Number(changesVersion(b.procedure)) - Number(changesVersion(a.procedure)));
}
