/**
 * Calls that only the leader can answer. Any node accepts them. If this node leads, it answers; otherwise it
 * forwards the call to the leader. A call is forwarded only once: while leadership moves, forwarding again
 * could go in circles. Instead the call is refused, and the caller tries again.
 */
import type { MethodDefinition } from '@grpc/grpc-js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import { noLeader, notLeader } from '../../node/driver/refusals.js';
import { SextonError } from '../../../shared/errors.js';
import type { ServedMethod } from '../methods.js';
import type { CallScope } from './call-scope.js';
import type { MemberCalls } from './member-calls.js';

export class LeaderRouter {
  readonly #cluster: ClusterApi;
  readonly #members: Pick<MemberCalls, 'unary'>;

  constructor(cluster: ClusterApi, members: Pick<MemberCalls, 'unary'>) {
    this.#cluster = cluster;
    this.#members = members;
  }

  /** True when this node believes that it leads. To be certain, confirm it with a majority. */
  get isLeader(): boolean {
    return this.#cluster.leaderHint()?.id === this.#cluster.memberId;
  }

  /** `answer` resolves to undefined when this node does not lead. */
  async call<Response>(
    { definition, permission }: ServedMethod,
    request: unknown,
    call: CallScope,
    answer: () => Promise<Response | undefined>,
  ): Promise<Response> {
    const own = await answer();
    if (own !== undefined) return own;
    const address = this.#otherLeader(call);
    const method = {
      definition: definition as MethodDefinition<unknown, Response>,
      readOnly: permission === 'read',
    };
    return this.#members.unary(method, address, request, call).catch((error: unknown) => {
      throw forwardingError(error, address);
    });
  }

  /** The address to forward a call to. */
  #otherLeader(call: CallScope): string {
    const leader = this.#cluster.leaderHint();
    if (leader === undefined || leader.id === this.#cluster.memberId) {
      throw noLeader(this.#cluster.whyNoLeader());
    }
    if (call.isForwarded || leader.address === undefined) throw notLeader(leader.id, leader.address);
    return leader.address;
  }
}

/**
 * Leaves an error from the leader as it is. An error on the way to the leader gets a message that says so.
 */
function forwardingError(error: unknown, address: string): unknown {
  if (!(error instanceof SextonError) || error.metadata['grpc_code'] === undefined) return error;
  const { reason, rawMessage, metadata, cause } = error;
  return new SextonError(reason, `forwarded to the leader at ${address}: ${rawMessage}`, { metadata, cause });
}
