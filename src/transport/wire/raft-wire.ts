/**
 * The frames of RaftService.Connect: encodes and decodes what one member sends to another.
 *
 * `decodeFrame` never throws because of bad bytes, and a frame is used as a whole or not at all. It does not
 * check the sender that a message claims. The receiver does, because it knows the connection: {@link
 * checkEnvelopes}. Items keep the order in which they were produced.
 */
import type { LogIndex, MemberId } from '../../raft/types.js';
import { unlessEmpty, unlessZero } from '../../shared/absent.js';
import { asLogIndex, asTerm } from '../../shared/ids.js';
import type {
  DigestNotice,
  EntryTrace,
  ForwardedProposal,
  PeerItem,
  ProposalRefusal,
  ProposalRefusalCause,
  StateDigest,
} from '../transport.js';
import { assertNever } from '../../shared/assert.js';
import { TRACEPARENT_LENGTH } from '../../shared/tracing.js';
import type { Decoded } from './decoded.js';
import { ProtoReader, ReverseProtoWriter, WireError } from '../../rpc/protobuf-wire.js';
import { ChecksumError, ENTRY_OVERHEAD_BYTES, readCount } from './raft-entry-codec.js';
import { MESSAGE_OVERHEAD_BYTES, readMessage, writeMessage } from './raft-message-codec.js';
import { peerReportBytes, readPeerReport, writePeerReport } from './raft-report-codec.js';

/** The protocol version of this node; see HandshakeRequest.protocol_version. */
export const PEER_PROTOCOL_VERSION = 1;

/** The first frame of a connection. It identifies the sender of all later frames. */
export interface PeerHello {
  readonly protocolVersion: number;
  readonly clusterId: string;
  readonly from: MemberId;
  readonly to: MemberId;
  readonly directoryId: string;
  /** A safe integer, random at each start of the process. */
  readonly bootId: number;
  /** Undefined if the node does not know its address. */
  readonly address: string | undefined;
  /** The highest feature level that the sender's program knows. Undefined: its version does not report it. */
  readonly featureLevelMax: number | undefined;
}

export type PeerFrame =
  | { readonly kind: 'hello'; readonly hello: PeerHello }
  | { readonly kind: 'batch'; readonly items: readonly PeerItem[] };

const REFUSAL_REASON = {
  notLeader: 1,
  overloaded: 2,
  transferring: 3,
  tooLarge: 4,
} as const satisfies Record<ProposalRefusalCause, number>;

/** The size of a state digest (S7): two words of 32 bits. */
const DIGEST_BYTES = 8;

/** The approximate size that `item` adds to a frame, never too low. Used to keep frames below their limit. */
export function estimateItemBytes(item: PeerItem): number {
  if (item.kind === 'proposal')
    return MESSAGE_OVERHEAD_BYTES + item.proposal.command.length + (item.proposal.traceparent?.length ?? 0);
  if (item.kind === 'trace') return MESSAGE_OVERHEAD_BYTES + item.trace.traceparent.length;
  if (item.kind === 'report') return MESSAGE_OVERHEAD_BYTES + peerReportBytes(item.report);
  if (item.kind !== 'message' || item.message.kind !== 'appendRequest') return MESSAGE_OVERHEAD_BYTES;
  let bytes = MESSAGE_OVERHEAD_BYTES;
  for (const { payload } of item.message.entries) {
    bytes += ENTRY_OVERHEAD_BYTES;
    if (payload.kind === 'command') bytes += payload.data.length;
    else if (payload.kind === 'configuration') {
      const { voters, learners } = payload.configuration;
      for (const member of [...voters, ...learners]) bytes += 64 + 3 * member.address.length;
    }
  }
  return bytes;
}

export function encodeFrame(frame: PeerFrame): Buffer {
  if (frame.kind === 'hello') return encodeHello(frame.hello);
  let capacity = MESSAGE_OVERHEAD_BYTES;
  for (const item of frame.items) capacity += estimateItemBytes(item);
  const writer = new ReverseProtoWriter(capacity);
  for (let i = frame.items.length - 1; i >= 0; i--) writeItem(writer, frame.items[i] as PeerItem);
  writer.endMessage(2, 0);
  return writer.finish();
}

function encodeHello(hello: PeerHello): Buffer {
  const writer = new ReverseProtoWriter(256);
  writer.uint(8, hello.featureLevelMax ?? 0);
  writer.string(7, hello.address ?? '');
  writer.uint(6, hello.bootId);
  writer.string(5, hello.directoryId);
  writer.uint(4, hello.to);
  writer.uint(3, hello.from);
  writer.string(2, hello.clusterId);
  writer.uint(1, hello.protocolVersion);
  writer.endMessage(1, 0);
  return writer.finish();
}

function writeItem(writer: ReverseProtoWriter, item: PeerItem): void {
  const start = writer.length;
  switch (item.kind) {
    case 'message':
      writeMessage(writer, 1, item.message);
      return;
    case 'proposal':
      if (item.proposal.traceparent !== undefined) writer.string(4, item.proposal.traceparent);
      writer.bytes(3, item.proposal.command);
      writer.uint(2, item.proposal.processEpoch);
      writer.uint(1, item.proposal.sequence);
      writer.endMessage(2, start);
      return;
    case 'refusal':
      writer.uint(4, item.refusal.leaderHint ?? 0);
      writer.uint(3, REFUSAL_REASON[item.refusal.cause]);
      writer.uint(2, item.refusal.processEpoch);
      writer.uint(1, item.refusal.sequence);
      writer.endMessage(3, start);
      return;
    case 'digest':
      writer.bytes(2, Buffer.from(item.digest.digest, 'hex'));
      writer.uint(1, item.digest.index);
      writer.endMessage(4, start);
      return;
    case 'digestNotice':
      writer.uint(6, item.notice.voters);
      writer.uint(5, item.notice.agreeing);
      writer.bytes(4, Buffer.from(item.notice.expected, 'hex'));
      writer.bytes(3, Buffer.from(item.notice.reported, 'hex'));
      writer.uint(2, item.notice.index);
      writer.uint(1, item.notice.term);
      writer.endMessage(5, start);
      return;
    case 'report':
      writePeerReport(writer, item.report);
      writer.endMessage(6, start);
      return;
    case 'trace':
      writer.string(3, item.trace.traceparent);
      writer.uint(2, item.trace.term);
      writer.uint(1, item.trace.index);
      writer.endMessage(7, start);
      return;
    default:
      assertNever(item);
  }
}

/** Reads one frame. The `data` and `command` fields of the result are views into `bytes`. */
export function decodeFrame(bytes: Buffer): Decoded<PeerFrame> {
  try {
    return { ok: true, value: readFrame(new ProtoReader(bytes)) };
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return {
      ok: false,
      code: error instanceof ChecksumError ? 'DATA_LOSS' : 'INVALID_ARGUMENT',
      cause: error.message,
    };
  }
}

/**
 * Returns an error text if a message claims another sender or receiver than the connection's Hello. A vote or
 * an acknowledgement counted for the wrong member would break consensus.
 */
export function checkEnvelopes(
  items: readonly PeerItem[],
  connection: { readonly from: MemberId; readonly to: MemberId },
): string | undefined {
  for (const item of items) {
    if (item.kind !== 'message') continue;
    const { kind, from, to } = item.message;
    if (from !== connection.from || to !== connection.to) {
      return `${kind} from ${from} to ${to} on the connection from ${connection.from} to ${connection.to}`;
    }
  }
  return undefined;
}

function readFrame(reader: ProtoReader): PeerFrame {
  let frame: PeerFrame | undefined;
  while (reader.next()) {
    if (reader.field === 1) frame = { kind: 'hello', hello: reader.message(readHello) };
    else if (reader.field === 2) frame = { kind: 'batch', items: reader.message(readBatch) };
    else reader.skip();
  }
  if (frame === undefined) throw new WireError('the frame has neither hello nor batch');
  return frame;
}

function readHello(reader: ProtoReader): PeerHello {
  const hello = {
    protocolVersion: 0,
    clusterId: '',
    from: 0,
    to: 0,
    directoryId: '',
    bootId: 0,
    address: '',
    featureLevelMax: 0,
  };
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        hello.protocolVersion = reader.uint32();
        break;
      case 2:
        hello.clusterId = reader.string();
        break;
      case 3:
        hello.from = reader.uint32();
        break;
      case 4:
        hello.to = reader.uint32();
        break;
      case 5:
        hello.directoryId = reader.string();
        break;
      case 6:
        hello.bootId = reader.uint();
        break;
      case 7:
        hello.address = reader.string();
        break;
      case 8:
        hello.featureLevelMax = reader.uint32();
        break;
      default:
        reader.skip();
    }
  }
  return {
    ...hello,
    address: unlessEmpty(hello.address),
    featureLevelMax: unlessZero(hello.featureLevelMax),
  };
}

function readBatch(reader: ProtoReader): PeerItem[] {
  const items: PeerItem[] = [];
  while (reader.next()) {
    switch (reader.field) {
      case 1: {
        const message = reader.message(readMessage);
        if (message !== undefined) items.push({ kind: 'message', message });
        break;
      }
      case 2:
        items.push({ kind: 'proposal', proposal: reader.message(readProposal) });
        break;
      case 3:
        items.push({ kind: 'refusal', refusal: reader.message(readRefusal) });
        break;
      case 4:
        items.push({ kind: 'digest', digest: reader.message(readDigest) });
        break;
      case 5:
        items.push({ kind: 'digestNotice', notice: reader.message(readDigestNotice) });
        break;
      case 6:
        items.push({ kind: 'report', report: reader.message(readPeerReport) });
        break;
      case 7: {
        const trace = reader.message(readEntryTrace);
        if (trace !== undefined) items.push({ kind: 'trace', trace });
        break;
      }
      default:
        reader.skip();
    }
  }
  return items;
}

function readProposal(reader: ProtoReader): ForwardedProposal {
  let sequence = 0;
  let processEpoch = 0;
  let command: Uint8Array | undefined;
  let traceparent: string | undefined;
  while (reader.next()) {
    if (reader.field === 1) sequence = reader.uint();
    else if (reader.field === 2) processEpoch = reader.uint();
    else if (reader.field === 3) command = reader.bytes();
    else if (reader.field === 4) traceparent = readTraceparent(reader);
    else reader.skip();
  }
  if (sequence === 0 || command === undefined)
    throw new WireError('a proposal has no sequence or no command');
  const proposal = { sequence, processEpoch, command };
  return traceparent === undefined ? proposal : { ...proposal, traceparent };
}

function readEntryTrace(reader: ProtoReader): EntryTrace | undefined {
  let index = asLogIndex(0);
  let term = asTerm(0);
  let traceparent: string | undefined;
  while (reader.next()) {
    if (reader.field === 1) index = readCount(reader);
    else if (reader.field === 2) term = readCount(reader);
    else if (reader.field === 3) traceparent = readTraceparent(reader);
    else reader.skip();
  }
  return traceparent === undefined ? undefined : { index, term, traceparent };
}

/** A context of another length is ignored: it must neither fill the memory nor cost the frame. */
function readTraceparent(reader: ProtoReader): string | undefined {
  const bytes = reader.bytes();
  return bytes.length === TRACEPARENT_LENGTH ? bytes.toString('latin1') : undefined;
}

function readRefusal(reader: ProtoReader): ProposalRefusal {
  let sequence = 0;
  let processEpoch = 0;
  let reason = 0;
  let leaderHint: MemberId | undefined;
  while (reader.next()) {
    if (reader.field === 1) sequence = reader.uint();
    else if (reader.field === 2) processEpoch = reader.uint();
    else if (reader.field === 3) reason = reader.uint32();
    else if (reader.field === 4) leaderHint = reader.uint32() || undefined;
    else reader.skip();
  }
  if (sequence === 0) throw new WireError('a refusal has no sequence');
  return { sequence, processEpoch, cause: toCause(reason), leaderHint };
}

function readDigest(reader: ProtoReader): StateDigest {
  let index: LogIndex = 0;
  let digest = '';
  while (reader.next()) {
    if (reader.field === 1) index = readCount(reader);
    else if (reader.field === 2) digest = readDigestBytes(reader);
    else reader.skip();
  }
  if (index === 0 || digest === '') throw new WireError('a state digest has no index or no digest');
  return { index, digest };
}

function readDigestNotice(reader: ProtoReader): DigestNotice {
  const notice = {
    term: asTerm(0),
    index: asLogIndex(0),
    reported: '',
    expected: '',
    agreeing: 0,
    voters: 0,
  };
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        notice.term = readCount(reader);
        break;
      case 2:
        notice.index = readCount(reader);
        break;
      case 3:
        notice.reported = readDigestBytes(reader);
        break;
      case 4:
        notice.expected = readDigestBytes(reader);
        break;
      case 5:
        notice.agreeing = reader.uint32();
        break;
      case 6:
        notice.voters = reader.uint32();
        break;
      default:
        reader.skip();
    }
  }
  const { term, index, reported, expected, agreeing, voters } = notice;
  if (term === 0 || index === 0 || reported === '' || expected === '') {
    throw new WireError('a digest notice lacks its term, index or digests');
  }
  if (voters === 0 || agreeing > voters) {
    throw new WireError(`a digest notice reports ${agreeing} of ${voters} voters`);
  }
  return notice;
}

function readDigestBytes(reader: ProtoReader): string {
  const bytes = reader.bytes();
  if (bytes.length !== DIGEST_BYTES)
    throw new WireError(`a state digest has ${bytes.length} bytes instead of ${DIGEST_BYTES}`);
  return bytes.toString('hex');
}

function toCause(reason: number): ProposalRefusalCause {
  for (const [cause, number] of Object.entries(REFUSAL_REASON)) {
    if (number === reason) return cause as ProposalRefusalCause;
  }
  throw new WireError(`unknown refusal reason ${reason}`);
}
