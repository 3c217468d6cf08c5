/**
 * Page tokens (AIP-158): opaque, valid on every node, and refused with any query except the one that they
 * were made for.
 *
 *   version:u8  query digest:8  revision:varint  stage:u8  key (the rest)  crc32c:u32
 *
 * Encoded as base64url. The digest covers all fields of the request except page size and token. The checksum
 * detects garbage before any part of it is used. It is neither a secret nor a signature: a forged token only
 * makes a page start at another key, which any caller may request anyway.
 */
import { createHash } from 'node:crypto';
import { crc32c } from 'node:zlib';
import { BinaryReader, BinaryWriter, DecodeError } from '../../../shared/binary.js';
import type { Revision } from '../../../shared/ids.js';
import type { Violations } from './violations.js';

const VERSION = 1;
const DIGEST_BYTES = 8;
/** Far above the longest key (tenant, name, incarnation). */
const TOKEN_CHARACTERS_MAX = 2048;

export interface PagePosition {
  /** The revision of the first page. A watch that starts here misses nothing. */
  readonly revision: Revision;
  /** Some methods go through several lists, one after the other. This is the list that the page is in. */
  readonly stage: number;
  /** Continue after this key. Undefined: from the start of the stage. */
  readonly after: Uint8Array | undefined;
}

/** `query`: the name of the method and all fields that must stay the same, in a fixed order. */
export function encodePageToken(position: PagePosition, query: readonly unknown[]): string {
  const body = new BinaryWriter(128)
    .u8(VERSION)
    .raw(digest(query))
    .varint(position.revision)
    .u8(position.stage)
    .raw(position.after ?? new Uint8Array(0))
    .finish();
  return Buffer.from(new BinaryWriter(body.length + 4).raw(body).u32(crc32c(body)).finish()).toString(
    'base64url',
  );
}

/** Throws DecodeError if `after` is not a key of the list for `stage`. */
export type KeyValidator = (after: Uint8Array, stage: number) => void;

/**
 * Undefined: there is no token, so this is the first page; or the token is wrong, and a violation was added.
 */
export function decodePageToken(
  token: string,
  query: readonly unknown[],
  validateKey: KeyValidator,
  violations: Violations,
): PagePosition | undefined {
  if (token === '') return undefined;
  const position = token.length <= TOKEN_CHARACTERS_MAX ? read(token, query, validateKey) : 'garbage';
  if (position === 'garbage') {
    violations.add('page_token', 'is not a page token; send next_page_token of the previous page, unchanged');
    return undefined;
  }
  if (position === 'otherQuery') {
    violations.add(
      'page_token',
      'belongs to another query; only page_size may differ from the previous page',
    );
    return undefined;
  }
  return position;
}

/** For a list whose position is a number. */
export function encodeNumber(number: number): Uint8Array {
  return new BinaryWriter().varint(number).finish();
}

/** Throws DecodeError. */
export function decodeNumber(bytes: Uint8Array): number {
  const reader = new BinaryReader(bytes);
  const number = reader.varint();
  reader.end();
  return number;
}

function read(
  token: string,
  query: readonly unknown[],
  validateKey: KeyValidator,
): PagePosition | 'garbage' | 'otherQuery' {
  const bytes = Buffer.from(token, 'base64url');
  // Buffer skips characters that are not base64url, so only the canonical spelling is accepted.
  if (bytes.length < 4 || bytes.toString('base64url') !== token) return 'garbage';
  const body = bytes.subarray(0, -4);
  if (crc32c(body) !== bytes.readUInt32BE(body.length)) return 'garbage';
  try {
    const reader = new BinaryReader(body);
    if (reader.u8() !== VERSION) return 'garbage';
    if (!digest(query).equals(reader.raw(DIGEST_BYTES))) return 'otherQuery';
    const revision = reader.varint();
    const stage = reader.u8();
    const after = Uint8Array.from(reader.rest());
    if (after.length === 0) return { revision, stage, after: undefined };
    validateKey(after, stage);
    return { revision, stage, after };
  } catch (error) {
    if (error instanceof DecodeError) return 'garbage';
    throw error;
  }
}

function digest(query: readonly unknown[]): Buffer {
  return createHash('sha256').update(JSON.stringify(query)).digest().subarray(0, DIGEST_BYTES);
}
