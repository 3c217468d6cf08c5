/**
 * Recognises a caller by its client certificate or its bearer token. The rules are in a file that may be replaced at any time, as may
 * the key sets that it names ({@link WatchedFiles}).
 */
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { aboutFile, ACCESS_FILE_BYTES_MAX, decodeText } from '../../shared/user-file.js';
import { WatchedFiles } from '../../shared/watched-files.js';
import { type AccessRules, digestOf, parseAccessRules, subjectKey } from './access-rules.js';
import { JsonWebTokens, type KeyFiles } from './json-web-tokens.js';
import type { Principal } from './roles.js';
import { matchesToken, tokenId } from './tokens.js';

/** What a caller shows. */
export interface Credentials {
  /** The names in a certificate that was verified. Empty if the caller has no such certificate. */
  readonly certificateNames: readonly string[];
  /** Why TLS did not accept the certificate that the caller sent. */
  readonly certificateRefusal?: string | undefined;
  /** The header `authorization`. Undefined if the caller did not send it. */
  readonly authorization: string | undefined;
}

export interface AuthenticatorOptions {
  /** The path of the access file. */
  readonly accessFile: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class Authenticator {
  readonly #file: WatchedFiles;
  #rules!: AccessRules;
  #digest = '';
  readonly #jwts: JsonWebTokens;
  readonly #listeners = new Set<() => void>();

  /** Throws INVALID_ARGUMENT if the access file cannot be read or is not valid. */
  constructor({ accessFile, clock, logger }: AuthenticatorOptions) {
    this.#jwts = new JsonWebTokens({ clock, logger, keysReplaced: () => this.#replaced() });
    const file = { field: '--access-file', path: accessFile, bytesMax: ACCESS_FILE_BYTES_MAX };
    let prepared: { readonly rules: AccessRules; readonly keyFiles: KeyFiles } | undefined;
    this.#file = new WatchedFiles({
      name: 'the access file',
      subject: 'access',
      paths: [file],
      clock,
      logger,
      prepare: async ([content = Buffer.alloc(0)], read) => {
        const rules = aboutFile(file, () => parseAccessRules(decodeText(content)));
        prepared = { rules, keyFiles: await this.#jwts.readNewKeyFiles(rules.issuers, read) };
      },
      accept: ([content = Buffer.alloc(0)]) => {
        const rules = prepared?.rules ?? parseAccessRules(decodeText(content));
        this.#jwts.trust(rules.issuers, prepared?.keyFiles);
        for (const warning of rules.warnings) logger.warn({ path: accessFile }, warning);
        this.#rules = rules;
        this.#replaced();
      },
    });
  }

  /** See {@link digestOf}. */
  get digest(): string {
    return this.#digest;
  }

  /** Replaced files that are not valid, as sentences. What was withdrawn in them still works. */
  get refusals(): readonly string[] {
    const { refusal } = this.#file;
    return [...(refusal === undefined ? [] : [refusal]), ...this.#jwts.refusals];
  }

  /** Issuers that do not answer, as sentences. */
  get issuerProblems(): readonly string[] {
    return this.#jwts.issuerProblems;
  }

  /**
   * A bearer token counts before a certificate: it is what the caller chose for this call. Synchronous unless a JWT is new.
   * Throws or rejects with UNAUTHENTICATED.
   */
  authenticate({
    certificateNames,
    certificateRefusal,
    authorization,
  }: Credentials): Principal | Promise<Principal> {
    if (authorization !== undefined) return this.#byToken(authorization);
    for (const name of certificateNames) {
      const principal = this.#rules.certificates.get(name.toLowerCase());
      if (principal !== undefined) return principal;
    }
    if (certificateRefusal !== undefined)
      throw new SextonError('UNAUTHENTICATED', `the client certificate was refused: ${certificateRefusal}`);
    throw new SextonError(
      'UNAUTHENTICATED',
      certificateNames.length === 0
        ? 'access control is on: send a bearer token or a client certificate'
        : `no principal has a certificate for ${certificateNames.join(' or ')}`,
    );
  }

  /** Calls `listener` when the rules were replaced: open calls must then be checked again. Returns unsubscribe. */
  onReplaced(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reads the access file and the key sets now. */
  async refresh(): Promise<void> {
    await this.#file.refresh();
    await this.#jwts.refresh();
  }

  close(): void {
    this.#file.close();
    this.#jwts.close();
  }

  #replaced(): void {
    this.#digest = digestOf(this.#rules, this.#jwts.trustedLines);
    for (const listener of this.#listeners) listener();
  }

  #byToken(authorization: string): Principal | Promise<Principal> {
    const token = /^Bearer +([^ ]+)$/i.exec(authorization)?.[1];
    if (token === undefined)
      throw new SextonError('UNAUTHENTICATED', "the header 'authorization' must be 'Bearer TOKEN'");
    const id = tokenId(token);
    if (id === undefined) {
      const verified = this.#jwts.verify(token);
      return verified instanceof Promise
        ? verified.then(({ issuer, subject }) => this.#bySubject(issuer, subject))
        : this.#bySubject(verified.issuer, verified.subject);
    }
    const known = this.#rules.tokens.get(id);
    if (known === undefined || !matchesToken(known.hash, token))
      throw new SextonError('UNAUTHENTICATED', 'the bearer token is not valid');
    return known.principal;
  }

  #bySubject(issuer: string, subject: string): Principal {
    const principal = this.#rules.subjects.get(subjectKey(issuer, subject));
    if (principal !== undefined) return principal;
    throw new SextonError('UNAUTHENTICATED', `no principal has the subject '${subject}' of ${issuer}`);
  }
}
