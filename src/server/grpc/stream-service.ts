/** StreamService: the lifecycle of streams, as defined and documented in its proto. */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import type { CreateStreamRequest__Output } from '../../generated/sexton/v1/CreateStreamRequest.js';
import type { CreateStreamResponse__Output } from '../../generated/sexton/v1/CreateStreamResponse.js';
import type { DeleteStreamRequest__Output } from '../../generated/sexton/v1/DeleteStreamRequest.js';
import type { DeleteStreamResponse } from '../../generated/sexton/v1/DeleteStreamResponse.js';
import type { GetStreamRequest__Output } from '../../generated/sexton/v1/GetStreamRequest.js';
import type { GetStreamResponse } from '../../generated/sexton/v1/GetStreamResponse.js';
import type { ListStreamsRequest__Output } from '../../generated/sexton/v1/ListStreamsRequest.js';
import type { ListStreamsResponse__Output } from '../../generated/sexton/v1/ListStreamsResponse.js';
import type { MutateStreamsRequest__Output } from '../../generated/sexton/v1/MutateStreamsRequest.js';
import type { MutateStreamsResponse } from '../../generated/sexton/v1/MutateStreamsResponse.js';
import type { UndeleteStreamRequest__Output } from '../../generated/sexton/v1/UndeleteStreamRequest.js';
import type { UndeleteStreamResponse } from '../../generated/sexton/v1/UndeleteStreamResponse.js';
import type { WatchStreamsRequest__Output } from '../../generated/sexton/v1/WatchStreamsRequest.js';
import type { WatchStreamsResponse } from '../../generated/sexton/v1/WatchStreamsResponse.js';
import { requireStream } from '../../access/roles.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { StreamsApi } from '../../node/api/streams-api.js';
import type { CommandsApi, ProposeOptions } from '../../node/api/calls.js';
import { joinNotes } from '../../shared/join-notes.js';
import { toStream } from '../convert/stream.js';
import {
  fromCreateStream,
  fromDeleteStream,
  fromGetStream,
  fromListStreams,
  fromUndeleteStream,
  withCaller,
  type WriteRequest,
} from '../convert/stream-requests.js';
import { toTimestamp } from '../convert/time.js';
import type { AnswerItem, CallItem } from '../../rpc/multiplexed-calls.js';
import type { Clock } from '../../shared/clock.js';
import type { CallScope } from './call-scope.js';
import type { Calls } from './calls.js';
import type { DefaultPrefixes } from './default-prefixes.js';
import type { ServerLimits } from '../limits.js';
import { MultiplexedCalls } from './multiplexed-calls.js';
import { multiplexedHandlers } from './multiplexed-call.js';
import { MutationPipeline } from './mutation-pipeline.js';
import type { PrefixContents } from './prefix-contents.js';
import { serveWatch } from './watch-streams.js';

export interface StreamServiceDeps {
  readonly streams: StreamsApi;
  readonly cluster: ClusterApi;
  readonly calls: Calls;
  readonly clock: Clock;
  readonly limits: ServerLimits;
  /** The grace period for a DeleteStream without one. */
  readonly defaultGracePeriodMs: number;
  /** The prefix for a CreateStream without one. Absent: `name/<incarnation>/`. */
  readonly defaultPrefixes?: DefaultPrefixes | undefined;
  /** For a CreateStream with `check_prefix`. Absent: this server has no object store. */
  readonly prefixContents?: PrefixContents | undefined;
}

export function streamService(deps: StreamServiceDeps): UntypedServiceImplementation {
  const { streams, cluster, calls, clock, limits } = deps;
  const service = {
    CreateStream: calls.unary<CreateStreamRequest__Output, CreateStreamResponse__Output>(
      'StreamService/CreateStream',
      (request, call) => createStream(deps, request, call),
    ),
    DeleteStream: calls.unary<DeleteStreamRequest__Output, DeleteStreamResponse>(
      'StreamService/DeleteStream',
      async (request, call) => {
        requireStream(call.principal, request.tenant, request.name);
        return {
          stream: streamOf(await write(streams, fromDeleteStream(request, deps.defaultGracePeriodMs), call)),
        };
      },
    ),
    UndeleteStream: calls.unary<UndeleteStreamRequest__Output, UndeleteStreamResponse>(
      'StreamService/UndeleteStream',
      async (request, call) => {
        requireStream(call.principal, request.tenant, request.name);
        return { stream: streamOf(await write(streams, fromUndeleteStream(request), call)) };
      },
    ),
    GetStream: calls.unary<GetStreamRequest__Output, GetStreamResponse>(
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
        const page = await streams.listStreams(query, list.consistency, call);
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
      (request, scope) => serveWatch({ streams, cluster }, limits, request, scope),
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

async function createStream(
  { streams, defaultPrefixes, prefixContents }: StreamServiceDeps,
  request: CreateStreamRequest__Output,
  call: CallScope,
): Promise<CreateStreamResponse__Output> {
  requireStream(call.principal, request.tenant, request.name);
  const isDefault = request.prefix === '' && !request.prefixPerLife;
  if (isDefault) await defaultPrefixes?.ready();
  const create = fromCreateStream(request, isDefault ? defaultPrefixes?.current : undefined);
  const notes = [isDefault ? defaultPrefixes?.note : undefined];
  // Check before the stream exists: afterwards its own writers may already have written.
  if (request.checkPrefix) notes.push(await prefixContents?.note(create.command.prefix, call.signal));
  const stream = streamOf(await write(streams, create, call));
  return { stream, note: joinNotes(notes) ?? '' };
}

/** Proposes the write. With `validate_only` it only returns what would happen (AIP-163). */
export async function write(
  commands: CommandsApi,
  request: WriteRequest,
  context: CallScope,
): Promise<StreamRecord | undefined> {
  const { requestId, validateOnly } = request;
  const command = withCaller(request.command, context.principal);
  if (validateOnly) return commands.validate(command, context);
  return (await commands.propose(command, new ProposalOfCall(context, requestId))).stream;
}

/** The signal is made only on demand: it costs as much as the rest of the call. An object literal with a getter would be slow too. */
class ProposalOfCall implements ProposeOptions {
  readonly #call: CallScope;
  readonly requestId: string | undefined;
  readonly deadlineMs: number;
  readonly span: CallScope['span'];

  constructor(call: CallScope, requestId: string | undefined) {
    this.#call = call;
    this.requestId = requestId;
    this.deadlineMs = call.deadlineMs;
    this.span = call.span;
  }

  get signal(): AbortSignal {
    return this.#call.signal;
  }
}

function streamOf(record: StreamRecord | undefined): ReturnType<typeof toStream> | null {
  return record === undefined ? null : toStream(record);
}
