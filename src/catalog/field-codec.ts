/** The encoding of fields that several commands and records share. Readers throw DecodeError. */
import { unlessEmpty, unlessZero } from '../shared/absent.js';
import { type BinaryReader, type BinaryWriter, DecodeError } from '../shared/binary.js';
import type { StreamScope } from './sessions/scope.js';
import {
  type Amendment,
  type Policy,
  type Remainder,
  REMAINDERS,
  type Signature,
  type StreamSweep,
} from './types.js';

export function writeLabels(writer: BinaryWriter, labels: readonly (readonly [string, string])[]): void {
  writer.varint(labels.length);
  for (const [key, value] of labels) writer.string(key).string(value);
}

export function readLabels(reader: BinaryReader): readonly (readonly [string, string])[] {
  const count = reader.varint();
  // Each label needs at least two bytes: a damaged count is rejected before anything is allocated for it.
  if (count * 2 > reader.remaining) throw new DecodeError(`${count} labels in ${reader.remaining} bytes`);
  const labels: (readonly [string, string])[] = [];
  for (let at = 0; at < count; at++) labels.push([reader.string(), reader.string()]);
  return labels;
}

/** One element of a closed list, encoded as its position. New elements are only appended to such lists. */
export function readChoice<T extends string>(reader: BinaryReader, choices: readonly T[], what: string): T {
  const at = reader.u8();
  const choice = choices[at];
  if (choice === undefined) throw new DecodeError(`unknown ${what} ${at}`);
  return choice;
}

/** For values where 0 or the empty list differs from absence. */
export function writeOptional<T>(
  writer: BinaryWriter,
  value: T | undefined,
  write: (value: T) => void,
): void {
  writer.bool(value !== undefined);
  if (value !== undefined) write(value);
}

export function readOptional<T>(reader: BinaryReader, read: () => T): T | undefined {
  return reader.bool() ? read() : undefined;
}

export function writeList<T>(writer: BinaryWriter, items: readonly T[], write: (item: T) => void): void {
  writer.varint(items.length);
  for (const item of items) write(item);
}

/** `read` consumes at least one byte, so a damaged count ends at the end of the input. */
export function readList<T>(reader: BinaryReader, read: () => T): readonly T[] {
  const items: T[] = [];
  for (let count = reader.varint(); count > 0; count--) items.push(read());
  return items;
}

export function writeSignature(writer: BinaryWriter, { by, timeMs }: Signature): void {
  writer.string(by ?? '').varint(timeMs);
}

export function readSignature(reader: BinaryReader): Signature {
  const by = unlessEmpty(reader.string());
  return { ...(by === undefined ? {} : { by }), timeMs: reader.varint() };
}

export function writePolicy(writer: BinaryWriter, policy: Policy): void {
  writeOptional(writer, policy.defaultGracePeriodMs, (periodMs) => writer.varint(periodMs));
  writer.varint(policy.minGracePeriodMs);
  writeOptional(writer, policy.purgesPerHourMax, (count) => writer.varint(count));
  writer.varint(policy.receiptRetentionMs);
}

export function readPolicy(reader: BinaryReader): Policy {
  return {
    defaultGracePeriodMs: readOptional(reader, () => reader.varint()),
    minGracePeriodMs: reader.varint(),
    purgesPerHourMax: readOptional(reader, () => reader.varint()),
    receiptRetentionMs: reader.varint(),
  };
}

export function writeScope(writer: BinaryWriter, { tenants, namePrefixes }: StreamScope): void {
  for (const list of [tenants, namePrefixes]) {
    writeOptional(writer, list, (texts) => {
      writeList(writer, texts, (text) => writer.string(text));
    });
  }
}

export function readScope(reader: BinaryReader): StreamScope {
  const readTexts = (): readonly string[] => readList(reader, () => reader.string());
  return { tenants: readOptional(reader, readTexts), namePrefixes: readOptional(reader, readTexts) };
}

export function writeRemainders(writer: BinaryWriter, remainders: readonly Remainder[]): void {
  writeList(writer, remainders, (remainder) => writer.u8(REMAINDERS.indexOf(remainder)));
}

export function readRemainders(reader: BinaryReader): readonly Remainder[] {
  return readList(reader, () => readChoice(reader, REMAINDERS, 'remainder'));
}

export function writeAmendment(writer: BinaryWriter, { deletedByNode, mayRemain }: Amendment): void {
  writeOptional(writer, deletedByNode, ({ objects, bytes }) => writer.varint(objects).varint(bytes));
  writeRemainders(writer, mayRemain);
}

export function readAmendment(reader: BinaryReader): Amendment {
  return {
    deletedByNode: readOptional(reader, () => ({ objects: reader.varint(), bytes: reader.varint() })),
    mayRemain: readRemainders(reader),
  };
}

export function writeSweep(writer: BinaryWriter, sweep: StreamSweep): void {
  writer
    .varint(sweep.done)
    .varint(sweep.nextTimeMs ?? 0)
    .varint(sweep.objectsFound)
    .varint(sweep.bytesFound)
    .varint(sweep.newestWriteMs ?? 0);
}

export function readSweep(reader: BinaryReader): StreamSweep {
  return {
    done: reader.varint(),
    nextTimeMs: unlessZero(reader.varint()),
    objectsFound: reader.varint(),
    bytesFound: reader.varint(),
    newestWriteMs: unlessZero(reader.varint()),
  };
}
