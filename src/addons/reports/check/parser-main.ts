/** The program that `parser-process.ts` starts. It parses one file after the other, and ends with its parent. */
import { errorText } from '../../../shared/error-text.js';
import { parseFile, type ParseAnswer, type ParseRequest } from './parse-file.js';
import { streamDecoder } from './zstd.js';

/** A file arrives as `begin`, its pieces, and `parse`. */
export type ToParser =
  | { readonly kind: 'begin'; readonly sizeBytes: number }
  | { readonly kind: 'piece'; readonly bytes: Uint8Array }
  | { readonly kind: 'parse'; readonly request: ParseRequest };

/** The parts of a result come one by one, before an answer that has none. */
export type FromParser =
  | { readonly kind: 'part'; readonly bytes: Uint8Array }
  | { readonly kind: 'failed'; readonly cause: string }
  | ParseAnswer;

/** It is used for one file after the other, because the garbage collector frees large buffers late. */
let buffer = new Uint8Array(0);
let sizeBytes = 0;

function send(message: FromParser): void {
  process.send?.(message);
}

async function answer(request: ParseRequest): Promise<void> {
  try {
    const result = await parseFile(request, buffer.subarray(0, sizeBytes), streamDecoder);
    if (result.kind === 'parsed') for (const bytes of result.parts) send({ kind: 'part', bytes });
    send(result.kind === 'parsed' ? { ...result, parts: [] } : result);
  } catch (error) {
    send({ kind: 'failed', cause: errorText(error) });
  }
}

process.on('message', (message: ToParser) => {
  if (message.kind === 'begin') {
    if (message.sizeBytes > buffer.length) buffer = new Uint8Array(message.sizeBytes);
    sizeBytes = 0;
  } else if (message.kind === 'piece') {
    buffer.set(message.bytes, sizeBytes);
    sizeBytes += message.bytes.length;
  } else void answer(message.request);
});
