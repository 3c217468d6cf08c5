/** Every scenario, in the order of their start. The long ones come first, so that the lanes end at about the same time. */
import type { Scenario } from '../stage.js';
import { clientsNeverStop, discardNewWrites } from './clients-never-stop.js';
import {
  createdAgain,
  createdByParseable,
  defaultPrefix,
  deletedByParseable,
  outsideAscii,
} from './catalog-and-parseable.js';
import { checkDangling, checkHostname, checkUnderIngest } from './check.js';
import { deletedInUse } from './deleted-in-use.js';
import { deletedIsHidden } from './deleted-is-hidden.js';
import { deletedSecret } from './deleted-secret.js';
import { firstLook } from './first-look.js';
import { gateway, gatewayAtRest, gatewayConsole, gatewayWithoutMajority } from './gateway.js';
import { gatewayHold, guardScenario } from './guards.js';
import { healthyDelete } from './healthy-delete.js';
import { heldRetention } from './held-retention.js';
import { leaderKilled } from './leader-killed.js';
import { nameAgain } from './name-again.js';
import { ingestKilled, queryKilled } from './node-outage.js';
import { nodesComeAndGo } from './nodes-come-and-go.js';
import { partsAway } from './parts-away.js';
import { recreated } from './reborn.js';
import { residue, staleNode } from './residue.js';
import { routineWork } from './routine-work/routine-work.js';
import { sameAnswers } from './same-answers.js';
import { standalone, standaloneHelperAway } from './standalone.js';
import { statisticsExpire } from './statistics-expire.js';
import { throwaway } from './throwaway.js';
import { undelete, undeleteTooLate } from './undelete.js';

export const SCENARIOS: readonly Scenario[] = [
  partsAway('distributed'),
  checkUnderIngest,
  undelete,
  clientsNeverStop,
  discardNewWrites,
  recreated,
  residue,
  staleNode,
  outsideAscii,
  createdByParseable,
  deletedByParseable,
  defaultPrefix,
  createdAgain,
  gateway,
  gatewayHold,
  gatewayConsole,
  guardScenario('distributed', 'restore'),
  partsAway('standalone'),
  guardScenario('standalone', 'restore'),
  firstLook,
  healthyDelete,
  undeleteTooLate,
  deletedInUse('distributed'),
  deletedInUse('standalone'),
  nameAgain,
  heldRetention('standalone'),
  heldRetention('distributed'),
  statisticsExpire('standalone'),
  statisticsExpire('distributed'),
  checkDangling,
  checkHostname,
  gatewayWithoutMajority,
  routineWork,
  nodesComeAndGo('discover'),
  ingestKilled,
  queryKilled,
  nodesComeAndGo('flags'),
  standaloneHelperAway,
  sameAnswers,
  standalone,
  leaderKilled,
  guardScenario('distributed', 'hold'),
  guardScenario('distributed', 'pause'),
  guardScenario('standalone', 'hold'),
  guardScenario('standalone', 'pause'),
  gatewayAtRest,
  deletedSecret('distributed'),
  deletedIsHidden,
  throwaway,
  deletedSecret('standalone'),
];
