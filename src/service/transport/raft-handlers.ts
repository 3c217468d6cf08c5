/**
 * The server's side of RaftService: answers handshakes, and accepts frames and snapshots from peers that have
 * proved their identity. Input that is certainly wrong (another cluster, another directory, frames that
 * cannot be decoded, messages in another member's name) ends the call with a status that gives the reason. It
 * is counted, and logged once per peer and cause, so that a broken peer cannot fill the log.
 */
import type { sendUnaryData, ServerDuplexStream, ServerUnaryCall } from '@grpc/grpc-js';
import { status as grpcStatus } from '@grpc/grpc-js';
import type { ConnectResponse } from '../../generated/sexton/raft/v1/ConnectResponse.js';
import type { HandshakeRequest__Output } from '../../generated/sexton/raft/v1/HandshakeRequest.js';
import type { HandshakeResponse } from '../../generated/sexton/raft/v1/HandshakeResponse.js';
import type { MemberId } from '../raft/types.js';
import type { Decoded } from './wire/decoded.js';
import { checkHello, fromHandshake, toHandshake } from './wire/raft-handshake.js';
import type { RaftServiceHandlers } from './wire/raft-service.js';
import { checkEnvelopes, PEER_PROTOCOL_VERSION, type PeerFrame, type PeerHello } from './wire/raft-wire.js';
import {
  badInput,
  type PeerError,
  peerErrorOf,
  plainStatus,
  protocolMismatch,
  refuse,
  unavailable,
  undecodable,
} from './peer-error.js';
import type { PeerRefusals } from './peer-refusals.js';
import { SnapshotHandlers } from './snapshot-handlers.js';
import type { HandshakeInfo, TransportHandler } from './transport.js';

export interface RaftHandlersDeps {
  readonly handler: () => TransportHandler | undefined;
  /** The current handshake information of this node. */
  readonly info: (to: MemberId) => HandshakeInfo;
  readonly refusals: PeerRefusals;
  readonly processEpoch: number;
  /** A peer has connected and proved its identity. */
  readonly connected: (from: MemberId, bootId: number) => void;
  /** A peer has forwarded proposals. */
  readonly proposed: (from: MemberId) => void;
}

interface PeerCall {
  readonly from: MemberId;
  /** This node. */
  readonly to: MemberId;
  readonly call: ServerDuplexStream<Decoded<PeerFrame>, ConnectResponse>;
}

export class RaftHandlers {
  readonly #deps: RaftHandlersDeps;
  readonly #calls = new Map<MemberId, PeerCall>();
  readonly #snapshots: SnapshotHandlers;

  constructor(deps: RaftHandlersDeps) {
    this.#deps = deps;
    this.#snapshots = new SnapshotHandlers({
      ...deps,
      // A snapshot is accepted only while its sender has an open connection.
      isConnected: (from) => this.#calls.has(from),
    });
  }

  /** The handlers for the listener's server. */
  get service(): RaftServiceHandlers {
    return {
      ...this.#snapshots.service,
      Handshake: (call, callback) => {
        this.#onHandshake(call, callback);
      },
      Connect: (call) => {
        this.#onConnect(call);
      },
    };
  }

  /** Ends the connection of a member that was removed. If it connects again, its Hello is checked. */
  dismiss(member: MemberId): void {
    const peer = this.#calls.get(member);
    if (peer === undefined) return;
    this.#calls.delete(member);
    const error = refuse('NOT_A_MEMBER', `member ${member} was removed from this cluster`);
    peer.call.emit('error', error.status);
  }

  /** Ends the calls of peers, so that the server can close. */
  close(): void {
    for (const { call } of this.#calls.values()) {
      call.emit('error', plainStatus(grpcStatus.UNAVAILABLE, 'the peer is stopping'));
    }
    this.#calls.clear();
  }

  #onHandshake(
    call: ServerUnaryCall<Decoded<HandshakeRequest__Output>, HandshakeResponse>,
    callback: sendUnaryData<HandshakeResponse>,
  ): void {
    const { request } = call;
    this.#handshake(request).then(
      (response) => {
        callback(null, response);
      },
      (error: unknown) => {
        callback(this.#refused(request.ok ? request.value.from : undefined, peerErrorOf(error)).status);
      },
    );
  }

  #onConnect(call: ServerDuplexStream<Decoded<PeerFrame>, ConnectResponse>): void {
    let peer: PeerCall | undefined;
    let rejected = false;
    const reject = (from: MemberId | undefined, error: PeerError): void => {
      if (rejected) return;
      rejected = true;
      this.#refused(from, error);
      this.#forget(peer);
      call.emit('error', error.status);
    };
    const onFrame = (frame: Decoded<PeerFrame>): void => {
      if (rejected) return;
      if (!frame.ok) {
        reject(peer?.from, undecodable(frame, 'bad_frame'));
      } else if (peer === undefined) {
        if (frame.value.kind !== 'hello') {
          reject(undefined, badInput('bad_frame', 'the first frame must be Hello'));
          return;
        }
        const { hello } = frame.value;
        // Read nothing more until the peer has proved its identity: its votes must not count before that.
        call.pause();
        this.#welcome(hello).then(
          () => {
            if (rejected) return;
            const { directoryId, from: to, featureLevelMax = 0 } = this.#deps.info(hello.from);
            peer = { from: hello.from, to, call };
            this.#replace(peer);
            call.write({
              helloAck: {
                protocolVersion: PEER_PROTOCOL_VERSION,
                directoryId,
                bootId: this.#deps.processEpoch,
                featureLevelMax,
              },
            });
            call.resume();
            this.#deps.connected(hello.from, hello.bootId);
          },
          (error: unknown) => {
            reject(hello.from, peerErrorOf(error));
          },
        );
      } else if (frame.value.kind === 'hello') {
        reject(peer.from, badInput('bad_frame', 'unexpected second Hello on this connection'));
      } else {
        const forged = this.#receive(peer, frame.value);
        if (forged !== undefined) reject(peer.from, badInput('forged_sender', forged));
      }
    };
    call.on('data', onFrame);
    call.on('end', () => {
      this.#forget(peer);
      call.end();
    });
    call.on('cancelled', () => {
      this.#forget(peer);
    });
    call.on('error', () => {
      this.#forget(peer);
    });
  }

  /** Returns what is forged in the frame, if anything. In that case nothing of the frame was used. */
  #receive(peer: PeerCall, frame: Extract<PeerFrame, { kind: 'batch' }>): string | undefined {
    const handler = this.#deps.handler();
    // Ignore messages that still arrive on a connection that was replaced or dismissed.
    if (handler === undefined || this.#calls.get(peer.from) !== peer) return undefined;
    const forged = checkEnvelopes(frame.items, peer);
    if (forged !== undefined) return forged;
    if (frame.items.some(({ kind }) => kind === 'proposal')) this.#deps.proposed(peer.from);
    for (const item of frame.items) handler.receive(peer.from, item);
    return undefined;
  }

  async #handshake(request: Decoded<HandshakeRequest__Output>): Promise<HandshakeResponse> {
    if (!request.ok) throw undecodable(request, 'bad_handshake');
    const decoded = fromHandshake(request.value);
    if (!decoded.ok) throw undecodable(decoded, 'bad_handshake');
    const { protocolVersion, info } = decoded.value;
    if (protocolVersion !== PEER_PROTOCOL_VERSION) throw protocolMismatch(protocolVersion);
    return toHandshake(await this.#judge(info));
  }

  /** S6: checks the directory, and records a new one durably, before any message is accepted. */
  async #welcome(hello: PeerHello): Promise<void> {
    if (hello.protocolVersion !== PEER_PROTOCOL_VERSION) throw protocolMismatch(hello.protocolVersion);
    const { clusterId, from, to, directoryId, address, featureLevelMax } = hello;
    const wrong = checkHello(hello);
    if (wrong !== undefined) throw badInput('bad_handshake', wrong);
    await this.#judge({
      clusterId,
      from,
      to,
      directoryId,
      initialized: true,
      knownDirectories: new Map(),
      addresses: new Map(address === undefined ? [] : [[from, address]]),
      ...(featureLevelMax === undefined ? {} : { featureLevelMax }),
    });
  }

  async #judge(info: HandshakeInfo): Promise<HandshakeInfo> {
    const handler = this.#deps.handler();
    if (handler === undefined) throw unavailable('this node is starting');
    const answer = await handler.handshake(info);
    if ('refusal' in answer) throw refuse(answer.refusal, answer.message);
    return answer;
  }

  /** A second Connect from a member replaces the first, because only the newest connection can be alive. */
  #replace(peer: PeerCall): void {
    const old = this.#calls.get(peer.from);
    this.#calls.set(peer.from, peer);
    old?.call.emit('error', plainStatus(grpcStatus.ABORTED, 'replaced by a newer connection'));
  }

  #forget(peer: PeerCall | undefined): void {
    if (peer !== undefined && this.#calls.get(peer.from) === peer) this.#calls.delete(peer.from);
  }

  #refused(from: MemberId | undefined, error: PeerError): PeerError {
    if (error.refusal !== undefined) this.#deps.refusals.refused(from, error.refusal, error.message);
    return error;
  }
}
