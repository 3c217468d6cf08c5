/**
 * Bearer tokens: `sexton_<id>_<secret>`. The access file has only the id, a salt and a hash. The secret is 256 random bits, so
 * one round of SHA-256 protects it: there is nothing to guess, and a slow hash would let callers keep a node busy.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

const TOKEN = /^sexton_([0-9a-f]{16})_([A-Za-z0-9_-]{43})$/;
const HASH = /^([0-9a-f]{16})\.([A-Za-z0-9_-]{22})\.([A-Za-z0-9_-]{43})$/;

export interface NewToken {
  /** For the client. It is shown once and stored nowhere. */
  readonly token: string;
  /** For the access file. */
  readonly hash: string;
}

export interface TokenHash {
  readonly id: string;
  readonly salt: string;
  readonly digest: Buffer;
}

export function createToken(): NewToken {
  const id = randomBytes(8).toString('hex');
  const secret = randomBytes(32).toString('base64url');
  const salt = randomBytes(16).toString('base64url');
  return {
    token: `sexton_${id}_${secret}`,
    hash: `${id}.${salt}.${digestOf(salt, secret).toString('base64url')}`,
  };
}

/** Undefined: not the hash of a token. */
export function parseTokenHash(text: string): TokenHash | undefined {
  const [, id, salt, digest] = HASH.exec(text) ?? [];
  if (id === undefined || salt === undefined || digest === undefined) return undefined;
  return { id, salt, digest: Buffer.from(digest, 'base64url') };
}

/** The id of a token, whether or not it is valid. Undefined: not a token of Sexton, perhaps a JWT. */
export function tokenId(token: string): string | undefined {
  return TOKEN.exec(token)?.[1];
}

export function matchesToken({ id, salt, digest }: TokenHash, token: string): boolean {
  const [, tokensId, secret] = TOKEN.exec(token) ?? [];
  return tokensId === id && secret !== undefined && timingSafeEqual(digestOf(salt, secret), digest);
}

function digestOf(salt: string, secret: string): Buffer {
  return createHash('sha256').update(salt).update('.').update(secret).digest();
}
