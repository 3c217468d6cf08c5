/**
 * A change below `/api/v1/logstream/NAME/retention`. A hold makes no event, so each such request reads the catalog.
 *
 * - A retention makes Parseable delete old days by itself, and is therefore refused for a held stream.
 * - The helper suspends and restores a retention by a read and a write, and Parseable has no conditional write. A change between the two
 *   would be lost. The leader shows that work as pending from before the read until after the write. A retention is therefore refused
 *   while work is pending, and a change is acknowledged only if none is pending after Parseable has made it.
 * - A removal is forwarded in every state, because it may be the only way to save a held stream. Only its acknowledgement can fail.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { Stream } from '../../../client/index.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { prefixOf, nameOf, type StreamKey } from '../stream-key.js';
import { refused, type Allowed, type Caller } from './caller.js';
import { catalogRefusal, currentIncarnation, type CatalogClient } from './catalog-calls.js';
import { heldRefusal } from './decide.js';
import type { Refusal } from './refusal.js';

interface RetentionDeps {
  readonly client: CatalogClient;
  readonly caller: Caller;
}

/** The helper needs seconds beside a query node, and about a minute beside a standalone one. */
const PENDING_RETRY_MS = 10 * SECOND_MS;
/** The limit of ListRetentionWork. */
const INCARNATIONS_MAX = 1_000;
const WHEN_TO_REPEAT =
  "repeat the request when 'sexton status' no longer shows that work as pending, usually within a minute";

export async function maySetRetention(
  { client, caller }: RetentionDeps,
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<Allowed> {
  const allowed = await caller.isUser(stream, headers, signal);
  if (allowed.kind !== 'allowed') return allowed;
  const what = `the retention of stream ${nameOf(stream)} is not set`;
  try {
    const owners = await ownersOf(client, stream, signal);
    const consequence = 'cannot get a retention (to remove one, send the body [] with a Content-Length)';
    if (owners.some(isHeld)) return refused(heldRefusal(stream, consequence));
    if (!(await isPending(client, owners, signal))) return allowed;
    const cause = 'its hold was released, and the helper has not finished restoring the earlier retention';
    return refused(pendingRefusal(stream, `${what}: ${cause}; ${WHEN_TO_REPEAT}`));
  } catch (error) {
    return refused(catalogRefusal(error, stream, what));
  }
}

interface RetentionChange {
  readonly stream: StreamKey;
  readonly isRemoval: boolean;
  readonly headers: IncomingHttpHeaders;
}

/** For a change that Parseable has made. Undefined: the helper will not undo it, so the client may get Parseable's answer. */
export async function doubtAbout(
  { client, caller }: RetentionDeps,
  { stream, isRemoval, headers }: RetentionChange,
  signal: AbortSignal,
): Promise<Refusal | undefined> {
  const cause = 'the helper may be suspending or restoring that retention';
  const doubt = pendingRefusal(stream, `${unconfirmedText(stream)}: ${cause}; ${WHEN_TO_REPEAT}`);
  try {
    const owners = await ownersOf(client, stream, signal);
    if ((!isRemoval && owners.some(isHeld)) || (await isPending(client, owners, signal))) return doubt;
  } catch (error) {
    return catalogRefusal(error, stream, unconfirmedText(stream));
  }
  // Nothing was checked before a removal, so the helper's work may have ended just now.
  return !isRemoval || (await caller.showsNoRetention(stream, headers, signal)) ? undefined : doubt;
}

function unconfirmedText(stream: StreamKey): string {
  return `Parseable has changed the retention of stream ${nameOf(stream)}, but the change may not last`;
}

function pendingRefusal(stream: StreamKey, error: string): Refusal {
  return { status: 503, reason: 'RETENTION_PENDING', error, stream, retryAfterMs: PENDING_RETRY_MS };
}

/** The hold protects the objects, and the catalog may have them under other names than Parseable. */
async function ownersOf(client: CatalogClient, stream: StreamKey, signal: AbortSignal): Promise<Stream[]> {
  const prefix = prefixOf(stream);
  const named = (await currentIncarnation(client, stream, signal))?.stream;
  if (named?.prefix === prefix && named.state !== 'PURGED') return [named];
  const owners: Stream[] = [];
  for await (const other of client.listStreams({ states: ['ACTIVE', 'DELETED', 'PURGING'] }, { signal }))
    if (other.prefix.startsWith(prefix) || prefix.startsWith(other.prefix)) owners.push(other);
  return owners;
}

function isHeld({ hold }: Stream): boolean {
  return hold !== undefined;
}

async function isPending(
  client: CatalogClient,
  owners: readonly Stream[],
  signal: AbortSignal,
): Promise<boolean> {
  if (owners.length === 0) return false;
  // The helper works only on a stream that owns a whole folder of Parseable, and such a stream is the only owner.
  const incarnations = owners.slice(0, INCARNATIONS_MAX).map(({ incarnation }) => incarnation);
  const { streams, complete } = await client.storage.listRetentionWork({ incarnations }, { signal });
  // The helper suspends without asking the leader, and a new leader may not know of that yet.
  return streams.some(({ pending }) => pending) || (!complete && owners.some(isHeld));
}
