/** Asks the leader which writers have not returned, because the finish of a recovery may run on any node. */
import type { Recovery } from '../../catalog/cluster/recovery.js';
import type { NodeApi } from '../../node/api/node-api.js';
import { AbsentWriters } from '../../node/leader/absent-writers.js';
import { unmarkToken } from '../../../rpc/cluster-uid.js';
import type { ResponseOf } from '../../../rpc/methods.js';
import type { CallScope } from '../grpc/call-scope.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import { SERVED_METHODS } from '../methods.js';
import { listSessions } from '../sessions/handlers.js';
import { fromListSessions } from '../sessions/messages.js';

const PAGE_SIZE = 1_000;

export async function absentWriters(
  deps: Pick<NodeApi, 'sessions' | 'cluster'> & { readonly leader: LeaderRouter },
  recovery: Recovery,
  call: CallScope,
): Promise<readonly string[]> {
  const absent = new AbsentWriters();
  let pageToken = '';
  do {
    const request = { nodeId: '', waitingOnly: false, pageSize: PAGE_SIZE, pageToken };
    const page = await deps.leader.call<ResponseOf<'ListSessions'>>(
      SERVED_METHODS.ListSessions,
      request,
      call,
      () => listSessions(deps, fromListSessions(request), call.principal),
    );
    for (const { nodeId, openedRevision, nodeKind } of page.sessions)
      if (nodeKind === 'NODE_KIND_UNSPECIFIED') absent.learn({ nodeId, openedRevision });
    pageToken = unmarkToken(page.nextPageToken, deps.cluster.clusterUid());
  } while (pageToken !== '');
  return absent.nodeIds(recovery);
}
