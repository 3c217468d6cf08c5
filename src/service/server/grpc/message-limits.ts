/**
 * Limits the messages of all methods outside the public services: those between members, health and reflection. Their decoders do
 * not know the caller, so the check lies between the expansion of a message and its decoding.
 */
import { type ServerInterceptingCall, type ServerInterceptor, status } from '@grpc/grpc-js';
import type { PeerMethod } from '../../../rpc/methods.js';
import { raftProtoDefinition, relayServiceDefinition } from '../../../rpc/proto.js';
import { toCallStatus } from '../../../rpc/status.js';
import { SextonError } from '../../../shared/errors.js';
import type { MemberAuthenticator } from '../../transport/member-authenticator.js';
import { SERVED_METHODS } from '../methods.js';
import { ANONYMOUS_BYTES_MAX, PEER_REQUEST_BYTES_MAX } from '../request-sizes.js';
import type { LibraryCall } from './compressed-calls.js';

const PUBLIC_PATHS: ReadonlySet<string> = new Set(
  Object.values(SERVED_METHODS).map(({ definition }) => definition.path),
);

const PEER_BYTES_MAX_OF_PATH: ReadonlyMap<string, number> = new Map(
  Object.entries({ ...raftProtoDefinition, ...relayServiceDefinition }).map(([name, { path }]) => [
    path,
    PEER_REQUEST_BYTES_MAX[name as PeerMethod],
  ]),
);

/** It must come after the interceptor of `compressed-calls.ts`. */
export function messageLimits(members: MemberAuthenticator): ServerInterceptor {
  return ({ path }, intercepted) => {
    if (!PUBLIC_PATHS.has(path)) {
      const call = intercepted as unknown as LibraryCall;
      const expand = call.decompressMessage.bind(call);
      const bytesMax = PEER_BYTES_MAX_OF_PATH.get(path) ?? ANONYMOUS_BYTES_MAX;
      call.decompressMessage = async (message, encoding) => {
        const bytes = await expand(message, encoding);
        if (bytes.length > bytesMax) {
          const details = `the message is ${bytes.length} bytes; at most ${bytesMax} are allowed`;
          throw Object.assign(new Error(details), { code: status.RESOURCE_EXHAUSTED, details });
        }
        if (bytes.length > ANONYMOUS_BYTES_MAX && !members.isMember(intercepted)) {
          // A member that has connected again proves itself after this status.
          const refusal = new SextonError('CREDENTIALS_EXPIRED', `'${path}' is for members of the cluster`);
          throw Object.assign(new Error(refusal.message), toCallStatus(refusal));
        }
        return bytes;
      };
    }
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- grpc-js uses only the interface, and a wrapper would slow down every call
    return intercepted as ServerInterceptingCall;
  };
}
