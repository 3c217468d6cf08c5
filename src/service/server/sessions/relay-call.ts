/** Both ends of RelayKeepAlives, the call that takes a batch of frames to the leader. */
import type { handleUnaryCall } from '@grpc/grpc-js';
import { ANYONE } from '../../access/roles.js';
import type {
  RelayedAnswer,
  RelayedAnswer__Output,
} from '../../../generated/sexton/raft/v1/RelayedAnswer.js';
import type { RelayedFrame, RelayedFrame__Output } from '../../../generated/sexton/raft/v1/RelayedFrame.js';
import type { RelayKeepAlivesRequest__Output } from '../../../generated/sexton/raft/v1/RelayKeepAlivesRequest.js';
import type { RelayKeepAlivesResponse } from '../../../generated/sexton/raft/v1/RelayKeepAlivesResponse.js';
import type { CallContext } from '../../node/api/calls.js';
import { ingestServiceDefinition, relayServiceDefinition } from '../../../rpc/proto.js';
import { decodeCallStatus, encodeCallStatus, fromCallError, toCallStatus } from '../../../rpc/status.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Calls } from '../grpc/calls.js';
import type { MemberCalls } from '../grpc/member-calls.js';
import {
  type ReceivedFrame,
  type Renewal,
  type RenewalDeps,
  renewalOf,
  type RenewalOutcome,
  renewAsLeader,
} from './renewal.js';

const { KeepAlive } = ingestServiceDefinition;
/** A frame may be repeated, so its outcome is never unknown. */
const REPEATABLE = { readOnly: true } as const;
const RELAY = { definition: relayServiceDefinition.RelayKeepAlives, ...REPEATABLE };

const BATCH_BYTES_TARGET = 1024 * 1024;
/** If two members disagree about the time, a session's frames count as overtaken for at most this long. */
const TRANSIT_MS_MAX = 10_000;

export type RelayMembers = Pick<MemberCalls, 'unary'>;

export interface RelayDeps extends RenewalDeps {
  readonly clock: Clock;
  readonly members: RelayMembers;
}

/** Returns the outcomes of the first frames, as many as fit into one call. A failure on the way is NO_LEADER for each. */
export async function relayTo(
  { clock, cluster, members }: RelayDeps,
  address: string,
  batch: readonly ReceivedFrame[],
  context: CallContext,
): Promise<readonly RenewalOutcome[]> {
  const renewals = batch.map((received) => renewalOf(received, clock));
  // A batch without a time counts as new, however late it arrives. An estimate is safer.
  const sendTimeMs = cluster.estimatedTimeMs();
  const request = { frames: toFrames(renewals), ...(sendTimeMs !== undefined && { sendTimeMs }) };
  try {
    const { answers } = await members.unary(RELAY, address, request, { ...context, principal: ANYONE });
    return answers.map(fromAnswer);
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    const message = `forwarded to the leader at ${address}: ${error.rawMessage}`;
    const outcome = new SextonError('NO_LEADER', message, { cause: error });
    return renewals.map(() => outcome);
  }
}

export function relayHandler(
  deps: RenewalDeps & { readonly calls: Calls },
): handleUnaryCall<RelayKeepAlivesRequest__Output, RelayKeepAlivesResponse> {
  return deps.calls.fromMember('RelayService/RelayKeepAlives', async ({ frames, sendTimeMs = Infinity }) => {
    const nowMs = deps.cluster.estimatedTimeMs() ?? 0;
    const transitMs = Math.min(Math.max(0, nowMs - sendTimeMs), TRANSIT_MS_MAX);
    const renewals = frames.map((frame) => fromFrame(frame, transitMs));
    const outcomes = await Promise.all(renewals.map((renewal) => renewAsLeader(deps, renewal)));
    return { answers: outcomes.map(toAnswer) };
  });
}

function toFrames(renewals: readonly Renewal[]): RelayedFrame[] {
  const frames: RelayedFrame[] = [];
  let bytes = 0;
  for (const { frame, heldMs, by, scope } of renewals) {
    const request = KeepAlive.requestSerialize(frame);
    frames.push({
      request,
      heldMs: Math.floor(heldMs),
      ...(by !== undefined && { owner: by }),
      ...(scope?.tenants && { tenants: { names: [...scope.tenants] } }),
      ...(scope?.namePrefixes && { namePrefixes: { names: [...scope.namePrefixes] } }),
    });
    bytes += request.length + Buffer.byteLength(JSON.stringify([by, scope]));
    if (bytes >= BATCH_BYTES_TARGET) break;
  }
  return frames;
}

function fromFrame(
  { request, heldMs, owner, tenants, namePrefixes }: RelayedFrame__Output,
  transitMs: number,
): Renewal {
  const isLimited = tenants !== null || namePrefixes !== null;
  return {
    frame: KeepAlive.requestDeserialize(request),
    heldMs: heldMs + transitMs,
    by: owner,
    scope: isLimited ? { tenants: tenants?.names, namePrefixes: namePrefixes?.names } : undefined,
  };
}

function toAnswer(outcome: RenewalOutcome): RelayedAnswer {
  return outcome instanceof SextonError
    ? { error: encodeCallStatus(toCallStatus(outcome)) }
    : { response: KeepAlive.responseSerialize(outcome) };
}

function fromAnswer({ response, error = Buffer.alloc(0) }: RelayedAnswer__Output): RenewalOutcome {
  return response === undefined
    ? fromCallError(decodeCallStatus(error), REPEATABLE)
    : KeepAlive.responseDeserialize(response);
}
