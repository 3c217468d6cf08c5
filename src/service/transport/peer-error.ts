/**
 * Refusals of calls from peers: the status that ends the call, and the cause for the metrics. An error
 * without a cause is not the peer's fault (this node is starting, stopping or busy) and is not counted.
 */
import { Metadata, status as grpcStatus } from '@grpc/grpc-js';
import { refusalStatus } from './wire/raft-handshake.js';
import { PEER_PROTOCOL_VERSION } from './wire/raft-wire.js';
import type { Decoded } from './wire/decoded.js';
import { type CallStatus, toCallStatus } from '../../rpc/status.js';
import { DecodeError } from '../../shared/binary.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import type { PeerRefusalCause } from './peer-refusals.js';
import type { HandshakeRefusal } from './transport.js';

/** An error that ends a call with a given status. */
export class PeerError extends Error {
  override readonly name = 'PeerError';
  readonly status: CallStatus;
  /** The cause for the metrics. Undefined: not refused, only not possible now. */
  readonly refusal: PeerRefusalCause | undefined;

  constructor(callStatus: CallStatus, refusal: PeerRefusalCause | undefined) {
    super(callStatus.details);
    this.status = callStatus;
    this.refusal = refusal;
  }
}

export const CAUSE_OF_REFUSAL: Readonly<Record<HandshakeRefusal, PeerRefusalCause>> = {
  CLUSTER_MISMATCH: 'cluster_mismatch',
  DIRECTORY_MISMATCH: 'directory_mismatch',
  NOT_A_MEMBER: 'not_a_member',
  WRONG_MEMBER: 'wrong_member',
  PROTOCOL_MISMATCH: 'protocol_mismatch',
  PROGRAM_TOO_OLD: 'program_too_old',
  BACKUP_MISMATCH: 'backup_mismatch',
};

/** A permanent refusal: a retry does not help. */
export function refuse(refusal: HandshakeRefusal, message: string): PeerError {
  return new PeerError(refusalStatus(refusal, message), CAUSE_OF_REFUSAL[refusal]);
}

export function protocolMismatch(version: number): PeerError {
  return refuse(
    'PROTOCOL_MISMATCH',
    `the peer uses protocol version ${version}, but this node uses version ${PEER_PROTOCOL_VERSION}`,
  );
}

/** For messages that had no version at first, where 0 therefore means 1. Undefined: this node can read the message. */
export function newerProtocol({
  protocolVersion,
}: {
  readonly protocolVersion: number;
}): PeerError | undefined {
  return protocolVersion > PEER_PROTOCOL_VERSION ? protocolMismatch(protocolVersion) : undefined;
}

export function badInput(cause: PeerRefusalCause, details: string): PeerError {
  return new PeerError(plainStatus(grpcStatus.INVALID_ARGUMENT, details), cause);
}

/**
 * The error for input that cannot be decoded. A wrong checksum has its own cause; `cause` is for everything
 * else.
 */
export function undecodable(
  failed: Extract<Decoded<never>, { ok: false }>,
  cause: PeerRefusalCause,
): PeerError {
  return failed.code === 'DATA_LOSS'
    ? new PeerError(plainStatus(grpcStatus.DATA_LOSS, failed.cause), 'checksum')
    : badInput(cause, failed.cause);
}

export function unavailable(details: string): PeerError {
  return new PeerError(plainStatus(grpcStatus.UNAVAILABLE, details), undefined);
}

export function plainStatus(code: grpcStatus, details: string): CallStatus {
  return { code, details, metadata: new Metadata() };
}

/** Converts any error of a handler. */
export function peerErrorOf(error: unknown): PeerError {
  if (error instanceof PeerError) return error;
  if (error instanceof SextonError) return new PeerError(toCallStatus(error), undefined);
  if (error instanceof DecodeError) {
    return new PeerError(plainStatus(grpcStatus.DATA_LOSS, error.message), 'bad_snapshot');
  }
  const text = errorText(error);
  return new PeerError(plainStatus(grpcStatus.INTERNAL, text), undefined);
}
