/**
 * TLS for connections between members. It differs from a client's in one point: its first message offers a second protocol beside
 * HTTP/2 (ALPN, RFC 7301). No server chooses that one. A member sees it before the handshake, and lets the connection pass the clients
 * that wait for theirs. Anybody can send the mark, so it grants nothing else.
 *
 * grpc-js has no setting for the protocols, but lets credentials make the TLS connection.
 */
import type { Socket } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';

export const MEMBER_MARK = 'sexton-member';

export class MemberCredentials extends ChannelCredentials {
  readonly #options: () => ConnectionOptions;

  /** `options` is asked for each connection, because certificates are replaced. */
  constructor(options: () => ConnectionOptions) {
    super();
    this.#options = options;
  }

  _isSecure(): boolean {
    return true;
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  _createSecureConnector(): experimental.SecureConnector {
    return {
      connect: (socket) => this.#secure(socket),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }

  #secure(socket: Socket): Promise<experimental.SecureConnectResult> {
    return new Promise((resolve, reject) => {
      const closed = (): void => reject(new Error('the connection was closed during the TLS handshake'));
      if (socket.closed) {
        closed();
        return;
      }
      const secured = connect({
        ...this.#options(),
        socket,
        ALPNProtocols: ['h2', MEMBER_MARK],
        // Without it, an environment variable of Node could switch the verification off.
        rejectUnauthorized: true,
        // gRPC's own variable, which applies to the listener too.
        ciphers: process.env['GRPC_SSL_CIPHER_SUITES'],
      });
      secured.once('secureConnect', () => resolve({ socket: secured, secure: true }));
      secured.once('error', reject).once('close', closed);
    });
  }
}
