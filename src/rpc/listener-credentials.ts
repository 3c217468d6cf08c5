/** TLS for the listeners of a node. A client may show a certificate and need not. One that TLS does not accept gives no rights. */
import { constants } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { ServerCredentials } from '@grpc/grpc-js';

interface ChangingContext {
  readonly context: SecureContextOptions;
  onContext(listener: (context: SecureContextOptions) => void): void;
}

/** A resumed TLS session keeps the client's certificate of its first handshake, even after that one has expired or was renewed. */
export function withoutResumption(context: SecureContextOptions): SecureContextOptions {
  return context.ca === undefined ? context : { ...context, secureOptions: constants.SSL_OP_NO_TICKET };
}

/** grpc-js has credentials for files that change, but they take no options for TLS. */
export class ListenerCredentials extends ServerCredentials {
  constructor(files: ChangingContext) {
    super({ requestCert: files.context.ca !== undefined, rejectUnauthorized: false });
    // gRPC's own variable, which applies to its clients too.
    const ciphers = process.env['GRPC_SSL_CIPHER_SUITES'];
    files.onContext((context) => this.updateSecureContextOptions({ ...withoutResumption(context), ciphers }));
  }

  _equals(other: ServerCredentials): boolean {
    return other === this;
  }
}
