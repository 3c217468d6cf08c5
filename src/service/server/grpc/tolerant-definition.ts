/**
 * Decodes the requests of the public services. A request reaches the handler as data, even if it is too large or cannot be
 * decoded. gRPC itself would end such a call with INTERNAL and no details. This way the caller gets Sexton's
 * own error, which names the limit.
 */
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import type { Method } from '../../../rpc/methods.js';
import { ProtoReader } from '../../../rpc/protobuf-wire.js';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument, type SextonError } from '../../../shared/errors.js';
import { SERVED_METHODS, type ServedMethod } from '../methods.js';
import { ANONYMOUS_BYTES_MAX, LIST_ENTRIES_MAX } from '../request-sizes.js';

export type Decoded<Request> =
  | { readonly ok: true; readonly request: Request }
  | { readonly ok: false; readonly error: SextonError };

/** The single request of a call. gRPC reads it before the handler can check the caller, so a large one is still encoded. */
export type Received<Request> = Decoded<Request> | Buffer;

/** gRPC reads a stream of requests only when its handler asks for them, which is after the login. */
export function tolerantDefinition(definition: ServiceDefinition): ServiceDefinition {
  const tolerant: Record<string, MethodDefinition<unknown, unknown>> = {};
  for (const [name, method] of Object.entries(definition)) {
    const served = SERVED_METHODS[name as Method];
    const read = method.requestStream ? decode : receive;
    tolerant[name] = { ...method, requestDeserialize: (bytes) => read(served, bytes) };
  }
  return tolerant;
}

/** A small request is decoded at once, so that the access log can say what a refused caller has asked for. */
export function receive(method: ServedMethod, bytes: Buffer): Received<unknown> {
  return bytes.length > ANONYMOUS_BYTES_MAX ? bytes : decode(method, bytes);
}

export function decode({ definition, bytesMax }: ServedMethod, bytes: Buffer): Decoded<unknown> {
  if (bytes.length > bytesMax) return refused(`is ${bytes.length} bytes; at most ${bytesMax} are allowed`);
  try {
    if (bytes.length > LIST_ENTRIES_MAX && hasTooManyEntries(definition, bytes))
      return refused(`has more than ${LIST_ENTRIES_MAX} entries in its lists`);
    return { ok: true, request: definition.requestDeserialize(bytes) };
  } catch (cause) {
    return refused(`does not decode as its protobuf message: ${errorText(cause)}`);
  }
}

function refused(description: string): Decoded<never> {
  return { ok: false, error: invalidArgument('request', description) };
}

/** What proto-loader adds to a definition: the request's google.protobuf.DescriptorProto. */
interface Described {
  readonly requestType: {
    readonly type: { readonly field: readonly { readonly number: number; readonly type: string }[] };
  };
}

/** Counts the fields at the top of the message without building them. Throws WireError. */
function hasTooManyEntries(definition: object, bytes: Buffer): boolean {
  const { field: fields } = (definition as Described).requestType.type;
  const numberFields = new Set(
    fields.filter(({ type }) => /INT|ENUM/.test(type)).map(({ number }) => number),
  );
  const reader = new ProtoReader(bytes);
  let entries = 0;
  while (entries <= LIST_ENTRIES_MAX && reader.next()) {
    if (numberFields.has(reader.field)) entries += reader.skipNumbers();
    else {
      reader.skip();
      entries++;
    }
  }
  return entries > LIST_ENTRIES_MAX;
}
