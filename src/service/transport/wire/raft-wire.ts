/**
 * The frames of RaftService.Connect: encodes and decodes what one member sends to another.
 *
 * `decodeFrame` never throws because of bad bytes, and a frame is used as a whole or not at all. It does not
 * check the sender that a message claims. The receiver does, because it knows the connection: {@link
 * checkEnvelopes}.
 *
 * Items keep the order in which they were produced. The protobuf library, which encodes all but consensus messages, would group
 * them by kind. It therefore gets one item at a time, as a Batch of its own: in protobuf, the concatenation of messages is a message
 * with all their fields.
 */
import type { Batch, Batch__Output } from '../../../generated/sexton/raft/v1/Batch.js';
import type { Hello, Hello__Output } from '../../../generated/sexton/raft/v1/Hello.js';
import type { MemberId } from '../../raft/types.js';
import { unlessEmpty, unlessZero } from '../../../shared/absent.js';
import type { PeerItem } from '../transport.js';
import type { Decoded } from './decoded.js';
import { ProtoReader, ReverseProtoWriter, WireError } from '../../../rpc/protobuf-wire.js';
import { ChecksumError, ENTRY_OVERHEAD_BYTES } from './raft-entry-codec.js';
import { readItem, toBatch } from './raft-item-codec.js';
import { MESSAGE_OVERHEAD_BYTES, readMessage, writeMessage } from './raft-message-codec.js';
import { peerReportBytes } from './raft-report-codec.js';
import { StrictMessage } from './strict-message.js';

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

/** The fields of ConnectRequest. */
const HELLO_FIELD = 1;
const BATCH_FIELD = 2;
/** Of Batch. */
const MESSAGES_FIELD = 1;
const HELLO = new StrictMessage<Hello, Hello__Output>('Hello');
const BATCH = new StrictMessage<Batch, Batch__Output>('Batch');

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
  if (frame.kind === 'batch') return encodeBatch(frame.items);
  const { address = '', featureLevelMax = 0 } = frame.hello;
  const writer = new ReverseProtoWriter(MESSAGE_OVERHEAD_BYTES);
  writer.message(HELLO_FIELD, HELLO.encode({ ...frame.hello, address, featureLevelMax }));
  return writer.finish();
}

function encodeBatch(items: readonly PeerItem[]): Buffer {
  const writer = new ReverseProtoWriter(items.reduce((bytes, item) => bytes + estimateItemBytes(item), 0));
  for (const item of items.toReversed()) {
    if (item.kind === 'message') writeMessage(writer, MESSAGES_FIELD, item.message);
    else writer.fields(BATCH.encode(toBatch(item)));
  }
  writer.endMessage(BATCH_FIELD, 0);
  return writer.finish();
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
    if (reader.field === HELLO_FIELD) frame = { kind: 'hello', hello: readHello(reader.bytes()) };
    else if (reader.field === BATCH_FIELD) frame = { kind: 'batch', items: readBatch(reader.bytes()) };
    else reader.skip();
  }
  if (frame === undefined) throw new WireError('the frame has neither hello nor batch');
  return frame;
}

function readHello(bytes: Buffer): PeerHello {
  const hello = HELLO.decode(bytes);
  return {
    ...hello,
    address: unlessEmpty(hello.address),
    featureLevelMax: unlessZero(hello.featureLevelMax),
  };
}

function readBatch(bytes: Buffer): PeerItem[] {
  const items: PeerItem[] = [];
  const reader = new ProtoReader(bytes);
  for (let start = 0; reader.next(); start = reader.position) {
    if (reader.field === MESSAGES_FIELD) {
      const message = reader.message(readMessage);
      if (message !== undefined) items.push({ kind: 'message', message });
    } else {
      reader.skip();
      const item = readItem(BATCH.decode(bytes.subarray(start, reader.position)));
      if (item !== undefined) items.push(item);
    }
  }
  return items;
}
