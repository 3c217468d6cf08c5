/** The lifecycle of streams, as `stream_service.proto` defines and documents it. */
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { StreamPage, StreamsApi } from '../../node/api/streams-api.js';
import { memoize } from '../../../shared/memoize.js';
import { limitsText } from '../security/call-access.js';
import { toTimestamp } from '../convert/time.js';
import type { HandlersOf } from '../grpc/handlers.js';
import type { ServerLimits } from '../limits.js';
import { EqualLists } from './equal-lists.js';
import { fromGetStream, fromListStreams, fromUndeleteStream, toStream } from './messages.js';
import { MutationPipeline } from './mutation-pipeline.js';
import { createStream, deleteStream, type StreamWritesDeps } from './stream-writes.js';
import { listVisibleStreams } from './visible-streams.js';
import { WatchQuota } from './watch-quota.js';
import { serveWatch } from './watch-streams.js';
import { answerWith, write } from './write.js';

export interface StreamHandlersDeps extends StreamWritesDeps {
  readonly streams: StreamsApi;
  readonly cluster: ClusterApi;
  readonly limits: ServerLimits;
}

/** Callers that share a read also share its messages, which the codec then encodes only once. */
const toStreams = memoize((records: StreamPage['streams']) => records.map((record) => toStream(record)));

export function streamHandlers(
  deps: StreamHandlersDeps,
): HandlersOf<
  | 'CreateStream'
  | 'DeleteStream'
  | 'UndeleteStream'
  | 'GetStream'
  | 'ListStreams'
  | 'WatchStreams'
  | 'MutateStreams'
> {
  const { streams, cluster, limits } = deps;
  const watches = new WatchQuota(limits.watchesMax);
  const equalLists = new EqualLists();
  return {
    CreateStream: async (request, call) => {
      const { record, note } = await createStream(deps, request, call);
      return { stream: answerWith(record).stream, note };
    },
    DeleteStream: async (request, call) => answerWith(await deleteStream(deps, request, call)),
    UndeleteStream: async (request, call) => ({
      ...answerWith(await write(streams, fromUndeleteStream(request), call)),
      note: '',
    }),
    GetStream: async (request, call) => {
      const { selector, consistency } = fromGetStream(request);
      const { stream, revision } = await streams.getStream(selector, consistency, call);
      return { stream: toStream(stream), revision, clusterTime: toTimestamp(cluster.clusterTimeMs() ?? 0) };
    },
    ListStreams: async (request, call) => {
      const list = fromListStreams(request);
      const query = { ...list.query, bytesMax: limits.pageBytesMax };
      const read = (): Promise<StreamPage> => listVisibleStreams(streams, query, list.consistency, call);
      const key = JSON.stringify(query) + limitsText(call.principal);
      const page = await (query.select
        ? read()
        : equalLists.run(key, () => call.leaveWindow?.('early'), read));
      const revision = list.revision ?? page.revision;
      return {
        streams: toStreams(page.streams),
        nextPageToken: page.next === undefined ? '' : list.nextToken(page.next, revision),
        revision,
        clusterTime: toTimestamp(cluster.clusterTimeMs() ?? 0),
      };
    },
    WatchStreams: (request, scope) =>
      watches.run(scope.call.principal, () => serveWatch({ streams, cluster }, limits, request, scope)),
    MutateStreams: (call, scope) => new MutationPipeline(deps, call, scope).run(),
  };
}
