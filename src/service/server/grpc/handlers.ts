/** The shape of a handler. Its kind, its request and its answer follow from the proto files and from the method's row. */
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { ClusterServiceHandlers } from '../../../generated/sexton/v1/ClusterService.js';
import type { IngestServiceHandlers } from '../../../generated/sexton/v1/IngestService.js';
import type { StorageServiceHandlers } from '../../../generated/sexton/v1/StorageService.js';
import type { StreamServiceHandlers } from '../../../generated/sexton/v1/StreamService.js';
import type { Method, RequestOf, ResponseOf } from '../../../rpc/methods.js';
import type { LeaderMethod } from '../methods.js';
import type { CallScope } from './call-scope.js';
import type { StreamScope } from './calls.js';
import type { Decoded } from './tolerant-definition.js';

export type UnaryHandler<Request, Response> = (request: Request, call: CallScope) => Promise<Response>;

export type ServerStreamHandler<Request, Response> = (
  request: Request,
  scope: StreamScope<Response>,
) => Promise<void>;

export type BidiHandler<Request, Response> = (
  call: ServerDuplexStream<Decoded<Request>, Response>,
  scope: StreamScope<Response>,
) => Promise<void>;

/** What grpc-js passes for a method: a callback only if it is unary, and a single request unless it is bidirectional. */
type GrpcArguments<Name extends Method> = Parameters<
  (StreamServiceHandlers & IngestServiceHandlers & ClusterServiceHandlers & StorageServiceHandlers)[Name]
>;

type Handler<Name extends Method> = Name extends LeaderMethod
  ? UnaryHandler<RequestOf<Name>, ResponseOf<Name> | undefined>
  : GrpcArguments<Name> extends [call: unknown, callback: unknown]
    ? UnaryHandler<RequestOf<Name>, ResponseOf<Name>>
    : GrpcArguments<Name> extends [call: { request: unknown }]
      ? ServerStreamHandler<RequestOf<Name>, ResponseOf<Name>>
      : BidiHandler<RequestOf<Name>, ResponseOf<Name>>;

/** The handlers of a feature. */
export type HandlersOf<Names extends Method> = { readonly [Name in Names]: Handler<Name> };
