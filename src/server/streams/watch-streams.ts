/**
 * WatchStreams: sends the node's items as messages. Events that are already available share a message, so a
 * watch that catches up does not need one message per event. No event waits for later ones. The receiver's
 * pace controls how fast items are taken from the node's watch, so a slow receiver needs no queue.
 */
import { isInScope } from '../../catalog/sessions/scope.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { StreamEvent__Output as WireEvent } from '../../generated/sexton/v1/StreamEvent.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { NodeApi } from '../../node/api/node-api.js';
import type { WatchItem } from '../../node/api/streams-api.js';
import type { RequestOf, ResponseOf } from '../../rpc/methods.js';
import { assertNever } from '../../shared/assert.js';
import { SextonError } from '../../shared/errors.js';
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
  const { signal } = scope;
  const writer = {
    write: (message: Message, until: AbortSignal): Promise<void> =>
      scope.writer.write({ ...message, clusterTime: toTimestamp(cluster.clusterTimeMs() ?? 0) }, until),
  };
  const options = fromWatchStreams(request);
  const isVisible = (stream: StreamRecord): boolean => isInScope(scope.call.principal.streams, stream);
  // Without a uid, the header of this watch cannot name the cluster. If the watch is resumed later, the
  // caller could not detect that the cluster was replaced.
  const isUnbound = cluster.clusterUid() === undefined;
  const items = streams.watchStreams({ ...options, isVisible, signal })[Symbol.asyncIterator]();
  const batch = new EventBatch();
  let next = items.next();
  try {
    for (;;) {
      const result = batch.isEmpty ? await next : await orSoon(next);
      if (result === 'not yet') {
        await writer.write(batch.take(), signal);
        continue;
      }
      if (result.done === true) break;
      next = items.next();
      // A rejection is handled where `next` is awaited. Until then, this keeps it from counting as unhandled.
      next.catch(() => undefined);
      const item = result.value;
      if (item.kind === 'event' || item.kind === 'purgeProgress') {
        batch.add(item);
        if (batch.isFull(limits)) await writer.write(batch.take(), signal);
      } else {
        if (isUnbound && item.kind === 'progress' && cluster.clusterUid() !== undefined)
          throw new SextonError('NO_LEADER', 'the cluster now has a uid: open the watch again to receive it');
        if (!batch.isEmpty) await writer.write(batch.take(), signal);
        await writer.write(toMessage(cluster, item), signal);
      }
    }
    if (!batch.isEmpty) await writer.write(batch.take(), signal);
    signal.throwIfAborted();
  } finally {
    // Not awaited: an iterator that is waiting ends when the signal fires.
    void items.return?.().catch(() => undefined);
  }
}

type StreamItem = Extract<WatchItem, { kind: 'event' | 'purgeProgress' }>;

class EventBatch {
  #events: WireEvent[] = [];
  #revision = 0;
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#events.length === 0;
  }

  add(item: StreamItem): void {
    const { revision, stream } = item.kind === 'event' ? item.event : item.progress;
    this.#events.push(item.kind === 'event' ? toEvent(item.event) : toProgressEvent(item.progress));
    this.#revision = revision;
    this.#bytes += estimateStreamBytes(stream);
  }

  isFull(limits: ServerLimits): boolean {
    return (
      this.#events.length >= limits.watchEventsPerMessageMax || this.#bytes >= limits.responseBytesTarget
    );
  }

  take(): Message {
    const message = { revision: this.#revision, events: { events: this.#events } };
    this.#events = [];
    this.#bytes = 0;
    return message;
  }
}

function toMessage(cluster: ClusterApi, item: Exclude<WatchItem, StreamItem>): Message {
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

/** The value of `promise` if it is available by the next turn of the event loop. */
async function orSoon<T>(promise: Promise<T>): Promise<T | 'not yet'> {
  let immediate: NodeJS.Immediate | undefined;
  const soon = new Promise<'not yet'>((resolve) => {
    immediate = setImmediate(() => resolve('not yet'));
  });
  try {
    return await Promise.race([promise, soon]);
  } finally {
    clearImmediate(immediate);
  }
}
