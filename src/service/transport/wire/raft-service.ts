/**
 * RaftService for grpc-js: the generated definition, except that the frames of Connect have their own codec
 * (`raft-wire.ts`). Input that cannot be decoded reaches the handler as `{ ok: false }` and does not end the
 * call inside gRPC. The handler can then answer with the reason, and count it.
 *
 *   server.addService(raftServiceDefinition, handlers satisfies RaftServiceHandlers)
 *   new RaftClient(address, credentials, options).Connect(metadata)
 */
import {
  type CallOptions,
  type Client,
  type ClientDuplexStream,
  type ClientUnaryCall,
  type ClientWritableStream,
  type handleBidiStreamingCall,
  type handleClientStreamingCall,
  type handleUnaryCall,
  makeClientConstructor,
  type Metadata,
  type MethodDefinition,
  type requestCallback,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { AuthenticateRequest__Output } from '../../../generated/sexton/raft/v1/AuthenticateRequest.js';
import type { AuthenticateResponse } from '../../../generated/sexton/raft/v1/AuthenticateResponse.js';
import type {
  ConnectResponse,
  ConnectResponse__Output,
} from '../../../generated/sexton/raft/v1/ConnectResponse.js';
import type {
  HandshakeRequest,
  HandshakeRequest__Output,
} from '../../../generated/sexton/raft/v1/HandshakeRequest.js';
import type {
  HandshakeResponse,
  HandshakeResponse__Output,
} from '../../../generated/sexton/raft/v1/HandshakeResponse.js';
import type {
  InstallSnapshotRequest,
  InstallSnapshotRequest__Output,
} from '../../../generated/sexton/raft/v1/InstallSnapshotRequest.js';
import type {
  InstallSnapshotResponse,
  InstallSnapshotResponse__Output,
} from '../../../generated/sexton/raft/v1/InstallSnapshotResponse.js';
import type {
  OfferSnapshotRequest,
  OfferSnapshotRequest__Output,
} from '../../../generated/sexton/raft/v1/OfferSnapshotRequest.js';
import type {
  OfferSnapshotResponse,
  OfferSnapshotResponse__Output,
} from '../../../generated/sexton/raft/v1/OfferSnapshotResponse.js';
import { assert } from '../../../shared/assert.js';
import { errorText } from '../../../shared/error-text.js';
import type { Decoded } from './decoded.js';
import { type ClientConstructor, RAFT_SERVICE, raftProtoDefinition } from '../../../rpc/proto.js';
import { decodeFrame, encodeFrame, type PeerFrame } from './raft-wire.js';

/** The caller of Connect writes a PeerFrame; the handler reads a Decoded one. */
const connect: MethodDefinition<PeerFrame | Decoded<PeerFrame>, ConnectResponse> = {
  ...raftProtoDefinition.Connect,
  requestSerialize: (frame) => {
    assert('kind' in frame, 'only a PeerFrame can be sent, not a decoded frame');
    return encodeFrame(frame);
  },
  requestDeserialize: decodeFrame,
};

const handshake: MethodDefinition<HandshakeRequest | Decoded<HandshakeRequest__Output>, HandshakeResponse> = {
  ...raftProtoDefinition.Handshake,
  requestSerialize: (request) => raftProtoDefinition.Handshake.requestSerialize(request as HandshakeRequest),
  requestDeserialize: total((bytes) => raftProtoDefinition.Handshake.requestDeserialize(bytes)),
};

const installSnapshot: MethodDefinition<
  InstallSnapshotRequest | Decoded<InstallSnapshotRequest__Output>,
  InstallSnapshotResponse
> = {
  ...raftProtoDefinition.InstallSnapshot,
  requestSerialize: (request) =>
    raftProtoDefinition.InstallSnapshot.requestSerialize(request as InstallSnapshotRequest),
  requestDeserialize: total((bytes) => raftProtoDefinition.InstallSnapshot.requestDeserialize(bytes)),
};

const offerSnapshot: MethodDefinition<
  OfferSnapshotRequest | Decoded<OfferSnapshotRequest__Output>,
  OfferSnapshotResponse
> = {
  ...raftProtoDefinition.OfferSnapshot,
  requestSerialize: (request) =>
    raftProtoDefinition.OfferSnapshot.requestSerialize(request as OfferSnapshotRequest),
  requestDeserialize: total((bytes) => raftProtoDefinition.OfferSnapshot.requestDeserialize(bytes)),
};

function total<T>(deserialize: (bytes: Buffer) => T): (bytes: Buffer) => Decoded<T> {
  return (bytes) => {
    try {
      return { ok: true, value: deserialize(bytes) };
    } catch (error) {
      // The generated decoder throws different errors: RangeError, protobuf's own, plain Error.
      const cause = `the bytes are not a valid message: ${errorText(error)}`;
      return { ok: false, code: 'INVALID_ARGUMENT', cause };
    }
  };
}

export const raftServiceDefinition = {
  ...raftProtoDefinition,
  Handshake: handshake,
  Connect: connect,
  OfferSnapshot: offerSnapshot,
  InstallSnapshot: installSnapshot,
};

export interface RaftServiceHandlers extends UntypedServiceImplementation {
  Handshake: handleUnaryCall<Decoded<HandshakeRequest__Output>, HandshakeResponse>;
  Connect: handleBidiStreamingCall<Decoded<PeerFrame>, ConnectResponse>;
  OfferSnapshot: handleUnaryCall<Decoded<OfferSnapshotRequest__Output>, OfferSnapshotResponse>;
  InstallSnapshot: handleClientStreamingCall<
    Decoded<InstallSnapshotRequest__Output>,
    InstallSnapshotResponse
  >;
}

/** The service as members reach it: see `service/transport/member-authenticator.ts`. */
export interface TolerantRaftServiceHandlers extends RaftServiceHandlers {
  Authenticate: handleBidiStreamingCall<AuthenticateRequest__Output, AuthenticateResponse>;
}

export interface RaftClient extends Client {
  Handshake(
    request: HandshakeRequest,
    metadata: Metadata,
    options: CallOptions,
    callback: requestCallback<HandshakeResponse__Output>,
  ): ClientUnaryCall;
  Connect(metadata: Metadata, options?: CallOptions): ClientDuplexStream<PeerFrame, ConnectResponse__Output>;
  OfferSnapshot(
    request: OfferSnapshotRequest,
    metadata: Metadata,
    options: CallOptions,
    callback: requestCallback<OfferSnapshotResponse__Output>,
  ): ClientUnaryCall;
  InstallSnapshot(
    metadata: Metadata,
    options: CallOptions,
    callback: requestCallback<InstallSnapshotResponse__Output>,
  ): ClientWritableStream<InstallSnapshotRequest>;
}

export const RaftClient = makeClientConstructor(
  raftServiceDefinition,
  RAFT_SERVICE,
) as unknown as ClientConstructor<RaftClient>;
