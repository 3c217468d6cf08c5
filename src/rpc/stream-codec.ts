/** The message Stream of `stream.proto`, encoded and decoded by hand. `stream-responses.ts` says why. */
import type { Timestamp__Output } from '../generated/google/protobuf/Timestamp.js';
import type { Hold__Output } from '../generated/sexton/v1/Hold.js';
import type { PurgeStatus__Output } from '../generated/sexton/v1/PurgeStatus.js';
import type { Stream__Output } from '../generated/sexton/v1/Stream.js';
import type { StreamState__Output } from '../generated/sexton/v1/StreamState.js';
import { STREAM_STATES } from '../shared/vocabulary/enum-names.js';
import { messageType } from './proto.js';
import type { ProtoReader, ReverseProtoWriter } from './protobuf-wire.js';

/** Few streams have these messages, so that the library is fast enough for them. */
const purgeStatus = messageType<PurgeStatus__Output, PurgeStatus__Output>('sexton.v1.PurgeStatus');
const hold = messageType<Hold__Output, Hold__Output>('sexton.v1.Hold');

/** By number, as in `stream.proto`. */
const STATES: readonly StreamState__Output[] = [
  'STREAM_STATE_UNSPECIFIED',
  ...STREAM_STATES.map((state) => `STREAM_STATE_${state}` as const),
];

export function writeStream(
  writer: ReverseProtoWriter,
  field: number,
  stream: Stream__Output | null | undefined,
): void {
  if (!stream) return;
  const end = writer.length;
  const { labels, state } = stream;
  writer.uint(21, Number(stream.adopted));
  for (let at = stream.holds.length - 1; at >= 0; at--)
    writer.message(20, hold.serialize(stream.holds[at] as Hold__Output));
  if (stream.hold) writer.message(19, hold.serialize(stream.hold));
  writer.string(18, stream.deletedBy);
  writer.string(17, stream.createdBy);
  writer.uint(16, stream.drainRevision);
  writer.uint(15, stream.tombstoneRevision);
  writer.string(14, stream.etag);
  if (stream.purge !== null) writer.message(13, purgeStatus.serialize(stream.purge));
  writeTimestamp(writer, 12, stream.reusableAfter);
  writeTimestamp(writer, 11, stream.purgeTime);
  writeTimestamp(writer, 10, stream.purgeAfter);
  writeTimestamp(writer, 9, stream.deleteTime);
  writeTimestamp(writer, 8, stream.createTime);
  writer.uint(7, stream.revision);
  const keys = Object.keys(labels);
  for (let at = keys.length - 1; at >= 0; at--) {
    const key = keys[at] as string;
    const mark = writer.length;
    writer.string(2, labels[key] as string);
    writer.string(1, key);
    writer.endMessage(6, mark);
  }
  writer.string(5, stream.prefix);
  writer.uint(4, typeof state === 'number' ? state : STATES.indexOf(state));
  writer.uint(3, stream.incarnation);
  writer.string(2, stream.name);
  writer.string(1, stream.tenant);
  writer.endMessage(field, end);
}

export function readStream(reader: ProtoReader): Stream__Output {
  const stream: Stream__Output = {
    tenant: '',
    name: '',
    incarnation: 0,
    state: 'STREAM_STATE_UNSPECIFIED',
    prefix: '',
    labels: {},
    revision: 0,
    createTime: null,
    deleteTime: null,
    purgeAfter: null,
    purgeTime: null,
    reusableAfter: null,
    purge: null,
    etag: '',
    tombstoneRevision: 0,
    drainRevision: 0,
    createdBy: '',
    deletedBy: '',
    hold: null,
    holds: [],
    adopted: false,
  };
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        stream.tenant = reader.string();
        break;
      case 2:
        stream.name = reader.string();
        break;
      case 3:
        stream.incarnation = reader.uint();
        break;
      case 4:
        stream.state = stateOf(reader.uint());
        break;
      case 5:
        stream.prefix = reader.string();
        break;
      case 6:
        readLabel(reader, stream.labels);
        break;
      case 7:
        stream.revision = reader.uint();
        break;
      case 8:
        stream.createTime = reader.message(readTimestamp);
        break;
      case 9:
        stream.deleteTime = reader.message(readTimestamp);
        break;
      case 10:
        stream.purgeAfter = reader.message(readTimestamp);
        break;
      case 11:
        stream.purgeTime = reader.message(readTimestamp);
        break;
      case 12:
        stream.reusableAfter = reader.message(readTimestamp);
        break;
      case 13:
        stream.purge = purgeStatus.deserialize(reader.bytes());
        break;
      case 14:
        stream.etag = reader.string();
        break;
      case 15:
        stream.tombstoneRevision = reader.uint();
        break;
      case 16:
        stream.drainRevision = reader.uint();
        break;
      case 17:
        stream.createdBy = reader.string();
        break;
      case 18:
        stream.deletedBy = reader.string();
        break;
      case 19:
        stream.hold = hold.deserialize(reader.bytes());
        break;
      case 20:
        stream.holds.push(hold.deserialize(reader.bytes()));
        break;
      case 21:
        stream.adopted = reader.uint() !== 0;
        break;
      default:
        reader.skip();
    }
  }
  return stream;
}

/** A state that this version does not know stays a number, as the library does it. */
function stateOf(value: number): StreamState__Output {
  return STATES[value] ?? (value as unknown as StreamState__Output);
}

function readLabel(reader: ProtoReader, labels: Record<string, string>): void {
  const [key, value] = reader.message(readEntry);
  // An assignment would change the prototype of the object instead.
  if (key === '__proto__')
    Object.defineProperty(labels, key, { value, enumerable: true, configurable: true, writable: true });
  else labels[key] = value;
}

function readEntry(reader: ProtoReader): readonly [key: string, value: string] {
  let key = '';
  let value = '';
  while (reader.next()) {
    if (reader.field === 1) key = reader.string();
    else if (reader.field === 2) value = reader.string();
    else reader.skip();
  }
  return [key, value];
}

export function writeTimestamp(
  writer: ReverseProtoWriter,
  field: number,
  time: Timestamp__Output | null,
): void {
  if (time === null) return;
  const mark = writer.length;
  writer.uint(2, time.nanos);
  writer.uint(1, time.seconds);
  writer.endMessage(field, mark);
}

export function readTimestamp(reader: ProtoReader): Timestamp__Output {
  let seconds = 0;
  let nanos = 0;
  while (reader.next()) {
    if (reader.field === 1) seconds = reader.uint();
    else if (reader.field === 2) nanos = reader.uint32();
    else reader.skip();
  }
  return { seconds, nanos };
}
