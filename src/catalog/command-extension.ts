/**
 * The fields that the feature `guards` added to older commands. A command that has any of them is written with the next version,
 * and they follow its other fields. Without them it has the bytes that members without the feature write and read.
 */
import type { BinaryReader, BinaryWriter } from '../shared/binary.js';
import {
  readOptional,
  readRemainders,
  readScope,
  writeOptional,
  writeRemainders,
  writeScope,
} from './field-codec.js';
import type { StreamScope } from './sessions/scope.js';
import type { PurgeFindings, Command, CommandKind } from './types.js';

interface Extension extends PurgeFindings {
  readonly usesDefaultGrace?: true | undefined;
  readonly scope?: StreamScope | undefined;
  readonly operator?: string | undefined;
  readonly isNotAdmin?: true | undefined;
}

type Field = keyof Extension;

/** In the order in which they are written. */
const FIELDS: Readonly<Partial<Record<CommandKind, readonly Field[]>>> = {
  markDeleted: ['usesDefaultGrace'],
  adoptStream: ['usesDefaultGrace'],
  openSession: ['scope'],
  closeSession: ['operator'],
  retryPurge: ['isNotAdmin'],
  setPurgePaused: ['isNotAdmin'],
  recordPurgeProgress: ['versionsDeleted'],
  markPurged: ['versionsDeleted', 'countsExact', 'mayRemain'],
  recordSweep: ['countsExact'],
};

type Values = { readonly [F in Field]-?: NonNullable<Extension[F]> };

const CODECS: {
  readonly [F in keyof Values]: {
    readonly write: (writer: BinaryWriter, value: Values[F]) => void;
    readonly read: (reader: BinaryReader) => Values[F];
  };
} = {
  // The presence of these two is their value.
  isNotAdmin: { write: () => undefined, read: () => true },
  usesDefaultGrace: { write: () => undefined, read: () => true },
  scope: { write: writeScope, read: readScope },
  operator: { write: (writer, name) => writer.string(name), read: (reader) => reader.string() },
  versionsDeleted: { write: (writer, count) => writer.varint(count), read: (reader) => reader.varint() },
  countsExact: { write: (writer, isExact) => writer.bool(isExact), read: (reader) => reader.bool() },
  mayRemain: { write: writeRemainders, read: readRemainders },
};

export function isExtensible(kind: CommandKind): boolean {
  return FIELDS[kind] !== undefined;
}

export function hasExtension(command: Command): boolean {
  return FIELDS[command.kind]?.some((field) => (command as Extension)[field] !== undefined) ?? false;
}

/** Returns the same object if it has none of the fields. */
export function withoutExtension(command: Command): Command {
  if (!hasExtension(command)) return command;
  const plain = { ...command };
  for (const field of FIELDS[command.kind] ?? []) Reflect.deleteProperty(plain, field);
  return plain;
}

export function writeExtension(writer: BinaryWriter, command: Command): void {
  for (const field of FIELDS[command.kind] ?? []) writeField(writer, field, (command as Extension)[field]);
}

function writeField<F extends Field>(writer: BinaryWriter, field: F, value: Values[F] | undefined): void {
  writeOptional(writer, value, (present) => {
    CODECS[field].write(writer, present);
  });
}

/** Throws DecodeError. */
export function readExtension(reader: BinaryReader, kind: CommandKind): object {
  const extension: Partial<Record<Field, unknown>> = {};
  for (const field of FIELDS[kind] ?? []) {
    const value = readOptional(reader, () => CODECS[field].read(reader));
    if (value !== undefined) extension[field] = value;
  }
  return extension;
}
