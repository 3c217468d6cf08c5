/**
 * The proof that both ends of a connection know the cluster's secret (RaftService.Authenticate): HMACs over two nonces. It is
 * for loopback and private links without TLS. Whoever can change the traffic on such a link can still take over a proven
 * connection.
 *
 * While the secret is being replaced, members know two. The callee proves each. The caller accepts any that it knows, and
 * proves the same one. Two members therefore connect in both directions if they have a secret in common, and otherwise in neither.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import {
  type Client,
  type ClientDuplexStream,
  type Interceptor,
  InterceptingCall,
  Metadata,
  status,
} from '@grpc/grpc-js';
import type { AuthenticateRequest } from '../../generated/sexton/raft/v1/AuthenticateRequest.js';
import type { AuthenticateResponse__Output } from '../../generated/sexton/raft/v1/AuthenticateResponse.js';
import { callErrorText } from '../../rpc/connection.js';
import { raftProtoDefinition } from '../../rpc/proto.js';
import { DelayedCall } from './delayed-call.js';
import { newerProtocol } from './peer-error.js';
import { PEER_PROTOCOL_VERSION } from './wire/raft-wire.js';

const NONCE_BYTES = 32;
export const MORE_PROOFS_MAX = 7;
export const PROOF_TIMEOUT_MS = 5_000;

export type Side = 'caller' | 'callee';

export function newNonce(): Buffer {
  return randomBytes(NONCE_BYTES);
}

export function isNonce(bytes: Uint8Array): boolean {
  return bytes.length === NONCE_BYTES;
}

export function proofOf(
  secret: Buffer,
  side: Side,
  callerNonce: Uint8Array,
  calleeNonce: Uint8Array,
): Buffer {
  return createHmac('sha256', secret)
    .update(`sexton-member/1/${side}\0`)
    .update(callerNonce)
    .update(calleeNonce)
    .digest();
}

/** The secret with which the proof was made. Undefined: none of these. */
export function provenSecret(
  secrets: readonly Buffer[],
  side: Side,
  [callerNonce, calleeNonce]: readonly [Uint8Array, Uint8Array],
  proof: Uint8Array,
): Buffer | undefined {
  return secrets.find((secret) => isProof(proofOf(secret, side, callerNonce, calleeNonce), proof));
}

function isProof(expected: Buffer, actual: Uint8Array): boolean {
  return actual.length === expected.length && timingSafeEqual(expected, actual);
}

/**
 * Proves this member to the other end of one client's connection before its first call, and again after a call was refused
 * because gRPC had connected again. Calls wait for the proof.
 */
export class ProvenClient {
  readonly #secrets: () => readonly Buffer[];
  #client: Client | undefined;
  #proof: Promise<void> | undefined;

  constructor(secrets: () => readonly Buffer[]) {
    this.#secrets = secrets;
  }

  /** Call this before the client's first call. */
  bind(client: Client): void {
    this.#client = client;
  }

  readonly interceptor: Interceptor = (options, nextCall) => {
    if (options.method_definition.path === raftProtoDefinition.Authenticate.path)
      return new InterceptingCall(nextCall(options));
    this.#proof ??= this.#prove().catch((error: unknown) => {
      this.#proof = undefined;
      throw error;
    });
    return new InterceptingCall(new DelayedCall(this.#proof, () => nextCall(options)), {
      start: (metadata, _listener, next) =>
        next(metadata, {
          onReceiveStatus: (ended, pass) => {
            if (ended.code === status.UNAUTHENTICATED) this.#proof = undefined;
            pass(ended);
          },
        }),
    });
  };

  #prove(): Promise<void> {
    const { path, requestSerialize, responseDeserialize } = raftProtoDefinition.Authenticate;
    const nonce = newNonce();
    return new Promise((resolve, reject) => {
      if (this.#client === undefined) throw new Error('bind() was not called');
      const call: ClientDuplexStream<AuthenticateRequest, AuthenticateResponse__Output> =
        this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, new Metadata(), {
          deadline: Date.now() + PROOF_TIMEOUT_MS,
        });
      let answered = false;
      call.on('data', (response: AuthenticateResponse__Output) => {
        answered = true;
        const secret = [response.proof, ...response.moreProofs.slice(0, MORE_PROOFS_MAX)]
          .map((proof) => provenSecret(this.#secrets(), 'callee', [nonce, response.nonce], proof))
          .find((proven) => proven !== undefined);
        const mismatch = newerProtocol(response);
        if (mismatch || secret === undefined) {
          reject(mismatch ?? new Error('the two members have different secrets in --cluster-secret-file'));
          call.cancel();
          return;
        }
        call.write({
          proof: proofOf(secret, 'caller', nonce, response.nonce),
          protocolVersion: PEER_PROTOCOL_VERSION,
        });
        call.end();
      });
      call.on('error', (error: Error & { code: number; details: string }) =>
        reject(new Error(callErrorText(error))),
      );
      call.on('status', ({ code }: { readonly code: status }) => {
        if (code === status.OK && answered) resolve();
        else reject(new Error('the peer ended the proof of the cluster secret'));
      });
      call.write({ nonce, protocolVersion: PEER_PROTOCOL_VERSION });
    });
  }
}
