/**
 * Handshakes between members: they identify each other, and refuse what no retry can fix (S6). Request and
 * response have the same shape. A refusal is FAILED_PRECONDITION with the refusal as its reason. These
 * reasons are not part of the public API.
 */
import { status } from '@grpc/grpc-js';
import { type FeatureLevel, whyTooOld } from '../../catalog/cluster/feature-level.js';
import type { ConnectResponse__Output } from '../../../generated/sexton/raft/v1/ConnectResponse.js';
import type {
  HandshakeRequest,
  HandshakeRequest__Output,
} from '../../../generated/sexton/raft/v1/HandshakeRequest.js';
import type { HandshakeResponse__Output } from '../../../generated/sexton/raft/v1/HandshakeResponse.js';
import type { RememberedPromise__Output } from '../../../generated/sexton/raft/v1/RememberedPromise.js';
import { type CallStatus, callStatusOf, errorDetails } from '../../../rpc/status.js';
import { unlessZero } from '../../../shared/absent.js';
import { asLogIndex, asMemberId, asTerm, type MemberId } from '../../../shared/ids.js';
import type { HandshakeInfo, HandshakeRefusal } from '../transport.js';
import type { Decoded } from './decoded.js';
import { PEER_PROTOCOL_VERSION, type PeerHello } from './raft-wire.js';

const REFUSALS: Readonly<Record<HandshakeRefusal, true>> = {
  CLUSTER_MISMATCH: true,
  DIRECTORY_MISMATCH: true,
  NOT_A_MEMBER: true,
  WRONG_MEMBER: true,
  PROTOCOL_MISMATCH: true,
  PROGRAM_TOO_OLD: true,
  BACKUP_MISMATCH: true,
};

const DIRECTORY_ID = /^[0-9a-f]{32}$/;
/** Checks only the form. Whether a member answers there shows when it is called. */
const ADDRESS = /^\S{1,300}$/;
const MEMBERS_MAX = 1000;

/** Creates a request or a response. */
export function toHandshake(info: HandshakeInfo): HandshakeRequest {
  return {
    protocolVersion: PEER_PROTOCOL_VERSION,
    clusterId: info.clusterId,
    from: info.from,
    to: info.to ?? 0,
    directoryId: info.directoryId,
    state: info.initialized ? 'DIRECTORY_STATE_INITIALIZED' : 'DIRECTORY_STATE_JOINING',
    knownDirectories: Object.fromEntries(info.knownDirectories),
    addresses: Object.fromEntries(info.addresses ?? []),
    remembered: info.remembered ?? null,
    restoredFrom: info.restoredFrom ?? '',
    featureLevelMax: info.featureLevelMax ?? 0,
  };
}

/** The caller must check `protocolVersion` and refuse a wrong one with PROTOCOL_MISMATCH. */
export function fromHandshake(
  message: HandshakeRequest__Output | HandshakeResponse__Output,
): Decoded<{ readonly protocolVersion: number; readonly info: HandshakeInfo }> {
  const refuse = (cause: string): Decoded<never> => ({ ok: false, code: 'INVALID_ARGUMENT', cause });
  const { protocolVersion, clusterId, from, to, directoryId, state } = message;
  if (from === 0) return refuse('the handshake has no `from`');
  if (!DIRECTORY_ID.test(directoryId)) return refuse('directory_id is not 32 lower-case hexadecimal digits');
  if (state !== 'DIRECTORY_STATE_JOINING' && state !== 'DIRECTORY_STATE_INITIALIZED') {
    return refuse(`unknown directory state ${state}`);
  }
  const { restoredFrom, featureLevelMax } = message;
  if (restoredFrom !== '' && !DIRECTORY_ID.test(restoredFrom))
    return refuse('restored_from is not 32 lower-case hexadecimal digits');
  const knownDirectories = membersOf(message.knownDirectories, DIRECTORY_ID);
  if (typeof knownDirectories === 'string') return refuse(`known_directories has ${knownDirectories}`);
  const addresses = membersOf(message.addresses, ADDRESS);
  if (typeof addresses === 'string') return refuse(`addresses has ${addresses}`);
  const remembered = promiseOf(message.remembered);
  if (remembered === 'bad') return refuse('remembered has a number that is not a valid term or index');
  const info: HandshakeInfo = {
    clusterId,
    from,
    to: unlessZero(to),
    directoryId,
    initialized: state === 'DIRECTORY_STATE_INITIALIZED',
    knownDirectories,
    ...(addresses.size === 0 ? {} : { addresses }),
    ...(remembered === undefined ? {} : { remembered }),
    ...(restoredFrom === '' ? {} : { restoredFrom }),
    ...(featureLevelMax === 0 ? {} : { featureLevelMax }),
  };
  return { ok: true, value: { protocolVersion, info } };
}

function promiseOf(message: RememberedPromise__Output | null): HandshakeInfo['remembered'] | 'bad' {
  if (message === null) return undefined;
  const [term, ackTerm, ackIndex] = [message.term, message.ackTerm, message.ackIndex].map(Number);
  const isCount = (value: number | undefined): value is number =>
    Number.isSafeInteger(value) && Number(value) >= 0;
  if (!isCount(term) || !isCount(ackTerm) || !isCount(ackIndex)) return 'bad';
  return { term: asTerm(term), ackTerm: asTerm(ackTerm), ackIndex: asLogIndex(ackIndex) };
}

/** Returns a map by member id, or a text that describes the error. */
function membersOf(map: Readonly<Record<number, string>>, value: RegExp): Map<MemberId, string> | string {
  const pairs = Object.entries(map);
  if (pairs.length > MEMBERS_MAX) return `${pairs.length} members`;
  const members = new Map<MemberId, string>();
  for (const [key, text] of pairs) {
    const member = asMemberId(Number(key));
    if (!Number.isInteger(member) || member < 1 || member > 0xffff_ffff || !value.test(text)) {
      return `an invalid pair for member ${key}`;
    }
    members.set(member, text);
  }
  return members;
}

/** Returns what is invalid in a Hello from any peer. Undefined: nothing. */
export function checkHello(hello: PeerHello): string | undefined {
  if (hello.from === 0 || hello.to === 0) return 'the Hello has no `from` or no `to`';
  if (!DIRECTORY_ID.test(hello.directoryId)) return 'directory_id is not 32 lower-case hexadecimal digits';
  if (hello.address !== undefined && !ADDRESS.test(hello.address)) return 'address is not valid';
  return undefined;
}

/**
 * Returns what is wrong with the answer to Hello. Undefined: nothing. `known`: the peer's directory, if
 * known. `agreed`: the feature level of the cluster, if there is one.
 */
export function checkHelloAck(
  response: ConnectResponse__Output,
  known: string | undefined,
  agreed: FeatureLevel | undefined,
):
  | {
      readonly refusal: 'PROTOCOL_MISMATCH' | 'DIRECTORY_MISMATCH' | 'PROGRAM_TOO_OLD';
      readonly message: string;
    }
  | { readonly refusal: undefined; readonly message: string }
  | undefined {
  const { helloAck } = response;
  if (!helloAck) return { refusal: undefined, message: 'expected HelloAck in response to Hello' };
  const { protocolVersion, directoryId, featureLevelMax } = helloAck;
  if (protocolVersion !== PEER_PROTOCOL_VERSION) {
    return {
      refusal: 'PROTOCOL_MISMATCH',
      message: `the peer uses protocol version ${protocolVersion}, but this node uses version ${PEER_PROTOCOL_VERSION}`,
    };
  }
  if (known !== undefined && directoryId !== known) {
    const message = `the peer's data directory is ${directoryId.slice(0, 32)}, but the known one is ${known}: its disk was wiped or replaced`;
    return { refusal: 'DIRECTORY_MISMATCH', message };
  }
  const tooOld = whyTooOld(agreed, featureLevelMax || undefined, 'the program of the peer');
  return tooOld === undefined ? undefined : { refusal: 'PROGRAM_TOO_OLD', message: tooOld };
}

/** The status for a permanent refusal of Handshake, Connect or InstallSnapshot. */
export function refusalStatus(refusal: HandshakeRefusal, message: string): CallStatus {
  return callStatusOf({
    code: status.FAILED_PRECONDITION,
    message,
    reason: refusal,
    metadata: {},
    violations: [],
    retryAfterMs: undefined,
  });
}

/** Undefined: the call failed for another reason, and a retry may succeed. */
export function refusalOf(
  error: unknown,
): { readonly refusal: HandshakeRefusal; readonly message: string } | undefined {
  const details = errorDetails(error);
  if (details === undefined || !isRefusal(details.reason)) return undefined;
  return { refusal: details.reason, message: details.message };
}

function isRefusal(reason: string): reason is HandshakeRefusal {
  return Object.hasOwn(REFUSALS, reason);
}
