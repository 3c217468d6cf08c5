/**
 * Makes the protobuf library as strict as frames between members must be. By itself it ignores wire types, truncates a number
 * that is too large for its field, and writes every field that is set, even to zero.
 */
import type { MessageTypeDefinition } from '@grpc/proto-loader';
import { messageType } from '../../../rpc/proto.js';
import { ProtoReader, WireError } from '../../../rpc/protobuf-wire.js';
import { assert, assertDefined } from '../../../shared/assert.js';
import { errorText } from '../../../shared/error-text.js';

/** The part of google.protobuf.FieldDescriptorProto that is needed here. */
interface Field {
  readonly name: string;
  readonly number: number;
  readonly type: string;
  readonly typeName: string;
}

/** Each reads one value, and throws WireError if it does not fit its field. */
const SCALAR_CHECKS: Readonly<Record<string, (reader: ProtoReader) => unknown>> = {
  TYPE_UINT64: (reader) => reader.uint(),
  TYPE_SINT64: (reader) => reader.uint(),
  TYPE_BOOL: (reader) => reader.uint(),
  TYPE_UINT32: (reader) => reader.uint32(),
  TYPE_ENUM: (reader) => reader.uint32(),
  TYPE_FIXED32: (reader) => reader.fixed32(),
  TYPE_STRING: (reader) => reader.bytes(),
  TYPE_BYTES: (reader) => reader.bytes(),
};

export class StrictMessage<Input extends object, Output> {
  readonly #type: MessageTypeDefinition<Input, Output>;
  readonly #checks = new Map<number, (reader: ProtoReader) => unknown>();
  readonly #nested = new Map<string, StrictMessage<object, unknown>>();
  readonly #signed = new Set<string>();

  /** `name`: of a message in the package sexton.raft.v1. */
  constructor(name: string) {
    this.#type = messageType(`sexton.raft.v1.${name}`);
    for (const field of (this.#type.type as { readonly field: readonly Field[] }).field) {
      if (field.type === 'TYPE_MESSAGE') {
        const nested = new StrictMessage<object, unknown>(field.typeName);
        this.#nested.set(field.name, nested);
        this.#checks.set(field.number, (reader) => reader.message((body) => nested.#check(body)));
      } else {
        this.#checks.set(field.number, assertDefined(SCALAR_CHECKS[field.type], `a check for ${field.type}`));
      }
      if (field.type === 'TYPE_SINT64') this.#signed.add(field.name);
    }
  }

  encode(message: Input): Buffer {
    return this.#type.serialize(this.#withoutDefaults(message) as Input);
  }

  /** Throws WireError. `bytes` fields of the result are views into `bytes`. */
  decode(bytes: Buffer): Output {
    this.#check(new ProtoReader(bytes));
    try {
      return this.#type.deserialize(bytes);
    } catch (cause) {
      throw new WireError(`the bytes are not a valid message: ${errorText(cause)}`, { cause });
    }
  }

  #check(reader: ProtoReader): void {
    while (reader.next()) {
      const check = this.#checks.get(reader.field);
      if (check === undefined) reader.skip();
      else check(reader);
    }
  }

  #withoutDefaults(message: object): object {
    const set: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(message) as [string, unknown][]) {
      if (typeof value === 'number') {
        const fits = Number.isSafeInteger(value) && (value >= 0 || this.#signed.has(name));
        assert(fits, () => `${name} is out of range: ${value}`);
      }
      if (!value || (value instanceof Uint8Array && value.length === 0)) continue;
      const nested = this.#nested.get(name);
      if (nested === undefined) set[name] = value;
      else if (Array.isArray(value)) set[name] = value.map((each: object) => nested.#withoutDefaults(each));
      else set[name] = nested.#withoutDefaults(value);
    }
    return set;
  }
}
