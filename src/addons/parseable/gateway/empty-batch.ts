/**
 * Recognises a request whose JSON contains no event. Pure.
 *
 * Parseable panics on a batch without rows. On `/api/v1/ingest` that ends the node, and on `/api/v1/logstream/NAME` it breaks the
 * connection. The client then gets 503 and repeats the request, which reaches the next node.
 *
 * Such a batch is a list that contains nothing but lists, or a message of Amazon Firehose whose records are all such lists.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { isObject } from '../../../service/bucket-layout/json-pieces.js';
import { parseJson } from '../node-answers.js';
import { decompress, isCompressed } from './content-encoding.js';
import { bodyBytesOf } from './headers.js';
import { FIREHOSE_HEADER } from './route.js';

/** For a message of Firehose as it is sent, and for any body after its decompression. */
const BODY_BYTES_MAX = 4_096;
/** As it is sent. This leaves room for white space, and spares ordinary batches the look. */
const PLAIN_LIST_BYTES_MAX = 512;
/** `[]` has 22 bytes in gzip, and a header may add a file's name. Ordinary events are not worth a decompression. */
const COMPRESSED_LIST_BYTES_MAX = 128;
const LIST_BYTES: ReadonlySet<number> = new Set(Buffer.from('[], \t\r\n'));

/** Whether the head leaves it open. */
export function mayBeEmptyBatch(headers: IncomingHttpHeaders): boolean {
  const bytes = bodyBytesOf(headers) ?? 0;
  return bytes === Infinity || (bytes > 0 && bytes <= sentBytesMaxOf(headers));
}

/** Whether it is still open after this chunk. `bytes`: of all chunks so far. The first byte of an ordinary event decides. */
export function mayStillBeEmptyBatch(headers: IncomingHttpHeaders, chunk: Buffer, bytes: number): boolean {
  if (bytes > sentBytesMaxOf(headers)) return false;
  return isCompressed(headers) || isFirehose(headers) || hasOnlyListBytes(chunk);
}

/** `sent`: the whole body. One that is not valid is left to Parseable, which refuses it. */
export function isEmptyBatch(headers: IncomingHttpHeaders, sent: Buffer): boolean {
  // Parseable does not insist on the end of every encoding.
  const body = decompress(sent, headers, { bytesMax: BODY_BYTES_MAX, mayLackEnd: true });
  if (body instanceof Error) return false;
  if (!isFirehose(headers)) return isEmptyList(body);
  const message = parseJson(body.toString('utf8'));
  const records = isObject(message) ? message['records'] : undefined;
  return Array.isArray(records) && records.every(isEmptyRecord);
}

function isEmptyRecord(record: unknown): boolean {
  const data = isObject(record) ? record['data'] : undefined;
  return typeof data === 'string' && isEmptyList(Buffer.from(data, 'base64'));
}

function isEmptyList(json: Buffer): boolean {
  return hasOnlyListBytes(json) && parseJson(json.toString('latin1')) !== undefined;
}

function hasOnlyListBytes(chunk: Buffer): boolean {
  return chunk.every((byte) => LIST_BYTES.has(byte));
}

function sentBytesMaxOf(headers: IncomingHttpHeaders): number {
  if (isFirehose(headers)) return BODY_BYTES_MAX;
  return isCompressed(headers) ? COMPRESSED_LIST_BYTES_MAX : PLAIN_LIST_BYTES_MAX;
}

function isFirehose(headers: IncomingHttpHeaders): boolean {
  const source = headers['x-p-log-source'];
  return headers[FIREHOSE_HEADER] !== undefined || source?.toString().toLowerCase() === 'kinesis';
}
