/**
 * AIP-155: a request id is never executed twice, on any node, after any failover. Its outcome is part of the replicated state.
 * Forgetting is replicated too: it depends on committed time and on the count, and each entry forgets a bounded number of ids.
 * Therefore all members forget the same id at the same index (C3).
 *
 * A repetition is recognised by the id *and* by a digest of the command. The same id with another command is a caller's error and
 * is refused. Only executed commands are remembered: a malformed one gets the same answer anyway.
 *
 * A request id belongs to its principal. The first principal to use an id is stored under it; any other one is stored under an id
 * that is derived from both. A record or a command without a principal matches everybody: access control is off, or a member has
 * not reached the feature level that stores the name.
 *
 * The message of a refusal is stored with the outcome. Members with different texts would write different bytes (S7), so the texts
 * of refusals are part of the replicated format.
 */
import { unlessZero } from '../../shared/absent.js';
import { assertDefined } from '../../shared/assert.js';
import { BinaryReader, BinaryWriter, DecodeError, readVersion } from '../../shared/binary.js';
import { isReason } from '../../shared/errors.js';
import { encodeBaseCommand } from './codec.js';
import { type CatalogDigest, digestBytes } from './digest.js';
import { requestKey, requestQueueKey } from './keys.js';
import { REQUEST_RETENTION_MS, REQUESTS_EVICTED_PER_ENTRY_MAX, REQUESTS_MAX } from './limits.js';
import type { CatalogMeta } from './record-codec.js';
import type { CatalogReader, CatalogWrite, Command, Refusal } from './types.js';

/** 2: by. A request without it is written as version 1. */
const REQUEST_VERSION = 2;
const QUEUE_VERSION = 1;
const ID_BYTES = 16;
const HYPHEN = 0x2d;

export type RequestOutcome =
  /** The incarnation of a stream or the id of a session, depending on the command. Undefined: a success without either. */
  | { readonly ok: true; readonly subject: number | undefined }
  | { readonly ok: false; readonly refusal: Refusal };

export interface RememberedRequest {
  readonly command: CatalogDigest;
  readonly outcome: RequestOutcome;
  /** The principal that the id belongs to. */
  readonly by?: string | undefined;
}

/** The part of the meta record that this file changes. */
export type RequestQueue = Pick<CatalogMeta, 'requestsFirst' | 'requestsEnd' | 'oldestRequestMs'>;

export interface RequestLimits {
  readonly retentionMs: number;
  readonly countMax: number;
  readonly evictedPerEntryMax: number;
}

export const REQUEST_LIMITS: RequestLimits = {
  retentionMs: REQUEST_RETENTION_MS,
  countMax: REQUESTS_MAX,
  evictedPerEntryMax: REQUESTS_EVICTED_PER_ENTRY_MAX,
};

/** Without the principal and the other added fields: during an upgrade, the same request can be proposed with them and without them. */
export function digestCommand(command: Command): CatalogDigest {
  // A derived prefix is no part of the caller's request, and another member may derive another one.
  const isDerived = command.kind === 'createStream' && command.isPrefixDerived === true;
  return digestBytes(encodeBaseCommand(isDerived ? { ...command, prefix: undefined } : command));
}

/** A request from before level 44 is remembered with its derived prefix, so that digest matches too. */
export function isRepetition({ command: known }: RememberedRequest, command: Command): boolean {
  return [digestCommand(command), digestBytes(encodeBaseCommand(command))].some(
    ({ high, low }) => high === known.high && low === known.low,
  );
}

/** `requestId`: a UUID with 36 characters. Upper and lower case are the same id. */
export function readRequest(reader: CatalogReader, requestId: string): RememberedRequest | undefined {
  const bytes = reader.get(requestKey(idBytes(requestId)));
  return bytes === undefined ? undefined : decodeRequest(bytes);
}

/** The principal that the command's request id belongs to. */
export function requesterOf(command: Command): string | undefined {
  if (command.kind === 'closeSession') return command.by ?? command.operator;
  return 'by' in command ? command.by : undefined;
}

/**
 * The id under which a principal's request is remembered, or is to be remembered, and what is stored there. `known` belongs to
 * another principal only if that one chose the derived id on purpose.
 */
export function findRequest(
  reader: CatalogReader,
  requestId: string,
  by: string | undefined,
): { readonly id: string; readonly known: RememberedRequest | undefined } {
  const plain = { id: requestId, known: readRequest(reader, requestId) };
  if (by === undefined || plain.known?.by === by) return plain;
  // The request of the first principal may have been forgotten since, so the derived id is read even if the plain one is free.
  const id = derivedId(requestId, by);
  const derived = { id, known: readRequest(reader, id) };
  return derived.known?.by === by || plain.known?.by !== undefined ? derived : plain;
}

/** Another id for each `salt`. Changes the first 32 and the last 32 bits of the UUID. */
export function derivedId(requestId: string, salt: string): string {
  const { high, low } = digestBytes(new BinaryWriter(32).string(salt).finish());
  const mixed = (digits: string, word: number): string =>
    ((Number.parseInt(digits, 16) ^ word) >>> 0).toString(16).padStart(8, '0');
  return mixed(requestId.slice(0, 8), high) + requestId.slice(8, -8) + mixed(requestId.slice(-8), low);
}

/** Remembers an executed request as the newest. Call it after {@link evictRequests}, with the queue that it returned. */
export function rememberRequest(
  queue: RequestQueue,
  requestId: string,
  request: RememberedRequest,
  nowMs: number,
): { readonly queue: RequestQueue; readonly writes: readonly CatalogWrite[] } {
  const id = idBytes(requestId);
  const isFirst = queue.requestsFirst === queue.requestsEnd;
  return {
    queue: {
      requestsFirst: queue.requestsFirst,
      requestsEnd: queue.requestsEnd + 1,
      oldestRequestMs: isFirst ? nowMs : queue.oldestRequestMs,
    },
    writes: [
      { key: requestKey(id), value: encodeRequest(request) },
      { key: requestQueueKey(queue.requestsEnd), value: encodeQueued({ id, timeMs: nowMs }) },
    ],
  };
}

/** Forgets requests that are too old, and the oldest one if `adding` would exceed the count. */
export function evictRequests(
  reader: CatalogReader,
  queue: RequestQueue,
  nowMs: number,
  adding: boolean,
  limits: RequestLimits = REQUEST_LIMITS,
): { readonly queue: RequestQueue; readonly writes: readonly CatalogWrite[] } {
  let { requestsFirst, oldestRequestMs } = queue;
  const { requestsEnd } = queue;
  const writes: CatalogWrite[] = [];
  for (let evicted = 0; evicted < limits.evictedPerEntryMax && requestsFirst < requestsEnd; evicted++) {
    const isOld = oldestRequestMs !== undefined && nowMs - oldestRequestMs > limits.retentionMs;
    const isOver = requestsEnd - requestsFirst + (adding ? 1 : 0) > limits.countMax;
    if (!isOld && !isOver) break;
    const oldest = readQueued(reader, requestsFirst);
    writes.push({ key: requestKey(oldest.id), value: undefined });
    writes.push({ key: requestQueueKey(requestsFirst), value: undefined });
    requestsFirst++;
    oldestRequestMs = requestsFirst < requestsEnd ? readQueued(reader, requestsFirst).timeMs : undefined;
  }
  return { queue: { requestsFirst, requestsEnd, oldestRequestMs }, writes };
}

/** The UUID's 128 bits; `requestId` has passed `requestIdViolations`. */
function idBytes(requestId: string): Uint8Array {
  const bytes = new Uint8Array(ID_BYTES);
  let digits = 0;
  for (let at = 0; at < requestId.length; at++) {
    const unit = requestId.charCodeAt(at);
    if (unit === HYPHEN) continue;
    // '0'..'9' are 0x30.., 'A'..'F' 0x41.., 'a'..'f' 0x61..: the low four bits, plus nine for a letter.
    const digit = (unit & 0x0f) + (unit > 0x39 ? 9 : 0);
    bytes[digits >>> 1] = ((bytes[digits >>> 1] ?? 0) << 4) | digit;
    digits++;
  }
  return bytes;
}

// ------------------------------------------------------------------------------------------ encoding

export function encodeRequest({ command, outcome, by }: RememberedRequest): Uint8Array {
  const writer = new BinaryWriter(24).u8(by === undefined ? 1 : REQUEST_VERSION);
  if (by !== undefined) writer.string(by);
  writer.u32(command.high).u32(command.low).bool(outcome.ok);
  if (outcome.ok) return writer.varint(outcome.subject ?? 0).finish();
  const { reason, message, metadata } = outcome.refusal;
  const keys = Object.keys(metadata).sort();
  // By name: the list of reasons belongs to another file and may be reordered.
  writer.string(reason).string(message).varint(keys.length);
  for (const key of keys) writer.string(key).string(metadata[key] ?? '');
  return writer.finish();
}

/** Throws DecodeError. */
export function decodeRequest(bytes: Uint8Array): RememberedRequest {
  const reader = new BinaryReader(bytes);
  const owner = readVersion(reader, REQUEST_VERSION, 'request outcome') >= 2 ? { by: reader.string() } : {};
  const command = { high: reader.u32(), low: reader.u32() };
  if (reader.bool()) {
    const subject = unlessZero(reader.varint());
    reader.end();
    return { command, outcome: { ok: true, subject }, ...owner };
  }
  const reason = reader.string();
  if (!isReason(reason)) throw new DecodeError(`unknown reason '${reason}'`);
  const message = reader.string();
  const count = reader.varint();
  if (count * 2 > reader.remaining) throw new DecodeError(`${count} facts in ${reader.remaining} bytes`);
  const facts: [string, string][] = [];
  for (let at = 0; at < count; at++) facts.push([reader.string(), reader.string()]);
  reader.end();
  return {
    command,
    outcome: { ok: false, refusal: { reason, message, metadata: Object.fromEntries(facts) } },
    ...owner,
  };
}

export interface QueuedRequest {
  /** 16 bytes. */
  readonly id: Uint8Array;
  readonly timeMs: number;
}

function encodeQueued({ id, timeMs }: QueuedRequest): Uint8Array {
  return new BinaryWriter(25).u8(QUEUE_VERSION).varint(timeMs).raw(id).finish();
}

/** Throws DecodeError. */
export function decodeQueued(bytes: Uint8Array): QueuedRequest {
  const reader = new BinaryReader(bytes);
  readVersion(reader, QUEUE_VERSION, 'queued request');
  const queued = { timeMs: reader.varint(), id: reader.raw(ID_BYTES) };
  reader.end();
  return queued;
}

function readQueued(reader: CatalogReader, ordinal: number): QueuedRequest {
  return decodeQueued(
    assertDefined(reader.get(requestQueueKey(ordinal)), `request queue has no ordinal ${ordinal}`),
  );
}
