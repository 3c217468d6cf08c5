/** Transfers leadership on request, and before an orderly stop, so that the cluster does not have to wait for an election. */
import type { MemberId, Term } from '../../raft/types.js';
import { delay, type Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { RaftCore } from '../../raft/core.js';
import type { Driver } from '../driver/driver.js';
import type { Reads } from '../driver/reads.js';
import { electionTimeoutMs, type NodeOptions } from '../api/options.js';

/** A refused transfer costs at most one election timeout. Then it can be repeated. */
const RETRY_MS = 1_000;

export interface LeadershipTransferDeps {
  readonly core: RaftCore;
  readonly driver: Pick<Driver, 'feed'>;
  readonly reads: Pick<Reads, 'read'>;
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
  const { core, driver, options } = deps;
  const self = options.memberId;
  const { term } = core;
  // Both answers come from this node's own state, which is outdated if the node was deposed without knowing it.
  if (target === self || targetProblem(core, target) !== undefined)
    await confirmLead(deps, Math.min(deadlineMs, options.proposalTimeoutMs));
  const problem = targetProblem(core, target);
  if (problem !== undefined) throw problem;
  if (target === self) return { leaderId: self, term };
  const outcome = driver.feed({ kind: 'transferLeadership', target });
  if (outcome.kind !== 'done') {
    const cause = outcome.kind === 'refused' ? outcome.cause : 'this node no longer leads';
    throw new SextonError('TRANSFER_FAILED', `not started: ${cause}`, {
      retryAfterMs: RETRY_MS,
    });
  }
  const hasResult = (): boolean => core.term > term && core.leader !== undefined;
  const endMs = deps.clock.monotonicMs() + Math.min(deadlineMs, options.proposalTimeoutMs);
  await until(deps, hasResult, Math.min(deadlineMs, 2 * electionTimeoutMs(options)));
  // The target has begun its election, which takes longer on slow disks.
  if (core.term > term) await until(deps, hasResult, Math.max(0, endMs - deps.clock.monotonicMs()));
  const { leader } = core;
  if (leader === undefined || leader === self) {
    const state = leader === self ? 'the old leader continues' : 'an election is in progress';
    throw new SextonError('TRANSFER_FAILED', `the target did not take over in time; ${state}`, {
      retryAfterMs: RETRY_MS,
    });
  }
  return { leaderId: leader, term: core.term };
}

/** Transfers to the most up-to-date voter. Returns when another member leads, or after two election timeouts. */
export async function handOver(deps: LeadershipTransferDeps): Promise<void> {
  const { core, driver, options, logger } = deps;
  if (core.role !== 'leader' || core.configuration.voters.length === 1) return;
  if (driver.feed({ kind: 'transferLeadership', target: undefined }).kind !== 'done') return;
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

async function confirmLead({ core, reads }: LeadershipTransferDeps, timeoutMs: number): Promise<void> {
  const { term } = core;
  await reads.read(timeoutMs);
  if (core.role === 'leader' && core.term === term) return;
  throw new SextonError('NOT_LEADER', `this node no longer leads in term ${term}`);
}

function targetProblem(core: RaftCore, target: MemberId | undefined): SextonError | undefined {
  const { voters, learners } = core.configuration;
  if (target === undefined || voters.some((member) => member.id === target)) return undefined;
  return learners.some((member) => member.id === target)
    ? new SextonError('NOT_A_VOTER', `member ${target} is a learner; promote it first`)
    : new SextonError('MEMBER_NOT_FOUND', `there is no member ${target}`);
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
