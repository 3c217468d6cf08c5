/** The encoding of the fields that the feature `guards` added to a stream's record. They follow all its other fields. */
import { unlessZero } from '../shared/absent.js';
import type { BinaryReader, BinaryWriter } from '../shared/binary.js';
import { readOptional, readSignature, writeOptional, writeSignature } from './field-codec.js';
import type { StreamRecord } from './types.js';

export function hasGuardFields(stream: StreamRecord): boolean {
  const { hold, awaitsApproval, approval, gracePeriodRaised, postponedMs, receiptNumber, purge } = stream;
  return (
    (hold ??
      awaitsApproval ??
      approval ??
      gracePeriodRaised ??
      postponedMs ??
      receiptNumber ??
      purge.versionsDeleted) !== undefined
  );
}

export function writeGuardFields(writer: BinaryWriter, stream: StreamRecord): void {
  writeOptional(writer, stream.hold, (hold) => {
    writeSignature(writer.string(hold.reason), hold);
  });
  writeOptional(writer, stream.approval, (approval) => {
    writeSignature(writer, approval);
  });
  writer
    .bool(stream.awaitsApproval ?? false)
    .bool(stream.gracePeriodRaised ?? false)
    .varint(stream.postponedMs ?? 0)
    .varint(stream.receiptNumber ?? 0)
    .varint(stream.purge.versionsDeleted ?? 0);
}

/** Returns `stream` with the fields that are set. Throws DecodeError. */
export function readGuardFields(reader: BinaryReader, stream: StreamRecord): StreamRecord {
  const hold = readOptional(reader, () => ({ reason: reader.string(), ...readSignature(reader) }));
  const approval = readOptional(reader, () => readSignature(reader));
  const awaitsApproval = reader.bool();
  const gracePeriodRaised = reader.bool();
  const postponedMs = unlessZero(reader.varint());
  const receiptNumber = unlessZero(reader.varint());
  const versionsDeleted = unlessZero(reader.varint());
  return {
    ...stream,
    ...(hold === undefined ? {} : { hold }),
    ...(approval === undefined ? {} : { approval }),
    ...(awaitsApproval ? { awaitsApproval } : {}),
    ...(gracePeriodRaised ? { gracePeriodRaised } : {}),
    ...(postponedMs === undefined ? {} : { postponedMs }),
    ...(receiptNumber === undefined ? {} : { receiptNumber }),
    ...(versionsDeleted === undefined ? {} : { purge: { ...stream.purge, versionsDeleted } }),
  };
}
