/**
 * Decides whether a connection is a member's, and makes connections that other members accept. Without it, whoever reaches the
 * port could vote, append entries, and read a snapshot.
 *
 * A member shows a client certificate that names a member's host, or proves that it knows the cluster's secret. If neither is
 * configured, every connection counts as a member's.
 */
import {
  type ChannelOptions,
  type Client,
  type Interceptor,
  type ServerDuplexStream,
  status as grpcStatus,
} from '@grpc/grpc-js';
import type { PeerCertificate } from 'node:tls';
import type { AuthenticateRequest__Output } from '../../generated/sexton/raft/v1/AuthenticateRequest.js';
import type { AuthenticateResponse } from '../../generated/sexton/raft/v1/AuthenticateResponse.js';
import type { CertificateFiles } from '../../rpc/certificate-files.js';
import { certificateNames, matchesName } from '../../rpc/certificate-names.js';
import { openConnection } from '../../rpc/connection.js';
import type { ClientConstructor } from '../../rpc/proto.js';
import type { Clock } from '../../shared/clock.js';
import {
  isNonce,
  MORE_PROOFS_MAX,
  newNonce,
  PROOF_TIMEOUT_MS,
  proofOf,
  ProvenClient,
  provenSecret,
} from './member-proof.js';
import { newerProtocol, plainStatus } from './peer-error.js';
import type { TolerantRaftServiceHandlers, RaftServiceHandlers } from './wire/raft-service.js';
import { PEER_PROTOCOL_VERSION } from './wire/raft-wire.js';

export interface MemberAuthenticatorOptions {
  readonly clock: Clock;
  /** Without a certificate, connections use plain text. */
  readonly certificate?: CertificateFiles | undefined;
  /** Names that count as members' in client certificates, in lower case; `*.` stands for one label. Absent: none are checked. */
  readonly memberNames?: (() => readonly string[]) | undefined;
  /** At least one, of at least 32 bytes each. They may change. Absent: no proofs. */
  readonly secrets?: (() => readonly Buffer[]) | undefined;
  /** Absent: members use the same port as clients. */
  readonly peerPortOffset?: number | undefined;
}

/** What every server call of grpc-js has. */
export interface ConnectedCall {
  getPeer(): string;
  getAuthContext(): { readonly sslPeerCertificate?: PeerCertificate };
}

/** More connections than a node has files. */
const CONNECTIONS_MAX = 100_000;

export class MemberAuthenticator {
  readonly #options: MemberAuthenticatorOptions;
  /** The names in each caller's certificate, by the caller's address and port. They are kept until the connection closes. */
  readonly #certificateNames = new Map<string, readonly string[]>();
  /** Why TLS did not accept a caller's certificate, in the same way. */
  readonly #certificateRefusals = new Map<string, string>();
  readonly #proven = new Set<string>();

  constructor(options: MemberAuthenticatorOptions) {
    this.#options = options;
  }

  /** Whether callers must authenticate as members. If not, every connection counts as a member's. */
  get isClosed(): boolean {
    return this.#options.memberNames !== undefined || this.#options.secrets !== undefined;
  }

  isMember(call: ConnectedCall): boolean {
    if (!this.isClosed || this.#proven.has(call.getPeer())) return true;
    const members = this.#options.memberNames?.() ?? [];
    return this.certificateNames(call).some((name) => members.some((member) => matchesName(member, name)));
  }

  /** The names in the caller's client certificate. Empty: it has none that an authority has signed. */
  certificateNames(call: ConnectedCall): readonly string[] {
    if (this.#options.certificate === undefined) return [];
    const peer = call.getPeer();
    const known = this.#certificateNames.get(peer);
    if (known !== undefined) return known;
    const names = certificateNames(call.getAuthContext().sslPeerCertificate);
    if (this.#certificateNames.size < CONNECTIONS_MAX) this.#certificateNames.set(peer, names);
    return names;
  }

  /** Why TLS did not accept the caller's certificate. Undefined: it sent none, or a good one. */
  certificateRefusal(call: ConnectedCall): string | undefined {
    return this.#certificateRefusals.get(call.getPeer());
  }

  /** grpc-js does not tell the handlers of calls about a certificate that was refused. */
  connectionOpened(peer: string, certificateRefusal: string | undefined): void {
    if (certificateRefusal !== undefined) this.#certificateRefusals.set(peer, certificateRefusal);
  }

  /** Another connection may now have the same address and port. */
  connectionClosed(peer: string): void {
    this.#certificateNames.delete(peer);
    this.#certificateRefusals.delete(peer);
    this.#proven.delete(peer);
  }

  /** A connection that the other member accepts. */
  connect<ClientType extends Client>(
    constructor: ClientConstructor<ClientType>,
    address: string,
    options: ChannelOptions,
  ): ClientType {
    const { certificate, secrets, peerPortOffset } = this.#options;
    const proof = secrets === undefined ? undefined : new ProvenClient(secrets);
    const interceptors: Interceptor[] = proof === undefined ? [] : [proof.interceptor];
    const client = openConnection(constructor, address, options, {
      certificates: certificate,
      isMember: true,
      peerPortOffset,
      interceptors,
    });
    proof?.bind(client);
    return client;
  }

  /** The handlers, open to members only, with the one that lets a member prove itself. */
  forMembersOnly(service: RaftServiceHandlers): TolerantRaftServiceHandlers {
    const refusal = plainStatus(
      grpcStatus.UNAUTHENTICATED,
      'this method is for members of the cluster: present a certificate with the name of a member, or authenticate with the cluster secret. If the calling node was removed from the cluster, stop it',
    );
    const { Handshake, Connect, OfferSnapshot, InstallSnapshot } = service;
    return {
      Handshake: (call, callback) => {
        if (this.isMember(call)) Handshake(call, callback);
        else callback(refusal);
      },
      OfferSnapshot: (call, callback) => {
        if (this.isMember(call)) OfferSnapshot(call, callback);
        else callback(refusal);
      },
      InstallSnapshot: (call, callback) => {
        if (this.isMember(call)) InstallSnapshot(call, callback);
        else callback(refusal);
      },
      Connect: (call) => {
        if (this.isMember(call)) Connect(call);
        else call.emit('error', refusal);
      },
      Authenticate: (call) => this.#authenticate(call),
    };
  }

  #authenticate(call: ServerDuplexStream<AuthenticateRequest__Output, AuthenticateResponse>): void {
    const { clock } = this.#options;
    const secrets = this.#options.secrets?.() ?? [];
    const [first, ...more] = secrets;
    const callee = newNonce();
    let caller: Uint8Array | undefined;
    const end = (code: grpcStatus, details: string): void => {
      timer.cancel();
      call.emit('error', plainStatus(code, details));
    };
    const timer = clock.setTimer(PROOF_TIMEOUT_MS, () =>
      end(grpcStatus.DEADLINE_EXCEEDED, 'the proof was not completed in time'),
    );
    call.on('cancelled', () => timer.cancel());
    call.on('error', () => timer.cancel());
    if (first === undefined) {
      end(grpcStatus.FAILED_PRECONDITION, 'this node was started without --cluster-secret-file');
      return;
    }
    call.on('data', (request: AuthenticateRequest__Output) => {
      const { nonce, proof } = request;
      const mismatch = newerProtocol(request);
      if (mismatch) {
        end(grpcStatus.FAILED_PRECONDITION, mismatch.message);
      } else if (caller === undefined) {
        if (!isNonce(nonce)) {
          end(grpcStatus.INVALID_ARGUMENT, 'the first message must have a nonce of 32 bytes');
          return;
        }
        caller = nonce;
        call.write({
          nonce: callee,
          proof: proofOf(first, 'callee', caller, callee),
          moreProofs: more
            .slice(0, MORE_PROOFS_MAX)
            .map((secret) => proofOf(secret, 'callee', nonce, callee)),
          protocolVersion: PEER_PROTOCOL_VERSION,
        });
      } else if (provenSecret(secrets, 'caller', [caller, callee], proof) !== undefined) {
        timer.cancel();
        if (this.#proven.size < CONNECTIONS_MAX) this.#proven.add(call.getPeer());
        call.end();
      } else {
        end(grpcStatus.UNAUTHENTICATED, 'the caller does not know the secret in --cluster-secret-file');
      }
    });
  }
}
