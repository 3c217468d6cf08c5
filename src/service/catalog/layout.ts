/**
 * Describes a stored value once, as a table of its fields in the order of their bytes. The encoder and the decoder both follow
 * the table, and its type demands a row for every field.
 *
 * A value is written with the lowest version that holds its fields. Members of all versions then write the same bytes (S7), and
 * can read them, until a newer field is used. Readers throw DecodeError. Writers throw AssertionError for an integer out of range.
 */
import { unlessEmpty, unlessZero } from '../../shared/absent.js';
import { assert } from '../../shared/assert.js';
import { BinaryReader, BinaryWriter, DecodeError, readVersion } from '../../shared/binary.js';

export interface Field<T> {
  /** `version`: that of the stored value, for a field that has changed. */
  readonly write: (writer: BinaryWriter, value: T, version?: number) => void;
  readonly read: (reader: BinaryReader, version?: number) => T;
  /** See {@link omitted}. */
  readonly isOmitted?: true;
  /** See {@link added}. */
  readonly addedIn?: number;
}

/** A decoded object has its keys in this order too. */
export type Fields<T> = { readonly [Key in keyof T]-?: Field<T[Key]> };

// ------------------------------------------------------------------------------------------- fields

export const varint: Field<number> = {
  write: (writer, value) => writer.varint(value),
  read: (reader) => reader.varint(),
};

/** Undefined is stored as 0. */
export const varintOrNone: Field<number | undefined> = {
  write: (writer, value) => writer.varint(value ?? 0),
  read: (reader) => unlessZero(reader.varint()),
};

export const text: Field<string> = {
  write: (writer, value) => writer.string(value),
  read: (reader) => reader.string(),
};

/** Undefined is stored as ''. */
export const textOrNone: Field<string | undefined> = {
  write: (writer, value) => writer.string(value ?? ''),
  read: (reader) => unlessEmpty(reader.string()),
};

export const bool: Field<boolean> = {
  write: (writer, value) => writer.bool(value),
  read: (reader) => reader.bool(),
};

/** Undefined is stored as false. */
export const trueOrNone: Field<true | undefined> = {
  write: (writer, value) => writer.bool(value ?? false),
  read: (reader) => reader.bool() || undefined,
};

/** One element of a closed list, stored as its position. New elements are only appended to such lists. */
export function choice<T extends string>(choices: readonly T[], what: string): Field<T> {
  return {
    write: (writer, value) => writer.u8(choices.indexOf(value)),
    read: (reader) => {
      const at = reader.u8();
      const value = choices[at];
      if (value === undefined) throw new DecodeError(`unknown ${what} ${at}`);
      return value;
    },
  };
}

/** For values where 0 or the empty list differs from absence. */
export function optional<T>(field: Field<T>): Field<T | undefined> {
  return {
    write: (writer, value) => {
      writer.bool(value !== undefined);
      if (value !== undefined) field.write(writer, value);
    },
    read: (reader) => (reader.bool() ? field.read(reader) : undefined),
  };
}

/** An item has at least one byte, so a damaged count ends at the end of the input. */
export function list<T>(item: Field<T>): Field<readonly T[]> {
  return {
    write: (writer, values) => {
      writer.varint(values.length);
      for (const value of values) item.write(writer, value);
    },
    read: (reader) => {
      const values: T[] = [];
      for (let count = reader.varint(); count > 0; count--) values.push(item.read(reader));
      return values;
    },
  };
}

/** An object inside a stored value. It has no version of its own. */
export function object<T extends object>(fields: Fields<T>): Field<T> {
  const layout = new Layout('object', 1, fields);
  assert(layout.newestVersion === 1, 'a field can be added only to the outermost table');
  return {
    write: (writer, value) => layout.writeFields(writer, value, 1),
    read: (reader) => layout.readFields(reader, 1),
  };
}

/** If the value is undefined, the decoded object does not have the key. */
export function omitted<T>(field: Field<T | undefined>): Field<T | undefined> {
  return { ...field, isOmitted: true };
}

/** A field that is always written. Stored values from before `version` do not have it, and are read with `before`. */
export function since<T>(version: number, field: Field<T>, before: NoInfer<T>): Field<T> {
  return { ...field, read: (reader, stored = version) => (stored >= version ? field.read(reader) : before) };
}

/** A field that may be absent. If it is present, the value is written with at least `version`. This is the way to add a field. */
export function added<T>(version: number, field: Field<T | undefined>): Field<T | undefined> {
  return { ...omitted(field), addedIn: version };
}

// ------------------------------------------------------------------------------------------- tables

interface Row<T> extends Pick<Field<T[keyof T]>, 'write' | 'read'> {
  readonly key: keyof T;
  readonly isOmitted: boolean;
  /** 0: every version has the field. */
  readonly addedIn: number;
}

export class Layout<T extends object> {
  /** The version of a value without added fields. Older ones stay readable forever. */
  readonly baseVersion: number;
  readonly newestVersion: number;
  readonly #rows: readonly Row<T>[];
  readonly #addedRows: readonly Row<T>[];
  readonly #name: string;

  /** `name`: for the messages of errors. */
  constructor(name: string, baseVersion: number, fields: Fields<T>) {
    this.#name = name;
    this.#rows = (Object.keys(fields) as (keyof T)[]).map((key) => {
      const { write, read, isOmitted = false, addedIn = 0 } = fields[key];
      return { key, write, read, isOmitted, addedIn };
    });
    this.#addedRows = this.#rows.filter(({ addedIn }) => addedIn > 0);
    this.baseVersion = baseVersion;
    this.newestVersion = Math.max(baseVersion, ...this.#addedRows.map(({ addedIn }) => addedIn));
  }

  /** The version byte, and then the fields. */
  encode(value: T): Uint8Array {
    const version = this.versionOf(value);
    return this.writeFields(new BinaryWriter().u8(version), value, version).finish();
  }

  /** Throws DecodeError. */
  decode(bytes: Uint8Array): T {
    const reader = new BinaryReader(bytes);
    const value = this.readFields(reader, readVersion(reader, this.newestVersion, this.#name));
    reader.end();
    return value;
  }

  versionOf(value: T): number {
    let version = this.baseVersion;
    for (const { key, addedIn } of this.#addedRows)
      if (addedIn > version && value[key] !== undefined) version = addedIn;
    return version;
  }

  writeFields(writer: BinaryWriter, value: T, version: number): BinaryWriter {
    for (const { key, write, addedIn } of this.#rows)
      if (addedIn <= version) write(writer, value[key], version);
    return writer;
  }

  /** Sets the fields of `into`, and returns it. */
  readFields(reader: BinaryReader, version: number, into: Partial<T> = {}): T {
    for (const { key, read, isOmitted, addedIn } of this.#rows) {
      if (addedIn > version) continue;
      const value = read(reader, version);
      if (value !== undefined || !isOmitted) into[key] = value;
    }
    return into as T;
  }
}
