/** Refusals of calls, in the words that callers read. */
import type { Refusal } from '../../catalog/types.js';
import type { MemberId } from '../../raft/types.js';
import { SextonError } from '../../../shared/errors.js';

/** `because`: the reason as a clause, if it is known. */
export function noLeader(because?: string): SextonError {
  const why = because ?? 'a majority of the members must be up and connected';
  return new SextonError('NO_LEADER', `no leader is known: ${why}`);
}

/** Callers continue at `address`. Undefined: this node lags behind and does not know it yet. */
export function notLeader(leader: MemberId, address: string | undefined): SextonError {
  return new SextonError('NOT_LEADER', `member ${leader} leads`, {
    metadata: { leader_id: String(leader), ...(address === undefined ? {} : { leader_address: address }) },
  });
}

/** A refusal by the catalog, as its caller gets it. */
export function refusalError(refusal: Refusal): SextonError {
  return new SextonError(refusal.reason, refusal.message, { metadata: refusal.metadata });
}
