/** StreamService: the lifecycle of streams, as defined and documented in its proto. */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import type { CreateStreamRequest__Output } from '../../generated/sexton/v1/CreateStreamRequest.js';
import type { CreateStreamResponse__Output } from '../../generated/sexton/v1/CreateStreamResponse.js';
import type { DeleteStreamRequest__Output } from '../../generated/sexton/v1/DeleteStreamRequest.js';
import type { DeleteStreamResponse } from '../../generated/sexton/v1/DeleteStreamResponse.js';
import type { GetStreamRequest__Output } from '../../generated/sexton/v1/GetStreamRequest.js';
import type { GetStreamResponse__Output } from '../../generated/sexton/v1/GetStreamResponse.js';
import type { HoldStreamRequest__Output } from '../../generated/sexton/v1/HoldStreamRequest.js';
import type { HoldStreamResponse } from '../../generated/sexton/v1/HoldStreamResponse.js';
import type { ListStreamsRequest__Output } from '../../generated/sexton/v1/ListStreamsRequest.js';
import type { ListStreamsResponse__Output } from '../../generated/sexton/v1/ListStreamsResponse.js';
import type { MutateStreamsRequest__Output } from '../../generated/sexton/v1/MutateStreamsRequest.js';
import type { MutateStreamsResponse } from '../../generated/sexton/v1/MutateStreamsResponse.js';
import type { ReleaseHoldRequest__Output } from '../../generated/sexton/v1/ReleaseHoldRequest.js';
import type { ReleaseHoldResponse } from '../../generated/sexton/v1/ReleaseHoldResponse.js';
import type { UndeleteStreamRequest__Output } from '../../generated/sexton/v1/UndeleteStreamRequest.js';
import type { UndeleteStreamResponse } from '../../generated/sexton/v1/UndeleteStreamResponse.js';
import type { WatchStreamsRequest__Output } from '../../generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse } from '../../generated/sexton/v1/WatchStreamsResponse.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { StreamsApi } from '../../node/api/streams-api.js';
import type { AnswerItem, CallItem } from '../../rpc/multiplexed-calls.js';
import type { Clock } from '../../shared/clock.js';
import { toTimestamp } from '../convert/time.js';
import type { Calls } from '../grpc/calls.js';
import { listVisibleStreams } from '../grpc/limited-reads.js';
import { multiplexedHandlers } from '../grpc/multiplexed-call.js';
import { MultiplexedCalls } from '../grpc/multiplexed-calls.js';
import { answerWith, write } from '../grpc/write.js';
import { fromHoldStream, fromReleaseHold } from '../guards/messages.js';
import type { ServerLimits } from '../limits.js';
import { toStream, fromGetStream, fromListStreams, fromUndeleteStream } from './messages.js';
import { MutationPipeline } from './mutation-pipeline.js';
import { createStream, deleteStream, type StreamWritesDeps } from './stream-writes.js';
import { WatchQuota } from './watch-quota.js';
import { serveWatch } from './watch-streams.js';

export interface StreamServiceDeps extends StreamWritesDeps {
  readonly streams: StreamsApi;
  readonly cluster: ClusterApi;
  readonly calls: Calls;
  readonly clock: Clock;
  readonly limits: ServerLimits;
}

export function streamService(deps: StreamServiceDeps): UntypedServiceImplementation {
  const { streams, cluster, calls, clock, limits } = deps;
  const watches = new WatchQuota(limits.watchesMax);
  const service = {
    CreateStream: calls.unary<CreateStreamRequest__Output, CreateStreamResponse__Output>(
      'StreamService/CreateStream',
      async (request, call) => {
        const { record, note } = await createStream(deps, request, call);
        return { stream: answerWith(record).stream, note };
      },
    ),
    DeleteStream: calls.unary<DeleteStreamRequest__Output, DeleteStreamResponse>(
      'StreamService/DeleteStream',
      async (request, call) => answerWith(await deleteStream(deps, request, call)),
    ),
    UndeleteStream: calls.unary<UndeleteStreamRequest__Output, UndeleteStreamResponse>(
      'StreamService/UndeleteStream',
      async (request, call) => answerWith(await write(streams, fromUndeleteStream(request), call)),
    ),
    HoldStream: calls.unary<HoldStreamRequest__Output, HoldStreamResponse>(
      'StreamService/HoldStream',
      async (request, call) => {
        const hold = fromHoldStream(request);
        const allIncarnations = hold.command.incarnation === undefined;
        return { ...answerWith(await write(streams, hold, call)), allIncarnations };
      },
    ),
    ReleaseHold: calls.unary<ReleaseHoldRequest__Output, ReleaseHoldResponse>(
      'StreamService/ReleaseHold',
      async (request, call) => answerWith(await write(streams, fromReleaseHold(request), call)),
    ),
    GetStream: calls.unary<GetStreamRequest__Output, GetStreamResponse__Output>(
      'StreamService/GetStream',
      async (request, call) => {
        const { selector, consistency } = fromGetStream(request);
        const { stream, revision } = await streams.getStream(selector, consistency, call);
        return { stream: toStream(stream), revision, clusterTime: toTimestamp(cluster.clusterTimeMs() ?? 0) };
      },
    ),
    ListStreams: calls.unary<ListStreamsRequest__Output, ListStreamsResponse__Output>(
      'StreamService/ListStreams',
      async (request, call) => {
        const list = fromListStreams(request);
        const query = { ...list.query, bytesMax: limits.pageBytesMax };
        const page = await listVisibleStreams(streams, query, list.consistency, call);
        const revision = list.revision ?? page.revision;
        return {
          streams: page.streams.map((stream) => toStream(stream)),
          nextPageToken: page.next === undefined ? '' : list.nextToken(page.next, revision),
          revision,
          clusterTime: toTimestamp(cluster.clusterTimeMs() ?? 0),
        };
      },
    ),
    WatchStreams: calls.serverStream<WatchStreamsRequest__Output, WatchStreamsResponse>(
      'StreamService/WatchStreams',
      (request, scope) =>
        watches.run(scope.call.principal, () => serveWatch({ streams, cluster }, limits, request, scope)),
    ),
    MutateStreams: calls.bidi<MutateStreamsRequest__Output, MutateStreamsResponse>(
      'StreamService/MutateStreams',
      (call, scope) => new MutationPipeline(deps, call, scope).run(),
    ),
  };
  const handlers = multiplexedHandlers(service, limits.requestBytesMax);
  return {
    ...service,
    MultiplexCalls: calls.bidi<readonly CallItem[], readonly AnswerItem[]>(
      'StreamService/MultiplexCalls',
      (call, scope) => new MultiplexedCalls({ handlers, clock, limits }, call, scope).run(),
      { carriesCalls: true },
    ),
  };
}
