/** The rules of the policy as an input, and the answer that contains it. */
import type { Policy } from '../../generated/plain-types.js';
import type { Policy as WirePolicy } from '../../generated/sexton/v1/Policy.js';
import { wireDuration } from '../../rpc/plain-values.js';
import { invalidArgument } from '../../shared/errors.js';
import { TEN_YEARS_MS } from '../calls/requests.js';
import { within } from '../options.js';

/** The cluster's rules for deletes. They are replicated, so that no node's flags and no client can weaken them. */
export interface PolicyRules {
  /** The grace period of a delete that names none. Default: that of the node that receives the call. At most 10 years. */
  readonly defaultGracePeriodMs?: number | undefined;
  /** A shorter grace period is raised to this one. Default 0. At most 10 years. */
  readonly minGracePeriodMs?: number | undefined;
  /** The budget: further purges within an hour wait for an admin's approval. 0: all of them do. Default: no budget. */
  readonly purgesPerHourMax?: number | undefined;
  /** How long receipts are kept. Default 400 days. 1 day to 10 years. */
  readonly receiptRetentionMs?: number | undefined;
  /**
   * Beside Parseable, a stream whose name begins with one of these stays outside the catalog, and its delete is final. The call
   * first adopts the existing ones, so large ones need a longer `timeoutMs`. It refuses a prefix that matches a foreign folder or the
   * backups. Default: the prefixes stay as they are.
   */
  readonly throwawayPrefixes?: readonly string[] | undefined;
}

/** The policy, and what the guards hold back in the whole cluster. */
export interface PolicyAnswer {
  /** Undefined: no policy is set. */
  readonly policy: Policy | undefined;
  readonly heldStreams: number;
  readonly awaitingApproval: number;
}

/** Throws INVALID_ARGUMENT for a value that the message cannot represent. */
export function wirePolicy(rules: PolicyRules): WirePolicy {
  const period = (field: string, ms: number | undefined) =>
    ms === undefined ? null : wireDuration(within(field, ms, 0, TEN_YEARS_MS));
  const { purgesPerHourMax } = rules;
  // Protobuf would turn -1 into a budget of four thousand million.
  if (purgesPerHourMax !== undefined && purgesPerHourMax >>> 0 !== purgesPerHourMax)
    throw invalidArgument(
      'purges_per_hour_max',
      `${purgesPerHourMax} is not a whole number from 0 to 4294967295`,
    );
  return {
    defaultGracePeriod: period('default_grace_period', rules.defaultGracePeriodMs),
    minGracePeriod: period('min_grace_period', rules.minGracePeriodMs),
    receiptRetention: period('receipt_retention', rules.receiptRetentionMs),
    throwawayPrefixes: [...(rules.throwawayPrefixes ?? [])],
    ...(purgesPerHourMax === undefined ? {} : { purgesPerHourMax }),
  };
}
