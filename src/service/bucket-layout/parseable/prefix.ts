/**
 * The keys of the bucket that a Parseable stream owns: `name/`, or `tenant/name/`. Each segment is encoded like Parseable's store client
 * encodes it. Every byte outside ASCII becomes `%XX` in UTF-8, and so do the ASCII characters that stores advise against. The objects of
 * `Größe` are below `Gr%C3%B6%C3%9Fe/`, and these are the literal characters of the key.
 *
 * Pure. A Parseable node on a local directory does not
 * encode. For ASCII names without special characters the result is the same.
 */
import { nameViolations } from '../../catalog/names.js';

export interface ParseableStream {
  /** '' = no tenant. */
  readonly tenant: string;
  readonly name: string;
}

/** The encoded ASCII characters. Control characters are encoded too, and the segments `.` and `..`. */
const ENCODED_ASCII: ReadonlySet<string> = new Set('/\\{^}%`]">[~<#|*?');
const ESCAPE_OR_BYTE = /%([0-9A-F]{2})|[^%]/gu;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Total, even for names that no stream can have. Ends in `/`. */
export function prefixOfParseableStream(tenant: string, name: string): string {
  const below = `${encodeSegment(name)}/`;
  return tenant === '' ? below : `${encodeSegment(tenant)}/${below}`;
}

/** Undefined: no name and no tenant encode to this prefix. The inverse of {@link prefixOfParseableStream}. */
export function parseableStreamOfPrefix(prefix: string): ParseableStream | undefined {
  if (!prefix.endsWith('/')) return undefined;
  const segments = prefix.slice(0, -1).split('/').map(decodeParseableSegment);
  const name = segments.pop();
  const tenant = segments.pop() ?? (segments.length === 0 ? '' : undefined);
  if (name === undefined || name === '' || tenant === undefined || segments.length > 0) return undefined;
  // `/name/`: an empty tenant has no segment.
  return prefixOfParseableStream(tenant, name) === prefix ? { tenant, name } : undefined;
}

/** The stream name in a segment, plain or encoded. Undefined: no valid name. */
export function streamNameOf(segment: string): string | undefined {
  // No valid name contains `%`. A segment can therefore be read in one way only.
  const name = segment.includes('%') ? decodeParseableSegment(segment) : segment;
  return name !== undefined && nameViolations(name).length === 0 ? name : undefined;
}

/** Decodes one segment of a key. Undefined: no text encodes to it. */
export function decodeParseableSegment(segment: string): string | undefined {
  const bytes: number[] = [];
  let length = 0;
  for (const [text, hex] of segment.matchAll(ESCAPE_OR_BYTE)) {
    length += text.length;
    if (hex === undefined) bytes.push(...encoder.encode(text));
    else bytes.push(Number.parseInt(hex, 16));
  }
  if (length !== segment.length) return undefined;
  // Bytes that are not UTF-8 become replacement characters, which have another encoding.
  const text = decoder.decode(Uint8Array.from(bytes));
  return encodeSegment(text) === segment ? text : undefined;
}

function encodeSegment(text: string): string {
  if (text === '.') return '%2E';
  if (text === '..') return '%2E%2E';
  let encoded = '';
  for (const byte of encoder.encode(text)) {
    const char = String.fromCharCode(byte);
    const isPlain = byte >= 0x20 && byte < 0x7f && !ENCODED_ASCII.has(char);
    encoded += isPlain ? char : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return encoded;
}
