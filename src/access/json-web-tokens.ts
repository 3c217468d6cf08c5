/**
 * JWTs of an issuer in the access file: service accounts of Kubernetes, and any OpenID provider. `jose` checks signature, issuer,
 * audience and times. A token that passed is remembered until it expires, so that a call costs a look-up.
 */
import { createHash } from 'node:crypto';
import {
  createLocalJWKSet,
  createRemoteJWKSet,
  decodeJwt,
  errors,
  type JSONWebKeySet,
  jwtVerify,
  type JWTVerifyGetKey,
} from 'jose';
import { assertDefined } from '../shared/assert.js';
import type { Clock } from '../shared/clock.js';
import { errorText } from '../shared/error-text.js';
import { invalidArgument, SextonError } from '../shared/errors.js';
import type { Logger } from '../shared/logger.js';
import { WatchedFiles } from '../shared/watched-files.js';
import type { Issuer } from './access-rules.js';

/** Only signatures with a public key: a shared key would let every reader of the access file sign. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];
const CLOCK_TOLERANCE_S = 30;
const KEYS_TIMEOUT_MS = 5_000;
const REMEMBERED_MAX = 10_000;
const TOKEN_LENGTH_MAX = 16_384;
/** The issuer did not answer with a key set. `jose` has only its generic code for a wrong status and for a body that is not JSON. */
const KEY_SET_FAILURES: ReadonlySet<string> = new Set([
  errors.JOSEError.code,
  errors.JWKSTimeout.code,
  errors.JWKSInvalid.code,
]);

export interface VerifiedToken {
  readonly issuer: string;
  readonly subject: string;
  readonly expiresAtMs: number;
}

interface Trusted {
  readonly issuer: Issuer;
  readonly keys: JWTVerifyGetKey;
}

export interface JsonWebTokensDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** A key set was replaced: a token that was valid may not be any more. */
  readonly keysReplaced: () => void;
}

export class JsonWebTokens {
  readonly #deps: JsonWebTokensDeps;
  readonly #keyFiles: WatchedFiles[] = [];
  readonly #trusted: ReadonlyMap<string, Trusted>;
  /** By the hash of the token, the oldest first. */
  readonly #verified = new Map<string, VerifiedToken>();

  /** Throws INVALID_ARGUMENT for a key set that cannot be read. */
  constructor(issuers: readonly Issuer[], deps: JsonWebTokensDeps) {
    this.#deps = deps;
    try {
      this.#trusted = new Map(
        issuers.map((issuer) => [issuer.issuer, { issuer, keys: this.#keysOf(issuer) }]),
      );
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    for (const file of this.#keyFiles) file.close();
  }

  /** Reads the files with keys now. */
  async refresh(): Promise<void> {
    await Promise.all(this.#keyFiles.map((file) => file.refresh()));
  }

  /** Synchronous for a token that was verified before. Throws or rejects with UNAUTHENTICATED. */
  verify(token: string): VerifiedToken | Promise<VerifiedToken> {
    if (token.length > TOKEN_LENGTH_MAX) throw refused(`is longer than ${TOKEN_LENGTH_MAX} characters`);
    const hash = createHash('sha256').update(token).digest('base64');
    const known = this.#verified.get(hash);
    if (known !== undefined) {
      if (known.expiresAtMs > this.#deps.clock.wallMs()) return known;
      this.#verified.delete(hash);
      throw refused('has expired');
    }
    return this.#verify(token, hash);
  }

  async #verify(token: string, hash: string): Promise<VerifiedToken> {
    const { issuer, keys } = this.#issuerOf(token);
    try {
      const { payload } = await jwtVerify(token, keys, {
        issuer: issuer.issuer,
        audience: issuer.audience,
        algorithms: ALGORITHMS,
        clockTolerance: CLOCK_TOLERANCE_S,
        currentDate: new Date(this.#deps.clock.wallMs()),
        requiredClaims: ['exp', 'sub'],
      });
      const verified: VerifiedToken = {
        issuer: issuer.issuer,
        subject: payload.sub ?? '',
        expiresAtMs: ((payload.exp ?? 0) + CLOCK_TOLERANCE_S) * 1000,
      };
      if (this.#verified.size >= REMEMBERED_MAX) {
        const [oldest] = this.#verified.keys();
        if (oldest !== undefined) this.#verified.delete(oldest);
      }
      this.#verified.set(hash, verified);
      return verified;
    } catch (error) {
      if (error instanceof errors.JWTExpired) throw refused('has expired');
      if (error instanceof errors.JWTClaimValidationFailed)
        throw refused(`has a wrong claim '${error.claim}'`);
      if (error instanceof errors.JOSEError && !KEY_SET_FAILURES.has(error.code))
        throw refused(`is not valid: ${errorText(error)}`);
      // Neither the token nor the caller is at fault.
      throw new SextonError(
        'UNREACHABLE',
        `the keys of ${issuer.issuer} cannot be read: ${errorText(error)}`,
      );
    }
  }

  #issuerOf(token: string): Trusted {
    let issuer: string | undefined;
    try {
      issuer = decodeJwt(token).iss;
    } catch {
      throw refused('is neither a token of Sexton nor a JWT');
    }
    const trusted = issuer === undefined ? undefined : this.#trusted.get(issuer);
    if (trusted === undefined) throw refused('is a JWT of an issuer that the access file does not name');
    return trusted;
  }

  #keysOf({ issuer, jwksFile, jwksUrl }: Issuer): JWTVerifyGetKey {
    if (jwksUrl !== undefined)
      return createRemoteJWKSet(new URL(jwksUrl), { timeoutDuration: KEYS_TIMEOUT_MS });
    let keys: JWTVerifyGetKey | undefined;
    const accept = ([content]: readonly Buffer[]): void => {
      const isNew = keys === undefined;
      keys = createLocalJWKSet(JSON.parse(String(content)) as JSONWebKeySet);
      if (isNew) return;
      this.#verified.clear();
      this.#deps.keysReplaced();
    };
    try {
      const paths = [jwksFile ?? ''];
      this.#keyFiles.push(
        new WatchedFiles({
          name: `the key set of ${issuer}`,
          subject: 'access',
          paths,
          accept,
          ...this.#deps,
        }),
      );
    } catch (error) {
      throw invalidArgument(`access file: jwksFile of ${issuer}`, `${jwksFile}: ${errorText(error)}`);
    }
    return (header, token) => assertDefined(keys, 'the key set was read')(header, token);
  }
}

function refused(description: string): SextonError {
  return new SextonError('UNAUTHENTICATED', `the bearer token ${description}`);
}
