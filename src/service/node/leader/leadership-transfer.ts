/** Transfers leadership on request, and before an orderly stop, so that the cluster does not have to wait for an election. */
import type { MemberId, Term } from '../../raft/types.js';
import { delay, type Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import type { RaftCore } from '../../raft/core.js';
import type { Driver } from '../driver/driver.js';
import type { MemberServices } from '../membership/member-services.js';
import { electionTimeoutMs, type NodeOptions } from '../api/options.js';

/** A refused transfer costs at most one election timeout. Then it can be repeated. */
const RETRY_MS = 1_000;

export interface LeadershipTransferDeps {
  readonly core: RaftCore;
  readonly driver: Pick<Driver, 'feed'>;
  readonly membership: Pick<MemberServices, 'changes' | 'successors' | 'whyCannotServe'>;
  readonly options: NodeOptions;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onLeaderChanged: (listener: () => void) => () => void;
}

/** On the leader only. NOT_A_VOTER, MEMBER_NOT_FOUND, TRANSFER_FAILED. */
export async function transferLeadership(
  deps: LeadershipTransferDeps,
  target: MemberId | undefined,
  deadlineMs: number,
): Promise<{ readonly leaderId: MemberId; readonly term: Term }> {
  const { core, membership, options } = deps;
  const self = options.memberId;
  const { term } = core;
  // Both answers come from this node's own state, which is outdated if the node was deposed without knowing it.
  if (target === self || begin(deps, target) !== undefined) {
    await membership.changes.confirmLead(Math.min(deadlineMs, options.proposalTimeoutMs));
    if (target === self) return { leaderId: self, term };
    const refusal = begin(deps, target);
    if (refusal !== undefined) throw refusal;
  }
  const hasResult = (): boolean => core.term > term && core.leader !== undefined;
  const endMs = deps.clock.monotonicMs() + Math.min(deadlineMs, options.proposalTimeoutMs);
  await until(deps, hasResult, Math.min(deadlineMs, 2 * electionTimeoutMs(options)));
  // The target has begun its election, which takes longer on slow disks.
  if (core.term > term) await until(deps, hasResult, Math.max(0, endMs - deps.clock.monotonicMs()));
  const { leader } = core;
  if (leader === undefined || leader === self) {
    const state = leader === self ? 'the old leader continues' : 'an election is in progress';
    throw failedForNow(`the target did not take over in time; ${state}`);
  }
  return { leaderId: leader, term: core.term };
}

/**
 * Transfers to the most up-to-date voter that can serve. If there is none, the core chooses among those that an election could choose.
 * Returns when another member leads, or after two election timeouts.
 */
export async function handOver(deps: LeadershipTransferDeps): Promise<void> {
  const { core, driver, membership, options, logger } = deps;
  // The core refuses if this node does not lead, or is the only voter that works.
  if (driver.feed({ kind: 'transferLeadership', target: membership.successors()[0] }).kind !== 'done') return;
  const moved = await until(
    deps,
    () => core.role !== 'leader' && core.leader !== undefined,
    2 * electionTimeoutMs(options),
  );
  logger.info(
    { moved, leader: core.leader },
    moved ? 'leadership handed over before the stop' : 'no member took the leadership over in time',
  );
}

/** Returns the refusal, or undefined if the transfer has begun. */
function begin(
  { core, driver, membership }: LeadershipTransferDeps,
  chosen: MemberId | undefined,
): SextonError | undefined {
  const target = chosen ?? membership.successors()[0];
  if (target === undefined)
    return failedForNow('no other voter answers, can store and can use the object store');
  const peer = core.status().peers.find(({ id }) => id === target);
  if (peer === undefined) return new SextonError('MEMBER_NOT_FOUND', `there is no member ${target}`);
  if (core.configuration.learners.some(({ id }) => id === target))
    return new SextonError('NOT_A_VOTER', `member ${target} is a learner, and only a voter can lead`);
  const obstacle = membership.whyCannotServe(target);
  // A member that answers may be ready soon. It is useless to wait for a silent one.
  if (obstacle !== undefined)
    return peer.recentlyActive ? failedForNow(obstacle) : new SextonError('TRANSFER_FAILED', obstacle);
  const outcome = driver.feed({ kind: 'transferLeadership', target });
  if (outcome.kind === 'done') return undefined;
  return failedForNow(outcome.kind === 'refused' ? outcome.cause : 'this node no longer leads');
}

function failedForNow(message: string): SextonError {
  return new SextonError('TRANSFER_FAILED', message, { retryAfterMs: RETRY_MS });
}

/** Waits for a condition on role, term or leader. */
async function until(
  { clock, onLeaderChanged }: LeadershipTransferDeps,
  condition: () => boolean,
  timeoutMs: number,
): Promise<boolean> {
  if (condition()) return true;
  const timeout = new AbortController();
  const unsubscribe = onLeaderChanged(() => {
    if (condition()) timeout.abort();
  });
  try {
    await delay(clock, timeoutMs, timeout.signal).catch(() => undefined);
    return condition();
  } finally {
    unsubscribe();
  }
}
