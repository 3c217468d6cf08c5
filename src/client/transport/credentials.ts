/** How the client shows who it is, and checks whom it talks to: TLS and a bearer token. */
import { type Interceptor, InterceptingCall } from '@grpc/grpc-js';
import { CertificateFiles, type CertificatePaths } from '../../rpc/certificate-files.js';
import type { ConnectionSecurity } from '../../rpc/connection.js';
import { systemClock, type Clock, type Timer } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { refuseStaleMount } from '../../shared/stale-mount.js';
import { HUNG_AFTER_MS } from '../../shared/thread-share.js';
import {
  aboutFile,
  parseTokenFile,
  readUserFile,
  readUserFileAsync,
  type UserFile,
} from '../../shared/user-file.js';

export interface ClientCredentials {
  /**
   * `true`: TLS with the system's certificate authorities. Otherwise paths of PEM files: `caFile` has those of the nodes;
   * `certFile` and `keyFile` are the client's own certificate. The files may be replaced at any time. Default: plain text.
   */
  readonly tls?: boolean | CertificatePaths;
  /**
   * A file with a bearer token: one of `sexton token create`, or a JWT. It is read again every 10 s, as clusters replace them.
   * While it holds no usable token, the last one stays in use.
   */
  readonly tokenFile?: string;
  /** The token itself. Prefer `tokenFile`. */
  readonly token?: string;
}

export interface OpenCredentials extends ConnectionSecurity {
  close(): void;
}

const READ_TOKEN_EVERY_MS = 10_000;
const FIELDS = { cert: 'tls.certFile', key: 'tls.keyFile', ca: 'tls.caFile' };

/** Throws INVALID_ARGUMENT, which names the option. */
export function openCredentials(
  options: ClientCredentials,
  logger: Logger,
  clock: Clock = systemClock,
): OpenCredentials {
  const { tls = false, tokenFile, token } = options;
  if (tokenFile !== undefined && token !== undefined)
    throw invalidArgument('token', 'and tokenFile cannot both be set; set one of them');
  // The token is checked before the certificate files are opened, because an error would leave those files watched.
  const tokenOf = tokenFile === undefined ? checkedToken(token) : new TokenFile(tokenFile, clock, logger);
  const files =
    tls === false ? undefined : new CertificateFiles(tls === true ? {} : tls, FIELDS, { clock, logger });
  const watched = tokenOf instanceof TokenFile ? tokenOf : undefined;
  watched?.watch();
  return {
    certificates: files,
    interceptors:
      tokenOf === undefined ? [] : [bearer(typeof tokenOf === 'string' ? tokenOf : () => tokenOf.token)],
    close: () => {
      files?.close();
      watched?.close();
    },
  };
}

function bearer(token: string | (() => string)): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        metadata.set('authorization', `Bearer ${typeof token === 'string' ? token : token()}`);
        next(metadata, listener);
      },
    });
}

/** gRPC would throw for any other character, in the middle of a call and with the token in its message. */
function checkedToken(token: string | undefined): string | undefined {
  const trimmed = token?.trim();
  if (/^[ -~]*$/.test(trimmed ?? '')) return trimmed;
  throw invalidArgument(
    'token',
    'has a line break or another character that is not allowed in a token; it must be one token and nothing else',
  );
}

/** No call waits for the file, because its mount may hang. */
class TokenFile {
  token: string;
  readonly #file: UserFile;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #timer: Timer | undefined;
  #problem: string | undefined;
  #isClosed = false;

  constructor(path: string, clock: Clock, logger: Logger) {
    this.#file = { field: 'tokenFile', path };
    this.#clock = clock;
    this.#logger = logger;
    this.token = readUserFile(this.#file, parseTokenFile);
  }

  watch(): void {
    this.#timer = this.#clock.setTimer(READ_TOKEN_EVERY_MS, () => void this.#read());
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #read(): Promise<void> {
    this.#timer = this.#clock.setTimer(HUNG_AFTER_MS, () =>
      this.#warn(`the read of ${this.#file.path} has no answer`),
    );
    try {
      const bytes = await readUserFileAsync(this.#file);
      this.token = aboutFile(this.#file, () => parseTokenFile(bytes));
      await refuseStaleMount(this.#file);
      this.#problem = undefined;
    } catch (error) {
      // The file may be in the middle of being replaced. The server reports it if the last token is no longer valid.
      this.#warn(errorText(error));
    }
    this.#timer.cancel();
    if (!this.#isClosed) this.watch();
  }

  #warn(cause: string): void {
    if (cause !== this.#problem)
      this.#logger.warn({ cause }, 'cannot use the token file; the last token stays in use');
    this.#problem = cause;
  }
}
