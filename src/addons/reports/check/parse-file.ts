/**
 * Turns the bytes of a snapshot, a manifest or a schema into the few fields that a check needs. A node runs this in another process
 * (`parser-process.ts`). The result is therefore serialised, in parts that the node can read in a few milliseconds each.
 */
import { deserialize, serialize } from 'node:v8';
import type { KeyOwner } from '../../../service/bucket-layout/bucket-layout.js';
import { layoutOf } from '../../../service/bucket-layout/layouts.js';
import {
  UnreadableFile,
  type Column,
  type ManifestFile,
  type Snapshot,
} from '../../../service/bucket-layout/live-format.js';
import { assertDefined } from '../../../shared/assert.js';
import { blockingDecoder, decodedPieces, type Decoder } from './zstd.js';

export interface ParsedFiles {
  readonly snapshot: Snapshot;
  readonly manifest: readonly ManifestFile[];
  readonly schema: readonly Column[];
}

export interface ParseRequest {
  readonly kind: keyof ParsedFiles;
  readonly stream: KeyOwner;
  readonly decodedBytesMax: number;
  readonly resultBytesMax: number;
}

export type ParseAnswer =
  | { readonly kind: 'parsed'; readonly parts: readonly Uint8Array[] }
  | { readonly kind: 'unreadable'; readonly fault: UnreadableFile['fault']; readonly message: string }
  /** The parts would exceed `resultBytesMax`. */
  | { readonly kind: 'noRoom' };

export interface MetadataParser {
  /** Rejects with the signal's reason, or if the parser itself fails. */
  parse(request: ParseRequest, bytes: Uint8Array, signal: AbortSignal): Promise<ParseAnswer>;
}

/** For simulations. It has no limit on time, and keeps a whole file in memory. */
export const IN_PROCESS_PARSER: MetadataParser = {
  parse: (request, bytes) => parseFile(request, bytes, blockingDecoder),
};

/** The value of a field, or some items of a field that is a list. A result that is itself a list has the field ''. */
type Part = readonly [field: string, value: unknown];

const ITEMS_PER_PART = 1_000;

export async function parseFile(
  request: ParseRequest,
  bytes: Uint8Array,
  decode: Decoder,
): Promise<ParseAnswer> {
  const format = assertDefined(layoutOf(request.stream).liveFormat, 'the layout has no metadata');
  const parser = format[`${request.kind}Parser`]();
  try {
    for await (const piece of decodedPieces(bytes, request.decodedBytesMax, decode)) parser.push(piece);
    const parts: Uint8Array[] = [];
    let roomBytes = request.resultBytesMax;
    for (const part of partsOf(parser.end())) {
      const serialised = serialize(part);
      roomBytes -= serialised.length;
      if (roomBytes < 0) return { kind: 'noRoom' };
      parts.push(serialised);
    }
    return { kind: 'parsed', parts };
  } catch (error) {
    if (!(error instanceof UnreadableFile)) throw error;
    return { kind: 'unreadable', fault: error.fault, message: error.message };
  }
}

export async function joinParts<Kind extends keyof ParsedFiles>(
  parts: readonly Uint8Array[],
  takeTurn: () => Promise<void>,
): Promise<ParsedFiles[Kind]> {
  const fields: Record<string, unknown> = {};
  for (const part of parts) {
    await takeTurn();
    const [field, value] = deserialize(part) as Part;
    const list = fields[field];
    if (Array.isArray(list)) list.push(...(value as unknown[]));
    else fields[field] = value;
  }
  return (fields[''] ?? fields) as ParsedFiles[Kind];
}

function* partsOf(result: object): Generator<Part> {
  for (const [field, value] of Object.entries<unknown>(
    Array.isArray(result) ? { '': result } : { ...result },
  )) {
    if (!Array.isArray(value) || value.length === 0) yield [field, value];
    else
      for (let at = 0; at < value.length; at += ITEMS_PER_PART)
        yield [field, value.slice(at, at + ITEMS_PER_PART)];
  }
}
