/** The procedures, and the order that a seed gives them. */
import type { Prng } from '../../sim/prng.js';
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
import type { Stage } from './procedures/stage.js';
import { goBack, upgrade, upgradeForGood } from './procedures/versions.js';

export type Procedure = (stage: Stage) => Promise<void>;

const VERSIONS = [upgrade, goBack, upgrade, goBack, upgradeForGood];
/** Each pair follows the same steps of the manual. */
const MEMBERS = [
  [addAndRemove, addAndRemove],
  [replaceLostDisk, replaceRevertedDisk],
  [moveOne, moveOne],
  [moveAll, moveAll],
];
const RECOVERIES = [
  lostMajority,
  restoreInPlace,
  restoreOnNewMachines,
  rollbackAndContinue,
  rollbackAndRestore,
  staleSurvivor,
];

export const PROCEDURES: readonly Procedure[] = [...new Set([...VERSIONS, ...MEMBERS.flat(), ...RECOVERIES])];

/**
 * Recoveries follow the last upgrade, because the manual describes this version, and a restored cluster cannot go back. So does
 * one of each pair. The other may come at any time.
 */
export function seededOrder(prng: Prng): Procedure[] {
  const pairs = MEMBERS.map((pair) => prng.shuffle(pair));
  const order = [...VERSIONS, ...prng.shuffle([...RECOVERIES, ...pairs.flatMap((pair) => pair.slice(0, 1))])];
  for (const procedure of pairs.flatMap((pair) => pair.slice(1)))
    order.splice(prng.between(0, order.length), 0, procedure);
  return order;
}

export function changesVersion(procedure: Procedure): boolean {
  return VERSIONS.includes(procedure);
}
