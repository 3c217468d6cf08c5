/** Holds, the policy, approvals and receipts. The node that receives a call answers it. */
import { hasPermission } from '../../access/roles.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { RetryPurge, SetPolicy, SetPurgePaused } from '../../catalog/types.js';
import type { NodeApi } from '../../node/api/node-api.js';
import { SextonError } from '../../../shared/errors.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { Caller } from '../grpc/call-scope.js';
import type { HandlersOf } from '../grpc/handlers.js';
import { answerWith, write } from '../streams/write.js';
import { listHistory } from './history.js';
import {
  fromAmendReceipt,
  fromApprovePurge,
  fromEndGracePeriod,
  fromGetPolicy,
  fromHoldStream,
  fromListReceipts,
  fromRecordLateEvents,
  fromReleaseHold,
  fromSetPolicy,
  toPolicy,
  toPolicyAnswer,
  toReceipt,
} from './messages.js';

export function guardHandlers({
  streams,
  purges,
}: Pick<NodeApi, 'streams' | 'purges'>): HandlersOf<
  | 'HoldStream'
  | 'ReleaseHold'
  | 'ApprovePurge'
  | 'EndGracePeriod'
  | 'GetPolicy'
  | 'SetPolicy'
  | 'AmendReceipt'
  | 'RecordLateEvents'
  | 'ListReceipts'
  | 'ListHistory'
> {
  return {
    HoldStream: async (request, call) => ({
      ...answerWith(await write(streams, fromHoldStream(request), call)),
      note: '',
    }),
    ReleaseHold: async (request, call) => ({
      ...answerWith(await write(streams, fromReleaseHold(request), call)),
      note: '',
    }),
    ApprovePurge: async (request, call) => answerWith(await write(purges, fromApprovePurge(request), call)),
    EndGracePeriod: async (request, call) =>
      answerWith(await write(purges, fromEndGracePeriod(request), call)),
    GetPolicy: async (request, call) => toPolicyAnswer(await purges.getGuards(fromGetPolicy(request), call)),
    SetPolicy: async (request, call) => {
      await write(purges, await readableByAll(purges, fromSetPolicy(request), call), call);
      // A write returns when this node has applied it.
      return { policy: toPolicy(await purges.getGuards('local', call)), note: '' };
    },
    AmendReceipt: async (request, call) => {
      await write(purges, fromAmendReceipt(request), call);
      return {};
    },
    RecordLateEvents: async (request, call) =>
      answerWith(await write(purges, fromRecordLateEvents(request), call)),
    ListHistory: (request, call) => listHistory(purges, request, call),
    ListReceipts: async (request, call) => {
      const { query, matches, consistency, nextToken } = fromListReceipts(request);
      const page = await purges.listReceipts(
        { ...query, select: (receipt) => isInScope(call.principal.streams, receipt) && matches(receipt) },
        consistency,
        call,
      );
      return { receipts: page.receipts.map(toReceipt), nextPageToken: nextToken(page) };
    },
  };
}

/** S9: a member of the last release could not read an entry with throwaway prefixes. Below their level, the policy has no prefix to remove. */
async function readableByAll(
  purges: NodeApi['purges'],
  request: WriteRequest<SetPolicy>,
  caller: Caller,
): Promise<WriteRequest<SetPolicy>> {
  const { throwawayPrefixes, ...withoutPrefixes } = request.command;
  if (throwawayPrefixes === undefined) return request;
  try {
    // The repetition of a request would fail its own etag.
    await purges.validate({ ...request.command, ifRevision: undefined }, caller);
    return request;
  } catch (error) {
    const isTooEarly = error instanceof SextonError && error.reason === 'FEATURE_NOT_ENABLED';
    if (!isTooEarly || throwawayPrefixes.length > 0) throw error;
    return { ...request, command: withoutPrefixes };
  }
}

/** Adds the caller's role to a command that the policy may reserve for admins. Apply decides, because the policy may change meanwhile. */
export function withRole<Command extends RetryPurge | SetPurgePaused>(
  request: WriteRequest<Command>,
  { principal }: Caller,
): WriteRequest<Command> {
  return hasPermission(principal, 'administer')
    ? request
    : { ...request, command: { ...request.command, isNotAdmin: true } };
}
