/** Calls on other members for this one's clients: one connection for each address that was used recently. */
import { Client, type MethodDefinition, type ServiceError } from '@grpc/grpc-js';
import type { Principal } from '../../access/roles.js';
import type { CallContext } from '../../node/api/calls.js';
import { fromCallError } from '../../../rpc/status.js';
import { onAbort } from '../../../shared/abort.js';
import type { MemberId } from '../../../shared/ids.js';
import type { MemberAuthenticator } from '../../transport/member-authenticator.js';
import { forwardingMetadata } from './call-scope.js';

/** Above this number the oldest connection is closed. A cluster has at most a few more members. */
const CONNECTIONS_MAX = 8;
/** Applies even if the caller would wait longer: a member that does not answer within this time counts as gone. */
const CALL_TIMEOUT_MS = 10_000;
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;

export interface MemberMethod<Request, Response> {
  readonly definition: Pick<
    MethodDefinition<Request, Response>,
    'path' | 'requestSerialize' | 'responseDeserialize'
  >;
  readonly readOnly: boolean;
}

export type LinkTo = (address: string) => Client | undefined;

export class MemberCalls {
  readonly #memberId: MemberId;
  readonly #memberAuthenticator: MemberAuthenticator;
  readonly #linkTo: LinkTo | undefined;
  readonly #connections = new Map<string, Client>();

  /** `memberId`: this node's. `linkTo`: a connection of another owner, which is preferred to a new one. */
  constructor(memberId: MemberId, memberAuthenticator: MemberAuthenticator, linkTo?: LinkTo) {
    this.#linkTo = linkTo;
    this.#memberId = memberId;
    this.#memberAuthenticator = memberAuthenticator;
  }

  unary<Request, Response>(
    { definition, readOnly }: MemberMethod<Request, Response>,
    address: string,
    request: Request,
    { signal, deadlineMs, principal, span }: CallContext & { readonly principal: Principal },
  ): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = definition;
    const deadline = Date.now() + Math.min(deadlineMs, CALL_TIMEOUT_MS);
    return new Promise((resolve, reject) => {
      const call = this.#connection(address).makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        forwardingMetadata(this.#memberId, principal, span),
        { deadline },
        (error: ServiceError | null, response: Response | undefined) => {
          forget();
          if (response !== undefined) resolve(response);
          else reject(fromCallError(error, { readOnly }));
        },
      );
      const forget = onAbort(signal, () => call.cancel());
    });
  }

  #connection(address: string): Client {
    const known = this.#linkTo?.(address) ?? this.#connections.get(address);
    if (known !== undefined) return known;
    if (this.#connections.size >= CONNECTIONS_MAX) {
      for (const [oldest, connection] of this.#connections) {
        connection.close();
        this.#connections.delete(oldest);
        break;
      }
    }
    const connection = this.#memberAuthenticator.connect(Client, address, {
      'grpc.max_receive_message_length': RESPONSE_BYTES_MAX,
      'grpc.max_reconnect_backoff_ms': 1000,
      'grpc.initial_reconnect_backoff_ms': 100,
      // Without pings, calls would use the connection to a vanished leader until TCP gives up.
      'grpc.keepalive_time_ms': 2000,
      'grpc.keepalive_timeout_ms': 3000,
      'grpc.enable_retries': 0,
    });
    this.#connections.set(address, connection);
    return connection;
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }
}
