/** The methods of StorageService about the policy, approvals and receipts. The node that receives a call answers it. */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import { hasPermission } from '../../access/roles.js';
import { isInScope } from '../../catalog/sessions/scope.js';
import type { RetryPurge, SetPurgePaused } from '../../catalog/types.js';
import type { AmendReceiptRequest__Output } from '../../generated/sexton/v1/AmendReceiptRequest.js';
import type { AmendReceiptResponse } from '../../generated/sexton/v1/AmendReceiptResponse.js';
import type { ApprovePurgeRequest__Output } from '../../generated/sexton/v1/ApprovePurgeRequest.js';
import type { ApprovePurgeResponse } from '../../generated/sexton/v1/ApprovePurgeResponse.js';
import type { GetPolicyRequest__Output } from '../../generated/sexton/v1/GetPolicyRequest.js';
import type { GetPolicyResponse } from '../../generated/sexton/v1/GetPolicyResponse.js';
import type { ListReceiptsRequest__Output } from '../../generated/sexton/v1/ListReceiptsRequest.js';
import type { ListReceiptsResponse } from '../../generated/sexton/v1/ListReceiptsResponse.js';
import type { SetPolicyRequest__Output } from '../../generated/sexton/v1/SetPolicyRequest.js';
import type { SetPolicyResponse } from '../../generated/sexton/v1/SetPolicyResponse.js';
import type { PurgesApi } from '../../node/api/purges-api.js';
import type { WriteRequest } from '../convert/common-fields.js';
import type { Caller } from '../grpc/call-scope.js';
import type { Calls } from '../grpc/calls.js';
import { answerWith, write } from '../grpc/write.js';
import {
  toPolicy,
  toPolicyAnswer,
  toReceipt,
  fromAmendReceipt,
  fromApprovePurge,
  fromGetPolicy,
  fromListReceipts,
  fromSetPolicy,
} from './messages.js';

export function guardMethods(purges: PurgesApi, calls: Calls): UntypedServiceImplementation {
  return {
    ApprovePurge: calls.unary<ApprovePurgeRequest__Output, ApprovePurgeResponse>(
      'StorageService/ApprovePurge',
      async (request, call) => answerWith(await write(purges, fromApprovePurge(request), call)),
    ),
    GetPolicy: calls.unary<GetPolicyRequest__Output, GetPolicyResponse>(
      'StorageService/GetPolicy',
      async (request, call) => toPolicyAnswer(await purges.getGuards(fromGetPolicy(request), call)),
    ),
    SetPolicy: calls.unary<SetPolicyRequest__Output, SetPolicyResponse>(
      'StorageService/SetPolicy',
      async (request, call) => {
        await write(purges, fromSetPolicy(request), call);
        // A write returns when this node has applied it.
        return { policy: toPolicy((await purges.getGuards('local', call)).policy) };
      },
    ),
    AmendReceipt: calls.unary<AmendReceiptRequest__Output, AmendReceiptResponse>(
      'StorageService/AmendReceipt',
      async (request, call) => {
        await write(purges, fromAmendReceipt(request), call);
        return {};
      },
    ),
    ListReceipts: calls.unary<ListReceiptsRequest__Output, ListReceiptsResponse>(
      'StorageService/ListReceipts',
      async (request, call) => {
        const { query, matches, consistency, nextToken } = fromListReceipts(request);
        const page = await purges.listReceipts(
          { ...query, select: (receipt) => isInScope(call.principal.streams, receipt) && matches(receipt) },
          consistency,
          call,
        );
        return { receipts: page.receipts.map(toReceipt), nextPageToken: nextToken(page) };
      },
    ),
  };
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
