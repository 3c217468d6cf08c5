/**
 * WatchStreams: sends the node's items as messages. Events that are already available share a message, so a
 * watch that catches up does not need one message per event. The receiver's
 * pace controls how fast items are taken from the node's watch, so a slow receiver needs no queue.
 */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { StreamEvent__Output as WireEvent } from '../../../generated/sexton/v1/StreamEvent.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { NodeApi } from '../../node/api/node-api.js';
import type { WatchedChange, WatchItem } from '../../node/api/streams-api.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { assertNever } from '../../../shared/assert.js';
import { SextonError } from '../../../shared/errors.js';
import { memoize } from '../../../shared/memoize.js';
import { toTimestamp } from '../convert/time.js';
import type { StreamScope } from '../grpc/calls.js';
import type { ServerLimits } from '../limits.js';
import { estimateStreamBytes, fromWatchStreams, toEvent, toProgressEvent } from './messages.js';

/** The time is added when the message is sent. */
type Message = Omit<ResponseOf<'WatchStreams'>, 'clusterTime'>;

/** Runs until the caller is gone, the node stops or the watch cannot continue. All three reject. */
export async function serveWatch(
  { streams, cluster }: Pick<NodeApi, 'streams' | 'cluster'>,
  limits: ServerLimits,
  request: RequestOf<'WatchStreams'>,
  scope: StreamScope<ResponseOf<'WatchStreams'>>,
): Promise<void> {
  const { signal, writer } = scope;
  const options = fromWatchStreams(request);
  const isVisible = (stream: StreamRecord): boolean => isInScope(scope.call.principal.streams, stream);
  // Without a uid, the header of this watch cannot name the cluster. If the watch is resumed later, the
  // caller could not detect that the cluster was replaced.
  const isUnbound = cluster.clusterUid() === undefined;
  for await (const item of streams.watchStreams({ ...options, isVisible, signal })) {
    if (isUnbound && item.kind === 'progress' && cluster.clusterUid() !== undefined)
      throw new SextonError('NO_LEADER', 'the cluster now has a uid: open the watch again to receive it');
    const messages = item.kind === 'changes' ? inMessages(item.changes, limits) : [toMessage(cluster, item)];
    for (const message of messages)
      await writer.write({ ...message, clusterTime: toTimestamp(cluster.clusterTimeMs() ?? 0) }, signal);
  }
  signal.throwIfAborted();
}

/** All watches send the same object for a change, which the codec then encodes only once. */
const converted = memoize((change: WatchedChange) => ({
  event: 'kind' in change ? toEvent(change) : toProgressEvent(change),
  bytes: estimateStreamBytes(change.stream),
}));

function* inMessages(changes: readonly WatchedChange[], limits: ServerLimits): Generator<Message> {
  let events: WireEvent[] = [];
  let messageBytes = 0;
  for (const change of changes) {
    const { event, bytes } = converted(change);
    events.push(event);
    messageBytes += bytes;
    const isFull =
      events.length >= limits.watchEventsPerMessageMax || messageBytes >= limits.responseBytesTarget;
    if (!isFull && change !== changes.at(-1)) continue;
    yield { revision: change.revision, events: { events } };
    events = [];
    messageBytes = 0;
  }
}

function toMessage(cluster: ClusterApi, item: Exclude<WatchItem, { kind: 'changes' }>): Message {
  switch (item.kind) {
    case 'header': {
      const { clusterId, memberId } = cluster;
      return {
        revision: item.revision,
        header: { clusterId, memberId, oldestRevision: item.oldestRevision },
      };
    }
    case 'progress':
      return { revision: item.revision, progress: {} };
    default:
      return assertNever(item);
  }
}
