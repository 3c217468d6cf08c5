/**
 * All settings of a node. They are resolved once: complete, frozen and checked together. `cli/serve/flags.ts` defines the
 * flags that set some of the fields. The others have the defaults below.
 */
import { assert } from '../../../shared/assert.js';
import type { Member, MemberId } from '../../raft/types.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import type { ReportedSetting } from '../../transport/transport.js';

export interface NodeOptions {
  /** Distinguishes this cluster from others that use the same network or bucket. Part of every handshake. */
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** `host:port` at which members and clients reach this node. Leader hints contain it. */
  readonly address: string;
  /** `host:port` of this node's metrics and status page, for the status. Absent: it has none. */
  readonly httpAddress?: string | undefined;
  /** This node's `--default-grace-period`, which it reports to the other members. */
  readonly defaultGracePeriodMs?: number | undefined;
  /** The settings whose values must be the same on all members. */
  readonly sharedSettings?: readonly ReportedSetting[];
  /** The flags and values with which a new member agrees with this one. */
  readonly joinArguments?: readonly string[];
  /** The members of the first start, including this node. Afterwards only their addresses count. */
  readonly initialMembers: readonly Member[];
  /** This node waits until a running cluster has added it. */
  readonly join: boolean;

  /** One core tick. Default 50 ms. Election timeout and heartbeat are multiples of it. */
  readonly tickMs: number;
  /** Ticks without a leader before an election, chosen at random from [n, 2n). Default 20 (1 to 2 s). */
  readonly electionTicks: number;
  /** Ticks between heartbeats. Default 4 (200 ms): five in the shortest election timeout. An idle node does little else. */
  readonly heartbeatTicks: number;
  /** A member that starts and hears no leader campaigns before its election timeout. Default true. */
  readonly campaignsAtStart: boolean;
  /** How long committed entries may gather on a busy follower (`driver/apply-pacer.ts`). 0: they never wait. */
  readonly followerApplyIntervalMs: number;

  /** The longest time for a proposal, whatever the caller's deadline. Default 10 s. */
  readonly proposalTimeoutMs: number;
  /** Limit of calls that wait for their entry. Further calls get TOO_MANY_REQUESTS. Default 10,000. */
  readonly maxPendingProposals: number;
  /** Limit of uncommitted bytes on a leader. Further calls get TOO_MANY_REQUESTS. Default 64 MiB. */
  readonly maxUncommittedBytes: number;
  /** Limit of the entries in one message to a member. A single entry always fits. At most 64 MiB, default 1 MiB. */
  readonly maxMessageBytes: number;
  /** Limit of open watches on this node. A backstop behind the quotas of the server. Default 40,000. */
  readonly maxWatches: number;
  /** Limit of one encoded command. Default 1 MiB. */
  readonly maxCommandBytes: number;

  /** A clock that is certainly wrong by more than this raises an alarm. Default 500 ms. */
  readonly clockOffsetAlarmMs: number;

  /**
   * How long this member accepts no feature that the version before does not know, from the start of its process. Its operator can go
   * back to that version meanwhile. Default 1 h.
   */
  readonly rollbackWindowMs: number;

  /** The log is compacted when it has this many entries more than `keepEntries`. Default 50,000. */
  readonly snapshotEntries: number;
  /** Entries kept behind the applied index for slow followers. Default 10,000. */
  readonly keepEntries: number;
}

export const NODE_DEFAULTS = {
  join: false,
  tickMs: 50,
  electionTicks: 20,
  heartbeatTicks: 4,
  campaignsAtStart: true,
  followerApplyIntervalMs: 25,
  proposalTimeoutMs: 10_000,
  maxPendingProposals: 10_000,
  maxUncommittedBytes: 64 * 1024 * 1024,
  maxMessageBytes: 1024 * 1024,
  maxWatches: 40_000,
  maxCommandBytes: 1024 * 1024,
  clockOffsetAlarmMs: 500,
  rollbackWindowMs: HOUR_MS,
  snapshotEntries: 50_000,
  keepEntries: 10_000,
} as const;

export type NodeSettings = Omit<NodeOptions, keyof typeof NODE_DEFAULTS> & Partial<NodeOptions>;

/** Adds defaults and checks conditions between fields. The command line has already checked single flags. */
export function resolveNodeOptions(settings: NodeSettings): NodeOptions {
  const options: NodeOptions = Object.freeze({ ...NODE_DEFAULTS, ...settings });
  assert(options.heartbeatTicks < options.electionTicks, 'heartbeatTicks must be below electionTicks');
  assert(options.maxCommandBytes <= 1024 * 1024, 'maxCommandBytes must fit one message (1 MiB)');
  assert(
    options.join || options.initialMembers.some((member) => member.id === options.memberId),
    `member ${options.memberId} is not among the initial members`,
  );
  return options;
}

/** The shortest election timeout. The watchdog and failover are measured in multiples of it. */
export function electionTimeoutMs(options: NodeOptions): number {
  return options.tickMs * options.electionTicks;
}

/** The longest time that a call may take on this node, even if its caller would wait longer. */
export function callTimeoutMs(
  { proposalTimeoutMs }: NodeOptions,
  { deadlineMs }: { readonly deadlineMs: number },
): number {
  return Math.min(deadlineMs, proposalTimeoutMs);
}
