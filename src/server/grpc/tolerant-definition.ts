/**
 * A service definition that passes requests to the handler as data, even if they are too large or cannot be
 * decoded. gRPC itself would end such a call with INTERNAL and no details. This way the caller gets Sexton's
 * own error, which names the limit.
 */
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument, type SextonError } from '../../shared/errors.js';

export type Decoded<Request> =
  | { readonly ok: true; readonly request: Request }
  | { readonly ok: false; readonly error: SextonError };

/** `bytesMaxOf` returns the maximum encoded size of a request to `method`. */
export function tolerantDefinition(
  definition: ServiceDefinition,
  bytesMaxOf: (method: string) => number,
): ServiceDefinition {
  const tolerant: Record<string, MethodDefinition<unknown, unknown>> = {};
  for (const [name, method] of Object.entries(definition)) {
    tolerant[name] = {
      ...method,
      requestDeserialize: tolerantDecoder(
        method.requestDeserialize as (bytes: Buffer) => unknown,
        bytesMaxOf(name),
      ),
    };
  }
  return tolerant;
}

export function tolerantDecoder<Request>(
  deserialize: (bytes: Buffer) => Request,
  bytesMax: number,
): (bytes: Buffer) => Decoded<Request> {
  return (bytes) => {
    if (bytes.length > bytesMax) {
      return {
        ok: false,
        error: invalidArgument('request', `is ${bytes.length} bytes; at most ${bytesMax} are allowed`),
      };
    }
    try {
      return { ok: true, request: deserialize(bytes) };
    } catch (cause) {
      const text = errorText(cause);
      return {
        ok: false,
        error: invalidArgument('request', `does not decode as its protobuf message: ${text}`),
      };
    }
  };
}
