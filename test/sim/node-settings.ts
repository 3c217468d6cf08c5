/** The settings of a simulated node. Times are short, so that a run reaches what they delay. */
import type { NodeSettings } from '../../src/service/node/api/options.js';
import type { PurgeOptions } from '../../src/service/purge/options.js';
import type { Plan } from './plan.js';

export function nodeSettingsOf(plan: Plan, member: number, initialVoters: readonly number[]): NodeSettings {
  const addressOf = (id: number): string => `node-${id}:7401`;
  return {
    clusterId: 'simulated',
    memberId: member,
    address: addressOf(member),
    initialMembers: initialVoters.map((id) => ({ id, address: addressOf(id), directoryId: undefined })),
    join: !initialVoters.includes(member),
    tickMs: plan.tickMs,
    electionTicks: plan.electionTicks,
    heartbeatTicks: plan.heartbeatTicks,
    followerApplyIntervalMs: plan.followerApplyIntervalMs,
    snapshotEntries: plan.snapshotEntries,
    keepEntries: plan.keepEntries,
    maxMessageBytes: plan.maxMessageBytes,
    proposalTimeoutMs: 5_000,
  };
}

export const PURGE_OPTIONS: PurgeOptions = {
  transientBackoffInitialMs: 200,
  transientBackoffMaxMs: 5_000,
  blockedBackoffInitialMs: 1_000,
  blockedBackoffMaxMs: 10_000,
  quietInitialMs: 100,
  quietMaxMs: 4_000,
  streamConcurrency: 6,
  requestConcurrencyMax: 4,
  deleteBatchMax: 3,
  progressIntervalMs: 500,
  progressObjects: 1_000,
  probeIntervalMs: 60_000,
  clockMarginMs: 5_000,
};
