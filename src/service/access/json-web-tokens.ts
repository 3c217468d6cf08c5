/**
 * JWTs of an issuer in the access file: service accounts of Kubernetes, and any OpenID provider. `jose` checks signature, issuer,
 * audience and times. A token that passed is remembered until it expires, or until keys are replaced, so that a call costs a look-up.
 */
import { createHash } from 'node:crypto';
import {
  createLocalJWKSet,
  decodeJwt,
  errors,
  type JSONWebKeySet,
  jwtVerify,
  type JWTVerifyGetKey,
  type JWTVerifyOptions,
  type JWTVerifyResult,
} from 'jose';
import { assertDefined } from '../../shared/assert.js';
import { keepNewest } from '../../shared/bounded-map.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import { lineOf, parseJson } from './json-file.js';
import type { Logger } from '../../shared/logger.js';
import { decodeText, FileProblem, type UserFile } from '../../shared/user-file.js';
import { type ReadFile, WatchedFiles } from '../../shared/watched-files.js';
import type { Issuer } from './access-rules.js';
import { RemoteKeySet } from './remote-key-set.js';

/** Only signatures with a public key: a shared key would let every reader of the access file sign. */
const ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
];
const KEY_TYPES = ['RSA', 'EC', 'OKP'];
const CLOCK_TOLERANCE_S = 30;
/** Of the keys that fit a token's header. Anybody can send a token, and each key costs a check of its signature. */
const KEYS_TRIED_MAX = 16;
const REMEMBERED_MAX = 10_000;
/** As large as the metadata of a call may be. */
const TOKEN_LENGTH_MAX = 64 * 1024;

export interface VerifiedToken {
  readonly issuer: string;
  readonly subject: string;
  readonly expiresAtMs: number;
}

/** The contents of each issuer's `jwksFile`. */
export type KeyFiles = ReadonlyMap<Issuer, Buffer>;

interface Trusted {
  readonly issuer: Issuer;
  readonly keys: JWTVerifyGetKey;
  readonly source: WatchedFiles | RemoteKeySet;
  /** The keys of a file, each as text. Keys from a URL are left out, because each member fetches them at its own time. */
  readonly fileKeys: () => readonly string[];
}

export interface JsonWebTokensDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** A key set was replaced: a token that was valid may not be any more. */
  readonly keysReplaced: () => void;
}

export class JsonWebTokens {
  readonly #deps: JsonWebTokensDeps;
  #trusted: readonly Trusted[] = [];
  /** By the hash of the token, the oldest first. */
  #verified = new Map<string, VerifiedToken>();

  constructor(deps: JsonWebTokensDeps) {
    this.#deps = deps;
  }

  /** What the member trusts, in a fixed order. */
  get trustedLines(): readonly string[] {
    return this.#trusted
      .map(({ issuer, fileKeys }) => JSON.stringify([issuer.issuer, issuer.audience, fileKeys().toSorted()]))
      .sort();
  }

  /** Files with keys that were replaced and are not valid, as sentences. */
  get refusals(): readonly string[] {
    return this.#trusted.flatMap(({ source }) =>
      source instanceof WatchedFiles ? (source.refusal ?? []) : [],
    );
  }

  /** Issuers that do not answer, as sentences. */
  get issuerProblems(): readonly string[] {
    return this.#trusted.flatMap(({ source }) =>
      source instanceof RemoteKeySet ? (source.problem ?? []) : [],
    );
  }

  /** Reads the files that {@link trust} would otherwise read on the event loop. */
  async readNewKeyFiles(issuers: readonly Issuer[], read: ReadFile): Promise<KeyFiles> {
    const files = new Map<Issuer, Buffer>();
    for (const issuer of issuers) {
      const isKnown = this.#trusted.some((each) => hasSameSource(each.issuer, issuer));
      if (!isKnown && issuer.jwksUrl === undefined) files.set(issuer, await read(keyFileOf(issuer)));
    }
    return files;
  }

  /**
   * Replaces the issuers. One with the same source keeps its keys, because it may not answer now. Throws INVALID_ARGUMENT for a key
   * set that cannot be read, and changes nothing then.
   */
  trust(issuers: readonly Issuer[], keyFiles?: KeyFiles): void {
    const before = this.#trusted;
    const next: Trusted[] = [];
    try {
      for (const issuer of issuers) {
        const known = before.find((each) => hasSameSource(each.issuer, issuer));
        next.push({ ...(known ?? this.#open(issuer, keyFiles?.get(issuer))), issuer });
      }
      this.#trusted = next;
      this.#verified = new Map();
    } finally {
      for (const { source } of [...before, ...next])
        if (!this.#trusted.some((each) => each.source === source)) source.close();
    }
  }

  close(): void {
    this.trust([]);
  }

  /** Reads the keys now. */
  async refresh(): Promise<void> {
    await Promise.all(this.#trusted.map(({ source }) => source.refresh()));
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
    // If the keys are replaced in the meantime, the result is remembered in a map that is no longer used.
    const remembered = this.#verified;
    try {
      const { payload } = await verifyWithAnyKey(token, keys, {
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
      remembered.set(hash, verified);
      keepNewest(remembered, REMEMBERED_MAX);
      return verified;
    } catch (error) {
      if (error instanceof errors.JWTExpired) throw refused('has expired');
      if (error instanceof errors.JWTClaimValidationFailed)
        throw refused(`has a wrong claim '${error.claim}'`);
      if (error instanceof errors.JOSEError && !(error instanceof errors.JWKSInvalid))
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
    const trusted = this.#trusted.find((each) => each.issuer.issuer === issuer);
    if (trusted === undefined) throw refused('is a JWT of an issuer that the access file does not name');
    return trusted;
  }

  #open(entry: Issuer, keyFile: Buffer | undefined): Omit<Trusted, 'issuer'> {
    const { issuer, jwksUrl } = entry;
    const { clock, logger } = this.#deps;
    const keysReplaced = (): void => {
      this.#verified = new Map();
      this.#deps.keysReplaced();
    };
    if (jwksUrl !== undefined) {
      const source = new RemoteKeySet(issuer, jwksUrl, { clock, logger, keysReplaced });
      return { source, keys: source.keyFor, fileKeys: () => [] };
    }
    let keys: ReturnType<typeof createLocalJWKSet> | undefined;
    const source = new WatchedFiles({
      name: `the key set of ${issuer}`,
      subject: 'access',
      paths: [keyFileOf(entry)],
      firstContents: keyFile && [keyFile],
      clock,
      logger,
      accept: ([content = Buffer.alloc(0)]) => {
        const isFirst = keys === undefined;
        keys = parseKeySet(content);
        if (!isFirst) keysReplaced();
      },
    });
    const current = (): ReturnType<typeof createLocalJWKSet> => assertDefined(keys, 'the key set was read');
    return {
      source,
      keys: (header, token) => current()(header, token),
      fileKeys: () =>
        current()
          .jwks()
          .keys.map(({ kid, n, x, y }) => JSON.stringify([kid, n, x, y])),
    };
  }
}

/** Several keys fit if the issuer lists one twice, or if the token names none. `jose` then leaves the choice to its caller. */
async function verifyWithAnyKey(
  token: string,
  keys: JWTVerifyGetKey,
  options: JWTVerifyOptions,
): Promise<JWTVerifyResult> {
  try {
    return await jwtVerify(token, keys, options);
  } catch (candidates) {
    if (!(candidates instanceof errors.JWKSMultipleMatchingKeys)) throw candidates;
    let tried = 0;
    for await (const key of candidates) {
      if (++tried > KEYS_TRIED_MAX) throw candidates;
      try {
        return await jwtVerify(token, key, options);
      } catch (error) {
        // `jose` throws TypeError for a key that is too short. Such a key must not hide the others.
        if (!(error instanceof errors.JWSSignatureVerificationFailed || error instanceof TypeError))
          throw error;
      }
    }
    throw new errors.JWSSignatureVerificationFailed();
  }
}

function keyFileOf({ issuer, jwksFile = '' }: Issuer): UserFile {
  return { field: `access file: jwksFile of ${issuer}`, path: jwksFile };
}

function hasSameSource(a: Issuer, b: Issuer): boolean {
  return a.issuer === b.issuer && a.jwksFile === b.jwksFile && a.jwksUrl === b.jwksUrl;
}

function parseKeySet(bytes: Buffer): ReturnType<typeof createLocalJWKSet> {
  const set = parseJson(decodeText(bytes)) as JSONWebKeySet;
  let keys;
  try {
    keys = createLocalJWKSet(set);
  } catch (error) {
    if (!(error instanceof errors.JWKSInvalid)) throw error;
    throw new FileProblem('is not a JSON Web Key Set: it must be an object with a list of objects in "keys"');
  }
  // Keys of unknown types are ignored (RFC 7517). If all are, that is a typing error. An empty set withdraws all keys.
  const [first] = set.keys;
  if (first === undefined || set.keys.some(({ kty = '' }) => KEY_TYPES.includes(kty))) return keys;
  throw new FileProblem(
    `has no usable key: "kty" must be one of ${KEY_TYPES.join(', ')} (line ${lineOf(first, 'kty')})`,
  );
}

function refused(description: string): SextonError {
  return new SextonError('UNAUTHENTICATED', `the bearer token ${description}`);
}
