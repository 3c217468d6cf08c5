/** Plans `sexton cluster apply`. There is no record of progress: a repeated command looks again, and plans what is left. */
import { hostOf } from '../../../shared/host-port.js';
import { refusal } from '../failure.js';
import { generationOf } from '../names.js';
import { nextApplied } from './marks.js';
import { isRestoreUnfinished, memberAt, newestClusterId, pendingChanges } from './members.js';
import { planRunning } from './plan-running.js';
import { planFirstStart, planStartOfAll } from './plan-start.js';
import { fileSteps, mayServeUnseen, silenceText, unreachableProblems } from './preparation.js';
import { refuseUnsafe } from './refusals.js';
import type { Facts, LeaderView, Part, Plan, Wanted } from './types.js';

const RESTORE = 'sexton cluster restore';

/** Throws ClusterFailure. */
export function planApply(facts: Facts, wanted: Wanted): Plan {
  refuseUnsafe(facts, wanted);
  return withFiles(facts, wanted, planMembers(facts, wanted));
}

export function withFiles(facts: Facts, wanted: Wanted, part: Part): Plan {
  const { steps = [], problems = [], looksAgain = false, notes = [] } = part;
  return {
    steps: [...fileSteps(facts, wanted), ...steps],
    applied: nextApplied(facts.hosts, wanted),
    problems: [...unreachableProblems(facts), ...problems],
    looksAgain,
    notes,
  };
}

/** A new token or certificate may be all that the silent members lack. */
export function planForSilence(facts: Facts, wanted: Wanted): Part {
  if (fileSteps(facts, wanted).length === 0)
    return { problems: [{ message: silenceText(facts), next: 'sexton doctor' }] };
  const notes = facts.hosts.flatMap((host) => {
    const changes = pendingChanges(host, wanted);
    return changes.length === 0
      ? []
      : [`${host.name} will then restart in its turn, to change ${changes.join(', ')}.`];
  });
  return { looksAgain: true, notes };
}

function planMembers(facts: Facts, wanted: Wanted): Part {
  const { leader } = facts;
  if (leader !== undefined) {
    refuseOtherMembers(facts, leader, wanted);
    return planRunning(facts, leader, wanted, undefined);
  }
  if (facts.hosts.length === 0) return {};
  if (mayServeUnseen(facts)) return planForSilence(facts, wanted);
  if (isRestoreUnfinished(facts)) throw refusal('a restore is unfinished', RESTORE);
  const clusterId = newestClusterId(facts);
  return clusterId === undefined ? planFirstStart(facts, wanted) : planStartOfAll(facts, wanted, clusterId);
}

/** `apply` adds members, but never removes one. `leaving`: the host that `replace` takes out. Throws ClusterFailure. */
export function refuseOtherMembers(facts: Facts, leader: LeaderView, wanted: Wanted, leaving?: string): void {
  const newest = newestClusterId(facts) ?? leader.clusterId;
  if (generationOf(newest) > generationOf(leader.clusterId))
    throw refusal(
      `the cluster ${leader.clusterId} runs, although a restore has replaced it by ${newest}`,
      RESTORE,
    );
  const names = [...wanted.hosts.map(({ name }) => name), ...(leaving === undefined ? [] : [leaving])];
  const unlisted = leader.members.find((member) => !names.some((name) => memberAt(leader, name) === member));
  if (unlisted === undefined) return;
  const host = hostOf(unlisted.address);
  const newcomer = wanted.hosts.find(({ name }) => memberAt(leader, name)?.isVoter !== true)?.name;
  throw refusal(
    `member ${unlisted.id} at ${unlisted.address} is not in HOSTS, and only a person removes a member. If you have taken it out by mistake, put it back. ` +
      `If this directory is stale, run 'sexton cluster init --from ${host}'. ` +
      (newcomer === undefined
        ? `To remove it for good, run 'sexton member remove ${unlisted.id}'`
        : `To give its place to ${newcomer}, run 'sexton cluster replace ${host} ${newcomer}'`),
  );
}
